import { readHelmRelease } from '../../../../../src/operator/plan/objects/helm-release.ts';
import { SETTLED, helmRelease } from '../fixtures.ts';

describe('a HelmRelease is settled only when Flux has rolled out the current generation', () => {
  test('a HelmRelease is settled once its rollout is complete', () =>
    expect(helmRelease().settled).toBe(true));

  test.each([
    ['suspended', { spec: { suspend: true } }],
    ['not attempted', { status: { ...SETTLED, lastAttemptedGeneration: 0 } }],
    ['not observed', { status: { ...SETTLED, observedGeneration: 0 } }],
    ['not ready', { status: { ...SETTLED, conditions: [{ type: 'Ready', status: 'Unknown' }] } }],
    ['no condition', { status: { ...SETTLED, conditions: [] } }],
    [
      'the newest release failed',
      { status: { ...SETTLED, history: [{ status: 'failed', configDigest: 'sha256:a' }] } },
    ],
    ['different values are deployed', { status: { ...SETTLED, lastAttemptedConfigDigest: 'sha256:b' } }],
    ['nothing is deployed', { status: { ...SETTLED, history: [] } }],
    ['no status', { status: {} }],
  ])('%s', (_case, parts) => expect(helmRelease(parts).settled).toBe(false));
});

describe('only failures of the current HelmRelease generation are counted', () => {
  const failedRelease = (reason: string, generation = 1, type = 'Ready', status = 'False') =>
    helmRelease({ status: { lastAttemptedGeneration: generation, conditions: [{ type, status, reason }] } })
      .failure;

  test.each(['UpgradeFailed', 'InstallFailed', 'RollbackFailed', 'TestFailed'])('%s', (reason) =>
    expect(failedRelease(reason)).toBe(reason),
  );
  test('a HelmRelease with Released=False also counts as failed', () =>
    expect(failedRelease('UpgradeFailed', 1, 'Released')).toBe('UpgradeFailed'));
  test('a HelmRelease with Stalled=True counts as failed', () =>
    expect(failedRelease('RetriesExceeded', 1, 'Stalled', 'True')).toBe('Stalled (RetriesExceeded)'));
  test('a HelmRelease with Stalled=False does not count as failed', () =>
    expect(failedRelease('RetriesExceeded', 1, 'Stalled', 'False')).toBeUndefined());
  test('a failed attempt for an older HelmRelease generation is ignored', () =>
    expect(failedRelease('UpgradeFailed', 0)).toBeUndefined());
  test('the previous HelmRelease failure is ignored while the next attempt is running', () => {
    const upgradingRelease = (observedGeneration: number) =>
      helmRelease({
        metadata: { generation: 4 },
        status: {
          lastAttemptedGeneration: 4,
          conditions: [
            { type: 'Ready', status: 'Unknown', reason: 'Progressing', observedGeneration: 4 },
            { type: 'Released', status: 'False', reason: 'UpgradeFailed', observedGeneration },
          ],
        },
      });
    expect(upgradingRelease(3).failure).toBeUndefined();
    // Flux is retrying the same generation after one failure.
    expect(upgradingRelease(4).failure).toBe('UpgradeFailed');
  });
  test('a transient reason such as DependencyNotReady is not a failure', () =>
    expect(failedRelease('DependencyNotReady')).toBeUndefined());
  test('a HelmRelease with Ready=True does not count as failed', () =>
    expect(failedRelease('UpgradeFailed', 1, 'Ready', 'True')).toBeUndefined());
});

describe('fields read from spec', () => {
  test.each([
    ['the same namespace', { targetNamespace: 'ns' }, undefined],
    ['no target', {}, undefined],
    ['another namespace', { targetNamespace: 'x' }, 'namespace "x" (spec.targetNamespace)'],
    ['another cluster', { kubeConfig: {} }, 'another cluster (spec.kubeConfig)'],
  ])('detects a HelmRelease that targets a remote cluster: %s', (_case, spec, expected) =>
    expect(helmRelease({ spec }).flux.remoteTarget).toBe(expected),
  );

  test.each([
    ['nothing', undefined, ['.spec.values', '.spec.values.audit']],
    ['null', null, ['.spec.values', '.spec.values.audit']],
    ['an empty map', {}, ['.spec.values', '.spec.values.audit']],
    ['other values', { a: 1 }, ['.spec.values.audit']],
    ['audit is null', { audit: null }, ['.spec.values.audit']],
    ['audit is a string', { audit: 'x' }, []],
    ['audit with content', { audit: { a: 1 } }, []],
  ])('detects empty or null maps in the HelmRelease values: %s', (_case, values, expected) =>
    expect(readHelmRelease({ spec: { values } }).flux.emptyContainers).toEqual(expected),
  );

  test('a malformed policyRef in the HelmRelease values is ignored', () => {
    expect(helmRelease({ values: { audit: { policyRef: 'x' } } })).not.toHaveProperty('policyRef');
    expect(helmRelease({ values: { audit: 'x' } })).not.toHaveProperty('policyRef');
  });

  test('reads which field managers own each key of the policy reference, ignoring the status subresource', () => {
    const policyRefFields = (keys: object) => ({
      'f:spec': { 'f:values': { 'f:audit': { 'f:policyRef': keys } } },
    });
    const release = readHelmRelease({
      metadata: {
        managedFields: [
          {
            manager: 'a',
            operation: 'Apply',
            time: '2026-01-01T00:00:00Z',
            fieldsV1: policyRefFields({ 'f:hash': {} }),
          },
          { manager: 'b', operation: 'Update', time: 'x', fieldsV1: policyRefFields({}) },
          { manager: 'c', subresource: 'status', fieldsV1: policyRefFields({ 'f:hash': {} }) },
          { manager: 'd', fieldsV1: { 'f:spec': { 'f:values': { 'f:audit': { 'f:logPath': {} } } } } },
        ],
      },
    });
    expect(release.policyRefOwners).toEqual([
      { manager: 'a', applies: true, keys: ['hash'], timeMs: Date.parse('2026-01-01T00:00:00Z') },
      { manager: 'b', applies: false, keys: ['name', 'key', 'hash'], timeMs: 0 },
    ]);
  });
});

test('a Helm release without a version or digest is not treated as the last attempted release', () =>
  expect(helmRelease({ status: { history: [{ status: 'failed' }] } }).flux.newest).toEqual({
    version: 0,
    digest: '',
    isAttempt: false,
  }));

test("a deadline error from Helm's rate limiter counts as a timeout", () => {
  const message = 'client rate limiter Wait returned an error: rate: Wait(n=1) would exceed context deadline';
  const conditions = [{ type: 'Ready', status: 'False', reason: 'UpgradeFailed', message }];
  expect(helmRelease({ status: { lastAttemptedGeneration: 1, conditions } }).flux.isTimeout).toBe(true);
});
