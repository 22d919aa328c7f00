import { readPolicySpec } from '../../../src/policy/content.ts';
import { eventually } from '../../support/eventually.ts';
import { auditPolicies, configMaps, controllerRevisions } from '../../support/kinds.ts';
import { Scenario } from '../../support/scenario.ts';

/**
 * Two policies with the same `policyRef.hash`, because the SHA-256 digests of their rendered bytes share the first 32 bits. Finding the
 * collision by incrementing a user name took about ten thousand attempts.
 */
const FIRST = [{ level: 'Metadata', users: ['u17870'] }];
const SECOND = [{ level: 'Metadata', users: ['u43490'] }];
const HASH = 'caa1fb00';
const SHA256 = {
  first: 'caa1fb00e861293b28cb2dc8289ece0af1c098bb335769d440e72dda957ce177',
  second: 'caa1fb0028167f2593571c1521b30dc23027a71c7ff4dcb1bd36f10818103b8a',
};

let s: Scenario;
beforeAll(async () => {
  s = await Scenario.start('attacks-collision');
  await s.fleet.createPolicy('first', FIRST);
  await s.fleet.createPolicy('second', SECOND);
  await s.deliver('victim', 'first');
});
afterAll(() => s.stop());

const renderRules = (rules: unknown) => readPolicySpec({ policy: { rules } }).accepted;
const readContent = async (cluster: string) => (await s.configMap(cluster))?.data?.policy;
const listRevisions = async () =>
  (await s.api.list(controllerRevisions(s.namespace), { labelSelector: 'auditpolicy.dev/hash' })).map(
    ({ metadata }) => metadata.name,
  );

test('the two test policies have the same short hash', () => {
  expect(renderRules(FIRST)).toMatchObject({ hash: HASH, sha256: SHA256.first });
  expect(renderRules(SECOND)).toMatchObject({ hash: HASH, sha256: SHA256.second });
});

test('a second policy with the same short hash is rejected, and the condition shows both digests', async () => {
  expect(await s.hash('victim')).toBe(HASH);
  await s.fleet.createRelease('late');
  await s.fleet.createDeployment('late', { auditPolicy: 'second' });
  const message = await s.waitFor('late', 'False', 'HashCollision', SHA256.second);
  expect(message).toContain(SHA256.first);
  await s.waitForEvents('late', ['Warning ClusterAuditPolicyError']);
  expect(await s.configMap('late')).toBeUndefined();
  expect(await s.hash('late')).toBeUndefined();
  expect(await listRevisions()).toEqual([`audit-policy-${SHA256.first}`]);
});

test('switching the reference to the colliding policy leaves the ConfigMap unchanged', async () => {
  const before = await s.configMap('victim');
  await s.fleet.setReference('victim', 'second');
  await s.waitFor('victim', 'False', 'HashCollision', `Revision ${HASH} stays deployed.`);
  await s.settledWrites();
  expect((await s.configMap('victim'))?.metadata).toEqual(before?.metadata);
  expect(await readContent('victim')).toContain('u17870');
});

test.each([
  ['while the colliding policy is rejected', () => Promise.resolve()],
  ['while the first policy is desired', () => s.fleet.setReference('victim', 'first')],
  [
    'when only its stored revision remains',
    async () => {
      await s.api.delete(auditPolicies(s.namespace, 'first'));
      await s.waitFor('victim', 'False', 'PolicyNotFound');
    },
  ],
])(
  'a ConfigMap overwritten with the colliding policy is restored to the first policy %s',
  async (_, arrange) => {
    await arrange();
    await s.settledWrites();
    await s.api.mergePatch(configMaps(s.namespace, 'victim-audit-policy'), {
      metadata: { annotations: { 'auditpolicy.dev/sha256': SHA256.second } },
      data: { policy: renderRules(SECOND)?.yaml },
    });
    await eventually(async () => expect(await readContent('victim')).toContain('u17870'));
    expect((await s.configMap('victim'))?.metadata.annotations?.['auditpolicy.dev/sha256']).toBe(
      SHA256.first,
    );
    expect(await s.hash('victim')).toBe(HASH);
  },
);
