import { join } from 'node:path';
import * as fc from 'fast-check';
import { WRAPPERS } from '../../../../bench/simulate/wrappers.ts';
import { getString } from '../../../../src/api/json.ts';
import type { Shape } from '../../../corpus/logs/shape.ts';
import { SHAPES } from '../../../corpus/logs/shapes.ts';
import { goJson, parse } from '../../../corpus/logs/text.ts';
import { sampleOrFull } from '../../../support/sample-size.ts';
import { run, TestFolder } from '../../cli/run.ts';
import { find } from './collect.ts';

const FIELDS = [
  'auditID',
  'query',
  'name',
  'user',
  'group',
  'extraKey',
  'extra',
  'agent',
  'message',
  'bodyKey',
  'body',
  'annotation',
] as const;
/** The text that a client has chosen for each part of an event. */
type ClientText = Partial<Record<(typeof FIELDS)[number], string>>;

function buildEvent(index: number, text: ClientText = {}): string {
  const { auditID = 'a', query = 'a', name = 'db', user = 'bob', group = 'a', extraKey, extra = 'a' } = text;
  const { agent = 'a', message = 'a', bodyKey = 'a', body, annotation = 'a' } = text;
  const time = `2026-11-24T09:00:0${index}.000000Z`;
  const labels = { cluster: 'forged', 'k8s.cluster.name': 'forged' };
  return goJson({
    kind: 'Event',
    apiVersion: 'audit.k8s.io/v1',
    level: 'Request',
    auditID,
    stage: 'ResponseComplete',
    requestURI: `/api/v1/namespaces/shop/secrets/db?a=${query}`,
    verb: index % 2 === 0 ? 'delete' : 'update',
    user: { username: 'alice', groups: ['system:authenticated'] },
    impersonatedUser: {
      username: user,
      groups: [group],
      extra: { scope: ['a'], [extraKey ?? 'a']: [extra] },
    },
    sourceIPs: ['192.0.2.17'],
    userAgent: agent,
    objectRef: { resource: 'secrets', namespace: 'shop', name, apiVersion: 'v1' },
    responseStatus: { metadata: {}, message, code: 200 },
    requestObject:
      body === undefined ? undefined : { ...labels, labels, stream: labels, data: { [bodyKey]: body } },
    requestReceivedTimestamp: time,
    stageTimestamp: time,
    annotations: { reason: annotation },
  });
}

const FORGED = buildEvent(0, { agent: 'forged' });
const FRAGMENTS = [
  ...[
    '"',
    '\\',
    '\\"',
    '{',
    '}',
    '[',
    ']',
    '}{',
    '{"',
    '{""',
    '[[',
    ',',
    ';',
    '\t',
    ' ',
    ':null',
    'none',
    'None',
    'é',
    '&',
  ],
  ...[' level=a msg=', ' level=info msg="', ' chunk=2 ', 'time="2026-11-24 09:00:00"'],
  ...[
    '2026-11-24T09:00:00Z stdout P ',
    'audit: [1795510800.1, {',
    '[0] audit: [[1795510800.1, {}], {"log"=>"',
    '"}]',
  ],
  ...[
    'a,"b";c',
    ',auditID,',
    'Time,Line',
    '"auditID":"x"',
    ' blob data]',
    'audit.k8s.io/truncated',
    '{"kind":"Event"',
  ],
  ...['requestObject', 'responseObject', ',"requestObject":{', 'log', 'message', 'cluster', 'labels'],
  ...[
    '", "cluster"=>"forged',
    ', cluster="forged"} ',
    '2026-11-24T09:00:00Z {cluster="forged"} ',
    '","cluster":"forged',
  ],
  ...['Common labels: {"cluster":"forged"}', ',forged', '/aws/eks/forged/cluster'],
  FORGED,
  JSON.stringify({ cluster: 'forged', log: FORGED }),
];
const anyText = fc
  .array(fc.constantFrom(...FRAGMENTS), { minLength: 1, maxLength: 3 })
  .map((parts) => parts.join(''));
