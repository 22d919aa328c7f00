import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fetchUpstreamCrds } from '../../control-plane/crds.ts';
import { type ControlPlane, startControlPlane } from '../../control-plane/start.ts';
import { renderSchemas } from '../../crds/upstream/generate.ts';
import { type Api, apiFromKubeconfig, sharedApi } from '../../support/api.ts';
import { type CrdSet, installCrds } from '../../support/install-crds.ts';
import { dig } from '../../support/json.ts';
import { auditPolicies, clusterDeployments, crds, managements } from '../../support/kinds.ts';
import { createNamespace } from '../../support/namespace.ts';
import { restoreEnvAfterEach } from '../../support/environment.ts';

const K0RDENT = 'k0rdent.mirantis.com/v1beta1';

/** Every kind of mistake that a schema could reject or prune. */
const WRITTEN = {
  apiVersion: 'audit.k8s.io/v1',
  kind: 'Policy',
  metadata: { name: 'pasted' },
  Rules: [{ level: 'None' }],
  omitStages: 'RequestReceived',
  omitManagedFields: 'yes',
  rules: [
    {
      level: 5,
      user: ['system:kube-proxy'],
      users: 'x',
      resources: [{ group: ['apps'], Resources: ['pods'] }, 'pods'],
    },
    'None',
    {},
  ],
};

const CONDITION = {
  type: 'ClusterAuditPolicyReady',
  status: 'True',
  reason: 'Succeeded',
  message: '',
  lastTransitionTime: '2026-01-01T00:00:00Z',
};

const K0RDENT_CRDS = Object.fromEntries(
  ['clusterauditpolicies', 'clusterdeployments', 'managements'].map((plural) => [
    `${plural}.k0rdent.mirantis.com`,
    { NamesAccepted: 'True', Established: 'True' },
  ]),
);

/** Returns the conditions of k0rdent's CRDs. A schema that is not structural would add NonStructuralSchema. */
async function readEstablished(api: Api): Promise<unknown> {
  const names = Object.keys(K0RDENT_CRDS);
  return Object.fromEntries(
    await Promise.all(
      names.map(async (name): Promise<[string, unknown]> => [name, await readConditions(api, name)]),
    ),
  );
}

/** Starts a control plane for the tests of one describe block, because these CRDs conflict with those of the shared server. */
function useOwnControlPlane(set: CrdSet): { api: () => Api } {
  let controlPlane: ControlPlane | undefined;
  let api: Api | undefined;
  beforeAll(async () => {
    controlPlane = await startControlPlane();
    api = await apiFromKubeconfig(controlPlane.kubeconfig);
    await installCrds(api, set);
  });
  afterAll(async () => {
    api?.close();
    await controlPlane?.stop();
  });
  return {
    api: () => {
      if (api === undefined) throw new Error('not started');
      return api;
    },
  };
}

async function readConditions(api: Api, name: string): Promise<unknown> {
  const conditions = dig(await api.get(crds(name)), 'status', 'conditions');
  return Array.isArray(conditions)
    ? Object.fromEntries(conditions.map((c): [string, unknown] => [String(dig(c, 'type')), dig(c, 'status')]))
    : conditions;
}

function policy(name: string, content: unknown): object {
  return { apiVersion: K0RDENT, kind: 'ClusterAuditPolicy', metadata: { name }, spec: { policy: content } };
}

function deployment(name: string, spec: object): object {
  return {
    apiVersion: K0RDENT,
    kind: 'ClusterDeployment',
    metadata: { name },
    spec: { template: 't', ...spec },
  };
}

