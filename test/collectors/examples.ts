import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { dig } from '../support/json.ts';

/** Parses a file of examples/collectors. With `root`, its paths in /var and /etc move below that folder. */
export function readExample(name: string, root = ''): unknown {
  const text = readFileSync(`examples/collectors/${name}.yaml`, 'utf8');
  return parse(text.replaceAll(/(\/hostfs)?\/(var|etc)\//g, (path) => root + path));
}

/** The environment that the examples' comments ask for. */
export const COLLECTOR_ENV = { CLUSTER: 'edge-1', OTEL_K8S_NODE_NAME: 'node-1' };

/** Returns the settings that the kof example gives to the collector on each node. */
export function readKofConfig(root = ''): unknown {
  const annotations = dig(
    readExample('kof-cluster-deployment', root),
    'spec',
    'config',
    'clusterAnnotations',
  );
  const values: unknown = parse(String(dig(annotations, 'k0rdent.mirantis.com/kof-collectors-values')));
  return dig(values, 'opentelemetry-kube-stack', 'collectors', 'daemon', 'config');
}

export const readKofReceiver = (root = ''): unknown =>
  dig(readKofConfig(root), 'receivers', 'filelog/k8s_audit');

/** Returns a name that kube-apiserver gives to a log when it rotates the log. */
export const toRotatedPath = (path: string): string => path.replace(/\.log$/, '-2026-12-01T10-00-00.000.log');

/** Returns the lines that the shipping guide prints for a store, in the first code block below a heading. */
export function readStoreCommands(heading: string, store: 'VictoriaLogs' | 'Loki'): string {
  const [, section = ''] = readFileSync('docs/shipping.md', 'utf8').split(`# ${heading}\n`);
  const [, lines] = new RegExp(`^# ${store}.*\\n((?:[^#\`].*\\n)+)`, 'm').exec(section) ?? [];
  if (lines === undefined) throw new Error(`the guide has nothing for ${store} under: ${heading}`);
  return lines.trim();
}
