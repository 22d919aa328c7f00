import { REDACTED } from './marks.ts';

/** A variable, an option, a header or a parameter has a password if its name ends in one of these, in any letter case. */
export const PASSWORD_NAMES = [
  ...['password', 'passwd', 'passphrase', 'pass', 'pwd', 'token', 'secret'],
  ...['credentials', 'credential', 'authorization', '_auth', '_key', '-key'],
  ...['api', 'access', 'secret', 'private', 'account'].map((word) => `${word}key`),
];
export const PASSWORD_NAME = `(?:${PASSWORD_NAMES.join('|')})`;

/** These expressions see a command's arguments joined by NUL, which no argument of a running program can contain. */
const NAME = String.raw`[\w.-]{0,60}${PASSWORD_NAME}`;
const SCHEME = String.raw`[a-z][\w-]{0,20} `;
const QUOTE = String.raw`\\?["']`;

/** After these, the word that looks like an option's value is the program to run, as in `env -u --token reboot`. */
const BEFORE_PROGRAM = String.raw`\b(?:env|exec|flock|sudo|time|xargs)(?:[ \0]-[\w-]{0,20}){0,4}[ \0]|[<>] ?`;

/** What comes directly before a password. */
const LEADS = [
  String.raw`${PASSWORD_NAME}=(?<=(\w{1,80})=)`,
  String.raw`(?<=^|[\s\0])(?<!${BEFORE_PROGRAM})(?:--?(?!-?(?:no|ask|with|show)-)${NAME}(?:[ \t\0]|\\\n){1,20}(?![-/.])|(?:password|identified by) (?='))`,
  String.raw`(?<=^|\0|(?:-[a-z]{0,5}H|--header)[ =]?["']?)${NAME}: ?(?:${SCHEME}|(?!${SCHEME}))`,
  String.raw`[{,]\s{0,20}\\?"${NAME}\\?" ?: ?(?=\\?")`,
  // Go's driver for MySQL has addresses without a scheme.
  String.raw`(?<=^|[\s\0='"])\w{1,40}:(?!//)(?=[^\s\0]{1,200}@(?:tcp|unix)\()`,
].join('|');

/**
 * Any argument can be a script, so a password ends before the first character with which a shell could start a command. Inside a script,
 * that includes everything that can split a word outside quotes. Only the variables that follow `env` are never a script.
 */
const STOPS = String.raw`\s\0;|&<>()\x60{`;
const VALUES = [
  String.raw`(?<=:)[^${STOPS}]{1,200}(?=@(?:tcp|unix)\()`,
  String.raw`(?<=^(?:/usr/bin/)?env(?:\0\w{1,80}=[^\0]{0,200}){0,8}\0\w{1,80}=)[^\0]+`,
  String.raw`(?<=(?:^|\0)[\w.:/=-]{0,100})(?!["'\\]|\$[a-z_])[^${STOPS}]+(?<!\$)`,
  String.raw`(?<=')[^${STOPS}"']{1,200}(?=')|(?<=")[^${STOPS}$"'\\]{1,200}(?=\\?")`,
  String.raw`[^${STOPS}}$,"'\\]+`,
].join('|');

/** A password may have an unescaped slash, but digits before a slash are a port. */
const USER_PART = String.raw`[^${STOPS}\\"'@]`;
const HAS_USER_PART = String.raw`(?=[^\s\0/?#\\]{1,2000}@(?!sha256:)|(?<=:)(?!\d*[/?#])[^\s\0\\@]{1,200}@(?!sha256:))`;

/* eslint-disable no-restricted-syntax -- these expressions consist of constants, and a test lints them */
export const EXPRESSIONS = {
  any: new RegExp(`${PASSWORD_NAME}|@|identified`, 'i'),
  named: new RegExp(`((?:${LEADS})(?:${QUOTE})?)(${VALUES})`, 'gi'),
  /** A variable that is expanded anywhere but in the place of a password. */
  expansion: new RegExp(
    String.raw`(?:\$(?<!(?:${LEADS}|:)(?:${QUOTE})?\$)\{?|printenv[ \0])(\w{1,80})`,
    'gi',
  ),
  /** A web address can also have a token in place of the user. */
  inUrl: new RegExp(
    String.raw`(:\/\/(?:[\w.%~@+-]{0,100}:|(?<=https?:\/\/)(?![^/:@]{0,200}:)))${HAS_USER_PART}(?!\$[a-z_{(])${USER_PART}+(?:@[^${STOPS}/?#\\"'@]*(?=@)){0,4}`,
    'gi',
  ),
  parameter: new RegExp(`${PASSWORD_NAME}$|^(?:key|sig|signature)$`, 'i'),
};
/* eslint-enable no-restricted-syntax */

/** Blanks the passwords in a command's arguments. */
export function blankArguments(words: readonly string[]): string[] {
  const text = words.join('\0');
  if (!EXPRESSIONS.any.test(text)) return [...words];
  const expanded = new Set(text.matchAll(EXPRESSIONS.expansion).map((match) => match.at(-1)));
  const blanked = blankUrls(text).replace(
    EXPRESSIONS.named,
    (match, lead: string, variable?: string, value = '') =>
      // A command that expands its own variable may run the value.
      expanded.has(variable) || /^(?:true|false)$/.test(value as string) ? match : lead + REDACTED,
  );
  const pieces = blanked.split('\0').values();
  return words.map((word) => Array.from(word.split('\0'), () => pieces.next().value).join('\0'));
}

const blankUrls = (text: string): string => text.replace(EXPRESSIONS.inUrl, `$1${REDACTED}`);

/** Go rejects a query with more parameters, so reading them would only take time. */
const MAX_PARAMETERS = 10_000;

/** Blanks the passwords in the query of a request. Its other parameters keep their bytes. */
export function blankQuery(uri: string): string {
  const start = uri.indexOf('?') + 1;
  if (start === 0) return uri;
  const texts = uri.slice(start).split('&', MAX_PARAMETERS);
  const parameters = texts.map(parseParameter);
  for (const [command, group] of Map.groupBy(parameters, findCommand)) {
    const words = command ? blankArguments(group.map(({ value }) => value)) : group.map(blankParameter);
    for (const [index, each] of group.entries())
      if (words[index] !== each.value)
        each.text = `${each.text.split('=', 1).join()}=${encodeURIComponent(words[index] ?? '').replaceAll('%20', '+')}`;
  }
  return (
    uri.slice(0, start) +
    parameters.map(({ text }) => text).join('&') +
    uri.slice(start + texts.join('&').length)
  );
}

type Parameter = Record<'text' | 'name' | 'value', string>;

function parseParameter(text: string): Parameter {
  const [[name, value] = ['', '']] = new URLSearchParams(`&${text}`);
  return { text, name, value };
}

/** An exec has `command`, and the kubelet's /run has `cmd`. Go ignores a malformed parameter, so it is not an argument of the command. */
function findCommand({ name, text }: Parameter): string | undefined {
  return ['command', 'cmd'].includes(name) && !/;|%(?![\da-f]{2})/i.test(text) ? name : undefined;
}

function blankParameter({ name, value }: Parameter): string {
  // A selector says which objects were read or deleted.
  if (name.endsWith('Selector')) return value;
  return EXPRESSIONS.parameter.test(name)
    ? value.replace(/^[^;]+/, REDACTED)
    : (blankArguments([value])[0] ?? '');
}
