import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { LAST_RELEASE } from '../../fixtures/released/last-release.ts';
import { apiFromKubeconfig, type Api } from '../../support/api.ts';
import { readEndState } from '../../support/end-state.ts';
import { eventually } from '../../support/eventually.ts';
import { fleet } from '../../support/fleet.ts';
import { createFluxStandIn } from '../../support/flux-stand-in.ts';
import { installCrds } from '../../support/install-crds.ts';
import { installAdmissionPolicy, installRbac, writeOperatorKubeconfig } from '../../support/install-rbac.ts';
import { dig } from '../../support/json.ts';
import { configMaps, helmReleases } from '../../support/kinds.ts';
import { createNamespace } from '../../support/namespace.ts';
import {
  buildProgram,
  OperatorProcess,
  unpackReleasedProgram,
  type BuiltProgram,
} from '../../support/operator-process.ts';
import { HISTORY_OPTIONS, playHistory } from '../../support/previous-version/history.ts';
import { restore, withoutMessages, type Saved } from '../../support/previous-version/saved.ts';
import { Scenario } from '../../support/scenario.ts';

/**
 * test/fixtures/released/state has the objects that each release produced from the same history. The current program must find nothing to
 * do in any of them, and must produce the same objects as the last release.
 */

const STATES = globSync(join(REPO_ROOT, 'test/fixtures/released/state/*.json')).map(
  (file) => JSON.parse(readFileSync(file, 'utf8')) as Saved,
);

let controlPlane: ControlPlane;
let api: Api;
let kubeconfig: string;
let present: BuiltProgram;
let latest: BuiltProgram;
beforeAll(async () => {
  present = buildProgram();
  latest = unpackReleasedProgram();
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
  const { end } = STATES.find(({ version }) => version === LAST_RELEASE.version)!;
  const namespace = await createNamespace(api, 'present');
  const operator = new OperatorProcess(present, kubeconfig, namespace, HISTORY_OPTIONS);
  try {
    const history = await playHistory(api, namespace);
    await eventually(async () => {
      const left = withoutMessages(await readEndState(api, namespace), history);
      expect(left).toEqual(withoutMessages(end, history));
    });
  } finally {
    await operator.stop();
  }
});

test.each(STATES)(
  'an upgrade from $version during an edit writes each status at most once, and nothing else but the histories',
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

test('upgrading from the last release during an edit does not modify any HelmRelease or ConfigMap', async () => {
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
        .filter(({ name }) => !name.startsWith('last'));
    const before = await objects();
    await operator.stop();
    operator = program(present);
    await operator.waitForLog('ready');
    // A new cluster is last in the queue. When it has its policy, the operator has checked all others.
    await f.createRelease('last');
    await f.createDeployment('last', { auditPolicy: 'steady' });
    await eventually(async () => {
      const { status } = await f.deployment('last');
      expect(dig(status, 'conditions', 0, 'reason')).toBe('Succeeded');
    });
    expect(await objects()).toEqual(before);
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
