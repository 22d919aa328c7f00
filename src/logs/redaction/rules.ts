/** Selects failed writes by their resource, or by a part of their error message. An empty list selects all. */
export interface QuoteRule {
  resources: readonly string[];
  messages: readonly string[];
  /** The bodies to remove, in addition to `QUOTING_FIELDS`. A failed request's response repeats the message. */
  bodies: readonly ('requestObject' | 'responseObject')[];
}

export const QUOTING_VERBS = ['create', 'update', 'patch'];
/** kube-apiserver writes these fields of `responseStatus` at every level. */
export const QUOTING_FIELDS = ['message', 'details'];

/** Lists the failed writes whose error can quote a secret. */
export function listQuoteRules(keepsEnv: boolean): QuoteRule[] {
  // A patch that cannot be decoded is quoted with the whole stored object. An immutable Pod template is quoted with its env, and a Pod as a diff.
  const envQuotes = ['Env:', '"Env":', '"env":', '.env[name=', 'pod updates may not change fields'];
  const messages = ['patch: Invalid value: ', ...(keepsEnv ? [] : envQuotes)];
  // The patterns below cannot blank an env that is not a list of names and strings. A failed strategic merge quotes such lists as Go maps.
  const malformedEnv: QuoteRule = {
    resources: [],
    messages: [
      '.env: ',
      '.env of type',
      'env:map[',
      '.env.value of type',
      '].value: expected string',
      '].name: Required value',
      '[map[name:',
      'map[value:',
    ],
    bodies: ['requestObject', 'responseObject'],
  };
  return [
    {
      resources: ['secrets', 'tokenreviews', 'oauthclients'],
      messages: [],
      bodies: ['requestObject', 'responseObject'],
    },
    ...(keepsEnv ? [] : [malformedEnv]),
    { resources: [], messages, bodies: ['responseObject'] },
  ];
}

/** Matches the text of an event that has an `env` list, or a JSON patch of one. */
export const HAS_ENV = String.raw`"env\\?":\[|/env[/"\\]`;

/** A pattern for JavaScript, Go and Rust. Replacing each match with its groups, in their order, blanks a value. */
export interface EnvPattern {
  source: string;
  groups: number;
}

/**
 * A collector cannot loop over a list, so these patterns blank every pair of a name and a value in an event that has `env`, and skip the
 * Pod's other lists of such pairs. The second pattern is for JSON inside a string, as in `last-applied-configuration`.
 */
export const ENV_PATTERNS: readonly EnvPattern[] = [
  buildEnvPattern('"', String.raw`[^"\\]*(?:\\.[^"\\]*)*`),
  buildEnvPattern(String.raw`\\"`, String.raw`[^"\\]*(?:\\(?:[^"\\]|\\(?:\\.|[^"\\]))[^"\\]*)*`),
];

function buildEnvPattern(quote: string, text: string): EnvPattern {
  const path = String.raw`'path':'[^"\\]*/env/[0-9]+/value'`;
  const op = `(?:'op':'[a-z]+',)?`;
  const unset = `(?:'valueFrom':null,)?`;
  const source = [
    String.raw`('(?:sysctls|options)':\[[^\[\]]*)`,
    `('name':'${text}',${unset}'value':')${text}`,
    `('value':')${text}(',${unset}'name':)`,
    `(${path},${op}'value':')${text}`,
    `('value':')${text}(',${op}${path})`,
  ].join('|');
  return { source: source.replaceAll("'", quote), groups: source.match(/\((?!\?)/g)?.length ?? 0 };
}

export function listGroups({ groups }: EnvPattern, format: (group: number) => string): string {
  return Array.from({ length: groups }, (_, index) => format(index + 1)).join('');
}
