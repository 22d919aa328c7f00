import type { EventReason } from '../../src/api/events.ts';
import type { Reason } from '../../src/api/reasons.ts';
import type { World } from './world.ts';

/** The groups of the table. */
export const GROUPS = [
  'Delivery',
  'Something is missing',
  'The policy is refused',
  'Stopped by annotation or dry run',
  'The HelmRelease is suspended or busy',
  'Limited changes',
  'Waves and halts',
  'The control plane',
  'The nodes are not replaced',
  'Someone changes the ConfigMap',
  'Whose ConfigMap it is',
  'Other writers of the values',
  'The reference is cleared',
  'Deleted and created again',
  'The target is remote',
  'The API server refuses a write',
  'CRDs are installed or deleted',
  'KCM runs here',
] as const;
export type Group = (typeof GROUPS)[number];

type Verb = 'create' | 'patch' | 'apply' | 'delete';
type Kind = 'ControllerRevision' | 'ConfigMap' | 'HelmRelease';
type Made = `${Verb} ${Kind}` | 'status';

/** One write of the operator: `patch` is a merge or JSON patch, `apply` a server-side apply, `status` the condition. */
export type Write = Made | `${Made} (refused)`;

export type ExpectedEvent = `${'Normal' | 'Warning'} ${EventReason}`;

/** When the operator requeues the cluster although nothing has changed. */
export type Requeue =
  | 'none'
  | 'after 1m'
  | 'within 1m'
  | 'after 5m'
  | 'at the roll deadline'
  | 'when the retention has passed'
  | 'with back-off';

export interface ExpectedCondition {
  status: 'True' | 'False' | 'Unknown';
  reason: Reason;
}

/** The stage on which a row is played. Each needs its own CRDs or permissions. */
export type StageName = 'whole' | 'crds' | 'kcm';

/** One state of a cluster: the events that lead to it, and everything that the operator then does and reports. */
export interface StateRow {
  /** Id in kebab-case. By default, it is also the name of the row's cluster. */
  id: string;
  group: Group;
  /** The situation, in plain words. */
  given: string;
  /** The stage. By default, the row gets its own operator, clock and namespace on the shared server. */
  stage?: StageName;
  /** The cluster's name, if it is not the id. */
  cluster?: string;
  /** Creates the state before the change. */
  arrange: (world: World) => Promise<unknown>;
  /** The change that leads to the state. */
  act: (world: World) => Promise<unknown>;
  /** All writes of the operator, in their order. */
  writes: readonly Write[];
  /** Writes that race with the reconcile of another cluster. Their number and order are not compared. */
  racing?: readonly Write[];
  /** The condition afterwards. `none`: there is none. `unchanged`: it is exactly the one before. */
  condition: ExpectedCondition | 'none' | 'unchanged';
  /**
   * The whole message of the condition. `<deployed>` stands for the hash in the values, and `<hash>` for any other.
   * `<sha256>`, `<namespace>` and `<time>` stand for those, and `…` for any text, such as that of another program.
   */
  message?: string;
  /** The Events about the cluster, in their order. */
  events: readonly ExpectedEvent[];
  /** The whole message of the last Event, written like `message`. */
  eventMessage?: string;
  requeue: Requeue;
  /**
   * The hash in the values and the content of the ConfigMap afterwards. `desired`: those of the current policy.
   * `as before`: those before `act`. `previous`: those of the row's first revision. `nothing`: the values have no hash. `hash only`: the values keep their hash, but
   * there is no ConfigMap. `other`: `verify` checks them.
   */
  deployed: 'desired' | 'as before' | 'previous' | 'nothing' | 'hash only' | 'other';
  /** The writes of a second reconcile of the same state. By default, there are none. */
  again?: readonly Write[];
  /** Checks further results. */
  verify?: (world: World) => Promise<void>;
}
