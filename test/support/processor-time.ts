const SAMPLE = JSON.stringify(
  Array.from({ length: 20_000 }, (_, n) => ({ name: `name-${n}`, list: [n, 'a'] })),
);
/** The time in which the reference machine parses the sample. */
const SAMPLE_MS = 10;

function usedMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

const sampleTimesMs = Array.from({ length: 9 }, () => {
  const before = usedMs();
  JSON.parse(SAMPLE);
  return usedMs() - before;
});
const slowness = Math.max(1, (sampleTimesMs.sort((a, b) => a - b)[4] ?? 0) / SAMPLE_MS);

/**
 * Returns the processor time of this process, in milliseconds of a reference machine. Tests use it to catch unbounded work.
 * Neither a slow machine nor other programs add to it.
 */
export function processorMs(): number {
  return usedMs() / slowness;
}
