import { join } from 'node:path';
import type { Simulation } from '../../../src/logs/simulate/model/result.ts';
import { run, TestFolder, type RunResult } from '../../unit/cli/run.ts';
import { LINES } from './events.ts';
import type { Lines, Shape } from './shape.ts';
import { SHAPES } from './shapes.ts';
import { joinLines, parse, toPlainJson } from './text.ts';

/** Compares the results for each log shape with the results for the plain log. README.md explains the verdicts. */
const EXAMPLES = join(import.meta.dirname, '../../../examples');
const POLICY = join(EXAMPLES, 'policies/kubernetes-docs-example.yaml');
const RECORDER = join(EXAMPLES, 'recording/bodies.yaml');

type Verdict = 'read' | 'named' | 'refused' | 'wrong';

export interface Scored {
  verdict: Verdict;
  isRight: boolean;
  /** Explains what is missing. Empty if the verdict is correct. */
  why: string;
}

/** The results that a command extracts from a log, keyed by name. */
type Findings = Readonly<Record<string, unknown>>;

interface Command {
  args: readonly string[];
  /** Returns undefined if the output has no findings. */
  findings: (ended: RunResult, shape: Shape) => Findings | undefined;
  /** Returns the number of events in a finding. */
  count: (findings: Findings) => number;
}

const SIMULATE: Command = {
  args: ['simulate', '-f', POLICY, '--recorded-with', RECORDER, '-o', 'json'],
  findings({ code, out }, { hasSizes, damaged }) {
    const simulation = tryParse(out) as Simulation | undefined;
    if (simulation === undefined) return undefined;
    const { log, policies } = simulation;
    const users = policies.flatMap(({ rules }) => rules).flatMap(({ topUsers }) => topUsers);
    return {
      events: log.recorded.events,
      ...(hasSizes === false ? {} : { bytes: log.recorded.bytes, written: policies[0]?.written }),
      users: users.map(({ name, events }) => `${name} ${events}`).sort(),
      levels: log.levels,
      stages: log.stages,
      time: [log.fromMs, log.toMs],
      truncated: log.truncated,
      // Log lines from other programs must not count as problems or affect the exit code.
      ...(damaged === undefined ? { problems: log.problems.count, 'exit code': code } : {}),
    };
  },
  count: ({ events }) => events as number,
};

const EXPLAIN: Command = {
  args: ['explain', '-f', POLICY, '-o', 'json', '--event'],
  findings({ out }) {
    const explained = tryParse(out) as { requests: { request: unknown }[] } | undefined;
    return explained && { requests: explained.requests.map(({ request }) => JSON.stringify(request)).sort() };
  },
  count: ({ requests }) => (requests as unknown[]).length,
};

const FILTER: Command = {
  args: ['filter'],
  findings({ out }, { hasSizes, spelling }) {
    // Damaged events are passed through unchanged, even when they are wrapped in a record.
    const lines = out.split('\n').filter((line) => Object.hasOwn(tryParse(line) ?? {}, 'verb'));
    const normalizeLine = (line: string): string => {
      if (hasSizes !== false) return spelling === undefined ? line : toPlainJson(line);
      const { auditID, stage, verb, requestURI } = parse(line);
      return JSON.stringify([auditID, stage, verb, requestURI]);
    };
    return lines.length === 0 ? undefined : { lines: lines.map(normalizeLine).sort() };
  },
  count: ({ lines }) => (lines as unknown[]).length,
};

export function scoreFilter(shape: Shape): Promise<Scored> {
  return score(FILTER, shape);
}

export function scoreSimulate(shape: Shape): Promise<Scored> {
  return score(SIMULATE, shape);
}

export function scoreExplain(shape: Shape): Promise<Scored> {
  return score(EXPLAIN, shape);
}

/** Whether the shape consists of a single file. `explain` cannot read directories. */
export function isOneFile(shape: Shape): boolean {
  return Object.keys(shape.files(LINES)).length === 1;
}

async function score(command: Command, shape: Shape): Promise<Scored> {
  const folder = new TestFolder();
  try {
    const files = Object.entries(shape.files(LINES));
    const paths = files.map(([name, content]) => folder.write(`shape/${name}`, content));
    const [path = ''] = paths.length === 1 ? paths : [join(folder.path, 'shape')];
    const ended = await run([...command.args, path]);
    const messages = paths.reduce((text, one) => text.replaceAll(one, '…'), collectMessages(ended));
    const expected = await Promise.all(
      buildPlainLogs(shape).map((log) => getPlainFindings(command, shape, log)),
    );
    return chooseVerdict(command, shape, {
      found: command.findings(ended, shape),
      expected,
      messages,
      ended,
    });
  } catch (error) {
    return { verdict: 'wrong', isRight: false, why: `the program fails: ${String(error)}` };
  } finally {
    folder.remove();
  }
}

