import { readFileSync } from 'node:fs';
import { renderCollectorConfig, COLLECTORS } from '../../../../src/logs/collectors/collector-text.ts';
import { EVERY_CONDITION, getVerifiedPath } from '../../../collectors/policy.ts';

test.each(COLLECTORS)(
  'the configuration for %s matches the version that was verified with the real program',
  (collector) => {
    expect(renderCollectorConfig(EVERY_CONDITION, collector)).toBe(
      readFileSync(getVerifiedPath(collector), 'utf8'),
    );
  },
);

test("warns about the OpenTelemetry Collector's omitManagedFields limitation only if the policy uses that field", () => {
  const rules = [{ level: 'Request' }];
  expect(renderCollectorConfig({ rules }, 'otel')).not.toContain('omitManagedFields cannot');
  expect(renderCollectorConfig({ rules, omitManagedFields: true }, 'otel')).toContain(
    '# omitManagedFields cannot',
  );
});
