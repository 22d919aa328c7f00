const AUDIT_LOG = 'kube-apiserver writes its audit log to the file set by --audit-log-path.';

/** Matches the header of a table that has one column per event field. */
export const TABLE_HEADER = /(?:^|[,;|│\t]) *"?\w*audit_?id"? *(?:[,;|│\t]|$)/i;

/** Describes an input that does not contain any audit events. */
export interface InputHint {
  /** Explains what the input is and what a command-line user should do. */
  answer: string;
  /** Lets callers other than the CLI identify the input and give their own advice. */
  code?: 'policy';
}

/** The kinds of files that users mistake for audit logs. Each entry has an identifying pattern and advice for the user. */
const OTHER_FILES: readonly (readonly [pattern: RegExp, answer: string, code?: InputHint['code']])[] = [
  [
    /\bprotoPayload\b/,
    'These are Google Cloud Logging entries, and GKE does not expose raw audit events. Record on a cluster whose audit policy you control.',
  ],
  [/\bawslogs\b/, 'Its events are compressed. Extract them with: jq -r .awslogs.data | base64 -d | gunzip'],
  [TABLE_HEADER, 'This is a table with a column for each field of an event. Export it as JSON.'],
  [
    /^[^{]*[",.;\t](?:auditID|requestURI|user\.username)"?(?:[,;\t]|$)/,
    'This is a table with a column for each field of an event. Export it as JSON. Kibana shows that under Inspect, Response.',
  ],
  [
    /\bclass_uid\b/,
    'These are events in OCSF, the format of Amazon Security Lake, which omits fields that policies match. Export the EKS audit log from CloudWatch Logs.',
  ],
  [
    /\beventSource\W{1,6}\w[\w.]*\.amazonaws\.com\b/,
    'These are AWS CloudTrail events, which record requests to AWS, not to Kubernetes. Export the EKS audit log from CloudWatch Logs.',
  ],
  // Check for Kubernetes Events before policies, because an Event can refer to a policy.
  [
    /\b(?:involvedObject|regarding)\W{1,3}(?:\s|$|\{|\w)|\bLAST SEEN\b|\s(?:Normal|Warning) +\w+ +[\w.]+\/\w/,
    `This is the output of kubectl get events, which shows what happened to objects, not who requested it. ${AUDIT_LOG}`,
  ],
  [
    /\baudit(?:\(\d|\[\d+\]:)|\bauditd\b|^At [\d:]+ [\d/]+ |\bEVENT_KIND\b/,
    `This is a Linux audit log, not a Kubernetes audit log. ${AUDIT_LOG}`,
  ],
  [
    /kind\W{1,6}(?:ClusterAudit)?Policy\b/,
    'This is an audit policy. Pass it with -f, and audit logs without -f.',
    'policy',
  ],
  [
    /\b[IWEF]\d{4} [\d:.]{15} +\d+ [^ ]+:\d+\]|"caller":"[^"]+\.go:\d/,
    `These are Kubernetes component logs. ${AUDIT_LOG} Without this flag and --audit-policy-file, auditing is off.`,
  ],
];

/** Only the start of a line is searched, because the patterns appear early and a line can be up to 128 MiB long. */
const MAX_LENGTH = 10_000;

export function identifyOtherFile(text: string): InputHint | undefined {
  const head = text.slice(0, MAX_LENGTH);
  const [, answer, code] = OTHER_FILES.find(([pattern]) => pattern.test(head)) ?? [];
  return answer === undefined ? undefined : { answer, ...(code && { code }) };
}
