import { renderChart, set } from '../support/chart.ts';

/** Returns the log path that the admission policy of the rendered chart injects. */
export async function renderInjectedLogPath(): Promise<string> {
  const manifests = await renderChart(set({ 'injection.enabled': true }));
  const [, path] = /'path=(\/[^']+)'/.exec(JSON.stringify(manifests)) ?? [];
  if (path === undefined) throw new Error('the rendered chart injects no log path');
  return path;
}
