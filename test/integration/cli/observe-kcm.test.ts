import { join } from 'node:path';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig, type Api } from '../../support/api.ts';
import { parseOutput, parseTable, runOn } from '../../support/cli.ts';
import { ControlPlanes, installKubeadmCrd } from '../../support/control-planes.ts';
import { eventually } from '../../support/eventually.ts';
import { FaultProxy } from '../../support/fault-proxy/index.ts';
import {
  deploymentManifest,
  fleet,
  METADATA_RULES,
  NONE_FOR_BOB,
  policyManifest,
  REQUEST_RULES,
  type Fleet,
} from '../../support/fleet.ts';
import { createFluxStandIn } from '../../support/flux-stand-in.ts';
import { installCrdFiles, installCrds } from '../../support/install-crds.ts';
import { startKcm } from '../../support/kcm-stand-in.ts';
import { auditReports } from '../../support/kinds.ts';
import { createNamespace } from '../../support/namespace.ts';
import { startOperator } from '../../support/operator.ts';
import type { RunResult } from '../../unit/cli/run.ts';

/** Runs alongside KCM, mostly without an operator, so the commands must read everything that determines a cluster's state. */

const HASH = 'da099788';
const KIND = 'KubeadmControlPlane';

let controlPlane: ControlPlane;
let api: Api;
let proxy: FaultProxy;
let clusters: Fleet;
let planes: ControlPlanes;

beforeAll(async () => {
  controlPlane = await startControlPlane();
  api = await apiFromKubeconfig(controlPlane.kubeconfig);
  await Promise.all([
    installCrds(api, 'kcm'),
    installKubeadmCrd(api),
    installCrdFiles(api, [join(REPO_ROOT, 'config/crd/auditpolicy.dev_clusterauditreports.yaml')]),
  ]);
  proxy = await FaultProxy.start(controlPlane.kubeconfig);
  const namespace = await createNamespace(api, 'observe');
  clusters = fleet(api, namespace);
  planes = new ControlPlanes(api, namespace);
  const kcm = startKcm(api, { namespace });
  const flux = createFluxStandIn(api).run({ namespace, intervalMs: 50 });
  await clusters.createPolicy('v1');
  await clusters.createPolicy('copy');
  await clusters.createPolicy('leaky', REQUEST_RULES);
  for (const [name, nodes] of Object.entries({ one: 1, three: 3 })) {
    await planes.create(name, KIND, nodes, HASH);
    await clusters.createDeployment(name, { auditPolicy: 'v1' });
  }
  const { code, out } = await run('status --watch --timeout 45s');
  if (code !== 0) throw new Error(`the clusters are not in place: ${out}`);
  await kcm.stop();
  await flux.stop();
});

afterEach(() => proxy.clearRules());

afterAll(async () => {
  await proxy.close();
  api.close();
  await controlPlane.stop();
});

function run(command: string, ...objects: object[]): Promise<RunResult> {
  const stdin = objects.map((object) => JSON.stringify(object)).join('\n---\n');
  return runOn(proxy.kubeconfig, [...command.split(' '), '-n', clusters.namespace], { stdin });
}

const forbid = (kind: string) => proxy.add({ match: { kind }, fault: { do: 'answer', status: 403 } });
const reference = (name: string, auditPolicy?: string) => deploymentManifest(name, { auditPolicy });
const listRollouts = ({ out }: RunResult) => parseTable(out).map(({ CLUSTER, UPDATE }) => [CLUSTER, UPDATE]);

describe('a new policy and changed references', () => {
  const files = [policyManifest('v2', NONE_FOR_BOB), reference('one', 'v2'), reference('three', 'v1')];

  test.each([
    [
      'diff -f -',
      'immediately, by KCM',
      /^note: .* will deny this change if webhook.lint.enforce is on: .*\n$/,
    ],
    ['adopt --check -f -', 'yes', /^$/],
  ])(
    '%s shows the rollout and the requests that would no longer be recorded',
    async (command, update, note) => {
      const ended = await run(command, ...files);
      expect(ended.code).toBe(1);
      expect(ended.err).toMatch(note);
      expect(listRollouts(ended).filter(([, rollout]) => rollout !== 'no')).toEqual([['one', update]]);
      expect(ended.out).toContain(`spec.auditPolicy v1 → v2 in 1 cluster of ${clusters.namespace}: one\n`);
      expect(ended.out).toMatch(/\n {2}lost +Metadata by rule 1 → None by rule 1 .*\n +user=bob /);
    },
  );

  test('diff -o json lists the references and the clusters at risk', async () => {
    expect(parseOutput(await run('diff -f - -o json', ...files))).toMatchObject({
      different: true,
      policies: [{ name: 'v2', state: 'new', isRejected: false }],
      references: [{ from: 'v1', to: 'v2', clusters: ['one'], diff: { sameness: 'different' }, leaks: [] }],
      clusters: [{ name: 'one', policy: 'v2', inPlace: HASH, outlook: 'observer', willRoll: true }],
      summary: { willRoll: 1, atRisk: [`${clusters.namespace}/one`] },
    });
  });

  test.each([
    ['no change', 'v1', 0, 0, []],
    ['a policy with the same content', 'copy', 0, 0, [['three', 'none']]],
    ['an existing policy that leaks', 'leaky', 1, 1, [['three', 'immediately, by KCM']]],
    ['a removal', undefined, 1, 0, [['three', 'immediately, by KCM']]],
    ['a missing policy', 'typo', 1, 0, [['three', 'blocked: policy not found']]],
  ])(
    'diff handles files that contain only a ClusterDeployment: %s',
    async (_, policy, code, leakCode, rollouts) => {
      const file = reference('three', policy);
      const ended = await run('diff -f -', file);
      expect(ended.code).toBe(code);
      expect(ended.out.includes('CLUSTER') ? listRollouts(ended) : []).toEqual(rollouts);
      expect((await run('diff -f - --fail-on leak', file)).code).toBe(leakCode);
      expect((await run('adopt --check -f -', file)).code).toBe(code);
    },
  );

  test('diff reports that a reference to a missing policy would stop KCM from applying any change to the cluster', async () => {
    const { out } = await run('diff -f -', reference('three', 'typo'));
    expect(out).toContain('not compared, because ClusterAuditPolicy "typo" does not exist\n');
    expect(out.replaceAll(/\s+/g, ' ')).toContain('KCM applies no change to this cluster');
  });
});

