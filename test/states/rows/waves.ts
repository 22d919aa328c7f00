import { eventually } from '../../support/eventually.ts';
import { FOLLOWED, rowsOf } from '../rows-of.ts';
import type { World } from '../world.ts';

const group = 'Waves and halts';
const K0S = 'K0sControlPlane';
const PAUSED = { 'auditpolicy.dev/paused': 'true' };
const RELEASED = { 'auditpolicy.dev/paused': null };

/** The other cluster ends the halt, records its success and stops being the canary. The first write wakes the row's cluster. */
const HALT_ENDED = {
  ...FOLLOWED,
  writes: ['patch ControllerRevision', ...FOLLOWED.writes],
  racing: ['patch ControllerRevision', 'status'],
  proves: async (w: World) => {
    const { metadata } = await w.api.get(await w.revisionPath());
    expect(metadata.annotations).not.toHaveProperty(['auditpolicy.dev/broke']);
  },
} as const;

/** Puts the row's cluster into wave 1, and another cluster with the same policy into wave 0. Returns the other one. */
async function twoWaves(w: World, policy: Record<string, string> = {}): Promise<World> {
  await w.delivered();
  await w.annotateDeployment({ 'auditpolicy.dev/wave': '1' });
  const first = await w.partner().joined();
  first.pauseFlux();
  await w.annotatePolicy(policy);
  return first;
}

/** Edits the policy. The first wave has begun to change, and the row's cluster waits. */
async function secondWave(w: World, policy: Record<string, string> = {}): Promise<World> {
  const first = await twoWaves(w, policy);
  await w.editPolicy();
  await first.untilWanted();
  await w.until('False', 'ChangeQueued');
  return first;
}

const settleFirst = (w: World) => w.s.flux.settle(w.namespace, `${w.id}-partner`);

/** Does the same as `secondWave`, but Cluster API also shows the nodes of the first wave. */
async function seenFirst(w: World): Promise<World> {
  const first = await twoWaves(w);
  await first.seen();
  await w.editPolicy();
  await first.untilWanted();
  await w.until('False', 'ChangeQueued');
  await first.beginRollout();
  return first;
}

const breakFirst = (w: World) => w.partner().loseApiServer(5);

async function deleteFirst(w: World): Promise<void> {
  const first = w.partner();
  await first.deleteDeployment();
  await w.api.delete(first.paths.release);
}

async function halted(w: World): Promise<void> {
  await seenFirst(w);
  await breakFirst(w);
  await w.until('False', 'ChangeHalted');
}

/** Lets another cluster of the same wave begin to change, as the canary of a new revision. */
async function tried(w: World): Promise<World> {
  await w.delivered();
  const first = await w.partner().joined();
  first.pauseFlux();
  await w.annotateDeployment(PAUSED);
  await w.until('True', 'Paused');
  await w.editPolicy();
  await first.untilWanted();
  return first;
}

async function waitsForCanary(w: World): Promise<void> {
  await tried(w);
  await w.annotateDeployment(RELEASED);
  await w.until('False', 'ChangeQueued');
}

/**
 * Rows about changes in waves. A new content goes to one cluster after the other, and no further when it breaks one.
 * The number of concurrent changes has no limit here.
 */
