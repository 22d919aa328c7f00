import { redactLine } from '../../../../src/logs/redaction/redact.ts';
import { buildEvent, TRUNCATED } from '../../../collectors/large-events.ts';
import { dig } from '../../../support/json.ts';

const MARK = 'auditpolicy.dev/redacted';
const redact = (fields: object, keepsEnv = false): unknown =>
  JSON.parse(redactLine(buildEvent('a', fields), keepsEnv));
const fail = (message: string, more = {}) => ({
  responseStatus: { metadata: {}, status: 'Failure', message, code: 403, ...more },
});

test.each([
  'configmaps is forbidden: User "bob" cannot create resource "configmaps" in API group "" in the namespace "shop"',
  'configmaps "padded" already exists',
  'namespaces "shop" not found',
  'Operation cannot be fulfilled on leases.coordination.k8s.io "a": the object has been modified; please apply your changes to the latest version and try again',
])('the message %s stays, and its event is not marked', (message) => {
  const line = buildEvent('a', fail(message));
  expect(redactLine(line, false)).toBe(line);
});

test.each([
  'admission webhook "policy.example.com" denied the request',
  `pods "a-x7k2p" is forbidden: ValidatingAdmissionPolicy 'images' with binding 'all' denied request`,
  'pods "a" is forbidden: exceeded quota: team',
  'Database.example.com "b" is invalid: spec.url',
  'failed to create typed patch object (shop/h2; /v1, Kind=ConfigMap): .data.app.yaml',
])('the message %s loses its rest, also with --keep-env', (opening) => {
  const event = redact({ ...fail(`${opening}: HUSH`), responseObject: { message: 'HUSH' } }, true);
  expect(dig(event, 'responseStatus', 'message')).toBe(`${opening}: REDACTED`);
  expect([dig(event, 'responseObject'), dig(event, 'annotations', MARK)]).toEqual([undefined, 'true']);
});

test.each([
  ['a deletion', { verb: 'delete' }],
  ['an exec over a WebSocket', { verb: 'get', objectRef: { resource: 'pods', subresource: 'exec' } }],
])('an unknown error of %s keeps its code and the paths of its fields', (_, request) => {
  const details = {
    name: 'a',
    causes: [{ reason: 'FieldValueInvalid', message: 'HUSH', field: 'spec.url' }],
  };
  const annotations = {
    'validation.policy.admission.k8s.io/validation_failure': '[{"message":"\\"HUSH","policy":"urls"}]',
  };
  const event = redact({ ...request, ...fail('HUSH', { reason: 'it has HUSH', details }), annotations });
  expect(JSON.stringify(event)).not.toContain('HUSH');
  expect(JSON.stringify(event)).toContain('urls');
  expect(dig(event, 'responseStatus')).toEqual({
    metadata: {},
    status: 'Failure',
    details: { name: 'a', causes: [{ reason: 'FieldValueInvalid', field: 'spec.url' }] },
    code: 403,
  });
});

test('a failed read keeps its message', () => {
  expect(redact({ verb: 'list', ...fail('too old') })).toHaveProperty('responseStatus.message', 'too old');
});

test("a mutating webhook's patch loses the values of its env", () => {
  const patch = [
    { op: 'add', path: '/spec/containers/-', value: { name: 'proxy', env: [{ name: 'A', value: 'HUSH' }] } },
  ];
  const annotations = {
    'patch.webhook.admission.k8s.io/round_0_index_0': JSON.stringify({ webhook: 'mesh', patch }),
  };
  expect(dig(redact({ annotations }), 'annotations')).toEqual({
    ...(JSON.parse(JSON.stringify(annotations).replace('HUSH', 'REDACTED')) as object),
    [MARK]: 'true',
  });
});

test('--keep-env keeps env and passwords', () => {
  const line = buildEvent('a', { requestURI: '/proxy?token=a', requestObject: { env: [{ value: 'a' }] } });
  expect(redactLine(line, true)).toBe(line);
});

test('an event with too many values goes without its bodies', () => {
  const event = redact({
    requestURI: '/a?token=HUSH',
    requestObject: { env: Array<number>(100_001).fill(1) },
  });
  expect(event).toMatchObject({
    requestURI: '/a?token=REDACTED',
    user: { username: 'alice' },
    annotations: { [MARK]: 'true', [TRUNCATED]: 'true' },
  });
  expect(event).not.toHaveProperty('requestObject');
});

test('a fragment ends before its secret', () => {
  expect(redactLine('"image":"web","env":[{"name":"A","value":"HUSH"}]}', false)).toBe(
    '"image":"web","REDACTED',
  );
});
