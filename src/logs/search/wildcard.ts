/** Returns a test for any of these patterns, in which `*` stands for any text. It never backtracks, because clients choose the names. */
export function compileWildcards(patterns: readonly string[]): (text: string) => boolean {
  const exact = new Set(patterns);
  const split = patterns.map((pattern) => pattern.split('*')).filter((parts) => parts.length > 1);
  return (text) => exact.has(text) || (text !== '' && split.some((parts) => matchesParts(text, parts)));
}

function matchesParts(text: string, parts: readonly string[]): boolean {
  let end = 0;
  return parts.every((part, index) => {
    const start =
      index === 0 ? 0 : index === parts.length - 1 ? text.length - part.length : text.indexOf(part, end);
    const isFound = start >= end && text.startsWith(part, start);
    end = start + part.length;
    return isFound;
  });
}