export const waves = rowsOf({ group, hasOwnOperator: true }, [
  {
    id: 'wave',
    given:
      'The ClusterDeployment has annotation `auditpolicy.dev/wave: "1"`, and a cluster of a lower wave is changing to the same content.',
    arrange: async (w) => {
      const first = await twoWaves(w);
      await w.annotateDeployment(PAUSED);
      await w.until('True', 'Paused');
      await w.editPolicy();
      await first.untilWanted();
    },
    act: (w) => w.annotateDeployment(RELEASED),
    condition: {
      status: 'False',
      reason: 'ChangeQueued',
      says: ['Wave 1 waits until all lower waves are done.'],
    },
  },
  {
    id: 'wave-comes',
    given: 'Then the lower wave finishes.',
    arrange: secondWave,
    act: settleFirst,
    ...FOLLOWED,
  },
  {
    id: 'wave-soaks',
    given: 'The lower wave finishes, and the policy has annotation `auditpolicy.dev/soak: 30m`.',
    arrange: (w) => secondWave(w, { 'auditpolicy.dev/soak': '30m' }),
    act: async (w) => {
      await settleFirst(w);
      await w.touch();
    },
    writes: [],
    condition: {
      status: 'False',
      reason: 'ChangeQueued',
      says: ['until all lower waves have run this policy for 30 min'],
    },
  },
  {
    id: 'halted',
    matrix: ['F20'],
    given:
      'The first cluster was healthy, and its API server does not answer for 4 minutes after the change.',
    arrange: seenFirst,
    act: breakFirst,
    writes: ['patch ControllerRevision', 'status'],
    condition: {
      status: 'False',
      reason: 'ChangeHalted',
      says: ['it broke cluster "halted-partner" (its API server has not answered since'],
    },
    events: ['Warning ChangeHalted'],
  },
  {
    id: 'halted-notes-deleted',
    matrix: ['F11'],
    given: 'The same, but somebody has deleted the ConfigMap of the first cluster during the change.',
    arrange: async (w) => {
      const first = await seenFirst(w);
      await w.api.delete(first.paths.configMap);
      await eventually(async () => expect(await first.configMap()).toBeDefined());
    },
    act: breakFirst,
    writes: ['patch ControllerRevision', 'status'],
    condition: { status: 'False', reason: 'ChangeHalted' },
    events: ['Warning ChangeHalted'],
  },
  {
    id: 'halted-immediate',
    given:
      'Then the policy gets annotation `auditpolicy.dev/propagation: Immediate`, which does not end a halt.',
    arrange: halted,
    act: (w) => w.annotatePolicy({ 'auditpolicy.dev/propagation': 'Immediate' }),
  },
  {
    id: 'halted-change-now',
    given:
      'Or the ClusterDeployment gets annotation `auditpolicy.dev/change-now` with the hash, which starts the change.',
    arrange: halted,
    act: async (w) => w.annotateDeployment({ 'auditpolicy.dev/change-now': await w.policyHash() }),
    ...FOLLOWED,
  },
  {
    id: 'halted-new',
    given: 'Or somebody creates another cluster, which Flux has not installed yet.',
    arrange: async (w) => {
      await w.createPolicy(w.first);
      const first = await w.partner().joined();
      first.pauseFlux();
      await first.seen();
      await w.editPolicy();
      await first.untilWanted();
      await first.beginRollout();
      await first.loseApiServer(5);
      await first.until('False', 'RolloutFailed');
      w.pauseFlux();
      await w.createRelease({ other: 1 });
    },
    act: (w) => w.createDeployment(),
    condition: { status: 'False', reason: 'ChangeHalted' },
    events: ['Warning ChangeHalted'],
    inPlace: 'nothing',
  },
  {
    id: 'halt-ends',
    given: 'Or somebody repairs the broken cluster.',
    arrange: halted,
    act: (w) => w.planes.rolled(`${w.id}-partner`, K0S, true),
    ...HALT_ENDED,
  },
  {
    id: 'halt-ends-elsewhere',
    given: 'Or another cluster gets the content by `auditpolicy.dev/change-now`, and all its nodes run it.',
    arrange: async (w) => {
      await halted(w);
      const other = w.partner('other');
      await other.createRelease();
      await other.settled();
      await other.planes.create(other.name, K0S);
      other.pauseFlux();
      await other.createDeployment();
      await other.until('False', 'ChangeHalted');
      await other.annotateDeployment({ 'auditpolicy.dev/change-now': await w.policyHash() });
      await other.untilWanted();
      await other.beginRollout();
    },
    act: (w) => w.planes.rolled(`${w.id}-other`, K0S, true),
    ...HALT_ENDED,
  },
  {
    id: 'queued-paused',
    matrix: ['F23'],
    given:
      'Somebody pauses the policy while the first cluster is changing. That cluster finishes, and no other one starts.',
    arrange: secondWave,
    act: async (w) => {
      await w.annotatePolicy({ 'auditpolicy.dev/paused': 'true' });
      await settleFirst(w);
    },
    condition: { status: 'False', reason: 'Paused' },
  },
  {
    id: 'first',
    given: 'Another cluster of the same wave is the canary of a revision that is not promoted yet.',
    arrange: tried,
    act: (w) => w.annotateDeployment(RELEASED),
    condition: {
      status: 'False',
      reason: 'ChangeQueued',
      says: ['Another cluster gets this policy first, as the canary (--canary).'],
    },
  },
  {
    id: 'first-finishes',
    given: 'Then that cluster finishes.',
    arrange: waitsForCanary,
    act: settleFirst,
    ...FOLLOWED,
  },
  {
    id: 'first-fails-in-flux',
    given: 'Or Flux fails there. This proves nothing and halts nothing.',
    arrange: waitsForCanary,
    act: async (w) => {
      await w.s.flux.stall(w.namespace, `${w.id}-partner`);
      await w.partner().until('False', 'RolloutFailed');
      await w.touch();
    },
  },
  {
    id: 'first-is-stuck',
    given:
      'Or Flux has not tried it there at the roll deadline. The operator reverts that change, and this cluster becomes the canary.',
    arrange: waitsForCanary,
    act: (w) => w.partner().later(31),
    ...FOLLOWED,
    proves: async (w) => expect(await w.partner().inPlace()).toEqual(w.firstInPlace),
  },
  {
    id: 'canary-deleted',
    matrix: ['F37'],
    given: 'Somebody deletes the canary while its nodes are replaced. The revision may have broken it.',
    arrange: seenFirst,
    act: deleteFirst,
    condition: {
      status: 'False',
      reason: 'CanaryDeleted',
      says: ['Its canary was deleted before the result was known', 'auditpolicy.dev/change-now'],
    },
  },
  {
    id: 'canary-chosen',
    matrix: ['F37'],
    given:
      'Then somebody chooses this cluster as the new canary, by annotation `auditpolicy.dev/change-now`.',
    arrange: async (w) => {
      await seenFirst(w);
      await deleteFirst(w);
      await w.until('False', 'CanaryDeleted');
    },
    act: async (w) => w.annotateDeployment({ 'auditpolicy.dev/change-now': await w.policyHash() }),
    ...FOLLOWED,
  },
  {
    id: 'halted-elsewhere',
    matrix: ['F38'],
    given:
      'The same revision has failed on a cluster in another namespace. The operator copies the halt, but no name or text.',
    stage: 'whole',
    hasOwnOperator: false,
    arrange: async (w) => {
      await w.delivered();
      const other = await w.neighbour('elsewhere');
      await other.delivered();
      other.pauseFlux();
      await other.editPolicy(w.second);
      await other.untilWanted();
      await w.s.flux.remediate(other.namespace, other.name);
      await other.until('False', 'RolloutFailed');
    },
    act: (w) => w.editPolicy(),
    writes: ['create ControllerRevision', 'patch ControllerRevision', 'status'],
    condition: { status: 'False', reason: 'ChangeHalted', says: ['it broke a cluster in another namespace'] },
    events: ['Warning ChangeHalted'],
    proves: async (w) => expect((await w.condition())?.message).not.toMatch(/neighbour|Flux/),
  },
]);
