import { readPolicyFile } from '../../src/policy/content.ts';
import { lintPolicy } from '../../src/analysis/lint/lint.ts';
import { LEVELS, type Level } from '../../src/policy/types.ts';
import type { PolicyText } from '../../src/logs/report/report.ts';
import { classifyUser } from '../../src/logs/simulate/model/actors.ts';
import { sumVolumes } from '../../src/logs/simulate/model/outcome.ts';
import type {
  Activity,
  Cell,
  Change,
  NamedVolume,
  PolicyResult,
  RuleResult,
  Simulation,
  Timeline,
  Volume,
} from '../../src/logs/simulate/model/result.ts';

/**
 * A synthetic simulation result. It compares the policy that recorded a day on a medium-sized cluster with a policy that records less. All
 * figures are derived from `ROWS`.
 */

const HOUR_MS = 3_600_000;
const START_MS = Date.UTC(2026, 10, 23, 6, 0);
const BUCKETS = 96;
const BUCKET_MS = HOUR_MS / 4;

const NOW_TEXT = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  # The noise of the control plane itself.
  - level: None
    users: ["system:kube-scheduler", "system:kube-proxy", "system:apiserver"]
    verbs: [get, list, watch]
  - level: None
    nonResourceURLs: ["/healthz*", "/livez*", "/readyz*", "/version"]
  # Who may do what: with what was written, and what came of it.
  - level: RequestResponse
    verbs: [create, update, patch, delete, deletecollection]
    resources:
      - group: rbac.authorization.k8s.io
  - level: Metadata
    resources:
      - group: ""
        resources: [secrets, configmaps, serviceaccounts/token]
      - group: authentication.k8s.io
        resources: [tokenreviews]
  - level: Request
    verbs: [create, update, patch, delete, deletecollection]
  - level: Metadata
`;

const NEXT_TEXT = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  # Controllers renew their leases every two seconds.
  - level: None
    resources:
      - group: coordination.k8s.io
        resources: [leases]
  - level: None
    userGroups: ["system:nodes", "system:serviceaccounts:kube-system"]
    verbs: [get, list, watch]
  - level: RequestResponse
    verbs: [create, update, patch, delete, deletecollection]
    resources:
      - group: rbac.authorization.k8s.io
      - group: ""
        resources: [pods, services, namespaces]
  - level: Metadata
    resources:
      - group: ""
        resources: [secrets, configmaps]
  - level: None
    verbs: [get, list, watch]
  # Left over from the old cluster.
  - level: Request
    resources:
      - group: extensions
        resources: [ingresses]
  - level: Metadata
    verbs: [create, update, patch, delete, deletecollection]
`;

/** Names that an attacker may send. */
export const HOSTILE_NAMES: readonly string[] = [
  '<img src=x onerror="window.hurt=1">',
  '</script><script>window.hurt=1</script>',
  '<!--<script>',
  '"><svg onload=window.hurt=1>',
  "' onfocus='window.hurt=1' autofocus='",
  '</style><style>*{display:none}</style>',
  '&lt;b&gt;&#60;i&#62;',
  'javascript:window.hurt=1',
  '${window.hurt=1}`',
  'line\u2028separator\u2029and\u0000nul\r\nfeed',
  'right\u202eto left',
  'https://tracker.example/pixel.gif',
  '@import url(//tracker.example/x.css);',
  'a'.repeat(5000),
  '\ud800lone',
  '',
];

/** User, verb, resource, events, recorded bytes, and the deciding rule of each policy. */
type Row = [string, string, string, number, number, number, number];

const NODES = 'system:node:worker-3';
const DEPLOYER = 'ci:deployer';
const MANAGER = 'system:kube-controller-manager';
const REPLICAS = 'system:serviceaccount:kube-system:replicaset-controller';
const GITOPS = 'system:serviceaccount:flux-system:kustomize-controller';

