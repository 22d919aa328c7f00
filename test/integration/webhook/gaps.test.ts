import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { runOn } from '../../support/cli.ts';
import { eventually } from '../../support/eventually.ts';
import { deploymentManifest, policyManifest, releaseManifest } from '../../support/fleet.ts';
import { dig } from '../../support/json.ts';
import {
  auditPolicies,
  clusterDeployments,
  configMaps,
  deployments,
  helmReleases,
} from '../../support/kinds.ts';
import { type RunningOperator, startOperator } from '../../support/operator.ts';
import { drop, EVERYTHING, MINIMUM } from '../../support/webhook-minimum.ts';
import { type Replica, waitUntilTrusted, WebhookStage } from '../../support/webhook.ts';
import { TestFolder } from '../../unit/cli/run.ts';
import { admit, readOffer } from '../../unit/operator/webhook/enforcement.ts';

const GUIDE = readFileSync('docs/gaps.md', 'utf8');
const [POLICY, ACCEPTANCE] = [...GUIDE.matchAll(/```yaml\n(.*?)```/gs)].map(
  ([, text = '']) => parse(text) as object,
);

const minimums = new TestFolder();
let stage: WebhookStage;
let replica: Replica;
let operator: RunningOperator;

const create = (name: string, rules: object[], annotations?: unknown) =>
  stage.api.raw('POST', auditPolicies('default'), {
    body: { ...policyManifest(name, rules), metadata: { name, annotations } },
  });
const accept = (rules: object[]) => ({
  'auditpolicy.dev/accepted-gaps': readOffer(admit({ rules }).message),
});

function waitForWebhook(): Promise<void> {
  return eventually(async () =>
    expect((await runOn(stage.kubeconfig, ['check'])).out).toContain('denies an invalid policy and allows'),
  );
}

beforeAll(async () => {
  stage = await WebhookStage.start('standalone');
  await stage.installWebhooks(stage.port, (webhook) => ({ ...webhook, timeoutSeconds: 30 }));
  replica = stage.startReplica({
    lint: { profiles: ['baseline'], enforce: true },
    minimumDir: minimums.path,
  });
  operator = startOperator({ namespace: 'default', kubeconfig: stage.operatorKubeconfig });
  await waitUntilTrusted(stage, replica);
  await waitForWebhook();
});

afterAll(async () => {
  await operator.stop();
  await replica.stop();
  await stage.stop();
  minimums.remove();
});

test("the guide's policy is denied as shown, and admitted with the guide's annotation", async () => {
  const rules = dig(POLICY, 'spec', 'policy', 'rules') as object[];
  expect(GUIDE).toContain(`"policy.yaml": ${String(dig((await create('guide', rules)).body, 'message'))}\n`);
  const { status, headers } = await create('guide', rules, dig(ACCEPTANCE, 'metadata', 'annotations'));
  expect([status, headers.warning]).toEqual([201, undefined]);
});

test('undo restores a stored revision that records less, although its annotation is gone', async () => {
  const weak = [drop('pods/attach'), EVERYTHING];
  await create('undone', weak, accept(weak));
  await stage.api.create(helmReleases('default'), releaseManifest('edge'));
  await stage.api.create(
    clusterDeployments('default'),
    deploymentManifest('edge', { auditPolicy: 'undone' }),
  );
  const readHash = async () =>
    dig(await stage.api.get(helmReleases('default', 'edge')), 'spec', 'values', 'audit', 'policyRef', 'hash');
  await eventually(async () => expect(await readHash()).toBeDefined());
  const hash = String(await readHash());
  const edit = (rules: object[]) =>
    stage.api.raw('PATCH', auditPolicies('default', 'undone'), {
      body: { metadata: { annotations: null }, spec: { policy: { rules } } },
      contentType: 'application/merge-patch+json',
    });
  expect((await edit([EVERYTHING])).status).toBe(200);
  expect((await edit([drop('events'), ...weak])).status).toBe(403);
  const { code, err } = await runOn(stage.kubeconfig, ['undo', '-n', 'default', 'undone', '--to', hash]);
  expect(err.replaceAll('\n', ' ')).toContain(
    `not enforced, because the policy restores the stored revision ${hash}`,
  );
  expect(code).toBe(0);
});

