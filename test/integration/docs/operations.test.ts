import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { splitShellWords } from '../../../src/analysis/request-parsing/kubectl-line.ts';
import { sharedApi, sharedKubeconfig } from '../../support/api.ts';
import { renderChart } from '../../support/chart.ts';
import { runOn } from '../../support/cli.ts';
import { eventually } from '../../support/eventually.ts';
import { dig } from '../../support/json.ts';
import { fleet } from '../../support/fleet.ts';
import { configMaps } from '../../support/kinds.ts';
import { createNamespace } from '../../support/namespace.ts';
import { readSectionCommands, Reader } from '../../support/reader.ts';
import { readShownCommands } from '../../support/shown-commands.ts';

const PAGE = 'docs/operations.md';
const PLUGIN = 'kubectl audit-policy ';

test('the plugin commands in docs/operations.md are valid', async () => {
  const commands = readShownCommands(PAGE).map(({ command }) => command);
  const own = commands.filter((command) => command.startsWith(PLUGIN));
  expect(own).toHaveLength(2);
  for (const command of own) {
    const { code } = await runOn(sharedKubeconfig(), splitShellWords(command.slice(PLUGIN.length)));
    // Exit code 1 means that something is wrong, or that there is no cluster yet. Exit code 2 would mean a usage error.
    expect([0, 1]).toContain(code);
  }
});

test('the documented command grants KCM 1.11 the missing permission to clear a policy', async () => {
  const reader = await Reader.start(sharedKubeconfig());
  const mayClear =
    'kubectl auth can-i delete configmaps --as system:serviceaccount:kcm-system:kcm-controller-manager -n default';
  try {
    expect((await reader.run(mayClear)).out).toContain('no');
    for (const command of readSectionCommands('docs/reference/kcm.md', 'Let KCM 1.11 clear a policy'))
      expect(await reader.run(command)).toMatchObject({ code: 0 });
    await eventually(async () => expect((await reader.run(mayClear)).code).toBe(0));
  } finally {
    await reader.run('kubectl delete clusterrole,clusterrolebinding kcm-clear-policies --ignore-not-found');
    await reader.stop();
  }
});

test('docs/operations.md names only alerts that exist, and pages on every critical alert of the chart', async () => {
  const text = await readFile('charts/audit-policy-operator/files/alerts.yaml', 'utf8');
  const rules = parse(text) as { alert: string; labels: { severity: string } }[];
  const [page = ''] = (await readFile(PAGE, 'utf8')).split('### Detect lost events');
  const named = page.match(/(?<=`)AuditPolicy\w+/g) ?? [];
  expect(rules.map(({ alert }) => alert)).toEqual(expect.arrayContaining(named));
  const critical = rules.filter(({ labels }) => labels.severity === 'critical').map(({ alert }) => alert);
  expect(page.match(/(?<=Page on `)\w+/g)).toEqual(critical);
});

test('the values in docs/operations.md label the ServiceMonitor and the alerts', async () => {
  const [, values = ''] = /```yaml\n(metrics:\n.*?)```/s.exec(await readFile(PAGE, 'utf8')) ?? [];
  const folder = await mkdtemp(join(tmpdir(), 'audit-policy-docs-'));
  try {
    const file = join(folder, 'values.yaml');
    await writeFile(file, values.replaceAll('kube-prometheus-stack', 'mine'));
    const served = ['ServiceMonitor', 'PrometheusRule'].map((kind) => `monitoring.coreos.com/v1/${kind}`);
    const objects = await renderChart(['--values', file, '--api-versions', served.join()]);
    const labelled = objects.filter(({ metadata }) => dig(metadata, 'labels', 'release') === 'mine');
    expect(labelled.map(({ kind }) => kind).toSorted()).toEqual(['PrometheusRule', 'ServiceMonitor']);
  } finally {
    await rm(folder, { recursive: true });
  }
});

test('the commands in docs/minimum.md install a minimum policy, move it to the "refuse" key, save a copy of it, and write a report', async () => {
  const blocks = (await readFile('docs/minimum.md', 'utf8')).matchAll(/^```sh\n(kubectl .*?)^```/gms);
  const [warn = '', refuse = '', save = '', report = '', ...more] = [...blocks].map(([, block]) => block);
  expect(more).toEqual([]);
  const api = await sharedApi();
  const namespace = await createNamespace(api, 'minimum');
  const reader = await Reader.start(sharedKubeconfig(), {
    'audit-policy-system': namespace,
    '=minimum.yaml': '=examples/minimum.yaml',
    'installed.yaml': '~/installed.yaml',
    '-A --minimum minimum.yaml': `-n ${namespace} --minimum examples/minimum.yaml`,
    'audit.html': '~/audit.html',
  });
  const minimum = await readFile('examples/minimum.yaml', 'utf8');
  const readData = async () => (await api.get(configMaps(namespace, 'audit-policy-minimum'))).data;
  try {
    expect(await reader.run(warn)).toMatchObject({ code: 0 });
    expect(await readData()).toEqual({ warn: minimum });
    expect(await reader.run(refuse)).toMatchObject({ code: 0 });
    expect(await readData()).toEqual({ refuse: minimum });
    expect(await reader.run(save)).toMatchObject({ code: 0 });
    const lint = 'lint --minimum installed.yaml examples/policies/rke2-log-nothing.yaml';
    expect((await reader.run(PLUGIN + lint)).out).toMatch(/error: .*AP056/s);
    await fleet(api, namespace).createDeployment('unaudited', {});
    expect(await reader.run(report)).toMatchObject({ code: 1 });
    expect((await reader.run('cat audit.html')).out).toContain('unaudited');
  } finally {
    await reader.stop();
    api.close();
  }
});
