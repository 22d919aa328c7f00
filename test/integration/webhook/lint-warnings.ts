import type { RawOptions, RawResponse } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { policyManifest } from '../../support/fleet.ts';
import { auditPolicies } from '../../support/kinds.ts';
import { createNamespace } from '../../support/namespace.ts';
import { waitUntilTrusted, type WebhookStage, type Replica } from '../../support/webhook.ts';

export function describeLintWarnings(getStage: () => WebhookStage): void {
  /** Tests the lint findings that the API server returns as warnings to the user who writes a policy. */

  /** Rules with two faults: the first one has an unknown verb, and the last one can never match. */
  const POOR = [
    { level: 'Request', verbs: ['edit'] },
    { level: 'Metadata' },
    { level: 'Request', verbs: ['create'] },
  ];
  const VERY_POOR = [
    ...Array<object>(50).fill({ level: 'Request', verbs: ['edit'], users: ['*'] }),
    { level: 'Metadata' },
  ];

  let stage: WebhookStage;
  let replica: Replica;
  let namespace: string;

  beforeAll(async () => {
    stage = getStage();
    namespace = await createNamespace(stage.api, 'linted');
    await stage.installWebhooks();
    await start({ profiles: ['baseline'] });
  });

  afterAll(async () => {
    await replica.stop();
  });

  async function start(lint: { profiles: ['baseline'] } | undefined): Promise<void> {
    replica = stage.startReplica({ lint });
    await waitUntilTrusted(stage, replica);
    await eventually(async () => {
      const { status } = await create('probe', [{ level: 'Metdata' }], { query: { dryRun: 'All' } });
      expect(status).toBe(403);
    });
  }

  const create = (name: string, rules: unknown, options: RawOptions = {}) =>
    stage.api.raw('POST', auditPolicies(namespace), { body: policyManifest(name, rules), ...options });

  const patch = (path: string, body: object) =>
    stage.api.raw('PATCH', path, { body, contentType: 'application/merge-patch+json' });

  /** Returns the warnings as kubectl prints them. The client reads headers as Latin-1, but the API server writes UTF-8. */
  function parseWarnings({ headers }: RawResponse): string[] {
    const text = Buffer.from(headers.warning ?? '', 'latin1').toString('utf8');
    return [...text.matchAll(/299 - "((?:[^"\\]|\\.)*)"/g)].map(([, one = '']) =>
      one.replaceAll(/\\(.)/g, '$1'),
    );
  }

  test('lint findings are returned as warnings on create, dry run and update, and the policy is admitted', async () => {
    const unreached = 'AP011 rule 2: rule 3 never matches, because this rule already matches every request';
    const dryRun = await create('poor', POOR, { query: { dryRun: 'All' } });
    expect(parseWarnings(dryRun)).toContain(unreached);
    const made = await create('poor', POOR);
    expect(made.status).toBe(201);
    expect(parseWarnings(made)[0]).toMatch(/^AP009 rule 1, verbs\[0\]: no request .* has the verb "edit"$/);
    expect(parseWarnings(made)).toContain(unreached);
    const edited = await patch(auditPolicies(namespace, 'poor'), {
      spec: { policy: { rules: [...POOR, { level: 'None' }] } },
    });
    expect(edited.status).toBe(200);
    expect(parseWarnings(edited)).toContain(
      unreached.replace('rule 3 never matches', 'rule 3 and rule 4 never match'),
    );
  });

  test('an edit that disables all logging is admitted with a warning', async () => {
    await create('weakened', [{ level: 'Metadata' }]);
    const rules = [{ level: 'None' }];
    const edited = await patch(auditPolicies(namespace, 'weakened'), { spec: { policy: { rules } } });
    expect(edited.status).toBe(200);
    expect(parseWarnings(edited)[0]).toMatch(/^AP014 rules: the policy records nothing/);
  });

  test('the webhook sends at most five lint warnings, each of at most 256 characters', async () => {
    const response = await create('very-poor', VERY_POOR);
    expect(response.status).toBe(201);
    const warnings = parseWarnings(response);
    expect(warnings).toHaveLength(5);
    expect(warnings[4]).toMatch(/^and \d+ more\. Run kubectl audit-policy lint to see all$/);
    for (const warning of warnings) expect(warning.length).toBeLessThanOrEqual(256);
  });

  test('a lint warning shows its example request, with all characters intact', async () => {
    const response = await create('tokens', [{ level: 'Request' }]);
    expect(parseWarnings(response).join('\n')).toMatch(
      /AP021 rule 1, level: .*\(user=jane verb=create secrets .* → Request by rule 1\)/,
    );
  });

  test('the webhook does not send lint warnings when only labels, annotations or the status change', async () => {
    await create('touched', POOR);
    const path = auditPolicies(namespace, 'touched');
    const labelled = await patch(path, { metadata: { labels: { a: 'b' }, annotations: { c: 'd' } } });
    expect([labelled.status, parseWarnings(labelled)]).toEqual([200, []]);
    const counted = await patch(`${path}/status`, { status: { rules: 2 } });
    expect([counted.status, parseWarnings(counted)]).toEqual([200, []]);
  });

  test('the webhook does not send lint warnings when linting is disabled', async () => {
    await replica.stop();
    await start(undefined);
    const response = await create('off', POOR);
    expect([response.status, parseWarnings(response)]).toEqual([201, []]);
  });
}
