import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { globSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Simulation } from '../../../src/logs/simulate/model/result.ts';
import { LINES } from '../../corpus/logs/events.ts';
import { joinLines } from '../../corpus/logs/text.ts';
import { event, toJsonLines, type Json } from '../logs/simulate/events.ts';
import { run, TestFolder, type RunOptions } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const HEAD = 'apiVersion: audit.k8s.io/v1\nkind: Policy\n';
const METADATA = folder.write('metadata.yaml', `${HEAD}rules: [{level: Metadata}]\n`);
const INVALID = folder.write('refused.yaml', `${HEAD}rules: [{level: Loud}]\n`);
const PLAIN = joinLines(LINES);
const [LINE = ''] = LINES;

/** Runs `filter` with its output piped, and returns the bytes written. */
async function filter(args: readonly string[], options: RunOptions = {}) {
  const data: Uint8Array[] = [];
  const result = await run(['filter', ...args], { ...options, onData: (some) => data.push(some) });
  return { ...result, data: Buffer.concat(data) };
}

/** Returns the events that `filter` keeps for a policy with these rules. */
async function filterEvents(events: readonly Json[], ...rules: string[]): Promise<unknown[]> {
  const policy = folder.write('some.yaml', `${HEAD}${rules.join('\n')}\n`);
  const { data } = await filter(['-f', policy], { stdin: toJsonLines(events) });
  return data
    .toString()
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line) as unknown);
}

describe('input', () => {
  test('filter reads standard input, folders and compressed files without changing the events', async () => {
    folder.write('logs/a/audit-1.log.gz', gzipSync(joinLines(LINES.slice(0, 3))));
    folder.write('logs/audit.log', joinLines(LINES.slice(3)));
    const expected = { code: 0, err: '', out: '', data: Buffer.from(PLAIN) };
    expect(await filter([join(folder.path, 'logs')])).toEqual(expected);
    expect(await filter([], { stdin: PLAIN })).toEqual(expected);
    expect(await filter(['-'], { stdin: PLAIN.trimEnd() })).toEqual(expected);
  });

  test('filter prints each event once when logs overlap', async () => {
    const files = [LINES.slice(0, 3), LINES.slice(1)].map((lines, i) =>
      folder.write(`overlap/${i}.log`, joinLines(lines)),
    );
    expect(await filter(files)).toEqual({
      code: 0,
      err: '2 repeated events skipped.\n',
      out: '',
      data: Buffer.from(PLAIN),
    });
  });

  test('filter preserves formatting and large numbers in the events that it does not modify', async () => {
    const text = toJsonLines([event({ level: 'Request', requestObject: { a: 0 }, userAgent: 'a & b' })])
      .replace('"a":0', '"a": 9007199254740993')
      .replaceAll('":"', '": "');
    expect((await filter([], { stdin: text })).data.toString()).toBe(text);
    expect((await filter(['-f', METADATA], { stdin: text })).data.toString()).toContain('a \\u0026 b');
  });

  test.each<[string, string[], string]>([
    [
      'a log combined with --for',
      ['-f', METADATA, '--for', 'otel', 'a.log'],
      '--for needs a policy (-f), and takes no log.',
    ],
    ['--for without a policy', ['--for', 'vector'], '--for needs a policy (-f), and takes no log.'],
    ['an unknown collector', ['-f', METADATA, '--for', 'x'], 'Allowed choices are otel, vector'],
    [
      'two policies',
      ['-f', METADATA, '-f', METADATA.replace('metadata', 'some'), 'a.log'],
      'filter takes one policy.',
    ],
    [
      'reading both policy and log from stdin',
      ['-f', '-'],
      'standard input can be a policy or a log, not both.',
    ],
    ['a missing log', ['missing.log'], 'missing.log: no such file or folder.'],
    ['a log without events', [], 'standard input: no audit event found. It has 1 line from other programs.'],
  ])('filter reports a usage error for %s', async (_, args, message) => {
    folder.write('some.yaml', `${HEAD}rules: [{level: Metadata}]\n`);
    const { code, data, err } = await filter(args, { stdin: 'hello\n' });
    expect({ code, size: data.length }).toEqual({ code: 2, size: 0 });
    expect(err).toContain(message);
  });

  test('when run in a terminal, filter requires a log file argument and escapes control characters', async () => {
    const { err } = await run(['filter'], { isInteractive: true });
    expect(err).toContain('no audit log given');
    const { out } = await run(['filter'], { stdin: toJsonLines([event({ userAgent: '\u202e\u009b2J' })]) });
    expect(out).toContain('"userAgent":"\\u202e\\u009b2J"');
  });

  test('filter does not print any events if the policy is invalid', async () => {
    const { code, data, err } = await filter(['-f', INVALID], { stdin: PLAIN });
    expect({ code, size: data.length }).toEqual({ code: 1, size: 0 });
    expect(err).toContain(`${INVALID}:3`);
  });
});

