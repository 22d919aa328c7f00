import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { dig } from '../../support/json.ts';
import { readShellBlock } from '../../support/shown-commands.ts';
import { AUDIT_LOG } from './audit-log.ts';
import type { Node } from './node.ts';
import { until } from './processes.ts';
import { OPERATOR_REPOSITORY } from './workspace.ts';

const POLICY_FILE = '/etc/kubernetes/audit-policy.yaml';
const POLICY = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules: [{level: RequestResponse, namespaces: [default], resources: [{resources: [configmaps]}]}]`;

/** Runs on the node. It accepts the token in ~/valid, and notes the cluster, the name and the size of each event. */
const STORE = `import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { OtlpStore } from './store.ts';
const store = await OtlpStore.start(undefined, '10.244.0.1');
store.reply = (records, { authorization }) => {
  if (authorization !== 'Bearer ' + readFileSync('valid', 'utf8')) return { status: 401 };
  for (const { body, labels } of records)
    appendFileSync('stored', labels['k8s.cluster.name'] + ' ' + JSON.parse(body).objectRef.name + '\\n');
  return { status: 200, kept: [] };
};
writeFileSync('url', store.url);`;

/** The example's Pod ships the standard output of a real kube-apiserver, and then a file that belongs to another user, as on k0s. */
export async function shipLogs(node: Node): Promise<void> {
  await node.writeFile(POLICY_FILE, POLICY);
  await node.runKubeadm('init', {
    extraArgs: Object.entries({ 'audit-policy-file': POLICY_FILE, 'audit-log-path': '-' }).map(
      ([name, value]) => ({ name, value }),
    ),
    extraVolumes: [{ name: 'audit', hostPath: POLICY_FILE, mountPath: POLICY_FILE, pathType: 'File' }],
  });
  const expected: string[] = [];
  const create = async (name: string, count = 1): Promise<void> => {
    // Each event has about 1 MB, which containerd splits into records of 16 KB.
    await node.run(`head -c 500000 /dev/zero | tr '\\0' a > ~/data
      for n in $(seq ${count}); do kubectl create configmap ${name}-$n --from-file=$HOME/data --dry-run=server; done`);
    for (let number = 1; number <= count; number++) expected.push(`team-a/edge-1 ${name}-${number}`);
  };
  const assertStored = () =>
    until(async () => {
      const stored = (await node.run('cat ~/stored')).split('\n');
      assert.deepEqual(
        expected.filter((line) => !stored.includes(line)),
        [],
      );
      console.log(`  the store has ${expected.length} of ${expected.length} events`);
    });

  await create('earlier');
  await install(node);
  await assertStored();

  console.log(
    "the token expires, and the shipper is stopped while the kubelet rotates and compresses the Pod's log",
  );
  await node.run('printf new > ~/valid');
  await create('expired', 3);
  await node.run(
    `kubectl patch daemonset audit-log-shipper -n kube-system -p '{"spec":{"template":{"spec":{"nodeSelector":{"a":"b"}}}}}'`,
  );
  await until(() => node.run('! pgrep -f "mjs shi[p]"'));
  for (const name of ['first', 'second']) {
    await create(name, 11);
    await until(() => node.run('[ $(stat -c %s /var/log/pods/*apiserver*/*/0.log) -lt 10000000 ]'));
  }
  await node.run(`ls /var/log/pods/*apiserver*/*/*.gz
    kubectl rollout undo daemonset/audit-log-shipper -n kube-system
    kubectl rollout status daemonset/audit-log-shipper -n kube-system --timeout=10m`);

  console.log('kube-apiserver is killed, and the token is replaced without a restart of the shipper');
  await node.run('kill -9 $(pgrep -x kube-apiserver)');
  await node.waitForApiServer(POLICY_FILE);
  await create('restarted');
  await node.run(`kubectl patch secret audit-store -n kube-system -p '{"stringData":{"token":"new"}}'`);
  await assertStored();

  console.log('a log file is private to another user');
  await node.writeFile(AUDIT_LOG, '{"objectRef":{"name":"private"}}\n');
  await node.run(`chown -R 999 /var/log/kubernetes/audit; chmod 700 /var/log/kubernetes/audit`);
  expected.push('team-a/edge-1 private');
  await assertStored();
}

async function install(node: Node): Promise<void> {
  console.log('docs/shipping.md: Without Cluster API');
  await node.writeFile('~/store.ts', await readFile(join(REPO_ROOT, 'test/shipper/store.ts'), 'utf8'));
  await node.writeFile('~/run.mjs', STORE);
  await node.run('cd; printf old | tee valid > token; setsid node run.mjs > store.log 2>&1 < /dev/null &');
  const url = await until(() => node.run('cat ~/url'));
  const version = String(dig(JSON.parse(await readFile(join(REPO_ROOT, 'package.json'), 'utf8')), 'version'));
  await node.run(`cp -r examples ~; cd
    sed -i 's|image: .*|image: ${OPERATOR_REPOSITORY}:${version}|; s|--store=.*|--store=${url}|; s|=edge-1|=team-a/edge-1|' examples/shipper/daemonset.yaml
    ${readShellBlock('docs/shipping.md', 'Without Cluster API')}`);
}
