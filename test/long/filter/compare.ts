import { globSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import { toEventRequest } from '../../../src/analysis/request-parsing/audit-event.ts';
import { PRESETS } from '../../../src/analysis/presets/all.ts';
import { KUBERNETES_APIS, toAuditPolicy } from '../../../src/analysis/presets/preset.ts';
import { renderCollectorConfig, type Collector } from '../../../src/logs/collectors/collector-text.ts';
import type { JsonObject } from '../../../src/api/json.ts';
import { compilePolicy, type RequestAttributes } from '../../../src/policy/evaluate.ts';
import type { AuditPolicy } from '../../../src/policy/types.ts';
import { policyFromJson } from '../../../tools/vectors/policy.ts';
import { readLines } from '../../../tools/vectors/read.ts';
import { runCollector, type Form } from '../../collectors/ask.ts';
import { buildEvents, computeExpectedLine, type RequestEvent } from '../../collectors/events.ts';
import { EVERY_CONDITION, UNUSUAL_NAMES, getVerifiedPath } from '../../collectors/policy.ts';
import { dig } from '../../support/json.ts';
import { readDocuments } from '../../support/read-documents.ts';
import { assertFiltersSecrets } from './secrets.ts';

interface Case {
  policy: AuditPolicy;
  events: readonly RequestEvent[];
}

/** Lines that are not events, or are cut before their user. They must pass through unchanged. */
const OTHER_LINES = [
  '',
  'auditID',
  '{"msg":"no event","auditIDs":["auditID"]}',
  '{"kind":"Event","auditID":"1","us',
];

/**
 * Compares the filter in a real collector with `compilePolicy`: each test vector against events for its own request, and every example,
 * preset and unusual name against the events of all requests. Returns the number of differences. If there are none, writes the verified
 * text for the unit test.
 */
export async function compareFilter(collector: Collector, share: number): Promise<number> {
  await assertFiltersSecrets(collector, FORMS[collector]);
  const cases = await loadCases(share);
  let different = 0;
  for (const form of FORMS[collector]) different += await compareForm(collector, cases, form);
  if (different === 0)
    await writeFile(getVerifiedPath(collector), renderCollectorConfig(EVERY_CONDITION, collector));
  return different;
}

const FORMS: Readonly<Record<Collector, readonly Form[]>> = {
  otel: ['text', 'parsed', 'attributes'],
  vector: ['text'],
  'fluent-bit': ['text', 'parsed'],
};

async function compareForm(collector: Collector, cases: readonly Case[], form: Form): Promise<number> {
  const questions = cases.map(({ policy, events }) => ({
    text: renderCollectorConfig(policy, collector),
    lines: [...events.map(({ line }) => line), ...OTHER_LINES],
    form,
  }));
  const [started, counts] = [performance.now(), { events: 0, kept: 0, different: 0 }];
  let next = 0;
  for await (const answers of runCollector(collector, questions)) {
    const { policy, events } = cases[next++]!;
    const decide = compilePolicy(policy);
    const expected = events.map(({ request, line }) =>
      computeExpectedLine(line, decide(request), collector !== 'otel'),
    );
    for (const [i, line] of [...expected, ...OTHER_LINES].entries()) {
      const [answer = null, original] = [answers[i], events[i]?.line ?? line];
      counts.events++;
      if (answer !== null) counts.kept++;
      if (isSame(answer, line, form === 'text' ? original : null)) continue;
      if (counts.different++ < 10)
        console.log(
          `DIFFERENT ${JSON.stringify(policy)}\n  event    ${original}\n  expected ${line}\n  actual   ${answer}`,
        );
    }
  }
  const seconds = ((performance.now() - started) / 1000).toFixed(0);
  console.log(
    `${collector}, ${form}: ${cases.length} policies, ${counts.events} events, ${counts.kept} kept, ${counts.different} different, ${seconds} s`,
  );
  return counts.different;
}

/** Whether the collector's output is as expected. An unchanged line must be preserved byte for byte. */
function isSame(answer: string | null, expected: string | null, original: string | null): boolean {
  if (answer === expected) return true;
  if (answer === null || expected === null || expected === original) return false;
  return isDeepStrictEqual(JSON.parse(answer), JSON.parse(expected));
}

async function loadCases(share: number): Promise<Case[]> {
  const vectors = readLines('test/vectors/evaluate.jsonl.gz')
    .map((line) => JSON.parse(line) as JsonObject)
    .filter((_, i) => i % share === 0)
    .map(({ policy, request }) => ({
      policy: policyFromJson(policy),
      request: request as RequestAttributes,
    }));
  const examples = await Promise.all(
    globSync('examples/{policies,recording}/*.yaml').map(async (path) => {
      const [document] = await readDocuments(path);
      return policyFromJson(dig(document, 'spec', 'policy') ?? document);
    }),
  );
  const [{ request }] = vectors as [(typeof vectors)[0]];
  const requests = [
    ...vectors.map((vector) => vector.request),
    ...UNUSUAL_NAMES.map((user) => ({ ...request, user })),
  ];
  const recorded = readFileSync('examples/audit.jsonl', 'utf8').trim().split('\n');
  const events = [
    ...requests.flatMap(buildEvents),
    ...recorded.map((line) => ({ request: toEventRequest(JSON.parse(line) as JsonObject).request, line })),
  ];
  return [
    ...[
      EVERY_CONDITION,
      ...examples,
      ...PRESETS.map((preset) =>
        toAuditPolicy(preset.build({ knownApis: KUBERNETES_APIS, groups: ['system:masters'] })),
      ),
    ].map((policy) => ({ policy, events })),
    ...vectors.map(({ policy, request }) => ({
      policy,
      events: [0, 1, 2, 3, 4, 5].flatMap((i) => buildEvents(request, i)),
    })),
  ];
}
