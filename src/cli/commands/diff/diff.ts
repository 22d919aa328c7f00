import { Option, type Command } from 'commander';
import { count } from '../../../text/format.ts';
import type { KubernetesVersion } from '../../../policy/kubernetes-version.ts';
import { addConnectionOptions, type ConnectionOptions } from '../../fleet/read/session.ts';
import {
  addAssumedVersionOption,
  createOutputOption,
  type AssumedVersionOption,
  collect,
  createVersionOption,
  parseNamespace,
} from '../../input/options.ts';
import type { CheckedPolicy } from '../../input/policies.ts';
import { readSinglePolicy } from '../../input/read-policies.ts';
import { resolveRunningPolicy } from '../../input/running-policy.ts';
import { EXIT, UsageError, type ExitCode, type Finish, type Io } from '../../io.ts';
import { formatProblems } from '../../output/problems.ts';
import { toJson } from '../../output/terminal.ts';
import { compare, comparisonToJson, formatComparison, toComparedPolicy } from './comparison.ts';
import { diffFleet } from './fleet.ts';
import { fleetDiffToJson, formatFleetDiff } from './fleet-output.ts';
import {
  checkComparison,
  checkForecast,
  createFailOnOption,
  requireOfflineCauses,
  type FailureCause,
} from './gate.ts';

interface Options extends ConnectionOptions, AssumedVersionOption {
  filename?: string[];
  kustomize?: string;
  namespace?: string;
  all?: boolean;
  allNamespaces?: boolean;
  kubernetesVersion?: KubernetesVersion;
  failOn?: FailureCause[];
  output: 'text' | 'json';
}

const DEFAULT_CAUSES: readonly FailureCause[] = ['difference'];

const help = (name: string) => `
Examples:
  $ ${name} diff old.yaml new.yaml
  $ git show HEAD:policy.yaml | ${name} diff - policy.yaml
  $ ${name} diff -f policies/ --all --fail-on leak
  $ ${name} diff -f policy.yaml -n fleet baseline
  $ ${name} diff -k audit --fail-on denial,stall,untested

Lists the rules that were added, removed, moved or changed, and the requests
that are recorded differently. The worst consequences come first: the policy
records nothing, leaks secrets or tokens to the log, or drops security-relevant
requests, whether or not that is accepted. Changes that have no effect
are ignored, such as reordering a list or using level Request for a read. The
old policy may be invalid, as long as kube-apiserver would start with it.
With -f, compares the policies and ClusterDeployments in the files with those in
the management cluster. If a reference changes, the old and new policies
are compared. The output lists the clusters that would be updated, wave by wave,
with soak times, the next maintenance window, any consent that is needed, and
the risk to etcd's quorum. With waves, it says whether the revision has
passed there, will be tested first, or would stall. It cannot know how long an
update takes, or which cluster becomes the canary. An annotation that a file
omits is removed if an earlier apply set it. The operator's settings, including
the assumed version, come from its Deployment if you can read it. The command is
read-only. It also shows a changed soak time, canary wave or wave, and warns
about a missing namespace. Use -k for files that kustomize builds. -k also names
the clusters that use the folder's policy but are missing from the folder.
Each file, and the output of kustomize, may have 32 MiB.
Exit code: 0 the policies are equivalent, 1 they differ, or with -f a cluster
would be updated or the API server would reject an edit, 2 usage error, an
invalid new policy, or the management cluster cannot be read. With --fail-on,
only the listed results give 1. A leak records secrets or tokens. denial, stall
and untested need -f or -k, and give 2 if the forecast is incomplete.`;

export function addDiff(program: Command, io: Io, finish: Finish): void {
  addAssumedVersionOption(
    addConnectionOptions(
      program
        .command('diff')
        .description('Compare two policies, or compare policy files with the fleet.')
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
          new Option('-k, --kustomize <folder>', 'like -f, with the output of kubectl kustomize').conflicts(
            'filename',
          ),
        )
        .option(
          '-n, --namespace <name>',
          'compare policies in this namespace (default: the namespace in the file, then that of the context)',
          parseNamespace,
        )
        .option('--all', 'compare policies in all namespaces')
        .addOption(new Option('-A, --all-namespaces', 'the same as --all').implies({ all: true })),
    ),
  )
    .addOption(createFailOnOption())
    .addOption(createVersionOption('check the two files for this version'))
    .addOption(createOutputOption())
    .addHelpText('after', help(io.programName))
    .action(async (args: string[], options: Options) => {
      finish(
        await ((options.filename ?? options.kustomize) === undefined
          ? diffFiles(args, options, io)
          : diffAgainstFleet(args, options, io)),
      );
    });
}

async function diffFiles(paths: readonly string[], options: Options, io: Io): Promise<ExitCode> {
  const { failOn = DEFAULT_CAUSES } = options;
  requireOfflineCauses(failOn);
  const [before, after] = await readPolicyPair(paths, options, io);
  const old = resolveRunningPolicy(before, io) && toComparedPolicy(before);
  const now = after.accepted && toComparedPolicy(after);
  if (old === undefined || now === undefined) return reportProblems(now ? [] : [after], io);
  const compared = compare(old, now);
  io.out(
    options.output === 'json'
      ? toJson(comparisonToJson(compared))
      : formatComparison(compared, { width: Infinity }),
  );
  return checkComparison(failOn, !compared.diff.isSame, [compared.diff.requests]);
}

async function readPolicyPair(
  paths: readonly string[],
  { all, allNamespaces, namespace, kubernetesVersion }: Options,
  io: Io,
): Promise<[CheckedPolicy, CheckedPolicy]> {
  const [before, after] = paths;
  if (all === true || namespace !== undefined) {
    throw new UsageError(
      `${allNamespaces === true ? '-A' : all === true ? '--all' : '-n'} needs -f, because it selects policies of the management cluster.`,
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
    await readSinglePolicy([before], kubernetesVersion, io),
    await readSinglePolicy([after], kubernetesVersion, io),
  ];
}

async function diffAgainstFleet(names: readonly string[], options: Options, io: Io): Promise<ExitCode> {
  const { filename = [], kubernetesVersion } = options;
  if (kubernetesVersion !== undefined)
    throw new UsageError('-f uses the version of each cluster. Remove --kubernetes-version.');
  const diff = await diffFleet({ ...options, filename, names }, io);
  const invalid = diff.invalid.map(({ checked }) => checked);
  if (invalid.length > 0) return reportProblems(invalid, io);
  io.out(options.output === 'json' ? toJson(fleetDiffToJson(diff)) : formatFleetDiff(diff));
  return checkForecast(options.failOn ?? DEFAULT_CAUSES, diff, io);
}

function reportProblems(invalid: readonly CheckedPolicy[], io: Io): ExitCode {
  // Without a line, only the policy's name tells where a problem is. All copies of a base then have the same text.
  const texts = invalid.map(({ problems, source, title, ...policy }) =>
    formatProblems(source.isBuilt ? { ...source, name: title } : source, problems, policy),
  );
  for (const text of new Set(texts)) io.err(text);
  return EXIT.usage;
}
