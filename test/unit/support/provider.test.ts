import { dig } from '../../support/json.ts';
import {
  predictFluxOutcome,
  createRunningPlane,
  step,
  stepUntilStable,
  makeUnreachable,
  withoutNode,
  withSpec,
  wake,
  type Plane,
} from '../../support/provider/model.ts';
import {
  buildClusterStatus,
  controlPlaneStatus,
  buildHostedClusterStatus,
  buildMachines,
  buildStatefulSet,
  type ObjectStatus,
} from '../../support/provider/objects.ts';
import {
  readClusterApiResult,
  readClusterApiTimeline,
  readK0smotronTimeline,
  readK0sMachinesTimeline,
  extractValues,
  type Line,
} from '../../support/provider/recordings.ts';
import {
  extractHash,
  buildSpec,
  statefulSetName,
  type ControlPlaneKind,
} from '../../support/provider/specs.ts';

/** Replays the recorded scenarios on the model, and compares the objects that it publishes with the recordings. */

const isBad = (hash: string | undefined) => hash === 'deadly';
const start = (kind: ControlPlaneKind, nodes = 3, cluster = 'a') =>
  createRunningPlane(cluster, kind, buildSpec(kind, cluster, nodes, 'one'));
const edit = (plane: Plane, hash: string) =>
  withSpec(plane, buildSpec(plane.kind, plane.cluster, plane.replicas, hash));
const trace = (plane: Plane) => [plane, ...stepUntilStable(plane, isBad)];
const runUntilStable = (plane: Plane) => trace(plane).at(-1) ?? plane;
const dropRepeats = (values: readonly string[]) =>
  values.filter((value, index) => value !== values[index - 1]);
const filterLines = (lines: readonly Line[], cluster: string, source = '') =>
  lines.filter((line) => line.cluster === cluster && line.source === source);

function findStatus({ conditions = [] }: ObjectStatus, type: string): string {
  return conditions.find((condition) => condition.type === type)?.status ?? 'absent';
}

function abbreviateConditions(status: ObjectStatus, prefix = ''): string {
  return ['Available', 'MachinesReady', 'MachinesUpToDate']
    .map((type) => findStatus(status, prefix + type)[0])
    .join('');
}

const clusterLetters = (plane: Plane) => abbreviateConditions(buildClusterStatus(plane), 'ControlPlane');

/** Returns the nodes' policies in the notation of the Cluster API timelines. */
function policies({ nodes }: Plane): string {
  return nodes
    .map(({ state, revision: { hash = 'none' } }) =>
      state === 'starting' ? '?' : `${hash}${state === 'dead' ? '!' : ''}`,
    )
    .join(' ');
}

/**
 * Returns the recorded values that the model does not reach in order. The model may have extra states, because a recorder misses
 * short-lived states.
 */
function findUnmatched(recorded: readonly string[], played: readonly string[]): string[] {
  expect(recorded).not.toHaveLength(0);
  let found = 0;
  for (const value of played) if (value === recorded[found]) found += 1;
  return recorded.slice(found);
}

