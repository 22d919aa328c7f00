import { readDeployment } from '../../../../../src/cli/fleet/read/operator-deployment.ts';
import { warnAboutOperatorVersion } from '../../../../../src/cli/fleet/warnings/operator-version.ts';

const DIGEST = `@sha256:${'0'.repeat(64)}`;
const GUARDED = [{ namespace: 'fleet', canaryWave: -1 }];

const buildOperator = (image: string, label?: string, args: string[] = []) =>
  readDeployment({
    metadata: { namespace: 'system', name: 'operator', labels: { 'app.kubernetes.io/version': label } },
    spec: { template: { spec: { containers: [{ image, args }] } } },
  });

test.each([
  ['operator:0.11.0', '0.13.0', 'has version 0.11.0'],
  ['example.org:5000/operator:v0.9.1-arm64', undefined, 'has version v0.9.1-arm64'],
  [`operator:0.11.0${DIGEST}`, '0.13.0', 'has version 0.11.0'],
  [`operator${DIGEST}`, '0.11.0', 'has version 0.11.0'],
  ['operator:latest', '0.11.0', 'has version 0.11.0'],
  [`operator${DIGEST}`, undefined, 'shows no version'],
  ['example.org:5000/operator', 'main', 'shows no version'],
])('image %s with the version label %s gets a warning', (image, label, text) => {
  expect(warnAboutOperatorVersion([buildOperator(image, label)], [...GUARDED, ...GUARDED])).toEqual([
    expect.stringContaining(text),
  ]);
});

test.each([
  ['operator:0.12.0', '0.11.0'],
  ['operator:0.110.0', undefined],
  ['operator:1.0.0', undefined],
  [`operator${DIGEST}`, '0.12.0'],
  ['operator:dev', '0.13.0'],
])('image %s with the version label %s gets no warning', (image, label) => {
  expect(warnAboutOperatorVersion([buildOperator(image, label)], GUARDED)).toEqual([]);
});

test('an old operator matters only if it serves a policy with a canary wave', () => {
  const old = buildOperator('operator:0.11.0', undefined, ['--watch-namespace=old']);
  expect(warnAboutOperatorVersion([old], [...GUARDED, { namespace: 'old' }])).toEqual([]);
  expect(warnAboutOperatorVersion([old], [{ namespace: 'old', canaryWave: 0 }])).toHaveLength(1);
});
