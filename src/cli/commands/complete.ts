import type { Command, Option } from 'commander';
import { listStandardMinimums } from '../../analysis/minimum/standards.ts';
import { PRESETS } from '../../analysis/presets/all.ts';
import { CLUSTER_AUDIT_POLICIES, CLUSTER_DEPLOYMENTS } from '../../api/kinds.ts';
import { listAll } from '../../framework/kube/list-all.ts';
import { readObjectMeta } from '../../operator/plan/objects/object-meta.ts';
import { resolveNamespace, withSession, type ScopeOptions } from '../fleet/read/session.ts';
import type { Io } from '../io.ts';
import { GUIDES } from './docs.ts';
import { KINDS } from './get.ts';

/* Cobra completion directives, as used by kubectl. They turn file name completion on or off. */
const COMPLETE_FILES = ':0';
const NO_FILES = ':4';

/** Keep the timeout short, because the shell appears to hang while it waits for completions. */
const MAX_WAIT_MS = 2000;

interface Completion {
  word: string;
  description?: string;
}

/** The argument completions for commands that do not take file names. */
const ARGUMENTS: ReadonlyMap<string, readonly Completion[]> = new Map([
  [
    'generate',
    [...PRESETS, ...listStandardMinimums()].map(({ name, summary }) => ({
      word: name,
      description: summary,
    })),
  ],
  ['docs', Object.entries(GUIDES).map(([word, description]) => ({ word, description }))],
]);

/**
 * Implements kubectl's plugin completion protocol (`kubectl_complete-NAME`). Returns one completion per line, each followed by a tab and
 * its description, and then a directive.
 * @param words the arguments after the program name; the last may be incomplete or empty
 */
export async function complete(program: Command, words: readonly string[], io: Io): Promise<string> {
  const current = words.at(-1) ?? '';
  const before = words.slice(0, -1);
  const command = program.commands.find(
    (subcommand) => subcommand.name() === before.find((word) => !word.startsWith('-')),
  );
  if (command === undefined)
    return formatCompletions(current, current.startsWith('-') ? [] : listCommands(program), NO_FILES);
  if (before.includes('--')) return formatCompletions(current, [], NO_FILES);
  const [flag = '', value] = current.split('=', 2);
  const pending = findOption(command, value === undefined ? before.at(-1) : flag);
  const isFile = /[<[](?:file|path|folder)[>\]]/.test(pending?.flags ?? '');
  const isOptionalFile = isFile && !current.startsWith('-');
  if (pending !== undefined && (pending.required || isOptionalFile || value !== undefined)) {
    const choices = (pending.argChoices ?? []).map((choice) => ({
      word: value === undefined ? choice : `${flag}=${choice}`,
    }));
    return formatCompletions(current, choices, isFile ? COMPLETE_FILES : NO_FILES);
  }
  if (current.startsWith('-')) return formatCompletions(current, listOptions(command), NO_FILES);
  const known =
    command.name() === 'get' || findArgumentKind(command) !== undefined
      ? await listObjectNames(command, before, io)
      : ARGUMENTS.get(command.name());
  return formatCompletions(
    current,
    known ?? [],
    known === undefined && command.registeredArguments.length > 0 ? COMPLETE_FILES : NO_FILES,
  );
}

/** Returns the kind of the objects that a command takes as arguments, such as `<policy>` or `[clusters...]`. */
function findArgumentKind(command: Command): 'policies' | 'clusters' | undefined {
  return KINDS[command.registeredArguments[0]?.name() ?? ''];
}

/** Lists the selected clusters or policies. Errors are ignored so that they do not garble the command line. */
async function listObjectNames(command: Command, words: readonly string[], io: Io): Promise<Completion[]> {
  try {
    const { operands } = command.configureOutput({ writeErr: () => undefined }).parseOptions([...words]);
    const kind = command.name() === 'get' ? KINDS[operands[1] ?? ''] : findArgumentKind(command);
    if (kind === undefined) return [{ word: 'policies' }, { word: 'clusters' }];
    if (operands.length > 1 && command.registeredArguments.at(-1)?.variadic !== true) return [];
    const options = command.opts<ScopeOptions>();
    const names = await withSession(options, io, (session) =>
      listAll(
        session.client,
        kind === 'policies' ? CLUSTER_AUDIT_POLICIES : CLUSTER_DEPLOYMENTS,
        { namespace: resolveNamespace(options, session), labelSelector: options.selector },
        (raw) => readObjectMeta(raw).name,
        { signal: AbortSignal.timeout(MAX_WAIT_MS) },
      ),
    );
    return [...new Set(names)].map((word) => ({ word }));
  } catch {
    return [];
  }
}

function formatCompletions(current: string, words: readonly Completion[], directive: string): string {
  const lines = words
    .filter(({ word }) => word.startsWith(current))
    .map(({ word, description }) => (description === undefined ? word : `${word}\t${description}`));
  return [...lines, directive].map((line) => `${line}\n`).join('');
}

function listCommands(program: Command): Completion[] {
  return program.commands.map((command) => ({ word: command.name(), description: command.description() }));
}

function listOptions(command: Command): Completion[] {
  const own = command.options.filter(({ hidden }) => !hidden);
  return [
    ...own.map(({ long, description }) => ({ word: long ?? '', description })),
    { word: '--help', description: 'display help for command' },
  ];
}

function findOption(command: Command, flag: string | undefined): Option | undefined {
  return command.options.find(({ long, short }) => flag !== undefined && [long, short].includes(flag));
}
