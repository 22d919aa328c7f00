import { writeFileSync } from 'node:fs';
import { ProtobufLogsSerializer } from '@opentelemetry/otlp-transformer';
import * as fc from 'fast-check';
import { readHeaders, readTls } from '../../../src/shipper/login.ts';
import { encodeRequest, readAnswer } from '../../../src/shipper/otlp.ts';
import { chooseEventBytes } from '../../../src/shipper/store.ts';
import { decodeRequest } from '../../shipper/store.ts';
import { createAuthority } from '../../support/certificates.ts';
import { TestFolder } from '../cli/run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

function save(content: string | Buffer, name = 'file'): string {
  const path = folder.write(name, '');
  writeFileSync(path, content);
  return path;
}

test("a request has the records that OpenTelemetry's own encoder writes", async () => {
  const sizes = fc.oneof(fc.integer({ min: 1, max: 150 }), fc.integer({ min: 16_350, max: 16_400 }));
  await fc.assert(
    fc.property(fc.array(sizes), fc.string({ unit: 'grapheme', minLength: 1 }), (lengths, cluster) => {
      const bodies = lengths.map((length) => 'a'.repeat(length));
      const attributes = {
        'k8s.cluster.name': cluster,
        'k8s.node.name': 'cp',
        'service.name': 'audit',
        'service.instance.id': `${cluster}/cp`,
      };
      const shared = { resource: { attributes }, instrumentationScope: { name: '' } };
      const records = bodies.map((body, index) => ({
        ...shared,
        body,
        hrTime: [1.8e9, index],
        hrTimeObserved: [1.8e9, index],
      }));
      const expected = Buffer.from(ProtobufLogsSerializer.serializeRequest(records as never)!);
      const actual = encodeRequest(
        bodies.map((body) => Buffer.from(body)),
        { cluster, node: 'cp' },
        1.8e12,
      );
      expect(decodeRequest(actual)).toEqual(decodeRequest(expected));
    }),
  );
});

test.each([
  ['{"partial_success":{"rejected_log_records":0,"error_message":""}}', 'accepted'],
  ['{"partialSuccess":null}', 'accepted'],
  ['{"partialSuccess":{"rejectedLogRecords":"0","errorMessage":"slow"}}', 'accepted'],
  ['{"partial_success":{"rejected_log_records":"2"}}', 'partial'],
  ['{"partialSuccess":{"rejectedLogRecords":3}}', 'invalid'],
])('the answer %s to three records is %s', (text, result) => {
  const response = { status: 200, headers: { 'content-type': 'application/json' }, body: Buffer.from(text) };
  expect(readAnswer(response, 3, 0).result).toBe(result);
});

test.each([
  ['7', 7000],
  ['Thu, 01 Jan 1970 00:00:09 GMT', 8000],
  ['Thu, 01 Jan 1970 00:00:00 GMT', 0],
  ['86400', 60_000],
  ['soon', 0],
])('Retry-After: %s waits %d ms', (header, retryAfterMs) => {
  const response = { status: 429, headers: { 'retry-after': header }, body: Buffer.alloc(0) };
  expect(readAnswer(response, 1, 1000)).toMatchObject({ result: 'busy', retryAfterMs });
});

test.each([403, 408, 422, 429, 500, 503])('the status %d may depend on the batch', (status) => {
  expect(readAnswer({ status, headers: {}, body: Buffer.alloc(0) }, 1, 0).result).toBe('busy');
});

test.each([
  ['/otlp', 250_000],
  ['/insert/opentelemetry', 1_900_000],
  ['/', 900_000],
])('a store at %s gets events of up to %d bytes', (path, bytes) => {
  expect(chooseEventBytes(new URL(path, 'https://logs.example'))).toBe(bytes);
});

test.each(['\ufeffhush \r\n', 'Bearer hush\n', Buffer.from('\ufeffhush\r\n', 'utf16le')])(
  'the token %j is read',
  (text) => {
    expect(readHeaders({ tokenFile: save(text) })).toEqual({ authorization: 'Bearer hush' });
  },
);

test.each([
  'Authorization=Basic%20a+b==,X-Group=a%2Cb',
  ' authorization = Basic a+b== \r\nx-group=a%2Cb\r\n',
  'export OTEL_EXPORTER_OTLP_HEADERS="Authorization=Basic%20a+b==,x-group=a%2Cb"\n',
])('the headers %j are read, and replace the token', (text) => {
  const headers = readHeaders({ headersFile: save(text), tokenFile: save('other', 'token') });
  expect(headers).toEqual({ authorization: 'Basic a+b==', 'x-group': 'a,b' });
});

test('an unusable file is named, but not quoted', () => {
  const authority = createAuthority('ca');
  const certFile = save(authority.issue('a').cert, 'tls.crt');
  for (const [text, read] of [
    ['hush\nhush', (tokenFile: string) => readHeaders({ tokenFile })],
    ['a=hush%0Ab', (headersFile: string) => readHeaders({ headersFile })],
    ['hush', (headersFile: string) => readHeaders({ headersFile })],
    ['hush', (caFile: string) => readTls({ caFile })],
    [authority.issue('b').key, (keyFile: string) => readTls({ certFile, keyFile })],
  ] as const) {
    const path = save(text);
    expect(() => read(path)).toThrow(path);
    expect(() => read(path)).not.toThrow(/hush|PRIVATE/);
  }
});
