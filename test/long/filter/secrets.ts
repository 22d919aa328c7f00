import assert from 'node:assert/strict';
import { renderCollectorConfig, type Collector } from '../../../src/logs/collectors/collector-text.ts';
import { runCollector, type Form } from '../../collectors/ask.ts';
import { assertRedacted, ENV_VALUE, recordSecrets, SECRET_VALUE } from '../../collectors/secrets.ts';

/** Asserts that no secret of a real API server's log passes the filter, even if a store has cut the event inside that secret. */
export async function assertFiltersSecrets(collector: Collector, forms: readonly Form[]): Promise<void> {
  const filter = async (lines: readonly string[], form: Form, keepsEnv = false) => {
    const text = renderCollectorConfig({ rules: [{ level: 'RequestResponse' }] }, collector, keepsEnv);
    const answers = [];
    for await (const each of runCollector(collector, [{ text, lines, form }])) answers.push(...each);
    return answers.map(String);
  };
  const lines = await recordSecrets('RequestResponse');
  for (const form of forms)
    for (const keepsEnv of [false, true])
      assertRedacted(lines, await filter(lines, form, keepsEnv), keepsEnv);
  const any = new RegExp(`${SECRET_VALUE.source}|${ENV_VALUE.source}`, 'g');
  // A line that is cut before its user is no event for a collector.
  const cut = lines.flatMap((line) =>
    [...line.matchAll(any)]
      .filter(({ index }) => index > line.indexOf('"user":'))
      .map((match) => line.slice(0, match.index + match[0].length)),
  );
  for (const answer of await filter(cut, 'text')) {
    assert.equal(answer.search(any), -1, answer);
    assert.ok('user' in (JSON.parse(answer) as object));
  }
  console.log(`${collector}: removes the secrets of ${lines.length} whole and ${cut.length} cut events`);
}
