import { SHAPES } from '../../corpus/logs/shapes.ts';
import { FLEET_EXPORTS } from '../../corpus/logs/shapes/fleets.ts';
import { LINES } from '../../corpus/logs/events.ts';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());
const POLICY = folder.write(
  'policy.yaml',
  'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata}]',
);
const TIME = '2026-11-24T09:30:00.000000Z';
const WHOLE = JSON.stringify({
  kind: 'Event',
  apiVersion: 'audit.k8s.io/v1',
  level: 'Request',
  auditID: 'cut',
  stage: 'ResponseComplete',
  requestURI: '/api/v1/namespaces/shop/secrets/db',
  verb: 'update',
  user: { username: 'mallory' },
  objectRef: { resource: 'secrets', namespace: 'shop', name: 'db', apiVersion: 'v1' },
  responseStatus: { metadata: {}, code: 200 },
  requestObject: { data: { a: 'HUSH_CUT' } },
  requestReceivedTimestamp: TIME,
  stageTimestamp: TIME,
  annotations: { last: 'END' },
});
const CUT = WHOLE.slice(0, WHOLE.indexOf('_CUT'));
/** Cuts the event in an export that has it as one text, however that text is escaped. */
const cutExport = (text: string) =>
  text.replace(/_CUT[\\"]+\}\},[\\"]+requestReceived.{0,200}?END[\\"]+\}\}/, '');
const search = (stdin: string, ...options: string[]) =>
  run(['filter', '--user', 'mallory', ...options], { stdin });

/** An export of parsed events cannot have a cut event, so the event must be in a text, and only there. */
const exports = SHAPES.filter(
  ({ name, names, damaged }) => !names && !damaged && !name.includes('once more'),
).flatMap(({ name, files }) => {
  const [text, ...others] = Object.values(files([LINES[0]!, WHOLE, LINES[1]!]));
  const isText =
    typeof text === 'string' && /[\\"]"(?:kind)[\\"]+:[\\"]+Event[\\"]+,[\\"]+apiVersion/.test(text);
  return isText && others.length === 0 && cutExport(text) !== text ? [{ name, stdin: cutExport(text) }] : [];
});

test('many formats can have a cut event', () => expect(exports.length).toBeGreaterThan(25));

test.each(exports)('a cut event in $name is found, reported, and loses its body', async ({ stdin }) => {
  const { code, out } = await search(stdin, '-f', POLICY);
  expect(code).toBe(1);
  expect(out).not.toContain('HUSH');
  expect(JSON.parse(out)).toMatchObject({ verb: 'update', level: 'Metadata', responseStatus: { code: 200 } });
});

test.each(FLEET_EXPORTS.filter(({ write }) => /[\\"]"kind/.test(write([['prod', WHOLE]]))))(
  'a cut event in $name has its cluster',
  async ({ write, scope = '' }) => {
    const stdin = cutExport(
      write([
        ['staging', LINES[0]!],
        ['prod', WHOLE],
      ]),
    );
    expect((await search(stdin, '-o', 'wide')).out).toMatch(new RegExp(` ${scope}prod +mallory`));
  },
);

const ms = Date.parse(TIME);
test.each([
  ['a prefix', `2026-11-24T10:30:00.000+01:00 stream ${CUT}`],
  ['a list', JSON.stringify({ events: [LINES[0], CUT].map((message) => ({ timestamp: ms, message })) })],
  ['an outer record', JSON.stringify({ records: [{ time: TIME, properties: { log: CUT } }] })],
  [
    "Loki's values",
    JSON.stringify({ stream: {}, values: [LINES[0], CUT].map((line) => [`${ms}000000`, line]) }),
  ],
  ['a column', `@timestamp,@message\n2026-11-24 09:30:00.000,"${CUT.replaceAll('"', '""')}"`],
])('a cut event gets its time from %s', async (_, stdin) => {
  expect((await search(stdin, '-o', 'table')).out).toMatch(/^2026-11-24 09:30:00 +mallory/m);
});

test('wherever an event is cut after its user, it is found once, without its body', async () => {
  const first = WHOLE.indexOf(',"objectRef"');
  const cuts = Array.from({ length: WHOLE.length - first }, (_, at) =>
    WHOLE.slice(0, first + at).replace('"cut"', `"${at}"`),
  );
  const { out } = await search(cuts.map((log) => JSON.stringify({ message: log })).join('\n'));
  expect(out.trimEnd().split('\n')).toHaveLength(cuts.length);
  expect(out).not.toContain('HUSH');
});

test('an imitation in the body of an event that has lost its start is not taken for a cut event', async () => {
  const { out } = await search(`${LINES[0]!}\na","b":${WHOLE}},"stageTimestamp":"${TIME}"}\n`);
  expect(out).toBe('');
});
