import { Option, type Command } from 'commander';
import type { RequestChanges } from '../../../analysis/diff/changes.ts';
import { count } from '../../../text/format.ts';
import type { KubernetesVersion } from '../../../policy/kubernetes-version.ts';
import { addConnectionOptions, type ConnectionOptions } from '../../fleet/session.ts';
import {
  addAssumedVersionOption,
  type AssumedVersionOption,
  collect,
  createVersionOption,
  parseNamespace,
} from '../../input/options.ts';
import { type CheckedPolicy, readPolicies } from '../../input/policies.ts';
import { resolveRunningPolicy } from '../../input/running-policy.ts';
import { EXIT, UsageError, type ExitCode, type Finish, type Io } from '../../io.ts';
import { formatProblems } from '../../output/problems.ts';
import { toJson } from '../../output/terminal.ts';
import { compare, comparisonToJson, formatComparison, isLeak, toPolicySide } from './comparison.ts';
import { diffFleet, fleetDiffToJson, formatFleetDiff, isDifferent } from './fleet.ts';

interface Options extends ConnectionOptions, AssumedVersionOption {
  filename?: string[];
  namespace?: string;
  all?: boolean;
  kubernetesVersion?: KubernetesVersion;
  failOn: 'difference' | 'leak';
  output: 'text' | 'json';
}

const help = (name: string) => `
Examples:
  $ ${name} diff old.yaml new.yaml
  $ git show HEAD:policy.yaml | ${name} diff - policy.yaml
  $ ${name} diff -f policies/ --all --fail-on leak
  $ ${name} diff -f policy.yaml -n fleet baseline

Lists the rules that were added, removed, moved or changed, and the requests
that are recorded differently. Leaks come first: requests whose secrets or
tokens are written to the log from now on. Changes without an effect are
ignored, such as the order within a list, or level Request for a read. The old
policy may have errors, if kube-apiserver starts with it. With -f it compares
the policies and ClusterDeployments in files with those of the management
cluster. If spec.auditPolicy changes, it compares the old policy with the new
one. It names the clusters that would start a rollout, and those that could lose
etcd's quorum. The command writes nothing.
Exit code: 0 the policies are equivalent, 1 they differ, or with -f a cluster
would start a rollout or the API server would reject an edit, 2 wrong usage, a
refused new policy, or the management cluster is not readable. With --fail-on
leak, only a leak gives 1.`;

/** `diff`: shows the effect of an edited policy on requests and clusters. */
export function addDiff(program: Command, io: Io, finish: Finish): void {
  addAssumedVersionOption(
    addConnectionOptions(
      program
        .command('diff')
        .description('Compare two policies, or the policies in files with those of the fleet.')
        .argument(
          '[files...]',
          'the old and the new file (one can be - for standard input); with -f: names of policies',
        )
        .option(
          '-f, --filename <path>',
          'compare this file, folder or - with the management cluster; can be repeated',
          collect,
        )
        .addOption(
          new Option(
            '-n, --namespace <name>',
            'read the policies of this namespace (default: the namespace of the context)',
          ).argParser(parseNamespace),
        )
        .option('--all', 'read the policies of all namespaces'),
    ),
  )
    .addOption(
      new Option(
        '--fail-on <change>',
        'exit with 1 for this: any difference, or only a leak of secrets or tokens',
      )
        .choices(['difference', 'leak'])
        .default('difference'),
    )
    .addOption(createVersionOption('check the two files for this version'))
    .addOption(
      new Option('-o, --output <format>', 'print in this format').choices(['text', 'json']).default('text'),
    )
    .addHelpText('after', help(io.programName))
    .action(async (args: string[], options: Options) => {
      finish(
        await (options.filename === undefined
          ? diffFiles(args, options, io)
          : diffAgainstFleet(args, options, io)),
      );
    });
}

async function diffFiles(paths: readonly string[], options: Options, io: Io): Promise<ExitCode> {
  const [before, after] = await readPolicyPair(paths, options, io);
  const old = resolveRunningPolicy(before, io) && toPolicySide(before);
  const now = after.accepted && toPolicySide(after);
  if (old === undefined || now === undefined) return reportInvalid(now ? [] : [after], io);
  const compared = compare(old, now);
  io.out(options.output === 'json' ? toJson(comparisonToJson(compared)) : formatComparison(compared));
  if (options.failOn === 'leak') return checkLeaks([compared.diff.requests]);
  return compared.diff.isSame ? EXIT.ok : EXIT.problems;
}

/** @throws UsageError if no leak was found, but one may be among the requests that were not compared */
function checkLeaks(compared: readonly RequestChanges[]): ExitCode {
  if (compared.some(({ changes }) => changes.some(isLeak))) return EXIT.problems;
  if (compared.every(({ undecided }) => undecided.length === 0)) return EXIT.ok;
  throw new UsageError(
    '--fail-on leak: the policies are too large to rule out a leak. Check the new one with lint.',
  );
}

async function readPolicyPair(
  paths: readonly string[],
  { all, namespace, kubernetesVersion }: Options,
  io: Io,
): Promise<[CheckedPolicy, CheckedPolicy]> {
  const [before, after] = paths;
  if (all === true || namespace !== undefined) {
    throw new UsageError(
      `${all === true ? '--all' : '-n'} needs -f, because it selects policies of the management cluster.`,
    );
  }
  if (before === undefined || after === undefined || paths.length > 2) {
    throw new UsageError(
      `diff needs two files, the old and the new one (${count(paths.length, 'is', 'are')} given). Use -f to compare with the management cluster.`,
    );
  }
  if (before === '-' && after === '-')
    throw new UsageError('both policies are -. Specify a file for one of them.');
  return [
    await readSinglePolicy(before, kubernetesVersion, io),
    await readSinglePolicy(after, kubernetesVersion, io),
  ];
}

async function readSinglePolicy(
  path: string,
  version: KubernetesVersion | undefined,
  io: Io,
): Promise<CheckedPolicy> {
  const [policy, ...more] = await readPolicies([path], version, io);
  if (policy === undefined || more.length > 0) {
    throw new UsageError(`${path}: has ${more.length + 1} policies. Specify a file with one policy.`);
  }
  return policy;
}

async function diffAgainstFleet(names: readonly string[], options: Options, io: Io): Promise<ExitCode> {
  const { filename = [], kubernetesVersion } = options;
  if (kubernetesVersion !== undefined)
    throw new UsageError('-f uses the version of each cluster. Remove --kubernetes-version.');
  const diff = await diffFleet({ ...options, filename, names }, io);
  if (diff.invalid.length > 0)
    return reportInvalid(
      diff.invalid.map(({ checked }) => checked),
      io,
    );
  io.out(options.output === 'json' ? toJson(fleetDiffToJson(diff)) : formatFleetDiff(diff));
  if (options.failOn === 'leak')
    return checkLeaks([...diff.policies, ...diff.references].map(({ requests }) => requests));
  return isDifferent(diff) ? EXIT.problems : EXIT.ok;
}

function reportInvalid(invalid: readonly CheckedPolicy[], io: Io): ExitCode {
  for (const { source, problems } of invalid) io.err(formatProblems(source, problems));
  return EXIT.usage;
}
