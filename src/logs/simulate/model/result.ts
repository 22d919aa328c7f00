import type { Hint } from '../../audit-log/other-files.ts';
import type { Level } from '../../../policy/types.ts';
import type { RequestAttributes } from '../../../policy/evaluate.ts';
import type { Gap } from './gaps.ts';

/**
 * The output of one or more policies for a recorded log. Plain data; `--output json` is the same, except that rules
 * count from 1, and that long lists are cut (see `limits.ts`).
 *
 * Names of users, resources and paths come from clients. Bodies of requests and responses are never included. Sizes
 * are those of a log file: one event per line as JSON, with the line feed.
 */
export interface Simulation {
  log: LogSummary;
  /** In the order of the command line. */
  policies: readonly PolicyResult[];
  /** Each policy except the first, compared with the first. */
  comparisons: readonly Comparison[];
  /** A single policy, compared with the log as it is. `from` is -1, and so is the rule of each `before`. */
  logComparison?: Comparison;
}

/** Below this value of `covered`, the log is reported as incomplete. */
export const MIN_COVERED_SHARE = 0.9;

export interface Volume {
  events: number;
  bytes: number;
}

/** Files that are no audit logs. */
export interface OtherFiles extends Hint {
  files: readonly string[];
  /** Their part of `foreign`. */
  lines: number;
}

/** The content of the log, and how reliable it is. */
export interface LogSummary extends DailyOutput {
  /** As the user named them. */
  files: readonly string[];
  /** Size of all files, decompressed. */
  bytes: number;
  /** Audit events without duplicates. */
  recorded: Volume;
  /** Skipped events that occurred before. */
  duplicates: number;
  /** Lines and JSON values that are not audit events. */
  foreign: number;
  /** Files without an audit event, by what they are. */
  otherFiles: readonly OtherFiles[];
  /** Events by the field that they were taken out of, such as `_msg`. */
  wrappers: Readonly<Record<string, number>>;
  /** Unreadable parts: their number, and the first ones. */
  problems: { count: number; first: readonly LogProblem[] };
  /** Time of the first and the last event in milliseconds since 1970; missing if no event has a timestamp. */
  fromMs?: number;
  toMs?: number;
  /**
   * The share of that time without gaps, 0 to 1. A gap is a silence that is unlikely at the log's own rate. Far below
   * 1, daily numbers are too low.
   */
  covered: number;
  /** Gaps between files that are longer than these files. Missing if there are none. */
  gaps?: readonly Gap[];
  /** Files that seem to join the logs of several API servers, and where the second log begins. Missing if there are none. */
  joinedFiles?: readonly Place[];
  /** Number of events by stage, and by recorded level. */
  stages: Readonly<Record<string, number>>;
  levels: Readonly<Record<string, number>>;
  /** Events whose `objectRef` contradicts the URI. The URI is used. */
  ambiguous: number;
  /** Events that the API server truncated, or whose bodies a collector skipped. */
  truncated: number;
  /** Logs that only showed how large bodies are (`--bodies`). */
  bodiesFrom: readonly string[];
  /** The number of API servers that wrote the log. */
  apiServers: number;
  /** The time of each, if the files tell several apart. */
  serverSpans?: readonly ServerSpan[];
  /** Set if the rate of each API server comes from its own span, and not from that of the whole log. */
  isMeasuredApart?: true;
  /** The largest come first. */
  activities: readonly Activity[];
  /** Recorded bytes over time. */
  timeline: Timeline;
  /** The policy that recorded the log, if the user named it. */
  recordedWith?: {
    title: string;
    /**
     * Events that this policy would have written differently, so another policy recorded them. `example` is the first
     * one.
     */
    disagreeing: number;
    example?: Place;
  };
}

export interface ServerSpan {
  /** The name of its first file, without date and ending. */
  name: string;
  fromMs: number;
  toMs: number;
}

export interface Place {
  file: string;
  /** From 1. */
  line: number;
}

/**
 * The kind of account that sends a request: a `person`, a `workload` (a ServiceAccount), a `node`, a component of the
 * `control-plane`, or nobody who is known (`unauthenticated`).
 */
export type Requester = (typeof REQUESTERS)[number];
export const REQUESTERS = ['person', 'workload', 'node', 'control-plane', 'unauthenticated'] as const;