const ROWS: readonly Row[] = [
  [MANAGER, 'update', 'leases.coordination.k8s.io', 300_221, 604_208_118, 4, 0],
  [NODES, 'list', 'pods', 402_118, 361_906_200, 5, 1],
  [NODES, 'patch', 'nodes/status', 17_280, 31_104_000, 4, 6],
  [NODES, 'get', 'configmaps', 46_180, 50_798_000, 3, 1],
  [GITOPS, 'patch', 'deployments.apps', 8_210, 92_118_402, 4, 6],
  [GITOPS, 'get', 'secrets', 102_400, 112_640_000, 3, 3],
  [GITOPS, 'watch', 'pods', 21_004, 18_904_110, 5, 4],
  [REPLICAS, 'create', 'pods', 12_951, 61_230_401, 4, 2],
  [REPLICAS, 'delete', 'pods', 11_860, 9_240_000, 4, 2],
  [REPLICAS, 'update', 'clusterroles.rbac.authorization.k8s.io', 9_012, 74_220_102, 2, 2],
  [MANAGER, 'create', 'subjectaccessreviews.authorization.k8s.io', 61_118, 74_021_880, 4, 6],
  [MANAGER, 'create', 'serviceaccounts/token', 14_286, 15_714_600, 3, 6],
  [DEPLOYER, 'get', 'deployments.apps', 88_240, 79_402_280, 5, 4],
  [DEPLOYER, 'patch', 'deployments.apps', 412, 2_453_200, 4, 6],
  ['jane@example.org', 'get', 'pods/exec', 38, 39_212, 5, 4],
  ['jane@example.org', 'get', 'pods/log', 1_812, 1_702_118, 5, 4],
  ['jane@example.org', 'patch', 'pods', 14, 42_110, 4, 2],
  ['carol@example.org', 'get', 'secrets', 3, 3_312, 3, 3],
  ['carol@example.org', 'create', 'clusterrolebindings.rbac.authorization.k8s.io', 1, 9_118, 2, 2],
  ['system:anonymous', 'get', '/metrics', 5_760, 3_916_800, 5, 4],
  [HOSTILE_NAMES[0]!, 'get', HOSTILE_NAMES[3]!, 2, 1_910, 5, 4],
];

const NOW = ['None', 'None', 'RequestResponse', 'Metadata', 'Request', 'Metadata'] as const;
const NEXT = ['None', 'None', 'RequestResponse', 'Metadata', 'None', 'Request', 'Metadata'] as const;

