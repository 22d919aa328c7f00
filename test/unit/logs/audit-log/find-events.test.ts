import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { toEventRequest } from '../../../../src/analysis/request-parsing/audit-event.ts';
import { type EventLine, FIELDS } from '../../../../src/logs/audit-log/event-line.ts';
import { measureManagedFields } from '../../../../src/logs/simulate/model/managed-fields.ts';
import { event, type Json } from '../simulate/events.ts';
import { find } from './collect.ts';

const FOLDER = join(import.meta.dirname, '../../../fixtures/events');

interface Expected {
  requests: readonly object[];
  malformed?: readonly { line: number; why: string }[];
  /** The field in which the events are wrapped. */
  wrapper?: string;
}

const expected = JSON.parse(readFileSync(join(FOLDER, 'expected.json'), 'utf8')) as Record<string, Expected>;

/** Converts an event's request to the format of expected.json. */
function decodeEvent({ event: found }: EventLine): object {
  const { request, isAmbiguous } = toEventRequest(found);
  const { user, verb, apiGroup, resource, subresource, namespace, name, path, isResourceRequest } = request;
  return {
    user,
    verb,
    ...(isResourceRequest ? { group: apiGroup, resource, subresource, namespace, name } : { url: path }),
    ...(isAmbiguous ? { isAmbiguous: true } : {}),
  };
}

test('every fixture has a row in README.md and an entry in expected.json', () => {
  const files = readdirSync(FOLDER).filter((file) => !['README.md', 'expected.json'].includes(file));
  const rows = [
    ...readFileSync(join(FOLDER, 'README.md'), 'utf8').matchAll(/`([\w.-]+\.jsonl?)`(?=,| *\|)/g),
  ];
  expect(files.sort()).toEqual(Object.keys(expected).sort());
  expect(rows.map(([, file]) => file).sort()).toEqual(files);
});

test.each(Object.entries(expected))(
  'the log reader finds the expected requests and malformed lines in %s',
  (file, fixture) => {
    const { requests, malformed = [], wrapper } = fixture;
    const found = find(readFileSync(join(FOLDER, file)));
    expect(found.events.map(decodeEvent)).toEqual(requests);
    expect(found.damaged.map(([line]) => line)).toEqual(malformed.map(({ line }) => line));
    expect(found.wrappers).toEqual(requests.map(() => wrapper));
  },
);

const EVENT = event();
const LINE = JSON.stringify(EVENT);
const SIZE = LINE.length + 1;

test.each<[string, string]>([
  ['CRLF and blank lines', `\r\n${LINE}\r\n\n`],
  ['no trailing newline', LINE],
  ['an array with one event per line', `[\n${LINE},\n${LINE}\n]\n`],
  ['an array whose brackets share a line with events', `[${LINE},\n${LINE}]\n`],
  [
    'an EventList that starts on the same line as its first event',
    `{"kind":"EventList","items":[${LINE},\n${LINE}]}`,
  ],
  ['a string-encoded event in a pretty-printed array', JSON.stringify([{ message: LINE }], undefined, 4)],
  ['concatenated events', LINE + LINE],
  ['tab-separated events', `${LINE}\t${LINE}`],
  ['a JSON string', JSON.stringify(LINE)],
  ['a single-column CSV file', `@message\n${JSON.stringify(LINE).replaceAll('\\"', '""')}\n`],
  [
    'a CSV file with events in the first column',
    `log,time\n${JSON.stringify(LINE).replaceAll('\\"', '""')},2026\n`,
  ],
  ['unmatched closing brackets', `}\n]\n${LINE}`],
])('the log reader returns every event intact and with the correct size given %s', (_, log) => {
  const { events, damaged } = find(log);
  expect(events.length).toBeGreaterThan(0);
  expect(events.map(({ bytes }) => bytes)).toEqual(events.map(() => SIZE));
  expect(events.map((found) => found.event)).toEqual(events.map(() => EVENT));
  expect(damaged).toEqual([]);
});

