import assert from 'node:assert/strict';
import { renderCollectorConfig, type Collector } from '../../../src/logs/collectors/collector-text.ts';
import { runCollector } from '../../collectors/ask.ts';
import { buildUnparsableEvents, TRUNCATED } from '../../collectors/large-events.ts';
import { asRecord, dig } from '../../support/json.ts';

/** Asserts that a client cannot bypass the filter with a body that is hard to parse. */
export async function assertFiltersUnparsable(collector: Collector): Promise<void> {
  const lines = buildUnparsableEvents();
  const filter = async (level: string, input = lines) => {
    const text = renderCollectorConfig({ rules: [{ level }] }, collector);
    const answers = [];
    for await (const each of runCollector(collector, [{ text, lines: input, form: 'text' }]))
      answers.push(...each);
    return answers;
  };
  for (const [index, answer] of (await filter('Metadata')).entries()) {
    const expected = asRecord(JSON.parse(lines[index]!), 'event');
    delete expected.requestObject;
    delete expected.responseObject;
    if (collector !== 'fluent-bit') asRecord(expected.annotations, 'annotations')[TRUNCATED] = 'true';
    assert.doesNotMatch(answer!, /HUSH/);
    assert.deepEqual(JSON.parse(answer!), { ...expected, level: 'Metadata' });
  }
  for (const answer of await filter('Request')) assert.doesNotMatch(answer!, /responseObject/);
  assert.deepEqual(await filter('RequestResponse'), lines);
  assert.deepEqual(new Set(await filter('None')), new Set([null]));
  if (collector === 'otel') {
    const cut = lines.map((line) => line.slice(0, line.indexOf('HUSH') + 4));
    for (const answer of await filter('Metadata', cut)) {
      assert.doesNotMatch(answer!, /HUSH/);
      assert.equal(dig(JSON.parse(answer!), 'responseStatus', 'code'), 200);
      assert.match(String(dig(JSON.parse(answer!), 'stageTimestamp')), /^[\d-]{10}T[\d:]{8}(\.\d+)?Z$/);
    }
  }
  console.log(`${collector}: filters bodies that are hard to parse`);
}
