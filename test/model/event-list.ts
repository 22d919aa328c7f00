import assert from 'node:assert/strict';
import { ADOPTION_EVENTS } from './adoption.ts';
import { CALENDAR_EVENTS } from './calendar.ts';
import { DRIFT_EVENTS } from './drift.ts';
import { endHistory } from './ending.ts';
import { ETCD_EVENTS } from './etcd-events.ts';
import { EVENTS } from './events.ts';
import { EVERYDAY_EVENTS } from './everyday.ts';
import { REACTION_EVENTS } from './reactions.ts';
import { SHIPPING_EVENTS } from './shipping.ts';
import { Simulation, type Observers, type Setup } from './simulation.ts';
import { REBUILD_EVENTS, TURNOVER_EVENTS } from './turnover.ts';
import { WAVE_EVENTS } from './wave-events.ts';
import { WINDOW_EVENTS } from './windows.ts';

export const ALL_EVENTS = {
  ...EVENTS,
  ...EVERYDAY_EVENTS,
  ...WAVE_EVENTS,
  ...WINDOW_EVENTS,
  ...DRIFT_EVENTS,
  ...ETCD_EVENTS,
  ...CALENDAR_EVENTS,
  ...REACTION_EVENTS,
  ...ADOPTION_EVENTS,
  ...TURNOVER_EVENTS,
  ...REBUILD_EVENTS,
  ...SHIPPING_EVENTS,
};

/** A history that does not depend on the random generator. `choices` are the results of the event's calls to `upTo` and `pick`. */
export interface EventList extends Setup {
  events: [minute: number, event: string, cluster: string, ...choices: number[]][];
}

/** Returns the violations and limitations that occur in a history. */
export async function playEventList(
  { events, ...setup }: EventList,
  observers: Observers = {},
): Promise<string[]> {
  const play = new Simulation(setup, observers);
  try {
    await play.start();
    for (const [minute, name, clusterName, ...choices] of events) {
      await play.advanceTo(minute);
      const event = ALL_EVENTS[name] ?? assert.fail(`there is no event "${name}"`);
      const cluster =
        play.model.clusters.get(clusterName) ?? play.clusters[0] ?? assert.fail('the fleet is empty');
      play.draw = (count) => (choices.shift() ?? 0) % count;
      play.trigger(name, event, cluster);
    }
    await play.advanceTo(setup.minutes);
    await endHistory(play);
  } finally {
    await play.model.kill();
  }
  return [...play.invariants.found];
}

/** Removes the events, clusters and traits that a history does not need to show a violation. */
export async function shrinkEventList(full: EventList, violation: string): Promise<EventList> {
  let list = full;
  const attempt = async (parts: Partial<EventList>) => {
    if ((await playEventList({ ...list, ...parts })).includes(violation)) list = { ...list, ...parts };
  };
  const omit = <T extends object>(object: T, key: string) =>
    Object.fromEntries(Object.entries(object).filter(([name]) => name !== key)) as T;
  const dropEvents = async (size: number) => {
    for (let index = list.events.length - size; index >= 0; index -= size)
      await attempt({ events: list.events.toSpliced(index, size) });
  };
  await dropEvents(5);
  for (const name of Object.keys(full.fleet))
    if (Object.keys(list.fleet).length > 1) await attempt({ fleet: omit(list.fleet, name) });
  await dropEvents(1);
  for (const name of Object.keys(list.fleet)) {
    await attempt({ fleet: { ...list.fleet, [name]: {} } });
    for (const trait of Object.keys(list.fleet[name] ?? {}))
      await attempt({ fleet: { ...list.fleet, [name]: omit(list.fleet[name] ?? {}, trait) } });
  }
  return list;
}