describe('KubeadmControlPlane', () => {
  const KIND = 'KubeadmControlPlane';
  const recordedPolicies = (name: string) =>
    dropRepeats(
      extractValues(filterLines(readClusterApiTimeline(name), 'a'), 'machines').map((list) =>
        list.replaceAll(/\w+:/g, ''),
      ),
    );
  function describeControlPlane(plane: Plane): string {
    const status = controlPlaneStatus(plane);
    const rolling = findStatus(status, 'RollingOut') === 'True' ? '+RollingOut' : '';
    return `${abbreviateConditions(status)}${rolling}${status.observedGeneration === plane.desired.generation ? '' : '+unobserved'}`;
  }

  test('a good edit replaces Machines one at a time, with the same conditions as in the recording', () => {
    const played = trace(edit(start(KIND), 'two'));
    expect(dropRepeats(played.map(policies))).toEqual(recordedPolicies('good'));
    const lines = filterLines(readClusterApiTimeline('good'), 'a');
    expect(extractValues(lines, 'kcp')).toEqual(expect.arrayContaining(played.map(describeControlPlane)));
    expect(extractValues(lines, 'cluster')).toEqual(expect.arrayContaining(played.map(clusterLetters)));
  });

  test('conditions lag behind a change: first both the control plane and the Cluster are stale, then only the Cluster', () => {
    const played = trace(edit(start(KIND), 'two')).map((plane) => [
      describeControlPlane(plane),
      clusterLetters(plane),
    ]);
    expect(played.slice(0, 2)).toEqual([
      ['TTT+unobserved', 'TTT'],
      ['TTF+RollingOut', 'TTT'],
    ]);
    expect(played.slice(-2)).toEqual([
      ['TTT', 'TFF'],
      ['TTT', 'TTT'],
    ]);
  });

  test('a failed Machine has no Node but is counted as up to date, and the cluster stays available', () => {
    const broken = runUntilStable(edit(start(KIND), 'deadly'));
    expect(clusterLetters(broken)).toBe(readClusterApiResult('bad').conditions);
    expect(controlPlaneStatus(broken)).toMatchObject({ replicas: 4, readyReplicas: 3, upToDateReplicas: 1 });
    expect(buildMachines(broken).map(({ status }) => 'nodeRef' in status)).toEqual([true, true, true, false]);
  });

  test('a failed Machine blocks the corrected policy until a user deletes the Machine', () => {
    const bad = edit(start(KIND), 'deadly');
    const corrected = runUntilStable(edit(runUntilStable(bad), 'two'));
    expect(policies(corrected)).toBe('one one one deadly!');
    const played = [...trace(bad), corrected, ...trace(withoutNode(corrected, 'a-m3'))];
    expect(dropRepeats(played.map(policies))).toEqual(recordedPolicies('bad'));
  });

  test.each([
    ['bad', 3, 'two'],
    ['bad-one-node', 1, 'two'],
    ['bad-undo', 3, 'one'],
  ])('%s: the cluster recovers without manual action only after an exact revert', (scenario, nodes, hash) => {
    const end = runUntilStable(edit(runUntilStable(edit(start(KIND, nodes), 'deadly')), hash));
    expect(describeControlPlane(end) === 'TTT').toBe(readClusterApiResult(scenario).healsAlone);
  });

  test('a revert during a rollout replaces only the new Machines', () => {
    const early = trace(edit(start(KIND), 'two')).filter((plane) => policies(plane) === 'one one two ?');
    expect(early).toHaveLength(1);
    const played = early.flatMap((plane) => trace(edit(plane, 'one'))).map(policies);
    expect(dropRepeats(played).slice(0, 2)).toEqual(recordedPolicies('taken-back').slice(4, 6));
    expect(played.at(-1)).toBe(recordedPolicies('taken-back').at(-1));
  });

  test.each<[string, Partial<Plane>, string]>([
    ['paused', { pause: 'spec' }, 'one'],
    ['paused-control-plane', { pause: 'control-plane-annotation' }, 'one'],
    ['idle-control-plane', { isIdle: true }, 'one'],
    [
      'paused-annotation',
      { pause: 'cluster-annotation' },
      extractValues(filterLines(readClusterApiTimeline('paused-annotation'), 'c'), 'machines')
        .at(-1)
        ?.replaceAll(/\w+:/g, '') ?? '',
    ],
  ])('%s: the Cluster keeps its stale conditions until reporting resumes', (scenario, silence, nodes) => {
    const silent = runUntilStable(edit({ ...start(KIND, 1), ...silence }, 'deadly'));
    expect(readClusterApiResult(scenario)).toMatchObject({
      conditions: clusterLetters(silent),
      clusterPaused: findStatus(buildClusterStatus(silent), 'Paused'),
      flux: { succeeded: 'UpgradeSucceeded', stalled: 'UpgradeFailed' }[predictFluxOutcome(silent)],
    });
    expect(policies(silent)).toBe(nodes);
    expect(describeControlPlane(silent)).not.toBe('TTT');
    expect(clusterLetters(runUntilStable({ ...silent, pause: undefined, isIdle: false }))).toBe('TFF');
  });
});

