import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { getControlPlaneVersions } from '../../../src/operator/plan/objects/control-plane-kinds.ts';
import { objectPath } from '../../../src/framework/kube/resources.ts';
import { readHelmRelease } from '../../../src/operator/plan/objects/helm-release.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { ControlPlanes, installControlPlaneCrds } from '../../support/control-planes.ts';
import {
  METADATA_RULES,
  NONE_FOR_BOB,
  REQUEST_RULES,
  policyManifest,
  releaseManifest,
} from '../../support/fleet.ts';
import { serveChart } from '../../support/flux-charts.ts';
import { eventuallyRolled, startFluxWorld, type FluxWorld } from '../../support/flux-world.ts';
import { asArray, asString } from '../../support/json.ts';
import { installConfig, removeConfig } from '../../support/install-rbac.ts';
import {
  auditPolicies,
  clusterDeployments,
  configMaps,
  helmReleases,
  podTemplates,
} from '../../support/kinds.ts';
import type { KubeObject } from '../../support/kube-object.ts';
import { startOperator } from '../../support/operator.ts';
import { readRolledOut, type RolledOut } from '../../support/rolled-out.ts';
import { runHelm } from '../../support/run-helm.ts';
import type { Scenario } from '../../support/scenario.ts';
import { ensureTools } from '../../tools/build.ts';
import { usesOldestTools } from '../../tools/oldest.ts';

const METADATA = 'da099788';
const REQUEST = '61d03756';

let world: FluxWorld;
let s: Scenario;
beforeAll(async () => {
  world = await startFluxWorld();
  s = await world.scenario('flux', { configMapRetentionMs: 1_000 });
});
afterAll(async () => {
  await s.stop();
  await world.stop();
});

const readRollout = (cluster: string) => readRolledOut(s.api, s.namespace, cluster);
const change = (cluster: string, spec: object) =>
  s.api.mergePatch(helmReleases(s.namespace, cluster), { spec });

/** Returns the operator's writes, except for condition updates, whose messages track Flux's messages. */
const listRewrites = (from: number): string[] =>
  s.writesSince(from).filter((write) => !write.endsWith(' status'));

/** Waits until Flux is done and kube-apiserver would read the policy with this hash, or no policy if there is no hash. */
function waitForRollout(cluster: string, hash?: string): Promise<RolledOut> {
  return eventuallyRolled(async () => {
    const seen = await readRollout(cluster);
    expect(seen).toMatchObject({ settled: true, ...buildExpectedMount(cluster, hash) });
    return seen;
  });
}

function buildExpectedMount(
  cluster: string,
  hash: string | undefined,
): Pick<RolledOut, 'policyFile' | 'mount'> {
  if (hash === undefined) return { policyFile: undefined, mount: undefined };
  const policyFile = `policy-${hash}.yaml`;
  return { policyFile, mount: `${cluster}-audit-policy: policy as ${policyFile}` };
}

/** Waits until Flux has rolled out an unrelated value alongside the policy. */
function waitForNote(cluster: string, note: string): Promise<RolledOut> {
  return eventuallyRolled(async () => {
    const seen = await readRollout(cluster);
    expect(seen).toMatchObject({ settled: true, note, ...buildExpectedMount(cluster, METADATA) });
    return seen;
  });
}

/** Creates a cluster together with its own policy, and waits until both are rolled out. */
async function installCluster(cluster: string, values: Record<string, unknown> = {}, spec: object = {}) {
  await s.fleet.createPolicy(cluster);
  await s.fleet.createRelease(cluster, values, { ...spec });
  await s.fleet.createDeployment(cluster, { auditPolicy: cluster });
  return await waitForRollout(cluster, METADATA);
}

/** Requests an immediate reconcile from Flux, and waits until it is handled. */
async function requestReconcile(cluster: string, at: string): Promise<void> {
  await s.api.mergePatch(helmReleases(s.namespace, cluster), {
    metadata: { annotations: { 'reconcile.fluxcd.io/requestedAt': at } },
  });
  await eventuallyRolled(async () => {
    const { status } = await s.fleet.release(cluster);
    expect(status?.lastHandledReconcileAt).toBe(at);
  });
}

