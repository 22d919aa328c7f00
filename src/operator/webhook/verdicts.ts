import { parseGapIds } from '../../analysis/lint/enforcement/acceptance.ts';
import type { PolicyChange } from '../../analysis/lint/enforcement/verdict.ts';
import type { Profile } from '../../analysis/lint/rule.ts';
import { getString } from '../../api/json.ts';
import type { Clock } from '../../framework/runtime/clock.ts';
import type { AcceptedPolicy } from '../../policy/content.ts';
import type { VerdictSource } from '../controllers/enqueue.ts';
import type { Judge, Verdict } from '../plan/objects/audit-policy.ts';
import { admitByGaps } from './gaps.ts';
import { compareWithMinimums, MINIMUM_CAUSE, type Minimums } from './minimum.ts';
import type { AdmissionResponse } from './review.ts';

/** This is plain data, so it can be posted to a worker thread. */
export interface RevisionInput extends PolicyChange {
  /** The lint profiles to enforce, if any. */
  profiles: readonly Profile[] | undefined;
  minimums?: Minimums | undefined;
}

/** Answers as the webhook does for a new revision. The minimum answers before a gap does, because no annotation overrides the minimum. */
export function admitRevision({ minimums, profiles, ...change }: RevisionInput): AdmissionResponse {
  const compared = minimums?.refuse && compareWithMinimums(change.policy, minimums);
  return compared?.allowed === false ? compared : admitByGaps(change, profiles);
}

/** Creates a judge that answers immediately, for commands. */
export function createJudge(profiles: readonly Profile[], minimums?: Minimums): Judge {
  const verdicts = new Map<string, Verdict>();
  return ({ policy, sha256 }, annotation) => {
    if (minimums?.isUnreadable) return denyWithoutMinimum(minimums);
    return verdicts.getOrInsertComputed(`${sha256} ${annotation}`, () =>
      toVerdict(admitRevision({ acceptedGaps: parseGapIds(annotation), minimums, policy, profiles })),
    );
  };
}

interface BackgroundJudgeOptions {
  admit: (revision: RevisionInput) => Promise<AdmissionResponse>;
  clock: Clock;
  profiles: readonly Profile[];
  minimums?: (() => Minimums | undefined) | undefined;
}

interface Entry {
  verdict: Verdict;
  /** When the revision needs a check, on the monotonic clock. */
  dueMs: number;
}

/** Shorter than the interval at which a denied cluster is polled. */
const RETRY_MS = 30_000;

/**
 * Gives the controller its verdicts without making a reconcile wait. The first question about a revision is answered with `pending`, and
 * starts the check. The listeners are called when the check has ended. Its result holds until the annotation or the minimum changes. A
 * check that fails denies the revision, and is repeated.
 */
export class BackgroundJudge implements VerdictSource {
  readonly #options: BackgroundJudgeOptions;
  readonly #listeners = new Set<(hash: string) => void>();
  #entries = new WeakMap<AcceptedPolicy, Map<string, Entry>>();
  #minimums: Minimums | undefined;
  /** Checks run one after another, so that they leave room for admission requests. */
  #lastCheck = Promise.resolve();

  constructor(options: BackgroundJudgeOptions) {
    this.#options = options;
  }

  readonly judge: Judge = (revision, annotation) => {
    const { clock, profiles } = this.#options;
    const minimums = this.#options.minimums?.();
    if (minimums?.isUnreadable) return denyWithoutMinimum(minimums);
    if (minimums !== this.#minimums) this.#entries = new WeakMap();
    this.#minimums = minimums;
    const entry = this.#entries
      .getOrInsertComputed(revision, () => new Map())
      .getOrInsert(annotation, { verdict: { state: 'pending' }, dueMs: -Infinity });
    if (entry.dueMs <= clock.monotonic()) {
      entry.dueMs = Infinity;
      const input = { acceptedGaps: parseGapIds(annotation), minimums, policy: revision.policy, profiles };
      this.#lastCheck = this.#lastCheck.then(() => this.#check(entry, input, revision.hash));
    }
    return entry.verdict;
  };

  follow(listener: (hash: string) => void, until: AbortSignal): void {
    this.#listeners.add(listener);
    until.addEventListener('abort', () => this.#listeners.delete(listener));
  }

  async #check(entry: Entry, input: RevisionInput, hash: string): Promise<void> {
    const { admit, clock } = this.#options;
    try {
      entry.verdict = toVerdict(await admit(input));
    } catch (error) {
      const message = `the policy could not be checked (${getString(error, 'message') ?? ''}). The operator tries again every minute. If this lasts, give it more CPU and memory.`;
      entry.verdict = { state: 'denied', message };
      entry.dueMs = clock.monotonic() + RETRY_MS;
    }
    for (const listener of this.#listeners) listener(hash);
  }
}

/** Returns the reason and the remedy, or undefined if the policy is admitted. */
export function describeDenial({ cause, message }: AdmissionResponse): string | undefined {
  return cause === MINIMUM_CAUSE
    ? `${message ?? ''}. Add the missing rules with "kubectl audit-policy lint --minimum FILE --fix".`
    : message;
}

function toVerdict(response: AdmissionResponse): Verdict {
  const message = describeDenial(response);
  return message === undefined ? { state: 'admitted' } : { state: 'denied', message };
}

function denyWithoutMinimum({ problems }: Minimums): Verdict {
  const message = `the policy cannot be compared with the minimum: ${problems.join('; ')}. Correct or delete that ConfigMap in the operator's namespace.`;
  return { state: 'denied', message };
}
