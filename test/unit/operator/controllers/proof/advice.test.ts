// The advice during a stall must harm nobody who follows it.
import { readFileSync } from 'node:fs';
import { FACTS_CONDITION } from '../../../../../src/api/condition.ts';
import { getList, getString, type JsonObject } from '../../../../../src/api/json.ts';
import { formatTrees } from '../../../../../src/cli/commands/status/tree.ts';
import { listHalts } from '../../../../../src/cli/fleet/state/halt-state.ts';
import { formatOverview } from '../../../../../src/cli/fleet/print/overview.ts';
import { readFleet } from '../../../../../src/cli/fleet/read/read-fleet.ts';
import { selectClusters } from '../../../../../src/cli/fleet/state/selection.ts';
import { buildForecastSettings } from '../../../../../src/cli/fleet/read/session.ts';
import { connect, printStatus } from '../../../../model/status.ts';
import { expectGolden } from '../../../../support/golden.ts';
import { Site, STAGING, type Member, type Step, type Story } from './site.ts';
import { INJECTED, inOrder, pause, remove, withStaging } from './stories.ts';

const GOLDEN = 'test/unit/operator/controllers/proof/golden';
const INJECTED_FLEET = {
  fleet: withStaging(INJECTED, { 'prod-1': INJECTED, 'prod-2': INJECTED }),
  settings: { injection: true },
};

const create: Step = (s) => s.create('staging', { ...STAGING, ...INJECTED });
const setDown =
  (isDown: boolean): Step =>
  (s) =>
    (s.get().isApiServerDown = isDown);
const readMessage = (s: Site, name = 'prod-1') => s.model.condition(s.get(name)).message;
const unwrap = (text: string) => text.replaceAll(/\s+/g, ' ');

/** Prints `status` for a tenant who can read only production, or the tree of a named cluster. */
async function printView(
  { model }: Site,
  { name, tenant }: { name?: string; tenant?: string },
): Promise<string> {
  const fleet = await readFleet(connect(model, tenant ? { tenant } : {}), {
    namespace: tenant,
    isReadOnly: true,
  });
  const settings = buildForecastSettings({ assumeKubernetesVersion: { major: 1, minor: 34 } });
  const clusters = await selectClusters(fleet, { namespace: tenant, names: name ? [name] : [] }, settings);
  const halts = (await listHalts(fleet, clusters)) ?? [];
  return (name ? formatTrees : formatOverview)(clusters, halts, { size: 'listed', nowMs: model.clock.now() });
}

/** Stops the operator, and replaces the message of each condition. The facts get `facts` instead, if it is set. */
async function reword({ model }: Site, facts?: string): Promise<void> {
  await model.kill();
  for (const [path, object] of [...model.api.objects].filter(([each]) =>
    /\/cluster(dep|auditrep)/.test(each),
  )) {
    const conditions = getList(object, 'status', 'conditions').flatMap((each) => {
      const message = getString(each, 'type') === FACTS_CONDITION ? facts : 'Reworded.';
      return message === '' ? [] : { ...(each as JsonObject), ...(message && { message }) };
    });
    model.api.put(path, { ...object, status: { ...(object.status as JsonObject), conditions } });
  }
}

describe.each<[string, Member]>([
  ['Flux', {}],
  ['ClusterClass', { hasClass: true }],
  ['injection', INJECTED],
  ['KCM', { hasKcm: true }],
])('with %s, and messages of another wording', (_, traits) => {
  const fleet = withStaging(traits, { 'prod-1': traits, 'prod-2': traits });
  const story = { ...INJECTED_FLEET, fleet, before: pause };

  test('status offers force only while the facts allow it', () =>
    Site.start(story, async (s) => {
      await inOrder((each) => each.edit(), 60)(s);
      await reword(s);
      expect(await printStatus(s.model)).toContain(`change-now=${s.hash}`);
      const facts = {
        hash: s.hash,
        isRevisionSuspect: false,
        isUnaudited: false,
        hasStartedUnaudited: false,
      };
      const others = [{ isRevisionSuspect: true }, { isRevisionSuspect: undefined }, { hash: '00000000' }];
      // The empty text removes the condition, which version 0.13.0 does not write.
      for (const text of [...others.map((other) => JSON.stringify({ ...facts, ...other })), '{', '']) {
        await reword(s, text);
        const status = unwrap(await printStatus(s.model));
        expect(status).toContain('untested in the canary wave');
        expect(status).not.toContain('change-now');
      }
    }));
});

