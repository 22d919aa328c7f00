/** The fields of an event have a few levels. JSON.stringify overflows the stack at some thousands. */
export const MAX_FIELD_DEPTH = 1000;
/**
 * A client chooses its bodies, and could hide a request behind a lower limit. This is the limit of kube-apiserver's own
 * decoder: `maxNestingDepth` in https://go.dev/src/encoding/json/scanner.go.
 */
export const MAX_BODY_DEPTH = 10_000;

/** Whether a parsed value has more than `maxDepth` levels of objects and lists. Does not recurse. */
export function exceedsDepth(value: unknown, maxDepth: number): boolean {
  let level = typeof value === 'object' && value !== null ? [value] : [];
  for (let depth = 0; depth < maxDepth && level.length > 0; depth++) {
    const next: object[] = [];
    for (const parent of level)
      for (const child of Object.values(parent) as unknown[])
        if (typeof child === 'object' && child !== null) next.push(child);
    level = next;
  }
  return level.length > 0;
}
