import { readFileSync } from 'node:fs';
import { collectorText, COLLECTORS } from '../../../../src/logs/collectors/collector-text.ts';
import { EVERY_CONDITION, provedFile } from '../../../collectors/policy.ts';

test.each(COLLECTORS)('the output for %s is the text that it ran', (collector) => {
  expect(collectorText(EVERY_CONDITION, collector)).toBe(readFileSync(provedFile(collector), 'utf8'));
});

test('says what the OpenTelemetry Collector cannot do, if the policy asks for it', () => {
  const rules = [{ level: 'Request' }];
  expect(collectorText({ rules }, 'otel')).not.toContain('omitManagedFields cannot');
  expect(collectorText({ rules, omitManagedFields: true }, 'otel')).toContain('# omitManagedFields cannot');
});
