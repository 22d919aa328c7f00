import { createServer as createTcpServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { Worker } from 'node:worker_threads';
import { systemClock, type Clock } from '../../../src/framework/runtime/clock.ts';
import { createAuthority } from '../../support/certificates.ts';
import { eventually } from '../../support/eventually.ts';
import { deploymentManifest, METADATA_RULES, policyManifest } from '../../support/fleet.ts';
import { auditPolicies, clusterDeployments, secrets } from '../../support/kinds.ts';
import { createNamespace } from '../../support/namespace.ts';
import { Scenario } from '../../support/scenario.ts';
import {
  NAMESPACE,
  SECRET,
  startValidator,
  waitUntilTrusted,
  type WebhookStage,
  type Webhook,
} from '../../support/webhook.ts';

export function describeFailures(getStage: () => WebhookStage): void {
  /** Tests writes while the API server cannot reach the webhook. */

  const NAME = 'audit-policy-operator-webhook.audit-policy-system.svc';
  const DAY = 86_400_000;
  const BAD_RULES = [{ level: 'Metdata' }];

  let stage: WebhookStage;
  let namespace: string;

  beforeAll(async () => {
    stage = getStage();
    namespace = await createNamespace(stage.api, 'failures');
    await stage.api.create(auditPolicies(namespace), policyManifest('there', METADATA_RULES));
  });

  afterEach(async () => {
    await stage.removeWebhooks();
    await stage.api.delete(secrets(NAMESPACE, SECRET));
  });

  /** Makes the API server wait one second for a required webhook, instead of ten. */
  const withShortTimeout = (webhook: Webhook): Webhook =>
    webhook.failurePolicy === 'Fail' ? { ...webhook, timeoutSeconds: 1 } : webhook;

  const createPolicy = (name: string, rules: unknown = METADATA_RULES, api = stage.api) =>
    api.raw('POST', auditPolicies(namespace), {
      body: policyManifest(name, rules),
      query: { dryRun: 'All' },
    });

  const patch = (path: string, body: object) =>
    stage.api.raw('PATCH', path, { body, contentType: 'application/merge-patch+json' });

  /** Waits until the API server denies a new policy with this reason because the webhook does not respond. */
  function waitUntilUnreachable(why: RegExp): Promise<void> {
    return eventually(async () => {
      const { status, text } = await createPolicy('new');
      expect(status).toBe(500);
      expect(text).toMatch(/failed calling webhook \\?"policies\.auditpolicy\.dev/);
      expect(text).toMatch(why);
    });
  }

  /** Checks the writes that must succeed regardless of the webhook's state. */
  async function expectOtherWritesToSucceed(round: string): Promise<void> {
    const path = auditPolicies(namespace, 'there');
    expect((await patch(path, { metadata: { labels: { round } } })).status).toBe(200);
    expect((await patch(path, { metadata: { finalizers: ['example.com/x'] } })).status).toBe(200);
    expect((await patch(path, { metadata: { finalizers: null } })).status).toBe(200);
    expect((await patch(`${path}/status`, { status: { rules: 1 } })).status).toBe(200);
    const cluster = deploymentManifest(`cluster-${round}`, { auditPolicy: 'there' });
    expect((await stage.api.raw('POST', clusterDeployments(namespace), { body: cluster })).status).toBe(201);
    const deletion = await stage.api.raw('DELETE', path, { query: { dryRun: 'All' } });
    expect(deletion.status).toBe(200);
  }

  describe('while the webhook is unavailable', () => {
    test('while the webhook is down, only new policies are denied, and they are admitted once it is back', async () => {
      await stage.installWebhooks(stage.port, withShortTimeout);
      let replica = stage.startReplica();
      await waitUntilTrusted(stage, replica);
      await eventually(async () => expect((await createPolicy('new', BAD_RULES)).status).toBe(403));
      await replica.stop();
      await waitUntilUnreachable(/connection refused/);
      await expectOtherWritesToSucceed('down');
      replica = stage.startReplica();
      await eventually(async () => expect((await createPolicy('new')).status).toBe(201));
      await replica.stop();
    });

    test('while the webhook is unresponsive, only new policies are denied', async () => {
      const server = await listenWith(createTcpServer());
      try {
        await stage.installWebhooks(stage.port, withShortTimeout);
        await waitUntilUnreachable(/deadline|timeout/i);
        await expectOtherWritesToSucceed('slow');
      } finally {
        await server.close();
      }
    });

    test("while the webhook's certificate is signed by another CA, only new policies are denied", async () => {
      const { cert, key } = createAuthority('impostor').issue('impostor', [NAME]);
      const server = await listenWith(createTlsServer({ cert, key }));
      const caBundle = Buffer.from(createAuthority('right').ca).toString('base64');
      try {
        await stage.installWebhooks(stage.port, (webhook) => {
          const trusting = withShortTimeout(webhook);
          return { ...trusting, clientConfig: { ...trusting.clientConfig, caBundle } };
        });
        await waitUntilUnreachable(/unknown authority/);
        await expectOtherWritesToSucceed('impostor');
      } finally {
        await server.close();
      }
    });

    test("after the webhook's certificate expires, only new policies are denied, until the certificate is renewed", async () => {
      let offset = -120 * DAY;
      const clock: Clock = {
        ...systemClock,
        now: () => systemClock.now() + offset,
        sleep: (ms, signal) => systemClock.sleep(Math.min(ms, 200), signal),
      };
      await stage.installWebhooks(stage.port, withShortTimeout);
      const replica = stage.startReplica({ clock });
      try {
        await waitUntilTrusted(stage, replica);
        await waitUntilUnreachable(/expired/);
        await expectOtherWritesToSucceed('expired');
        offset = 0;
        await eventually(async () => expect((await createPolicy('new')).status).toBe(201));
      } finally {
        await replica.stop();
      }
    });
  });

  test('the operator revalidates an invalid policy that bypassed the webhook, and does not deliver it', async () => {
    await stage.installWebhooks(stage.port, (webhook) => ({ ...webhook, failurePolicy: 'Ignore' }));
    const s = await Scenario.start(
      'unseen',
      { kubeconfig: stage.operatorKubeconfig },
      stage.api.as(stage.token),
    );
    try {
      await eventually(() => s.fleet.createPolicy('bad', BAD_RULES));
      await s.fleet.createRelease('edge-1');
      await s.fleet.createDeployment('edge-1', { auditPolicy: 'bad' });
      await s.waitFor('edge-1', 'False', 'PolicyRefused', 'did you mean "Metadata"?');
      await s.settledWrites();
      expect(await s.configMap('edge-1')).toBeUndefined();
      expect(await s.hash('edge-1')).toBeUndefined();
    } finally {
      await s.stop();
    }
  });

  const STUCK = "require('node:worker_threads').parentPort.on('message', () => { for (;;); });";

  test('the webhook still responds if a validation hangs, and recovers by starting a new worker thread', async () => {
    const threads: Worker[] = [];
    const startThread = (): Worker => {
      const thread = threads.length === 1 ? new Worker(STUCK, { eval: true }) : startValidator();
      threads.push(thread);
      return thread;
    };
    await stage.installWebhooks();
    const other = stage.api.as(stage.token);
    const replica = stage.startReplica({ startThread });
    try {
      await waitUntilTrusted(stage, replica);
      await eventually(async () => expect((await createPolicy('new', BAD_RULES)).status).toBe(403));
      await threads[0]?.terminate();
      // The webhook checks one object while sixteen wait, so one of these requests is too many. One client has only sixteen connections.
      const answers = Array.from({ length: 18 }, (_, i) =>
        createPolicy(`new-${i}`, METADATA_RULES, i % 2 ? other : stage.api),
      );
      expect((await Promise.race(answers)).text).toContain(
        'too many objects are waiting to be checked. Try again.',
      );
      await threads[1]?.terminate();
      const texts = (await Promise.all(answers)).map(({ text }) => text);
      expect(texts.join('\n')).toContain('the check of the object failed. Try again, or shorten the object.');
      await eventually(async () => expect((await createPolicy('new')).status).toBe(201));
      expect(threads).toHaveLength(3);
    } finally {
      other.close();
      await replica.stop();
    }
  });

  /** Listens at the port of the webhook, and never answers a request. */
  async function listenWith(server: Server): Promise<{ close: () => Promise<void> }> {
    const sockets = new Set<Socket>();
    const trackSocket = (socket: Socket): void => {
      sockets.add(socket);
      socket.on('error', () => undefined);
    };
    server.on('connection', trackSocket);
    server.on('secureConnection', (socket: Socket) => socket.on('error', () => undefined));
    server.on('tlsClientError', () => undefined);
    await new Promise<void>((resolve) => server.listen(stage.port, 'localhost', resolve));
    return {
      async close() {
        const closed = new Promise((resolve) => server.close(resolve));
        for (const socket of sockets) socket.destroy();
        await closed;
      },
    };
  }
}
