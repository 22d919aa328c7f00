import { blankAroundPolicy } from '../../../analysis/embedded/quote.ts';
import { answerQuestions } from '../../../analysis/lint/questions.ts';
import { locateRules, type AcceptedPolicy } from '../../../policy/content.ts';
import type { KubernetesVersion } from '../../../policy/kubernetes-version.ts';
import { renderReport } from '../../../logs/report/report.ts';
import { limitSimulation } from '../../../logs/simulate/evaluate/limits.ts';
import type { Growth } from '../../../logs/simulate/evaluate/growth.ts';
import { getPolicyPrecision, totalBytes } from '../../../logs/simulate/evaluate/reliability.ts';
import {
  MIN_COVERED_SHARE,
  type PolicyResult,
  type Simulation,
} from '../../../logs/simulate/model/result.ts';
import { lintInput } from '../../input/linted-policy.ts';
import type { CheckedPolicy } from '../../input/policies.ts';
import { type Io, VERSION } from '../../io.ts';
import { printableJson, printableLine } from '../../output/terminal.ts';

/** In the JSON output, rules are numbered from 1, and `rule` is null if no rule matches. */
export function formatSimulationJson(simulation: Simulation & { growth?: Growth }): string {
  const text = JSON.stringify(
    limitSimulation(simulation),
    (key, value: unknown) =>
      key === 'rule' && typeof value === 'number' ? (value < 0 ? null : value + 1) : value,
    2,
  );
  return `${printableJson(text)}\n`;
}

export type SimulatedPolicy = Pick<CheckedPolicy, 'title' | 'locate'> & {
  accepted: Pick<AcceptedPolicy, 'policy'>;
};

/** Renders the HTML report. The report includes the findings that `lint` produces with its default options. */
export function renderHtmlReport(
  simulation: Simulation,
  policies: readonly CheckedPolicy[],
  version: KubernetesVersion | undefined,
): string {
  const options = version === undefined ? {} : { version };
  const bySource = [...Map.groupBy(policies, ({ source }) => source).values()];
  const linted = new Map(
    bySource.flatMap((some) => lintInput(some, options)).map((one) => [one.policy, one]),
  );
  const texts = policies.map((policy) => {
    const { findings = [], undecided = [], ignored = [] } = linted.get(policy) ?? {};
    const text = blankAroundPolicy(policy.source.text, policy);
    const running = policy.accepted?.policy ?? policy.running;
    const answers = running && answerQuestions(running);
    return { text, ruleLines: locateRules(policy), findings, undecided, ignored: ignored.length, answers };
  });
  return renderReport(simulation, texts, { program: `audit-policy-operator ${VERSION}`, atMs: Date.now() });
}

const GB = 1e9;

/**
 * Implements lint rule AP043, which requires a log. If no policy is given, the volume of the log itself is checked. A policy whose daily
 * volume cannot be computed is treated as over budget.
 */
export function exceedsBudget({ policies, log }: Simulation, budget: number | undefined, io: Io): boolean {
  if (budget === undefined) return false;
  const maxBytes = budget * GB;
  const verdicts = (policies.length === 0 ? [{ title: 'the log', ...log }] : policies).map((writer) => {
    const { title, perDay } = writer;
    const warn = (message: string): void => io.err(`${printableLine(title)}: AP043: ${message}.\n`);
    if (perDay === undefined) {
      const why = log.fromMs === undefined ? 'has no timestamps' : 'covers only a single instant';
      warn(`the log ${why}, so --budget-gb-day cannot be checked`);
      return true;
    }
    const precision = 'rules' in writer ? getPolicyPrecision(writer) : '';
    const written = `${(perDay.bytes / GB).toPrecision(3)} GB per day`;
    if (perDay.bytes > maxBytes) {
      warn(
        `writes ${precision === '≈ ' ? precision : ''}${written}, which exceeds --budget-gb-day ${budget}`,
      );
      return true;
    }
    if (log.covered < MIN_COVERED_SHARE && perDay.bytes > maxBytes * log.covered) {
      warn(
        'the log has gaps. If they were as busy as the rest of the log, the daily volume would exceed --budget-gb-day',
      );
      return true;
    }
    if (precision === '≥ ' || ('rules' in writer && estimateMaxDailyBytes(writer) > maxBytes))
      warn(
        `writes ${precision === '≥ ' ? 'at least ' : precision}${written}. The log cannot show whether the real volume exceeds --budget-gb-day ${budget}`,
      );
    return false;
  });
  return verdicts.includes(true);
}

function estimateMaxDailyBytes(policy: PolicyResult): number {
  const { written, estimated, perDay } = policy;
  return ((perDay?.bytes ?? 0) * (written.bytes + estimated.highBytes)) / totalBytes(policy);
}
