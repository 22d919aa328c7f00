import { readFileSync } from 'node:fs';
import { renderCollectorConfig, COLLECTORS } from '../../../../src/logs/collectors/collector-text.ts';
import { EVERY_CONDITION, getVerifiedPath } from '../../../collectors/policy.ts';

test.each(COLLECTORS)('the output for %s is the text that it ran', (collector) => {
  expect(renderCollectorConfig(EVERY_CONDITION, collector)).toBe(
    readFileSync(getVerifiedPath(collector), 'utf8'),
  );
});

test('says what the OpenTelemetry Collector cannot do, if the policy asks for it', () => {
  const rules = [{ level: 'Request' }];
  expect(renderCollectorConfig({ rules }, 'otel')).not.toContain('omitManagedFields cannot');
  expect(renderCollectorConfig({ rules, omitManagedFields: true }, 'otel')).toContain(
    '# omitManagedFields cannot',
  );
});
