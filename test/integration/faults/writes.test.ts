import { configMaps, helmReleases } from '../../support/kinds.ts';
import { eventually } from '../../support/eventually.ts';
import type { Fault, Match } from '../../support/fault-proxy/index.ts';
import { startFaultyScenario, type FaultyScenario } from '../../support/faulty-scenario.ts';
import { METADATA_RULES, REQUEST_RULES } from '../../support/fleet.ts';

const METADATA = 'da099788';
const REQUEST = '61d03756';

/** Five minutes plus up to 10% jitter. */
const LONGEST_BACKOFF_MS = 330_000;

let faulty: FaultyScenario;
beforeEach(async () => {
  // The skipped time puts the clock ahead of the API server's timestamps. The long deadline keeps rollouts from failing because of that.
  faulty = await startFaultyScenario('writes', { settings: { rollDeadlineMs: 86_400_000 } });
  await faulty.scenario.fleet.createPolicy('p', METADATA_RULES);
});
afterEach(() => faulty.stop());

/** Returns the operator's writes in order: C for the ConfigMap, V for the values, and r for a dry run of the values. */
function describePatches(index: number): string {
  return faulty.proxy
    .findRequests({ method: 'PATCH' }, index)
    .map(({ isWrite, kind }) =>
      kind === 'configmaps' ? 'C' : kind === 'helmreleases' ? (isWrite ? 'V' : 'r') : '',
    )
    .join('');
}

const releases: Match = { method: 'PATCH', kind: 'helmreleases' };
const FAULTS: Record<string, Fault> = {
  'answered 500': { do: 'answer', status: 500 },
  'answered 429': { do: 'answer', status: 429, retryAfterSeconds: 5 },
  'connection reset before the write': { do: 'reset', when: 'before' },
  'connection half-open before the write': { do: 'silence', when: 'before' },
};
const edits = Object.entries(FAULTS).map(([how, fault]) => ({ how, fault, match: releases }));
edits.push({
  how: '500 on the write, but not on a dry run',
  fault: { do: 'answer', status: 500 },
  match: { ...releases, isWrite: true },
});

describe('HelmRelease writes fail for a while', () => {
  test.each(edits)(
    '$how: the ConfigMap keeps the old policy until the HelmRelease values can be written',
    async ({ fault, match }) => {
      const { chronicle, clock, proxy, scenario } = faulty;
      await scenario.deliver('c', 'p');
      const removeFault = proxy.add({ match, fault });
      const from = proxy.requests.length + 1;
      await scenario.fleet.editPolicy('p', REQUEST_RULES);
      await eventually(() => expect(proxy.findRequests(releases, from).length).toBeGreaterThan(0));
      await clock.pass(120_000);
      expect(proxy.findRequests(releases, from).length).toBeGreaterThan(2);
      await eventually(async () => {
        expect((await scenario.configMap('c'))?.data?.policy).toContain('level: Metadata');
        expect(await scenario.hash('c')).toBe(METADATA);
      });
      removeFault();
      await clock.pass(LONGEST_BACKOFF_MS);
      await scenario.waitForContent('c', 'level: Request');
      await scenario.waitForHash('c', REQUEST);
      await scenario.waitFor('c', 'True', 'Succeeded', REQUEST);
      expect(chronicle.listRollouts('c')).toEqual([undefined, METADATA, REQUEST]);
      expect(chronicle.countGenerations('c')).toBe(3);
      // The operator writes the values right after the new bytes. If that fails, it restores the old bytes.
      expect(describePatches(from)).toMatch(/^(r*CV+C)*r*CV+$/);
    },
  );

  test('an interrupted first delivery resumes with the same ConfigMap', async () => {
    const { chronicle, clock, proxy, scenario } = faulty;
    const removeFault = proxy.add({ match: releases, fault: { do: 'answer', status: 500 } });
    await scenario.fleet.createRelease('c', { replicas: 3 });
    await scenario.fleet.createDeployment('c', { auditPolicy: 'p' });
    await eventually(() => expect(proxy.findRequests(releases).length).toBeGreaterThan(0));
    await clock.pass(60_000);
    expect(await scenario.hash('c')).toBeUndefined();
    const made = await scenario.api.get(configMaps(scenario.namespace, 'c-audit-policy'));
    removeFault();
    await clock.pass(LONGEST_BACKOFF_MS);
    await scenario.waitForHash('c', METADATA);
    await scenario.waitFor('c', 'True', 'Succeeded', METADATA);
    const now = await scenario.api.get(configMaps(scenario.namespace, 'c-audit-policy'));
    expect([now.metadata.uid, now.data]).toEqual([made.metadata.uid, made.data]);
    expect(now.metadata.annotations).not.toHaveProperty('auditpolicy.dev/reverted');
    expect(chronicle.countGenerations('c')).toBe(2);
  });
});