describe('staging is created with the revision', () => {
  const rebuilt: Story = { ...INJECTED_FLEET, before: remove };

  test.each<[string, string, Step]>([
    ['never starts', 'never-started', inOrder((s) => s.edit('bad', 'breaks all'), 5, create, 150)],
    ['starts and dies', 'died', inOrder((s) => s.edit(), 5, create, 30, setDown(true), 60)],
  ])('if it %s, the advice is a revert, and nothing offers force', (_, name, play) =>
    Site.start(rebuilt, async (s) => {
      await play(s);
      const status = await printStatus(s.model);
      const forTenant = await printView(s, { tenant: 'prod' });
      for (const text of [status, forTenant, readMessage(s)].map(unwrap)) {
        expect(text).toMatch(/the revision may be the cause.*revert the edit/);
        expect(text).not.toMatch(/change-now|abandoned/);
      }
      expect(forTenant + readMessage(s)).not.toMatch(/stage\b|staging/);
      expect([s.hasAlerted, s.hasStarted]).toEqual([true, false]);
      expectGolden(`${GOLDEN}/advice-${name}.txt`, `${status.split(/^CLUSTER/m)[0]!}${readMessage(s)}\n`);
      await reword(s);
      expect(unwrap(await printStatus(s.model))).toMatch(/the revision may be the cause.*revert the edit/);
      for (const view of [{}, { tenant: 'prod' }])
        expect(await printView(s, view)).not.toContain('change-now');
    }),
  );

  test('until its deadline, the advice is to wait, and nothing offers force', () =>
    Site.start(rebuilt, async (s) => {
      await inOrder((each) => each.edit('bad', 'breaks all'), 5, create, 15)(s);
      const status = unwrap(await printView(s, {}));
      expect(status).toMatch(/Next: Wait/);
      expect(status + readMessage(s)).not.toMatch(/change-now|abandoned/);
    }));

  test('the conditions follow when staging appears, and when it is deleted again', () =>
    Site.start(rebuilt, async (s) => {
      const listOffers = () =>
        ['prod-1', 'prod-2'].map((name) => readMessage(s, name).includes('change-now='));
      await inOrder((each) => each.edit('bad', 'breaks all'), 45)(s);
      expect(listOffers()).toEqual([true, true]);
      await inOrder(create, 3)(s);
      expect(listOffers()).toEqual([false, false]);
      await inOrder(45, remove, 2)(s);
      expect(listOffers()).toEqual([true, true]);
    }));
});

test('a halt does not offer force while staging is down with the revision', () =>
  Site.start({}, async (s) => {
    await inOrder((each) => each.edit('bad', 'breaks all'), 60)(s);
    expect(s.model.condition(s.get('prod-1')).reason).toBe('ChangeHalted');
    for (const view of [{}, { name: 'prod-1' }, { tenant: 'prod' }, { name: 'prod-1', tenant: 'prod' }])
      expect(await printView(s, view)).not.toContain('change-now');
  }));

test('a revision is not blamed for a staging cluster that was down before it', () =>
  Site.start({ before: inOrder(setDown(true), 10) }, async (s) => {
    await inOrder((each) => each.edit(), 180)(s);
    expect(s.get().values).toBe(s.hash);
    expect(readMessage(s)).toContain('change-now=');
    expect(readMessage(s) + unwrap(await printStatus(s.model))).not.toContain('may be the cause');
  }));

test('status and the condition name a waiting cluster that is unaudited', () =>
  Site.start(
    {
      ...INJECTED_FLEET,
      fleet: withStaging(INJECTED, { 'prod-1': { ...INJECTED, namespace: 'other' } }),
      before: pause,
    },
    async (s) => {
      s.edit();
      s.create('new', { ...INJECTED, labelMinutes: 10 });
      await s.pass(60);
      expect(readMessage(s, 'new')).toContain('records nothing');
      expect(readMessage(s)).not.toContain('records nothing');
      expect(await printStatus(s.model)).toMatch(/^ +prod\/new: unaudited while waiting/m);
      await reword(s);
      expect(await printStatus(s.model)).toMatch(/^ +prod\/new: unaudited while waiting/m);
    },
  ));

test('a policy without a staging cluster is told to name its own wave', () =>
  Site.start({}, async (s) => {
    s.model.edit('q', { rules: 'team' });
    s.set({ policy: 'q' }, 'prod-2');
    await s.pass(60);
    const status = unwrap(await printStatus(s.model));
    for (const text of [status, readMessage(s, 'prod-2')])
      expect(text).toMatch(/auditpolicy\.dev\/canary-wave\b.* to "0"/);
    expect(status).toContain('Give the same rules to stage/staging only if it is meant to test this policy');
  }));

test('the offer of change-now says that it skips the window and the consent', () =>
  Site.start({ before: pause }, async (s) => {
    await inOrder((each) => each.edit(), 60)(s);
    for (const text of [unwrap(await printStatus(s.model)), readMessage(s)])
      expect(text).toMatch(/skips its window and any consent, run:? "?kubectl [^"]*change-now=/);
  }));

test('the alert has the same advice', () => {
  const alerts = readFileSync('charts/audit-policy-operator/files/alerts.yaml', 'utf8');
  const alert = alerts.split('- alert: ').find((each) => each.startsWith('AuditPolicyCanaryBlocked'));
  expect(alert).toMatch(/revision may be the cause, so revert.*do not force.*set its annotation.*unaudited/);
});
