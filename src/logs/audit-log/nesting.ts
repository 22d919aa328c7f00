/** Real event fields are nested only a few levels deep, and JSON.stringify overflows the stack at a few thousand levels. */
export const MAX_FIELD_DEPTH = 1000;
/**
 * The body depth limit matches that of kube-apiserver's decoder: see `maxNestingDepth` in https://go.dev/src/encoding/json/scanner.go. With
 * a lower limit, a client could hide a request by sending a deeply nested body.
 */
export const MAX_BODY_DEPTH = 10_000;

/** Whether a parsed value is nested more than `maxDepth` levels deep. The check is iterative, so it cannot overflow the stack. */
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