describe('the API server performs a write, but the response is lost', () => {
  const LOST: Record<string, Fault> = {
    'the connection breaks': { do: 'reset', when: 'after' },
    'the connection hangs half-open': { do: 'silence', when: 'after' },
  };
  const WRITES: Record<string, Match> = {
    ConfigMap: { kind: 'configmaps', isWrite: true },
    ControllerRevision: { kind: 'controllerrevisions', isWrite: true },
    values: { ...releases, isWrite: true },
    condition: { kind: 'clusterdeployments', isWrite: true },
  };
  const cases = Object.entries(WRITES).flatMap(([what, match]) =>
    Object.entries(LOST).map(([how, fault]) => ({ what, how, match, fault })),
  );
  test.each(cases)(
    '$what, $how: the first delivery and a later edit still cause exactly one rollout each',
    async ({ match, fault }) => {
      const { chronicle, clock, proxy, scenario } = faulty;
      proxy.add({ match, fault, times: 1 });
      await scenario.fleet.createRelease('c');
      await scenario.fleet.createDeployment('c', { auditPolicy: 'p' });
      await eventually(() => expect(proxy.requests.some((each) => each.fault !== undefined)).toBe(true));
      await clock.pass(90_000);
      await scenario.waitForHash('c', METADATA);
      await scenario.waitFor('c', 'True', 'Succeeded', METADATA);
      await scenario.waitUntilSettled('c');

      proxy.add({ match, fault, times: 1 });
      await scenario.fleet.editPolicy('p', REQUEST_RULES);
      await eventually(() =>
        expect(proxy.requests.filter((each) => each.fault !== undefined)).toHaveLength(2),
      );
      await clock.pass(90_000);
      await scenario.waitForHash('c', REQUEST);
      await scenario.waitFor('c', 'True', 'Succeeded', REQUEST);
      expect(chronicle.listRollouts('c')).toEqual([undefined, METADATA, REQUEST]);
      expect(chronicle.countGenerations('c')).toBe(3);
      expect(chronicle.listContents('c')).toEqual([undefined, METADATA, REQUEST]);
      const { metadata } = await scenario.api.get(helmReleases(scenario.namespace, 'c'));
      expect(metadata.generation).toBe(3);
    },
  );
});

test('the operator re-reads the ClusterDeployment after two consecutive conflicts', async () => {
  const { clock, proxy, scenario } = faulty;
  await scenario.deliver('c', 'p');
  const from = proxy.requests.length + 1;
  const condition = { kind: 'clusterdeployments', name: 'c', subresource: 'status', isWrite: true };
  proxy.add({ match: condition, fault: { do: 'answer', status: 409 }, times: 2 });
  await scenario.fleet.editPolicy('p', REQUEST_RULES);
  await clock.pass(10_000);
  await scenario.waitFor('c', 'True', 'Succeeded', REQUEST);
  const read = { method: 'GET', kind: 'clusterdeployments', name: 'c' };
  expect(proxy.findRequests(read, from)).toHaveLength(1);
  expect(proxy.findRequests(condition, from)).toHaveLength(3);
});