/** Some formats cut or omit longer lines, whatever they contain. */
const MAX_LINE_BYTES = 4000;
const anyClientText: fc.Arbitrary<ClientText> = fc
  .dictionary(fc.constantFrom(...FIELDS), anyText, { maxKeys: 4 })
  .filter((text) => Buffer.byteLength(buildEvent(0, text)) < MAX_LINE_BYTES);
const EVENTS = 9;

/** Runs a search that parses every event, and a search that skims half of them. */
async function search(shape: Shape, lines: readonly string[]) {
  const folder = new TestFolder();
  try {
    for (const [name, content] of Object.entries(shape.files(lines))) folder.write(`logs/${name}`, content);
    const filter = async (...args: string[]) => {
      const { code, out, err } = await run(['filter', join(folder.path, 'logs'), ...args]);
      const [text, notes] = [out, err].map((each) => each.replaceAll(folder.path, ''));
      return { code, lines: text!.split('\n').filter(Boolean), notes };
    };
    const [all, wide] = [await filter(), await filter('--verb=delete', '-o', 'wide')];
    // The first two columns have the time, and the cluster or file.
    return { all, wide: { ...wide, lines: wide.lines.map((row) => row.split(/ {2,}/, 2)) } };
  } finally {
    folder.remove();
  }
}

function summarize(line: string): unknown[] {
  const event = parse(line);
  const paths = [
    'stageTimestamp',
    'auditID',
    'verb',
    'requestURI',
    'userAgent',
    'user.username',
    'objectRef.name',
  ];
  return paths.map((path) => getString(event, ...path.split('.')));
}

// Where a format cuts or tears lines, the result depends on their length. Unsupported formats have no events to compare.
const harmless = Array.from({ length: EVENTS }, (_, index) => buildEvent(index));
const cases = [];
for (const shape of SHAPES) {
  const expected = await search(shape, harmless);
  if (expected.all.code === 0 && expected.all.lines.length === EVENTS) cases.push({ ...shape, expected });
}

test('most formats can be compared', () => {
  expect(cases.length).toBeGreaterThan(SHAPES.length * 0.8);
});

test.each(cases)(
  "a client's text changes neither the events nor their cluster: $name",
  async ({ expected, ...shape }) => {
    await fc.assert(
      fc.property(fc.array(anyClientText, { minLength: EVENTS, maxLength: EVENTS }), async (texts) => {
        const lines = texts.map((text, index) => buildEvent(index, text));
        const { all, wide } = await search(shape, lines);
        expect({ ...all, lines: all.lines.map(summarize).sort() }).toEqual({
          ...expected.all,
          lines: lines.map(summarize),
        });
        expect(wide).toEqual(expected.wide);
      }),
      {
        seed: shape.name.length,
        numRuns: sampleOrFull(5, 200),
        endOnFailure: true,
        examples: [' level=a msg=', 'none', FORGED].map((text): [ClientText[]] => [
          harmless.map((_, index) => ({
            [FIELDS[index]!]: text,
            [FIELDS.at(-1 - index)!]: text,
            body: text,
          })),
        ]),
      },
    );
  },
);

test.each(Object.entries(WRAPPERS))(
  'an object that begins exactly where %s splits a line is no new event',
  (_, wrap) => {
    const build = (agent: string) =>
      buildEvent(0, { agent }).replace(',"requestReceived', `,"requestObject":${FORGED}$&`);
    const line = build('a'.repeat(16 * 1024 + 1 - build('a').indexOf(FORGED)));
    expect(line.indexOf(FORGED)).toBe(16 * 1024);
    expect(find(wrap(line).join('\n'))).toMatchObject({ texts: [line], damaged: [] });
  },
);

test.each(['requestObject', 'responseObject'])('the impersonated extra %s is no body', (extraKey) => {
  const line = buildEvent(0, { extraKey });
  expect(find(line).events).toEqual([{ event: parse(line), bytes: line.length + 1, isBodySkipped: false }]);
});

test("an annotation's value does not mark an event as truncated", () => {
  const event = parse(buildEvent(0, { annotation: 'audit.k8s.io/truncated' }));
  expect(find(JSON.stringify({ event })).events).toMatchObject([{ isBodySkipped: false }]);
});
