import { setTimeout as sleep } from 'node:timers/promises';
import type { KubeObject } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES, REQUEST_RULES, releaseManifest } from '../../support/fleet.ts';
import { asRecord, dig } from '../../support/json.ts';
import { startKcm, type KcmOptions, type RunningKcm } from '../../support/kcm-stand-in.ts';
import { helmReleases } from '../../support/kinds.ts';
import { Scenario } from '../../support/scenario.ts';

/** A fleet where KCM, GitOps tools or users with kubectl write the same objects as the operator. */
let s: Scenario;
beforeAll(async () => {
  s = await Scenario.start('writers');
  await s.fleet.createPolicy('metadata', METADATA_RULES);
  await s.fleet.createPolicy('request', REQUEST_RULES);
});
afterAll(() => s.stop());

const METADATA = 'da099788';
const OTHER = '0badcafe';

type Json = Record<string, unknown>;

const releasePath = (cluster: string, own = s) => helmReleases(own.namespace, cluster);
const values = async (cluster: string, own = s) => (await own.fleet.release(cluster)).spec?.values;
const generation = async (cluster: string, own = s) => (await own.fleet.release(cluster)).metadata.generation;
const policyRef = (cluster: string, hash: string) => ({
  audit: { policyRef: { name: `${cluster}-audit-policy`, key: 'policy', hash } },
});

const listAttempts = ({ operator }: Scenario, kind: string, from: number) =>
  operator.writes.slice(from).filter(({ resource }) => resource.kind === kind);
/** Leaves out rejected writes. Flux or KCM can update an object between the operator's read and its write, which then gets a 409. */
const listAccepted = (own: Scenario, kind: string, from: number) =>
  listAttempts(own, kind, from).filter((write) => own.operator.isAccepted(write));

/** Returns the accepted writes to the values. Each write restarts a control plane. */
const valuesWrites = (own: Scenario, from = 0) => listAccepted(own, 'HelmRelease', from);
const valuesAttempts = (own: Scenario, from = 0) => listAttempts(own, 'HelmRelease', from);
const conditionWrites = (own: Scenario, from = 0) => listAccepted(own, 'ClusterDeployment', from);

/** Returns how often the operator has written its most frequent condition message. KCM overwrites the message each time. */
function countMostRepeated(own: Scenario, from = 0): number {
  const counts = new Map<string, number>();
  for (const { body } of conditionWrites(own, from)) {
    const word = JSON.stringify(dig(body, 'status', 'conditions', 0, 'message'));
    counts.set(word, (counts.get(word) ?? 0) + 1);
  }
  return Math.max(0, ...counts.values());
}

/** Returns the operator's requests during this period, excluding watches. */
async function recordRequests(ms: number, own = s): Promise<string[]> {
  const from = own.operator.exchanges.length;
  await sleep(ms);
  return own.operator.exchanges
    .slice(from)
    .filter(({ isStream }) => !isStream)
    .map(({ method, path }) => `${method} ${path}`);
}

/**
 * Runs a test in its own scenario with a live KCM. Nothing shows that the HelmReleases are KCM's, and the API server serves no Management.
 */
async function withKcm(
  options: Partial<KcmOptions>,
  test: (own: Scenario, kcm: RunningKcm) => Promise<void>,
): Promise<void> {
  const own = await Scenario.start('unlabelled');
  const kcm = startKcm(own.api, { namespace: own.namespace, labels: false, ...options });
  try {
    await own.fleet.createPolicy('metadata', METADATA_RULES);
    await own.fleet.createPolicy('request', REQUEST_RULES);
    await test(own, kcm);
  } finally {
    await kcm.stop();
    await own.stop();
  }
}