test('an unterminated multi-line event does not hide later events', () => {
  const pretty = JSON.stringify(EVENT, undefined, 2);
  const cut = pretty.split('\n').slice(0, -4).join('\n');
  const { lines, damaged } = find(`${cut}\n${pretty}\n${LINE}\n{\n`);
  const next = cut.split('\n').length + 1;
  expect(lines).toEqual([next, next + pretty.split('\n').length]);
  expect(damaged.map(([line]) => line)).toEqual([1]);
});

/** Hard-wraps text at the given width, as a terminal does. */
const wrapLines = (text: string, width: number): string => text.replace(RegExp(`.{${width}}`, 'g'), '$&\n');

test('the log reader reassembles events that a terminal has wrapped, even between shell prompts', () => {
  const quoted = event({ userAgent: 'a "} {" \\' });
  const prompt = 'root@cp-0:~# ';
  for (let width = 40; width < 140; width++) {
    const log = `${wrapLines(prompt + LINE, width)}${prompt}\n${wrapLines(JSON.stringify(quoted), width)}\n${LINE}\n`;
    const { events, lines, damaged } = find(log);
    expect(events.map((found) => found.event)).toEqual([EVENT, quoted, EVENT]);
    expect(events[0]?.bytes).toBe(SIZE);
    expect(lines[0]).toBe(1);
    expect(damaged).toEqual([]);
  }
});

test('the log reader reassembles hard-wrapped events in indented or quoted text', () => {
  for (const prefix of ['  ', '> ']) {
    const log = wrapLines(LINE, 80).replace(/^/gm, prefix);
    expect(find(log)).toMatchObject({ events: [{ event: EVENT, bytes: SIZE }], damaged: [] });
  }
});

test('the log reader continues reading after a malformed event', () => {
  const docker = JSON.stringify({ log: `${LINE}\n`, stream: 'stdout' });
  const others = [
    'I1124 09:00:01.665900 1 a.go:6] }}}}',
    docker,
    '}'.repeat(9),
    JSON.stringify(EVENT, undefined, 2),
  ];
  for (const log of [others, others.toReversed()]) {
    const found = find([LINE.slice(0, 200), ...log, LINE.slice(0, 100), LINE].join('\n'));
    expect(found.events).toHaveLength(3);
    expect(found.damaged.map(([line]) => line)).toEqual([1, found.lines.at(-1)! - 1]);
  }
});

const PODS = '2m  Warning  BackOff  pod/web-1  Back-off restarting failed container';