/** Everything that one requester did with one verb on one resource. */
export interface Activity {
  /**
   * Name of the user, as audit rules see it; `system:nodes` for all nodes together, `(other)` for many small ones.
   */
  who: string;
  /** The user that `who` acts for. A proxy logs in as one account, and acts for people. */
  impersonatedUser?: string;
  /** The person behind a shared account: the session of an IAM role on EKS, or who logs in to OpenShift. */
  person?: string;
  /** The kind of the account, or `person` if it acts for one. */
  requester: Requester;
  verb: string;
  /** As in `Cell`. */
  resource: string;
  /** Recorded events, with their recorded size. */
  seen: Volume;
  /** The part that the policy writes. For the log itself, all of it. */
  written: Volume;
  /**
   * Number of requests that an investigation may need, whatever their kind: refused ones (401, 403), and those for
   * another user.
   */
  evidence: number;
  /** Recorded events by deciding rule. Empty for the log itself. */
  rules: readonly { rule: number; events: number }[];
  /** `written` at the rate of each API server, without estimates. */
  perDay?: Volume;
  /** Recorded events of requests that changed nothing (`dryRun=All`); missing if there are none. */
  dryRuns?: number;
  /** The object (`namespace/name`) and the node that have more than half of the recorded events, if there are 20. */
  topObject?: Share;
  topNode?: Share;
  /** Recorded events by the HTTP status code of their response; missing if no event has a response. */
  responseCodes?: Readonly<Record<string, number>>;
  /** For failed logins, the source address that has more than half of the events, or else one of the addresses. */
  topSource?: Share;
}

export interface Share {
  name: string;
  /** In a large cluster, a lower bound. */
  events: number;
}

/** An unreadable part of a log. The message does not quote it. */
export interface LogProblem extends Place {
  message: string;
}

/** A day at the rate of the log. Everything is missing if the log has no timestamps. */
export interface DailyOutput {
  /** With estimates. */
  perDay?: Volume;
  /** How long the log files of the busiest API server reach back, if their limits are given. */
  retentionDays?: number;
  /** The limit that removes the oldest file first. */
  retentionLimit?: 'size' | 'age';
  /** The flags that keep the log for the wanted number of days. */
  keep?: RotationSettings;
  /** Price of a day's output, if the price of 1 GB is given. */
  costPerDay?: number;
}

/** The result of one policy for the whole log. */
export interface PolicyResult extends DailyOutput {
  title: string;
  /** The exact part and the estimated part of the output. */
  written: Volume;
  estimated: Estimate;
  /** Bodies that the policy writes, but that were cut out of the log. They are not counted. */
  unknownBodies: number;
  /** Bodies that the policy writes, but of which the log has too few. Usual sizes stand for them in `estimated`. */
  usualBodies: number;
  /** In the order of the policy. The last entry, with `rule` -1, is for requests that match no rule. */
  rules: readonly RuleResult[];
  /** By verb and resource, the most bytes first. */
  cells: readonly Cell[];
  /** The largest come first. */
  activities: readonly Activity[];
  /** Output over time. All series of a simulation have the same buckets. */
  timeline: Timeline;
}

/** Flags of kube-apiserver that keep the log of so many days, and the disk space that the busiest API server needs for it. */
export interface RotationSettings {
  days: number;
  /** `--audit-log-maxsize`, in megabytes. */
  maxSize: number;
  /** `--audit-log-maxbackup` */
  maxBackup: number;
  /** `--audit-log-maxage` */
  maxAge: number;
  diskBytes: number;
}

/** Output missing from the log, estimated from similar events in the log. */
export interface Estimate extends Volume {
  /** The 95 % interval of the bytes. Bodies of usual size count from nothing to twice. */
  lowBytes: number;
  highBytes: number;
}

export interface RuleResult {
  /** Index of the rule; -1 if no rule matches. */
  rule: number;
  level: Level;
  /** Its line in the file, if known. */
  line?: number;
  /** Requests that the rule decides and whose last event is in the log. */
  requests: number;
  /** Recorded events that the rule decides, with their recorded size. */
  seen: Volume;
  /** The part of `seen` that the policy writes. */
  written: Volume;
  estimated: Estimate;
  perDay?: Volume;
  /** Written events per second. */
  perSecond?: number;
  /** At most ten each, sorted by written bytes. For a rule with level None, by recorded bytes. */
  topUsers: readonly Count[];
  topResources: readonly Count[];
  /** The log has no event for this rule. */
  isDead: boolean;
  /** For such a rule, the condition that no event meets. Not set if no request can reach the rule. */
  whyDead?: string;
  /** Replaces `whyDead` for a None rule: the log was recorded without its requests, or seems so if the recorder is unknown. */
  isAlreadyApplied?: true;
  /** As in `PolicyResult`. */
  unknownBodies: number;
  usualBodies: number;
  /** Reasons why the numbers may be incomplete. */
  unknown: readonly Unknown[];
  /** Bytes in each bucket of the policy's timeline. */
  series: readonly number[];
}

