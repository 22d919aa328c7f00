import { Option, type Command } from 'commander';
import { MAX_BODY_DEPTH, MAX_FIELD_DEPTH } from '../../../logs/audit-log/nesting.ts';
import {
  COLLECTORS,
  renderCollectorConfig,
  type Collector,
} from '../../../logs/collectors/collector-text.ts';
import { formatFlag, type Selectors } from '../../../logs/search/selectors.ts';
import { findLogs } from '../../input/log-files.ts';
import { collect } from '../../input/options.ts';
import { readPolicies } from '../../input/read-policies.ts';
import { addSelectorOptions, checkTimeRange } from '../../input/selectors.ts';
import { EXIT, UsageError, type ExitCode, type Finish, type Io } from '../../io.ts';
import { formatProblems } from '../../output/problems.ts';
import { write } from './output.ts';
import { searchLogs } from './search-logs.ts';

interface Options extends Selectors {
  filename?: string[];
  for?: Collector;
  output?: 'json' | 'table' | 'wide';
  related?: boolean;
  keepEnv?: boolean;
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
selector. Separate alternatives with commas, or repeat the option. In --user,
--exclude-user, --user-agent, --cluster and --name, "*" stands for any text.
"pods" also matches evictions, and "pods/*" matches all subresources. With
--resource, --name also matches any deletecollection, because its objects are
not logged. --user-agent and --cluster ignore letter case.

Related requests could have read or changed a selected object: lists and watches
that may include it, its subresources, the deletion of its namespace or CRD, and
its creation under a generated name. So could a shell or watch that was open at
--since. "pods/exec" is related to attach and debug, as "get" or "create".
Without --related, the table omits related rows that a controller repeats.

The table has one row per request. Several files are sorted by TIME, the arrival
time (UTC). With one file or standard input, a row is printed when the response
starts, and requests without a response come last, with the code "-".
"bob through alice" means that alice impersonated bob, or that bob used the EKS
role alice. In "A via B", B is the connecting address, and A comes from a header
that a client can forge. -o wide adds the user agent, and the cluster or file.

JSON has every stage, in the log's order. Unmodified events are copied exactly.
A failed write loses its error message if that can quote a Secret or a token.
Duplicates within the last two million matches are dropped. With a selector, a
policy or the table, a truncated event is read without its bodies.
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
    .option('--related', 'include related requests (default for the table)')
    .option('--no-related', 'select only exact matches (default for JSON)')
    .addOption(
      new Option('-o, --output <format>', 'print in this format (default: JSON lines)').choices([
        'json',
        'table',
        'wide',
      ]),
    )
    .option('-f, --filename <path>', 'print only what this policy file (or -) would record', collect)
    .addOption(
      new Option(
        '--for <collector>',
        'print a configuration that applies the policy in a log collector',
      ).choices(COLLECTORS),
    )
    .option('--keep-env', 'with --for: do not blank the values of env, or passwords in commands and queries')
    .addHelpText('after', help(io.programName))
    .action(async (paths: string[], options: Options) => finish(await run(paths, options, io)));
}

async function run(
  given: readonly string[],
  { filename, for: collector, keepEnv = false, output, related, ...selectors }: Options,
  io: Io,
): Promise<ExitCode> {
  const paths = given.length === 0 && io.isInteractive !== true ? ['-'] : given;
  checkTimeRange(selectors, given);
  const [flag] = Object.keys({
    ...(output && { output }),
    ...(related !== undefined && { related }),
    ...selectors,
  });
  if (collector !== undefined && flag !== undefined)
    throw new UsageError(
      `--for cannot be combined with ${formatFlag(flag)}: a collector's filter applies only the policy.`,
    );
  if (collector !== undefined && (filename === undefined || given.length > 0))
    throw new UsageError('--for needs a policy (-f), and takes no log.');
  if (collector === undefined && filename?.includes('-') === true && paths.includes('-'))
    throw new UsageError('standard input can be a policy or a log, not both.');
  const [policy, ...others] = filename === undefined ? [] : await readPolicies(filename, undefined, io);
  if (others.length > 0) throw new UsageError('filter takes one policy.');
  if (policy !== undefined && policy.accepted === undefined) {
    io.err(formatProblems(policy.source, policy.problems, policy));
    return EXIT.problems;
  }
  const all = { rules: [{ level: 'RequestResponse' }] };
  const { accepted = { policy: all }, title } = policy ?? {};
  if (collector === undefined)
    return searchLogs(
      await findLogs(paths),
      {
        policy: accepted.policy,
        title,
        selectors,
        related,
        isTable: output === 'table' || output === 'wide',
        isWide: output === 'wide',
      },
      io,
    );
  await write(Buffer.from(renderCollectorConfig(accepted.policy, collector, keepEnv)), io);
  return EXIT.ok;
}
