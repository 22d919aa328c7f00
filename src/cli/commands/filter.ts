import { Option, type Command } from 'commander';
import type { EventLine } from '../../logs/audit-log/event-line.ts';
import type { DecodedText } from '../../logs/audit-log/json-text.ts';
import { MAX_BODY_DEPTH, MAX_FIELD_DEPTH } from '../../logs/audit-log/nesting.ts';
import { COLLECTORS, renderCollectorConfig, type Collector } from '../../logs/collectors/collector-text.ts';
import { compilePolicy } from '../../policy/evaluate.ts';
import type { AuditPolicy } from '../../policy/types.ts';
import { SeenEvents } from '../../logs/simulate/count/duplicates.ts';
import { EmptyResult } from '../../logs/search/empty-result.ts';
import { computeOutcome } from '../../logs/simulate/model/outcome.ts';
import { toRecordedEvent } from '../../logs/simulate/count/read-event.ts';
import { COLUMNS, RequestRows } from '../../logs/search/request-rows.ts';
import { compileSelectors, readRequest, type Selectors } from '../../logs/search/selectors.ts';
import { formatEventLine, applyDecisionToLine } from '../../logs/search/written-event.ts';
import { count, formatRule } from '../../text/format.ts';
import { readEvents } from '../input/log-events.ts';
import { findLogs } from '../input/log-files.ts';
import { collect } from '../input/options.ts';
import { readPolicies } from '../input/policies.ts';
import { addSelectorOptions, checkTimeRange } from '../input/selectors.ts';
import { EXIT, UsageError, type ExitCode, type Finish, type Io } from '../io.ts';
import { formatProblems } from '../output/problems.ts';
import { Table } from '../output/table.ts';
import { printableJson, printableLine } from '../output/terminal.ts';

interface Options extends Selectors {
  filename?: string[];
  for?: Collector;
  output?: 'json' | 'table';
}

interface Query {
  policy: AuditPolicy;
  /** The policy's title. Undefined if `-f` was not given. */
  title: string | undefined;
  selectors: Selectors;
  isTable: boolean;
}

const help = (name: string) => `
Examples:
  $ ${name} filter audit.log --verb delete --resource pods \\
      -o table
  $ ${name} filter audit.log --resource pods/exec --since 2h
  $ tail -f audit.log | ${name} filter --people -o table
  $ ${name} filter audit.log -f policy.yaml
  $ ${name} filter -f policy.yaml --for otel
  $ ${name} filter -f policy.yaml --for fluent-bit > filter.lua

Reads the same logs as simulate, or standard input. An event must match every
selector. Separate alternatives with commas, or repeat the option. "pods" also
matches evictions, and "pods/*" matches all subresources. With --resource,
--name also matches any deletecollection, because its objects are not logged.

The table has one row per request, printed when the response starts. Requests
without a response come last, with the code "-". TIME is the arrival time (UTC).
"bob through alice" means that alice impersonated bob, or that bob used the EKS
role alice. In "A via B", B is the connecting address, and A comes from a header
that a client can forge.

JSON output includes every stage. Unmodified events are copied byte for byte.
Duplicates within the last two million events are dropped. Truncated events are
passed through regardless of the policy, but selectors and the table skip them.
An event is skipped and reported if a field is nested more than ${MAX_FIELD_DEPTH} levels
deep, or a body more than ${MAX_BODY_DEPTH}.
A filter can only remove data. It cannot restore events that the API server did
not record, and the full log remains on the node's disk.
Exit code: 0 success, even without a match, 1 the policy is invalid (nothing is
printed) or part of the log is unreadable, 2 usage error or unusable input.`;

export function addFilter(program: Command, io: Io, finish: Finish): void {
  const command = program
    .command('filter')
    .description('Find who did what in an audit log, or print only what a policy would have recorded.')
    .argument('[logs...]', 'read these audit logs, folders, or - for standard input');
  addSelectorOptions(command)
    .addOption(
      new Option('-o, --output <format>', 'print in this format (default: JSON lines)').choices([
        'json',
        'table',
      ]),
    )
    .option('-f, --filename <path>', 'print only what this policy file (or -) would record', collect)
    .addOption(
      new Option(
        '--for <collector>',
        'print a configuration that applies the policy in a log collector',
      ).choices(COLLECTORS),
    )
    .addHelpText('after', help(io.programName))
    .action(async (paths: string[], options: Options) => finish(await run(paths, options, io)));
}