/** Makes the API server deny changes to a PodTemplate. Returns a function that allows them again. */
async function denyPodTemplate(name: string): Promise<() => Promise<void>> {
  const apiVersion = 'admissionregistration.k8s.io/v1';
  const rule = { apiGroups: [''], apiVersions: ['v1'], operations: ['UPDATE'], resources: ['podtemplates'] };
  await s.api.create(`/apis/${apiVersion}/validatingadmissionpolicies`, {
    apiVersion,
    kind: 'ValidatingAdmissionPolicy',
    metadata: { name },
    spec: {
      matchConstraints: { resourceRules: [{ ...rule, resourceNames: [name] }] },
      validations: [{ expression: 'false' }],
    },
  });
  const bindings = `/apis/${apiVersion}/validatingadmissionpolicybindings`;
  await s.api.create(bindings, {
    apiVersion,
    kind: 'ValidatingAdmissionPolicyBinding',
    metadata: { name },
    spec: { policyName: name, validationActions: ['Deny'] },
  });
  const probe = () =>
    s.api.mergePatch(
      podTemplates(s.namespace, name),
      { metadata: { labels: { probe: 'x' } } },
      { dryRun: true },
    );
  await eventuallyRolled(() => expect(probe()).rejects.toThrow('denied request'));
  return async () => {
    await s.api.delete(`${bindings}/${name}`);
    await eventuallyRolled(probe);
  };
}

describe('cluster lifecycle', () => {
  test('a policy that is delivered before the chart is available is included in the first Helm release', async () => {
    await s.fleet.createPolicy('lives');
    await s.fleet.createRelease('lives', {}, { chartRef: { kind: 'HelmChart', name: 'late' } });
    await s.fleet.createDeployment('lives', { auditPolicy: 'lives' });
    await s.waitForHash('lives', METADATA);
    const { generation } = (await s.fleet.release('lives')).metadata;
    // A reconcile that began before the delivery could otherwise find the chart, and install it with the earlier values.
    await requestReconcile('lives', 'after-the-delivery');
    await world.charts.publish(s.api, s.namespace, 'late');
    expect(await waitForRollout('lives', METADATA)).toMatchObject({ generation });
    const first = ['get', 'values', 'lives', '--revision', '1', '--output', 'json'];
    const values = await runHelm([...first, '--namespace', s.namespace], world.kubeconfig);
    expect(JSON.parse(values)).toHaveProperty('audit.policyRef.hash', METADATA);
    await s.waitFor('lives', 'True', 'Succeeded');
  });

  test('an edit causes exactly one Helm upgrade, with the new hash', async () => {
    const before = await readRollout('lives');
    await s.fleet.editPolicy('lives', REQUEST_RULES);
    const { generation, versions } = await waitForRollout('lives', REQUEST);
    expect(generation).toBe(before.generation + 1);
    expect(versions).toHaveLength(before.versions.length + 1);
    await s.waitForContent('lives', 'level: Request');
    await requestReconcile('lives', 'after-the-edit');
    expect((await readRollout('lives')).versions).toEqual(versions);
  });

  test('an edit that does not change the rendered policy does not trigger an upgrade', async () => {
    const before = await readRollout('lives');
    const edited = await s.api.mergePatch(auditPolicies(s.namespace, 'lives'), {
      spec: { policy: { apiVersion: 'audit.k8s.io/v1', kind: 'Policy', omitStages: [] } },
    });
    await eventuallyRolled(async () => {
      const { status } = await s.api.get(auditPolicies(s.namespace, 'lives'));
      expect(status?.observedGeneration).toBe(edited.metadata.generation);
    });
    await s.settledWrites();
    await requestReconcile('lives', 'after-other-words');
    expect(await readRollout('lives')).toEqual(before);
  });

  test('clearing the reference causes one upgrade, after which the ConfigMap is removed', async () => {
    const writes = s.operator.writes.length;
    const before = await readRollout('lives');
    await s.fleet.setReference('lives', null);
    const { generation, versions } = await waitForRollout('lives');
    expect(generation).toBe(before.generation + 1);
    expect(versions).toHaveLength(before.versions.length + 1);
    await eventuallyRolled(async () => {
      expect(await s.configMap('lives')).toBeUndefined();
    });
    expect(s.writesSince(writes)).toEqual([
      'mergePatch ConfigMap/lives-audit-policy',
      'apply HelmRelease/lives',
      'jsonPatch ClusterDeployment/lives status',
      'delete ConfigMap/lives-audit-policy',
    ]);
    await requestReconcile('lives', 'after-the-end');
    expect((await readRollout('lives')).versions).toEqual(versions);
  });
});

