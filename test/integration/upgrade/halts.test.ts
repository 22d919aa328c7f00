import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ANNOTATION_HISTORY, historyName } from '../../../src/api/names.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { apiFromKubeconfig } from '../../support/api.ts';
import { controllerRevisions } from '../../support/kinds.ts';
import { POLL_MS, unpackQuickRelease } from '../../support/operator-process.ts';
import {
  DELIVERY_PATHS,
  FLEET,
  HaltedFleet,
  type DeliveryPath,
} from '../../support/previous-version/halted-fleet.ts';
import { restoreSnapshot, takeSnapshot, type Snapshot } from '../../support/previous-version/snapshot.ts';
import { METADATA } from '../../support/rollout-steps.ts';
import { Scenario } from '../../support/scenario.ts';

const SAVED = join(REPO_ROOT, 'test/fixtures/released/state/halted');

let fleet: HaltedFleet;
afterEach(() => fleet.stop());

/** Returns everything that reaches a control plane. A report's generation also counts the changes of its status. */
async function readDelivered(): Promise<unknown> {
  const { objects } = await takeSnapshot(fleet.api, FLEET);
  return Object.values(objects)
    .filter(({ kind }) => kind !== 'ClusterAuditReport')
    .filter(({ metadata }) => !metadata.name.startsWith(historyName('')))
    .map(({ data, kind, metadata, spec }) => [kind, metadata.name, metadata.generation, spec, data]);
}

/** Returns the text of each cluster's history. */
async function readHistories(): Promise<Map<string, string>> {
  const revisions = await fleet.api.list(controllerRevisions(FLEET));
  return new Map(
    revisions
      .filter(({ metadata }) => metadata.name.startsWith(historyName('')))
      .map(({ metadata }) => [metadata.name, metadata.annotations?.[ANNOTATION_HISTORY] ?? '']),
  );
}

/** Starts the current operator. It must keep the halt and the histories, change no control plane, and deliver a revert. */
async function expectHaltKept(): Promise<void> {
  const [delivered, halts, histories] = [
    await readDelivered(),
    await fleet.listHalts(),
    await readHistories(),
  ];
  const s = Scenario.adopt(await apiFromKubeconfig(fleet.server.kubeconfig), FLEET, {
    kubeconfig: fleet.kubeconfig,
    settings: { pollIntervalMs: POLL_MS, injection: fleet.path === 'injection' },
  });
  try {
    await s.settledWrites();
    // The pause proves that this operator has written the condition.
    await fleet.annotate('next', 'paused', 'true');
    await fleet.waitForReason('next', 'Paused');
    await fleet.annotate('next', 'paused', null);
    await fleet.waitForReason('next', 'ChangeHalted');
    await s.settledWrites();
    expect(await readDelivered()).toEqual(delivered);
    expect(await fleet.listHalts()).toEqual(halts);

    await fleet.requestRevision(METADATA);
    await fleet.waitForHash('canary', METADATA);
    await fleet.waitForReason('next', 'Succeeded');
    await s.settledWrites();
    // The revert has extended the canary's history, for which the operator had to parse and format every line.
    const extended = await readHistories();
    expect(extended).not.toEqual(histories);
    for (const [name, text] of histories) expect(extended.get(name)?.slice(-text.length)).toBe(text);
  } finally {
    await s.stop();
  }
}

test.each(DELIVERY_PATHS)(
  'an upgrade from the last release during a halt changes no control plane (%s)',
  async (path) => {
    fleet = await HaltedFleet.start(path);
    const program = unpackQuickRelease();
    await fleet.playHalt(program).finally(() => program.remove());
    await expectHaltKept();
  },
);

test.each(readdirSync(SAVED))('the halt in %s remains in effect', async (file) => {
  fleet = await HaltedFleet.start(/-(\w+)\.json$/.exec(file)![1] as DeliveryPath);
  const snapshot = JSON.parse(readFileSync(join(SAVED, file), 'utf8')) as Snapshot;
  await restoreSnapshot(fleet.api, fleet.server.etcdUrl, snapshot);
  fleet.startKcm();
  await expectHaltKept();
});
