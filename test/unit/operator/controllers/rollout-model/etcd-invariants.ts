import type { DeletionCause, SimulatedCluster } from './cluster.ts';
import type { Excuse } from './excuses.ts';
import type { Report, Violation } from './invariants.ts';
import type { RolloutModel } from './model.ts';

const ANOTHER_WRITER = 'a single node loses its quorum, because another writer changed the policy back';
const VERDICTS: Readonly<Record<DeletionCause, Violation | Excuse>> = {
  user: 'a printed command costs a cluster its quorum',
  values: 'a write of the operator costs a cluster its quorum',
  'health check': 'a cluster loses its quorum, because a health check deleted its Machine',
  'late values':
    'a single node loses its quorum, because its Machine was replaced before Flux applied the confirmed revert',
  rollback: 'a single node loses its quorum, because Flux rolled back',
  'direct edit': ANOTHER_WRITER,
};

/** Checks that no write of the operator, and no command that it prints, costs a cluster its etcd quorum. */
export class EtcdInvariants {
  readonly #model: RolloutModel;
  readonly #report: Report;
  /** For each cluster and revision, whether it was the operator that last put the revision into the values. */
  readonly #isOwnWrite = new Map<string, boolean>();
  readonly #checkedLosses = new WeakSet<object>();

  constructor(model: RolloutModel, report: Report) {
    this.#model = model;
    this.#report = report;
  }

  onValuesChange({ name, values }: SimulatedCluster): void {
    // The operator may answer a loss within the same minute.
    this.check();
    this.#isOwnWrite.set(`${name} ${values}`, this.#model.isOperatorsTurn);
  }

  check(): void {
    for (const { etcd, name, quorumLosses } of this.#model.clusters.values()) {
      for (const [member, cause] of etcd?.dead ?? [])
        if (cause === 'user') this.#report('a printed command leaves a dead etcd member', member);
      for (const loss of quorumLosses.filter((each) => !this.#checkedLosses.has(each))) {
        this.#checkedLosses.add(loss);
        const isForeign = loss.cause === 'values' && this.#isOwnWrite.get(`${name} ${loss.hash}`) === false;
        this.#report(isForeign ? ANOTHER_WRITER : VERDICTS[loss.cause], `${name} at ${loss.hash}`);
      }
    }
  }
}