describe('K0smotronControlPlane', () => {
  const KIND = 'K0smotronControlPlane';
  function pods(plane: Plane): string {
    const { metadata, status } = buildStatefulSet(plane);
    const { observedGeneration, updatedReplicas = 0, readyReplicas = 0 } = status;
    const revisions = status.currentRevision === status.updateRevision ? 'equal' : 'differ';
    return `${String(Number(metadata.generation) - Number(observedGeneration))} ${String(updatedReplicas)} ${String(readyReplicas)} ${revisions}`;
  }
  function recordedPods(name: string, cluster: string): string[] {
    return filterLines(readK0smotronTimeline(name), cluster, 'StatefulSet').map(({ seen }) => {
      const [, generation, observed, updated = '', ready = '', revisions = ''] =
        /gen=(\d+)\/(\d+) .* updated=(\d) ready=(\d) revisions=(\w+)/.exec(seen) ?? [];
      return `${String(Number(generation) - Number(observed))} ${updated} ${ready} ${revisions}`;
    });
  }
  const getMountedHash = (plane: Plane) => extractHash({ spec: buildStatefulSet(plane).spec });
  const starts = (played: readonly Plane[]) =>
    played.flatMap(({ nodes }) => nodes.filter(({ state }) => state === 'starting').map(({ name }) => name));

  test.each([
    ['good-three-pods', 'a', 3, 'two'],
    ['good-one-pod', 'b', 1, 'two'],
    ['failed-write', 'a', 3, 'deadly'],
  ])('%s: the StatefulSet goes through the same states as in the recording', (name, cluster, nodes, hash) => {
    const played = stepUntilStable(edit(start(KIND, nodes), hash), isBad);
    expect(dropRepeats(played.map(pods))).toEqual(recordedPods(name, cluster));
    expect(new Set(played.map(getMountedHash))).toEqual(new Set([hash]));
  });

  test('the pods are replaced while k0smotron is down, and the ControlPlaneUpToDate condition stays True', () => {
    const written = step(edit(start(KIND), 'two'));
    const played = trace({ ...written, isIdle: true });
    expect(dropRepeats(played.map(pods))).toEqual(recordedPods('down-during-rollout', 'a'));
    expect(
      new Set(played.map((plane) => findStatus(buildHostedClusterStatus(plane), 'ControlPlaneUpToDate'))),
    ).toEqual(new Set(['True']));
  });

  test('with three pods, the Cluster conditions do not change, and a corrected policy waits until the failed pod is deleted', () => {
    const bad = edit(start(KIND, 3, 'b'), 'deadly');
    const corrected = runUntilStable(edit(runUntilStable(bad), 'two'));
    expect([getMountedHash(corrected), policies(corrected)]).toEqual(['two', 'one one deadly!']);
    // The dead pod has neither the current revision nor the newest.
    expect([buildStatefulSet(corrected).status.currentReplicas, pods(corrected)]).toEqual([
      2,
      '0 0 2 differ',
    ]);
    const played = [...trace(bad), corrected, ...trace(withoutNode(corrected, 'kmc-b-2'))];
    const recorded = readK0smotronTimeline('bad-three-pods');
    expect(filterLines(recorded, 'b', 'CAPI Cluster')).toEqual([]);
    expect(new Set(played.map(clusterLetters))).toEqual(new Set(['TTT']));
    // The line about a flag is a restart of the dead pod's container.
    const newPods = filterLines(recorded, 'b', 'kubelet').filter(({ seen }) => !seen.includes('flag names'));
    expect(starts(played)).toEqual(newPods.map(({ seen }) => seen.split(' ')[0]));
  });

  test('when the only pod fails, RemoteConnectionProbe fails first, and k0smotron reports the pod as up to date', () => {
    const bad = edit(start(KIND, 1), 'deadly');
    const recorded = filterLines(readK0smotronTimeline('bad-one-pod'), 'a', 'CAPI Cluster').slice(0, 2);
    expect(dropRepeats(trace(bad).map(describeProbe)).slice(1)).toEqual(recorded.map(recordedProbe));
    expect(findStatus(buildHostedClusterStatus(runUntilStable(bad)), 'ControlPlaneUpToDate')).toBe('True');
  });

  test('unpausing does not start a rollout, but a new annotation does', () => {
    const paused = runUntilStable(edit({ ...start(KIND), pause: 'spec' }, 'two'));
    expect([describeProbe(paused)]).toEqual(
      filterLines(readK0smotronTimeline('paused'), 'a', 'CAPI Cluster').map(recordedProbe),
    );
    const resumed = runUntilStable({ ...paused, pause: undefined });
    expect([
      getMountedHash(paused),
      getMountedHash(resumed),
      policies(runUntilStable(wake(resumed))),
    ]).toEqual(['one', 'one', 'two two two']);
  });

  test('the StatefulSet name has at most 63 characters', () => {
    expect(statefulSetName('a'.repeat(59))).toBe(`kmc-${'a'.repeat(59)}`);
    expect(statefulSetName('a'.repeat(60))).toBe(`kmc-${'a'.repeat(53)}-a9df6`);
  });
});

