/** Orders versions by their numbers. Compared as text, 0.10.0 would come before 0.9.0. */
export function compareReleases(a: string, b: string): number {
  return a.localeCompare(b, 'en', { numeric: true });
}
