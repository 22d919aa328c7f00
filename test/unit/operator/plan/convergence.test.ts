import * as fc from 'fast-check';
import { planCluster } from '../../../../src/operator/plan/cluster.ts';
import { appliesPolicyRef } from '../../../../src/operator/plan/facts/deployed-state.ts';
import type { Observed } from '../../../../src/operator/plan/types.ts';
import { applyToModel } from './apply-model.ts';
import {
  NOW,
  SETTLED,
  accepted,
  capiCluster,
  configMap,
  deployment,
  helmRelease,
  policy,
  settings,
  KCM,
  GITOPS,
} from './fixtures.ts';
import { sampleOrFull } from '../../../support/sample-size.ts';

const contents = [
  accepted(policy([{ level: 'Metadata' }])),
  accepted(policy([{ level: 'Request' }])),
  accepted(policy([{ level: 'Metadata', resources: [{ group: '*' }] }])),
];
const byDigest = new Map(contents.map(({ sha256, yaml }) => [sha256, yaml]));
const content = fc.constantFrom(...contents);
const maybe = <T>(arbitrary: fc.Arbitrary<T>) => fc.option(arbitrary, { nil: undefined });

const anyDeployment = fc
  .record({
    auditPolicy: fc.constantFrom('p', undefined, '../p'),
    dryRun: fc.boolean(),
    paused: fc.boolean(),
    k8sVersion: fc.constantFrom(undefined, 'v1.35.0', 'v1.36.0'),
    region: fc.constantFrom(undefined, undefined, 'eu'),
  })
  .map(({ auditPolicy, dryRun, paused, ...status }) =>
    deployment(
      { dryRun: dryRun && paused, ...(auditPolicy === undefined ? {} : { auditPolicy }) },
      status,
      paused && !dryRun ? { 'auditpolicy.dev/paused': 'true' } : {},
    ),
  );

const anyPolicy = fc.oneof(
  { weight: 4, arbitrary: content.map(({ policy: { rules } }) => policy(rules)) },
  fc.constant(policy([{ level: 'None', user: ['x'] }])),
);

const owners = [
  { manager: 'audit-policy-operator', operation: 'Apply', time: '2026-11-01T11:50:00Z' },
  KCM,
  GITOPS,
];

const anyHelmRelease = fc
  .record({
    ref: maybe(
      fc.record({ name: fc.constantFrom('c-audit-policy', 'c-audit-policy', 'theirs'), of: content }),
    ),
    owners: fc.subarray(owners),
    suspend: fc.boolean(),
    remote: fc.constantFrom(false, false, true),
    status: fc.constantFrom<Record<string, unknown>>(
      SETTLED,
      SETTLED,
      { ...SETTLED, lastAttemptedGeneration: 0 },
      {
        lastAttemptedGeneration: 1,
        conditions: [{ type: 'Stalled', status: 'True', reason: 'RetriesExceeded' }],
      },
    ),
  })
  .map(({ ref, owners: refOwners, suspend, remote, status }) =>
    helmRelease({
      values:
        ref === undefined
          ? {}
          : { audit: { policyRef: { name: ref.name, key: 'policy', hash: ref.of.hash } } },
      owners: ref === undefined ? [] : refOwners,
      spec: { suspend, ...(remote ? { targetNamespace: 'x' } : {}) },
      status,
    }),
  );

const anyConfigMap = fc
  .record({
    of: content,
    ours: fc.constantFrom(true, true, false),
    data: fc.constantFrom<'right' | 'tampered' | 'extra'>('right', 'right', 'tampered', 'extra'),
    released: fc.boolean(),
  })
  .map(({ of, ours, data, released }) =>
    configMap(of, {
      ...(ours ? {} : { labels: {}, annotations: {} }),
      ...(ours && released ? { annotations: { 'auditpolicy.dev/released-at': '2026-11-01T10:00:00Z' } } : {}),
      data:
        data === 'tampered'
          ? { policy: 'x' }
          : data === 'extra'
            ? { policy: of.yaml, x: 'y' }
            : { policy: of.yaml },
    }),
  );

const anyObserved: fc.Arbitrary<Observed> = fc
  .record({
    deployment: anyDeployment,
    kcmPresent: fc.constantFrom(false, false, false, true),
    policy: maybe(anyPolicy),
    target: maybe(anyHelmRelease),
    configMap: maybe(anyConfigMap),
    capiCluster: maybe(fc.constant(capiCluster())),
    storedRevisions: fc.subarray(contents.map(({ sha256 }) => sha256)),
    fleet: fc.constantFrom(0, 9, 10).map((changing) => ({ clusters: 20, changing })),
  })
  .map(({ policy: named, target: release, configMap: found, capiCluster: cluster, ...rest }) => ({
    ...rest,
    now: NOW,
    ...(named && rest.deployment.auditPolicy === 'p' ? { policy: named } : {}),
    ...(release ? { target: release } : {}),
    ...(found ? { configMap: found } : {}),
    ...(cluster ? { capiCluster: cluster } : {}),
  }));

