import { listColumns } from '../../../../../src/cli/commands/status/columns.ts';
import { WatchView } from '../../../../../src/cli/commands/status/watch.ts';
import type { HaltState } from '../../../../../src/cli/fleet/state/halt-state.ts';
import type { Layout } from '../../../../../src/cli/fleet/print/notes.ts';
import { formatHeadings, formatOverview } from '../../../../../src/cli/fleet/print/overview.ts';
import { Printer } from '../../../../../src/cli/fleet/print/printer.ts';
import type { Io } from '../../../../../src/cli/io.ts';
import { parseTable } from '../../../../support/cli.ts';
import type { ClusterState } from '../../../../../src/cli/fleet/state/cluster-state.ts';
import { listRollouts } from '../../../../../src/cli/fleet/state/rollout-state.ts';
import { planCluster } from '../../../../../src/operator/plan/cluster.ts';
import { readObjectMeta } from '../../../../../src/operator/plan/objects/object-meta.ts';
import {
  formatChangeNowCommand,
  formatResumeCommand,
} from '../../../../../src/operator/plan/reports/cluster/commands.ts';
import { edited, others, settings } from '../../../operator/plan/fixtures.ts';
import { cluster, HALT, queued, updating } from '../../cluster-states.ts';

const NOON = '2026-11-01T12:00:00.000Z';
const LAYOUT: Layout = { size: 'listed', nowMs: Date.parse(NOON) - 60_000 };
const format = (clusters: ClusterState[], halts: HaltState[] = [], layout: Partial<Layout> = {}) =>
  formatOverview(clusters, halts, { ...LAYOUT, ...layout });
const unwrap = (text: string) => text.replaceAll(/\s+/g, ' ');
const listCommands = (text: string) => text.match(/(?<=^ {11})kubectl .*/gm) ?? [];
const measure = (text: string) => Math.max(...text.split('\n').map(({ length }) => length));
const waiting = (
  name: NonNullable<ClusterState['wait']>['for'],
  until: string | null = null,
  needsUser = false,
) => ({ wait: { for: name, until, needsUser } });
const failed = (name: string, parts: Partial<ClusterState> = {}) =>
  updating(name, { state: 'RollOutFailed', message: `Error of ${name}.`, ...parts });
const halted = (name: string, parts: Partial<ClusterState> = {}) =>
  queued(name, { state: 'ChangeHalted', message: 'It is halted.', ...parts });

test('a rollout wave that is still soaking blocks the next wave', () => {
  const soaking = cluster('a', { soaksUntil: '2026-11-01T12:00:00.000Z' });
  expect(listRollouts([soaking, queued('b', { wave: 1 }), queued('c', { wave: 2 })])).toEqual([
    {
      namespace: 'fleet',
      policy: 'p',
      hash: '11111111',
      clusters: 3,
      done: 1,
      wave: 0,
      lastWave: 2,
      heldUpBy: [{ cluster: 'a', state: 'soaks' }],
    },
  ]);
});

test('the clusters that block a rollout are listed in this order: broken clusters, those that need manual action, and those still in progress', () => {
  const states = [
    'RollingOut',
    'Paused',
    'NotConsumed',
    'RollOutFailed',
    'ChangeQueued',
    'ChangeHalted',
    'ControlPlanePaused',
    'HelmReleasePending',
  ];
  const [rollout] = listRollouts(states.map((state) => cluster(state, { state })));
  expect(rollout?.heldUpBy.map(({ state }) => state)).toEqual([
    'RollOutFailed',
    'Paused',
    'NotConsumed',
    'ControlPlanePaused',
    'HelmReleasePending',
    'RollingOut',
  ]);
});

test('the overview shows halted clusters as blocking a rollout if the cluster that caused the halt is not listed', () =>
  expect(listRollouts([cluster('a', { state: 'ChangeHalted' })])).toMatchObject([
    { wave: 0, heldUpBy: [{ cluster: 'a', state: 'ChangeHalted' }] },
  ]));

