import { HaltDetector } from '../../../src/cli/commands/status/wait.ts';
import type { HaltState } from '../../../src/cli/fleet/state/halt-state.ts';
import type { ClusterState } from '../../../src/cli/fleet/state/cluster-state.ts';
import { cluster, HALT, queued, updating } from './cluster-states.ts';

type Read = [seconds: number, cluster: ClusterState, halts: HaltState[] | null];

const failure = (hash: string) => ({ hash, state: 'failed', since: '' }) as const;
const running = updating('b');
const broken = updating('b', { state: 'RollOutFailed', changes: [failure(HALT.hash)] });
const halted = queued('a', { state: 'ChangeHalted' });
const reverted = { ...broken, policy: { name: 'p', hash: '00000000' }, delivered: false };
const stillDown = { ...reverted, delivered: true, changes: [failure('00000000'), failure(HALT.hash)] };

/** Returns the time of the read that ends the wait. */
function findEnd(reads: Read[]): number | undefined {
  const detector = new HaltDetector();
  return reads.find(([seconds, state, halts]) => detector.observe([state], halts, seconds * 1000))?.[0];
}

test.each<[string, ...Read[]]>([
  ['the only cluster breaks', [0, running, []], [1, broken, [HALT]]],
  ['a cluster outside the selection breaks', [0, running, []], [1, running, [HALT]]],
  ['an earlier halt lasts a minute', [0, broken, [HALT]], [59, broken, [HALT]], [60, broken, [HALT]]],
  ['a retry fails', [0, running, [HALT]], [600, running, [HALT]], [601, broken, [HALT]]],
  ["a tenant's only cluster breaks", [0, running, null], [1, broken, null]],
  ["a tenant's cluster reports a halt", [0, queued('a'), null], [1, halted, null]],
])('the wait fails when %s', (_, ...reads) => expect(findEnd(reads)).toBe(reads.at(-1)?.[0]));

test.each<[string, ...Read[]]>([
  ['the revert arrives', [0, broken, [HALT]], [30, reverted, [HALT]], [600, stillDown, [HALT]]],
  ["a tenant's revert is slow", [0, reverted, null], [600, stillDown, null]],
  ['an unrelated revision halts', [0, running, []], [600, running, [{ ...HALT, hash: '22222222' }]]],
  ['a failure halts nothing', [0, running, []], [600, broken, []]],
  ['the selected cluster is done', [0, running, []], [1, cluster('b'), [HALT]]],
])('the wait does not fail when %s', (_, ...reads) => expect(findEnd(reads)).toBeUndefined());
