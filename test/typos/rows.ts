/** Mistakes in a ClusterAuditPolicy. test/integration/webhook/typos.test.ts sends each one to a real API server. */

/** The component that catches a mistake, if any. */
export type Caught =
  /** The webhook denies the policy with a message that identifies the field and suggests a fix. */
  | 'webhook'
  /** The API server rejects the policy through the CRD schema or strict field validation. The message identifies the field. */
  | 'API server'
  /** The API server rejects every policy because it cannot reach the webhook. */
  | 'nobody asked'
  /** The operator reports the mistake in a condition and does not deliver the policy. */
  | 'operator'
  /** Nothing catches the mistake: the field is pruned, and the client gets a warning. */
  | 'dropped';

/** The combinations of installed ClusterAuditPolicy CRD and webhook state to test. */
export const SETTINGS = [
  { id: 'ours, webhook up', crd: 'ours', webhook: 'up' },
  { id: 'ours, webhook down', crd: 'ours', webhook: 'down' },
  { id: 'ours, strict, webhook off', crd: 'strict', webhook: 'off' },
  { id: "KCM's, webhook up", crd: 'kcm', webhook: 'up' },
  { id: "KCM's, webhook down", crd: 'kcm', webhook: 'down' },
  { id: "KCM's, webhook off", crd: 'kcm', webhook: 'off' },
] as const;
export type Setting = (typeof SETTINGS)[number];

/** The field validation that a client requests. The API server only warns by default. */
export const WRITERS = { kubectl: 'Strict', client: 'Warn' } as const;
export type Writer = keyof typeof WRITERS;

export interface TypoRow {
  /** A kebab-case id, which is also used as the policy name. */
  id: string;
  what: string;
  /** The `spec` as JSON text, because an object cannot repeat a field. */
  spec: string;
  /** Matches every message that identifies the mistake. */
  names: RegExp;
  caught: Record<Setting['id'], Readonly<Record<Writer, Caught>>>;
}

const forBothWriters = (caught: Caught) => ({ kubectl: caught, client: caught });

/** A field that no schema defines. */
const UNKNOWN_FIELD: TypoRow['caught'] = {
  'ours, webhook up': forBothWriters('webhook'),
  'ours, webhook down': forBothWriters('operator'),
  'ours, strict, webhook off': { kubectl: 'API server', client: 'dropped' },
  "KCM's, webhook up": { kubectl: 'API server', client: 'dropped' },
  "KCM's, webhook down": { kubectl: 'API server', client: 'nobody asked' },
  "KCM's, webhook off": { kubectl: 'API server', client: 'dropped' },
};

/** A mistake that every typed schema rejects. */
const REJECTED_BY_SCHEMAS: TypoRow['caught'] = {
  'ours, webhook up': forBothWriters('webhook'),
  'ours, webhook down': forBothWriters('operator'),
  'ours, strict, webhook off': forBothWriters('API server'),
  "KCM's, webhook up": forBothWriters('API server'),
  "KCM's, webhook down": forBothWriters('API server'),
  "KCM's, webhook off": forBothWriters('API server'),
};

/** A mistake that only our strict schema rejects. */
const INVALID_VALUE: TypoRow['caught'] = {
  ...REJECTED_BY_SCHEMAS,
  "KCM's, webhook up": forBothWriters('webhook'),
  "KCM's, webhook down": forBothWriters('nobody asked'),
  "KCM's, webhook off": forBothWriters('operator'),
};

/** A mistake that no schema can detect. */
const PASSES_SCHEMA: TypoRow['caught'] = {
  ...INVALID_VALUE,
  'ours, strict, webhook off': forBothWriters('operator'),
};