test('a suspended HelmRelease stays unchanged, and one upgrade follows when it is resumed', async () => {
  await installCluster('sleeps');
  await s.suspend('sleeps');
  const before = await readRollout('sleeps');
  await s.fleet.editPolicy('sleeps', NONE_FOR_BOB);
  await s.fleet.editPolicy('sleeps', REQUEST_RULES);
  await s.waitFor('sleeps', 'False', 'HelmReleaseSuspended', `Revision ${METADATA} stays deployed`);
  await s.settledWrites();
  expect(await readRollout('sleeps')).toMatchObject({
    generation: before.generation,
    versions: before.versions,
  });
  await s.waitForContent('sleeps', 'level: Metadata');

  await change('sleeps', { suspend: false });
  const { versions, generation } = await waitForRollout('sleeps', REQUEST);
  expect(versions).toHaveLength(before.versions.length + 1);
  // One change resumes the HelmRelease, and the other one writes the values.
  expect(generation).toBe(before.generation + 2);
});

describe('an upgrade that the API server rejects', () => {
  const waitForFailure = async (
    cluster: string,
    words = 'Flux could not apply it (Stalled (RetriesExceeded)',
  ): Promise<RolledOut> => {
    // Without this annotation, the edit could wait for another test's cluster that is still the canary for the same revision.
    const annotations = { 'auditpolicy.dev/change-now': REQUEST };
    await s.api.mergePatch(clusterDeployments(s.namespace, cluster), { metadata: { annotations } });
    await s.fleet.editPolicy(cluster, REQUEST_RULES);
    await eventuallyRolled(() => s.waitFor(cluster, 'False', 'RolloutFailed', words));
    const writes = await s.settledWrites();
    const seen = await readRollout(cluster);
    await requestReconcile(cluster, 'after-the-failure');
    expect(listRewrites(writes)).toEqual([]);
    expect((await readRollout(cluster)).generation).toBe(seen.generation);
    expect(await s.hash(cluster)).toBe(REQUEST);
    return await readRollout(cluster);
  };

  test('without remediation, the condition reports the failure, and a fixed policy rolls out', async () => {
    await installCluster('fails', { refusedHash: REQUEST });
    expect(await waitForFailure('fails')).toMatchObject({
      settled: false,
      ...buildExpectedMount('fails', METADATA),
    });
    const { versions, generation } = await readRollout('fails');
    expect(versions.at(-1)).toMatch(/ failed$/);
    await s.fleet.editPolicy('fails', NONE_FOR_BOB);
    await eventuallyRolled(async () => {
      const seen = await readRollout('fails');
      expect(seen).toMatchObject({ settled: true, generation: generation + 1 });
      expect(seen.policyFile).toBe(`policy-${String(await s.hash('fails'))}.yaml`);
      expect(seen.versions).toEqual([
        ...versions.map((version) => version.replace('deployed', 'superseded')),
        expect.stringMatching(/ deployed$/),
      ]);
    });
    expect(await s.waitFor('fails', 'True', 'Succeeded')).not.toContain('could not');
  });

  test('the command in the condition message makes Flux retry, even if Flux has given up more than once', async () => {
    await installCluster('retried');
    const allow = await denyPodTemplate('retried-control-plane');
    await waitForFailure('retried');
    const { kubectl } = await ensureTools();
    const runAdvice = async (message: string) => {
      const [, args = ''] = /"kubectl (.+)"/.exec(message) ?? [];
      await promisify(execFile)(kubectl, [...args.split(' '), '--kubeconfig', world.kubeconfig]);
    };
    const waitForAdvice = (value: string) =>
      eventuallyRolled(() => s.waitFor('retried', 'False', 'RolloutFailed', `resetAt=${value}`));
    const { versions } = await readRollout('retried');
    await runAdvice(await waitForAdvice('retry-1'));
    await eventuallyRolled(async () => {
      expect((await readRollout('retried')).versions).toEqual([
        ...versions,
        expect.stringMatching(/ failed$/),
      ]);
    });
    const message = await waitForAdvice('retry-2');
    await allow();
    await runAdvice(message);
    await waitForRollout('retried', REQUEST);
    await s.waitFor('retried', 'True', 'Succeeded');
  });

  test('the next edit waits while the corrected policy rolls out', async () => {
    const other = await s.fleet.createPolicy('slow', NONE_FOR_BOB);
    const slowHash = await eventuallyRolled(async () => {
      const { status } = await s.api.get(auditPolicies(s.namespace, other.metadata.name));
      return asString(status?.hash, 'hash');
    });
    const spec = { timeout: '10s', install: { timeout: '5m' } };
    await installCluster('mending', { refusedHash: REQUEST, slowHash }, spec);
    await waitForFailure('mending');
    await s.fleet.editPolicy('mending', NONE_FOR_BOB);
    await eventuallyRolled(async () => {
      const { status } = await s.fleet.release('mending');
      const conditions = asArray(status?.conditions, 'conditions');
      // Flux keeps the condition from the previous attempt next to the condition for this attempt.
      expect(conditions).toContainEqual(expect.objectContaining({ type: 'Ready', status: 'Unknown' }));
      expect(conditions).toContainEqual(expect.objectContaining({ type: 'Released', status: 'False' }));
    });
    await s.fleet.editPolicy('mending', METADATA_RULES);
    await s.waitFor('mending', 'False', 'RollInProgress', `the update to ${slowHash}`);
    expect(await s.hash('mending')).toBe(slowHash);
    await waitForRollout('mending', METADATA);
  });

  test('with rollback remediation, the condition reports the failure, and fixed values roll out', async () => {
    const remediation = { retries: 0, remediateLastFailure: true };
    await installCluster('remedied', { refusedHash: REQUEST }, { upgrade: { remediation } });
    expect(
      await waitForFailure('remedied', '(Flux has rolled it back). Flux says: Stalled (RetriesExceeded)'),
    ).toMatchObject({
      settled: false,
      ...buildExpectedMount('remedied', METADATA),
    });
    const { versions } = await readRollout('remedied');
    expect(versions.slice(-2)).toEqual([
      expect.stringMatching(/ failed$/),
      expect.stringMatching(/ deployed$/),
    ]);
    const writes = s.operator.writes.length;
    await change('remedied', { values: { refusedHash: '' } });
    await waitForRollout('remedied', REQUEST);
    await eventuallyRolled(async () => {
      expect(await s.waitFor('remedied', 'True', 'Succeeded')).not.toContain('rolled it back');
    });
    await s.settledWrites();
    // The rollout record no longer says "failed". The halt is also lifted, unless an earlier test has promoted the revision.
    const others = listRewrites(writes).filter((write) => !write.includes('ControllerRevision/'));
    expect(others).toEqual(['mergePatch ConfigMap/remedied-audit-policy']);
  });

  test('the condition still reports a rollback after the HelmRelease is suspended', async () => {
    const remediation = { retries: 0, remediateLastFailure: true };
    await installCluster('parked', { refusedHash: REQUEST }, { upgrade: { remediation } });
    await waitForFailure('parked', '(Flux has rolled it back). Flux says: Stalled (RetriesExceeded)');
    await change('parked', { suspend: true });
    // Flux 2.7 leaves Ready at Unknown when it reconciles a stalled release, so the operator cannot rule out a new attempt.
    const cause = usesOldestTools() ? 'it has not reached all nodes' : 'rolled it back';
    expect(await s.waitFor('parked', 'False', 'RolloutFailed', 'is suspended')).toContain(cause);
  });
});