interface Observation {
  found: Findings | undefined;
  /** The acceptable results. Only the first has all events; the others omit damaged events or use a different JSON encoding. */
  expected: readonly Findings[];
  messages: string;
  ended: RunResult;
}

function chooseVerdict(
  command: Command,
  shape: Shape,
  { found, expected, messages, ended }: Observation,
): Scored {
  const differences = expected.map((one) =>
    found === undefined ? ['nothing found'] : listDifferences(found, one),
  );
  const [first] = expected;
  const lost = found && first ? command.count(first) - command.count(found) : 0;
  const isReported = countReports(ended) >= Math.max(1, lost);
  if (differences.some((one) => one.length === 0) && (lost === 0 || isReported))
    return { verdict: 'read', isRight: true, why: '' };
  if (shape.names?.every((name) => name.test(messages))) return { verdict: 'named', isRight: true, why: '' };
  const verdict = found === undefined || isReported ? 'refused' : 'wrong';
  const why = [...(differences[0] ?? []), messages.split('\n')[0] ?? ''].filter(Boolean).join('; ');
  return { verdict, isRight: false, why };
}

/** Returns the number of problems that a command reports. A problem that is reported only on stderr covers all damaged events. */
function countReports({ out, err }: RunResult): number {
  const simulation = tryParse(out) as Partial<Simulation> | undefined;
  return simulation?.log?.problems.count ?? (err === '' ? 0 : Infinity);
}

function listDifferences(found: Findings, expected: Findings): string[] {
  return Object.keys(expected)
    .map((name) => ({ name, is: JSON.stringify(found[name]), should: JSON.stringify(expected[name]) }))
    .filter(({ is, should }) => is !== should)
    .map(({ name, is, should }) => `${name} ${is} instead of ${should}`);
}

/** Returns the messages on standard error and those within the JSON output. */
function collectMessages({ out, err }: RunResult): string {
  return [err, ...[...out.matchAll(/"message": "(.*)"/g)].map(([, message]) => message)].join('\n').trim();
}

function tryParse(out: string): unknown {
  try {
    return JSON.parse(out);
  } catch {
    return undefined;
  }
}

/** Returns the plain logs that are acceptable for a shape. The first contains every event as kube-apiserver wrote it. */
function buildPlainLogs({ holds = (lines) => lines, spelling, damaged = [] }: Shape): Lines[] {
  const held = holds(LINES);
  if (held.length === 0) return [];
  const missing = damaged.reduce<number[][]>(
    (sets, one) => [...sets, ...sets.map((set) => [...set, one])],
    [[]],
  );
  return [
    ...missing.map((set) => held.filter((_, index) => !set.includes(index))),
    ...(spelling ? [held.map(spelling), held.map(toPlainJson)] : []),
  ];
}

const plainFindings = new Map<string, Promise<Findings>>();

function getPlainFindings(command: Command, shape: Shape, log: Lines): Promise<Findings> {
  const text = joinLines(log);
  const key = JSON.stringify([
    command.args[0],
    shape.hasSizes,
    shape.spelling === undefined,
    shape.damaged === undefined,
    text,
  ]);
  const known = plainFindings.get(key);
  if (known !== undefined) return known;
  const findings = runOnPlainLog(command, shape, text);
  plainFindings.set(key, findings);
  return findings;
}

async function runOnPlainLog(command: Command, shape: Shape, text: string): Promise<Findings> {
  const folder = new TestFolder();
  try {
    const ended = await run([...command.args, folder.write('plain.log', text)]);
    const findings = command.findings(ended, shape);
    if (findings === undefined) throw new Error(`a plain log is not read: ${ended.err}`);
    return findings;
  } finally {
    folder.remove();
  }
}

async function main(words: readonly string[]): Promise<void> {
  const shapes = SHAPES.filter(({ name }) => words.every((word) => name.includes(word)));
  for (const [title, scoreOne, some] of [
    ['simulate', scoreSimulate, shapes],
    ['filter', scoreFilter, shapes],
    ['explain --event', scoreExplain, shapes.filter(isOneFile)],
  ] as const) {
    const counts: Record<Verdict, number> = { read: 0, named: 0, refused: 0, wrong: 0 };
    for (const shape of some) {
      const { verdict, isRight, why } = await scoreOne(shape);
      counts[verdict]++;
      if (!isRight) console.log(`${verdict.padEnd(7)} ${shape.name}: ${why.slice(0, 300)}`);
    }
    const { read, named, refused, wrong } = counts;
    console.log(
      `${title}: ${some.length} shapes: ${read} read, ${named} named, ${refused} refused, ${wrong} wrong in silence`,
    );
  }
}

if (process.argv[1] === import.meta.filename) await main(process.argv.slice(2));