export const TYPOS: readonly TypoRow[] = [
  {
    id: 'misspelt-field',
    what: '`user:` for `users:` in a rule, which would then match everybody',
    spec: '{"policy":{"rules":[{"level":"None","user":["system:kube-proxy"]}]}}',
    names: /rules\[0\]\.user|rule 1: unknown field "user"/,
    caught: UNKNOWN_FIELD,
  },
  {
    id: 'misspelt-field-in-resources',
    what: '`resource:` for `resources:` in an entry of `resources`',
    spec: '{"policy":{"rules":[{"level":"None","resources":[{"group":"apps","resource":["deployments"]}]}]}}',
    names: /resources\[0\](\.resource\b|: unknown field "resource")/,
    caught: UNKNOWN_FIELD,
  },
  {
    id: 'field-one-level-too-high',
    what: '`omitStages` beside `policy` instead of in it',
    spec: '{"omitStages":["RequestReceived"],"policy":{"rules":[{"level":"None"}]}}',
    names: /spec(\.omitStages|: unknown field "omitStages")/,
    caught: UNKNOWN_FIELD,
  },
  {
    id: 'repeated-field',
    what: '`level` given twice in a rule; JSON and YAML readers keep the last one',
    spec: '{"policy":{"rules":[{"level":"None","level":"Metadata"}]}}',
    names: /rules\[0\]\.level|rule 1, level/,
    caught: {
      'ours, webhook up': { kubectl: 'API server', client: 'dropped' },
      'ours, webhook down': { kubectl: 'API server', client: 'dropped' },
      'ours, strict, webhook off': { kubectl: 'API server', client: 'dropped' },
      "KCM's, webhook up": { kubectl: 'API server', client: 'dropped' },
      "KCM's, webhook down": { kubectl: 'API server', client: 'nobody asked' },
      "KCM's, webhook off": { kubectl: 'API server', client: 'dropped' },
    },
  },
  {
    id: 'misspelt-rules',
    what: '`Rules:` for `rules:`',
    spec: '{"policy":{"Rules":[{"level":"None"}]}}',
    names: /policy(: unknown field "Rules"|\.rules: Required value)|unknown field "spec\.policy\.Rules"/,
    caught: REJECTED_BY_SCHEMAS,
  },
  {
    id: 'misspelt-level',
    what: '`level: Metdata`',
    spec: '{"policy":{"rules":[{"level":"Metdata"}]}}',
    names: /level.*Unsupported value: "Metdata"/,
    caught: INVALID_VALUE,
  },
  {
    id: 'no-level',
    what: 'a rule without `level`',
    spec: '{"policy":{"rules":[{"users":["a"]}]}}',
    names: /rules\[0\]\.level|rule 1, level/,
    caught: REJECTED_BY_SCHEMAS,
  },
  {
    id: 'text-for-list',
    what: '`users: admin` for `users: [admin]`',
    spec: '{"policy":{"rules":[{"level":"None","users":"admin"}]}}',
    names: /rules\[0\]\.users|rule 1, users/,
    caught: REJECTED_BY_SCHEMAS,
  },
  {
    id: 'no-rules',
    what: '`rules: []`, with which kube-apiserver does not start',
    spec: '{"policy":{"rules":[]}}',
    names: /with 0 rules|policy\.rules: .*at least 1 item/,
    // Since KCM 1.13, its CRD requires one rule.
    caught: REJECTED_BY_SCHEMAS,
  },
  {
    id: 'misspelt-stage',
    what: '`omitStages: [requestReceived]`',
    spec: '{"policy":{"rules":[{"level":"None"}],"omitStages":["requestReceived"]}}',
    names: /omitStages\[0\].*requestReceived/,
    caught: INVALID_VALUE,
  },
  {
    id: 'url-without-slash',
    what: '`nonResourceURLs: [healthz]`',
    spec: '{"policy":{"rules":[{"level":"None","nonResourceURLs":["healthz"]}]}}',
    names: /nonResourceURLs\[0\].*healthz/,
    caught: PASSES_SCHEMA,
  },
  {
    id: 'both-kinds-of-request',
    what: '`resources` and `nonResourceURLs` in one rule',
    spec: '{"policy":{"rules":[{"level":"None","resources":[{"group":"apps"}],"nonResourceURLs":["/x"]}]}}',
    names: /nonResourceURLs.*rules cannot apply to both/,
    caught: PASSES_SCHEMA,
  },
];
