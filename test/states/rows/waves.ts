import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../../support/eventually.ts';
import { FOLLOWED, defineRows } from '../define-rows.ts';
import type { World } from '../world.ts';

const group = 'Waves and halts';
const K0S = 'K0sControlPlane';
const PAUSED = { 'auditpolicy.dev/paused': 'true' };
const RELEASED = { 'auditpolicy.dev/paused': null };

/** The other cluster lifts the halt, records its success and stops being the canary. The first write requeues the row's cluster. */
const HALT_ENDED = {
  ...FOLLOWED,
  writes: ['patch ControllerRevision', ...FOLLOWED.writes],
  racing: ['patch ControllerRevision', 'status'],
  verify: async (w: World) => {
    const { metadata } = await w.api.get(await w.revisionPath());
    expect(metadata.annotations).not.toHaveProperty(['auditpolicy.dev/broke']);
  },
} as const;

/** Puts the row's cluster in wave 1, and another cluster with the same policy in wave 0. Returns the other cluster. */
async function setUpTwoWaves(w: World, policy: Record<string, string> = {}): Promise<World> {
  await w.deliver();
  await w.annotateDeployment({ 'auditpolicy.dev/wave': '1' });
  const first = await w.createPartner().join();
  first.pauseFlux();
  await w.annotatePolicy(policy);
  return first;
}

/** Edits the policy. The first wave has begun to change, and the row's cluster waits. */
async function setUpSecondWave(w: World, policy: Record<string, string> = {}): Promise<World> {
  const first = await setUpTwoWaves(w, policy);
  await w.editPolicy();
  await first.waitForDesiredHash();
  await w.waitForCondition('False', 'ChangeQueued');
  return first;
}

const settleFirst = (w: World) => w.s.flux.settle(w.namespace, `${w.id}-partner`);

/** Like `setUpSecondWave`, but the nodes of the first wave are also observable through Cluster API. */
async function setUpObservedFirstWave(w: World, policy: Record<string, string> = {}): Promise<World> {
  const first = await setUpTwoWaves(w, policy);
  await first.makeObservable();
  await w.editPolicy();
  await first.waitForDesiredHash();
  await w.waitForCondition('False', 'ChangeQueued');
  await first.beginRollout();
  return first;
}

const breakFirst = (w: World) => w.createPartner().loseApiServer(5);

async function deleteFirst(w: World): Promise<void> {
  const first = w.createPartner();
  await first.deleteDeployment();
  await w.api.delete(first.paths.release);
}

async function setUpHalted(w: World): Promise<void> {
  await setUpObservedFirstWave(w);
  await breakFirst(w);
  await w.waitForCondition('False', 'ChangeHalted');
}

/** The first wave no longer has the kind of the row's cluster, so that cluster would also wait for proof. */
async function setUpHaltOnly(w: World): Promise<void> {
  await setUpObservedFirstWave(w, { 'auditpolicy.dev/canary-wave': '1' });
  await breakFirst(w);
  await w.waitForCondition('False', 'ChangeHalted');
}

/** Starts a change on another cluster in the same wave, as the canary for a new revision. */
async function setUpCanary(w: World): Promise<World> {
  await w.deliver();
  const first = await w.createPartner().join();
  first.pauseFlux();
  await w.annotateDeployment(PAUSED);
  await w.waitForCondition('True', 'Paused');
  await w.editPolicy();
  await first.waitForDesiredHash();
  return first;
}

async function setUpWaitingForCanary(w: World): Promise<void> {
  await setUpCanary(w);
  await w.annotateDeployment(RELEASED);
  await w.waitForCondition('False', 'ChangeQueued');
}

