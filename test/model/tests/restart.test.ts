import { Site } from '../../unit/operator/controllers/proof/site.ts';
import { RestartInvariant } from '../restart-invariant.ts';

/** Passes three hours, and returns what the invariant has found. */
async function watch(s: Site): Promise<string[]> {
  const found = new Set<string>();
  const invariant = new RestartInvariant(s.model, (what) => found.add(what));
  for (let minute = 0; minute < 180; minute += 1) {
    await s.pass(1);
    await invariant.check();
  }
  return [...found];
}

test("production needs no restart if staging is rebuilt, and only production's copy has the annotation", () =>
  Site.start({ soak: '30m', before: (s) => s.annotateCopy('stage', 'canary-wave', null) }, async (s) => {
    s.model.remove(s.get());
    s.edit();
    s.create('staging', { namespace: 'stage', wave: -1, hasDependency: true });
    expect(await watch(s)).toEqual([]);
  }));

test("production needs no restart if staging's next edit is on hold", () =>
  Site.start({ soak: '1h' }, async (s) => {
    s.edit();
    s.editCopy('prod', 'first');
    await s.pass(20);
    s.annotateCopy('stage', 'propagation', 'Hold');
    s.editCopy('stage', 'third');
    await s.pass(5);
    s.editCopy('prod', 'second');
    expect(await watch(s)).toEqual([]);
    expect(s.hasStarted).toBe(true);
  }));

test('the invariant finds a wait that only a restart ends', () =>
  Site.start({ before: (s) => s.set({ isPaused: true }) }, async (s) => {
    s.edit();
    await s.pass(5);
    const { api } = s.model;
    const { onChange } = api;
    // The running operator misses this watch event.
    api.onChange = () => undefined;
    s.set({ isPaused: false });
    api.onChange = onChange;
    expect(await watch(s)).toEqual(['a cluster waits until the operator restarts']);
  }));