describe('a HelmRelease that another Helm release manages', () => {
  const FLEET = join(REPO_ROOT, 'test/charts/fleet');
  const helm = (...args: string[]) =>
    runHelm([...args, '--namespace', s.namespace], world.kubeconfig, 'helm3');
  const upgrade = (cluster: string, ...args: string[]) =>
    helm('upgrade', `${cluster}-parent`, FLEET, '--reset-values', '--set', `cluster=${cluster}`, ...args);

  async function deliverPolicy(cluster: string): Promise<void> {
    await s.fleet.createPolicy(cluster);
    await helm('install', `${cluster}-parent`, FLEET, '--set', `cluster=${cluster}`);
    await s.fleet.createDeployment(cluster, { auditPolicy: cluster });
    await waitForRollout(cluster, METADATA);
  }

  test("Helm 3: upgrading and rolling back the parent release preserves the operator's values", async () => {
    await deliverPolicy('child');
    const writes = s.operator.writes.length;
    const { generation } = await readRollout('child');
    await upgrade('child');
    expect((await readRollout('child')).generation).toBe(generation);
    await upgrade('child', '--set', 'note=two');
    await waitForNote('child', 'two');
    await helm('rollback', 'child-parent', '1');
    expect(await waitForNote('child', 'one')).toMatchObject({ generation: generation + 2 });
    await s.settledWrites();
    expect(listRewrites(writes)).toEqual([]);
  });

  test('Helm 3: the operator restores removed values twice, and then reports "Reverted"', async () => {
    await upgrade('child', '--set', 'audit.logPath=/var/log/audit.log');
    await waitForRollout('child', METADATA);
    await upgrade('child');
    await waitForRollout('child', METADATA);
    await s.waitFor('child', 'True', 'Succeeded');
    const readAnnotation = async () =>
      (await s.configMap('child'))?.metadata.annotations?.['auditpolicy.dev/reverted'];
    expect(await readAnnotation()).toContain('1');
    await upgrade('child', '--force');
    await waitForRollout('child', METADATA);
    expect(await readAnnotation()).toContain('2');
    await upgrade('child', '--force');
    await s.waitFor('child', 'False', 'Reverted', '"helm"');
    await waitForRollout('child');
  });

  test('Helm 3: if the chart sets a policy reference, the operator leaves it unchanged and reports FieldConflict', async () => {
    await s.fleet.createPolicy('owned');
    const theirs = 'audit.policyRef.name=theirs,audit.policyRef.key=policy,audit.policyRef.hash=deadbeef';
    await helm('install', 'owned-parent', FLEET, '--set', 'cluster=owned', '--set-string', theirs);
    await s.fleet.createDeployment('owned', { auditPolicy: 'owned' });
    await s.waitFor('owned', 'False', 'FieldConflict', '"helm"');
    expect(await s.hash('owned')).toBe('deadbeef');
  });

  test("the operator removes its values and reports the error if the chart's schema rejects them", async () => {
    const strict = await serveChart('test/charts/strict');
    try {
      await strict.publish(s.api, s.namespace, 'strict');
      const chartRef = { kind: 'HelmChart', name: 'strict' };
      await s.fleet.createPolicy('strict');
      await s.fleet.createRelease('strict', { note: 'one' }, { chartRef });
      await eventuallyRolled(async () =>
        expect(await readRollout('strict')).toMatchObject({ settled: true }),
      );
      await s.fleet.createDeployment('strict', { auditPolicy: 'strict' });
      const waitForRejection = () => s.waitFor('strict', 'False', 'ValuesRefused', 'additional properties');
      expect(await eventuallyRolled(waitForRejection)).toContain('Chart "strict@1.0.0"');
      await eventuallyRolled(async () => {
        expect(await s.hash('strict')).toBeUndefined();
        // Flux 2.7 keeps reporting the failure until its next upgrade, although the values are those of the release again.
        expect(await readRollout('strict')).toMatchObject({ settled: !usesOldestTools() });
      });
      // Later upgrades succeed, and the operator does not write the values again.
      const listWritesOfUpgrade = async (note: string) => {
        const writes = s.operator.writes.length;
        await change('strict', { values: { note } });
        await eventuallyRolled(async () =>
          expect(await readRollout('strict')).toMatchObject({ settled: true }),
        );
        await s.settledWrites();
        const kinds = s.operator.writes.slice(writes).map(({ resource }) => resource.kind);
        return kinds.filter((kind) => kind !== 'Event');
      };
      // With Flux 2.7, the history may learn only now that the update has ended.
      const allowed = usesOldestTools() ? [[], ['ControllerRevision']] : [[]];
      expect(allowed).toContainEqual(await listWritesOfUpgrade('two'));
      expect(await listWritesOfUpgrade('three')).toEqual([]);
      await waitForRejection();
    } finally {
      await strict.close();
    }
  });

  test("Flux: upgrading the parent HelmRelease preserves the operator's values", async () => {
    const fleet = await serveChart('test/charts/fleet');
    try {
      await fleet.publish(s.api, s.namespace, 'fleet');
      await s.fleet.createPolicy('grandchild');
      const parent = releaseManifest(
        'parent',
        { cluster: 'grandchild' },
        { chartRef: { kind: 'HelmChart', name: 'fleet' } },
      );
      await s.api.create(helmReleases(s.namespace), parent);
      await s.fleet.createDeployment('grandchild', { auditPolicy: 'grandchild' });
      await waitForRollout('grandchild', METADATA);
      const writes = s.operator.writes.length;
      const { generation } = await readRollout('grandchild');
      await change('parent', { values: { note: 'two' } });
      expect(await waitForNote('grandchild', 'two')).toMatchObject({ generation: generation + 1 });
      await change('parent', { values: { audit: { logPath: '/x' } } });
      await waitForRollout('grandchild', METADATA);
      await change('parent', { values: { audit: null } });
      await waitForRollout('grandchild', METADATA);
      await s.settledWrites();
      expect(listRewrites(writes)).toEqual([]);
    } finally {
      await fleet.close();
    }
  });
});