export function simulation(): Simulation {
  const policies = [buildPolicyResult('policies/now.yaml', NOW, 9.4), next()];
  const all = sumVolumes(ROWS.map(getRecordedVolume));
  const [before = 0, after = 0] = policies.map(({ perDay }) => perDay?.bytes);
  return {
    log: {
      files: ['audit/audit-2026-11-23T18-00-00.000.log.gz', 'audit/audit.log'],
      bytes: all.bytes + 3_185_216,
      recorded: all,
      duplicates: 2_204,
      foreign: 3,
      otherFiles: [],
      wrappers: {},
      problems: {
        count: 2,
        first: [
          { file: 'audit/audit.log', line: 88_121, message: 'the line ends within a string' },
          { file: 'audit/audit.log', line: 412_007, message: 'no JSON begins here' },
        ],
      },
      perDay: all,
      fromMs: START_MS,
      toMs: START_MS + 24 * HOUR_MS,
      covered: 0.97,
      stages: { ResponseComplete: all.events - 25_321, ResponseStarted: 25_318, Panic: 3 },
      levels: { Metadata: all.events - 240_529, Request: 231_508, RequestResponse: 9_021 },
      ambiguous: 14,
      truncated: 6,
      bodiesFrom: [],
      apiServers: 1,
      activities: ROWS.map((row) => ({ ...activity(row), written: getRecordedVolume(row), rules: [] })),
      timeline: buildTimeline(getRecordedVolume),
      recordedWith: { title: 'policies/now.yaml', disagreeing: 0 },
    },
    policies,
    comparisons: [
      {
        from: 0,
        to: 1,
        ...countRequestsByChange(),
        gained: 0,
        saving: {
          bytes: before - after,
          share: 1 - after / before,
          perDayBytes: before - after,
          lowBytes: before - after - ESTIMATED.bytes,
          highBytes: before - after + ESTIMATED.bytes / 2,
          isExact: false,
          isEstimated: true,
          isComplete: true,
          unknownBodies: { from: 0, to: 0 },
          usualBodies: { from: 0, to: 214 },
        },
        changes: changes(),
        detections: [
          {
            name: 'Attach/Exec Pod',
            before: 'sees',
            after: 'blind',
            witness: 'exec over WebSockets: user=jane verb=get pods/exec namespace=prod name=web-0',
            requestsBefore: 38,
            requestsAfter: 0,
          },
          {
            name: 'EphemeralContainers Created',
            before: 'sees',
            after: 'partly',
            witness: 'user=jane verb=patch pods/ephemeralcontainers namespace=prod name=web-0',
            requestsBefore: 2,
            requestsAfter: 2,
          },
          {
            name: 'Create Privileged Pod',
            before: 'partly',
            after: 'sees',
            requestsBefore: 4,
            requestsAfter: 4,
          },
          {
            name: 'Untrusted Node Successfully Joined',
            before: 'sees',
            after: 'undecided',
            requestsBefore: 0,
            requestsAfter: 0,
          },
        ],
      },
    ],
  };
}

/** Returns the simulation's policies, parsed and linted as by the program. */
export function policyTexts(): PolicyText[] {
  return [NOW_TEXT, NEXT_TEXT].map((text) => {
    const content = readPolicyFile(text);
    const rules = content.accepted?.policy.rules ?? [];
    const { findings, undecided } = lintPolicy(content);
    return {
      text,
      ruleLines: rules.map((_, rule) => content.locate?.(['rules', rule], 'value')?.line),
      findings,
      undecided,
    };
  });
}

/** Returns a simulation in which every name, title and message is hostile and unique. */
export function hostileSimulation(): Simulation {
  return withNames((count) => `${HOSTILE_NAMES[count % HOSTILE_NAMES.length] ?? ''}${count}`);
}

/** Fields with fixed words, which are not replaced. */
const WORDS = new Set(['kind', 'level', 'before', 'after', 'reason', 'requester']);

/** Returns the simulation with other names, each of which gets a number. */
export function withNames(makeName: (count: number) => string): Simulation {
  let count = 0;
  const next = (): string => makeName((count += 1));
  const replaceNames = (key: string, value: unknown): unknown => {
    if (typeof value === 'string') return WORDS.has(key) ? value : next();
    if (Array.isArray(value)) return value.map((one) => replaceNames(key, one));
    if (typeof value === 'object' && value !== null)
      return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, replaceNames(name, one)]));
    return value;
  };
  const { log, ...rest } = replaceNames('', simulation()) as Simulation;
  const counts = (): Record<string, number> =>
    Object.fromEntries(HOSTILE_NAMES.map((_, at) => [next(), at + 1]));
  return { ...rest, log: { ...log, stages: counts(), levels: counts() } };
}

const ESTIMATED = { events: 0, bytes: 61_220_400, lowBytes: 0, highBytes: 122_440_800 };

function next(): PolicyResult {
  const policy = buildPolicyResult('policies/next.yaml', NEXT, 31.2);
  const estimated = ESTIMATED;
  const bodies =
    'The log does not show the size of these bodies: create pods. They are counted at typical sizes.';
  const unreachable = 'No request reaches this rule: extensions/v1beta1 was removed in Kubernetes 1.22.';
  const changed: Readonly<Record<number, Partial<RuleResult>>> = {
    2: { estimated, usualBodies: 214, unknown: [{ reason: 'bodies', message: bodies }] },
    5: { unknown: [{ reason: 'unreachable', message: unreachable }] },
  };
  const bytes = policy.written.bytes + estimated.bytes;
  return {
    ...policy,
    estimated,
    usualBodies: 214,
    perDay: { events: policy.written.events, bytes },
    costPerDay: (bytes / 1e9) * PRICE,
    rules: policy.rules.map((rule) => ({ ...rule, ...changed[rule.rule] })),
  };
}

