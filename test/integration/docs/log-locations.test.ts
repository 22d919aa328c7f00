import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { posix } from 'node:path';
import { readExample, readKofReceiver, toRotatedPath } from '../../collectors/examples.ts';
import { renderInjectedLogPath } from '../../collectors/injected-log-path.ts';
import { sharedKubeconfig } from '../../support/api.ts';
import { type ChartBench, startChartBench } from '../../support/cluster-chart.ts';
import { asArray, dig } from '../../support/json.ts';
import { Reader } from '../../support/reader.ts';
import { readShellBlock } from '../../support/shown-commands.ts';

const GUIDE = readFileSync('docs/shipping.md', 'utf8');
const POLICY = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n  - level: Metadata\n';
const INFRASTRUCTURE = { apiVersion: 'infrastructure.cluster.x-k8s.io/v1beta2', kind: 'Infra', name: 'i' };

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

  test('Fluent Bit reads the file, and no rotated file', () => {
    const patterns = String(dig(readExample('fluent-bit'), 'pipeline', 'inputs', 0, 'path')).split(',');
    expect([path, toRotatedPath(path)].map((file) => countMatches(patterns, file))).toEqual([1, 0]);
  });

  test.each([
    ['otel-file', dig(readExample('otel-file'), 'receivers', 'file_log')],
    ['vector', dig(readExample('vector'), 'sources', 'audit')],
  ])('%s reads the file and its rotated files', (_name, input) => {
    expect([path, toRotatedPath(path)].map((file) => countMatches(dig(input, 'include'), file))).toEqual([
      1, 1,
    ]);
  });

  test('kof reads the file and its rotated files through one mount', () => {
    expect([path, toRotatedPath(path)].map(countKofMatches)).toEqual([1, 1]);
  });

  test('the shipping guide has a command that saves the file', () => {
    expect(GUIDE).toContain(toProxyPath(path).replace('audit.log ', ''));
  });
});

test("the kof example still reads kof's default folder", () => {
  expect(countKofMatches('/var/log/kubernetes/audit.log')).toBe(1);
});

test('the shipping guide gives the injected path', async () => {
  const path = await renderInjectedLogPath();
  expect(readDefaultLog('Injection')).toContain(`\`${path}\``);
});

test.each(['kubeadm', 'k0s', 'rke2'])(
  'the shipping guide gives the default log of the %s chart',
  async (chart) => {
    const [, path] = /audit-log-path(?:=|":"|","value":")([^"]+)/.exec(await renderCluster(chart)) ?? [];
    expect(readDefaultLog('Flux')).toBe(path === '-' ? 'standard output' : `\`${path}\``);
  },
);

test("the shipping guide's command saves the rotated files too, oldest first", async () => {
  const names = [toRotatedPath('audit.log'), 'audit.log'];
  // The kubelet lists a folder with Go's file server.
  const listing = `<!doctype html>\n<pre>\n${names.map((name) => `<a href="${name}">${name}</a>\n`).join('')}</pre>\n`;
  const server = createServer(({ url = '' }, response) =>
    response.end(url.endsWith('/') ? listing : `${posix.basename(url)}\n`),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const reader = await Reader.start(sharedKubeconfig());
  const commands = readShellBlock('docs/shipping.md', 'Where is my log?');
  const kubectl = `kubectl --kubeconfig /dev/null --server http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { out } = await reader
    .run(commands.replaceAll('kubectl', kubectl).replace('> audit.log', ''))
    .finally(() => reader.stop());
  server.close();
  expect(out.trim().split('\n')).toEqual(names);
});