export interface Count extends Volume {
  name: string;
}

/**
 * The reason why a number is incomplete.
 * - `unrecorded`: the recording policy omits some requests of this rule, so the numbers are lower bounds.
 * - `stages`: it omits stages that this rule writes. They are estimated.
 * - `bodies`: it omits bodies that this rule writes, and the log has too few similar ones. Usual sizes stand for them.
 * - `managed-fields`: it omits managed fields that this rule writes.
 * - `recorder`: the recording policy is unknown (`--recorded-with`), so any of these may apply.
 * - `unreachable`: no request can reach this rule.
 */
export interface Unknown {
  reason: 'unrecorded' | 'stages' | 'bodies' | 'managed-fields' | 'recorder' | 'unreachable';
  /** In full sentences. */
  message: string;
}

/** A cell of the heat map. */
export interface Cell {
  verb: string;
  /** `pods/exec` or `deployments.apps`; for a URL its first segment, such as `/healthz`. */
  resource: string;
  /** Number of recorded events. */
  seen: number;
  written: Volume;
  /** Number of events by level in this policy. `None` includes events at omitted stages. */
  levels: Readonly<Record<Level, number>>;
  /** Number of events by deciding rule. */
  rules: readonly { rule: number; events: number }[];
}

export interface Timeline {
  /** Start of the first bucket in milliseconds since 1970. */
  startMs: number;
  bucketMs: number;
  /** Bytes in each bucket, in all and by requester. */
  bytes: readonly number[];
  byRequester: Readonly<Record<Requester, readonly number[]>>;
}

/** Compares two policies by the requests in the log. */
export interface Comparison {
  /** Indices in `policies`. */
  from: number;
  to: number;
  /** Requests that only `from` writes, and those that only `to` writes. */
  lost: number;
  gained: number;
  /** Requests that both write, but `to` with fewer or more bodies. */
  lessBody: number;
  moreBody: number;
  saving: Saving;
  /** Losses to an investigation come first. */
  changes: readonly Change[];
  /** Falco detections that see other requests than before. */
  detections: readonly DetectionChange[];
}

/** The difference in output. It can be exact although both totals are lower bounds. */
export interface Saving {
  /** Bytes that `to` writes less than `from`; negative if it writes more. */
  bytes: number;
  /** The share of what `from` writes, 0 to 1; negative if `to` writes more. */
  share: number;
  perDayBytes?: number;
  /** The price of `perDayBytes`. Only in `logComparison`, if the price of 1 GB is given. */
  costPerDay?: number;
  /** The range of `bytes`: estimated bodies can be half or twice as large. */
  lowBytes: number;
  highBytes: number;
  /** False if the log lacks something that only one of the two writes. */
  isExact: boolean;
  /** A part of it is estimated. */
  isEstimated: boolean;
  /** False if the log may lack requests that only one of the two writes. */
  isComplete: boolean;
  /** As in `PolicyResult`, but only bodies that the other policy does not write. */
  unknownBodies: { from: number; to: number };
  usualBodies: { from: number; to: number };
}

export interface Change {
  kind: 'lost' | 'less-body' | 'more-body' | 'gained';
  requester: Requester;
  /** An investigation would not miss it: machines do this all day, or the log should not have it. */
  isRoutine: boolean;
  /** These requests had `?dryRun`, so they changed nothing. */
  isDryRun?: true;
  /** These requests were denied or failed, with this HTTP status code. */
  failureCode?: number;
  verb: string;
  resource: string;
  requests: number;
  before: { rule: number; level: Level };
  after: { rule: number; level: Level };
  /** The first such request in the log, with the people as in `Activity`. Very long parts are cut. */
  example: RequestAttributes & { impersonatedUser?: string; person?: string };
}

export interface DetectionChange {
  /** Falco's name of the rule. */
  name: string;
  before: 'sees' | 'partly' | 'blind' | 'undecided';
  after: 'sees' | 'partly' | 'blind' | 'undecided';
  /** The search for a lost request reached its work limit. */
  isUndecided?: boolean;
  /** Describes a request that the detection no longer sees. */
  witness?: string;
  /** Number of requests in the log that the detection sees, before and after. */
  requestsBefore: number;
  requestsAfter: number;
}
