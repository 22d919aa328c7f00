import { planCluster } from '../../../../../src/operator/plan/cluster.ts';
import { readCapiCluster, type CapiCluster } from '../../../../../src/operator/plan/objects/capi-cluster.ts';
import { readControlPlane } from '../../../../../src/operator/plan/objects/control-plane.ts';
import { readMachine } from '../../../../../src/operator/plan/objects/machine.ts';
import {
  readNodeConditions,
  readRke2Nodes,
  readK0sNodes,
  readStatefulSetNodes,
} from '../../../../../src/operator/plan/objects/nodes.ts';
import {
  readStoredRevision,
  type StoredRevision,
} from '../../../../../src/operator/plan/objects/revision.ts';
import type { FleetMember } from '../../../../../src/operator/plan/order/member.ts';
import { RevisionTally, type RevisionSummary } from '../../../../../src/operator/plan/order/summary.ts';
import { assessCluster } from '../../../../../src/operator/plan/progress/assess.ts';
import type { ElapsedTimes, ControlPlaneStatus, Observed } from '../../../../../src/operator/plan/types.ts';
import {
  createRunningPlane,
  stepUntilStable,
  makeUnreachable,
  withSpec,
  type Plane,
} from '../../../../support/provider/model.ts';
import {
  buildClusterStatus,
  controlPlaneStatus,
  listMachines,
  buildStatefulSet,
} from '../../../../support/provider/objects.ts';
import {
  hasObject,
  buildSpec,
  type ControlPlaneKind,
  type Json,
} from '../../../../support/provider/specs.ts';
import * as f from '../fixtures.ts';

/**
 * Fixtures for cluster `ns/c` during the rollout of a policy edit. Its control plane comes from the provider model and is parsed by the
 * operator's own readers.
 */

export const MINUTE = 60_000;
export const formatMinute = (minute: number): string => new Date(f.NOW + minute * MINUTE).toISOString();

const POLICIES = ['Metadata', 'Request', 'RequestResponse'].map((level) => f.policy([{ level }]));
const CONTENTS = POLICIES.map(f.accepted);
/** The hashes of the original revision, the edit and the fix. */
export const [OLD, NEW, FIX] = CONTENTS.map(({ hash }) => hash) as [string, string, string];
const findContent = (hash: string) => CONTENTS.find((each) => each.hash === hash) ?? f.metadata;

export const KUBEADM = 'KubeadmControlPlane';
export const RKE2 = 'RKE2ControlPlane';
export const K0S = 'K0sControlPlane';
export const HOSTED = 'K0smotronControlPlane';
export const OTHER = 'OtherControlPlane';

/** Returns a healthy control plane that runs the old revision. */
export function healthy(kind: ControlPlaneKind = KUBEADM, replicas = 3): Plane {
  return createRunningPlane('c', kind, buildSpec(kind, 'c', replicas, OLD));
}

/** Writes a revision, or `none`, to the spec without letting the provider react. */
export function withPolicy(plane: Plane, hash = NEW): Plane {
  return withSpec(plane, buildSpec(plane.kind, 'c', plane.replicas, hash === 'none' ? undefined : hash));
}

/** Runs the provider until nothing changes. */
export function atRest(plane: Plane, badHash?: string): Plane {
  return stepUntilStable(plane, (hash) => badHash !== undefined && hash === badHash).at(-1) ?? plane;
}

export const updated = (kind?: ControlPlaneKind): Plane => atRest(withPolicy(healthy(kind)));
/** The first node with the edit never starts, and the old nodes keep serving. */
export const broken = (kind?: ControlPlaneKind, replicas?: number): Plane =>
  atRest(withPolicy(healthy(kind, replicas)), NEW);
export const down = (kind?: ControlPlaneKind, replicas?: number): Plane =>
  makeUnreachable(broken(kind, replicas));
/** The provider has observed the fix, but is still waiting for the node that the edit broke. */
export const fixed = (kind?: ControlPlaneKind, replicas?: number): Plane =>
  atRest(withPolicy(broken(kind, replicas), FIX), NEW);

export function buildControlPlane(plane: Plane): Json {
  const annotations = plane.pause === 'control-plane-annotation' ? { 'cluster.x-k8s.io/paused': '' } : {};
  return {
    kind: plane.kind,
    metadata: { generation: plane.desired.generation, annotations },
    spec: plane.desired.spec,
    status: controlPlaneStatus(plane),
  };
}

