import { Command, InvalidArgumentError, Option } from 'commander';

/** Parts that are measured for each fleet size: the first delivery, and the rollout of one edit. */
const FLEET_PARTS = ['delivery', 'edit'] as const;
/**
 * Parts that can be measured on their own. Besides the fleet parts, these are startup time, reading audit logs, the webhook with a
 * minimum, injection's admission policies, `enrol`, `ship`, commands for a namespace per cluster, and commands for many files.
 */
const ONLY_PARTS = [
  ...FLEET_PARTS,
  'start',
  'simulate',
  'search',
  'minimum',
  'admission',
  'enrol',
  'diff',
  'ship',
  'copies',
  'files',
] as const;
export type OnlyPart = (typeof ONLY_PARTS)[number];

/** The delivery paths on which an edit is measured. */
const TARGETS = ['HelmRelease', 'ClusterClass', 'injection'] as const;
export type Target = (typeof TARGETS)[number];

export interface BenchOptions {
  /** Number of ClusterDeployments in each of the three fleets. */
  clusters: number;
  /** Number of ClusterAuditPolicies that the clusters of each fleet share. */
  policies: number;
  /** Number of references that are changed one after the other, to measure the latency of a change. */
  changes: number;
  /** The length of the idle period, during which nothing should be written. */
  quietSeconds: number;
  /** How long to wait after seeding for the machine to become quiet. */
  waitMinutes: number;
  /** How many times each command is run to measure its startup time. */
  startRuns: number;
  /** True if the edit also makes the first wave the policy's canary wave. */
  canaryWave?: boolean;
  /** Folder for a CPU profile of the operator. */
  cpuProf?: string;
}

/** Which parts to run, and where to write the results. */
export interface CommandOptions {
  bench: Omit<BenchOptions, 'clusters'>;
  /** Fleet sizes, in the order in which they are run. */
  sizes: readonly number[];
  targets: readonly Target[];
  /** The only part to measure. */
  only?: OnlyPart;
  /** JSON file for all results. */
  json?: string;
}

interface Flags extends BenchOptions {
  series?: number[];
  path?: Target;
  json?: string;
  only?: OnlyPart;
}

/** Parses the command-line arguments. For `--help` and usage errors, commander prints a message and exits the process. */
export function parseOptions(args: readonly string[]): CommandOptions {
  const command = new Command('bench')
    .description('Measures the operator against a real API server and beside the floor: see bench/README.md.')
    .option('--clusters <count>', 'ClusterDeployments in each fleet', count(1), 1000)
    .option('--policies <count>', 'ClusterAuditPolicies in each fleet', count(2), 40)
    .option('--changes <count>', 'references changed one by one', count(1), 50)
    .option('--quiet-seconds <seconds>', 'how long to watch for idle writes', count(1), 30)
    .option(
      '--series <counts>',
      'fleets of several sizes, one after the other, instead of --clusters',
      parseCounts,
    )
    .option('--json <file>', 'put all numbers there, in the place of earlier ones of the same size')
    .option(
      '--wait-minutes <minutes>',
      'when all is seeded, wait so long at most until the machine is quiet',
      count(0),
      0,
    )
    .option('--start-runs <count>', 'how often each command is started', count(1), 50)
    .addOption(new Option('--only <part>', 'measure one part, and nothing else').choices(ONLY_PARTS))
    .addOption(new Option('--path <path>', 'measure the edit on one delivery path').choices(TARGETS))
    .option('--canary-wave', 'let the edit wait for proof from the first wave')
    .option('--cpu-prof <dir>', 'leave a CPU profile of the operator there (it costs some speed)')
    .addHelpText('after', '\nExample:\n  $ npm run bench -- --series 10,100,1000 --json bench.json')
    .parse(args, { from: 'user' });
  const { clusters, json, series, only, path, ...bench } = command.opts<Flags>();
  const hasFleet = only === undefined || FLEET_PARTS.some((part) => part === only);
  if (!hasFleet && json !== undefined)
    command.error(`error: --only ${only} has no fleet size, so its result is only printed. Remove --json`);
  return {
    bench,
    targets: path === undefined ? TARGETS : [path],
    sizes: hasFleet ? (series ?? [clusters]) : [],
    ...(only === undefined ? {} : { only }),
    ...(json === undefined ? {} : { json }),
  };
}

function parseCounts(text: string): number[] {
  return text.split(',').map(count(1));
}

function count(least: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (!Number.isInteger(value) || value < least)
      throw new InvalidArgumentError(`a whole number of ${least} or more is expected.`);
    return value;
  };
}
