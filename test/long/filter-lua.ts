import * as fc from 'fast-check';
import { renderCollectorConfig } from '../../src/logs/collectors/collector-text.ts';
import { runCollector } from '../collectors/ask.ts';
import { compareFilter } from './filter/compare.ts';
import { assertFiltersUnparsable } from './filter/unparsable.ts';

/**
 * Compares the filter for Fluent Bit, run by LuaJIT, with our own evaluation, and fuzzes its reader of JSON.
 * `node test/long/filter-lua.ts [N]` takes only every Nth test vector. The exit status is 1 on any difference.
 */
const FUZZED = 5000;
const TRUNCATED = '"annotations":{"audit.k8s.io/truncated":"true"}';

/**
 * Checks that any JSON survives in a shortened event, that a user name matches however it is escaped, and that a cut line keeps
 * only what precedes its bodies.
 */
async function fuzz(): Promise<number> {
  const user = 'jö😀\n"€';
  const escaped = user.replaceAll(/[^]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
  const text = renderCollectorConfig({ rules: [{ level: 'Request', users: [user] }] }, 'fluent-bit');
  const event = (level: string, rest: string) =>
    `{"level":"${level}","auditID":"1","user":{"username":"${escaped}"},${rest}}`;
  const pairs = (
    await fc.sample(fc.tuple(fc.json({ stringUnit: 'binary' }), fc.nat()), { seed: 1, numRuns: FUZZED })
  ).flatMap(([json, at]) => {
    const line = event('RequestResponse', `"responseObject":${json},"requestObject":${json}`);
    const cut = line.slice(0, at % line.length).toWellFormed();
    return [
      [line, event('Request', `"requestObject":${json}`)],
      [cut, cut.includes('"responseObject":') ? event('Request', TRUNCATED) : cut],
    ] as const;
  });
  let different = 0;
  for await (const answers of runCollector('fluent-bit', [
    { text, lines: pairs.map(([line]) => line), form: 'text' },
  ]))
    different += pairs.filter(([, expected], i) => answers[i] !== expected).length;
  console.log(`fluent-bit, generated JSON: ${pairs.length} lines, ${different} different`);
  return different;
}

await assertFiltersUnparsable('fluent-bit');
process.exitCode = Number(
  (await fuzz()) + (await compareFilter('fluent-bit', Number(process.argv[2] ?? 1))) > 0,
);