const PRICE = 0.5;
const NOTHING = { events: 0, bytes: 0, lowBytes: 0, highBytes: 0 };
type Levels = typeof NOW | typeof NEXT;

function getRecordedVolume([, , , events, bytes]: Row): Volume {
  return { events, bytes };
}

function getRuleNumber(row: Row, levels: Levels): number {
  return levels === NOW ? row[5] : row[6];
}

function getLevel(row: Row, levels: Levels): Level {
  return levels[getRuleNumber(row, levels)] ?? 'None';
}

function computeWrittenVolume(row: Row, levels: Levels): Volume {
  const { events, bytes } = getRecordedVolume(row);
  const level = getLevel(row, levels);
  if (level === 'None') return { events: 0, bytes: 0 };
  return { events, bytes: level === 'Metadata' ? Math.min(bytes, events * 1_100) : bytes };
}

function activity(row: Row): Omit<Activity, 'written' | 'rules'> {
  const [user, verb, resource] = row;
  return { ...classifyUser(user), verb, resource, seen: getRecordedVolume(row), evidence: 0 };
}

function buildPolicyResult(title: string, levels: Levels, retentionDays: number): PolicyResult {
  const written = sumVolumes(ROWS.map((row) => computeWrittenVolume(row, levels)));
  const indices = [...levels.keys(), -1];
  return {
    title,
    written,
    estimated: NOTHING,
    perDay: written,
    unknownBodies: 0,
    usualBodies: 0,
    retentionDays,
    costPerDay: (written.bytes / 1e9) * PRICE,
    rules: indices.map((rule) => buildRuleResult(rule, levels)),
    cells: [...Map.groupBy(ROWS, ([, verb, resource]) => `${verb} ${resource}`).values()].map((rows) =>
      cell(rows, levels),
    ),
    activities: ROWS.map((row) => ({
      ...activity(row),
      written: computeWrittenVolume(row, levels),
      rules: [{ rule: getRuleNumber(row, levels), events: row[3] }],
    })),
    timeline: buildTimeline((row) => computeWrittenVolume(row, levels)),
  };
}

function buildRuleResult(rule: number, levels: Levels): RuleResult {
  const rows = ROWS.filter((row) => getRuleNumber(row, levels) === rule);
  const seen = sumVolumes(rows.map(getRecordedVolume));
  const written = sumVolumes(rows.map((row) => computeWrittenVolume(row, levels)));
  const counts = (index: 0 | 2): NamedVolume[] =>
    rows.slice(0, 10).map((row) => ({ name: row[index], ...getRecordedVolume(row) }));
  return {
    rule,
    level: levels[rule] ?? 'None',
    ...(rule < 0 ? {} : { line: LINES[levels === NOW ? 0 : 1]?.[rule] ?? 0 }),
    requests: Math.round(seen.events * 0.98),
    seen,
    written,
    estimated: NOTHING,
    perDay: written,
    perSecond: written.events / 86_400,
    topUsers: counts(0),
    topResources: counts(2),
    isDead: rows.length === 0,
    unknownBodies: 0,
    usualBodies: 0,
    unknown: [],
    series: spreadOverDay(written.bytes, rule),
  };
}

const LINES = [
  [6, 9, 12, 16, 22, 24],
  [6, 10, 13, 19, 24, 27, 31],
];

