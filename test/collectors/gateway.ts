import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Agent, fetch } from 'undici';
import { ensureBundle, PROGRAM } from '../../tools/demo/bundle.ts';
import { endWithThisProcess } from '../control-plane/daemon.ts';
import { createAuthority } from '../support/certificates.ts';
import { eventually } from '../support/eventually.ts';
import { readExample } from './examples.ts';
import { assertShortened, buildEvent } from './large-events.ts';
import { LOKI_ENV, MAX_LOKI_EVENT_BYTES, PATIENCE, Shipment } from './rejections.ts';

const TOKEN = 'token-of-edge-1';
const POLICY = {
  rules: [{ level: 'None', verbs: ['get'] }, { level: 'Metadata' }],
};

/** Writes the files that the example references, and those that `ship` needs. Returns the CA certificate. */
function writeCredentials(root: string): string {
  const authority = createAuthority('gateway-ca');
  const { cert, key } = authority.issue('gateway', ['127.0.0.1']);
  mkdirSync(`${root}/etc/otelcol`, { recursive: true });
  for (const [path, text] of Object.entries({
    'etc/otelcol/tls.crt': cert,
    'etc/otelcol/tls.key': key,
    'etc/otelcol/tokens': `token-of-edge-2\n${TOKEN}\n`,
    'ca.crt': authority.ca,
    token: TOKEN,
  }))
    writeFileSync(join(root, path), text);
  return authority.ca;
}

function startShip(root: string, log: string, address: string): () => Promise<unknown> {
  const options = {
    folder: dirname(root + log),
    state: join(root, 'state-of-ship'),
    store: `https://${address}`,
    cluster: 'edge-1',
    node: 'node-1',
    'token-file': join(root, 'token'),
    'ca-file': join(root, 'ca.crt'),
  };
  const args = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
  const child = spawn(process.execPath, [PROGRAM, 'ship', ...args], { env: {}, stdio: 'ignore' });
  endWithThisProcess(child);
  const closed = once(child, 'close');
  return () => (child.kill(), closed);
}

/** Asserts that the gateway needs TLS and a listed token, and reports each error of the store as 503, for which `ship` blames no event. */
async function assertAnswers({ example }: Shipment, ca: string): Promise<void> {
  const dispatcher = new Agent({ connect: { ca } });
  async function post(token: string | undefined, scheme = 'https', line = 'no event'): Promise<number> {
    const response = await fetch(`${scheme}://${example.address}/v1/logs`, {
      method: 'POST',
      dispatcher,
      headers: { 'content-type': 'application/json', ...(token && { authorization: `Bearer ${token}` }) },
      body: JSON.stringify({
        resourceLogs: [{ scopeLogs: [{ logRecords: [{ body: { stringValue: line } }] }] }],
      }),
    });
    await response.arrayBuffer();
    return response.status;
  }
  try {
    example.status = 503;
    await eventually(async () => assert.equal(await post(TOKEN), 503), PATIENCE);
    assert.deepEqual(
      [await post(undefined), await post('wrong'), await post(TOKEN, 'http')],
      [401, 401, 400],
    );
    assert.equal(await post(TOKEN, 'https', 'a'.repeat(4_000_000)), 400);
    assert.equal(example.answers.length, 1, 'an invalid request has reached the store');
    for (const status of [400, 401, 403, 404, 413, 429, 500]) {
      example.status = status;
      // After an error, the connector asks the store only once per second.
      const answers = new Set<number>();
      await eventually(async () => {
        answers.add(await post(TOKEN));
        assert.equal(example.answers.at(-1), status);
      }, PATIENCE);
      assert.deepEqual([...answers], [503]);
    }
  } finally {
    await dispatcher.close();
  }
}

/**
 * Runs `ship`, the gateway example with a filter, and a store with Loki's size limit. The store rejects events, and the gateway is killed
 * meanwhile. Afterwards, the store must have exactly what the policy retains, with the labels of `ship`.
 */
export async function assertGatewayLosesNothing(program: string, log: string): Promise<void> {
  await ensureBundle();
  const shipment = new Shipment(log);
  const { example, root } = shipment;
  function writeEvents(prefix: string): void {
    const build = (verb: string) =>
      Array.from({ length: 50 }, (_, index) =>
        buildEvent(`${prefix}-${verb}-${index}`, { verb, responseObject: { data: 'HUSH' } }),
      );
    shipment.write([...build('get'), ...build('update')], build('update'));
  }
  let stopShip: (() => Promise<unknown>) | undefined;
  try {
    const ca = writeCredentials(root);
    await example.prepare(program, readExample('otel-gateway', root), join(root, 'state'), POLICY);
    example.maxEventBytes = MAX_LOKI_EVENT_BYTES;
    void example.run(LOKI_ENV);
    await assertAnswers(shipment, ca);

    stopShip = startShip(root, log, example.address);
    for (const status of [401, 400, 404])
      await shipment.reject(status, () => writeEvents(`during-${status}`));
    await example.stop('SIGKILL');
    const padded = buildEvent('padded', { userAgent: 'a'.repeat(1_000_000) });
    shipment.write([padded]);
    example.status = 200;
    void example.run(LOKI_ENV);

    const stored = await shipment.waitUntilStored();
    assertShortened(padded, stored.get('padded')!.body);
    assert.deepEqual([...example.tenants], ['audit']);
    for (const { body, hasTime, labels } of stored.values()) {
      assert.ok(!body.includes('HUSH') && hasTime, `the event has a body, or no time: ${body}`);
      assert.deepEqual(labels, {
        'k8s.cluster.name': 'edge-1',
        'k8s.node.name': 'node-1',
        'service.name': 'audit',
        'service.instance.id': 'edge-1/node-1',
      });
    }
  } finally {
    await stopShip?.();
    await shipment.stop();
  }
}
