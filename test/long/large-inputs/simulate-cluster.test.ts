import { MAX_MEGABYTES, simulateLargeCluster } from '../../../bench/simulate/memory.ts';
import { buildProgram, type BuiltProgram } from '../../support/operator-process.ts';

let program: BuiltProgram;
beforeAll(() => {
  program = buildProgram();
});
afterAll(() => program.remove());

/** Sums the numbers that the pattern's first group captures. */
function sumMatches(text: string, pattern: RegExp): number {
  return [...text.matchAll(pattern)].reduce(
    (sum, [, found = '']) => sum + Number(found.replaceAll(',', '')),
    0,
  );
}

test.each([10, 1000, 15_000])(
  "with %d namespaces, the output tables add up to the log's totals, and memory use stays within the limit",
  async (namespaces) => {
    const { events, output, peakMegabytes } = await simulateLargeCluster(program.path, namespaces);
    const extractTable = (header: string): string => output.split(header)[1]?.split('\n\n')[0] ?? '';
    const [rules, activities] = [extractTable('MAIN ACTIVITY'), extractTable('WHO DOES WHAT')];
    const dropped = sumMatches(rules, / None +([\d,]+) /g);
    const shown = sumMatches(activities, /^ +([\d,]+) /gm);
    const rest = sumMatches(activities, /more rows, ([\d,]+) events/g);
    expect(sumMatches(output, /^Log: ([\d,]+) events/g)).toBe(events);
    expect(rest).toBeGreaterThan(0);
    expect(dropped + shown + rest).toBe(events);
    expect(peakMegabytes).toBeLessThan(MAX_MEGABYTES);
  },
  600_000,
);