const dropIn = (...namespaces: string[]) => [{ level: 'None', namespaces }, EVERYTHING];

test("a successor with its predecessor's id is denied with what is new", async () => {
  const annotations = accept(dropIn('ci', 'dev'));
  await create('v1', dropIn('ci', 'dev'), annotations);
  const explain = async (rules: object[]) => dig((await create('v2', rules, annotations)).body, 'message');
  await eventually(async () => expect(await explain(dropIn('ci'))).toMatch(/nothing more is lost .*"v1"/));
  expect(await explain(dropIn('ci', 'dev', 'production'))).toMatch(
    /"v1", rule 1 drops .*namespace=production/,
  );
});

test("diff -f predicts the webhook's answer, in the same words", async () => {
  const labels = { 'app.kubernetes.io/name': 'audit-policy-operator' };
  const args = ['--webhook-bind-address=:9443'];
  const template = { metadata: { labels }, spec: { containers: [{ name: 'manager', image: 'a', args }] } };
  const diff = (manifest: object) =>
    runOn(stage.kubeconfig, ['diff', '-n', 'default', '-f', '-', '--fail-on', 'denial'], {
      stdin: JSON.stringify(manifest),
    });
  const unsure = await diff(policyManifest('v2', dropIn('ci')));
  expect([unsure.code, unsure.err]).toEqual([2, expect.stringMatching(/if\swebhook.lint.enforce\sis\son/)]);
  await stage.api.create(deployments('audit-policy-system'), {
    metadata: { name: 'audit-policy-operator', labels },
    spec: { selector: { matchLabels: labels }, template },
  });
  await stage.api.mergePatch(auditPolicies('default', 'undone'), {
    spec: { policy: { rules: [EVERYTHING] } },
  });

  for (const [name, rules, annotations, isDenied] of [
    ['undone', dropIn('ci'), {}, true],
    ['undone', dropIn('ci'), accept(dropIn('ci')), false],
    ['undone', dropIn(), {}, true],
    ['undone', [drop('pods/attach'), EVERYTHING], {}, false],
    ['v1', dropIn('ci'), {}, true],
    ['v2', dropIn('ci'), accept(dropIn('ci', 'dev')), true],
  ] as const) {
    const manifest = policyManifest(name, rules, annotations);
    const answer = await stage.api
      .apply(auditPolicies('default', name), manifest, { fieldManager: 'test', force: true, dryRun: true })
      .then(() => '', String);
    const { code, out } = await diff(manifest);
    expect(code).toBe(isDenied ? 1 : 0);
    const [, predicted] =
      /will deny this change: (.*?) (?:Policy undone .*)?1 policy: 1 rejected/.exec(
        out.replaceAll(/\s+/g, ' '),
      ) ?? [];
    // Only the accepted edit starts an update. The cluster already has the revision without attach.
    const [, revision] = /(?:→ .*|new) \(revision (\w+)/.exec(out) ?? [];
    expect(out.includes(`(revision ${revision}) would restart`)).toBe(
      !isDenied && Object.keys(annotations).length > 0,
    );
    expect([answer !== '', predicted !== undefined]).toEqual([isDenied, isDenied]);
    expect(answer).toContain(predicted ?? '');
  }

  await stage.api.create(configMaps('audit-policy-system'), {
    metadata: { name: 'audit-policy-minimum' },
    data: { refuse: MINIMUM },
  });
  expect((await diff(policyManifest('undone', dropIn('ci'), accept(dropIn('ci'))))).out).toMatch(
    /platform's\sminimum/,
  );
});

test('the minimum denies a gap, whether or not it is accepted', async () => {
  minimums.write('refuse', MINIMUM);
  const rules = [drop('secrets'), EVERYTHING];
  for (const annotations of [{}, accept(rules)])
    expect(dig((await create('below', rules, annotations)).body, 'message')).toContain(
      "the platform's minimum",
    );
});
