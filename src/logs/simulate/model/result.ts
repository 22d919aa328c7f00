import type { InputHint } from '../../audit-log/other-files.ts';
import type { Level } from '../../../policy/types.ts';
import type { RequestAttributes } from '../../../policy/evaluate.ts';
import type { Gap } from './gaps.ts';

/**
 * The output of one or more policies for a recorded log. `--output json` prints this structure, except that rules are numbered from 1 and
 * long lists are truncated (see `limits.ts`), so the property names are part of the public interface.
 *
 * User, resource and path names come from clients. Request and response bodies are never included. Sizes assume a log file with one JSON
 * event per line, including the newline.
 */
export interface Simulation {
  log: LogSummary;
  /** The policies in command-line order. */
  policies: readonly PolicyResult[];
  /** The comparisons between the first policy and each of the other policies. */
  comparisons: readonly Comparison[];
  /** The comparison between the original log and the only policy. `from` and every `before.rule` are -1. */
  logComparison?: Comparison;
}

/** A log whose `covered` value is below this threshold is reported as incomplete. */
export const MIN_COVERED_SHARE = 0.9;

export interface Volume {
  events: number;
  bytes: number;
}

export interface OtherFiles extends InputHint {
  files: readonly string[];
  /** The number of lines in these files, which are also counted in `foreign`. */
  lines: number;
}

/** Describes the contents of a log and how reliable its figures are. */
export interface LogSummary extends DailyOutput {
  /** The file names as the user specified them. */
  files: readonly string[];
  /** The total size of all files after decompression. */
  bytes: number;
  /** The volume of audit events, excluding duplicates. */
  recorded: Volume;
  /** The number of duplicate events that were skipped. */
  duplicates: number;
  /** The number of lines and JSON values that are not audit events. */
  foreign: number;
  /** The files that do not contain any audit events, grouped by file type. */
  otherFiles: readonly OtherFiles[];
  /** The number of events extracted from each wrapper field, such as `_msg`. */
  wrappers: Readonly<Record<string, number>>;
  /** The first 1,000 clusters that the log names. Omitted unless there are several. */
  clusters?: readonly string[];
  /** The number of unreadable parts of the log, with details of the first few. */
  problems: { count: number; first: readonly LogProblem[] };
  /** The times of the first and last events in Unix milliseconds. Omitted if no event has a timestamp. */
  fromMs?: number;
  toMs?: number;
  /**
   * The fraction of the time range that is not in a gap, from 0 to 1. A gap is a period without events that is implausibly long given the
   * log's event rate. If this value is far below 1, the daily figures are underestimated.
   */
  covered: number;
  /** The gaps that are longer than the time spans of both adjacent files. Omitted if there are none. */
  gaps?: readonly Gap[];
  /** The files that appear to combine the logs of several API servers. Each entry gives the line where the second log starts. */
  joinedFiles?: readonly LogPosition[];
  /** The number of events at each stage and at each recorded level. */
  stages: Readonly<Record<string, number>>;
  levels: Readonly<Record<string, number>>;
  /** The number of events whose `objectRef` contradicts the URI. The URI takes precedence. */
  ambiguous: number;
  /** The number of events that were truncated by the API server or had their bodies dropped by a log collector. */
  truncated: number;
  /** The names of the logs that were used only to sample body sizes (`--bodies`). */
  bodiesFrom: readonly string[];
  apiServers: number;
  /** The time span of each API server, if the files identify more than one. */
  serverSpans?: readonly ServerSpan[];
  /** Set if each API server's rate is computed over that server's time span rather than over the whole log. */
  isMeasuredApart?: true;
  /** The activities in the log, sorted by size in descending order. */
  activities: readonly Activity[];
  timeline: Timeline;
  /** The policy that recorded the log, if the user specified it. */
  recordedWith?: {
    title: string;
    /** The number of events that this policy would have written differently. `example` is the position of the first such event. */
    disagreeing: number;
    example?: LogPosition;
  };
}

export interface ServerSpan {
  /** The name of the server's first file, without its date and extension. */
  name: string;
  fromMs: number;
  toMs: number;
}

export interface LogPosition {
  file: string;
  /** The 1-based line number. */
  line: number;
}

/** The type of account that sent a request. `person` is a human user, and `workload` is a ServiceAccount. */
export type Requester = (typeof REQUESTERS)[number];
export const REQUESTERS = ['person', 'workload', 'node', 'control-plane', 'unauthenticated'] as const;

