import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { renderChart, set } from '../support/chart.ts';
import { dig } from '../support/json.ts';

/** Parses a file of examples/collectors. With `root`, its paths in /var and /etc move below that folder. */
export function readExample(name: string, root = ''): unknown {
  const text = readFileSync(`examples/collectors/${name}.yaml`, 'utf8');
  return parse(text.replaceAll(/(\/hostfs)?\/(var|etc)\//g, (path) => root + path));
}

/** Returns the settings that the kof example gives to kof's receiver of audit logs. */
export function readKofReceiver(root = ''): unknown {
  const annotations = dig(
    readExample('kof-cluster-deployment', root),
    'spec',
    'config',
    'clusterAnnotations',
  );
  const values: unknown = parse(String(dig(annotations, 'k0rdent.mirantis.com/kof-collectors-values')));
  const daemon = dig(values, 'opentelemetry-kube-stack', 'collectors', 'daemon');
  return dig(daemon, 'config', 'receivers', 'filelog/k8s_audit');
}

/** Returns the log path that the admission policy of the rendered chart injects. */
export async function renderInjectedLogPath(): Promise<string> {
  const manifests = await renderChart(set({ 'injection.enabled': true }));
  const [, path] = /'path=(\/[^']+)'/.exec(JSON.stringify(manifests)) ?? [];
  if (path === undefined) throw new Error('the rendered chart injects no log path');
  return path;
}

/** Returns a name that kube-apiserver gives to a log when it rotates the log. */
export const toRotatedPath = (path: string): string => path.replace(/\.log$/, '-2026-12-01T10-00-00.000.log');