export function buildControlPlaneStatus(plane: Plane): ControlPlaneStatus {
  const raw = buildControlPlane(plane);
  const controlPlane = readControlPlane(raw);
  const machines = listMachines(plane).map(readMachine);
  if (plane.kind === HOSTED)
    return { controlPlane, nodes: readStatefulSetNodes(controlPlane, buildStatefulSet(plane)) };
  if (plane.kind === RKE2) return { controlPlane, nodes: readRke2Nodes(raw, machines) };
  const nodes = plane.kind === K0S ? readK0sNodes(controlPlane, machines) : readNodeConditions(raw, machines);
  return { controlPlane, nodes };
}

export function buildCapiCluster(plane: Plane, parts: Json = {}): CapiCluster {
  const annotations = plane.pause === 'cluster-annotation' ? { 'cluster.x-k8s.io/paused': '' } : {};
  return readCapiCluster({
    apiVersion: 'cluster.x-k8s.io/v1beta2',
    metadata: {
      name: 'c',
      namespace: 'ns',
      uid: 'capi-uid',
      generation: 1,
      annotations,
      labels: { 'helm.toolkit.fluxcd.io/name': 'c' },
    },
    spec: { controlPlaneRef: { kind: plane.kind, name: 'c' }, paused: plane.pause === 'spec' },
    status: buildClusterStatus(plane),
    ...parts,
  });
}

const release = (version: number, configDigest: string, status: string) => ({
  version,
  configDigest,
  status,
});
const attempt = { observedGeneration: 2, lastAttemptedGeneration: 2, lastAttemptedConfigDigest: 'new' };
const ready = { type: 'Ready', status: 'True' };

/** Returns the status of a HelmRelease whose retries are exhausted. */
export function givenUp(message: string, isRolledBack = false): Json {
  const failed = release(2, 'new', 'failed');
  return {
    ...attempt,
    conditions: [
      { type: 'Stalled', status: 'True', reason: 'RetriesExceeded' },
      { type: 'Released', status: 'False', reason: 'UpgradeFailed', message },
      ...(isRolledBack ? [{ type: 'Remediated', status: 'True', reason: 'RollbackSucceeded' }] : []),
    ],
    history: isRolledBack
      ? [release(3, 'old', 'deployed'), failed, release(1, 'old', 'superseded')]
      : [failed, release(1, 'old', 'deployed')],
  };
}

/** HelmRelease statuses. The operator's write created generation 2, and Helm release 1 predates it. */
export const FLUX = {
  untried: {
    observedGeneration: 1,
    lastAttemptedGeneration: 1,
    lastAttemptedConfigDigest: 'old',
    conditions: [ready],
    history: [release(1, 'old', 'deployed')],
  },
  working: { ...attempt, history: [release(1, 'old', 'deployed')] },
  settled: {
    ...attempt,
    conditions: [ready],
    history: [release(2, 'new', 'deployed'), release(1, 'old', 'superseded')],
  },
  failed: givenUp('denied by a webhook'),
  timedOut: givenUp('context deadline exceeded'),
  rolledBack: givenUp('context deadline exceeded', true),
  restored: {},
} satisfies Record<string, Json>;

export interface Parts extends Partial<Observed> {
  /** Entries such as `<hash>/rolling`, newest first and ten minutes apart. */
  record?: string[];
  /** The hash in the values, or `none`. Defaults to the recorded hash. */
  values?: string;
  /** The hash of the policy, or `none`. Defaults to the hash in the values. */
  desired?: string;
  flux?: Json;
  helmReleaseParts?: f.ReleaseParts;
  /** ConfigMap annotations, without the `auditpolicy.dev/` prefix. */
  annotations?: Record<string, string>;
  /** How long the operator has been observing this state. */
  minutes?: number;
}