describe('KCM does not label its HelmReleases', () => {
  test("when KCM drops the operator's key, the operator rewrites it twice, reports the other writer, and stops", async () => {
    await withKcm({ knowsAudit: false }, async (own) => {
      await own.fleet.createDeployment('c', { auditPolicy: 'metadata', config: { workers: 3 } });
      await own.waitFor('c', 'False', 'Reverted', '"manager"');
      await own.settledWrites();
      expect(valuesWrites(own)).toHaveLength(3);
      const [puts, before] = [await values('c', own), await generation('c', own)];
      expect(puts).toMatchObject({ workers: 3, clusterIdentity: { kind: 'Secret' } });
      expect(puts).not.toHaveProperty('audit');
      expect(await recordRequests(2000, own)).toEqual([]);

      for (const failOver of [1, 2]) {
        await own.restartOperator();
        await own.settledWrites();
        expect({ failOver, writes: valuesAttempts(own) }).toEqual({ failOver, writes: [] });
      }
      expect((await own.condition('c'))?.reason).toBe('Reverted');
      expect(await generation('c', own)).toBe(before);
    });
  });

  test('when KCM writes the same policy, each change causes one rollout, and condition writes do not loop', async () => {
    await withKcm({}, async (own, kcm) => {
      await own.fleet.createDeployment('c', { auditPolicy: 'metadata' });
      await own.waitForHash('c', METADATA);
      await own.writesAfterQuiet(1000);
      const before = await generation('c', own);
      expect(valuesWrites(own).length).toBeLessThanOrEqual(1);
      expect(countMostRepeated(own)).toBe(3);
      expect(conditionWrites(own).length).toBeLessThanOrEqual(9);
      expect(kcm.statusPuts('c')).toBeLessThan(20);
      expect(await recordRequests(2000, own)).toEqual([]);
      expect(await own.condition('c')).toMatchObject({ status: 'True', reason: 'Succeeded', message: '' });

      // The operator writes its new messages, and gives up just as quickly as before.
      const from = own.operator.writes.length;
      const statusPuts = kcm.statusPuts('c');
      await own.fleet.setReference('c', 'request');
      await own.waitForContent('c', 'level: Request\n');
      await own.writesAfterQuiet(1000);
      expect(countMostRepeated(own, from)).toBe(3);
      expect(conditionWrites(own, from).length).toBeLessThanOrEqual(9);
      expect(kcm.statusPuts('c') - statusPuts).toBeLessThan(20);
      expect(await generation('c', own)).toBe((before ?? 0) + 1);
      expect(await recordRequests(1500, own)).toEqual([]);

      // After a failover, the new process has no memory of this, but it gives up just as quickly.
      await own.restartOperator();
      await own.writesAfterQuiet(1000);
      expect(countMostRepeated(own)).toBeLessThanOrEqual(3);
      expect(valuesAttempts(own)).toEqual([]);
      expect(await recordRequests(1000, own)).toEqual([]);
    });
  });

  const addComment = (yaml: string) => `# stamped\n${yaml}`;

  test('the operator soon stops writing if KCM has already written different content under the same names', async () => {
    await withKcm({ render: addComment }, async (own) => {
      await own.fleet.createDeployment('c', { auditPolicy: 'metadata' });
      await eventually(async () => expect(await own.hash('c')).toEqual(expect.any(String)));
      await own.writesAfterQuiet(1000);
      expect(valuesWrites(own).length).toBeLessThanOrEqual(3);
      expect(await recordRequests(1500, own)).toEqual([]);
    });
  });

  test("the operator reports the other writer and stops if KCM later overwrites the operator's content", async () => {
    const own = await Scenario.start('usurped');
    await own.fleet.createPolicy('metadata', METADATA_RULES);
    await own.deliver('c', 'metadata');
    // The times in managedFields are whole seconds, so KCM is only the last writer if it writes in a later second than this test.
    await sleep(1000);
    const kcm = startKcm(own.api, { namespace: own.namespace, labels: false, render: addComment });
    try {
      await own.writesAfterQuiet(2500);
      expect(valuesWrites(own).length).toBeLessThanOrEqual(3);
      const before = await generation('c', own);
      expect(await recordRequests(1500, own)).toEqual([]);
      expect(await generation('c', own)).toBe(before);
      // The condition has KCM's message. The operator wrote its own message before, and an Event contains it.
      expect(JSON.stringify(own.operator.writes)).toContain(
        'last known writer of spec.values is \\"manager\\"',
      );
      expect(await own.events('c')).toContain('Warning AuditPolicyConfigMapError');
    } finally {
      await kcm.stop();
      await own.stop();
    }
  });
});

/** Applies a HelmRelease as kustomize-controller does: a forced server-side apply of the whole object. */
const fromGit = (cluster: string, content: Json, own = s): Promise<KubeObject> =>
  own.api.apply(releasePath(cluster, own), releaseManifest(cluster, content), {
    fieldManager: 'kustomize-controller',
    force: true,
  });

async function deliverFromGit(cluster: string, content: Json = {}): Promise<void> {
  await fromGit(cluster, content);
  await s.fleet.createDeployment(cluster, { auditPolicy: 'metadata' });
  await s.waitFor(cluster, 'True', 'Succeeded');
  await s.waitUntilSettled(cluster);
}