test('if Flux gives up during a rollout, the operator judges the result by the state of the nodes and does not halt the rollout', async () => {
  const kind = 'K0sControlPlane';
  const charts = await serveChart('charts/cluster-templates/k0s');
  const own = await world.scenario('waits', { pollIntervalMs: 300 });
  const planes = new ControlPlanes(own.api, own.namespace);
  const controlPlane = (name: string) =>
    objectPath(getControlPlaneVersions(kind)[0], { namespace: own.namespace, name });
  /** Waits until Helm has applied the policy to the control plane. */
  const waitUntilMounted = (name: string, hash: string) =>
    eventuallyRolled(async () => {
      expect(JSON.stringify(await own.api.get(controlPlane(name)))).toContain(`/policy-${hash}.yaml`);
    });
  try {
    await installControlPlaneCrds(own.api);
    await charts.publish(own.api, own.namespace, 'k0s');
    await own.fleet.createPolicy('p');
    for (const name of ['first', 'second']) {
      const machine = { apiVersion: 'infrastructure.cluster.x-k8s.io/v1beta1', kind: 'Machine', name: 'm' };
      const values = { version: 'v1.36.3+k0s.0', infrastructureRef: machine, machineTemplateRef: machine };
      const spec = { chartRef: { kind: 'HelmChart', name: 'k0s' }, timeout: '5s' };
      await own.fleet.createRelease(name, values, spec);
      await own.fleet.createDeployment(name, { auditPolicy: 'p' });
      await waitUntilMounted(name, METADATA);
      await planes.setRolledOut(name, kind, true);
      await own.waitFor(name, 'True', 'Succeeded', 'The control plane reads it');
    }
    await own.api.mergePatch(clusterDeployments(own.namespace, 'second'), {
      metadata: { annotations: { 'auditpolicy.dev/wave': '1' } },
    });

    // Helm waits for this condition.
    const notReady = { type: 'Ready', status: 'False', reason: 'RollingOut', message: '' };
    await own.api.patchStatus(controlPlane('first'), {
      conditions: [{ ...notReady, lastTransitionTime: '2026-01-01T00:00:00Z' }],
    });
    await own.fleet.editPolicy('p', REQUEST_RULES);
    await waitUntilMounted('first', REQUEST);
    const message = await eventuallyRolled(() =>
      own.waitFor('first', 'False', 'RolloutFailed', 'Flux could not apply it (Stalled (RetriesExceeded)'),
    );
    expect(message).toContain('set spec.upgrade.disableWait to true in HelmRelease "first"');
    await planes.setRolledOut('first', kind, false);
    await own.waitFor('second', 'False', 'ChangeQueued');

    await planes.setRolledOut('first', kind, true);
    await own.waitFor('first', 'True', 'Succeeded', 'The control plane reads it');
    expect(readHelmRelease(await own.fleet.release('first')).failure).toMatch(/^Stalled /);
    await waitUntilMounted('second', REQUEST);
  } finally {
    await own.stop();
    await charts.close();
  }
});

