import { readDeployment } from '../../../../../src/cli/fleet/read/operator-deployment.ts';

const ZERO = [{ name: 'AUDIT_POLICY_MAX_CONCURRENT_CHANGES', value: '0' }];

test.each([
  [{ args: ['--max-concurrent-changes=0'] }, 0],
  [{ args: ['--max-concurrent-changes', '0'] }, 0],
  [{ env: ZERO }, 0],
  [{ args: ['--max-concurrent-changes=10'], env: ZERO }, 10],
  [{}, undefined],
])('a Deployment with %j has the concurrency limit %s', (container, limit) => {
  const { settings } = readDeployment({ spec: { template: { spec: { containers: [container] } } } });
  expect(settings.maxConcurrentChanges).toBe(limit);
});
