import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import {
  readExample,
  readKofReceiver,
  renderInjectedLogPath,
  toRotatedPath,
} from '../../collectors/examples.ts';
import { sharedKubeconfig } from '../../support/api.ts';
import { type ChartBench, startChartBench } from '../../support/cluster-chart.ts';
import { asArray, dig } from '../../support/json.ts';

const GUIDE = readFileSync('docs/shipping.md', 'utf8');
const POLICY = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n  - level: Metadata\n';
const INFRASTRUCTURE = { apiVersion: 'infrastructure.cluster.x-k8s.io/v1beta2', kind: 'Infra', name: 'i' };
const DAEMON_SET = readExample('otel-daemonset-values');

let bench: ChartBench;
beforeAll(async () => {
  bench = await startChartBench(sharedKubeconfig());
});
afterAll(() => bench.stop());

async function renderCluster(chart: string, audit: object = {}): Promise<string> {
  const manifests = await bench.render(`charts/cluster-templates/${chart}`, 'edge', {
    infrastructureRef: INFRASTRUCTURE,
    machineTemplateRef: INFRASTRUCTURE,
    version: chart === 'rke2' ? 'v1.36.3+rke2r1' : 'v1.36.3',
    audit: { ...audit, policyRef: await bench.deliver('edge', POLICY) },
  });
  return JSON.stringify(manifests);
}

/** Returns the file that a cluster chart recommends when it rejects a path. These charts have no default file. */
async function renderRecommendedPath(chart: string): Promise<string> {
  const message = await renderCluster(chart, { logPath: '/dev/stdout' }).catch(String);
  const [, path] = /Use (\/\S+),/.exec(message) ?? [];
  if (path === undefined) throw new Error(`the ${chart} chart recommends no path: ${message}`);
  return path;
}

const countMatches = (patterns: unknown, path: string): number =>
  asArray(patterns, 'patterns').filter((pattern) => posix.matchesGlob(path, String(pattern))).length;
const toProxyPath = (path: string): string => `/proxy/logs/${posix.relative('/var/log', path)} `;
const readDefaultLog = (delivery: string) =>
  new RegExp(`^\\| ${delivery} +\\| (.+?) +\\|`, 'm').exec(GUIDE)?.[1];

/** kof-collectors 1.11 mounts /var/log/kubernetes at the same path, and the whole node at /hostfs. */
function countKofMatches(path: string): number {
  const patterns = dig(readKofReceiver(), 'include');
  const direct = path.startsWith('/var/log/kubernetes/') ? countMatches(patterns, path) : 0;
  return direct + countMatches(patterns, `/hostfs${path}`);
}

describe.each([
  ['injection', renderInjectedLogPath],
  ['the kubeadm chart', () => renderRecommendedPath('kubeadm')],
  ['the k0s chart', () => renderRecommendedPath('k0s')],
])('the log file of %s', (_, renderPath) => {
  let path: string;
  beforeAll(async () => {
    path = await renderPath();
  });

  test.each([
    ['fluent-bit', String(dig(readExample('fluent-bit'), 'pipeline', 'inputs', 0, 'path')).split(',')],
    ['vector', dig(readExample('vector'), 'sources', 'audit', 'include')],
  ])('%s reads the file, and no rotated file', (_name, patterns) => {
    expect([path, toRotatedPath(path)].map((file) => countMatches(patterns, file))).toEqual([1, 0]);
  });

  test.each([
    ['otel-file', readExample('otel-file')],
    ['otel-daemonset-values', dig(DAEMON_SET, 'alternateConfig')],
  ])('%s reads the file and its rotated files', (_name, configuration) => {
    const patterns = dig(configuration, 'receivers', 'file_log', 'include');
    expect([path, toRotatedPath(path)].map((file) => countMatches(patterns, file))).toEqual([1, 1]);
  });

  test('kof reads the file and its rotated files through one mount', () => {
    expect([path, toRotatedPath(path)].map(countKofMatches)).toEqual([1, 1]);
  });

  test('the DaemonSet mounts the folder, even on a node where the folder is missing', () => {
    const folder = posix.dirname(path);
    const mount = asArray(dig(DAEMON_SET, 'extraVolumeMounts'), 'mounts').find(
      (each) => dig(each, 'mountPath') === folder,
    );
    expect(mount).toHaveProperty('readOnly', true);
    expect(dig(DAEMON_SET, 'extraVolumes')).toContainEqual({
      name: dig(mount, 'name'),
      hostPath: { path: folder, type: 'DirectoryOrCreate' },
    });
  });

  test('the shipping guide has a command that saves the file', () => {
    expect(GUIDE).toContain(toProxyPath(path));
  });
});

test("the kof example still reads kof's default folder", () => {
  expect(countKofMatches('/var/log/kubernetes/audit.log')).toBe(1);
});

test('the shipping and tuning guides give the injected path', async () => {
  const path = await renderInjectedLogPath();
  expect(readDefaultLog('Injection')).toContain(`\`${path}\``);
  expect(readFileSync('docs/tuning.md', 'utf8')).toContain(toProxyPath(path));
});

test.each(['kubeadm', 'k0s', 'rke2'])(
  'the shipping guide gives the default log of the %s chart',
  async (chart) => {
    const [, path] = /audit-log-path(?:=|":"|","value":")([^"]+)/.exec(await renderCluster(chart)) ?? [];
    expect(readDefaultLog('Flux')).toBe(path === '-' ? 'standard output' : `\`${path}\``);
  },
);
