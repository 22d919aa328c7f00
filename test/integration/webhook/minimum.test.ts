import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MINIMUM_CONFIG_MAP } from '../../../src/api/names.ts';
import { runOn } from '../../support/cli.ts';
import { eventually } from '../../support/eventually.ts';
import { policyManifest } from '../../support/fleet.ts';
import { dig } from '../../support/json.ts';
import { auditPolicies, configMaps } from '../../support/kinds.ts';
import { drop, EVERYTHING, MINIMUM } from '../../support/webhook-minimum.ts';
import { NAMESPACE, type Replica, waitUntilTrusted, WebhookStage } from '../../support/webhook.ts';

const NO_SHELLS = [drop('pods/exec'), EVERYTHING];
const SENTENCE =
  /the policy records less than the platform's minimum: \\?"Shells in containers\\?" needs Metadata for user=\S+ verb=\w+ pods\/exec .*, but rule 1 drops it"?$/;

describe.each(['standalone', 'kcm'] as const)('with the CRDs of %s', (crds) => {
  let stage: WebhookStage;
  let replica: Replica;
  let dir: string;

  const create = (name: string, rules: object[]) =>
    stage.api.raw('POST', auditPolicies('default'), { body: policyManifest(name, rules) });

  const edit = (name: string, rules: object[]) =>
    stage.api.raw('PATCH', auditPolicies('default', name), {
      body: { spec: { policy: { rules } } },
      contentType: 'application/merge-patch+json',
    });

  const check = async () => await runOn(stage.kubeconfig, ['check', '--require-webhook']);

  /** Writes the ConfigMap, and its mounted file as the kubelet would. The replica keeps running. */
  async function setMinimum(key: 'warn' | 'refuse', text: string): Promise<void> {
    const metadata = { name: MINIMUM_CONFIG_MAP };
    const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { [key]: text } };
    await stage.api.apply(configMaps(NAMESPACE, MINIMUM_CONFIG_MAP), body, { fieldManager: 'platform' });
    for (const old of ['warn', 'refuse']) await rm(join(dir, old), { force: true });
    await writeFile(join(dir, key), text);
  }

  /** Waits until the API server calls the webhook, because it applies a new configuration with a delay. */
  function waitForWebhook(): Promise<void> {
    return eventually(async () => expect((await check()).out).toContain('denies an invalid policy'));
  }

  beforeAll(async () => {
    dir = await mkdtemp(join(tmpdir(), 'audit-policy-minimum-'));
    stage = await WebhookStage.start(crds);
    await stage.installWebhooks(stage.port, (webhook) => ({ ...webhook, timeoutSeconds: 30 }));
    replica = stage.startReplica({ minimumDir: dir });
    await waitUntilTrusted(stage, replica);
    await waitForWebhook();
  });

  afterAll(async () => {
    await replica.stop();
    await stage.stop();
    await rm(dir, { recursive: true });
  });

  test('with a minimum policy under the "warn" key, the webhook admits a non-compliant policy with a warning', async () => {
    await setMinimum('warn', MINIMUM);
    const { status, headers } = await create('warned', NO_SHELLS);
    expect(status).toBe(201);
    expect(headers.warning).toMatch(SENTENCE);
  });

  test('with a minimum policy under the "refuse" key, the webhook denies a non-compliant policy and admits a compliant one', async () => {
    await setMinimum('refuse', MINIMUM);
    expect((await create('good', [EVERYTHING])).status).toBe(201);
    const { status, body } = await create('weak', NO_SHELLS);
    expect(status).toBe(403);
    expect(dig(body, 'message')).toMatch(SENTENCE);
  });

  test('a non-compliant policy that was created before the minimum policy can be deleted, but not recreated', async () => {
    await setMinimum('warn', MINIMUM);
    await create('deleted', NO_SHELLS);
    await setMinimum('refuse', MINIMUM);
    await stage.api.delete(auditPolicies('default', 'deleted'));
    expect((await create('deleted', NO_SHELLS)).status).toBe(403);
  });

  // KCM's CRD makes the spec immutable.
  if (crds === 'standalone') {
    test('a non-compliant policy that was created before the minimum policy must meet it with its next edit', async () => {
      await setMinimum('warn', MINIMUM);
      await create('old', NO_SHELLS);
      await setMinimum('refuse', MINIMUM);
      const { status, body } = await edit('old', [drop('pods/exec'), drop('events'), EVERYTHING]);
      expect(status).toBe(403);
      expect(dig(body, 'message')).toMatch(SENTENCE);
      expect((await edit('old', [EVERYTHING])).status).toBe(200);
    });
  }

  test('an unreadable minimum policy does not block requests, and is reported by a warning, a metric and the check command', async () => {
    const problem = /key \\?"refuse\\?" of ConfigMap audit-policy-minimum is ignored: .*Metdata/;
    await setMinimum('refuse', MINIMUM.replace('Metadata', 'Metdata'));
    expect(await replica.metrics.render()).toContain('\naudit_policy_minimum_problems 1\n');
    const { status, headers } = await create('unchecked', NO_SHELLS);
    expect(status).toBe(201);
    expect(headers.warning).toMatch(problem);
    const { out } = await check();
    expect(out).toMatch(problem);
    expect(out).not.toMatch(/^✗.*minimum/m);
    await setMinimum('refuse', MINIMUM);
    expect(await replica.metrics.render()).toContain('\naudit_policy_minimum_problems 0\n');
  });

  test("the check command passes even if the policy that it uses for the dry run does not meet the webhook's minimum policy", async () => {
    await setMinimum('refuse', MINIMUM.replaceAll('Metadata', 'RequestResponse'));
    expect((await create('metadata', [EVERYTHING])).status).toBe(403);
    const { out } = await check();
    expect(out).toContain('✔ admission webhook policies.auditpolicy.dev');
    expect(out).toContain('✔ minimum: key "refuse" is valid, with 2 rules');
  });
});