describe('K0sControlPlane', () => {
  const KIND = 'K0sControlPlane';
  function counts(plane: Plane): string {
    const { upToDateReplicas, readyReplicas } = controlPlaneStatus(plane);
    return `upToDate=${String(upToDateReplicas)} ready=${String(readyReplicas)}`;
  }
  const recordedCounts = (name: string) =>
    filterLines(readK0smotronTimeline(name), 'a', 'control plane').flatMap(
      ({ seen }) => /upToDate=\d ready=\d/.exec(seen) ?? [],
    );
  const recordedProbes = (name: string) =>
    filterLines(readK0smotronTimeline(name), 'a', 'CAPI Cluster').map(recordedProbe);

  test('a three-node control plane shrinks to one node during a rollout, and each Machine records the policy that it runs', () => {
    const played = trace(edit(start(KIND), 'two'));
    expect(findUnmatched(recordedCounts('machines-good'), played.map(counts))).toEqual([]);
    const hashes = played.map((plane) =>
      buildMachines(plane)
        .map(({ metadata }) => {
          const config: unknown = JSON.parse(
            String(dig(metadata, 'annotations', 'k0s.controlplane.cluster.x-k8s.io/k0s-config')),
          );
          return extractHash({ flag: dig(config, 'k0s', 'spec', 'api', 'extraArgs', 'audit-policy-file') });
        })
        .join(' '),
    );
    expect(dropRepeats(hashes)).toEqual(['one one one', 'one one one two', 'two', 'two two', 'two two two']);
  });

  test('the old Machines leave one after another, without waiting for a deletion to finish', () => {
    const countReady = (states: string[]) => String(states.filter((state) => state === 'ready').length);
    const recorded = readK0sMachinesTimeline('slow-deletion', 'machines').map((machines) =>
      countReady(machines.map((machine) => machine.split(':')[1] ?? '')),
    );
    const played = trace(edit(start(KIND), 'two')).map(({ nodes }) =>
      countReady(nodes.map(({ state }) => state)),
    );
    expect(dropRepeats(recorded)).toEqual(['3', '2', '1', '2', '3']);
    expect(findUnmatched(dropRepeats(recorded), played)).toEqual([]);
  });

  test('a failed Machine has the status Unknown, and a corrected policy waits until that Machine is deleted', () => {
    const broken = runUntilStable(edit(start(KIND), 'deadly'));
    const [, dead] = recordedProbes('machines-bad');
    const corrected = runUntilStable(edit(broken, 'two'));
    expect([describeProbe(broken), describeProbe(corrected), policies(corrected)]).toEqual([
      dead,
      dead,
      'one one one deadly!',
    ]);
    expect(describeProbe(runUntilStable(withoutNode(corrected, 'a-m3')))).toBe(
      recordedProbes('machines-bad').at(-1),
    );
  });

  test('without --enable-worker, the Machines are replaced but never become Ready', () => {
    const spec = (hash: string) => {
      const { k0sConfigSpec, ...others } = buildSpec(KIND, 'a', 3, hash);
      return { ...others, k0sConfigSpec: { ...(k0sConfigSpec as object), args: [] } };
    };
    const end = runUntilStable(withSpec(createRunningPlane('a', KIND, spec('one')), spec('two')));
    expect(counts(end)).toBe(recordedCounts('machines-without-worker').at(-1));
    expect(describeProbe(end)).toBe(recordedProbes('machines-without-worker').at(-1));
    expect(buildMachines(end).filter(({ status }) => 'nodeRef' in status)).toEqual([]);
  });

  test('only the RemoteConnectionProbe condition shows that the API server is unreachable', () => {
    expect(describeProbe(makeUnreachable(start(KIND)))).toBe('TTT F');
  });
});

/** Returns the three conditions of the Cluster, and RemoteConnectionProbe. */
function describeProbe(plane: Plane): string {
  return `${clusterLetters(plane)} ${findStatus(buildClusterStatus(plane), 'RemoteConnectionProbe').charAt(0)}`;
}

function recordedProbe(line: Line): string {
  const letter = (type: string) => extractValues([line], type).join('').charAt(0);
  return `${['Available', 'MachinesReady', 'MachinesUpToDate'].map(letter).join('')} ${letter('RemoteConnectionProbe')}`;
}