describe('kustomize-controller force-applies the whole HelmRelease server-side', () => {
  test.each([
    ['empty values', {}],
    ['unrelated values', { workers: 3 }],
    ['other values under audit', { audit: { logPath: '-' } }],
  ])("the operator's keys survive each apply of %s", async (what, content) => {
    const cluster = `git-${what.replaceAll(' ', '-')}`;
    await deliverFromGit(cluster, content);
    const [writes, before] = [await s.settledWrites(), await generation(cluster)];
    for (let i = 0; i < 3; i += 1) await fromGit(cluster, content);
    await s.settledWrites();
    expect(s.writesSince(writes)).toEqual([]);
    expect(await generation(cluster)).toBe(before);
    const { audit, ...rest } = content as { audit?: Json };
    expect(await values(cluster)).toEqual({
      ...rest,
      audit: { ...audit, ...policyRef(cluster, METADATA).audit },
    });
  });

  test("the operator's keys survive an apply with no values", async () => {
    await deliverFromGit('git-none');
    const writes = await s.settledWrites();
    const manifest = releaseManifest('git-none');
    delete asRecord(manifest.spec, 'spec').values;
    await s.api.apply(releasePath('git-none'), manifest, {
      fieldManager: 'kustomize-controller',
      force: true,
    });
    await s.settledWrites();
    expect(s.writesSince(writes)).toEqual([]);
    expect(await values('git-none')).toEqual(policyRef('git-none', METADATA));
  });

  test("the operator reports a conflict while the Git repository sets the operator's key to a different hash", async () => {
    await deliverFromGit('git-other');
    await s.settledWrites();
    const writes = s.operator.writes.length;
    await fromGit('git-other', policyRef('git-other', OTHER));
    await s.waitFor('git-other', 'False', 'FieldConflict', 'owned by "kustomize-controller"');
    await s.waitUntilSettled('git-other');
    await s.settledWrites();
    for (let i = 0; i < 3; i += 1) await fromGit('git-other', policyRef('git-other', OTHER));
    await s.settledWrites();
    expect(await s.hash('git-other')).toBe(OTHER);
    expect(valuesAttempts(s, writes)).toEqual([]);
    expect(conditionWrites(s, writes)).toHaveLength(1);
    await fromGit('git-other', {});
    await s.waitFor('git-other', 'True', 'Succeeded');
    expect(await values('git-other')).toEqual(policyRef('git-other', METADATA));
  });

  test('if the Git repository sets the key to the same hash, the key remains after the reference is cleared and a conflict is reported', async () => {
    await deliverFromGit('git-same');
    await s.settledWrites();
    const writes = s.operator.writes.length;
    await fromGit('git-same', policyRef('git-same', METADATA));
    await s.settledWrites();
    expect(s.writesSince(writes)).toEqual([]);
    await s.fleet.setReference('git-same', null);
    await s.waitFor('git-same', 'False', 'FieldConflict', 'owned by "kustomize-controller"');
    await s.settledWrites();
    expect(await s.hash('git-same')).toBe(METADATA);
    expect((await s.configMap('git-same'))?.data?.policy).toContain('level: Metadata');
    // The key is no longer in the repository and the cluster references no policy, so the key is removed.
    await fromGit('git-same', {});
    await s.waitForNoCondition('git-same');
    expect(await s.hash('git-same')).toBeUndefined();
  });
});

describe('client-side kubectl apply', () => {
  const LAST = 'kubectl.kubernetes.io/last-applied-configuration';
  /** Returns the removals of a three-way merge: everything in the last manifest that is missing from the new manifest, at any depth. */
  const nullRemovedKeys = (last: unknown, next: unknown): Json =>
    Object.fromEntries(
      Object.entries(asRecord(last, 'last')).flatMap(([key, before]): [string, unknown][] => {
        const after = dig(next, key);
        if (after === undefined) return [[key, null]];
        return typeof before === 'object' ? [[key, nullRemovedKeys(before, after)]] : [];
      }),
    );
  const kubectlApply = async (cluster: string, content: Json) => {
    const found = await s.api.find(releasePath(cluster));
    const fieldManager = 'kubectl-client-side-apply';
    const manifest = releaseManifest(cluster, content);
    const annotations = { [LAST]: JSON.stringify(manifest) };
    if (found === undefined) {
      const metadata = { ...asRecord(manifest.metadata, 'metadata'), annotations };
      return s.api.create(helmReleases(s.namespace), { ...manifest, metadata }, { fieldManager });
    }
    const last: unknown = JSON.parse(found.metadata.annotations?.[LAST] ?? '{}');
    const gone = nullRemovedKeys(dig(last, 'spec', 'values'), content);
    const patch = { metadata: { annotations }, spec: { values: mergeDeep(content, gone) } };
    return s.api.mergePatch(releasePath(cluster), patch, { fieldManager });
  };

  test("kubectl apply preserves the operator's key if the manifest omits it, and causes a conflict if the hash differs", async () => {
    await kubectlApply('kubectl', { workers: 1 });
    await s.fleet.createDeployment('kubectl', { auditPolicy: 'metadata' });
    await s.waitFor('kubectl', 'True', 'Succeeded');
    await s.waitUntilSettled('kubectl');
    const writes = await s.settledWrites();
    await kubectlApply('kubectl', { workers: 2 });
    await s.settledWrites();
    expect(s.writesSince(writes)).toEqual([]);
    expect(await values('kubectl')).toEqual({ workers: 2, ...policyRef('kubectl', METADATA) });
    await kubectlApply('kubectl', { workers: 2, ...policyRef('kubectl', OTHER) });
    await s.waitFor('kubectl', 'False', 'FieldConflict', 'owned by "kubectl-client-side-apply"');
    await s.settledWrites();
    expect(await s.hash('kubectl')).toBe(OTHER);
    expect(valuesAttempts(s, writes)).toEqual([]);
    await kubectlApply('kubectl', { workers: 2 });
    await s.waitFor('kubectl', 'True', 'Succeeded');
    expect(await values('kubectl')).toEqual({ workers: 2, ...policyRef('kubectl', METADATA) });
  });
});

