import { printableLine } from './terminal.ts';
import { FLEET_COLUMNS, wrapLines } from './wrap.ts';

/** Text that is wrapped, or a command that stands on a line of its own, so that users can copy it. */
export type Paragraph = string | { command: string };

/** Matches a quoted command. Outside single quotes, the command has no character that a shell would interpret. */
const COMMAND = /"(kubectl (?:[\w ./=:,-]|'[^'"]*')+)"[.,]?/g;
/** These commands only read, so they are safe without a namespace. */
const READ_ONLY = /^kubectl audit-policy (?:check|status -A|docs [\w/-]+)$/;

/**
 * Splits a message at its commands. A message quotes errors in parentheses, and tenants can write those errors. A command therefore stays
 * text if it is in parentheses, or if it reaches beyond the namespace that the message is about.
 */
export function splitMessage(message: string, namespace: string): Paragraph[] {
  const paragraphs: Paragraph[] = [];
  let start = 0;
  for (const { 0: whole, 1: command = '', index } of message.matchAll(COMMAND)) {
    const before = message.slice(0, index);
    const isQuoted = before.split('(').length !== before.split(')').length;
    if (isQuoted || !(READ_ONLY.test(command) || isConfined(command, namespace))) continue;
    paragraphs.push(before.slice(start).trimEnd().replace(/:?$/, ':'), { command });
    start = index + whole.length;
  }
  return [...paragraphs, message.slice(start)];
}

const NAMESPACED_VERBS =
  /^kubectl (?:audit-policy|get|(?:annotate(?: --overwrite)?|label|patch|delete) (?:clusterdeployment|cluster|configmap|helmrelease|machine|pod|\w+controlplane)s?(?:\.[\w.-]+)?) /;
const SAFE_FLAG = /^(?:-p|--(?:overwrite|hash|to|type=\w+|field-manager=[\w-]+))$/;

function isConfined(command: string, namespace: string): boolean {
  const rest = `${command} `.replace(` -n ${namespace} `, ' ');
  const flags = rest
    .replaceAll("'", '')
    .split(' ')
    .filter((word) => word.startsWith('-'));
  return (
    rest.length < command.length &&
    NAMESPACED_VERBS.test(command) &&
    flags.every((flag) => SAFE_FLAG.test(flag))
  );
}

/**
 * Formats paragraphs beside a label. Only commands are indented further, so that no text can look like a command.
 * @param printed the commands that the output already has. New commands are added.
 */
export function formatParagraphs(
  label: string,
  paragraphs: readonly Paragraph[],
  printed = new Set<string>(),
): string {
  const lines = paragraphs.flatMap((paragraph) => {
    if (typeof paragraph === 'string')
      return wrapLines(paragraph, FLEET_COLUMNS - label.length)
        .map((line) => line.trim())
        .filter(Boolean);
    const { command } = paragraph;
    if (printed.has(command)) return `(the "${command.split(' ', 3).slice(1).join(' ')}" command above)`;
    printed.add(command);
    return `  ${printableLine(command)}`;
  });
  return lines.map((line, index) => `${index === 0 ? label : ' '.repeat(label.length)}${line}\n`).join('');
}
