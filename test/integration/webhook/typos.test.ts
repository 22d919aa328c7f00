import { join } from 'node:path';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { readClusterAuditPolicy } from '../../../src/operator/plan/objects/audit-policy.ts';
import { formatProblemLine } from '../../../src/policy/problem.ts';
import { eventually } from '../../support/eventually.ts';
import { policyManifest, METADATA_RULES } from '../../support/fleet.ts';
import { asRecord, dig } from '../../support/json.ts';
import { auditPolicies, crds } from '../../support/kinds.ts';
import { createNamespace } from '../../support/namespace.ts';
import { readDocuments } from '../../support/read-documents.ts';
import { waitUntilTrusted, WebhookStage, type Replica } from '../../support/webhook.ts';
import {
  SETTINGS,
  TYPOS,
  WRITERS,
  type Caught,
  type Setting,
  type TypoRow,
  type Writer,
} from '../../typos/rows.ts';

const CRDS: Record<Setting['crd'], string> = {
  ours: 'config/crd/k0rdent.mirantis.com_clusterauditpolicies.yaml',
  strict: 'charts/audit-policy-operator/files/crds/clusterauditpolicies.k0rdent.mirantis.com.strict.yaml',
  kcm: 'test/crds/kcm/clusterauditpolicies.yaml',
};

let stage: WebhookStage;
let namespace: string;
let replica: Replica | undefined;

beforeAll(async () => {
  stage = await WebhookStage.start();
  namespace = await createNamespace(stage.api, 'typos');
});

afterAll(async () => {
  await replica?.stop();
  await stage.stop();
});

/**
 * Sends a policy as a dry run, so that nothing is left for the next case. The text is sent unchanged, so that duplicate fields reach the
 * server.
 */
function submit(id: string, spec: string, fieldValidation: 'Strict' | 'Warn', root = '') {
  const { apiVersion, kind } = policyManifest(id, []);
  const identity = JSON.stringify({ apiVersion, kind, metadata: { name: id } }).slice(1, -1);
  return stage.api.raw('POST', auditPolicies(namespace), {
    body: `{${identity},${root}"spec":${spec}}`,
    query: { dryRun: 'All', fieldValidation },
  });
}

/** Replaces the CRD. A uniquely named field reveals when the API server serves the new CRD. */
async function installCrd(setting: Setting): Promise<void> {
  const [crd] = await readDocuments(join(REPO_ROOT, CRDS[setting.crd]));
  const mark = `is-${setting.crd}`;
  const properties = asRecord(
    dig(crd, 'spec', 'versions', 0, 'schema', 'openAPIV3Schema', 'properties'),
    'properties',
  );
  properties[mark] = { type: 'boolean' };
  await stage.api.apply(crds('clusterauditpolicies.k0rdent.mirantis.com'), crd ?? {}, {
    fieldManager: 'install-crds',
    force: true,
    fieldValidation: 'Strict',
  });
  const good = JSON.stringify({ policy: { rules: METADATA_RULES } });
  await eventually(async () => {
    const { text } = await submit('probe', good, 'Strict', `"${mark}":true,`);
    expect(text).not.toContain('unknown field');
  });
}

async function arrange(setting: Setting): Promise<void> {
  await replica?.stop();
  replica = undefined;
  await stage.removeWebhooks();
  await installCrd(setting);
  const bad = '{"policy":{"rules":[{"level":"None","nonResourceURLs":["x"]}]}}';
  const waitForStatus = (status: number) =>
    eventually(async () => expect((await submit('probe', bad, 'Warn')).status).toBe(status));
  if (setting.webhook === 'off') return waitForStatus(201);
  // The failure policy comes from either config/webhook or config/beside-kcm.
  const isBesideKcm = setting.crd === 'kcm';
  await stage.installWebhooks(stage.port, (webhook) =>
    isBesideKcm ? webhook : { ...webhook, failurePolicy: 'Ignore' },
  );
  if (setting.webhook === 'down') return waitForStatus(isBesideKcm ? 500 : 201);
  replica = stage.startReplica();
  await waitUntilTrusted(stage, replica);
  return waitForStatus(403);
}

/**
 * Returns the component that caught a mistake.
 * @throws Error if the mistake was caught but not identified
 */
async function outcome({ id, spec, names }: TypoRow, writer: Writer): Promise<Caught> {
  const { status, text, body, headers } = await submit(id, spec, WRITERS[writer]);
  const message = String(dig(body, 'message'));
  if (text.includes('failed calling webhook')) return 'nobody asked';
  if (status >= 400) {
    expect(message).toMatch(names);
    return text.includes('denied the request') ? 'webhook' : 'API server';
  }
  // This is how the controllers read an admitted policy. test/states/rows/invalid-policies.ts covers the policies that they reject.
  const { accepted, problems } = readClusterAuditPolicy(body).content;
  if (accepted === undefined) {
    expect(problems.map(formatProblemLine).join()).toMatch(names);
    return 'operator';
  }
  expect(headers.warning).toMatch(names);
  return 'dropped';
}

describe.each(SETTINGS)('CRD $id', (setting) => {
  beforeAll(() => arrange(setting));

  const cells = TYPOS.flatMap((row) =>
    (Object.keys(WRITERS) as Writer[]).map((writer) => ({
      row,
      writer,
      id: row.id,
      caught: row.caught[setting.id][writer],
    })),
  );

  test.each(cells)('typo $id submitted by $writer: $caught', async ({ row, writer, caught }) => {
    expect(await outcome(row, writer)).toBe(caught);
  });
});
