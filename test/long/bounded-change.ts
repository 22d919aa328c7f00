import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { HELM_RELEASES } from '../../src/api/kinds.ts';
import { readIdentity } from '../../src/framework/runtime/object-identity.ts';
import { ensureBundle } from '../../tools/demo/bundle.ts';
import { startControlPlane } from '../control-plane/start.ts';
import { apiFromKubeconfig } from '../support/api.ts';
import { eventually } from '../support/eventually.ts';
import { fleet, METADATA_RULES, NONE_FOR_BOB, REQUEST_RULES } from '../support/fleet.ts';
import { createFluxStandIn } from '../support/flux-stand-in.ts';
import { installCrds } from '../support/install-crds.ts';
import { installRbac, writeOperatorKubeconfig } from '../support/install-rbac.ts';
import { asObject } from '../support/kube-object.ts';
import { createTestClient, startReflector, stopReflectors } from '../support/kube-client.ts';
import { auditPolicies } from '../support/kinds.ts';
import { createNamespace } from '../support/namespace.ts';
import { buildProgram, OperatorProcess } from '../support/operator-process.ts';
import { ChangeTracker } from './bounded-change/change-tracker.ts';

/**
 * Tests the concurrency limit with the built program and its default `--max-concurrent-changes`. A policy used by 1,000 clusters is edited.
 * During a second edit, the program is killed and restarted several times. A watch sees every state of the API server in order. Exits with
 * 1 if too many clusters are changing in any state. `node test/long/bounded-change.ts [--clusters N]`
 */
const { values } = parseArgs({ options: { clusters: { type: 'string', default: '1000' } } });
const CLUSTERS = Number(values.clusters);
const MOST = Math.max(10, Math.floor(CLUSTERS / 100));
const KILLS = 5;
/** Memory target for the default of 1,000 clusters. */
const MEMORY_TARGET_MIB = 200;
const PATIENCE = { timeoutMs: 1_200_000, intervalMs: 500 };

/** Returns a process's peak resident memory in MiB, or undefined if the kernel does not report it. */
async function readPeakMemory(pid: number | undefined): Promise<number | undefined> {
  const status = await readFile(`/proc/${String(pid)}/status`, 'utf8').catch(() => '');
  const kilobytes = /^VmHWM:\s+(\d+) kB$/m.exec(status)?.[1];
  return kilobytes === undefined ? undefined : Math.round(Number(kilobytes) / 1024);
}

const names = Array.from({ length: CLUSTERS }, (_, i) => `c-${String(i).padStart(4, '0')}`);

let failed = 0;
async function check(what: string, body: () => Promise<string>): Promise<void> {
  const started = performance.now();
  const formatElapsed = () => `(${((performance.now() - started) / 1000).toFixed(0)} s)`;
  try {
    console.log(`ok     ${what}: ${await body()} ${formatElapsed()}`);
  } catch (error) {
    failed++;
    console.log(
      `FAILED ${what}: ${error instanceof Error ? error.message : String(error)} ${formatElapsed()}`,
    );
  }
}

await ensureBundle();
const program = buildProgram();
const controlPlane = await startControlPlane();
const api = await apiFromKubeconfig(controlPlane.kubeconfig);
await installCrds(api);
await installRbac(api);
const kubeconfig = await writeOperatorKubeconfig(api, join(controlPlane.dir, 'operator'));
const namespace = await createNamespace(api, 'bounded');
const clusters = fleet(api, namespace);

const seen = new ChangeTracker();
const direct = createTestClient(controlPlane.kubeconfig, 'witness');
startReflector({
  listWatcher: direct.client.listWatcher(HELM_RELEASES, { namespace }),
  project: (raw) => {
    seen.record(asObject(raw));
    return readIdentity(raw);
  },
});
const flux = createFluxStandIn(api).run({ namespace, intervalMs: 100, upgradeMs: 100 });
const start = () => new OperatorProcess(program, kubeconfig, namespace);
let operator = start();

/** Writes the policy, and waits until Flux has rolled it out everywhere. Returns the peak number of concurrent changes. */
async function rollOutToFleet(rules: unknown, isFirst = false): Promise<{ most: number }> {
  seen.begin();
  const edited = isFirst ? await clusters.createPolicy('p', rules) : await clusters.editPolicy('p', rules);
  const hash = await eventually(async () => {
    const { status } = await api.get(auditPolicies(namespace, 'p'));
    assert.equal(status?.observedGeneration, edited.metadata.generation);
    return String(status?.hash);
  }, PATIENCE);
  await eventually(() => assert.equal(seen.countSettled(hash), CLUSTERS), PATIENCE);
  return { most: seen.most };
}

try {
  await check(`${CLUSTERS} running clusters get their first policy, ${MOST} at a time`, async () => {
    for (const name of names) {
      await clusters.createRelease(name);
      await clusters.createDeployment(name, { auditPolicy: 'p' });
    }
    // Clusters that are not installed yet would get the policy without waiting.
    await eventually(() => assert.equal(seen.countSettled(undefined), CLUSTERS), PATIENCE);
    const { most } = await rollOutToFleet(METADATA_RULES, true);
    assert.equal(most, MOST);
    return 'never more';
  });

  await check(`an edit changes ${MOST} at a time`, async () => {
    const { most } = await rollOutToFleet(REQUEST_RULES);
    assert.equal(most, MOST);
    assert.deepEqual(seen.listGenerationSteps(), [1], 'some HelmRelease has changed more than once');
    const memory = await readPeakMemory(operator.pid);
    assert.ok(memory === undefined || memory < MEMORY_TARGET_MIB, `${String(memory)} MiB resident`);
    return `never more in any state of the API server; ${memory === undefined ? 'memory unknown' : `${memory} MiB resident at most`}`;
  });

  await check(`the same while the program is killed ${KILLS} times`, async () => {
    const done = rollOutToFleet(NONE_FOR_BOB);
    for (let kill = 1; kill <= KILLS; kill++) {
      await eventually(() => assert.ok(seen.changed >= (CLUSTERS * kill) / (KILLS + 1)), PATIENCE);
      await operator.kill();
      operator = start();
    }
    const { most } = await done;
    assert.ok(most <= MOST, `${most} were changing`);
    assert.deepEqual(seen.listGenerationSteps(), [1], 'some HelmRelease has changed more than once');
    return `never more than ${most}`;
  });
} finally {
  await operator.stop();
  await stopReflectors();
  direct.close();
  await flux.stop();
  api.close();
  await controlPlane.stop();
  program.remove();
}
process.exitCode = failed > 0 ? 1 : 0;
