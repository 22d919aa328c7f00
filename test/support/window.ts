/** Returns the annotation for a daily window of one hour, which opens in the minute of `opensAtMs`. */
export function buildWindow(opensAtMs: number): { 'auditpolicy.dev/window': string } {
  const times = [opensAtMs, opensAtMs + 3_600_000].map((ms) => new Date(ms).toISOString().slice(11, 16));
  return { 'auditpolicy.dev/window': times.join('-') };
}
