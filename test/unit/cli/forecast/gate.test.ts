import { checkForecast } from '../../../../src/cli/commands/diff/gate.ts';
import { UsageError } from '../../../../src/cli/io.ts';
import { getHash, withSite, type Commit, type SiteOptions, type View } from './site.ts';

interface Case extends SiteOptions {
  history?: (Commit | number)[];
  commit?: Commit;
  view?: View;
}

const EDIT = { rules: 'edit' } as const;
const HALTED: (Commit | number)[] = [{ rules: 'bad' }, 36];
const NO_WAVES = { canary: { wave: null }, staging: { wave: null } };
const FORCED = { ...EDIT, policy: { 'change-now': getHash('edit') } };

/** Returns the checks that fail, and those that cannot be decided with a question mark. */
const runGate = ({ commit = EDIT, history = [], view, ...options }: Case) =>
  withSite(options, history, async (site) => {
    const diff = await site.diff(commit, view);
    return (['denial', 'stall', 'untested'] as const).flatMap((cause) => {
      try {
        return checkForecast([cause], diff, { err: () => undefined }) === 0 ? [] : cause;
      } catch (error) {
        if (!(error instanceof UsageError)) throw error;
        return `${cause}?`;
      }
    });
  });

test.each<[string, Case]>([
  ['an edit that staging tests first', {}],
  ['an edit in a fleet without waves', { history: [NO_WAVES, 2] }],
  ['an edit that waits for a window', { history: [{ production: { window: 'Sat 22:00-23:00' } }] }],
  [
    'a revert during a hold',
    { history: [EDIT, 3, { policy: { propagation: 'Hold' } }], commit: { rules: 'first' } },
  ],
  ['a new first wave without an edit', { commit: { production: { wave: '-2' } } }],
  ['a revert after a halt', { history: HALTED, commit: { rules: 'first' } }],
  ['a fix for a broken canary', { history: HALTED }],
  [
    'a forced revert',
    { history: [EDIT, 30], commit: { rules: 'first', policy: { 'change-now': getHash('first') } } },
  ],
])('%s passes', async (_, given) => {
  expect(await runGate(given)).toEqual([]);
});

test.each<[string, Case, string]>([
  ['a canary wave without a cluster', { commit: { ...EDIT, policy: { 'canary-wave': '-2' } } }, 'stall'],
  ['an invalid soak time', { commit: { ...EDIT, policy: { soak: 'long' } } }, 'stall'],
  ['a halted revision', { history: [...HALTED, { rules: 'first' }, 15], commit: { rules: 'bad' } }, 'stall'],
  [
    'rules that the clusters are too old for',
    { traits: { kind: 'dark' }, commit: { rules: 'recent' } },
    'stall',
  ],
  [
    'a fleet that has not shipped its logs',
    { traits: { hasClass: true }, commit: { ...EDIT, policy: { log: '' } } },
    'stall',
  ],
  ['an operator that writes nothing', { args: ['--dry-run=true'] }, 'stall'],
  [
    'an edit that moves production before staging',
    { commit: { ...EDIT, production: { wave: '-2' } } },
    'untested',
  ],
  ['a forced edit', { commit: FORCED }, 'untested'],
  ['a forced edit in a fleet without waves', { history: [NO_WAVES, 2], commit: FORCED }, 'untested'],
])('%s fails', async (_, given, cause) => {
  expect(await runGate(given)).toEqual([cause]);
});

test('a new invalid window is a denial only if the webhook runs', async () => {
  const commit = { production: { window: 'weekends' } };
  expect(await runGate({ commit, args: ['--webhook-bind-address=:9443'] })).toEqual(['denial']);
  expect(await runGate({ commit })).toEqual([]);
});

test("no check passes for a tenant, who cannot read the operator's settings or staging", async () => {
  expect(await runGate({ view: { namespace: 'live', isTenant: true } })).toEqual([
    'denial?',
    'stall?',
    'untested?',
  ]);
});
