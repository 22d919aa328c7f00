const MICRO_TIME = /^.{10}T(?:[01]\d|2[0-3]):\d\d:[0-5]\d\.\d{6}Z$/;
let lastMinute = { text: '', startMs: NaN };

/** Equivalent to `Date.parse`, but faster, because neighbouring events share their minute. */
export function parseTime(time: string): number {
  if (!MICRO_TIME.test(time)) return Date.parse(time);
  const text = time.slice(0, 16);
  if (text !== lastMinute.text) lastMinute = { text, startMs: Date.parse(`${text}:00Z`) };
  // Read the digits of SS.mmm.
  let milliseconds = 0;
  for (let at = 17; at < 23; at++) if (at !== 19) milliseconds = milliseconds * 10 + time.charCodeAt(at) - 48;
  return lastMinute.startMs + milliseconds;
}
