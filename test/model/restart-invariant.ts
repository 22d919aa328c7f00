import { FakeClock } from '../support/fake-clock.ts';
import type { SimulatedCluster } from './cluster.ts';
import type { Report } from './invariants.ts';
import { readValues, toTargetPath, type RolloutModel } from './model.ts';

/** Longer than any poll interval or back-off. */
const QUIET_MINUTES = 30;
/** A new process lets the objects of a commit arrive before it writes. */
const PROBE_MINUTES = 2;

/**
 * Checks that no cluster waits merely because the operator has missed a timer or an event. While the operator writes nothing, a new process
 * runs against a copy of the objects every half hour, so the history itself stays as it is. The wait of a cluster that this process updates
 * may be about to end anyway. It counts only if the next such process updates the cluster too.
 */
export class RestartInvariant {
  readonly #model: RolloutModel;
  readonly #report: Report;
  #writes = 0;
  #checkedAt = 0;
  #released: SimulatedCluster[] = [];

  constructor(model: RolloutModel, report: Report) {
    this.#model = model;
    this.#report = report;
  }

  /** Call this once per minute. */
  async check(): Promise<void> {
    const model = this.#model;
    const { length } = model.api.writes;
    const waiting = [...model.clusters.values()].filter(
      ({ name, values }) => values !== model.getDesiredHash(name),
    );
    if (!model.isUp || waiting.length === 0 || length !== this.#writes)
      [this.#writes, this.#checkedAt, this.#released] = [length, model.now, []];
    if (model.now < this.#checkedAt + QUIET_MINUTES) return;
    const released = await listReleased(model, waiting);
    const forgotten = released.find((cluster) => this.#released.includes(cluster));
    if (forgotten)
      this.#report(
        'a cluster waits until the operator restarts',
        `${forgotten.name}: ${model.condition(forgotten).message}`,
      );
    [this.#checkedAt, this.#released] = [model.now, released];
  }
}

/** Returns the clusters that a new operator process would update. */
async function listReleased(model: RolloutModel, waiting: SimulatedCluster[]): Promise<SimulatedCluster[]> {
  const clock = new FakeClock(model.clock.now());
  const api = model.api.fork(() => clock.now());
  const { ended, stop, watch } = model.launch(api, clock, () => 0.5);
  api.onChange = watch;
  await clock.advance(PROBE_MINUTES * 60_000);
  api.writesLeft = 0;
  stop.abort(new Error('killed'));
  await clock.advance(0);
  await ended;
  return waiting.filter((cluster) => {
    const [before, after] = [model.api, api].map(({ objects }) => objects.get(toTargetPath(cluster)));
    return before && after && readValues(cluster, before) !== readValues(cluster, after);
  });
}