function mergeDeep(a: Json, b: Json): Json {
  const result: Json = { ...a };
  for (const [key, value] of Object.entries(b)) {
    const mine = result[key];
    result[key] =
      typeof mine === 'object' && mine !== null && value !== null
        ? mergeDeep(asRecord(mine, key), asRecord(value, key))
        : value;
  }
  return result;
}

test('when Argo CD keeps replacing the values, the operator rewrites them twice, reports the conflict with Argo CD, and stops', async () => {
  const fieldManager = 'argocd-controller';
  await s.api.create(helmReleases(s.namespace), releaseManifest('argo', { workers: 3 }), { fieldManager });
  await s.fleet.createDeployment('argo', { auditPolicy: 'metadata' });
  await s.waitFor('argo', 'True', 'Succeeded');
  await s.waitUntilSettled('argo');
  const writes = s.operator.writes.length;
  const before = (await generation('argo')) ?? 0;
  const wanted = { workers: 3 };
  const stop = new AbortController();
  const healing = (async () => {
    while (!stop.signal.aborted) {
      const release = await s.fleet.release('argo');
      if (JSON.stringify(release.spec?.values) !== JSON.stringify(wanted)) {
        const whole = { ...release, spec: { ...release.spec, values: wanted } };
        await s.api.replace(releasePath('argo'), whole, { fieldManager }).catch(() => undefined);
      }
      await sleep(20);
    }
  })();
  try {
    await s.waitFor('argo', 'False', 'Reverted', '"argocd-controller"');
    await s.settledWrites();
    expect(valuesWrites(s, writes)).toHaveLength(2);
    expect(await generation('argo')).toBe(before + 5);
    expect(await recordRequests(1500)).toEqual([]);
  } finally {
    stop.abort();
    await healing;
  }
});

describe("the user's keys under audit are preserved when a policy is delivered, changed and removed", () => {
  const theirs = { foo: 'bar', logPath: '-', nested: { a: [1, 2] } };
  const expectToStay = async (cluster: string) => {
    await s.fleet.createDeployment(cluster, { auditPolicy: 'metadata' });
    await s.waitFor(cluster, 'True', 'Succeeded');
    await s.waitUntilSettled(cluster);
    expect(await values(cluster)).toEqual({
      workers: 1,
      audit: { ...theirs, ...policyRef(cluster, METADATA).audit },
    });
    await s.fleet.setReference(cluster, 'request');
    await eventually(async () => expect(await s.hash(cluster)).not.toBe(METADATA));
    await s.waitUntilSettled(cluster);
    expect(dig(await values(cluster), 'audit')).toMatchObject(theirs);
    await s.fleet.setReference(cluster, null);
    await s.waitForNoCondition(cluster);
    await eventually(async () => expect(await values(cluster)).toEqual({ workers: 1, audit: theirs }));
  };

  test('the operator preserves audit keys that the user set with server-side apply', async () => {
    await s.api.apply(releasePath('applied'), releaseManifest('applied', { workers: 1, audit: theirs }), {
      fieldManager: 'user',
    });
    await expectToStay('applied');
    const owner = (await s.fleet.release('applied')).metadata.managedFields?.find(
      ({ manager }) => manager === 'user',
    );
    expect(dig(owner, 'fieldsV1', 'f:spec', 'f:values', 'f:audit')).toHaveProperty('f:foo');
  });

  test('the operator preserves audit keys that were set when the HelmRelease was created', async () => {
    await s.fleet.createRelease('created', { workers: 1, audit: theirs });
    await expectToStay('created');
  });
});