/** @param rows rows that share one verb and resource */
function cell(rows: readonly Row[], levels: Levels): Cell {
  const counts: Record<Level, number> = { None: 0, Metadata: 0, Request: 0, RequestResponse: 0 };
  for (const row of rows) counts[getLevel(row, levels)] += row[3];
  return {
    verb: rows[0]?.[1] ?? '',
    resource: rows[0]?.[2] ?? '',
    seen: sumVolumes(rows.map(getRecordedVolume)).events,
    written: sumVolumes(rows.map((row) => computeWrittenVolume(row, levels))),
    levels: counts,
    rules: rows.map((row) => ({ rule: getRuleNumber(row, levels), events: row[3] })),
  };
}

function buildTimeline(getVolume: (row: Row) => Volume): Timeline {
  const byRequester = { person: [], workload: [], node: [], 'control-plane': [], unauthenticated: [] };
  const series = Object.keys(byRequester).map((requester, index) => {
    const rows = ROWS.filter(([user]) => classifyUser(user).requester === requester);
    return [requester, spreadOverDay(sumVolumes(rows.map(getVolume)).bytes, index)] as const;
  });
  return {
    startMs: START_MS,
    bucketMs: BUCKET_MS,
    bytes: Array.from({ length: BUCKETS }, (_, at) =>
      series.reduce((all, [, bytes]) => all + (bytes[at] ?? 0), 0),
    ),
    byRequester: { ...byRequester, ...Object.fromEntries(series) },
  };
}

/** Spreads the bytes over a day, with more events during the daytime. Series 2 has a deployment in the afternoon. */
function spreadOverDay(bytes: number, series: number): number[] {
  const weights = Array.from({ length: BUCKETS }, (_, at) => {
    const byDay = 1 + 0.55 * Math.sin(((at - 8) / BUCKETS) * 2 * Math.PI);
    const roughness = 0.12 * Math.sin(at * (2.3 + series)) + 0.07 * Math.cos(at * 5.1);
    return byDay + roughness + (series === 2 && at > 40 && at < 46 ? 3 : 0);
  });
  const whole = weights.reduce((sum, weight) => sum + weight, 0);
  return weights.map((weight) => Math.round((bytes * weight) / whole));
}

const KINDS: readonly Change['kind'][] = ['lost', 'less-body', 'more-body', 'gained'];

/** Returns the changes with the greatest losses first, as in a real result. */
function changes(): Change[] {
  return ROWS.flatMap((row) => {
    const [user, verb, resource, requests] = row;
    const sides = [NOW, NEXT].map((levels) => ({
      rule: getRuleNumber(row, levels),
      level: getLevel(row, levels),
    }));
    const [before, after] = sides;
    if (!before || !after || before.level === after.level) return [];
    const kind: Change['kind'] =
      after.level === 'None'
        ? 'lost'
        : LEVELS.indexOf(after.level) < LEVELS.indexOf(before.level)
          ? 'less-body'
          : 'more-body';
    const { requester } = classifyUser(user);
    const isRoutine = requester !== 'person';
    const example = request(user, verb, resource);
    return [{ kind, requester, isRoutine, verb, resource, requests, before, after, example }];
  }).sort((a, b) => KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind) || b.requests - a.requests);
}

function countRequestsByChange(): Record<'lost' | 'lessBody' | 'moreBody', number> {
  const count = (kind: Change['kind']): number =>
    changes().reduce((sum, change) => sum + (change.kind === kind ? change.requests : 0), 0);
  return { lost: count('lost'), lessBody: count('less-body'), moreBody: count('more-body') };
}

function request(user: string, verb: string, resource: string): Change['example'] {
  const [kind = '', subresource = ''] = resource.split('/');
  const [name = '', ...group] = kind.split('.');
  return {
    user,
    groups: ['system:authenticated'],
    verb,
    namespace: 'prod',
    apiGroup: group.join('.'),
    apiVersion: 'v1',
    resource: name,
    subresource,
    name: 'web-0',
    path: '',
    isResourceRequest: true,
  };
}
