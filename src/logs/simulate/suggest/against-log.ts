import { recordEverythingElse } from '../../../analysis/presets/parts.ts';
import { toAuditPolicy } from '../../../analysis/presets/preset.ts';
import type { KubernetesVersion } from '../../../policy/kubernetes-version.ts';
import type { AuditPolicy } from '../../../policy/types.ts';
import type { RecordedLog } from '../count/log-reader.ts';
import { type ResultContext, computeSimulation } from '../evaluate/compute-result.ts';
import type { Change, Comparison, PolicyResult, Simulation } from '../model/result.ts';
import {
  suggestRules,
  buildTrialPolicy,
  type VerifiedSuggestion,
  verifySuggestions,
  withSuggestions,
} from './suggestions.ts';

/** Computes the result of other policies for a log that has been read. */
export type Simulate = (plan: { policies: readonly AuditPolicy[]; isCollector?: boolean }) => Simulation;

export function createSimulator(log: RecordedLog, context: Partial<ResultContext> = {}): Simulate {
  return (plan) => computeSimulation(log, { ...context, titles: [], ruleLines: [], ...plan });
}

/** In a collector, this policy passes each event on as it is. */
const RECORD_ALL: AuditPolicy = { rules: [{ level: 'RequestResponse' }] };
const RECORD_ALL_ONCE: AuditPolicy = { ...RECORD_ALL, omitStages: ['RequestReceived'] };

/** Compares a policy with the log as it is. The log is all that a collector gets, so the saving is exact. */
export function compareWithLog(simulate: Simulate, policy: AuditPolicy): Comparison {
  const { policies, comparisons } = simulate({ policies: [RECORD_ALL, policy], isCollector: true });
  const [[before, after], [comparison]] = [policies, comparisons];
  if (!before || !after || !comparison) throw new Error('two policies have no comparison');
  const { saving, changes } = comparison;
  const costPerDay = (before.costPerDay ?? NaN) - (after.costPerDay ?? NaN);
  return {
    ...comparison,
    from: -1,
    to: 0,
    saving: {
      ...saving,
      ...(Number.isFinite(costPerDay) && { costPerDay }),
      isExact: true,
      isComplete: true,
    },
    changes: changes.map((change) => ({ ...change, before: { ...change.before, rule: -1 } })),
  };
}

/** A policy that records every request without bodies, except the noise of a log. */
export interface NoisePolicy {
  policy: AuditPolicy;
  /** The rules against noise, which come before the last rule. `saved` is the part of the log that each drops. */
  rules: readonly VerifiedSuggestion[];
  /** The part of the log that is left after each step. Each step includes the ones before it. */
  left: Record<'atFirst' | 'withRules' | 'withOneEvent' | 'withoutBodies', PolicyResult>;
  /** Requests that stay and lose their bodies. Losses to an investigation come first. */
  bodies: readonly Change[];
}

/**
 * Returns a policy against the noise of a log whose own policy is unknown. All figures are parts of this log.
 * @param version for lint: a rule that adds an error or a warning is left out
 */
export function suggestNoisePolicy(simulate: Simulate, version?: KubernetesVersion): NoisePolicy {
  const simulateCollector = (policy: AuditPolicy): PolicyResult => {
    const [result] = simulate({ policies: [policy], isCollector: true }).policies;
    if (result === undefined) throw new Error('a policy has no result');
    return result;
  };
  const base = toAuditPolicy({ rules: [recordEverythingElse()] });
  const atFirst = simulateCollector(RECORD_ALL);
  const found = suggestRules(base, atFirst, version);
  const rules = verifySuggestions(found, simulateCollector(buildTrialPolicy(RECORD_ALL, found)));
  const suggestions = rules.map(({ suggestion }) => suggestion);
  const policy = withSuggestions(base, suggestions);
  const once = withSuggestions(RECORD_ALL_ONCE, suggestions);
  const { policies, comparisons } = simulate({ policies: [once, policy], isCollector: true });
  const [withOneEvent = atFirst, withoutBodies = atFirst] = policies;
  return {
    policy,
    rules,
    left: {
      atFirst,
      withRules: simulateCollector(withSuggestions(RECORD_ALL, suggestions)),
      withOneEvent,
      withoutBodies,
    },
    bodies: comparisons[0]?.changes.filter(({ kind }) => kind === 'less-body') ?? [],
  };
}