const RUNS = { numRuns: sampleOrFull(1000, 2000) };

/** Returns the state after applying one plan. */
function reconcileOnce(observed: Observed): Observed {
  return planCluster(observed, settings).actions.reduce(
    (state, action) => applyToModel(state, action, byDigest),
    observed,
  );
}

/** The plan must converge within this many reconciles. A repair can reveal who owns the values, which the next plan may then change. */
const MAX_RECONCILES = 2;

function converge(observed: Observed): Observed {
  let state = observed;
  for (let reconciles = 0; reconciles < MAX_RECONCILES; reconciles += 1) state = reconcileOnce(state);
  return state;
}

describe('planner invariants for arbitrary states', () => {
  test('the planner converges: once its writes are applied, the next plan is empty', async () => {
    await fc.assert(
      fc.property(anyObserved, (observed) => {
        expect(planCluster(converge(observed), settings).actions).toEqual([]);
      }),
      RUNS,
    );
  });

  test('a plan that is interrupted after any write still reaches the same final state', async () => {
    await fc.assert(
      fc.property(anyObserved, fc.nat({ max: 3 }), (observed, writes) => {
        const undisturbed = converge(observed);
        const stopped = planCluster(observed, settings)
          .actions.slice(0, writes)
          .reduce((state, action) => applyToModel(state, action, byDigest), observed);
        const resumed = converge(stopped);
        expect(resumed.target?.policyRef).toEqual(undisturbed.target?.policyRef);
        expect(resumed.configMap?.sha256).toBe(undisturbed.configMap?.sha256);
      }),
      RUNS,
    );
  });

  test('after a plan is applied, the ConfigMap matches the hash in the HelmRelease values', async () => {
    await fc.assert(
      fc.property(anyObserved, (observed) => {
        const { actions } = planCluster(observed, settings);
        if (!actions.some(({ type }) => /ConfigMap$|SetPolicyRef/.test(type))) return;
        const { target: release, configMap: found } = reconcileOnce(observed);
        if (release?.policyRef?.name !== 'c-audit-policy') return;
        expect(found?.sha256?.slice(0, 8)).toBe(release.policyRef.hash);
      }),
      RUNS,
    );
  });

  test('a ControllerRevision is created before the HelmRelease values reference its hash', async () => {
    await fc.assert(
      fc.property(anyObserved, (observed) => {
        const kept = [...observed.storedRevisions];
        const unkept: string[] = [];
        for (const action of planCluster(observed, settings).actions) {
          if (action.type === 'KeepRevision') kept.push(action.sha256);
          const hash = action.type === 'SetPolicyRef' ? action.hash : undefined;
          if (hash !== undefined && !kept.some((sha256) => sha256.startsWith(hash))) unkept.push(hash);
        }
        expect(unkept).toEqual([]);
      }),
      RUNS,
    );
  });

  test('the operator writes to a ConfigMap that it does not own only to adopt one that already has the desired revision', async () => {
    await fc.assert(
      fc.property(anyObserved, (observed) => {
        const { configMap: found, policy: named, target: release } = observed;
        // A ConfigMap that the operator's own values reference belongs to the operator, even if another writer has removed its labels.
        const isNamedByUs =
          release !== undefined && release.policyRef?.name === 'c-audit-policy' && appliesPolicyRef(release);
        if (found?.labelled !== false || isNamedByUs) return;
        const isTakeover = found.sha256 === named?.content.accepted?.sha256;
        const written = planCluster(observed, settings)
          .actions.map(({ type }) => type)
          .filter(
            (type) => /ConfigMap$|MarkReleased/.test(type) && !(isTakeover && type === 'PatchConfigMap'),
          );
        expect(written).toEqual([]);
      }),
      RUNS,
    );
  });

  test('the HelmRelease values are never written for a paused, dry-run, remote, KCM-managed or suspended cluster', async () => {
    await fc.assert(
      fc.property(anyObserved, (observed) => {
        const { deployment: cluster, target: release } = observed;
        const mustNotBeWritten =
          cluster.paused ||
          cluster.dryRun ||
          cluster.region !== undefined ||
          release?.flux.remoteTarget !== undefined ||
          release?.flux.suspended === true ||
          (observed.kcmPresent && release === undefined);
        if (!mustNotBeWritten) return;
        const written = planCluster(observed, settings).actions.map(({ type }) => type);
        expect(written.filter((type) => type.endsWith('PolicyRef'))).toEqual([]);
      }),
      RUNS,
    );
  });
});