describe('unreadable lines', () => {
  test('filter counts the lines that do not contain an event', async () => {
    const { code, data, err } = await filter([], { stdin: `I1124 hello\n${LINE}\n{"a":1}\n` });
    expect({ code, text: data.toString() }).toEqual({ code: 0, text: `${LINE}\n` });
    expect(err).toBe('2 lines without an audit event skipped.\n');
  });

  test.each([
    ['within a character', Buffer.from(LINES[2]!).subarray(0, LINES[2]!.indexOf('ë') + 1)],
    ['at its beginning', Buffer.from(LINE.slice(LINE.indexOf('"verb"')))],
    ['in a record', Buffer.from(JSON.stringify({ log: `${LINE.slice(0, 300)}\n`, stream: 'stdout' }))],
  ])('filter passes through an event that is truncated %s, but not through a policy', async (_, cut) => {
    const none = folder.write('none.yaml', `${HEAD}rules: [{level: None}]\n`);
    const stdin = Buffer.concat([Buffer.from(`${LINE}\n`), cut, Buffer.from(`\n${LINES[1]!}\n`)]);
    expect(await filter(['-f', none], { stdin })).toMatchObject({ code: 1, data: Buffer.alloc(0) });
    const { code, data, err } = await filter([], { stdin });
    expect({ code, data }).toEqual({ code: 1, data: stdin });
    expect(err).toBe(
      '1 audit event could not be read. Truncated events pass unchanged. The first: standard input:2: the audit event is damaged or cut off.\n',
    );
  });

  test('filter prints each event once when a line contains both complete and truncated events', async () => {
    const list = `{"kind":"EventList","apiVersion":"audit.k8s.io/v1","metadata":{},"items":[${LINE},`;
    const cut = LINES[1]!.slice(0, 400);
    const { data } = await filter([], { stdin: `${list}${cut}\n${cut}${LINES[2]!}\n` });
    expect(data.toString().split('\n').sort()).toEqual(['', LINE, LINES[2], cut, cut].sort());
  });
});

