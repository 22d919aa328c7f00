// Thirteen healthy weeks of a mixed fleet whose policy has a canary wave and a soak time of one day.
import { Alerts } from '../alerts.ts';
import { DEFAULT_TRAITS, type Traits } from '../cluster.ts';
import { restore } from '../events.ts';
import { isLimitation } from '../limitations.ts';
import { Rebuild } from '../rebuild.ts';
import { Simulation } from '../simulation.ts';
import { DAY } from '../windows.ts';

const INJECTED = { injection: 'no HelmRelease' } as const;
const CLASS = { hasClass: true };
const STAGING = { namespace: 'stage', wave: -1 };
const SATURDAY = 'Sat 22:00-04:00';
const FLEET = {
  staging: { ...STAGING, ...INJECTED },
  'staging-class': { ...STAGING, ...CLASS },
  'prod-1': { ...INJECTED, window: SATURDAY },
  'prod-2': { ...INJECTED, window: SATURDAY },
  'prod-3': { ...CLASS, window: SATURDAY },
  'prod-4': CLASS,
};
const WEEKS = 13;

/** Day 0 is the first Monday. The model's clock starts on a Thursday. */
const toMinute = (day: number, hour = 0) => (day + 4) * DAY + hour * 60;
type Step = [minute: number, action: (play: Simulation) => unknown];

/** The last edit is a revert. */
const EDITS = Object.entries({ 1: 'A', 15: 'B', 29: 'C', 43: 'D', 57: 'E', 71: 'F', 80: 'E' });

const join =
  (how: 'add' | 'create', name: string, traits: Partial<Traits>, window?: string): Step[1] =>
  ({ model }) =>
    model[how](
      name,
      { ...DEFAULT_TRAITS, ...traits },
      { policy: 'p', wave: 0, isPaused: false, changeNow: '', window },
      'a',
    );

const LIFE: Step[] = [
  ...EDITS.map(([day, rules]): Step => [
    toMinute(Number(day), 10),
    ({ model }) => model.edit('p', { rules }),
  ]),
  [toMinute(9, 11), join('create', 'new-1', INJECTED, SATURDAY)],
  [toMinute(21, 11), join('add', 'enrolled', INJECTED)],
  [
    toMinute(21, 12),
    ({ model }) => expect(model.clusters.get('enrolled')?.values).toBe(model.getPolicyHash('p')),
  ],
  [
    toMinute(24, 9),
    ({ clusters, model }) => {
      for (const each of clusters)
        if (each.namespace === 'stage') model.changeValues(each, { kubernetes: 1 });
    },
  ],
  [toMinute(29, 14), join('create', 'new-2', { ...CLASS, className: 'second' })],
  [toMinute(52, 11), (play) => restore(play, {})],
  [toMinute(66, 11), join('create', 'new-3', { ...INJECTED, labelMinutes: 10 })],
];

const rebuildWeekly = (weekday: number) =>
  Array.from({ length: WEEKS }, (_, week): Step => [
    toMinute(week * 7 + weekday, 6),
    ({ invariants, model, teardowns }) =>
      teardowns.push(
        new Rebuild(model, model.clusters.get('staging')!, 'Cluster', (...args) =>
          invariants.report(...args),
        ),
      ),
  ]);

test.each([
  ['is permanent', []],
  ['is rebuilt on Mondays', rebuildWeekly(0)],
  ['is rebuilt on Saturday mornings', rebuildWeekly(5)],
])(
  'every change arrives within its week, and no alert fires, if staging %s',
  async (_, rebuilds) => {
    const play = new Simulation({ fleet: FLEET, minutes: toMinute(WEEKS * 7), canaryWave: -1 }, {});
    const { invariants, model } = play;
    const alerts = new Alerts(model);
    const problems = new Set<string>();
    const checkArrival = () => {
      for (const cluster of play.clusters)
        if (!cluster.runs(model.getPolicyHash('p')))
          problems.add(`${cluster.name} is behind in minute ${model.now}`);
    };
    const sundays = Array.from({ length: WEEKS }, (_, week): Step => [
      toMinute(week * 7 + 6, 12),
      checkArrival,
    ]);
    try {
      model.hasConditionTimestamps = true;
      await play.start();
      model.edit('p', { soak: '1d' });
      for (const [minute, action] of [...LIFE, ...rebuilds, ...sundays].sort(([a], [b]) => a - b)) {
        while (model.now < minute) {
          // An alert fires only if its minutes are not skipped.
          await play.advance(alerts.isPending ? 5 : minute - model.now);
          for (const name of alerts.evaluate()) problems.add(name);
        }
        play.quietHours?.interrupt();
        action(play);
      }
    } finally {
      await model.kill();
    }
    expect([...problems, ...[...invariants.found].filter((what) => !isLimitation(what))]).toEqual([]);
  },
  120_000,
);
