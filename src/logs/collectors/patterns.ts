import { REDACTED } from '../redaction/marks.ts';
import { PASSWORD_NAME } from '../redaction/passwords.ts';

/**
 * The OpenTelemetry Collector and Vector cannot walk through a body, so they redact with these patterns for Go and Rust. A pattern cannot
 * tell `env` from its imitation, so it sees only the bodies of workloads, as JSON with sorted keys, or only the query of a connection.
 */

export const WORKLOADS = [
  ...['pods', 'podtemplates', 'replicationcontrollers', 'deployments', 'replicasets', 'statefulsets'],
  ...['daemonsets', 'controllerrevisions', 'jobs', 'cronjobs', 'deploymentconfigs', 'rollouts'],
];

export type Replacement = readonly [pattern: string, replacement: string];

/** Selects the bodies that can have something to blank. */
export const MAY_HAVE_SECRET = String.raw`(?:env|command|args)["\\/]`;
/** A value that a JSON patch moves may be an image or a command by then. */
export const MOVES_VALUE = '"from":"[^"]*",(?:.*,)?"op":"(?:move|copy)"';

const TEXT = String.raw`(?:[^"\\]|\\.)`;
/** A character of a string in JSON that is itself in a string, as in `last-applied-configuration`. */
const INNER_TEXT = String.raw`(?:[^"\\]|\\[^"\\]|\\\\(?:\\.|[^"\\]))`;

/** The first pattern skips a Pod's other lists of names and values, so it can only remove values. The second one fills their places. */
function blankEnv(quote: string, text: string): Replacement[] {
  const before = String.raw`(?:[{,]'name':'${text}*',|,'path':'[^"\\]*/env/[^"\\/]*(?:/value)?',)'value':`;
  const value = String.raw`(?:'${text}+'|[\d-][\d.e+-]*)`;
  const pattern = String.raw`('(?:sysctls|options)':\[[^\[\]]*)|(${before})${value}`;
  const written = quote.replace('\\\\', '\\');
  return [
    [pattern.replaceAll("'", quote), '${1}${2}'],
    [`(${quote}value${quote}:)([,}])`, `\${1}${written}${REDACTED}${written}\${2}`],
  ];
}

/** A password ends before the first character that a shell interprets. If a path or another option follows an option, it is not a password. */
const LETTER = String.raw`[\w.~*!/:@=+%^#?-]`;
const FIRST_LETTER = String.raw`[\w~*!:@=+%^#?]`;
const QUERY_LETTER = String.raw`(?:[\w.~*!/:@=-]|%(?:2[135ABF]|3[ADF]|40|5E|7E))`;
const FIRST_QUERY_LETTER = String.raw`(?:[\w~*!:@=]|%(?:2[135AB]|3[ADF]|40|5E|7E))`;
const OPTION = String.raw`--?[\w.-]*${PASSWORD_NAME}`;
const BLANK = `\${1}${REDACTED}`;

export const BODY_REPLACEMENTS: readonly Replacement[] = [
  ...blankEnv('"', TEXT),
  ...blankEnv(String.raw`\\"`, INNER_TEXT),
  [String.raw`(://[\w.%~+-]*:)[\w.~*!:=+%^-]+@`, `\${1}${REDACTED}@`],
  [String.raw`(?i)(${PASSWORD_NAME}=(?:\\"|')?)${LETTER}+`, BLANK],
  [String.raw`(?i)("${OPTION}\\?",\\?"| ${OPTION} +(?:\\"|')?)${FIRST_LETTER}${LETTER}*`, BLANK],
];

const VALUE_FROM = String.raw`\{(?:[^{}]|\{[^{}]*\})*\}`;
const VARIABLE = String.raw`\{(?:(?:"(?:[$]patch|name)":"${TEXT}*"|"value":(?:"(?:${REDACTED})?"|null)|"valueFrom":(?:null|${VALUE_FROM})),?)*\}`;
/** A rejected request loses its bodies if it still has an `env` after all blanked ones have been removed. */
export const BLANKED_ENV = String.raw`"env":\[(?:${VARIABLE},?)*\]`;
export const ANY_ENV = String.raw`"env":[\[{]`;

export const QUERY_REPLACEMENTS: readonly Replacement[] = [
  [
    String.raw`(?i)((?:://|%3A%2F%2F)[\w.~-]*(?::|%3A))(?:[\w.~*!=-]|%(?:2[15AB]|3[AD]|5E))+(@|%40)`,
    `\${1}${REDACTED}\${2}`,
  ],
  [`(?i)(${PASSWORD_NAME}(?:=|%3D)(?:%22|%27)?)${QUERY_LETTER}+`, BLANK],
  [
    `(?i)(command=${OPTION}&command=|[+]${OPTION}[+]+(?:%22|%27)?)${FIRST_QUERY_LETTER}${QUERY_LETTER}*`,
    BLANK,
  ],
];

/** These commands may run what looks like a password. */
export const RUNS_PASSWORD = String.raw`(?i)(?:command=|%3B|%26|%7C|%28|%60|%0A)[+]*(?:%22)?%24(?:%7B)?\w*${PASSWORD_NAME}(?:$|[+&]|%22|%7D|%3B)|\benv(?:[+]|&command=)-u[+&]|\beval[+].*%24`;
