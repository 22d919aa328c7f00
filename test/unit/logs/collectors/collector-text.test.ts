import { readFileSync } from 'node:fs';
import { renderCollectorConfig, COLLECTORS } from '../../../../src/logs/collectors/collector-text.ts';
import { EVERY_CONDITION, getVerifiedPath } from '../../../collectors/policy.ts';

test.each(COLLECTORS)(
  'the generated configuration for %s matches the one that was verified with the real collector',
  (collector) => {
    expect(renderCollectorConfig(EVERY_CONDITION, collector)).toBe(
      readFileSync(getVerifiedPath(collector), 'utf8'),
    );
  },
);

test('the OpenTelemetry Collector configuration warns about its omitManagedFields limitation only if the policy uses that field', () => {
  const rules = [{ level: 'Request' }];
  expect(renderCollectorConfig({ rules }, 'otel')).not.toContain('omitManagedFields cannot');
  expect(renderCollectorConfig({ rules, omitManagedFields: true }, 'otel')).toContain(
    '# omitManagedFields cannot',
  );
});
