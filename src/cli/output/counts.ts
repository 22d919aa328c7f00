/** Counts how often each label occurs, in order of first occurrence. */
export function countLabels(labels: readonly string[]): Record<string, number> {
  const groups = Map.groupBy(labels, (label) => label);
  return Object.fromEntries([...groups].map(([label, { length }]) => [label, length]));
}

export function formatCounts(counts: Readonly<Record<string, number>>): string {
  const parts = Object.entries(counts).map(([label, number]) => `${number} ${label}`);
  return parts.join(', ');
}