test.each<[string, RegExp, string[]]>([
  [
    'a Linux audit log',
    /This is a Linux audit log/,
    [
      'type=SYSCALL msg=audit(1793700000.123:42): arch=c000003e syscall=59',
      '----\ntime->Tue Nov  3 10:00:00 2026\nnode=cp-0 type=EOE msg=audit(1793700000.123:42):',
      'type=EOE msg=audit(11/03/2026 10:00:00.123:42) :',
      'Nov 03 10:00:00 cp-0 audit[812]: USER_LOGIN pid=812 uid=0',
      'Nov 03 10:00:00 cp-0 kernel: audit: type=1400 audit(1793700000.123:42): apparmor="DENIED"',
      'At 10:00:00 11/03/2026 root, acting as root, successfully executed /usr/bin/cat',
    ],
  ],
  [
    'the output of kubectl get events',
    /kubectl get events.*--audit-log-path/,
    [
      'apiVersion: v1\nitems:\n- apiVersion: v1\n  involvedObject:\n    kind: ClusterAuditPolicy\n  kind: Event',
      'kind: Event\nregarding:\n  kind: Pod',
      `LAST SEEN   TYPE      REASON    OBJECT      MESSAGE\n${PODS}`,
      PODS,
      `shop  ${PODS}`,
      '{"kind":"Event","apiVersion":"v1","involvedObject":{"kind":"Pod"},"reason":"BackOff"}',
      '{\n    "kind": "Event",\n    "regarding": {\n        "kind": "Pod"\n    }\n}',
    ],
  ],
  [
    'Kubernetes component logs',
    /--audit-log-path.*--audit-policy-file/,
    [
      'I1103 10:00:02.102030       1 alloc.go:330] "allocated clusterIPs" service="shop/web"',
      'time="2026-11-03 10:00:02" level=info msg="I1103 10:00:02.102030   71 alloc.go:330] \\"a\\"" component=kube-apiserver',
      '{"log":"W1103 10:00:02.102030       1 logging.go:55] [core] grpc\\n","stream":"stderr"}',
      '{"ts":1793700001665.9,"caller":"resourcequota/controller.go:615","msg":"quota admission","v":0}',
    ],
  ],
  [
    'a table',
    /table.*as JSON/,
    [',', ';', '\t', '|', ' | ', '","']
      .map((by) => ['kind', 'auditID', 'verb'].join(by))
      .concat('auditID;verb', 'verb,auditID'),
  ],
  [
    'OCSF',
    /Security Lake.*CloudWatch/,
    ['{"class_name": "API Activity", "class_uid": 6003}', 'activity_name,class_uid,actor\nRead,6003,nora'],
  ],
  [
    'CloudTrail',
    /CloudTrail.*CloudWatch/,
    [
      '{"Records":[{"eventVersion":"1.11","eventSource":"eks.amazonaws.com","eventName":"DescribeCluster"}]}',
      '{\n    "eventSource": "sts.amazonaws.com",\n    "eventName": "AssumeRole"\n}',
    ],
  ],
  [
    'a policy',
    /policy.*-f\b/,
    [
      'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n  - level: Metadata',
      '{"kind":"Policy","apiVersion":"audit.k8s.io/v1","rules":[{"level":"Metadata"}]}',
      'apiVersion: v1\nkind: ConfigMap\ndata:\n  policy.yaml: |\n    kind: "Policy"',
      '{"kind":"ConfigMap","data":{"policy.yaml":"apiVersion: audit.k8s.io/v1\\nkind: Policy\\n"}}',
      '---\nkind: ClusterAuditPolicy\n---\nkind: ClusterAuditPolicy',
    ],
  ],
])('the log reader recognizes %s and suggests what to do instead', (_, answer, logs) => {
  for (const log of logs) expect([log, find(log).hints[0]]).toEqual([log, expect.stringMatching(answer)]);
});

test('the log reader converts a field of the wrong type if possible, and otherwise rejects the event with a reason', () => {
  const { user, objectRef } = EVENT;
  const asText = { ...EVENT, user: JSON.stringify(user), objectRef: JSON.stringify(objectRef) };
  expect(find(JSON.stringify(asText)).events).toEqual(find(LINE).events);
  const wrong = [{ user: '' }, { user: 'jane' }, { user: { username: 7 } }, { annotations: 1 }];
  const { events, damaged } = find(wrong.map((fields) => JSON.stringify({ ...EVENT, ...fields })).join('\n'));
  expect(events).toEqual([]);
  expect(damaged.map(([, message]) => message.replace('the audit event is unusable: ', ''))).toEqual([
    'its user is not an object',
    'its user is not an object',
    'its user has no username',
    'its annotations is not an object',
  ]);
});

test('a record without a user counts as an authentication failure only if its status is 401', () => {
  const record = (code: number): string =>
    JSON.stringify({ ...EVENT, host: 'cp-0', user: undefined, responseStatus: { code } });
  expect(find(record(401))).toMatchObject({ events: [{}], damaged: [] });
  expect(find(record(200))).toMatchObject({ events: [], damaged: [[1, expect.stringContaining('no user')]] });
});

