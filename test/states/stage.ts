import { createJudge } from '../../src/operator/webhook/verdicts.ts';
import { DEFAULT_SETTINGS } from '../../src/operator/plan/defaults.ts';
import type { Api } from '../support/api.ts';
import { createNamespace } from '../support/namespace.ts';
import type { OperatorOptions } from '../support/operator.ts';
import { Scenario } from '../support/scenario.ts';
import { ShiftedClock } from './shifted-clock.ts';

const realJudge = createJudge(['baseline']);
/** The rows' policies record a single user, which is a gap. So only a policy that names Secrets is judged. */
const judge: typeof realJudge = (revision, annotation) =>
  revision.yaml.includes('secrets') ? realJudge(revision, annotation) : { state: 'admitted' };

export interface StageOptions {
  operator?: Partial<OperatorOptions>;
  /** Defaults to the shared API server. */
  api?: Api;
  /** Prepares the new namespace that each row then gets. The operator must watch all of them. */
  prepareNamespace?: (namespace: string) => Promise<void>;
  /** Whether policies use KCM's CRD, which has no status. */
  isWithoutPolicyStatus?: boolean;
  /** Whether Flux is not simulated, because its kinds may not be served. */
  isWithoutFlux?: boolean;
}

/**
 * The environment in which rows run: an operator, a clock and a simulated Flux. Flux skips the clusters whose rows simulate it themselves.
 */
export class Stage {
  readonly s: Scenario;
  readonly clock: ShiftedClock;
  /** The clusters that the simulated Flux skips. */
  readonly skippedByFlux = new Set<string>();
  readonly isWithoutPolicyStatus: boolean;
  readonly rollDeadlineMs: number;
  readonly #options: StageOptions;

  private constructor(s: Scenario, clock: ShiftedClock, options: StageOptions) {
    const { prepareNamespace, isWithoutFlux, isWithoutPolicyStatus = false } = options;
    this.isWithoutPolicyStatus = isWithoutPolicyStatus;
    this.rollDeadlineMs = options.operator?.settings?.rollDeadlineMs ?? DEFAULT_SETTINGS.rollDeadlineMs;
    this.s = s;
    this.clock = clock;
    this.#options = options;
    if (isWithoutFlux !== true)
      s.resumeFlux({
        ...(prepareNamespace ? {} : { namespace: s.namespace }),
        skip: ({ metadata }) => this.skippedByFlux.has(metadata.name),
      });
  }

  static async start(prefix: string, options: StageOptions = {}): Promise<Stage> {
    const { api, prepareNamespace, operator: { settings, ...operator } = {} } = options;
    const clock = new ShiftedClock();
    const s = await Scenario.startWithoutFlux(
      prefix,
      {
        clock,
        // Only the row itself may cause or prevent writes, so the operator removes no old revisions, and no cluster is waiting for its turn.
        revisionHistoryLimit: 10_000,
        settings: { maxConcurrentChanges: 10_000, judge, ...settings },
        ...(prepareNamespace ? { isEverywhere: true } : {}),
        ...operator,
      },
      api,
    );
    return new Stage(s, clock, options);
  }

  /** Returns the namespace for a row: a new one, or the same for all rows. */
  async createNamespace(prefix: string): Promise<string> {
    const { prepareNamespace } = this.#options;
    if (prepareNamespace === undefined) return this.s.namespace;
    const namespace = await createNamespace(this.s.api, prefix);
    await prepareNamespace(namespace);
    return namespace;
  }

  stop(): Promise<void> {
    return this.s.stop();
  }
}