async function run(
  given: readonly string[],
  { filename, for: collector, output, ...selectors }: Options,
  io: Io,
): Promise<ExitCode> {
  const paths = given.length === 0 && io.isInteractive !== true ? ['-'] : given;
  checkTimeRange(selectors, given);
  const [flag] = output === undefined ? Object.keys(selectors) : ['output'];
  if (collector !== undefined && flag !== undefined)
    throw new UsageError(
      `--for cannot be combined with --${flag}: a collector's filter applies only the policy.`,
    );
  if (collector !== undefined && (filename === undefined || given.length > 0))
    throw new UsageError('--for needs a policy (-f), and takes no log.');
  if (collector === undefined && filename?.includes('-') === true && paths.includes('-'))
    throw new UsageError('standard input can be a policy or a log, not both.');
  const [policy, ...others] = filename === undefined ? [] : await readPolicies(filename, undefined, io);
  if (others.length > 0) throw new UsageError('filter takes one policy.');
  if (policy !== undefined && policy.accepted === undefined) {
    io.err(formatProblems(policy.source, policy.problems));
    return EXIT.problems;
  }
  const all = { rules: [{ level: 'RequestResponse' }] };
  const { accepted = { policy: all }, title } = policy ?? {};
  if (collector === undefined)
    return filterLogs(paths, { policy: accepted.policy, title, selectors, isTable: output === 'table' }, io);
  await write(Buffer.from(renderCollectorConfig(accepted.policy, collector)), io);
  return EXIT.ok;
}

async function filterLogs(
  paths: readonly string[],
  { policy, title, selectors, isTable }: Query,
  io: Io,
): Promise<ExitCode> {
  const decide = compilePolicy(policy);
  const isSelected = compileSelectors(selectors);
  const passesDamaged = !isTable && Object.keys(selectors).length === 0;
  const seen = new SeenEvents();
  const rows = new RequestRows();
  const table = new Table(COLUMNS, 2);
  const emptyResult = new EmptyResult(selectors);
  let printed = 0;
  let repeated = 0;
  let output: Buffer[] = [];
  let [damaged, first, bodyWarning, hasCutOff] = [0, '', '', false];
  const print = (text: string, encoding?: BufferEncoding): void => {
    if (text === '') return;
    output.push(Buffer.from(`${text}\n`, encoding));
    printed++;
  };
  const reader = {
    event: (line: EventLine, place: string): void => {
      const event = toRecordedEvent(line);
      if (event === undefined) {
        reader.damaged(`${place}: the audit event has no stage or no valid level`, [
          formatEventLine(line),
          'utf8',
        ]);
        return;
      }
      if (event.identity && seen.add(event.identity) !== undefined) {
        repeated++;
        return;
      }
      const logged = readRequest(line.event, event);
      if (printed === 0) emptyResult.add(logged);
      if (!isSelected(logged)) return;
      const decision = decide(event.request);
      const written = applyDecisionToLine(line, event, decision);
      if (isTable) {
        if (written !== undefined) rows.add(line.event, logged);
        return;
      }
      print(written ?? '');
      const levelDiffers = title !== undefined && decision.level !== line.event.level;
      if (!levelDiffers || bodyWarning !== '' || event.isTruncated) return;
      const { missingRequestBody = false, missingResponseBody = false } =
        computeOutcome(event, decision) ?? {};
      const { verb, resource } = event.request;
      if (missingRequestBody || missingResponseBody)
        bodyWarning = `The recording policy omits bodies that ${formatRule(decision.rule)} of ${title} records, such as those of ${verb} ${resource}.`;
    },
    damaged: (problem: string, [text, encoding]: DecodedText = ['', 'utf8']): void => {
      if (damaged++ === 0) first = problem;
      hasCutOff ||= text !== '';
      if (passesDamaged) print(text, encoding);
    },
    /** Flushes the output after every chunk, so that events are printed before more input is read. */
    afterLines: async (): Promise<void> => {
      const ready = rows.take();
      if (ready.length > 0) {
        // Later rows can widen the columns, but the header is printed once.
        const text = table.withHeader(ready);
        print(text.slice(printed === 0 ? 0 : text.indexOf('\n') + 1, -1));
      }
      const data = Buffer.concat(output);
      output = [];
      await write(data, io);
      io.outputEnded?.throwIfAborted();
    },
  };
  try {
    const others = await readEvents(await findLogs(paths), reader, io).finally(() => {
      rows.end();
      return reader.afterLines();
    });
    if (others > 0) io.err(`${count(others, 'line')} without an audit event skipped.\n`);
    if (repeated > 0) io.err(`${count(repeated, 'repeated event')} skipped.\n`);
  } catch (error) {
    // The downstream process has closed the pipe, as `head` does.
    if (io.outputEnded?.aborted === true) return EXIT.ok;
    throw error;
  }
  if (printed === 0) io.err(emptyResult.describe());
  if (bodyWarning !== '') io.err(`${printableLine(bodyWarning)}\n`);
  if (damaged === 0) return EXIT.ok;
  const cutOffNote = hasCutOff
    ? ` Truncated events ${passesDamaged ? 'pass unchanged' : 'are skipped'}.`
    : '';
  io.err(`${count(damaged, 'audit event')} could not be read.${cutOffNote} The first: ${first}.\n`);
  return EXIT.problems;
}

/** Escapes the output only on a terminal. Piped output is read by another program, so it must not be altered. */
async function write(data: Buffer, io: Io): Promise<void> {
  if (io.outData === undefined) io.out(printableJson(data.toString()));
  else if (data.length > 0) await io.outData(data);
}
