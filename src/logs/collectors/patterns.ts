import { REDACTED } from '../redaction/marks.ts';
import { PASSWORD_NAME } from '../redaction/passwords.ts';

/**
 * The OpenTelemetry Collector and Vector cannot walk through a body, so they redact with these patterns for Go and Rust. A pattern cannot
 * tell `env` from its imitation, so it sees only the bodies of workloads, as JSON with sorted keys, or only the address of a connection.
 */

export const WORKLOADS = [
  ...['pods', 'podtemplates', 'replicationcontrollers', 'deployments', 'replicasets', 'statefulsets'],
  ...['daemonsets', 'controllerrevisions', 'jobs', 'cronjobs', 'deploymentconfigs', 'rollouts'],
];

export type Replacement = readonly [pattern: string, replacement: string];

/** Selects the bodies that can have something to blank. */
export const MAY_HAVE_SECRET = String.raw`(?:env|command|args)["\\/]`;
/** A value that a JSON patch moves out of `env` may be an image or a command by then. */
export const MOVES_ENV = '"from":"[^"]*/env';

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

/** A password ends before the first character that a shell interprets. */
const LETTER = String.raw`[\w.~*!/:@=+%^#?]`;
const URL_LETTER = '(?:[\\w.~*!/:@=]|%(?:2[135ABF]|3[ADF]|40|5E|7E))';
const OPTION = String.raw`--?[\w-]*${PASSWORD_NAME}`;

export const BODY_REPLACEMENTS: readonly Replacement[] = [
  ...blankEnv('"', TEXT),
  ...blankEnv(String.raw`\\"`, INNER_TEXT),
  [String.raw`(://[\w.%~+-]*:)[\w.~*!:=+%^-]+@`, `\${1}${REDACTED}@`],
  [
    String.raw`(?i)(${PASSWORD_NAME}=(?:\\"|')?|"${OPTION}\\?",\\?")${LETTER}(?:${LETTER}|-)*`,
    `\${1}${REDACTED}`,
  ],
];

const VALUE_FROM = String.raw`\{(?:[^{}]|\{[^{}]*\})*\}`;
const VARIABLE = String.raw`\{(?:(?:"(?:[$]patch|name)":"${TEXT}*"|"value":(?:"(?:${REDACTED})?"|null)|"valueFrom":(?:null|${VALUE_FROM})),?)*\}`;
/** A rejected request loses its bodies if it still has an `env` after all blanked ones have been removed. */
export const BLANKED_ENV = String.raw`"env":\[(?:${VARIABLE},?)*\]`;
export const ANY_ENV = String.raw`"env":[\[{]`;

export const URI_REPLACEMENTS: readonly Replacement[] = [
  [
    String.raw`(?i)((?:://|%3A%2F%2F)[\w.~-]*(?::|%3A))(?:[\w.~*!=-]|%(?:2[15AB]|3[AD]|5E))+(@|%40)`,
    `\${1}${REDACTED}\${2}`,
  ],
  [
    `(?i)(${PASSWORD_NAME}(?:=|%3D)(?:%22|%27)?|command=${OPTION}&command=)${URL_LETTER}(?:${URL_LETTER}|-)*`,
    `\${1}${REDACTED}`,
  ],
];

/** A command that expands such a variable may run its value. */
export const EXPANDS_PASSWORD = String.raw`(?i)(?:[$]|%24)(?:\{|%7B)?\w*${PASSWORD_NAME}`;