/** All of the requests that one account made with the same verb and resource. */
export interface Activity {
  /** The username that audit rules match against. All nodes appear as `system:nodes`, and merged accounts appear as `(other)`. */
  who: string;
  /** The user that `who` impersonates, for example when a proxy authenticates as one account and acts for many users. */
  impersonatedUser?: string;
  /** The human user behind a shared account: the IAM role session on EKS, or the user who logs in to OpenShift. */
  person?: string;
  /** The type of the account, or `person` if the account acts on behalf of a human user. */
  requester: Requester;
  verb: string;
  resource: string;
  /** The number and size of the events in the log. */
  seen: Volume;
  /** The volume that the policy writes. In the log summary, this equals `seen`. */
  written: Volume;
  /** The number of requests that were denied (401, 403) or impersonated. These are security-relevant for any verb and resource. */
  evidence: number;
  /** The number of events for each rule, counting only the first match. Empty in the log summary. */
  rules: readonly { rule: number; events: number }[];
  /** The written volume extrapolated to one day, using each API server's own rate. Estimates are not included. */
  perDay?: Volume;
  /** The number of recorded events from dry runs (`dryRun=All`). Omitted if there are none. */
  dryRuns?: number;
  /** The object (`namespace/name`) and the node that account for over half of the events. Set only if there are 20 or more events. */
  topObject?: NameCount;
  topNode?: NameCount;
  /** The number of recorded events for each HTTP status code. Omitted if none of the events has a response. */
  responseCodes?: Readonly<Record<string, number>>;
  /** The source address of most authentication failures. If no address has a majority, an arbitrary one is used. */
  topSource?: NameCount;
}

export interface NameCount {
  name: string;
  /** The number of events with this name. In large clusters, this is a lower bound. */
  events: number;
}

/** An unreadable part of a log. The message never includes log content. */
export interface LogProblem extends LogPosition {
  message: string;
}

/** The figures extrapolated to one day. All fields are omitted if the log has no timestamps. */
export interface DailyOutput {
  /** The daily volume, including estimates. */
  perDay?: Volume;
  /** How many days of history the busiest API server's log files hold, if rotation limits were given. */
  retentionDays?: number;
  /** The rotation limit that is reached first. */
  retentionLimit?: 'size' | 'age';
  /** The log rotation flags needed to retain the log for the desired number of days. */
  keep?: RotationSettings;
  /** The cost of one day's output, if a price per GB was given. */
  costPerDay?: number;
}

export interface PolicyResult extends DailyOutput {
  title: string;
  /** The part of the output that was measured exactly. The rest is in `estimated`. */
  written: Volume;
  estimated: Estimate;
  /** The number of bodies that the policy would write but that were truncated in the log. Their size is not counted. */
  unknownBodies: number;
  /** The number of bodies for which `estimated` assumes a typical size, because the log has too few samples. */
  usualBodies: number;
  /** The result for each rule, in policy order. The last entry, whose `rule` is -1, covers requests that do not match any rule. */
  rules: readonly RuleResult[];
  /** Totals by verb and resource, largest first. */
  cells: readonly Cell[];
  /** The activities under this policy, sorted by size in descending order. */
  activities: readonly Activity[];
  /** The output over time. All time series in a simulation use the same buckets. */
  timeline: Timeline;
}

/** The kube-apiserver flags needed to retain `days` days of logs, and the disk space this takes on the busiest API server. */
export interface RotationSettings {
  days: number;
  /** The value for `--audit-log-maxsize`, in megabytes. */
  maxSize: number;
  /** The value for `--audit-log-maxbackup`. */
  maxBackup: number;
  /** The value for `--audit-log-maxage`. */
  maxAge: number;
  diskBytes: number;
}

/** An estimate of the output that is missing from the log, based on similar events. */
export interface Estimate extends Volume {
  /** The 95% confidence interval of `bytes`. Where a typical body size is assumed, the range is zero to twice that size. */
  lowBytes: number;
  highBytes: number;
}

export interface RuleResult {
  /** The rule's index, or -1 for requests that match no rule. */
  rule: number;
  level: Level;
  /** The rule's line number in the policy file, if known. */
  line?: number;
  /** The number of completed requests in the log for which this rule is the first match. */
  requests: number;
  /** The number and size of the logged events for which this rule is the first match. */
  seen: Volume;
  /** The part of `seen` that the policy writes. */
  written: Volume;
  estimated: Estimate;
  perDay?: Volume;
  perSecond?: number;
  /** The top ten users and resources by written bytes, or by recorded bytes if the rule's level is None. */
  topUsers: readonly NamedVolume[];
  topResources: readonly NamedVolume[];
  /** True if no event in the log reaches this rule. */
  isDead: boolean;
  /** If the rule did not match any events, the condition that was never satisfied. Omitted if the rule is unreachable. */
  whyDead?: string;
  /** Set instead of `whyDead` if this None rule was, or appears to have been, already in effect when the log was recorded. */
  isAlreadyApplied?: true;
  unknownBodies: number;
  usualBodies: number;
  /** The reasons why the numbers may be incomplete. */
  unknown: readonly Caveat[];
  /** The number of bytes in each bucket of the policy's timeline. */
  series: readonly number[];
}

