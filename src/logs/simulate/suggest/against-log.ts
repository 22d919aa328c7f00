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

/** Simulates policies against a log that has already been read. */
export type Simulator = (plan: { policies: readonly AuditPolicy[]; isCollector?: boolean }) => Simulation;

export function createSimulator(log: RecordedLog, context: Partial<ResultContext> = {}): Simulator {
  return (plan) => computeSimulation(log, { ...context, titles: [], ruleLines: [], ...plan });
}

/** In a collector, this policy passes every event through unchanged. */
const RECORD_ALL: AuditPolicy = { rules: [{ level: 'RequestResponse' }] };
const RECORD_ALL_ONCE: AuditPolicy = { ...RECORD_ALL, omitStages: ['RequestReceived'] };

/** Compares a policy with the original log. The savings are exact, because the policy is applied as a filter, as in a collector. */
export function compareWithLog(simulate: Simulator, policy: AuditPolicy): Comparison {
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

/** A policy that drops the noise found in a log and records every other request without bodies. */
export interface NoisePolicy {
  policy: AuditPolicy;
  /** The rules that drop noise, which precede the catch-all rule. `saved` is the volume that each rule drops. */
  rules: readonly VerifiedSuggestion[];
  /** The volume that remains after each step. The steps are cumulative. */
  left: Record<'atFirst' | 'withRules' | 'withOneEvent' | 'withoutBodies', PolicyResult>;
  /** The requests that are still recorded, but without their bodies. Security-relevant requests come first. */
  bodies: readonly Change[];
}

/** Suggests a policy that drops the noise in a log whose original policy is unknown. All figures refer to this log. */
export function suggestNoisePolicy(simulate: Simulator, version?: KubernetesVersion): NoisePolicy {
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
