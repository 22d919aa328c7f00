import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { event, toJsonLines } from '../logs/simulate/events.ts';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const HEAD = 'apiVersion: audit.k8s.io/v1\nkind: Policy\n';
const FULL = folder.write('full.yaml', `${HEAD}rules: [{level: RequestResponse}]\n`);
const BARE = folder.write(
  'bare.yaml',
  `${HEAD}omitManagedFields: true\nrules: [{level: None, verbs: [get]}, {level: Request}]\n`,
);

const GOOD = folder.write('good.log', toJsonLines([event(), event()]));

const TOKEN = 'tok3n-f00d';
const sensitive = {
  token: TOKEN,
  nested: [{ [TOKEN]: TOKEN }],
  metadata: { name: TOKEN, managedFields: [{ manager: TOKEN }] },
};
const BODY_EVENT = event({
  level: 'RequestResponse',
  verb: 'create',
  requestObject: sensitive,
  responseObject: { kind: 'List', items: [sensitive] },
  annotations: { 'patch.webhook.admission.k8s.io/round_0_index_0': TOKEN, other: TOKEN },
  responseStatus: { code: 200, message: TOKEN, reason: TOKEN },
  userAgent: TOKEN,
  sourceIPs: [TOKEN],
  impersonatedUser: { username: 'root', extra: { token: [TOKEN] } },
  user: { username: 'jane', uid: TOKEN, extra: { token: [TOKEN] } },
  requestURI: `/api/v1/namespaces/day/secrets/web?token=${TOKEN}`,
  more: TOKEN,
});
const WHOLE = JSON.stringify(BODY_EVENT);
const cutAfter = (needle: string) => WHOLE.slice(0, WHOLE.indexOf(needle) + needle.length);

/** Log lines that contain the token. Each is read between two valid events. */
const LINES: Record<string, string> = {
  'in every event field that is not displayed': WHOLE,
  'in a line that ends within a body': cutAfter(`"requestObject":{"token":"${TOKEN}`),
  'in a line that ends within an annotation': cutAfter(`index_0":"${TOKEN}`),
  'in a line that begins within a body': WHOLE.slice(WHOLE.indexOf(TOKEN)),
  'in a line with a stray quote': WHOLE.replace(TOKEN, `a"${TOKEN}`),
  'in an invalid JSON escape': WHOLE.replace('"jane"', `"\\q${TOKEN}"`),
  'in a malformed user': WHOLE.replace('"jane"', TOKEN),
  'in a malformed objectRef': WHOLE.replace('"configmaps"', `{${TOKEN}}`),
  'in malformed metadata': WHOLE.replace(
    '"requestReceivedTimestamp":',
    `"metadata":{"a":${TOKEN}},"x":`,
  ).replace('"stageTimestamp":', '"y":'),
  'in a timestamp': WHOLE.replaceAll('2026-01-01T00:00:00.000000Z', TOKEN),
  'as the whole line': TOKEN,
  'in unrelated JSON': JSON.stringify({ token: TOKEN, items: { token: TOKEN } }),
  'in an unrelated JSON array': JSON.stringify([TOKEN, { token: TOKEN }]),
};

const encodings: [string, (text: string) => Uint8Array][] = [
  ['plain', (text) => Buffer.from(text)],
  ['multi-line array', (text) => Buffer.from(`[\n${text.trimEnd().split('\n').join(',\n')}\n]`)],
  ['gzip', (text) => gzipSync(text)],
  ['truncated gzip', (text) => gzipSync(text).subarray(0, -10)],
  ['gzip with trailing data', (text) => Buffer.concat([gzipSync(text), Buffer.from(TOKEN)])],
  ['truncated zstd', (text) => zstdCompressSync(text).subarray(0, -10)],
];

test.each(
  Object.entries(LINES).flatMap(([where, line]) =>
    encodings.map(([how, encode]) => [where, how, line, encode] as const),
  ),
)('simulate never prints a token that appears %s (%s)', async (_, __, line, encode) => {
  expect(line).toContain(TOKEN);
  const log = folder.write(
    'audit.log',
    encode(`${toJsonLines([event()])}${line}\n${toJsonLines([event()])}`),
  );
  for (const output of ['text', 'json']) {
    const report = join(folder.path, 'report.html');
    const { code, out, err } = await run(
      [
        'simulate',
        '-f',
        FULL,
        '-f',
        BARE,
        '--recorded-with',
        BARE,
        '-o',
        output,
        '--report',
        report,
        GOOD,
        log,
      ],
      { env: { AUDIT_POLICY_LOG_LEVEL: 'debug' } },
    );
    expect(code).toBeLessThanOrEqual(1);
    expect(out + err).not.toContain(TOKEN);
    expect(readFileSync(report, 'utf8')).not.toContain(TOKEN);
  }
});

test.each(Object.entries(LINES).filter(([, line]) => line !== WHOLE))(
  "simulate's error message does not reveal a token that appears %s, even if the log has only one line",
  async (_, line) => {
    const { out, err } = await run(['simulate', '-f', FULL, folder.write('audit.log', line)], {
      env: { AUDIT_POLICY_LOG_LEVEL: 'debug' },
    });
    expect(out + err).not.toContain(TOKEN);
  },
);