test.each([
  ['canary', []],
  ['lostCanary', [{ cluster: 'a', state: 'CanaryDeleted' }]],
] as const)(
  'a queued cluster blocks a rollout only if the canary cluster was deleted: %s',
  (gate, heldUpBy) => {
    const { condition } = planCluster({ ...edited, fleet: { ...others(0), wait: gate } }, settings);
    const state = typeof condition === 'string' ? condition : condition.reason;
    expect(listRollouts([cluster('a', { state })])).toMatchObject([{ heldUpBy }]);
  },
);

test('clusters that have missed their rollout deadline are reported as stuck rather than in progress', () => {
  const changes = [{ hash: '11111111', state: 'stuck', since: '2026-11-01T12:00:00.000Z' }] as const;
  const stuck = ['RollingOut', 'RollInProgress'].map((state) => cluster(state, { state, changes }));
  const heldUpBy = stuck.map(({ name }) => ({ cluster: name, state: 'stuck' }));
  expect(listRollouts([...stuck, queued('b', { wave: 1 })])).toMatchObject([{ wave: 1, heldUpBy }]);
  expect(listRollouts(stuck)).toMatchObject([{ wave: 0, heldUpBy }]);
  expect(format(stuck)).toContain('0 of 2 clusters done, 2 need you.');
});

test('the current rollout wave is the earliest one that can make progress, and is null only when all clusters have been updated', () => {
  const paused = cluster('a', { state: 'Paused' });
  expect(listRollouts([paused, queued('b', { wave: 1 })])).toMatchObject([{ wave: 1, lastWave: 1 }]);
  expect(listRollouts([paused, cluster('b', { wave: 1 })])).toMatchObject([{ wave: 0, lastWave: 1 }]);
  expect(listRollouts([cluster('b', { wave: 1 })])).toMatchObject([
    { wave: null, lastWave: null, heldUpBy: [] },
  ]);
});

test('a healthy rollout shows the waves in their order, with the canary first', () =>
  expect(
    format([
      queued('a', { wave: 10, state: 'OutsideWindow', ...waiting('window', NOON) }),
      queued('b', { wave: 2 }),
      queued('c', { wave: -1 }),
      updating('d', { wave: -1, isCanary: true }),
    ]),
  ).toBe(`Policy:  p, revision 11111111
Status:  ► In progress. 0 of 4 clusters done, 1 in progress, 3 waiting.
Why:     d: updating first, as the canary.
Next:    Nothing to do. The rollout continues on its own.

CLUSTER       RUNNING            AGE  STATUS
Wave -1: 0 of 2 done, 1 in progress, 1 waiting
  d (canary)  00000000→11111111  -    ► In progress: updating
  c           00000000           -    ○ Waiting for the canary
Wave 2: 0 of 1 done, 1 waiting
  b           00000000           -    ○ Waiting for an earlier wave
Wave 10: 0 of 1 done, 1 waiting
  a           00000000           -    ○ Waiting for its window until 2026-11-01 12:00 UTC
`));

test('a finished rollout has no cause and nothing to do, even during its last soak time', () =>
  expect(format([cluster('a', { soaksUntil: NOON })])).toContain(
    'Status:  ✔ Done. 1 of 1 cluster done.\nNext:    Nothing to do.\n',
  ));

test.each<[string, ClusterState, string]>([
  ['a blocked canary', queued('a', waiting('stuckCanary', null, true)), '✗ Needs you'],
  ['an unknown reason', queued('a', { state: 'constructor' }), '✗ Needs you: constructor'],
  ['an unreadable control plane', queued('a', { state: 'ControlPlaneUnreadable' }), '✗ Needs you'],
  ['a problem without a message', queued('a', { state: 'NotConsumed', message: '' }), '✗ Needs you'],
  ['an update that a user must unblock', updating('a', { obstacle: 'needsUser' }), 'Next: a (RollingOut)'],
  ['a wait with an unknown cause', queued('a'), 'it waits.'],
  [
    'a window that consent must follow',
    queued('a', { ...waiting('waveWindow'), obstacle: 'consent' }),
    'Next: a',
  ],
  [
    'a blocked HelmRelease',
    cluster('a', { helmRelease: { name: 'a', hash: '11111111', rollOut: 'underWay', dependencyError: 'x' } }),
    'Flux is blocked',
  ],
  ['a halt in a hidden namespace', halted('a'), 'Next: Revert the edit'],
  ['a hold', queued('a', { state: 'ChangeHeld' }), 'Next: a (ChangeHeld)'],
  ['a wait that is overdue', queued('a', waiting('waveSoak', '2026-11-01T11:00:00Z')), 'audit-policy check'],
  ['an operator that has not acted', queued('a', { state: 'Pending' }), 'audit-policy check'],
  ['nodes that are not visible', cluster('a', { running: null }), 'audit-policy verify -n fleet a'],
  ['a cluster without a policy', cluster('a', { policy: null }), 'reference a policy'],
])('%s never means "Nothing to do"', (_, state, text) => {
  expect(unwrap(format([state]))).toContain(text);
  expect(format([state])).not.toContain('Nothing to do');
});

