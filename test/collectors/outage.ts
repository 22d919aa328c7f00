import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ensureBundle } from '../../tools/demo/bundle.ts';
import { startControlPlane } from '../control-plane/start.ts';
import { apiFromKubeconfig } from '../support/api.ts';
import { eventually } from '../support/eventually.ts';
import { RunningExample, type ReadConfig } from './running.ts';

const PER_SECOND = 20;
const POLICY = {
  apiVersion: 'audit.k8s.io/v1',
  kind: 'Policy',
  omitStages: ['RequestReceived'],
  rules: [{ level: 'Metadata', namespaces: ['numbered'] }],
};
const listNumbers = (text: string) =>
  [...text.matchAll(/secrets\/number-(\d+)/g)].map(([, number]) => Number(number));

/**
 * A real API server records numbered requests while each example's store is down. Meanwhile, the log rotates and the collectors restart.
 * Afterwards, each store must have every request once, with its cluster and node.
 */
export async function assertSurvivesOutage(
  program: string,
  examples: Record<string, ReadConfig>,
  log: string,
  seconds: number,
): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), 'collector-outage-'));
  const auditPolicyFile = join(root, 'policy.json');
  writeFileSync(auditPolicyFile, JSON.stringify(POLICY));
  mkdirSync(dirname(root + log), { recursive: true });
  const extraArgs = [`--audit-log-path=${root}${log}`, '--audit-log-maxsize=1'];
  const server = await startControlPlane({ auditPolicyFile, extraArgs });
  const api = await apiFromKubeconfig(server.kubeconfig);
  const runs = Object.entries(examples).map(([name, readConfig]) => ({
    name,
    readConfig,
    example: new RunningExample(),
  }));
  let sent = 0;
  const sendUntil = async (isOver: () => boolean) => {
    while (!isOver())
      await Promise.all([
        sleep(1000 / PER_SECOND),
        api.raw('GET', `/api/v1/namespaces/numbered/secrets/number-${sent++}`),
      ]);
  };
  try {
    for (const [index, { example, readConfig }] of runs.entries()) {
      await example.prepare(program, readConfig(root), join(root, `state-${index}`));
      void example.run();
    }
    await sendUntil(() => runs.every(({ example }) => example.stored.length > 0) || sent > 60 * PER_SECOND);
    for (const { example } of runs) example.status = 503;
    const end = Date.now() + seconds * 1000;
    await sendUntil(() => readdirSync(dirname(root + log)).length > 1);
    const restarts = runs.map(({ example }) => example.stop().then(() => void example.run()));
    await Promise.all([...restarts, sendUntil(() => Date.now() > end)]);
    for (const { example } of runs) example.status = 200;

    const metrics = String((await api.raw('GET', '/metrics')).body);
    assert.equal(Number(/^apiserver_audit_event_total (\d+)/m.exec(metrics)?.[1]), sent);
    for (const { example, name } of runs)
      await assertComplete(name, example, sent, join(root, 'export.json'));
  } finally {
    await Promise.all(runs.map(({ example }) => example.stop()));
    api.close();
    await server.stop();
    rmSync(root, { recursive: true });
  }
}

async function assertComplete(
  name: string,
  { stored }: RunningExample,
  sent: number,
  path: string,
): Promise<void> {
  const count = () => new Set(listNumbers(stored.join())).size;
  await eventually(() => assert.equal(count(), sent, `${name} has ${count()} of ${sent} requests`), {
    timeoutMs: 180_000,
    intervalMs: 2000,
  });
  for (const body of stored)
    assert.ok(body.includes('"edge-1"') && body.includes('"node-1"'), `${name} names no cluster or node`);
  writeFileSync(path, stored.map((body) => `${body.trimEnd()}\n`).join(''));
  await ensureBundle();
  const read = (command: string, ...args: string[]) =>
    execFileSync(process.execPath, ['dist/audit-policy-operator.mjs', command, path, ...args], {
      encoding: 'utf8',
      maxBuffer: Infinity,
    });
  assert.equal(
    listNumbers(read('filter', '--resource', 'secrets')).length,
    sent,
    `filter reads another number of events from ${name}`,
  );
  assert.ok(
    read('simulate').replaceAll(',', '').includes(`${sent} events`),
    `simulate reads another number of events from ${name}`,
  );
  console.log(`${name}: the store has each of ${sent} requests once`);
}