/** Must be the last test, because the operator is gone afterwards. */
test('uninstalling the operator does not start a rollout, and the deployed policy keeps working', async () => {
  const cluster = 'stays';
  await installCluster(cluster);
  const readObjects = (): Promise<KubeObject[]> =>
    Promise.all([
      s.api.get(auditPolicies(s.namespace, cluster)),
      s.api.get(clusterDeployments(s.namespace, cluster)),
      s.api.get(configMaps(s.namespace, `${cluster}-audit-policy`)),
      s.api.get(podTemplates(s.namespace, `${cluster}-control-plane`)),
      s.api.get(helmReleases(s.namespace, cluster)),
    ]);
  // Flux may still have a reconcile in its queue, which would change the HelmRelease's status.
  await requestReconcile(cluster, 'before-the-uninstall');
  await s.settledWrites();
  const before = await readObjects();
  const { versions } = await readRollout(cluster);
  await installConfig(s.api, 'webhook');
  await s.operator.stop();
  const another = policyManifest('another', REQUEST_RULES);
  const create = () => s.api.create(auditPolicies(s.namespace), another, { dryRun: true });
  for (const part of ['webhook', 'admission-policy', 'rbac']) await removeConfig(s.api, part);
  await create();
  expect(await readObjects()).toEqual(before);
  // This is Flux's finalizer. Without it, a deleted HelmRelease could leave its Helm release behind.
  expect(before.flatMap(({ metadata }) => metadata.finalizers ?? [])).toEqual(['finalizers.fluxcd.io']);

  await requestReconcile(cluster, 'after-the-uninstall');
  expect((await readRollout(cluster)).versions).toEqual(versions);
  await change(cluster, { values: { note: 'still here' } });
  await waitForNote(cluster, 'still here');
  const configMap = configMaps(s.namespace, `${cluster}-audit-policy`);
  expect(await s.api.get(configMap)).toEqual(before[2]);

  const again = startOperator({ namespace: s.namespace, kubeconfig: world.kubeconfig });
  try {
    await eventuallyRolled(() => {
      expect(again.outcomes.map(({ key }) => key)).toContain(`${s.namespace}/${cluster}`);
    });
  } finally {
    await again.stop();
  }
  expect(again.writes.filter(({ name }) => name.name.startsWith(cluster))).toEqual([]);

  await s.api.delete(clusterDeployments(s.namespace, cluster));
  expect(await s.api.find(clusterDeployments(s.namespace, cluster))).toBeUndefined();
  expect(await s.api.get(configMap)).toEqual(before[2]);
});