export interface NamedVolume extends Volume {
  name: string;
}

/**
 * A reason why a figure is incomplete. The recording policy is the policy that was active when the log was written.
 * - `unrecorded`: the recording policy omits some of this rule's requests, so the figures are lower bounds.
 * - `stages`: the recording policy omits stages that this rule writes, so those stages are estimated.
 * - `bodies`: the recording policy omits bodies that this rule writes, and there are too few samples, so typical sizes are used.
 * - `managed-fields`: the recording policy omits managed fields that this rule writes.
 * - `recorder`: the recording policy is unknown (`--recorded-with`), so any of the above may apply.
 * - `unreachable`: no request can reach this rule.
 */
export interface Caveat {
  reason: 'unrecorded' | 'stages' | 'bodies' | 'managed-fields' | 'recorder' | 'unreachable';
  /** A human-readable explanation of the caveat, written in complete sentences. */
  message: string;
}

export interface Cell {
  verb: string;
  /** A resource such as `pods/exec` or `deployments.apps`, or the first segment of a URL, such as `/healthz`. */
  resource: string;
  /** The number of recorded events. */
  seen: number;
  written: Volume;
  /** The number of events at each level under this policy. Events at omitted stages are counted as `None`. */
  levels: Readonly<Record<Level, number>>;
  /** The number of events for each rule, counting only the first match. */
  rules: readonly { rule: number; events: number }[];
}

export interface Timeline {
  /** The start of the first bucket in Unix milliseconds. */
  startMs: number;
  bucketMs: number;
  /** The bytes in each bucket, in total and by requester. */
  bytes: readonly number[];
  byRequester: Readonly<Record<Requester, readonly number[]>>;
}

/** Compares how two policies treat the requests in the log. */
export interface Comparison {
  /** Indices into `Simulation.policies`. */
  from: number;
  to: number;
  /** `lost` counts requests that only `from` writes, and `gained` counts requests that only `to` writes. */
  lost: number;
  gained: number;
  /** The number of requests that both policies record, but for which `to` records fewer or more bodies than `from`. */
  lessBody: number;
  moreBody: number;
  saving: Saving;
  /** The changes, with security-relevant losses first. */
  changes: readonly Change[];
  /** The Falco detections whose coverage differs between the two policies. */
  detections: readonly DetectionChange[];
}

/** The difference in output between two policies. The difference can be exact even if both totals are lower bounds. */
export interface Saving {
  /** How many fewer bytes `to` writes than `from`. Negative if `to` writes more. */
  bytes: number;
  /** The savings as a fraction of the output of `from`. Negative if `to` writes more. */
  share: number;
  perDayBytes?: number;
  /** The cost of `perDayBytes`. Set only in `logComparison`, and only if a price per GB was given. */
  costPerDay?: number;
  /** The range of `bytes` if the estimated body sizes are halved or doubled. */
  lowBytes: number;
  highBytes: number;
  /** False if the log is missing output that only one of the two policies would write. */
  isExact: boolean;
  isEstimated: boolean;
  /** False if the log may be missing requests that only one of the two policies would record. */
  isComplete: boolean;
  /** The same counts as in `PolicyResult`, limited to the bodies that only one of the two policies writes. */
  unknownBodies: { from: number; to: number };
  usualBodies: { from: number; to: number };
}

export interface Change {
  kind: 'lost' | 'less-body' | 'more-body' | 'gained';
  requester: Requester;
  /** True if the change is not security-relevant: it affects routine machine traffic or data that should not be logged. */
  isRoutine: boolean;
  /** Set if these requests were dry runs and therefore did not change anything. */
  isDryRun?: true;
  /** The HTTP status code, if these requests were denied or failed. */
  failureCode?: number;
  verb: string;
  resource: string;
  requests: number;
  before: { rule: number; level: Level };
  after: { rule: number; level: Level };
  /** The first matching request in the log, with long values truncated. See `Activity` for `impersonatedUser` and `person`. */
  example: RequestAttributes & { impersonatedUser?: string; person?: string };
}

export interface DetectionChange {
  name: string;
  before: 'sees' | 'partly' | 'blind' | 'undecided';
  after: 'sees' | 'partly' | 'blind' | 'undecided';
  /** True if the analysis hit its work limit before it could tell whether any request is no longer detected. */
  isUndecided?: boolean;
  /** Describes an example request that is no longer detected. */
  witness?: string;
  /** The number of logged requests that trigger the detection under each policy. */
  requestsBefore: number;
  requestsAfter: number;
}