/** By default the operator wrote the edit to a healthy cluster, and Flux applied it two minutes ago. */
export function cluster(plane: Plane | undefined, parts: Parts = {}): Observed {
  const {
    record = [`${NEW}/rolling`, `${OLD}/done`],
    values: givenValues,
    desired,
    flux = FLUX.settled,
    helmReleaseParts,
    annotations,
    minutes = 2,
    ...rest
  } = parts;
  const values = givenValues ?? record[0]?.split('/')[0] ?? NEW;
  const capiCluster = plane && buildCapiCluster(plane);
  const stored = {
    changes: record.map((entry, index) => `${entry}/${formatMinute(-10 * (index + 1))}`).join(' '),
    well: 'true',
    'helmrelease-before': 'hr-uid/1',
    release: '1/1/old',
    ...(values === 'none' && record[0]?.startsWith('none') && { 'released-at': formatMinute(-10) }),
    ...annotations,
  };
  const delivered = record.map((entry) => entry.slice(0, 8)).find((hash) => !hash.startsWith('none'));
  const owner = { apiVersion: capiCluster?.apiVersion, kind: 'Cluster', name: 'c', uid: 'capi-uid' };
  const releaseParts = { status: flux, metadata: { generation: 2 }, ...helmReleaseParts };
  const policy = POLICIES.find((each) => f.accepted(each).hash === (desired ?? values));
  return {
    now: f.NOW,
    kcmPresent: false,
    deployment: f.deployment(policy ? { auditPolicy: 'p' } : {}),
    ...(policy && { policy }),
    target: values === 'none' ? f.helmRelease(releaseParts) : f.delivered(values, releaseParts),
    configMap: f.configMap(findContent(values === 'none' ? (delivered ?? OLD) : values), {
      annotations: Object.fromEntries(
        Object.entries(stored).map(([name, value]) => [`auditpolicy.dev/${name}`, value]),
      ),
      ...(capiCluster && { metadata: { ownerReferences: [owner] } }),
    }),
    storedRevisions: CONTENTS.map(({ sha256 }) => sha256),
    ...(capiCluster && { capiCluster }),
    ...(plane && hasObject(plane.kind) && { controlPlaneStatus: buildControlPlaneStatus(plane) }),
    elapsed: elapsed(minutes),
    fleet: fleet(),
    ...rest,
  };
}

export function elapsed(minutes: number, updatedNodes = 0): ElapsedTimes {
  const ms = minutes * MINUTE;
  return { rolloutMs: ms, obstructedMs: ms, apiServerLostMs: ms, settledMs: ms, updatedNodes };
}

/** By default, no other cluster is changing, and neither revision is promoted or halted. */
export function fleet(parts: Partial<Observed['fleet']> = {}): NonNullable<Observed['fleet']> {
  const state = { isPromoted: false };
  return { clusters: 3, changing: 0, desired: state, recorded: state, ...parts };
}

export const PROMOTED = { isPromoted: true };

/** Returns the state of a revision that broke this cluster five minutes ago. */
export function haltedBy(key: string) {
  const [namespace = '', name = ''] = key.split('/');
  const halt = {
    namespace,
    cluster: name,
    error: 'its API server does not answer',
    sinceMs: f.NOW - 5 * MINUTE,
  };
  return { isPromoted: false, halt };
}

/** Returns the ControllerRevision for a hash. The annotation keys are given without their prefix. */
export function revision(
  hash: string,
  annotations: Record<string, string>,
  namespace = 'ns',
): StoredRevision {
  const prefixed = Object.entries(annotations).map(
    ([name, value]) => [`auditpolicy.dev/${name}`, value] as const,
  );
  const name = `audit-policy-${findContent(hash).sha256}`;
  return readStoredRevision({ metadata: { name, namespace, annotations: Object.fromEntries(prefixed) } });
}

export function summarize(
  hash: string,
  members: FleetMember[],
  annotated: StoredRevision[] = [],
): RevisionSummary {
  const tally = new RevisionTally(hash);
  for (const member of members) tally.count(member, 1);
  return tally.summarize(annotated, f.settings);
}

export const evaluatePhase = (given: Observed): string => assessCluster(given, f.settings).rollout.phase;
export const buildPlan = (given: Observed) => planCluster(given, f.settings);

export function planReason(given: Observed): string {
  const { condition } = buildPlan(given);
  return typeof condition === 'string' ? condition : condition.reason;
}

export function planMessage(given: Observed): string {
  const { condition } = buildPlan(given);
  return typeof condition === 'string' ? condition : condition.message;
}