describe('the CRDs of a fleet without KCM', () => {
  let api: Api;
  let namespace: string;
  beforeAll(async () => {
    api = await sharedApi();
    namespace = await createNamespace(api, 'crds');
  });
  afterAll(() => {
    api.close();
  });

  test.each([
    'clusterauditpolicies.k0rdent.mirantis.com',
    'clusterdeployments.k0rdent.mirantis.com',
    'clusters.cluster.x-k8s.io',
    'helmreleases.helm.toolkit.fluxcd.io',
  ])('%s is established, with a structural schema', async (name) => {
    expect(await readConditions(api, name)).toEqual({ NamesAccepted: 'True', Established: 'True' });
  });

  test('an invalid policy is stored exactly as written', async () => {
    const created = await api.create(auditPolicies(namespace), policy('wrong', WRITTEN), {
      fieldValidation: 'Strict',
    });
    expect(dig(created, 'spec', 'policy')).toEqual(WRITTEN);
    expect(dig(await api.get(auditPolicies(namespace, 'wrong')), 'spec', 'policy')).toEqual(WRITTEN);
  });

  test.each([[[]], [{ level: 'None' }], ['x'], [5]])(
    'the API server accepts a policy whose rules are %j',
    async (rules) => {
      const body = policy('rules', { rules });
      const created = await api.create(auditPolicies(namespace), body, {
        fieldValidation: 'Strict',
        dryRun: true,
      });
      expect(dig(created, 'spec', 'policy')).toEqual({ rules });
      const applied = await api.apply(auditPolicies(namespace, 'rules'), body, {
        fieldManager: 'git',
        dryRun: true,
      });
      expect(dig(applied, 'spec', 'policy')).toEqual({ rules });
    },
  );

  test('spec.policy is required', async () => {
    const body = { apiVersion: K0RDENT, kind: 'ClusterAuditPolicy', metadata: { name: 'none' }, spec: {} };
    await expect(api.create(auditPolicies(namespace), body)).rejects.toThrow(
      /422 .*spec\.policy: Required value/,
    );
  });

  test('editing a policy cannot change its status', async () => {
    await api.create(auditPolicies(namespace), policy('edited', { rules: [] }));
    const edited = await api.mergePatch(auditPolicies(namespace, 'edited'), {
      spec: { policy: { rules: [{ level: 'Metadata' }] } },
      status: { rules: 7 },
    });
    expect(edited.metadata.generation).toBe(2);
    expect(edited.status).toEqual({ observedGeneration: -1 });
    const sha256 = 'da099788'.padEnd(64, '0');
    const status = { observedGeneration: 2, hash: 'da099788', sha256, rules: 1, conditions: [CONDITION] };
    expect((await api.patchStatus(auditPolicies(namespace, 'edited'), status)).status).toEqual(status);
    await expect(api.patchStatus(auditPolicies(namespace, 'edited'), { hash: 'DA099788' })).rejects.toThrow(
      /422/,
    );
  });

  test('kubectl shows the columns from earlier releases in their original order, followed by the rollout result', async () => {
    const accept = 'application/json;as=Table;v=v1;g=meta.k8s.io';
    const readColumns = async (path: string): Promise<unknown> => {
      const { body } = await api.raw('GET', path, { headers: { accept } });
      const definitions = dig(body, 'columnDefinitions');
      return Array.isArray(definitions)
        ? definitions.map((column) => [dig(column, 'name'), dig(column, 'priority')])
        : definitions;
    };
    expect(await readColumns(auditPolicies(namespace))).toEqual([
      ['Name', 0],
      ['Ready', 0],
      ['Rules', 0],
      ['Hash', 0],
      ['Clusters', 0],
      ['In Place', 0],
      ['Age', 0],
      ['Message', 1],
      ['Rolled Out', 0],
      ['Status', 0],
    ]);
    expect(await readColumns(clusterDeployments(namespace))).toEqual([
      ['Name', 0],
      ['Policy', 0],
      ['Audit Ready', 0],
      ['Age', 0],
      ['Message', 1],
      ['Status', 0],
    ]);
  });

  test('a ClusterDeployment preserves unknown fields', async () => {
    const spec = {
      auditPolicy: 'p',
      dryRun: true,
      config: { a: { b: [1] } },
      serviceSpec: { services: [{ name: 's' }] },
    };
    const created = await api.create(clusterDeployments(namespace), deployment('cd', spec), {
      fieldValidation: 'Strict',
    });
    expect(created.spec).toEqual({ template: 't', ...spec });
    const status = { k8sVersion: 'v1.34.1', services: [{ state: 'Deployed' }], conditions: [] };
    expect((await api.patchStatus(clusterDeployments(namespace, 'cd'), status)).status).toEqual(status);
  });

  test('each writer of a ClusterDeployment owns only its own conditions', async () => {
    await api.create(clusterDeployments(namespace), deployment('owners', {}));
    const path = `${clusterDeployments(namespace, 'owners')}/status`;
    const apply = (type: string, fieldManager: string): Promise<unknown> => {
      const status = { conditions: [{ ...CONDITION, type }] };
      const body = { apiVersion: K0RDENT, kind: 'ClusterDeployment', metadata: { name: 'owners' }, status };
      return api.apply(path, body, { fieldManager });
    };
    await apply('Ready', 'fleet');
    await apply('ClusterAuditPolicyReady', 'audit-policy-operator');
    const conditions = dig(await api.get(path), 'status', 'conditions');
    expect(conditions).toEqual([{ ...CONDITION, type: 'Ready' }, CONDITION]);
  });
});

