import { X509Certificate } from 'node:crypto';
import { mkdir, mkdtemp, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { findFreePorts } from '../../control-plane/ports.ts';
import { systemClock, type Clock } from '../../../src/framework/runtime/clock.ts';
import { createAuthority, type Issued } from '../../support/certificates.ts';
import { eventually } from '../../support/eventually.ts';
import { policyManifest } from '../../support/fleet.ts';
import { dig } from '../../support/json.ts';
import { auditPolicies, secrets, webhookConfigurations } from '../../support/kinds.ts';
import { createNamespace } from '../../support/namespace.ts';
import { buildProgram, Program, type BuiltProgram } from '../../support/operator-process.ts';
import {
  CONFIGURATION,
  NAMESPACE,
  SECRET,
  waitUntilTrusted,
  type WebhookStage,
  type Replica,
  type Webhook,
} from '../../support/webhook.ts';

export function describeCertificates(getStage: () => WebhookStage): void {
  const HOST = 'audit-policy-operator-webhook.audit-policy-system.svc';
  const HOUR = 3_600_000;
  const DAY = 24 * HOUR;

  let stage: WebhookStage;
  let namespace: string;
  const replicas = new Set<Replica>();

  beforeAll(async () => {
    stage = getStage();
    namespace = await createNamespace(stage.api, 'certificates');
  });

  afterEach(async () => {
    for (const each of replicas) await each.stop();
    replicas.clear();
    await stage.removeWebhooks();
    await stage.api.delete(secrets(NAMESPACE, SECRET));
  });

  function start(options: Parameters<WebhookStage['startReplica']>[0] = {}): Replica {
    const replica = stage.startReplica(options);
    replicas.add(replica);
    return replica;
  }

  /** Returns the system clock with an offset that tests can adjust. Long waits are cut to 100 ms. */
  function createOffsetClock(): Clock & { offset: number } {
    const clock = {
      ...systemClock,
      offset: 0,
      now: () => systemClock.now() + clock.offset,
      sleep: (ms: number, signal?: AbortSignal) => systemClock.sleep(Math.min(ms, 100), signal),
    };
    return clock;
  }

  /** Returns the certificate that a server presents at this port, as PEM. */
  function fetchServedCertificate(port = stage.port): Promise<string> {
    return new Promise((resolve, reject) => {
      const socket = connect({ host: 'localhost', port, rejectUnauthorized: false }, () => {
        const raw = socket.getPeerX509Certificate()?.toString() ?? '';
        socket.destroy();
        resolve(raw);
      });
      socket.on('error', reject);
    });
  }

  /** Whether the API server calls the webhook. Only the webhook can deny this policy. */
  async function isWebhookCalled(): Promise<boolean> {
    const { status } = await stage.api.raw('POST', auditPolicies(namespace), {
      body: policyManifest('probe', [{ level: 'Metdata' }]),
      query: { dryRun: 'All' },
    });
    return status === 403;
  }

  const waitForWebhook = () => eventually(async () => expect(await isWebhookCalled()).toBe(true));

  async function fromSecret(key: string): Promise<string> {
    return Buffer.from((await stage.secret())?.data?.[key] ?? '', 'base64').toString();
  }

  const countCertificates = (bundle: string) => bundle.match(/BEGIN CERTIFICATE/g)?.length ?? 0;

  test('two replicas that start together serve the same certificate from one Secret', async () => {
    await stage.installWebhooks();
    const [other = 0] = await findFreePorts(1);
    const both = [start(), start({ port: other })];
    for (const replica of both) await waitUntilTrusted(stage, replica);
    await eventually(async () => {
      expect(new X509Certificate(await fetchServedCertificate()).toString()).toBe(
        new X509Certificate(await fromSecret('tls.crt')).toString(),
      );
      expect(await fetchServedCertificate(other)).toBe(await fetchServedCertificate());
    });
    const bundle = await fromSecret('ca.crt');
    expect(await stage.caBundles()).toEqual([bundle, bundle, bundle, bundle]);
    expect((await stage.secret())?.metadata.labels).toEqual({
      'app.kubernetes.io/managed-by': 'audit-policy-operator',
    });
    const created = both.flatMap(({ writes }) => writes).filter(({ verb }) => verb === 'create');
    expect(created.length).toBeGreaterThanOrEqual(1);
    await waitForWebhook();
    expect(both[0]?.certificates.at(-1)).toEqual(
      new X509Certificate(await fetchServedCertificate()).validToDate,
    );
  });

  test("the operator changes only the caBundle, and only in webhooks that call the operator's Service", async () => {
    await stage.installWebhooks();
    const foreign = {
      name: 'foreign.example.com',
      admissionReviewVersions: ['v1'],
      sideEffects: 'None',
      failurePolicy: 'Ignore',
      clientConfig: { service: { namespace: NAMESPACE, name: 'another', path: '/' } },
      rules: [],
    };
    const path = webhookConfigurations(CONFIGURATION);
    await stage.api.jsonPatch(path, [{ op: 'add', path: '/webhooks/0', value: foreign }]);
    const before = await stage.configuration();
    const replica = start();
    await eventually(async () => {
      const bundles = await stage.caBundles();
      expect(bundles.map(countCertificates)).toEqual([0, 1, 1, 1, 1]);
    });
    const after = await stage.configuration();
    const withoutCaBundles = (webhooks: unknown) =>
      (webhooks as Webhook[]).map((webhook) => ({
        ...webhook,
        clientConfig: { ...webhook.clientConfig, caBundle: '' },
      }));
    expect(withoutCaBundles(after.webhooks)).toEqual(withoutCaBundles(before.webhooks));
    expect(after.metadata.labels).toEqual(before.metadata.labels);
    expect(replica.writes.map(({ verb, resource }) => `${verb} ${resource.kind}`)).toEqual([
      'create Secret',
      'jsonPatch ValidatingWebhookConfiguration',
    ]);
  });

  test('the operator restores a modified caBundle, and injects the caBundle into a webhook configuration that is installed later', async () => {
    const replica = start();
    await eventually(() => expect(replica.service.isReady()).toBe(true));
    await stage.installWebhooks();
    await waitForWebhook();
    const path = webhookConfigurations(CONFIGURATION);
    await stage.api.jsonPatch(path, [
      {
        op: 'replace',
        path: '/webhooks/0/clientConfig/caBundle',
        value: Buffer.from('x').toString('base64'),
      },
      { op: 'remove', path: '/webhooks/1/clientConfig/caBundle' },
    ]);
    await eventually(async () =>
      expect((await stage.caBundles()).map(countCertificates)).toEqual([1, 1, 1, 1]),
    );
    await stage.removeWebhooks();
    await stage.installWebhooks();
    await eventually(async () =>
      expect((await stage.caBundles()).map(countCertificates)).toEqual([1, 1, 1, 1]),
    );
    await waitForWebhook();
  });

  test('the certificate and CA are renewed without a restart, and stay trusted at every step', async () => {
    const clock = createOffsetClock();
    clock.offset = -250 * DAY;
    await stage.installWebhooks();
    const [other = 0] = await findFreePorts(1);
    const replica = start({ clock });
    start({ clock, port: other });
    await waitUntilTrusted(stage, replica);
    const authority = await fromSecret('ca.crt');

    // Only the certificate is renewed.
    clock.offset = -31 * DAY;
    await eventually(() => expect(replica.certificates).toHaveLength(2));
    expect(await fromSecret('ca.crt')).toBe(authority);
    await waitForWebhook();

    // A new CA is added next to the old CA.
    const old = await fetchServedCertificate();
    clock.offset = -3 * HOUR;
    await eventually(async () => {
      const bundle = await fromSecret('ca.crt');
      expect(countCertificates(bundle)).toBe(2);
      expect(bundle).toContain(authority.trim());
      expect(await stage.caBundles()).toEqual([bundle, bundle, bundle, bundle]);
    });
    expect(await fetchServedCertificate()).toBe(old);
    await waitForWebhook();

    // The new CA issues a certificate while both CAs are trusted.
    clock.offset = -1.5 * HOUR;
    await eventually(async () => expect(await fetchServedCertificate()).not.toBe(old));
    expect(countCertificates(await fromSecret('ca.crt'))).toBe(2);
    await waitForWebhook();

    // The old CA is removed.
    clock.offset = 0;
    await eventually(async () => {
      const bundle = await fromSecret('ca.crt');
      expect(countCertificates(bundle)).toBe(1);
      expect(bundle).not.toContain(authority.trim());
      expect(await stage.caBundles()).toEqual([bundle, bundle, bundle, bundle]);
      expect(await fetchServedCertificate(other)).toBe(await fetchServedCertificate());
    });
    expect(await isWebhookCalled()).toBe(true);
  });

  test.each([
    ['is deleted', () => stage.api.delete(secrets(NAMESPACE, SECRET))],
    ['is broken', () => stage.api.mergePatch(secrets(NAMESPACE, SECRET), { data: { 'tls.key': 'eA==' } })],
  ])('a Secret that %s is replaced, and the API server trusts the new certificate', async (_, harm) => {
    await stage.installWebhooks();
    const replica = start({ clock: createOffsetClock() });
    await waitUntilTrusted(stage, replica);
    const before = await fetchServedCertificate();
    await harm();
    await eventually(async () => expect(await fetchServedCertificate()).not.toBe(before));
    await waitForWebhook();
  });

  describe('externally issued certificates in a folder', () => {
    let dir: string;
    beforeEach(async () => {
      dir = await mkdtemp(join(tmpdir(), 'audit-policy-certs-'));
    });
    afterEach(() => rm(dir, { recursive: true, force: true }));

    /** Writes the files as the kubelet does for a mounted Secret: a new folder, and a link that is replaced. */
    async function mount(version: string, { cert, key }: Issued): Promise<void> {
      await mkdir(join(dir, version));
      await writeFile(join(dir, version, 'tls.crt'), cert);
      await writeFile(join(dir, version, 'tls.key'), key);
      await symlink(version, join(dir, 'next'));
      await rename(join(dir, 'next'), join(dir, 'data'));
    }

    test('external certificates are served and reloaded, without writing a Secret or webhook configuration', async () => {
      const authority = createAuthority('cert-manager');
      const caBundle = Buffer.from(authority.ca).toString('base64');
      await stage.installWebhooks(stage.port, (webhook) => ({
        ...webhook,
        clientConfig: { ...webhook.clientConfig, caBundle },
      }));
      const replica = start({ clock: createOffsetClock(), certificates: { dir: join(dir, 'data') } });
      expect(replica.service.isReady()).toBe(false);
      const first = authority.issue('webhook', [HOST]);
      await mount('1', first);
      await waitForWebhook();
      expect(replica.service.isReady()).toBe(true);
      expect(await fetchServedCertificate()).toBe(new X509Certificate(first.cert).toString());
      // A mismatched certificate and key must not stop the server.
      const second = authority.issue('webhook', [HOST]);
      await mount('2', { ...second, key: first.key });
      expect(await isWebhookCalled()).toBe(true);
      await mount('3', second);
      await eventually(async () =>
        expect(await fetchServedCertificate()).toBe(new X509Certificate(second.cert).toString()),
      );
      expect(await isWebhookCalled()).toBe(true);
      expect(replica.writes).toEqual([]);
      expect(replica.certificates).toHaveLength(2);
      expect(await stage.secret()).toBeUndefined();
      expect(dig(await stage.configuration(), 'metadata', 'generation')).toBe(1);
    });
  });

  describe('the built program', () => {
    let program: BuiltProgram;
    let manager: Program;
    beforeAll(() => {
      program = buildProgram();
    });
    beforeEach(() => stage.installWebhooks());
    afterEach(() => manager.kill());
    afterAll(() => program.remove());

    const run = (...more: string[]) =>
      new Program(program, [
        'manager',
        ...['--kubeconfig', stage.operatorKubeconfig, '--namespace', NAMESPACE],
        ...['--webhook-bind-address', `localhost:${stage.port}`],
        ...more,
      ]);

    test('the operator creates its certificate, serves the webhook until SIGTERM, and exits with code 0', async () => {
      manager = run();
      await waitForWebhook();
      expect(await fromSecret('tls.crt')).toContain('BEGIN CERTIFICATE');
      expect(manager.out).not.toContain('PRIVATE KEY');
      expect(await manager.stop()).toEqual({ code: 0, signal: null });
    });

    test.each([
      ['--injection', true],
      ['--webhook-size-warning', true],
      ['--injection=false', false],
    ])('with %s, a policy of more than 7,680 bytes gets a warning: %s', async (flag, hasWarning) => {
      manager = run(flag, '--webhook-lint=false');
      await waitForWebhook();
      const { status, headers } = await stage.api.raw('POST', auditPolicies('default'), {
        body: policyManifest('large', [
          { level: 'Metadata', users: ['x'.repeat(7_680)] },
          { level: 'Metadata' },
        ]),
        query: { dryRun: 'All' },
      });
      expect([status, /7,\d+ bytes.*7,680/.test(headers.warning ?? '')]).toEqual([201, hasWarning]);
    });

    test('in a dry run, the operator serves the webhook but does not write the Secret or a caBundle', async () => {
      manager = run('--dry-run');
      await eventually(async () => expect(await fetchServedCertificate()).toContain('BEGIN CERTIFICATE'));
      const told = manager.log('dry run: not written').find(({ kind }) => kind === 'Secret');
      expect(told).toMatchObject({ verb: 'create', name: SECRET });
      expect(JSON.stringify(told?.changes)).toMatch(/"tls\.key":"sha256:[0-9a-f]{64} \(\d+ bytes\)"/);
      expect(await stage.secret()).toBeUndefined();
      expect((await stage.caBundles()).map(countCertificates)).toEqual([0, 0, 0, 0]);
    });
  });
}