test('for an event exported as a table row, null fields outside bodies are ignored and timestamps without a time zone are treated as UTC', () => {
  const requestObject = { kind: 'Lease', spec: { holderIdentity: null } };
  const received = {
    level: 'Request',
    requestObject,
    requestReceivedTimestamp: '2026-01-01T00:00:00.120000Z',
  };
  const nobody = { ...event(received), user: {}, responseStatus: { metadata: {}, code: 401 } };
  const nulls = { uid: null, extra: { scopes: null } };
  const status = { metadata: { continue: null }, details: { causes: null } };
  const row = (source: Json): Json => ({
    ...source,
    user: { username: null, ...nulls, ...(source.user as Json) },
    responseStatus: { ...status, ...(source.responseStatus as Json), metadata: status.metadata },
    impersonatedUser: { username: null, ...nulls },
    requestReceivedTimestamp: '2026-01-01 00:00:00.12',
  });
  for (const original of [event(received), nobody]) {
    const [plain] = find(JSON.stringify(original)).events;
    expect(find(JSON.stringify(row(original))).events).toEqual([plain]);
  }
  const local = LINE.replace(/(?<=Timestamp":"[^"]+)Z/, '');
  expect(local).not.toBe(LINE);
  expect(find(local).events).toEqual(find(LINE).events);
  for (const time of ['1/1/2026, 12:00:00 AM', 'Jan 1, 2026 @ 00:00:00.000'])
    expect(find(LINE.replaceAll(/(?<=Timestamp":")[^"]+/g, time)).events).toEqual(find(LINE).events);
});

test('the log reader measures the original size of a body that is encoded as a string, and flags any body that was skipped', () => {
  const level = 'RequestResponse';
  const requestObject = { kind: 'ConfigMap', data: { a: '<é>' } };
  const whole = find(JSON.stringify(event({ level, requestObject })).replaceAll(/[<>]/g, goEscape));
  const asText = find(JSON.stringify(event({ level, requestObject: JSON.stringify(requestObject) })));
  expect(asText.events[0]?.requestObject).toBe(whole.events[0]?.requestObject);
  expect(asText.events[0]?.bytes).toBe(whole.events[0]?.bytes);
  const skipped = find(JSON.stringify(event({ level, requestObject: 'skipped-too-big-size-object' })));
  expect(skipped.events).toMatchObject([{ isBodySkipped: true }]);
});

const goEscape = (char: string): string => `\\u00${char.charCodeAt(0).toString(16)}`;

test('an event inside a request body is not treated as a separate event, even if the line is malformed', () => {
  const inner = JSON.stringify({ ...EVENT, user: { username: 'mallory' } });
  const outer = event({ level: 'Request', requestObject: { data: { log: inner, message: inner } } });
  const log = [outer, { wrapper: outer }, { ...outer, more: 1 }]
    .map((record) => JSON.stringify(record))
    .join('\n');
  expect(find(log).events.map((found) => found.event.user)).toEqual([outer.user, outer.user, outer.user]);
  const custom = event({ level: 'Request', requestObject: { spec: [[{ ...EVENT }, 'text']] } });
  for (const line of [outer, custom].map((record) => JSON.stringify(record)))
    for (const cut of [line.slice(0, -5), line.slice(5), line.slice(line.indexOf('requestObject'))])
      expect(find(cut)).toMatchObject({ events: [], damaged: [[1, expect.anything()]] });
});

test('an event inside a body is ignored when the file starts in the middle of a pretty-printed event', () => {
  const custom = event({ level: 'Request', requestObject: { spec: [EVENT, EVENT] } });
  const rest = JSON.stringify(custom, undefined, 2).split('\n').slice(1).join('\n');
  expect(find(`${rest}\n${LINE}`).events).toMatchObject([{ event: EVENT }]);
});

test('an event that a client embeds in its User-Agent header is not treated as a separate event', () => {
  const message = `I1124 09:00:00.000001 1 trace.go:236] Trace[1]: "Get" user-agent:${LINE},verb:GET (total time: 512ms):`;
  const json = JSON.stringify({
    msg: 'HTTP',
    verb: 'GET',
    URI: LINE,
    userAgent: LINE,
    http: { user_agent: LINE },
  });
  const unquoted = message.replace('"Get" ', '');
  expect(find(`${message}\n${unquoted}\n${json}\n`).events).toEqual([]);
  const row = `2026-11-24,${JSON.stringify(LINE).replaceAll('\\"', '""')},AKSAudit`;
  expect(find(`TimeGenerated,AuditId,UserAgent\n${row}\n`).events).toEqual([]);
  const named = JSON.stringify(event({ userAgent: '} {' }));
  expect(find(named + LINE).events.map((found) => found.event.userAgent)).toEqual(['} {', undefined]);
});

test('the log reader reports 40,000 nested unterminated events as one malformed event', () => {
  const start = '{"kind":"Event","apiVersion":"audit.k8s.io/v1","a":';
  expect(find(start.repeat(40_000)).damaged).toHaveLength(1);
});

test('the log reader does not find any events in 200,000 brackets that follow an unterminated event', () => {
  const log = `{"kind":"Event","a":[\n${'}\n{\n'.repeat(200_000)}`;
  expect(find(log).events).toEqual([]);
});

test('the log reader reports a k0s log line with an invalid escape sequence as malformed', () => {
  for (const escape of ['\\q', '\\Uffffffff', '\\x'])
    expect(
      find(`time="2026" level=info msg="{\\"auditID\\":\\"${escape}\\"}" component=kube-apiserver`),
    ).toMatchObject({ events: [], damaged: [[1, expect.anything()]] });
});

test('the log reader joins the chunks of a k0s log line even if their timestamps differ', () => {
  const pieces = [LINE.slice(0, 100), LINE.slice(100)].map(
    (piece, index) =>
      `2026-11-24T09:00:0${index}.1Z time="2026-11-24 09:00:0${index}" level=info msg=${JSON.stringify(piece)} chunk=${index + 1} component=kube-apiserver`,
  );
  expect(find(pieces.join('\n'))).toMatchObject({ events: [{ event: EVENT }], damaged: [] });
});

test('the log reader reassembles a chunked k0s event even if Docker or containerd has split the chunks further', () => {
  const k0s = (piece: string, index: number): string =>
    `time="2026-11-24 09:00:00" level=info msg=${JSON.stringify(piece)} chunk=${index + 1} component=kube-apiserver\n`;
  const docker = (log: string): string => JSON.stringify({ log, stream: 'stdout' });
  const containerd = (log: string): string =>
    `2026-11-24T09:00:00Z stdout ${log.endsWith('\n') ? 'F' : 'P'} ${log.replace('\n', '')}`;
  const long = event({ userAgent: 'a'.repeat(40_000) });
  const text = JSON.stringify(long);
  // These sizes move the second split point from the message into the fields that follow it.
  for (let size = 16_280; size < 16_384; size += 3) {
    const lines = [text.slice(0, size), text.slice(size, 2 * size), text.slice(2 * size)].map(k0s);
    const pieces = lines.flatMap((line) => [line.slice(0, 16_384), line.slice(16_384)]).filter(Boolean);
    for (const runtime of [docker, containerd])
      expect(find(pieces.map(runtime).join('\n'))).toMatchObject({ events: [{ event: long }], damaged: [] });
  }
});

test('the log reader separates the bodies from an event regardless of which fields the bodies contain', async () => {
  const names = fc.constantFrom('requestObject', 'responseObject', 'a', 'items', '"}', '\\');
  const body = fc.dictionary(
    names,
    fc.oneof(fc.jsonValue(), fc.dictionary(names, fc.dictionary(names, fc.nat()))),
  );
  await fc.assert(
    fc.property(fc.record({ requestObject: body, responseObject: body }, { requiredKeys: [] }), (bodies) => {
      const { annotations, ...head } = EVENT;
      const text = JSON.stringify({ ...head, ...bodies, annotations }).replaceAll(/[<>&]/g, goEscape);
      const [found] = find(text).events;
      expect(found?.event).toEqual(EVENT);
      expect(found?.bytes).toBe(Buffer.byteLength(text) + 1);
      for (const field of ['requestObject', 'responseObject'] as const)
        expect(found?.[field] === undefined ? undefined : JSON.parse(found[field])).toEqual(
          bodies[field] && JSON.parse(JSON.stringify(bodies[field])),
        );
    }),
  );
});

test('a log parsing error includes the line number but never the content of the line', () => {
  const { damaged, others } = find(`password\n{"secret":"s3cr3t\n${LINE.slice(0, 200)}\n"x"\n\0\n`);
  expect(damaged).toEqual([[3, 'the audit event is damaged or cut off']]);
  expect(others).toBe(3);
});

test('the log reader does not throw on JSON that is nested 100,000 levels deep', () => {
  const deep = '['.repeat(1e5) + ']'.repeat(1e5);
  const lines = [`{"a":${deep}}`, deep, LINE.replace('"annotations":{', `"annotations":{"a":${deep},`)];
  expect(() => find(lines.join('\n'))).not.toThrow();
  expect(find(`{"event":${lines[2]}}`).damaged).toEqual([[1, expect.stringContaining('nested too deeply')]]);
});

// JSON.stringify overflows the stack only for some objects, such as those with numeric keys.
test.each([
  ['a', false],
  ['0', true],
])('a wrapped body with the key %j at 9000 levels keeps its event', (key, isBodySkipped) => {
  const body = `{"metadata":{"managedFields":${`{"${key}":`.repeat(9000)}1${'}'.repeat(9000)}}}`;
  const outer = JSON.stringify(event({ level: 'Request', requestObject: 0 })).replace('t":0', `t":${body}`);
  expect(find(`{"event": ${outer}}`).events).toMatchObject([{ isBodySkipped }]);
  expect(measureManagedFields(body)).toBe(0);
});

test('the log reader reports a truncated line in an otherwise intact log', () => {
  const line = JSON.stringify(event());
  const answer = { stream: {}, values: [line, line.slice(0, -20)].map((text) => ['1', text]) };
  const { events, damaged } = find(`${JSON.stringify(answer)}\n`);
  expect([events.length, damaged]).toEqual([1, [[1, 'the audit event is damaged or cut off']]]);
});

const prettyPrint = (value: unknown, unit: string): string => JSON.stringify(value, undefined, unit);
const compact = (records: readonly unknown[]): string[] => records.map((record) => JSON.stringify(record));

/** Different ways to print several records, given the indentation unit. */
const LAYOUTS: readonly ((records: readonly unknown[], unit: string) => string)[] = [
  (records, unit) => prettyPrint(records, unit),
  (records, unit) => prettyPrint({ items: records }, unit),
  (records, unit) => records.map((record) => prettyPrint(record, unit)).join('\n'),
  (records, unit) => records.map((record) => `${prettyPrint(record, unit)},`).join('\n'),
  (records, unit) => `[\n${records.map((record) => prettyPrint(record, unit)).join(',\n')}\n]`,
  (records, unit) => `[ ${records.map((record) => prettyPrint(record, unit)).join(', ')} ]`,
  (records, unit) => `[\n${unit}${compact(records).join(`,\n${unit}`)},\n]`,
  (records) => `[\n${compact(records).join(',\n')}\n]`,
  (records) => `[${compact(records).join(',\n')}]`,
  (records) => `[${compact(records).join('\n,')}\n]`,
];

/** A bare event, an event inside a collector record, and a table row with JSON-encoded cells. */
const WRAPPINGS: readonly ((inner: Json) => unknown)[] = [
  (inner) => inner,
  (inner) => ({ time: 1, message: JSON.stringify(inner) }),
  (inner) => ({ TableName: 'PrimaryResult', ...inner, user: JSON.stringify(inner.user) }),
];

test('the log reader accepts events in any layout, with any indentation and with LF or CRLF line endings', async () => {
  const brackets = fc.string({ unit: fc.constantFrom('{', '}', '[', ']', ',', '"', '\\', ' ', '\n', 'a') });
  await fc.assert(
    fc.property(
      fc.array(brackets, { minLength: 1, maxLength: 3 }),
      fc.constantFrom(...LAYOUTS),
      fc.constantFrom(...WRAPPINGS),
      fc.string({ unit: fc.constantFrom(' ', '\t'), maxLength: 6 }),
      fc.constantFrom(' ', '    ', '\t'),
      fc.constantFrom('\n', '\r\n'),
      fc.constantFrom('', '\n', 'The events:\n'),
      (agents, layout, wrap, margin, unit, ending, before) => {
        const requestObject = { spec: [EVENT] };
        const events = agents.map((userAgent) => event({ userAgent }));
        const records = events.map((inner) => wrap({ ...inner, requestObject }));
        const log = `${before}${layout(records, unit).replace(/^/gm, margin)}\n${LINE}\n`;
        const found = find(log.replaceAll('\n', ending));
        expect(found.events.map((line) => line.event)).toEqual([...events, EVENT]);
        expect(found.damaged).toEqual([]);
      },
    ),
    { numRuns: 500 },
  );
});

test.each([',\n', '\n'])(
  'the log reader finds indented events separated by %j when the first line has lost its indentation',
  (gap) => {
    const log = [EVENT, EVENT].map((record) => prettyPrint(record, '  ').replace(/^/gm, '    ')).join(gap);
    expect(find(log.trimStart())).toMatchObject({
      events: [{ event: EVENT }, { event: EVENT }],
      damaged: [],
    });
  },
);

test('the log reader reports a pretty-printed event as truncated no matter which line it ends on, and still reads the next event', () => {
  const inner = event({ user: { username: 'mallory' } });
  const indent = (record: Json): string[] => prettyPrint(record, '\t').replace(/^/gm, '  ').split('\n');
  const lines = indent(event({ level: 'Request', requestObject: { spec: [inner, inner] } }));
  for (let end = lines.findIndex((line) => line.includes('auditID')) + 1; end < lines.length; end++)
    expect(find([...lines.slice(0, end), ...indent(EVENT)].join('\n'))).toMatchObject({
      events: [{ event: EVENT }],
      damaged: [[1, expect.anything()]],
    });
});

/** Returns JSON that is nested `depth` levels deep. */
function nest(depth: number, isList: boolean): string {
  const [open, close] = isList ? ['[', ']'] : ['{"a":', '}'];
  return `{"a":${open.repeat(depth - 1)}1${close.repeat(depth - 1)}}`;
}

test('the log reader accepts events up to the nesting limit and skips deeper events, regardless of the field or wrapper format', async () => {
  const wrappings: ((line: string) => string)[] = [
    (line) => line,
    (line) => `cp-0 ${line}`,
    (line) => `{"event":${line}}`,
    (line) => JSON.stringify({ log: `${line}\n` }),
    (line) => `  [\n  ${line},\n  ]`,
    (line) => line.replace('{', '{\n  ').replace(/\}$/, '\n}'),
  ];
  const fields = [...FIELDS].filter(([, kind]) => kind !== 'text' && kind !== 'time');
  await fc.assert(
    fc.property(
      fc.constantFrom(...fields),
      fc.constantFrom(...wrappings),
      fc.constantFrom(0, 1, 20_000),
      fc.boolean(),
      ([field, kind], wrap, excess, isList) => {
        const limit = kind === 'body' ? 10_000 : 1000;
        const value = kind === 'list' ? ['DEEP'] : { username: 'jane', extra: 'DEEP' };
        const line = JSON.stringify(event({ [field]: value })).replace(
          '"DEEP"',
          nest(limit - 1 + excess, isList),
        );
        const { events, damaged } = find(`${wrap(line)}\n${LINE}`);
        expect(events).toHaveLength(excess === 0 ? 2 : 1);
        const message = `the audit event is skipped: its ${field} is nested too deeply (more than ${limit} levels)`;
        expect(damaged.map(([, text]) => text)).toEqual(excess === 0 ? [] : [message]);
      },
    ),
  );
});

test('the log reader reports excessive nesting in a text field, in a JSON-encoded string and in OpenTelemetry values', () => {
  const deep = nest(20_000, true);
  const pair = (key: string, value: string): string => `{"key":"${key}","value":${value}}`;
  const texts = ['stage', 'verb', 'requestURI'].map((key) => pair(key, '{"stringValue":"a"}'));
  const lists = '{"arrayValue":{"values":['.repeat(20_000) + ']}}'.repeat(20_000);
  for (const line of [
    LINE.replace('"get"', deep),
    JSON.stringify(event({ annotations: deep })),
    JSON.stringify(event({ user: { username: 'jane', groups: deep } })),
    `{"body":{"kvlistValue":{"values":[${texts.join()},${pair('user', lists)}]}}}`,
  ])
    expect(find(line)).toMatchObject({ events: [], damaged: [[1, expect.stringContaining('too deeply')]] });
  const list = '['.repeat(20_000) + ']'.repeat(20_000);
  expect(find(`{"key":${list},"value":{"intValue":${list}}}`)).toMatchObject({ damaged: [], others: 1 });
});
