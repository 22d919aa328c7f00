import { parseArgs } from 'node:util';
import { playHistory } from '../unit/operator/controllers/rollout-model/history.ts';
import { isException } from '../unit/operator/controllers/rollout-model/invariants.ts';

/**
 * Simulates random histories of a fleet, and counts the violated invariants and the documented exceptions. `--seed` selects the first
 * history, and `--count` the number of histories. `--count 1` prints the whole history. `--without-everyday-events` omits the events in
 * everyday.ts, `--without-wave-events` those in wave-events.ts, and `--without-windows` those in windows.ts.
 * Some histories have the events in drift.ts or etcd-events.ts. `--with-drift` and `--with-etcd-events` add them to every history.
 */
const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    count: { type: 'string', default: '20000' },
    'without-everyday-events': { type: 'boolean' },
    'without-wave-events': { type: 'boolean' },
    'without-windows': { type: 'boolean' },
    'with-drift': { type: 'boolean' },
    'with-etcd-events': { type: 'boolean' },
  },
});
const [first, count] = [Number(values.seed), Number(values.count)];
const options = {
  hasEverydayEvents: !values['without-everyday-events'],
  ...(values['without-wave-events'] && { hasWaveEvents: false }),
  ...(values['without-windows'] && { hasWindows: false }),
  ...(values['with-drift'] && { hasDrift: true }),
  ...(values['with-etcd-events'] && { hasEtcdEvents: true }),
  trace: count === 1 ? console.log : undefined,
};
const found = new Map<string, number[]>();
const guarded = new Set<number>();
for (let seed = first; seed < first + count; seed += 1)
  for (const what of await playHistory(seed, { ...options, onEtcdGuard: () => guarded.add(seed) }))
    found.set(what, [...(found.get(what) ?? []), seed]);

console.log(
  `${count} histories from seed ${first}. The etcd guard held a change in ${guarded.size} of them.`,
);
for (const [what, seeds] of [...found].sort()) {
  const verdict = isException(what) ? 'exception' : 'BROKEN';
  console.log(
    `${String(seeds.length).padStart(6)}  ${verdict}: ${what} (seeds ${seeds.slice(0, 8).join(', ')})`,
  );
}
if (![...found.keys()].every(isException)) process.exitCode = 1;
