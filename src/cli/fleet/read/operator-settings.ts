import { DEFAULT_SETTINGS } from '../../../operator/plan/defaults.ts';
import type { PlanSettings } from '../../../operator/plan/types.ts';
import type { AssumedVersionOption } from '../../input/options.ts';
import type { OperatorDeployment } from './operator-deployment.ts';

/** How the operator treats the clusters of one namespace. */
export interface OperatorSettings {
  settings: PlanSettings;
  /** True if the operator's Deployment is missing or unreadable. */
  isAssumed: boolean;
  /** Why the operator would write nothing. */
  inactivity?: string;
}

/** Chooses the operator that serves a namespace. An operator that writes goes before one that only does a dry run. */
export function findServingOperator(
  operators: readonly OperatorDeployment[],
  namespace: string,
): OperatorDeployment | undefined {
  const watching = operators.filter(
    ({ watchedNamespaces }) => watchedNamespaces.length === 0 || watchedNamespaces.includes(namespace),
  );
  return watching.find(({ isDryRun }) => !isDryRun) ?? watching[0];
}

/** Returns a value that is the same for namespaces that share their rollouts. */
export function findRolloutScope(operators: readonly OperatorDeployment[], namespace: string): string {
  const operator = findServingOperator(operators, namespace);
  return operator?.settings.rolloutScope === 'namespace'
    ? namespace
    : [operator?.namespace, operator?.name].join('/');
}

export function resolveSettings(
  operators: readonly OperatorDeployment[],
  serving: OperatorDeployment | undefined,
  { assumeKubernetesVersion: assumedVersion }: AssumedVersionOption,
): OperatorSettings {
  // The option's default is this very object, so any version that the user has given differs from it.
  const isGiven = assumedVersion !== DEFAULT_SETTINGS.assumedVersion;
  const settings = { ...DEFAULT_SETTINGS, ...serving?.settings, ...(isGiven && { assumedVersion }) };
  const isAssumed = operators.length === 0;
  if (isAssumed || serving?.isDryRun === false) return { settings, isAssumed };
  const inactivity = serving
    ? 'The operator runs with --dry-run, so the update starts only after that flag is removed.'
    : 'The operator does not watch this namespace. Add the namespace to its --watch-namespace.';
  return { settings, isAssumed, inactivity };
}
