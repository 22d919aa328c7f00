import { dig } from '../../support/json.ts';
import {
  fluxOutcome,
  running,
  step,
  stepsToRest,
  unreachable,
  withoutNode,
  withSpec,
  woken,
  type Plane,
} from '../../support/provider/model.ts';
import {
  clusterStatus,
  controlPlaneStatus,
  hostedClusterStatus,
  machinesOf,
  statefulSetOf,
  type ObjectStatus,
} from '../../support/provider/objects.ts';
import {
  clusterApiResult,
  clusterApiTimeline,
  k0smotronTimeline,
  valuesOf,
  type Line,
} from '../../support/provider/recordings.ts';
import { hashIn, specOf, statefulSetName, type ControlPlaneKind } from '../../support/provider/specs.ts';

/** Plays the recorded scenarios on the model, and compares the objects that it publishes with the recordings. */

const isBad = (hash: string | undefined) => hash === 'deadly';
const start = (kind: ControlPlaneKind, nodes = 3, cluster = 'a') =>
  running(cluster, kind, specOf(kind, cluster, nodes, 'one'));
const edit = (plane: Plane, hash: string) =>
  withSpec(plane, specOf(plane.kind, plane.cluster, plane.replicas, hash));
const trace = (plane: Plane) => [plane, ...stepsToRest(plane, isBad)];
const rest = (plane: Plane) => trace(plane).at(-1) ?? plane;
const changes = (values: readonly string[]) => values.filter((value, index) => value !== values[index - 1]);
const of = (lines: readonly Line[], cluster: string, source = '') =>
  lines.filter((line) => line.cluster === cluster && line.source === source);

function statusOf({ conditions = [] }: ObjectStatus, type: string): string {
  return conditions.find((condition) => condition.type === type)?.status ?? 'absent';
}

function letters(status: ObjectStatus, prefix = ''): string {
  return ['Available', 'MachinesReady', 'MachinesUpToDate']
    .map((type) => statusOf(status, prefix + type)[0])
    .join('');
}

const clusterLetters = (plane: Plane) => letters(clusterStatus(plane), 'ControlPlane');

/** Returns the policies of the nodes in the notation of the timelines of Cluster API. */
function policies({ nodes }: Plane): string {
  return nodes
    .map(({ state, revision: { hash = 'none' } }) =>
      state === 'starting' ? '?' : `${hash}${state === 'dead' ? '!' : ''}`,
    )
    .join(' ');
}

/** Returns the recorded values that the model does not reach in their order. A recorder misses short states. */
function missed(recorded: readonly string[], played: readonly string[]): string[] {
  expect(recorded).not.toHaveLength(0);
  let found = 0;
  for (const value of played) if (value === recorded[found]) found += 1;
  return recorded.slice(found);
}

