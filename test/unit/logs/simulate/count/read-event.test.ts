import { CATCH_ALL, event, read, simulate, urlEvent, without, type Json } from '../events.ts';

test.each<[string, Json]>([
  ['no verb', { verb: undefined }],
  ['a non-string verb', { verb: null }],
  ['no stage', { stage: undefined }],
  ['no level', { level: undefined }],
  ['an unknown level', { level: 'Everything' }],
  ['neither URI nor objectRef', { requestURI: undefined, objectRef: undefined }],
  ['an empty URI and a null objectRef', { requestURI: '', objectRef: null }],
])('an object with %s is not an audit event', (_, fields) => {
  expect(read(JSON.stringify(event(fields)))).toBeUndefined();
});

test('an audit event may have an empty verb, which results from an unknown HTTP method', () => {
  expect(read(JSON.stringify(event({ verb: '' })))?.request).toMatchObject({
    verb: '',
    resource: 'configmaps',
  });
});

test("an event's status code is read even if a log store has converted it to a string", () => {
  expect(read(JSON.stringify(event({ responseStatus: { code: '403' } })))?.status).toBe(403);
});

test('simulate counts events no matter how many different fields wrap them, but stores only the first 20 field names', () => {
  const records = Array.from({ length: 100 }, (_, i) => ({ [`record-${i}`]: event() }));
  const { log } = simulate(records);
  expect(log.recorded.events).toBe(100);
  expect(Object.keys(log.wrappers)).toHaveLength(20);
});

test('simulate reads v1beta1 and v1alpha1 timestamps and the truncation annotation', () => {
  const time = Date.UTC(2018, 4, 6, 7, 8, 9);
  const old = { requestReceivedTimestamp: undefined, stageTimestamp: undefined };
  expect(read(JSON.stringify(event({ ...old, timestamp: '2018-05-06T07:08:09Z' })))?.writtenMs).toBe(time);
  expect(
    read(JSON.stringify(event({ ...old, metadata: { creationTimestamp: '2018-05-06T07:08:09Z' } })))
      ?.writtenMs,
  ).toBe(time);
  expect(read(JSON.stringify(event(old)))?.writtenMs).toBeNaN();
  expect(
    read(JSON.stringify(event({ annotations: { 'audit.k8s.io/truncated': 'true' } })))?.isTruncated,
  ).toBe(true);
});

test('the size of a RequestReceived event excludes the response, the impersonated user and fields taken from the body', () => {
  const end = event({
    verb: 'create',
    requestURI: '/api/v1/namespaces/day/configmaps',
    impersonatedUser: { username: 'root' },
    objectRef: {
      resource: 'configmaps',
      namespace: 'day',
      name: 'web',
      uid: 'u',
      apiVersion: 'v1',
      resourceVersion: '7',
    },
    requestObject: { a: 1 },
    responseObject: { b: 1 },
  });
  const start = {
    ...without(end, 'impersonatedUser', 'responseStatus', 'requestObject', 'responseObject', 'annotations'),
    stage: 'RequestReceived',
    objectRef: { resource: 'configmaps', namespace: 'day', apiVersion: 'v1' },
  };
  expect(read(JSON.stringify(end))?.receivedBytes()).toBe(JSON.stringify(start).length + 1);
  expect(read(JSON.stringify(start))?.receivedBytes()).toBe(JSON.stringify(start).length + 1);
});

test('__proto__ and constructor are treated as ordinary names', () => {
  const names = ['__proto__', 'constructor', 'toString', 'hasOwnProperty'];
  const events = names.flatMap((name) => [
    event({ verb: name, stage: name, user: { username: name, groups: [name] } }),
    urlEvent(`/${name}`, { verb: name }),
    event({ verb: name, requestURI: `/apis/${name}/v1/${name}/${name}/${name}` }),
  ]);
  const { log } = simulate(events, { policies: [CATCH_ALL, { ...CATCH_ALL, rules: [] }] });
  expect(log.recorded.events).toBe(events.length);
  expect(log.activities.map(({ who }) => who)).toEqual(expect.arrayContaining(names));
  expect(Object.keys(log.stages)).toEqual(expect.arrayContaining(names));
  expect({}).not.toHaveProperty('polluted');
});

test('simulate reads a list of events from one line, and counts the lines that contain no event', () => {
  const lines = [
    JSON.stringify({ kind: 'EventList', items: [event(), event(), { foreign: true }, 1] }),
    JSON.stringify([event(), 'x']),
    '{"items":1}',
    '{"items":[]}',
    '[]',
  ];
  expect(simulate(lines).log).toMatchObject({
    recorded: { events: 3 },
    foreign: 3,
    problems: { count: 0 },
  });
});
