import { eventually } from '../../support/eventually.ts';
import { startFaultyScenario, type FaultyScenario } from '../../support/faulty-scenario.ts';
import { METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';
import { helmReleases } from '../../support/kinds.ts';
import { METADATA, REQUEST } from '../../support/rollout-steps.ts';
import { whileReleasesAreStale } from '../../support/stale-releases.ts';

/** The operator's watch misses changes to HelmReleases. Without Cluster API, only Flux shows when a rollout has ended. */
let faulty: FaultyScenario;
beforeEach(async () => {
  faulty = await startFaultyScenario('stale-release', { settings: { maxConcurrentChanges: 1 } });
  await faulty.scenario.fleet.createPolicy('p', METADATA_RULES);
  await faulty.scenario.fleet.createPolicy('q', REQUEST_RULES);
});
afterEach(() => faulty.stop());

/** Installs the clusters, and then stops Flux. */
async function install(clusters: readonly string[], auditPolicy: string | null): Promise<void> {
  const { scenario } = faulty;
  for (const name of clusters) {
    await scenario.fleet.createRelease(name, { replicas: 1 });
    await scenario.fleet.createDeployment(name, { auditPolicy });
  }
  await scenario.settledWrites();
  await scenario.pauseFlux();
}

/** A user edits the values, Flux ends that upgrade with `outcome`, and then the user references another policy. */
function changeAfterUnseenEdit(
  clusters: readonly string[],
  outcome: 'settle' | 'remediate',
  auditPolicy: string | null,
): Promise<void> {
  const { api, fleet, flux, namespace } = faulty.scenario;
  return whileReleasesAreStale(faulty, 'HelmRelease', async () => {
    for (const name of clusters) {
      await api.mergePatch(helmReleases(namespace, name), { spec: { values: { replicas: 2 } } });
      await flux[outcome](namespace, name);
    }
    for (const name of clusters) await fleet.setReference(name, auditPolicy);
  });
}

test.each([
  { change: 'a new revision', from: 'p', to: 'q', before: METADATA, after: REQUEST },
  { change: 'a first policy', from: null, to: 'q', before: undefined, after: REQUEST },
  { change: 'a removal', from: 'p', to: null, before: METADATA, after: undefined },
])(
  "$change keeps its slot until Flux has applied it, although Flux has applied a user's unseen edit",
  async ({ from, to, before, after }) => {
    const { chronicle, scenario } = faulty;
    const clusters = ['a', 'b'];
    await install(clusters, from);
    await changeAfterUnseenEdit(clusters, 'settle', to);
    const hashes = await Promise.all(clusters.map((name) => scenario.hash(name)));
    expect(hashes.toSorted()).toEqual([before, after].toSorted());

    scenario.resumeFlux();
    for (const name of clusters) {
      await eventually(() => {
        expect(chronicle.listRollouts(name).at(-1)).toBe(after);
        expect(chronicle.listContents(name)).toEqual([undefined, ...[before, after].filter(Boolean)]);
      });
      expect(await scenario.events(name)).not.toContainEqual(expect.stringMatching(/^Warning|Repaired/));
    }
  },
);

test("the rollback of a user's unseen edit does not fail the next revision", async () => {
  const { scenario } = faulty;
  await install(['a'], 'p');
  await changeAfterUnseenEdit(['a'], 'remediate', 'q');
  expect(await scenario.hash('a')).toBe(REQUEST);
  expect(await scenario.events('a')).not.toContainEqual(expect.stringMatching(/^Warning/));
});

test("the operator's own write does not enter the snapshot if its response is lost", async () => {
  const { proxy, scenario } = faulty;
  await install(['a'], 'p');
  const { generation, uid } = (await scenario.fleet.release('a')).metadata;
  const match = { kind: 'helmreleases', isWatch: false };
  proxy.add({ match: { ...match, isWrite: true }, fault: { do: 'reset', when: 'after' }, times: 1 });
  proxy.add({ match: { ...match, isWrite: false }, fault: { do: 'answer', status: 500 }, times: 1 });
  await whileReleasesAreStale(faulty, 'HelmRelease', async () => {
    await scenario.fleet.setReference('a', 'q');
    await eventually(() => expect(proxy.findRequests(match).map(({ status }) => status)).toContain(409));
  });
  expect(await scenario.hash('a')).toBe(REQUEST);
  expect((await scenario.configMap('a'))?.metadata.annotations).toMatchObject({
    'auditpolicy.dev/helmrelease-before': `${uid}/${generation}`,
  });
});

test('a HelmRelease that keeps conflicting fails the reconcile, and gets the revision afterwards', async () => {
  const { clock, proxy, scenario } = faulty;
  await install(['a'], 'p');
  const removeFault = proxy.add({
    match: { kind: 'helmreleases', isWrite: true },
    fault: { do: 'answer', status: 409 },
  });
  await scenario.fleet.setReference('a', 'q');
  await eventually(() => expect(faulty.chronicle.listContents('a').slice(2, 4)).toEqual([REQUEST, METADATA]));
  removeFault();
  await clock.pass(60_000);
  await scenario.waitForHash('a', REQUEST);
});