describe('KubeadmControlPlane', () => {
  const KIND = 'KubeadmControlPlane';
  const recordedPolicies = (name: string) =>
    changes(
      valuesOf(of(clusterApiTimeline(name), 'a'), 'machines').map((list) => list.replaceAll(/\w+:/g, '')),
    );
  function own(plane: Plane): string {
    const status = controlPlaneStatus(plane);
    const rolling = statusOf(status, 'RollingOut') === 'True' ? '+RollingOut' : '';
    return `${letters(status)}${rolling}${status.observedGeneration === plane.desired.generation ? '' : '+unobserved'}`;
  }

  test('a good edit replaces one Machine after the other, with conditions that were recorded', () => {
    const played = trace(edit(start(KIND), 'two'));
    expect(changes(played.map(policies))).toEqual(recordedPolicies('good'));
    const lines = of(clusterApiTimeline('good'), 'a');
    expect(valuesOf(lines, 'kcp')).toEqual(expect.arrayContaining(played.map(own)));
    expect(valuesOf(lines, 'cluster')).toEqual(expect.arrayContaining(played.map(clusterLetters)));
  });

  test('the conditions lag: first those of both objects are stale, then those of the Cluster', () => {
    const played = trace(edit(start(KIND), 'two')).map((plane) => [own(plane), clusterLetters(plane)]);
    expect(played.slice(0, 2)).toEqual([
      ['TTT+unobserved', 'TTT'],
      ['TTF+RollingOut', 'TTT'],
    ]);
    expect(played.slice(-2)).toEqual([
      ['TTT', 'TFF'],
      ['TTT', 'TTT'],
    ]);
  });

  test('a dead Machine leaves the cluster available, has no Node, and counts as up to date', () => {
    const broken = rest(edit(start(KIND), 'deadly'));
    expect(clusterLetters(broken)).toBe(clusterApiResult('bad').conditions);
    expect(controlPlaneStatus(broken)).toMatchObject({ replicas: 4, readyReplicas: 3, upToDateReplicas: 1 });
    expect(machinesOf(broken).map(({ status }) => 'nodeRef' in status)).toEqual([true, true, true, false]);
  });

  test('a correction waits behind the dead Machine until a person deletes it', () => {
    const bad = edit(start(KIND), 'deadly');
    const corrected = rest(edit(rest(bad), 'two'));
    expect(policies(corrected)).toBe('one one one deadly!');
    const played = [...trace(bad), corrected, ...trace(withoutNode(corrected, 'a-m3'))];
    expect(changes(played.map(policies))).toEqual(recordedPolicies('bad'));
  });

  test.each([
    ['bad', 3, 'two'],
    ['bad-one-node', 1, 'two'],
    ['bad-undo', 3, 'one'],
  ])('%s: only an exact undo heals without help', (scenario, nodes, hash) => {
    const end = rest(edit(rest(edit(start(KIND, nodes), 'deadly')), hash));
    expect(own(end) === 'TTT').toBe(clusterApiResult(scenario).healsAlone);
  });

  test('an undo during a rollout replaces only the new Machines', () => {
    const early = trace(edit(start(KIND), 'two')).filter((plane) => policies(plane) === 'one one two ?');
    expect(early).toHaveLength(1);
    const played = early.flatMap((plane) => trace(edit(plane, 'one'))).map(policies);
    expect(changes(played).slice(0, 2)).toEqual(recordedPolicies('taken-back').slice(4, 6));
    expect(played.at(-1)).toBe(recordedPolicies('taken-back').at(-1));
  });

  test.each<[string, Partial<Plane>, string]>([
    ['paused', { pause: 'spec' }, 'one'],
    ['paused-control-plane', { pause: 'control-plane-annotation' }, 'one'],
    ['idle-control-plane', { isIdle: true }, 'one'],
    [
      'paused-annotation',
      { pause: 'cluster-annotation' },
      valuesOf(of(clusterApiTimeline('paused-annotation'), 'c'), 'machines')
        .at(-1)
        ?.replaceAll(/\w+:/g, '') ?? '',
    ],
  ])('%s: the Cluster keeps its conditions until the silence ends', (scenario, silence, nodes) => {
    const silent = rest(edit({ ...start(KIND, 1), ...silence }, 'deadly'));
    expect(clusterApiResult(scenario)).toMatchObject({
      conditions: clusterLetters(silent),
      clusterPaused: statusOf(clusterStatus(silent), 'Paused'),
      flux: { succeeded: 'UpgradeSucceeded', stalled: 'UpgradeFailed' }[fluxOutcome(silent)],
    });
    expect(policies(silent)).toBe(nodes);
    expect(own(silent)).not.toBe('TTT');
    expect(clusterLetters(rest({ ...silent, pause: undefined, isIdle: false }))).toBe('TFF');
  });
});

