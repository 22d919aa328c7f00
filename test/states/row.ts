import type { EventReason } from '../../src/api/events.ts';
import type { Reason } from '../../src/api/reasons.ts';
import type { World } from './world.ts';

export const GROUPS = [
  'Delivery',
  'A required object is missing',
  'The policy is invalid',
  'Stopped by annotation or dry run',
  'The HelmRelease is suspended or busy',
  'The concurrency limit',
  'Waves and halts',
  'The control plane',
  'The nodes are not replaced',
  'Someone changes the ConfigMap',
  'ConfigMap ownership',
  'Other writers of the values',
  'The reference is cleared',
  'Deleted and recreated',
  'The target is remote',
  'The API server rejects a write',
  'CRDs are installed or deleted',
  'Alongside KCM',
  'The target is a Cluster',
] as const;
export type Group = (typeof GROUPS)[number];

type Verb = 'create' | 'patch' | 'apply' | 'delete';
type Kind = 'ControllerRevision' | 'ConfigMap' | 'HelmRelease' | 'Cluster';
type Made = `${Verb} ${Kind}` | 'status';

/** One write of the operator: `patch` is a merge or JSON patch, `apply` a server-side apply, `status` the condition. */
export type Write = Made | `${Made} (refused)`;

export type ExpectedEvent = `${'Normal' | 'Warning'} ${EventReason}`;

/** When the operator requeues the cluster although nothing has changed. */
export type Requeue =
  | 'none'
  | 'when the window opens'
  | 'after 1m'
  | 'within 1m'
  | 'after 3m'
  | 'after 5m'
  | 'at the roll deadline'
  | 'when the retention has passed'
  | 'with back-off';

export interface ExpectedCondition {
  status: 'True' | 'False' | 'Unknown';
  reason: Reason;
}

/** The environment in which a row runs. Each stage needs its own CRDs or permissions. */
export type StageName = 'whole' | 'crds' | 'kcm';

/** One state of a cluster: the events that lead to it, and everything that the operator then does and reports. */
export interface StateRow {
  /** Id in kebab-case. By default, it is also the name of the row's cluster. */
  id: string;
  group: Group;
  /** A description of the situation, used as the test title. */
  given: string;
  /** By default, the row gets its own operator, clock and namespace on the shared server. */
  stage?: StageName;
  /** The cluster's name, if it is not the id. */
  cluster?: string;
  /** Sets up the initial state. */
  arrange: (world: World) => Promise<unknown>;
  /** The change that leads to the state. */
  act: (world: World) => Promise<unknown>;
  /** All of the operator's writes, in order. */
  writes: readonly Write[];
  /** Writes that race with the reconcile of another cluster. Their number and order are not compared. */
  racing?: readonly Write[];
  /** The resulting condition. `none` means that there is no condition, and `unchanged` that it is exactly as before. */
  condition: ExpectedCondition | 'none' | 'unchanged';
  /**
   * The whole message of the condition. `<deployed>` stands for the hash in the values, and `<hash>` for any other.
   * `<sha256>`, `<namespace>` and `<time>` stand for those, and `…` for any text, such as that of another program.
   */
  message?: string;
  /** The Events about the cluster, in order. */
  events: readonly ExpectedEvent[];
  /** The whole message of the last Event, written like `message`. */
  eventMessage?: string;
  requeue: Requeue;
  /**
   * The resulting hash in the values and content of the ConfigMap:
   * - `desired`: they match the current policy
   * - `as before`: they are the same as before `act`
   * - `previous`: they match the row's first revision
   * - `nothing`: the values have no hash
   * - `hash only`: the values keep their hash, but there is no ConfigMap
   * - `other`: `verify` checks them
   */
  deployed: 'desired' | 'as before' | 'previous' | 'nothing' | 'hash only' | 'other';
  /** The writes of a second reconcile of the same state. By default, there are none. */
  again?: readonly Write[];
  /** Makes additional assertions. */
  verify?: (world: World) => Promise<void>;
}
