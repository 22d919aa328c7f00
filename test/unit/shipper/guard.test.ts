// The decisions that need several nodes, a failing API server or a set clock. test/integration/shipper has the rest.
import { rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { at } from '../../../src/api/json.ts';
import { GUARD, SHIPPER } from '../../../src/api/shipping.ts';
import { KubeClient } from '../../../src/framework/kube/client.ts';
import { KubeError } from '../../../src/framework/kube/errors.ts';
import type { KubeRequest } from '../../../src/framework/kube/transport.ts';
import { createLogger } from '../../../src/framework/observability/logger.ts';
import { blockDrain } from '../../../src/shipper/guard.ts';
import { Keeper } from '../../../src/shipper/keeper.ts';
import * as objects from '../../../src/shipper/objects.ts';
import { Rig } from './rig.ts';

const logger = createLogger('silent');
const PROOF = 'audit-log-shipped-0a1b2c3d';
const READY = { conditions: [{ type: 'Ready', status: 'True' }] };
const UNREADY = {
  conditions: [{ type: 'Ready', status: 'False', lastTransitionTime: '1970-01-01T00:00:00Z' }],
};
const TERMINATING = { deletionTimestamp: '1970-01-02T00:00:00Z' };

const buildNode = (name: string, status = READY) => ({
  metadata: { name },
  spec: { unschedulable: true },
  status,
});
const buildPod = (name: string, nodeName: string, { metadata = {}, proof = PROOF, status = READY } = {}) => ({
  metadata: {
    name: `${name}-${nodeName}`,
    labels: { [objects.LABEL_NAME]: name, [objects.LABEL_RECEIPT]: proof },
    annotations: { [objects.ANNOTATION_STATE]: objects.DELIVERING },
    ...metadata,
  },
  spec: { nodeName },
  status: { ...status, containerStatuses: [{ state: { running: {} } }] },
});

/** @param lists the items of each collection, by the end of its path */
function connect(lists: Record<string, readonly object[]>, error?: KubeError) {
  const writes: string[] = [];
  const notes: Record<string, unknown> = {};
  const request = ({ body: sent, method, path }: KubeRequest) => {
    if (method !== 'GET') writes.push(`${method} ${path}`);
    if (path.endsWith('/holds')) Object.assign(notes, at(sent, 'data'));
    const [, items = []] = Object.entries(lists).find(([end]) => path.endsWith(end)) ?? [];
    const body = { metadata: { resourceVersion: '1' }, items, data: notes };
    return error ? Promise.reject(error) : Promise.resolve({ status: 200, headers: {}, body });
  };
  const transport = { request, stream: () => Promise.resolve(), close: () => undefined };
  return { client: new KubeClient({ transport, fieldManager: 'test' }), notes, transport, writes };
}

describe('at second 200, a guard', () => {
  const CORDONED = { '/nodes': [buildNode('node-1')] };
  afterEach(() => jest.restoreAllMocks());

  async function isHolding(rig: Rig, client: KubeClient, shippedSeconds = 0, startSeconds = 100) {
    const state = rig.state.folder;
    const setShipped = (seconds: number) => utimesSync(join(state, 'shipped'), seconds, seconds);
    writeFileSync(join(state, 'shipped'), '');
    setShipped(shippedSeconds);
    jest
      .spyOn(Date, 'now')
      .mockReturnValueOnce(startSeconds * 1000)
      .mockReturnValue(200_000);
    const hold = blockDrain({ client, folders: [join(rig.root, 'logs')], logger, node: 'node-1', state });
    const isPending = await Promise.race([hold, setImmediate(true)]);
    setShipped(200);
    await hold;
    return isPending ?? false;
  }

  test.each([
    [100, 195, false],
    [100, 185, true],
    [198, 195, true],
  ])(
    'that was evicted at second %d, with the log shipped up to second %d, holds: %s',
    async (start, shipped, holds) => {
      using rig = new Rig();
      expect(await isHolding(rig, connect(CORDONED).client, shipped, start)).toBe(holds);
    },
  );

  test.each(['Network', 'ServerError'] as const)('holds if its requests fail with %s', async (code) => {
    using rig = new Rig();
    expect(await isHolding(rig, connect(CORDONED, new KubeError({ code, message: code })).client)).toBe(true);
  });

  test.each([
    [['Unauthorized'], true],
    [['Forbidden'], true],
    [['Network', 'Unauthorized', 'Unauthorized'], false],
    [['Network', 'Forbidden', 'Network'], false],
    [['Network', 'Forbidden', 'Forbidden'], true],
  ] as const)('whose requests fail with %j lets go without the log: %s', async (codes, letsGo) => {
    using rig = new Rig();
    const state = rig.state.folder;
    const setShipped = (seconds: number) => utimesSync(join(state, 'shipped'), seconds, seconds);
    writeFileSync(join(state, 'shipped'), '');
    jest.spyOn(Date, 'now').mockReturnValue(200_000);
    const { client, transport } = connect({});
    const pending = [...codes];
    let isShipped = false;
    // The log is behind during each round. It catches up afterwards, which shortens the wait for the next round.
    jest.spyOn(transport, 'request').mockImplementation(({ method }) => {
      if (method !== 'GET') return Promise.reject(new KubeError({ code: 'Network', message: 'no note' }));
      const code = pending.shift();
      isShipped = code === undefined;
      setShipped(isShipped ? 200 : 0);
      if (!isShipped) void setImmediate().then(() => setShipped(200));
      return Promise.reject(new KubeError({ code: code ?? 'Network', message: 'rejected' }));
    });
    await blockDrain({ client, folders: [], logger, node: 'node-1', state });
    await setImmediate();
    expect([pending, isShipped]).toEqual([[], !letsGo]);
  });

  test('holds if its API server logs to standard output, although no file has an event', async () => {
    using rig = new Rig();
    rmSync(join(rig.root, 'logs'), { recursive: true });
    const command = ['kube-apiserver', '--audit-policy-file=/policy', '--audit-log-path=-'];
    const apiServer = { spec: { nodeName: 'node-1', containers: [{ command }] }, status: READY };
    expect(await isHolding(rig, connect({ ...CORDONED, 'kube-system/pods': [apiServer] }).client)).toBe(true);
  });

  test('lets go of a node without a log if the API server does not answer', async () => {
    using rig = new Rig();
    rmSync(join(rig.root, 'logs'), { recursive: true });
    const { client } = connect({}, new KubeError({ code: 'Network', message: 'no egress' }));
    const block = blockDrain({ client, folders: [], logger, node: 'node-1', state: rig.state.folder });
    expect(await Promise.race([block, setImmediate('blocks')])).toBeUndefined();
  });

  test('holds if its Node is not listed', async () => {
    using rig = new Rig();
    expect(await isHolding(rig, connect({}).client)).toBe(true);
  });

  test('holds if a log folder cannot be listed', async () => {
    using rig = new Rig();
    rmSync(join(rig.root, 'logs'), { recursive: true });
    writeFileSync(join(rig.root, 'logs'), '');
    expect(await isHolding(rig, connect(CORDONED).client)).toBe(true);
  });
});

describe('the keeper of two nodes', () => {
  const [shipper, guard] = [buildPod(SHIPPER, 'b'), buildPod(GUARD, 'b')];

  async function listWrites(pods: readonly object[], lists = {}): Promise<string[]> {
    const { client, writes } = connect({
      '/nodes': [buildNode('a'), buildNode('b')],
      'audit-log-shipping/pods': [buildPod(SHIPPER, 'a'), buildPod(GUARD, 'a'), ...pods],
      ...lists,
    });
    const { signal } = new AbortController();
    await new Keeper({
      client,
      findProblem: () => undefined,
      logger,
      node: 'a',
      receipt: PROOF,
      signal,
    }).reconcile();
    return writes;
  }

  test.each([
    ['a shipper and a guard', true, [shipper, guard]],
    ['no Pod', false, []],
    ['a shipper with earlier settings', false, [buildPod(SHIPPER, 'b', { proof: 'earlier' }), guard]],
    ['an unready shipper', false, [buildPod(SHIPPER, 'b', { status: UNREADY }), guard]],
    ['an unready guard', false, [shipper, buildPod(GUARD, 'b', { status: UNREADY })]],
    ['a terminating guard', false, [shipper, buildPod(GUARD, 'b', { metadata: TERMINATING })]],
  ])('if the second node has %s, creates the proof: %s', async (_, isProven, pods) =>
    expect((await listWrites(pods)).includes(`PATCH /api/v1/namespaces/${PROOF}`)).toBe(isProven),
  );

  test.each([
    ['b', [`DELETE /api/v1/namespaces/audit-log-shipping/pods/${GUARD}-b`]],
    ['deleted', []],
  ])('if the API server of node "%s" is unready, deletes %j', async (node, deletions) => {
    const writes = await listWrites([shipper, buildPod(GUARD, 'b', { metadata: TERMINATING })], {
      'kube-system/pods': [buildPod('kube-apiserver', node, { status: UNREADY })],
    });
    expect(writes.filter((write) => write.startsWith('DELETE'))).toEqual(deletions);
  });
});

describe('a node that stays', () => {
  const node = { metadata: { name: 'b' }, status: READY };
  const [shipper, guard] = [buildPod(SHIPPER, 'b'), buildPod(GUARD, 'b')];
  const toWaiting = (pod: object) => ({
    ...pod,
    status: { containerStatuses: [{ state: { waiting: {} } }] },
  });
  const buildApiServer = (...command: string[]) => ({ spec: { nodeName: 'b', containers: [{ command }] } });
  const audited = [buildApiServer('--audit-policy-file=/policy', '--audit-log-path=-')];

  test.each([
    ['runs both Pods', node, audited, [shipper, guard], false],
    ['has an unready shipper', node, audited, [buildPod(SHIPPER, 'b', { status: UNREADY }), guard], false],
    ["cannot pull the shipper's image", node, audited, [toWaiting(shipper), guard], true],
    ['has no guard', node, audited, [shipper], true],
    [
      'has only a terminating guard',
      node,
      audited,
      [shipper, buildPod(GUARD, 'b', { metadata: TERMINATING })],
      true,
    ],
    ['has no Pods, like a k0s node', node, [], [], true],
    ['has no Pods, and no log', node, [buildApiServer()], [], false],
    ['has no Pods, and is cordoned', buildNode('b'), audited, [], false],
  ])('blocks other drains, or does not, if it %s', (_, peer, apiServers, pods, isUnprotected) =>
    expect(objects.listUnprotectedNodes([peer], apiServers, pods)).toEqual(isUnprotected ? ['b'] : []),
  );

  test.each([
    ['is ready', node, audited, { b: 'no shipper' }],
    ['is being drained', buildNode('b'), audited, { b: 'no shipper' }],
    ['shuts down after its drain', buildNode('b', UNREADY), audited, {}],
    ['has no log', node, [buildApiServer()], {}],
  ])('without a shipper gets a note until it has one, if it %s', async (_, peer, apiServers, noted) => {
    const pods: object[] = [toWaiting(shipper)];
    const { client, notes } = connect({
      '/nodes': [peer],
      'audit-log-shipping/pods': pods,
      'kube-system/pods': apiServers,
    });
    const { signal } = new AbortController();
    const keeper = new Keeper({
      client,
      findProblem: () => undefined,
      logger,
      node: 'a',
      receipt: PROOF,
      signal,
    });
    await keeper.reconcile();
    expect(notes).toEqual(noted);
    pods[0] = shipper;
    await keeper.reconcile();
    expect(notes.b ?? null).toBeNull();
  });
});