describe('K0smotronControlPlane', () => {
  const KIND = 'K0smotronControlPlane';
  function pods(plane: Plane): string {
    const { metadata, status } = statefulSetOf(plane);
    const { observedGeneration, updatedReplicas = 0, readyReplicas = 0 } = status;
    const revisions = status.currentRevision === status.updateRevision ? 'equal' : 'differ';
    return `${String(Number(metadata.generation) - Number(observedGeneration))} ${String(updatedReplicas)} ${String(readyReplicas)} ${revisions}`;
  }
  function recordedPods(name: string, cluster: string): string[] {
    return of(k0smotronTimeline(name), cluster, 'StatefulSet').map(({ seen }) => {
      const [, generation, observed, updated = '', ready = '', revisions = ''] =
        /gen=(\d+)\/(\d+) .* updated=(\d) ready=(\d) revisions=(\w+)/.exec(seen) ?? [];
      return `${String(Number(generation) - Number(observed))} ${updated} ${ready} ${revisions}`;
    });
  }
  const mounted = (plane: Plane) => hashIn({ spec: statefulSetOf(plane).spec });
  const starts = (played: readonly Plane[]) =>
    played.flatMap(({ nodes }) => nodes.filter(({ state }) => state === 'starting').map(({ name }) => name));

  test.each([
    ['good-three-pods', 'a', 3, 'two'],
    ['good-one-pod', 'b', 1, 'two'],
    ['failed-write', 'a', 3, 'deadly'],
  ])('%s: the StatefulSet goes through the recorded states', (name, cluster, nodes, hash) => {
    const played = stepsToRest(edit(start(KIND, nodes), hash), isBad);
    expect(changes(played.map(pods))).toEqual(recordedPods(name, cluster));
    expect(new Set(played.map(mounted))).toEqual(new Set([hash]));
  });

  test('the pods change while k0smotron is down, and its condition stays True', () => {
    const written = step(edit(start(KIND), 'two'));
    const played = trace({ ...written, isIdle: true });
    expect(changes(played.map(pods))).toEqual(recordedPods('down-during-rollout', 'a'));
    expect(
      new Set(played.map((plane) => statusOf(hostedClusterStatus(plane), 'ControlPlaneUpToDate'))),
    ).toEqual(new Set(['True']));
  });

  test('with three pods no condition of the Cluster moves, and a correction waits until the dead pod is deleted', () => {
    const bad = edit(start(KIND, 3, 'b'), 'deadly');
    const corrected = rest(edit(rest(bad), 'two'));
    expect([mounted(corrected), policies(corrected)]).toEqual(['two', 'one one deadly!']);
    // The dead pod has neither the current revision nor the newest.
    expect([statefulSetOf(corrected).status.currentReplicas, pods(corrected)]).toEqual([2, '0 0 2 differ']);
    const played = [...trace(bad), corrected, ...trace(withoutNode(corrected, 'kmc-b-2'))];
    const recorded = k0smotronTimeline('bad-three-pods');
    expect(of(recorded, 'b', 'CAPI Cluster')).toEqual([]);
    expect(new Set(played.map(clusterLetters))).toEqual(new Set(['TTT']));
    // The line about a flag is a restart of the dead pod's container.
    const newPods = of(recorded, 'b', 'kubelet').filter(({ seen }) => !seen.includes('flag names'));
    expect(starts(played)).toEqual(newPods.map(({ seen }) => seen.split(' ')[0]));
  });

  test('with one dead pod the probe fails first, and k0smotron calls the pod up to date', () => {
    const bad = edit(start(KIND, 1), 'deadly');
    const recorded = of(k0smotronTimeline('bad-one-pod'), 'a', 'CAPI Cluster').slice(0, 2);
    expect(changes(trace(bad).map(probed)).slice(1)).toEqual(recorded.map(recordedProbe));
    expect(statusOf(hostedClusterStatus(rest(bad)), 'ControlPlaneUpToDate')).toBe('True');
  });

  test('the end of a pause starts nothing, but a new annotation does', () => {
    const paused = rest(edit({ ...start(KIND), pause: 'spec' }, 'two'));
    expect([probed(paused)]).toEqual(of(k0smotronTimeline('paused'), 'a', 'CAPI Cluster').map(recordedProbe));
    const resumed = rest({ ...paused, pause: undefined });
    expect([mounted(paused), mounted(resumed), policies(rest(woken(resumed)))]).toEqual([
      'one',
      'one',
      'two two two',
    ]);
  });

  test('the name of the StatefulSet has 63 characters at most', () => {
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
    of(k0smotronTimeline(name), 'a', 'control plane').flatMap(
      ({ seen }) => /upToDate=\d ready=\d/.exec(seen) ?? [],
    );
  const recordedProbes = (name: string) =>
    of(k0smotronTimeline(name), 'a', 'CAPI Cluster').map(recordedProbe);

  test('three nodes shrink to one, and each Machine names its own policy', () => {
    const played = trace(edit(start(KIND), 'two'));
    expect(missed(recordedCounts('machines-good'), played.map(counts))).toEqual([]);
    const hashes = played.map((plane) =>
      machinesOf(plane)
        .map(({ metadata }) => {
          const config: unknown = JSON.parse(
            String(dig(metadata, 'annotations', 'k0s.controlplane.cluster.x-k8s.io/k0s-config')),
          );
          return hashIn({ flag: dig(config, 'k0s', 'spec', 'api', 'extraArgs', 'audit-policy-file') });
        })
        .join(' '),
    );
    expect(changes(hashes)).toEqual(['one one one', 'one one one two', 'two', 'two two', 'two two two']);
  });

  test('a dead Machine is Unknown, and a correction waits until it is deleted', () => {
    const broken = rest(edit(start(KIND), 'deadly'));
    const [, dead] = recordedProbes('machines-bad');
    const corrected = rest(edit(broken, 'two'));
    expect([probed(broken), probed(corrected), policies(corrected)]).toEqual([
      dead,
      dead,
      'one one one deadly!',
    ]);
    expect(probed(rest(withoutNode(corrected, 'a-m3')))).toBe(recordedProbes('machines-bad').at(-1));
  });

  test('without --enable-worker the Machines are replaced, but none becomes Ready', () => {
    const spec = (hash: string) => {
      const { k0sConfigSpec, ...others } = specOf(KIND, 'a', 3, hash);
      return { ...others, k0sConfigSpec: { ...(k0sConfigSpec as object), args: [] } };
    };
    const end = rest(withSpec(running('a', KIND, spec('one')), spec('two')));
    expect(counts(end)).toBe(recordedCounts('machines-without-worker').at(-1));
    expect(probed(end)).toBe(recordedProbes('machines-without-worker').at(-1));
    expect(machinesOf(end).filter(({ status }) => 'nodeRef' in status)).toEqual([]);
  });

  test('only the probe shows that no API server answers', () => {
    expect(probed(unreachable(start(KIND)))).toBe('TTT F');
  });
});

/** Returns the three conditions of the Cluster, and RemoteConnectionProbe. */
function probed(plane: Plane): string {
  return `${clusterLetters(plane)} ${statusOf(clusterStatus(plane), 'RemoteConnectionProbe').charAt(0)}`;
}

function recordedProbe(line: Line): string {
  const letter = (type: string) => valuesOf([line], type).join('').charAt(0);
  return `${['Available', 'MachinesReady', 'MachinesUpToDate'].map(letter).join('')} ${letter('RemoteConnectionProbe')}`;
}
