import { assessCluster } from '../../../../../src/operator/plan/assess.ts';
import { determineTargetVersion } from '../../../../../src/operator/plan/state/version.ts';
import { SETTLED, deployment, helmRelease, observed, settings } from '../fixtures.ts';

const ASSUMED = { major: 1, minor: 34 };
const ROLLING = { ...SETTLED, lastAttemptedGeneration: 0 };
const settled = helmRelease();
const rolling = helmRelease({ status: ROLLING });
const neverInstalled = helmRelease({ status: {} });
const at = (status?: string, annotation?: string) =>
  deployment(
    { auditPolicy: 'p' },
    status === undefined ? {} : { k8sVersion: status },
    annotation === undefined ? {} : { 'auditpolicy.dev/kubernetes-version': annotation },
  );

describe('targetVersion: the lowest version that may read the policy', () => {
  test.each([
    ['nothing tells', at(), settled, 34, true],
    ['from the status', at('v1.36.0'), settled, 36, false],
    ['from the status of a cluster that was never installed', at('v1.36.0'), neverInstalled, 36, false],
    ['no HelmRelease yet', at('v1.36.0'), undefined, 36, false],
    ['the status may have jumped ahead of the machines', at('v1.36.0'), rolling, 34, true],
    ['never higher than the status', at('v1.33.1'), rolling, 33, true],
    ['from the annotation', at(undefined, '1.35'), settled, 35, false],
    ['the annotation is lower than the status', at('v1.36.0', '1.35'), settled, 35, false],
    ['the status is lower than the annotation', at('v1.35.1+k0s.0', '1.36'), settled, 35, false],
    ['the annotation makes the version certain during a rollout', at('v1.36.0', '1.36'), rolling, 36, false],
    ['an unreadable status is ignored', at('latest'), settled, 34, true],
  ])('%s', (_case, cluster, release, minor, assumed) => {
    expect(determineTargetVersion({ deployment: cluster, helmRelease: release }, ASSUMED)).toMatchObject({
      version: { major: 1, minor },
      assumed,
    });
  });

  test.each([
    ['neither', at(), 34],
    ['the status', at('v1.36.0'), 36],
    ['the lower of both', at('v1.36.0', '1.35'), 35],
  ])('messages name the version as if no rollout was in progress: by %s', (_case, deployment, minor) => {
    const { settledTarget } = assessCluster(observed({ deployment, helmRelease: rolling }), settings);
    expect(settledTarget).toEqual({ version: { major: 1, minor }, assumed: minor === 34 });
  });

  test('an invalid version annotation is reported and ignored', () => {
    expect(
      determineTargetVersion({ deployment: at('v1.36.0', 'newest'), helmRelease: settled }, ASSUMED),
    ).toEqual({
      version: { major: 1, minor: 36 },
      assumed: false,
      unreadableAnnotation: 'newest',
    });
  });
});
