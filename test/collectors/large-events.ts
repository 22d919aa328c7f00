import assert from 'node:assert/strict';
import { dig } from '../support/json.ts';

const TIME = '2026-12-01T10:00:00.000000Z';
export const TRUNCATED = 'audit.k8s.io/truncated';

/** Returns a line with its fields in kube-apiserver's order. */
export function buildEvent(auditID: string, fields: object = {}): string {
  return JSON.stringify({
    kind: 'Event',
    apiVersion: 'audit.k8s.io/v1',
    level: 'RequestResponse',
    auditID,
    stage: 'ResponseComplete',
    requestURI: '/api/v1/namespaces/default/configmaps/padded',
    verb: 'update',
    user: { username: 'alice', groups: ['staff'] },
    impersonatedUser: undefined,
    sourceIPs: ['192.0.2.1'],
    userAgent: 'kubectl',
    objectRef: { resource: 'configmaps', namespace: 'default', name: 'padded', apiVersion: 'v1' },
    responseStatus: { metadata: {}, code: 200 },
    requestObject: undefined,
    responseObject: undefined,
    requestReceivedTimestamp: TIME,
    stageTimestamp: TIME,
    annotations: { 'authorization.k8s.io/decision': 'allow' },
    ...fields,
  });
}

/** Returns events above `bytes`: one for each field that can be large, and one with all of them for each kind of text. */
export function buildLargeEvents(bytes: number): string[] {
  const listFields = (unit: string, length: number) => {
    const text = unit.repeat(length / unit.length);
    const list = Array.from({ length: length / 100 }, (_, index) => `${text.slice(0, 100)}${index}`);
    const map = Object.fromEntries(list.map((key) => [key, 'a']));
    const user = { username: `alice${text}`, uid: text, groups: list, extra: { scopes: list } };
    const object = { resource: `configmaps${text}`, name: `padded${text}`, namespace: `default${text}` };
    const annotations = { 'authorization.k8s.io/decision': 'allow' };
    return [
      { requestObject: { data: text } },
      { responseObject: { data: text } },
      { requestURI: `/api/v1/namespaces/default/configmaps/padded?a=${text}` },
      { userAgent: text },
      { sourceIPs: [...list, '192.0.2.1'] },
      { user: { username: 'alice', groups: list } },
      { user },
      { impersonatedUser: user },
      { objectRef: { ...object, uid: text, apiGroup: text, apiVersion: text, subresource: text } },
      { responseStatus: { message: text, reason: text, details: { causes: list }, code: 200 } },
      { annotations: { ...annotations, ...map } },
      { annotations: { ...annotations, 'authorization.k8s.io/reason': text } },
    ];
  };
  const combined = ['\u0001', '<', '"\\', '€', '😀'].map((unit): object =>
    listFields(unit, bytes / 10).reduce((all, fields) => ({ ...all, ...fields }), {}),
  );
  return [...listFields('a', bytes), ...combined].map((fields, index) =>
    buildEvent(`large-${index}`, fields),
  );
}

const nest = (depth: number): string => `${'['.repeat(depth)}"]\\""${']'.repeat(depth)}`;

/** Returns events with a request body that kube-apiserver records, but that some parsers reject. Their other texts imitate the event's fields. */
export function buildUnparsableEvents(padding = ''): string[] {
  const rest = `"data":"HUSH${padding}","requestReceivedTimestamp":"a","stageTimestamp":"b"`;
  return [`{"a":1e999,${rest}}`, `{"a":${nest(9999)},${rest}}`, `["a",1e999,{${rest}}]`].map((body, index) =>
    buildEvent(`unparsable-${index}`, {
      user: { username: 'alice', extra: { a: ['},'], requestObject: ['a'] } },
      userAgent: '},"requestObject":{',
      requestObject: 'BODY',
      responseObject: { data: 'HUSH' },
      annotations: { 'authorization.k8s.io/decision': 'allow', 'authorization.k8s.io/reason': 'to "alice"}' },
    }).replace('"BODY"', body),
  );
}

/** Asserts that a stored line is the marked and shortened form of a written line. Long texts keep their beginning. */
export function assertShortened(written: string, stored: string): void {
  const [before, after] = [written, stored].map((line): unknown => JSON.parse(line));
  assert.equal(dig(after, 'annotations', TRUNCATED), 'true');
  for (const path of [
    ...['auditID', 'stage', 'verb', 'requestURI', 'requestReceivedTimestamp', 'stageTimestamp'].map((key) => [
      key,
    ]),
    ...['resource', 'namespace', 'name'].map((key) => ['objectRef', key]),
    ['user', 'username'],
    ['impersonatedUser', 'username'],
    ['responseStatus', 'code'],
    ['annotations', 'authorization.k8s.io/decision'],
  ]) {
    const [expected, actual] = [before, after].map((event) => String(dig(event, ...path)).slice(0, 200));
    assert.equal(actual, expected, `${path.join('.')} of ${stored.slice(0, 300)}`);
  }
  const [source, storedSource] = [before, after].map((event) => (dig(event, 'sourceIPs') as string[]).at(-1));
  assert.equal(storedSource, source);
}