describe('the fake CRDs for KCM >= 1.10', () => {
  const server = useOwnControlPlane('kcm');

  test('the fake CRDs for KCM >= 1.10 are established and have structural schemas', async () => {
    expect(await readEstablished(server.api())).toEqual(K0RDENT_CRDS);
    expect(await server.api().list(managements())).toEqual([]);
  });

  test('ClusterDeployment keeps spec.auditPolicy, and prunes unknown fields', async () => {
    const spec = { auditPolicy: 'p', config: { a: 1 }, unknown: 1 };
    const created = await server.api().create(clusterDeployments('default'), deployment('cd', spec));
    expect(created.spec).toEqual({
      template: 't',
      auditPolicy: 'p',
      config: { a: 1 },
      propagateCredentials: true,
    });
  });

  test('ClusterDeployment conditions have a single owner, so a second writer gets a conflict', async () => {
    const path = clusterDeployments('default', 'owners');
    await server.api().create(clusterDeployments('default'), deployment('owners', {}));
    await server.api().patchStatus(path, { conditions: [{ ...CONDITION, type: 'Ready' }] });
    const body = { ...deployment('owners', {}), status: { conditions: [CONDITION] } };
    const applied = server.api().apply(`${path}/status`, body, { fieldManager: 'other' });
    await expect(applied).rejects.toThrow(/409 .*\.status\.conditions/);
  });

  test('ClusterAuditPolicy prunes a misspelled field, requires rules, has no status and is immutable', async () => {
    const rules = [{ level: 'None', user: ['system:kube-proxy'] }];
    const created = await server.api().create(auditPolicies('default'), policy('p', { rules }));
    expect(dig(created, 'spec', 'policy')).toEqual({ rules: [{ level: 'None' }] });
    const empty = server.api().create(auditPolicies('default'), policy('q', {}));
    await expect(empty).rejects.toThrow(/rules: Required value/);
    const change = { spec: { policy: { rules: [{ level: 'Metadata' }] } } };
    const edit = server.api().mergePatch(auditPolicies('default', 'p'), change);
    await expect(edit).rejects.toThrow(/Spec is immutable/);
    await expect(server.api().patchStatus(auditPolicies('default', 'p'), { rules: 1 })).rejects.toThrow(
      /404/,
    );
  });
});

describe('the fake CRDs for KCM < 1.10', () => {
  const server = useOwnControlPlane('kcm-1.9');

  test('the fake CRDs for KCM < 1.10 are established and have structural schemas', async () => {
    expect(await readEstablished(server.api())).toEqual(K0RDENT_CRDS);
  });

  test('the ClusterDeployment CRD of KCM < 1.10 prunes spec.auditPolicy', async () => {
    const created = await server
      .api()
      .create(clusterDeployments('default'), deployment('cd', { auditPolicy: 'p' }));
    expect(created.spec).toEqual({ template: 't', propagateCredentials: true });
  });
});

restoreEnvAfterEach();
test('each pinned upstream CRD is fetched, and a file with the wrong checksum is rejected', async () => {
  const paths = await fetchUpstreamCrds();
  const texts = await Promise.all(paths.map((path) => readFile(path, 'utf8')));
  expect(texts.map((text) => /^ {2}name: (.*)$/m.exec(text)?.[1]).sort()).toEqual([
    'clusters.cluster.x-k8s.io',
    'helmreleases.helm.toolkit.fluxcd.io',
    'machines.cluster.x-k8s.io',
  ]);

  // The cache refuses to fetch files while this variable is set. This test exercises the fetch, and Go already has the module.
  delete process.env.JEST_WORKER_ID;
  const dir = await mkdtemp(join(tmpdir(), 'crds-lock-'));
  // The first file has a schema in the repository, and the second is fetched.
  for (const [kind, message] of [
    ['machines', /not generated from the locked file/],
    ['machinehealthchecks', /has sha256 [1-9a-f][0-9a-f]{63}, but test\/crds\.lock asks for 0{64}$/],
  ] as const) {
    const path = `core/config/crd/bases/cluster.x-k8s.io_${kind}.yaml`;
    await writeFile(join(dir, 'lock'), `sigs.k8s.io/cluster-api@v1.15.1 ${path} ${'0'.repeat(64)}\n`);
    await expect(fetchUpstreamCrds(join(dir, 'lock'))).rejects.toThrow(message);
  }
  await rm(dir, { recursive: true });
});

test('the schemas in test/crds/upstream are generated from the locked files, without descriptions', async () => {
  const schemas = await renderSchemas();
  expect(schemas).toHaveLength(4);
  for (const { path, text } of schemas) {
    expect(await readFile(path, 'utf8')).toBe(text);
    expect(text).not.toContain('description: ');
  }
});
