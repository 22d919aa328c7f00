import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { listTestedReleases } from '../../fixtures/released/programs.ts';
import { apiFromKubeconfig, type Api } from '../../support/api.ts';
import { readEndState } from '../../support/end-state.ts';
import { eventually } from '../../support/eventually.ts';
import { fleet, METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import { createFluxStandIn } from '../../support/flux-stand-in.ts';
import { installCrds } from '../../support/install-crds.ts';
import { installAdmissionPolicy, installRbac, writeOperatorKubeconfig } from '../../support/install-rbac.ts';
import { asRecord, dig } from '../../support/json.ts';
import { auditPolicies, clusterDeployments, configMaps, crds, helmReleases } from '../../support/kinds.ts';
import { createNamespace } from '../../support/namespace.ts';
import { startOperator } from '../../support/operator.ts';
import {
  buildProgram,
  OperatorProcess,
  unpackReleasedProgram,
  type BuiltProgram,
} from '../../support/operator-process.ts';
import { HISTORY_OPTIONS, playHistory } from '../../support/previous-version/history.ts';
import {
  restore,
  withoutMessages,
  withSecondOwners,
  type Saved,
} from '../../support/previous-version/saved.ts';
import { Scenario } from '../../support/scenario.ts';

/**
 * test/fixtures/released/state has the objects that each release produced from the same history. The current program must produce the same
 * objects, and must find nothing to do in the old objects.
 */

const RELEASES = listTestedReleases()
  .map((version) => join(REPO_ROOT, `test/fixtures/released/state/${version}.json`))
  .map((file) => JSON.parse(readFileSync(file, 'utf8')) as Saved);
const LATEST = RELEASES.at(-1)?.version ?? '';

let controlPlane: ControlPlane;
let api: Api;
let kubeconfig: string;
let present: BuiltProgram;
let latest: BuiltProgram;
beforeAll(async () => {
  present = buildProgram();
  latest = unpackReleasedProgram(LATEST);
  controlPlane = await startControlPlane();
  api = await apiFromKubeconfig(controlPlane.kubeconfig);
  await installCrds(api);
  await installRbac(api);
  await installAdmissionPolicy(api);
  kubeconfig = await writeOperatorKubeconfig(api, join(controlPlane.dir, 'operator'));
});
afterAll(async () => {
  api.close();
  await controlPlane.stop();
  present.remove();
  latest.remove();
});

test('the same sequence of changes produces the same ConfigMaps and values as in the previous operator version', async () => {
  const namespace = await createNamespace(api, 'present');
  const operator = new OperatorProcess(present, kubeconfig, namespace, HISTORY_OPTIONS);
  try {
    const history = await playHistory(api, namespace);
    await eventually(async () => {
      const left = withoutMessages(await readEndState(api, namespace), history);
      for (const { version, end } of RELEASES)
        expect([version, left]).toEqual([version, withoutMessages(withSecondOwners(end), history)]);
    });
  } finally {
    await operator.stop();
  }
});

test.each(RELEASES)(
  'an upgrade from $version during an edit writes each status at most once, and does not write anything else',
  async (previous) => {
    const namespace = await createNamespace(api, 'upgrade');
    await restore(api, namespace, previous.objects);
    const own = await apiFromKubeconfig(controlPlane.kubeconfig);
    const settings = { maxConcurrentChanges: 1, configMapRetentionMs: 24 * 3_600_000 };
    const s = Scenario.adopt(own, namespace, { kubeconfig, settings });
    try {
      const clusters = previous.objects.filter(({ kind }) => kind === 'ClusterDeployment').length;
      await eventually(() => {
        expect(new Set(s.operator.outcomes.map(({ key }) => key)).size).toBe(clusters);
      });
      await s.settledWrites();
      const writes = s.writesSince(0);
      expect(
        writes.filter((write) => !/^apply Cluster(Deployment|AuditPolicy)\/\S+ status$/.test(write)),
      ).toEqual([]);
      expect(new Set(writes).size).toBe(writes.length);
      // The operator works, and continues where the previous version stopped.
      s.resumeFlux();
      await s.waitForHash('queued-waits', '61d03756');
    } finally {
      await s.stop();
    }
  },
);

test('upgrading, downgrading and upgrading again during an edit does not modify any HelmRelease or ConfigMap', async () => {
  const namespace = await createNamespace(api, 'switch');
  const f = fleet(api, namespace);
  const program = (which: BuiltProgram) => new OperatorProcess(which, kubeconfig, namespace, HISTORY_OPTIONS);
  let operator = program(latest);
  try {
    const { rolls, waits } = await playHistory(api, namespace);
    const objects = async () =>
      (await Promise.all([api.list(helmReleases(namespace)), api.list(configMaps(namespace))]))
        .flat()
        .map(({ metadata: { name, generation, resourceVersion } }) => ({ name, generation, resourceVersion }))
        .filter(({ name }) => !name.startsWith('last-'));
    const before = await objects();
    for (const [index, which] of [present, latest, present].entries()) {
      await operator.stop();
      operator = program(which);
      await operator.waitForLog('ready');
      expect((await operator.waitForLog('starting')).version === LATEST).toBe(which === latest);
      // A new cluster is last in the queue. When it has its policy, the operator has checked all others.
      const last = `last-${String(index)}`;
      await f.createRelease(last);
      await f.createDeployment(last, { auditPolicy: 'steady' });
      await eventually(async () => {
        const { status } = await f.deployment(last);
        expect(dig(status, 'conditions', 0, 'reason')).toBe('Succeeded');
      });
      expect(await objects()).toEqual(before);
    }
    // The edit continues where the first process stopped.
    await createFluxStandIn(api).settle(namespace, rolls);
    await eventually(async () => {
      const release = await api.get(helmReleases(namespace, waits));
      expect(dig(release, 'spec', 'values', 'audit', 'policyRef', 'hash')).toBe('61d03756');
    });
    const changed = (await objects()).filter((object, index) => !isDeepStrictEqual(object, before[index]));
    // The first object only has a new status from the Flux stand-in.
    expect(changed.map(({ name }) => name).toSorted()).toEqual(
      [rolls, waits, `${waits}-audit-policy`].toSorted(),
    );
  } finally {
    await operator.stop();
  }
});

test('an older operator version preserves the status fields, labels and annotations that a newer version wrote', async () => {
  const namespace = await createNamespace(api, 'unknown');
  const crd = crds('clusterauditpolicies.k0rdent.mirantis.com');
  const status = '/spec/versions/0/schema/openAPIV3Schema/properties/status/properties';
  await api.jsonPatch(crd, [{ op: 'add', path: `${status}/future`, value: { type: 'string' } }]);
  const f = fleet(api, namespace);
  const flux = createFluxStandIn(api).run({ namespace, intervalMs: 50 });
  await f.createPolicy('p', METADATA_RULES);
  await f.createRelease('c');
  await f.createDeployment('c', { auditPolicy: 'p' });
  const operator = startOperator({ namespace, kubeconfig });
  const waitForDelivery = (hash: string) =>
    eventually(async () => {
      const deployment = await f.deployment('c');
      // The message also contains the hash while the edit waits for its turn, so the test checks the reason, too.
      expect(dig(deployment, 'status', 'conditions', 0)).toMatchObject({
        reason: 'Succeeded',
        message: expect.stringContaining(hash) as string,
      });
      expect((await api.get(auditPolicies(namespace, 'p'))).status?.hash).toBe(hash);
      return deployment;
    });
  try {
    await waitForDelivery('da099788');
    // The newer version would use the same field manager. An apply removes every field that its manager owns but does not send again.
    const fieldManager = 'audit-policy-operator';
    await eventually(async () => {
      await api.patchStatus(auditPolicies(namespace, 'p'), { future: 'kept' }, { fieldManager });
      expect((await api.get(auditPolicies(namespace, 'p'))).status).toMatchObject({ future: 'kept' });
    });
    await api.patchStatus(clusterDeployments(namespace, 'c'), { future: { kept: 1 } }, { fieldManager });
    await api.mergePatch(
      configMaps(namespace, 'c-audit-policy'),
      {
        metadata: {
          annotations: { 'auditpolicy.dev/future': 'kept' },
          labels: { 'auditpolicy.dev/future': 'kept' },
        },
      },
      { fieldManager },
    );
    await f.editPolicy('p', REQUEST_RULES);
    const deployment = await waitForDelivery('61d03756');
    expect(deployment.status).toMatchObject({ future: { kept: 1 } });
    expect((await api.get(auditPolicies(namespace, 'p'))).status).toMatchObject({ future: 'kept' });
    const { metadata, data } = await api.get(configMaps(namespace, 'c-audit-policy'));
    expect(asRecord(data, 'data').policy).toContain('level: Request');
    expect(metadata.annotations).toMatchObject({ 'auditpolicy.dev/future': 'kept' });
    expect(metadata.labels).toMatchObject({ 'auditpolicy.dev/future': 'kept' });
  } finally {
    await operator.stop();
    await flux.stop();
  }
});
