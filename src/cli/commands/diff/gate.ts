import { InvalidArgumentError, Option } from 'commander';
import type { RequestChanges } from '../../../analysis/diff/changes.ts';
import { formatList } from '../../../text/format.ts';
import type { EditImpact } from '../../fleet/forecast/forecast.ts';
import { listNames } from '../../fleet/names.ts';
import { EXIT, UsageError, type ExitCode, type Io } from '../../io.ts';
import { formatParagraphs } from '../../output/paragraphs.ts';
import { isLeak } from './comparison.ts';
import { isDifferent, type FleetDiff } from './fleet.ts';
import { findOutcome } from './outcomes.ts';

/** This module decides the exit code of `diff`. A check that cannot be decided never passes. */

/** Each check of the forecast returns what fails it, or undefined. */
const FORECAST_CHECKS = {
  denial: ({ denials = [], rejected }: FleetDiff) =>
    rejected.size + denials.length > 0 ? 'the API server would reject a part of these files' : undefined,
  stall: ({ clusters }: FleetDiff) =>
    describeClusters(clusters.filter(isStalled), 'would stall, or block later waves'),
  untested: (diff: FleetDiff) =>
    describeClusters(
      diff.clusters.filter((cluster) => cluster.isUntested ?? movesToFront(cluster, diff)),
      'would get rules that staging has not tested',
    ),
};
const CAUSES = ['difference', 'leak', 'denial', 'stall', 'untested'] as const;
export type FailureCause = (typeof CAUSES)[number];

export function createFailOnOption(): Option {
  return new Option(
    '--fail-on <change>',
    'exit with 1 only for these results; separate several with commas (default: difference)',
  )
    .choices(CAUSES)
    .argParser((text, previous: FailureCause[] | undefined) => [
      ...(previous ?? []),
      ...text.split(',').map(parseCause),
    ]);
}

function parseCause(name: string): FailureCause {
  const cause = CAUSES.find((known) => known === name.trim());
  if (cause === undefined) throw new InvalidArgumentError(`Allowed choices are ${CAUSES.join(', ')}.`);
  return cause;
}

function needsForecast(cause: FailureCause): cause is keyof typeof FORECAST_CHECKS {
  return cause in FORECAST_CHECKS;
}

/** @throws UsageError if a check needs the management cluster */
export function requireOfflineCauses(causes: readonly FailureCause[]): void {
  const cause = causes.find(needsForecast);
  if (cause !== undefined)
    throw new UsageError(
      `--fail-on ${cause} needs the management cluster. Use -f or -k, or check the new file with "lint --fail-on denial".`,
    );
}

/** @throws UsageError if nothing has failed, but the comparison was too incomplete to rule out a leak */
export function checkComparison(
  causes: readonly FailureCause[],
  hasDifference: boolean,
  compared: readonly RequestChanges[],
): ExitCode {
  if (causes.includes('difference') && hasDifference) return EXIT.problems;
  if (!causes.includes('leak')) return EXIT.ok;
  if (compared.some(({ changes }) => changes.some(isLeak))) return EXIT.problems;
  if (compared.every(({ undecided }) => undecided.length === 0)) return EXIT.ok;
  throw new UsageError(
    '--fail-on leak: the policies are too large to rule out a leak. Check the new one with lint.',
  );
}

/** Prints why a check of the forecast has failed. @throws UsageError if nothing has failed, but a check cannot be decided */
export function checkForecast(
  causes: readonly FailureCause[],
  diff: FleetDiff,
  io: Pick<Io, 'err'>,
): ExitCode {
  const checks = [...new Set(causes)].filter(needsForecast);
  const failures = checks.flatMap((cause) => {
    const failure = FORECAST_CHECKS[cause](diff);
    return failure === undefined ? [] : `--fail-on ${cause}: ${failure}.`;
  });
  if (failures.length > 0) {
    io.err(formatParagraphs('Failed: ', failures));
    return EXIT.problems;
  }
  const compared = [...diff.policies, ...diff.references].map(({ requests }) => requests);
  const code = checkComparison(causes, isDifferent(diff), compared);
  if (code === EXIT.ok && checks.length > 0) requireFullView(`--fail-on ${checks.join()}`, diff);
  return code;
}

function requireFullView(option: string, { assumptions = [], blindSpots = [] }: FleetDiff): void {
  if (blindSpots.length > 0)
    throw new UsageError(
      `${option}: the forecast is incomplete. Follow its warning, or review the commit by hand.`,
    );
  if (assumptions.length > 0)
    throw new UsageError(
      `${option}: the forecast has not read ${formatList(assumptions)}. Compare all the files that you apply, with an account that may read the whole management cluster.`,
    );
}

/** A hold, a pause, a window and consent are waits that a user has chosen, and a revert must pass during a hold. */
function isStalled(cluster: EditImpact): boolean {
  const { policy, proof, schedule, wanted, willRoll } = cluster;
  const outcome = findOutcome(cluster) ?? 'update';
  const isPolicyUnusable = policy !== null && wanted === null;
  const isSoakInvalid = willRoll && schedule.soakSeconds === null;
  return (
    !['update', 'consent'].includes(outcome) || proof?.state === 'stalls' || isPolicyUnusable || isSoakInvalid
  );
}

/** A cluster that the commit of an edit moves into the first wave is not staging yet. */
function movesToFront(cluster: EditImpact, { clusters, settingChanges = [] }: FleetDiff): boolean {
  const change = settingChanges.find(
    ({ name, namespace, setting }) =>
      setting === 'wave' && name === cluster.name && namespace === cluster.namespace,
  );
  if (!cluster.willRoll || !(Number(change?.to) < Number(change?.from))) return false;
  return clusters.every(({ schedule }) => (schedule.wave ?? Infinity) >= Number(change?.to));
}

function describeClusters(clusters: readonly EditImpact[], predicate: string): string | undefined {
  return clusters.length > 0 ? `${listNames(clusters, true)} ${predicate}` : undefined;
}