describe('filtering by policy', () => {
  const BODIES = { requestObject: { a: 1 }, responseObject: { b: 2 } };
  const FULL = event({ level: 'RequestResponse', verb: 'update', ...BODIES });
  const PATCH = 'patch.webhook.admission.k8s.io/round_0_index_0';

  test.each<[string, Json, string[], Json | undefined]>([
    ['drops events at level None', FULL, ['rules: [{level: None}]'], undefined],
    ['drops events that match no rule', FULL, ['rules: [{level: Request, verbs: [get]}]'], undefined],
    [
      'drops omitted stages',
      FULL,
      ['omitStages: [ResponseComplete]', 'rules: [{level: Request}]'],
      undefined,
    ],
    [
      'removes the response',
      FULL,
      ['rules: [{level: Request}]'],
      { level: 'Request', responseObject: undefined },
    ],
    [
      'removes bodies and patches',
      { ...FULL, annotations: { a: '1', [PATCH]: '{}' } },
      ['rules: [{level: Metadata}]'],
      { level: 'Metadata', requestObject: undefined, responseObject: undefined, annotations: { a: '1' } },
    ],
    [
      'removes annotations that become empty',
      { ...FULL, annotations: { [PATCH]: '{}' } },
      ['rules: [{level: Metadata}]'],
      { level: 'Metadata', requestObject: undefined, responseObject: undefined, annotations: undefined },
    ],
    [
      'keeps empty fields',
      { ...FULL, verb: '', userAgent: '' },
      ['rules: [{level: Request}]'],
      { level: 'Request', responseObject: undefined },
    ],
    ['never raises the level', event(), ['rules: [{level: RequestResponse}]'], {}],
    [
      'ignores group rules if the user name is empty',
      event({ user: { username: '', groups: ['dev'] } }),
      ['rules: [{level: Metadata, userGroups: [dev]}]'],
      undefined,
    ],
  ])('filter with a policy file %s', async (_, before, rules, change) => {
    expect(await filterEvents([before], ...rules)).toEqual(
      change === undefined ? [] : [{ ...before, ...change }],
    );
  });

  test('filter removes managedFields from bodies, except for the request body of a patch', async () => {
    const object = { metadata: { managedFields: [{ manager: 'a' }], name: 'b' } };
    const [update, patch] = ['update', 'patch'].map((verb) => ({
      ...FULL,
      verb,
      requestObject: object,
      responseObject: object,
    }));
    const bare = { metadata: { name: 'b' } };
    const rules = ['omitManagedFields: true', 'rules: [{level: RequestResponse}]'];
    expect(await filterEvents([update!, patch!], ...rules)).toEqual([
      { ...update, requestObject: bare, responseObject: bare },
      { ...patch, responseObject: bare },
    ]);
  });

  test('filter warns once if the policy needs bodies that the log does not contain', async () => {
    const bodies = folder.write('bodies.yaml', `${HEAD}rules:\n- level: Request\n`);
    const stdin = toJsonLines([event(), event({ verb: 'create' }), event({ verb: 'update' })]);
    const { code, err } = await filter(['-f', bodies], { stdin });
    expect({ code, err }).toEqual({
      code: 0,
      err: `The recording policy omits bodies that rule 1 of ${bodies} records, such as those of create configmaps.\n`,
    });
    expect((await filter(['-f', METADATA], { stdin })).err).toBe('');
  });

  test.each(globSync('examples/policies/*.yaml'))(
    'filter and simulate agree on the size of the log that the policy %s produces',
    async (policy) => {
      const log = folder.write('corpus.log', PLAIN);
      const { data } = await filter(['-f', policy, log]);
      const { out } = await run(['simulate', '-f', policy, '-o', 'json', log]);
      const { written } = (JSON.parse(out) as Simulation).policies[0]!;
      expect({ events: data.toString().split('\n').length - 1, bytes: data.length }).toEqual(written);
    },
  );

  test('filter --for prints the configuration for a log collector', async () => {
    for (const collector of ['otel', 'vector'])
      expect(await filter(['-f', METADATA, '--for', collector])).toMatchObject({ code: 0, err: '' });
  });
});

describe('in a pipe', () => {
  const PROGRAM = [resolve('bin/audit-policy-operator.mjs'), 'filter'];

  test('filter prints each event without waiting for the next one', async () => {
    const program = spawn(process.execPath, PROGRAM, { stdio: ['pipe', 'pipe', 'inherit'] });
    for (const line of LINES.slice(0, 4)) {
      program.stdin.write(`${line}\n`);
      const [data] = (await once(program.stdout, 'data')) as [Buffer];
      expect(data.toString()).toBe(`${line}\n`);
    }
    program.stdin.end();
    expect(await once(program, 'exit')).toEqual([0, null]);
  });

  test('filter exits silently when the downstream pipe closes', () => {
    const endless = String.raw`yes "$LINE" | awk 'NR > 1 { sub(/"auditID":"/, "&" NR) } 1'`;
    const { stdout, stderr } = spawnSync(
      'bash',
      ['-c', `${endless} | "$@" | head -n 1; echo "\${PIPESTATUS[2]}"`, '-', process.execPath, ...PROGRAM],
      { encoding: 'utf8', env: { ...process.env, LINE } },
    );
    expect({ stdout, stderr }).toEqual({ stdout: `${LINE}\n0\n`, stderr: '' });
  });
});

test.each([['simulate'], ['filter'], ['explain', '-f', 'examples/recording/metadata.yaml', '--event']])(
  '%s reads an event whose lines are all indented',
  async (...args) => {
    const { code, out } = await run([...args, 'test/corpus/logs/requests/indented-event.txt']);
    expect(code).toBe(0);
    expect(out).toContain('ida@shop.example');
  },
);