describe('an in-place edit', () => {
  const edit = policyManifest('v1', NONE_FOR_BOB);
  const advice = /will reject this edit, because the spec is immutable\. Create the policy under a new name/;

  test('diff predicts that the API server will reject an in-place edit, so no rollout will start', async () => {
    const { code, out } = await run('diff -f -', edit);
    expect(code).toBe(1);
    expect(out.replaceAll(/\s+/g, ' ')).toMatch(advice);
    expect(out).not.toContain('would restart');
    expect(out).toContain('1 policy: 1 rejected\n2 clusters: 0 would be updated\n');
    await expect(clusters.editPolicy('v1', NONE_FOR_BOB)).rejects.toThrow('Spec is immutable');
  });

  test('adopt --check also predicts that the API server will reject the edit', async () => {
    const ended = await run('adopt --check -f -', edit);
    expect(ended).toMatchObject({ code: 1, err: expect.stringMatching(advice) as unknown });
    expect(ended.out).toContain('2 clusters: 2 observer; no update\n');
  });

  test('diff predicts that an in-place edit will be rejected, even if the user is not allowed to read CRDs', async () => {
    forbid('customresourcedefinitions');
    expect(parseOutput(await run('diff -f - -o json', edit))).toMatchObject({
      policies: [{ state: 'different', isRejected: true }],
      summary: { willRoll: 0 },
    });
  });

  test('diff does not predict a rejection for an unchanged policy', async () => {
    expect(await run('diff -f -', policyManifest('v1', METADATA_RULES))).toMatchObject({ code: 0 });
  });
});

describe('status', () => {
  const silenceClusters = () =>
    proxy.add({ match: { kind: 'clusters', isWatch: true }, fault: { do: 'silence', when: 'before' } });

  /** Starts `status --watch` for a cluster whose policy is missing, and repairs the reference once the watches have started. */
  async function watchRepair(timeout: string): Promise<RunResult> {
    await clusters.setReference('one', 'typo');
    const from = proxy.requests.length + 1;
    const watch = run(`status one --watch --timeout ${timeout}`);
    await eventually(() => expect(proxy.findRequests({ isWatch: true }, from)).not.toEqual([]));
    await clusters.setReference('one', 'v1');
    return watch;
  }

  test('status --watch does not evaluate anything until the Clusters have been listed', async () => {
    silenceClusters();
    expect((await watchRepair('1s')).code).toBe(1);
  });

  test('status --watch does not wait for reports that the user is not allowed to read', async () => {
    forbid('clusterauditreports');
    expect((await watchRepair('1m')).code).toBe(0);
  });

  test.each(['clusters', 'kubeadmcontrolplanes'])(
    'if the user is not allowed to read %s, status does not report success based on Flux alone',
    async (kind) => {
      const minimum = { apiVersion: 'audit.k8s.io/v1', kind: 'Policy', rules: METADATA_RULES };
      expect((await run('status three --minimum -', minimum)).code).toBe(0);
      forbid(kind);
      expect(parseOutput(await run('status three -o json')).clusters).toMatchObject([
        { ok: false, ready: 'Unknown', state: 'ControlPlaneUnreadable' },
      ]);
      const ended = await run('status three --minimum - -o json', minimum);
      expect(ended.code).toBe(1);
      expect(parseOutput(ended).summary).toMatchObject({ result: 'unknown' });
    },
  );

  test("status --watch relies on the operator's report if the user is not allowed to read the control plane", async () => {
    forbid('clusters');
    const from = proxy.requests.length + 1;
    const watch = run('status one --watch --timeout 25s');
    await eventually(() => expect(proxy.findRequests({ isWatch: true }, from)).not.toEqual([]));
    const operator = startOperator({ namespace: clusters.namespace, kubeconfig: controlPlane.kubeconfig });
    try {
      expect((await watch).code).toBe(0);
    } finally {
      await operator.stop();
    }
    await api.delete(auditReports(clusters.namespace));
  });

  describe('while a control plane is down', () => {
    beforeAll(() => planes.takeDown('three'));

    async function expectFailure(command: string): Promise<void> {
      const { code, out } = await run(command);
      expect(out).not.toContain('InPlace');
      expect(code).toBe(1);
      const { policies } = parseOutput(await run('get policies v1 -o json'));
      expect(policies).toMatchObject([{ rolledOut: { status: 'Unknown' } }]);
    }

    test.each(['status three', 'status three --watch --timeout 1s'])(
      '%s fails while a control plane is down',
      async (command) => {
        silenceClusters();
        await expectFailure(command);
      },
    );

    test.each(['clusters', 'kubeadmcontrolplanes'])(
      'while a control plane is down, status fails even for a user who is not allowed to read %s',
      async (kind) => {
        forbid(kind);
        await expectFailure('status three');
      },
    );
  });
});
