import { Option, type Command } from 'commander';
import type { EventLine } from '../../audit-log/event-line.ts';
import type { Decoded } from '../../audit-log/json-text.ts';
import { COLLECTORS, collectorText, type Collector } from '../../collectors/collector-text.ts';
import { compilePolicy } from '../../policy/evaluate.ts';
import type { AuditPolicy } from '../../policy/types.ts';
import { SeenEvents } from '../../simulate/duplicates.ts';
import { outcomeOf } from '../../simulate/outcome.ts';
import { recordedEventOf } from '../../simulate/read-event.ts';
import { textOf, writtenLine } from '../../simulate/written-event.ts';
import { count, ruleText } from '../../text/format.ts';
import { readEvents } from '../input/log-events.ts';
import { findLogs } from '../input/log-files.ts';
import { collect } from '../input/options.ts';
import { readPolicies } from '../input/policies.ts';
import { EXIT, UsageError, type ExitCode, type Finish, type Io } from '../io.ts';
import { formatProblems } from '../output/problems.ts';
import { printableJson, printableLine } from '../output/terminal.ts';

interface Options {
  filename?: string[];
  for?: Collector;
}

const help = (name: string) => `
Examples:
  $ ${name} filter audit.log | jq -r 'select(.verb == "delete") |
      "\\(.impersonatedUser // .user | .username) \\(.requestURI)"'
  $ kubectl logs -f -n kube-system kube-apiserver-cp-0 |
      ${name} filter -f policy.yaml
  $ ${name} filter -f policy.yaml --for otel
  $ ${name} filter -f policy.yaml --for fluent-bit > filter.lua

Reads the same logs as simulate, or standard input. Events that need no change
keep their bytes. An event that is among the last two million is not repeated.
A filter only removes: events that the API server did not record are missing,
and the full log stays on the node's disk.
Events that are cut off pass unchanged, whatever the policy says. jq stops
there, and jq -R 'fromjson? | …' goes on.
Exit code: 0 success, 1 the policy is refused (nothing is printed) or a part of
the log is unreadable, 2 wrong usage or unusable input.`;

/** `filter`: prints the events of a log, or those that a policy would have recorded. */
export function addFilter(program: Command, io: Io, finish: Finish): void {
  program
    .command('filter')
    .description('Print the events of an audit log as JSON lines, or only what a policy would have recorded.')
    .argument('[logs...]', 'read these audit logs, folders, or - for standard input')
    .option('-f, --filename <path>', 'print only what the policy in this file, or in -, records', collect)
    .addOption(
      new Option('--for <collector>', 'print a configuration that does this in a log collector').choices(
        COLLECTORS,
      ),
    )
    .addHelpText('after', help(io.programName))
    .action(async (paths: string[], options: Options) => finish(await run(paths, options, io)));
}

async function run(
  given: readonly string[],
  { filename, for: collector }: Options,
  io: Io,
): Promise<ExitCode> {
  const paths = given.length === 0 && io.isInteractive !== true ? ['-'] : given;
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
  if (collector === undefined) return filterLogs(paths, accepted.policy, title, io);
  await write(Buffer.from(collectorText(accepted.policy, collector)), io);
  return EXIT.ok;
}

/** @param title of the policy; undefined for one that wants all there is */
async function filterLogs(
  paths: readonly string[],
  policy: AuditPolicy,
  title: string | undefined,
  io: Io,
): Promise<ExitCode> {
  const decide = compilePolicy(policy);
  const seen = new SeenEvents();
  let repeated = 0;
  let output: Buffer[] = [];
  let [damaged, first, lacking] = [0, '', ''];
  const print = (text: string, encoding?: BufferEncoding): void => {
    if (text !== '') output.push(Buffer.from(`${text}\n`, encoding));
  };
  const reader = {
    event: (line: EventLine, place: string): void => {
      const event = recordedEventOf(line);
      if (event === undefined) {
        reader.damaged(`${place}: the audit event has no stage, or no level of Kubernetes`, [
          textOf(line),
          'utf8',
        ]);
        return;
      }
      if (event.identity && seen.add(event.identity) !== undefined) {
        repeated++;
        return;
      }
      const decision = decide(event.request);
      print(writtenLine(line, event, decision) ?? '');
      const isLess = title !== undefined && decision.level !== line.event.level;
      if (!isLess || lacking !== '' || event.isTruncated) return;
      const { lacksRequestBody = false, lacksResponseBody = false } = outcomeOf(event, decision) ?? {};
      const { verb, resource } = event.request;
      if (lacksRequestBody || lacksResponseBody)
        lacking = `The recording policy lacks bodies that ${ruleText(decision.rule)} of ${title} wants, such as those of ${verb} ${resource}.`;
    },
    damaged: (problem: string, [text, encoding]: Decoded = ['', 'utf8']): void => {
      if (damaged++ === 0) first = problem;
      print(text, encoding);
    },
    /** An event comes out before the next one comes in. */
    afterLines: async (): Promise<void> => {
      const data = Buffer.concat(output);
      output = [];
      await write(data, io);
      io.outputEnded?.throwIfAborted();
    },
  };
  try {
    const others = await readEvents(await findLogs(paths), reader, io).finally(reader.afterLines);
    if (others > 0) io.err(`${count(others, 'line')} without an audit event skipped.\n`);
    if (repeated > 0) io.err(`${count(repeated, 'repeated event')} skipped.\n`);
  } catch (error) {
    // The reader has seen enough.
    if (io.outputEnded?.aborted === true) return EXIT.ok;
    throw error;
  }
  if (lacking !== '') io.err(`${printableLine(lacking)}\n`);
  if (damaged === 0) return EXIT.ok;
  io.err(
    `${count(damaged, 'audit event')} could not be read. Cut-off events pass unchanged. The first: ${first}.\n`,
  );
  return EXIT.problems;
}

/** Escapes on a terminal only, because names are data. */
async function write(data: Buffer, io: Io): Promise<void> {
  if (io.outData === undefined) io.out(printableJson(data.toString()));
  else if (data.length > 0) await io.outData(data);
}