/** Rows about waves. A new revision goes to the canary first, and is halted if it breaks a cluster. There is no concurrency limit here. */
export const waveRows = defineRows({ group }, [
  {
    id: 'wave',
    given:
      'The ClusterDeployment is annotated with `auditpolicy.dev/wave: "1"`, and a cluster in an earlier wave is changing to the same revision.',
    arrange: async (w) => {
      const first = await setUpTwoWaves(w);
      await w.annotateDeployment(PAUSED);
      await w.waitForCondition('True', 'Paused');
      await w.editPolicy();
      await first.waitForDesiredHash();
    },
    act: (w) => w.annotateDeployment(RELEASED),
    condition: { status: 'False', reason: 'ChangeQueued' },
    message:
      'Revision <hash> is waiting for its turn. Wave 1 waits until all lower waves are done. A lower wave is rolling out. Revision <deployed> stays deployed.',
  },
  {
    id: 'wave-comes',
    given: 'The earlier wave finishes.',
    arrange: setUpSecondWave,
    act: settleFirst,
    ...FOLLOWED,
  },
  {
    id: 'wave-soaks',
    given: 'The earlier wave finishes, and the policy is annotated with `auditpolicy.dev/soak: 30m`.',
    arrange: (w) => setUpSecondWave(w, { 'auditpolicy.dev/soak': '30m' }),
    act: settleFirst,
    condition: { status: 'False', reason: 'ChangeQueued' },
    message:
      'Revision <hash> is waiting for its turn. Wave 1 waits until all lower waves have run this policy for 30 min. A lower wave is soaking until <time>. Revision <deployed> stays deployed.',
  },
  {
    id: 'halted',
    given: 'The canary was healthy, but its API server does not respond for 4 minutes after the change.',
    arrange: setUpObservedFirstWave,
    act: breakFirst,
    writes: ['patch ControllerRevision', 'status'],
    condition: { status: 'False', reason: 'ChangeHalted' },
    message:
      'Revision <hash> is halted, because it broke cluster "halted-partner" (its API server has not answered since <time>). Revision <deployed> stays deployed. Revert the edit of policy "halted-policy".',
    events: ['Warning ChangeHalted'],
  },
  {
    id: 'halted-record-deleted',
    given: 'The canary stops responding, and someone deleted its ConfigMap during the change.',
    arrange: async (w) => {
      const first = await setUpObservedFirstWave(w);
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
      'A halted policy is annotated with `auditpolicy.dev/propagation: Immediate`, which does not lift the halt.',
    arrange: setUpHalted,
    act: (w) => w.annotatePolicy({ 'auditpolicy.dev/propagation': 'Immediate' }),
  },
  {
    id: 'halted-change-now',
    given:
      'A halted cluster is annotated with `auditpolicy.dev/change-now` and the hash, which starts the change. Its success lifts the halt.',
    arrange: async (w) => {
      await setUpHalted(w);
      // The record has one-second resolution, and only a change that started after the halt lifts it.
      await sleep(1000);
    },
    act: async (w) => w.annotateDeployment({ 'auditpolicy.dev/change-now': await w.policyHash() }),
    ...HALT_ENDED,
    writes: [...FOLLOWED.writes, 'patch ControllerRevision'],
    racing: [],
  },
  {
    id: 'halted-new',
    given: 'During a halt, someone creates another cluster that Flux has not installed yet.',
    arrange: async (w) => {
      await w.createPolicy(w.first);
      const first = await w.createPartner().join();
      first.pauseFlux();
      await first.makeObservable();
      await w.editPolicy();
      await first.waitForDesiredHash();
      await first.beginRollout();
      await first.loseApiServer(5);
      await first.waitForCondition('False', 'RolloutFailed');
      w.pauseFlux();
      await w.createRelease({ other: 1 });
    },
    act: (w) => w.createDeployment(),
    condition: { status: 'False', reason: 'ChangeHalted' },
    events: ['Warning ChangeHalted'],
    deployed: 'nothing',
    requeue: 'after 1m',
  },
  {
    id: 'halt-ends',
    given: 'Someone repairs the broken cluster that caused the halt.',
    arrange: setUpHaltOnly,
    act: (w) => w.planes.setRolledOut(`${w.id}-partner`, K0S, true),
    ...HALT_ENDED,
  },
  {
    id: 'halt-ends-elsewhere',
    given:
      'During a halt, another cluster gets the revision through `auditpolicy.dev/change-now`, and all its nodes run it.',
    arrange: async (w) => {
      await setUpHaltOnly(w);
      const other = w.createPartner('other');
      await other.createRelease();
      await other.waitUntilSettled();
      await other.planes.create(other.name, K0S);
      other.pauseFlux();
      await other.createDeployment();
      await other.waitForCondition('False', 'ChangeHalted');
      await other.annotateDeployment({ 'auditpolicy.dev/change-now': await w.policyHash() });
      await other.waitForDesiredHash();
      await other.beginRollout();
    },
    act: (w) => w.planes.setRolledOut(`${w.id}-other`, K0S, true),
    ...HALT_ENDED,
  },
  {
    id: 'queued-paused',
    given:
      'Someone pauses the policy while the canary is changing. That cluster finishes, and no other one starts.',
    arrange: setUpSecondWave,
    act: async (w) => {
      await w.annotatePolicy({ 'auditpolicy.dev/paused': 'true' });
      await settleFirst(w);
    },
    condition: { status: 'False', reason: 'Paused' },
  },
  {
    id: 'canary',
    given: 'Another cluster in the same wave is the canary for a revision that is not promoted yet.',
    arrange: setUpCanary,
    act: (w) => w.annotateDeployment(RELEASED),
    condition: { status: 'False', reason: 'ChangeQueued' },
    message:
      'Revision <hash> is waiting for its turn. Another cluster gets this policy first, as the canary. Revision <deployed> stays deployed.',
  },
  {
    id: 'canary-finishes',
    given: 'The canary in the same wave finishes.',
    arrange: setUpWaitingForCanary,
    act: settleFirst,
    ...FOLLOWED,
  },
  {
    id: 'canary-fails-in-flux',
    given: 'Flux fails on the canary, which neither promotes nor halts the revision.',
    arrange: setUpWaitingForCanary,
    act: async (w) => {
      await w.s.flux.stall(w.namespace, `${w.id}-partner`);
      await w.createPartner().waitForCondition('False', 'RolloutFailed');
      await w.touch();
    },
  },
  {
    id: 'canary-is-stuck',
    given: 'Flux has not attempted the change on the canary by the rollout deadline. It stays the canary.',
    arrange: setUpWaitingForCanary,
    act: (w) => w.createPartner().advanceMinutes(31),
    condition: { status: 'False', reason: 'ChangeQueued' },
    message: '… Its canary is stuck, so the result is unknown. …',
  },
  {
    id: 'test-abandoned',
    given: 'The first wave drops the policy before it has finished its rollout.',
    arrange: (w) => setUpSecondWave(w),
    act: (w) => w.createPartner().setReference(null),
    condition: { status: 'False', reason: 'TestAbandoned' },
    message:
      'Revision <hash> waits, because the clusters that tried it first left it, or were deleted, before it had passed. Revision <deployed> stays deployed. Unless they are being rebuilt, revert the edit here too. To try it here instead, which can break the cluster, and also skips its window and any consent, run "kubectl annotate --overwrite clusterdeployment -n <namespace> test-abandoned auditpolicy.dev/change-now=<hash> --field-manager=flux-client-side-apply".',
  },
  {
    id: 'canary-deleted',
    given: 'Someone deletes the canary while its nodes are being replaced. The revision may have broken it.',
    arrange: setUpObservedFirstWave,
    act: deleteFirst,
    condition: { status: 'False', reason: 'CanaryDeleted' },
    message:
      'Revision <hash> waits. Its canary was deleted before the result was known, and the policy may have broken it. Revision <deployed> stays deployed. To make this cluster the canary instead, which can break the cluster, and also skips its window and any consent, run "kubectl annotate --overwrite clusterdeployment -n <namespace> canary-deleted auditpolicy.dev/change-now=<hash> --field-manager=flux-client-side-apply".',
  },
  {
    id: 'canary-chosen',
    given: 'Someone picks this cluster as the new canary with the `auditpolicy.dev/change-now` annotation.',
    arrange: async (w) => {
      await setUpObservedFirstWave(w);
      await deleteFirst(w);
      await w.waitForCondition('False', 'CanaryDeleted');
    },
    act: async (w) => w.annotateDeployment({ 'auditpolicy.dev/change-now': await w.policyHash() }),
    ...FOLLOWED,
  },
  {
    id: 'halted-elsewhere',
    given:
      'The same revision has failed on a cluster in another namespace. The operator copies the halt, but not the cluster name or message.',
    stage: 'whole',
    arrange: async (w) => {
      await w.deliver();
      const other = await w.createNeighbour('elsewhere');
      await other.deliver();
      other.pauseFlux();
      await other.editPolicy(w.second);
      await other.waitForDesiredHash();
      await w.s.flux.remediate(other.namespace, other.name);
      await other.waitForCondition('False', 'RolloutFailed');
    },
    act: (w) => w.editPolicy(),
    writes: ['create ControllerRevision', 'patch ControllerRevision', 'status'],
    condition: { status: 'False', reason: 'ChangeHalted' },
    message:
      'Revision <hash> is halted, because it broke a cluster in another namespace. Revision <deployed> stays deployed. Revert the edit of policy "halted-elsewhere-policy".',
    events: ['Warning ChangeHalted'],
  },
]);
