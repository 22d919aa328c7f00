import { ALERTED_STATES } from '../support/alert-cases.ts';
import type { RolloutModel } from './model.ts';

const CANARY_BLOCKED_MINUTES = 10;
const STALLED = 'AuditPolicyRolloutStalled';
/** These states count as stalled only while no cluster has finished for five minutes. */
const IN_PROGRESS = ['RollingOut', 'RollInProgress'];
const QUIET_MINUTES = 5;
const BY_PROBLEM: Record<string, string> = {
  failed: 'AuditPolicyRolloutFailed',
  unaudited: 'AuditPolicyNotConsumed',
  stuck: STALLED,
  guard: 'AuditPolicyGuardBlocksDrain',
  'guard-expired': 'AuditPolicyGuardExpired',
};
const DELAY_MINUTES: Record<string, number> = { AuditPolicyGuardBlocksDrain: 15, AuditPolicyGuardExpired: 0 };

/** Follows the chart's alerts on the operator's real metrics. integration/charts/alerts.test.ts compares its answers with promtool's. */
export class Alerts {
  readonly #model: RolloutModel;
  readonly #isBusy: boolean;
  /** Since when each alert has been pending, by its name and labels. */
  #since = new Map<string, number>();
  #succeeded: { count: number | undefined; changedAt: number } | undefined;

  /** @param isBusy whether further clusters, outside the model, finish their updates all the time */
  constructor(model: RolloutModel, { isBusy = false } = {}) {
    this.#model = model;
    this.#isBusy = isBusy;
  }

  /** Whether the expression of any alert was true at the last evaluation. */
  get isPending(): boolean {
    return this.#since.size > 0;
  }

  /** Returns the alerts that fire. Call this once per minute. */
  evaluate(): string[] {
    const { now } = this.#model;
    this.#since = new Map(this.#listActive().map((key) => [key, this.#since.get(key) ?? now]));
    const firing = [...this.#since].flatMap(([key, since]) => {
      const [name = ''] = key.split(' ');
      return now - since >= (ALERTED_STATES[name]?.minutes ?? DELAY_MINUTES[name] ?? CANARY_BLOCKED_MINUTES)
        ? name
        : [];
    });
    return [...new Set(firing)];
  }

  #listActive(): string[] {
    const { clustersAwaitingCanary = 0, clustersByState, now, problems } = this.#model;
    const count = clustersByState.get('Succeeded');
    this.#succeeded ??= { count, changedAt: -Infinity };
    if (count !== this.#succeeded.count) this.#succeeded = { count, changedAt: now };
    const isQuiet = !this.#isBusy && now - this.#succeeded.changedAt >= QUIET_MINUTES;
    return [
      ...Object.entries(ALERTED_STATES).flatMap(([name, { states }]) =>
        states
          .filter((state) => clustersByState.get(state) && (isQuiet || !IN_PROGRESS.includes(state)))
          .map((state) => (name === 'AuditPolicyNotDelivered' ? `${name} ${state}` : name)),
      ),
      // `AuditPolicyLogNotKept` fires at rest, so it must not count as the alert for any fault.
      ...problems
        .filter(({ problem }) => problem !== 'log-not-kept')
        .map(({ name, problem }) => `${BY_PROBLEM[problem] ?? ''} ${name}`),
      ...(clustersAwaitingCanary > 0 ? ['AuditPolicyCanaryBlocked'] : []),
    ];
  }
}