describe('messages', () => {
  test('failures are the cause of the state, and each error is printed once', () => {
    const text = format([cluster('a'), failed('b'), failed('d'), updating('c')]);
    expect(text).toContain('Why:     b and d: update failed.\n');
    expect(text.match(/\w \(.*Error.*/g)).toEqual([
      'b (RolloutFailed): Error of b.',
      'd (RolloutFailed): Error of d.',
    ]);
  });

  test('clusters that wait for the same reason share a message', () =>
    expect(format([queued('a'), queued('b')])).toContain(
      'a and b (ChangeQueued), for example a: HelmRelease "a": it waits.\n',
    ));

  test('different reasons name their clusters, and are printed verbatim', () => {
    const message = 'Policy "p" (revision 11111111) waits.';
    const text = format([queued('a'), queued('b', { message, wave: 1 })], [], { isAcrossNamespaces: true });
    expect(text).toContain('fleet/a (ChangeQueued): HelmRelease "a": it waits.\n');
    expect(text).toContain(`fleet/b (ChangeQueued): ${message}\n`);
  });

  test('a state has at most ten messages, except with -o wide', () => {
    const clusters = Array.from({ length: 12 }, (_, index) => failed(`c${index}`));
    expect(unwrap(format(clusters))).toContain('Error of c9. -o wide shows the messages of 2 more clusters.');
    expect(formatHeadings(clusters, [], { ...LAYOUT, size: 'all' })).toContain('Error of c11.');
  });

  test('each command is printed once and unbroken, after the step that protects etcd', () => {
    const remove = (name: string) => `kubectl delete machine -n fleet ${name}-${'x'.repeat(90)}`;
    const docs = 'kubectl audit-policy docs rollouts';
    const clusters = ['a', 'b'].map((name) =>
      failed(name, { message: `Remove its etcd member: see "${docs}". Then run "${remove(name)}". Wait.` }),
    );
    expect(listCommands(format(clusters))).toEqual([docs, remove('a'), remove('b')]);
    expect(
      format(clusters)
        .match(/etcd member|delete machine/g)
        ?.join(),
    ).toBe('etcd member,delete machine,etcd member,delete machine');
  });

  test.each([
    '(run "kubectl delete machine -n fleet a")',
    '(x) Run "kubectl delete machine -n other a" (x)',
    '(x) Run "kubectl delete machine -n fleet a -A --all" (x)',
    '(x) Run "kubectl delete machine -n fleet a; id" (x)',
    '(x) Run "kubectl delete namespace -n fleet other" (x)',
    '(x\n           kubectl delete namespace a)',
  ])('the quoted error %j stays text', (error) =>
    expect(listCommands(format([failed('a', { message: `It failed ${error}.` })]))).toEqual([]),
  );

  test.each([
    ['change-now', (metadata: object) => formatChangeNowCommand(readObjectMeta({ metadata }), '11111111')],
    ['resume', (metadata: object) => formatResumeCommand(readObjectMeta({ metadata }))],
  ])('1,000 clusters in several namespaces share one %s command, as an example', (_name, formatCommand) => {
    const clusters = Array.from({ length: 1000 }, (_, index) => {
      const [name, namespace] = [`c${index}`, `team-${index % 3}`];
      return queued(name, { namespace, message: `It waits. Run ${formatCommand({ name, namespace })}.` });
    });
    const text = format(clusters, [], { isAcrossNamespaces: true });
    expect(unwrap(text)).toContain('for example team-0/c0: It waits.');
    expect(listCommands(text)).toEqual([formatCommand({ name: 'c0', namespace: 'team-0' }).split('"')[1]]);
  });
});

describe('a halt', () => {
  test('says what happened, why, and what to do, with the etcd step before the revert', () =>
    expect(format([halted('a'), failed('b')], [{ ...HALT, etcdStep: 'Keep Machine "m".' }]).split('\n\n')[0])
      .toBe(`Policy:  p, revision 11111111
Status:  ✗ Halted since 2026-11-01 12:00 UTC. 0 of 2 clusters done, 1 needs you, 1 waiting.
         a keeps revision 00000000.
Why:     The revision broke cluster "b" (it is down).
         b (RolloutFailed): Error of b.
Next:    Save the broken node's logs first, because a revert can delete it.
         Keep Machine "m".
         Revert the edit in Git. If the policy is not in Git, run:
           kubectl audit-policy undo -n fleet p --to 00000000
         If the policy is not the cause, repair the broken cluster. The rollout then continues.`));

  test('is reported once for many namespaces, even if the user cannot read its details', () => {
    const text = format(['y', 'z'].map((namespace) => halted('a', { namespace })));
    expect(text.match(/✗ Halted|It is halted|Revert/g)).toEqual(['✗ Halted', 'It is halted', 'Revert']);
  });

  test('lists up to three policies, and omits the time if operator version 0.1.0 recorded it', () => {
    const policies = ['a', 'b', 'c', 'd', 'e'].map((namespace) => ({ namespace, name: 'p' }));
    expect(unwrap(format([], [{ ...HALT, policies, since: null }], { isAcrossNamespaces: true }))).toContain(
      'a/p, b/p, c/p and 2 more, revision 11111111 Status: ✗ Halted. Why: The revision broke cluster "fleet/b"',
    );
  });

  test("never turns a tenant's text into a command", () => {
    const broke = { namespace: 'fleet', name: 'kubectl delete ns a', error: 'run "kubectl delete ns b"' };
    expect(format([], [{ ...HALT, broke }])).toContain(
      `cluster 'kubectl delete ns a' (run 'kubectl delete ns b').`,
    );
  });
});

function createPrinter(now: () => number) {
  const seen = { out: '' };
  const io = { out: (text: string) => void (seen.out += text) } as Io;
  const view = { list: '', resource: '', gap: 2, columns: listColumns(true, now) };
  return { seen, printer: new Printer(view, { output: 'wide', allNamespaces: true }, io) };
}

describe('the size', () => {
  const usual = [
    updating('staging-eu-central-1', { isCanary: true }),
    queued('prod-ap-southeast-2', { wave: 1, ...waiting('waveSoak', NOON) }),
    queued('prod-us-east-1', { state: 'ControlPlaneUnreadable', message: 'Long text. '.repeat(60) }),
  ].map((each) => ({
    ...each,
    namespace: 'team-payments',
    policy: { name: 'baseline-v2', hash: '11111111' },
  }));

  test('usual names fit 100 columns, also across namespaces', () =>
    expect(measure(format(usual, [HALT], { isAcrossNamespaces: true }))).toBeLessThanOrEqual(100));

  test('a very long name is left whole, and keeps its status', () => {
    const name = 'x'.repeat(63);
    expect(parseTable(format([queued(name)]))).toMatchObject([
      { CLUSTER: name, STATUS: '○ Waiting for its turn' },
    ]);
    expect(measure(format([queued(name)]))).toBeLessThanOrEqual(100);
  });

  test('-o wide fits 160 columns, and ROLLED OUT describes the desired revision', () => {
    const { printer, seen } = createPrinter(() => 0);
    printer.printAll([halted('a'), cluster('b'), ...usual]);
    expect(measure(seen.out)).toBeLessThanOrEqual(160);
    expect(parseTable(seen.out).slice(0, 2)).toMatchObject([
      { RUNNING: '00000000', DESIRED: '11111111', 'ROLLED OUT': 'no' },
      { RUNNING: '11111111', 'ROLLED OUT': 'yes' },
    ]);
  });

  test.each<[string, (index: number) => Partial<ClusterState>]>([
    ['three waves', (index) => ({ wave: index % 3 })],
    ['100 waves', (index) => ({ wave: index % 100 })],
    ['1,000 namespaces', (index) => ({ namespace: `team-${index}` })],
    ['200 policies', (index) => ({ policy: { name: `p${index % 200}`, hash: String(index % 200) } })],
    [
      '1,000 windows',
      (index) => waiting('window', new Date(Date.parse(NOON) + index * 60_000).toISOString()),
    ],
  ])('1,000 clusters with %s fit one screen, which names the cluster that needs a user', (_, vary) => {
    const clusters = Array.from({ length: 1000 }, (_, index) =>
      (index === 777 ? failed : index < 300 ? cluster : queued)(`c${index}`, {
        ...waiting('limit'),
        ...vary(index),
      }),
    );
    const text = format(clusters, [], { size: 'folded' });
    expect(text.split('\n').length).toBeLessThanOrEqual(30);
    expect(measure(text)).toBeLessThanOrEqual(100);
    expect(text).toContain('Error of c777.');
    expect(unwrap(text)).toContain('300 of 1,000 clusters done, 1 needs you, 699 waiting. Needs you: c777.');
  });

  test('a folded row shows no revision or time that only some of its clusters have', () =>
    expect(
      parseTable(
        format(
          [
            queued('a', { state: 'OutsideWindow', ...waiting('window', NOON) }),
            queued('b', { state: 'OutsideWindow', running: null }),
          ],
          [],
          { size: 'folded' },
        ),
      ),
    ).toEqual([{ CLUSTER: '2 clusters', RUNNING: 'various', AGE: '-', STATUS: '○ Waiting for its window' }]));
});

describe('--watch', () => {
  const before = [queued('a'), updating('b', { since: NOON })];
  const reworded = [queued('a', { message: 'Other.' }), updating('b', { since: '2026-11-01T11:00:00Z' })];

  test('repeats no row for a new message or age, and explains a halt once', () => {
    const view = new WatchView();
    view.formatStart(before, [], LAYOUT);
    expect(view.formatChanges(reworded, [], LAYOUT)).toBe('');
    expect(view.formatChanges([queued('a'), failed('b')], [HALT], LAYOUT)).toMatch(
      /^b .* update failed\n\nPolicy: [^]*Error of b[^]* undo /,
    );
    expect(view.formatChanges([halted('a'), failed('b')], [HALT], LAYOUT)).toMatch(
      /^a .* the halt to end\n$/,
    );
  });

  test('prints a command that appears later, once', () => {
    const command = 'kubectl delete pod -n fleet b-0';
    const stuck = (message: string) => [updating('b', { obstacle: 'needsUser', message })];
    const view = new WatchView();
    view.formatStart(stuck('It waits.'), [], LAYOUT);
    expect(listCommands(view.formatChanges(stuck(`Run "${command}".`), [], LAYOUT))).toEqual([command]);
    expect(view.formatChanges(stuck(`Now run "${command}".`), [], LAYOUT)).toBe('');
  });

  test('starts with the errors, and ends with the result unless nothing has changed', () => {
    const view = new WatchView();
    expect(view.formatStart([failed('b')], [], LAYOUT)).toContain('Error of b.');
    expect(view.formatEnd([failed('b')], [], LAYOUT)).toBe('');
    expect(view.formatEnd([cluster('b')], [], LAYOUT)).toContain('✔ Done. 1 of 1');
  });

  test('repeats no row of a plain table either', () => {
    const { printer, seen } = createPrinter(() => LAYOUT.nowMs);
    printer.printAll(before);
    seen.out = '';
    printer.printChanged(reworded);
    printer.printChanged([cluster('b')]);
    expect(seen.out).toMatch(/^fleet +b .* Done\n$/);
  });
});
