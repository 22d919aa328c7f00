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
const REFUSED = folder.write('refused.yaml', `${HEAD}rules: [{level: Loud}]\n`);
const PLAIN = joinLines(LINES);
const [LINE = ''] = LINES;

/** Runs `filter` with its output in a pipe, and returns the bytes that it writes. */
async function filter(args: readonly string[], options: RunOptions = {}) {
  const data: Uint8Array[] = [];
  const ended = await run(['filter', ...args], { ...options, onData: (some) => data.push(some) });
  return { ...ended, data: Buffer.concat(data) };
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
  test('is standard input, files and folders, also compressed, and keeps its bytes', async () => {
    folder.write('logs/a/audit-1.log.gz', gzipSync(joinLines(LINES.slice(0, 3))));
    folder.write('logs/audit.log', joinLines(LINES.slice(3)));
    const expected = { code: 0, err: '', out: '', data: Buffer.from(PLAIN) };
    expect(await filter([join(folder.path, 'logs')])).toEqual(expected);
    expect(await filter([], { stdin: PLAIN })).toEqual(expected);
    expect(await filter(['-'], { stdin: PLAIN.trimEnd() })).toEqual(expected);
  });

  test('may overlap: each event is printed once', async () => {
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

  test('can be spelled otherwise: a line that is an event keeps its bytes, and large numbers', async () => {
    const text = toJsonLines([event({ level: 'Request', requestObject: { a: 0 }, userAgent: 'a & b' })])
      .replace('"a":0', '"a": 9007199254740993')
      .replaceAll('":"', '": "');
    expect((await filter([], { stdin: text })).data.toString()).toBe(text);
    expect((await filter(['-f', METADATA], { stdin: text })).data.toString()).toContain('a \\u0026 b');
  });

  test.each<[string, string[], string]>([
    [
      'a log beside --for',
      ['-f', METADATA, '--for', 'otel', 'a.log'],
      '--for needs a policy (-f), and takes no log.',
    ],
    ['--for alone', ['--for', 'vector'], '--for needs a policy (-f), and takes no log.'],
    ['an unknown collector', ['-f', METADATA, '--for', 'x'], 'Allowed choices are otel, vector'],
    [
      'two policies',
      ['-f', METADATA, '-f', METADATA.replace('metadata', 'some'), 'a.log'],
      'filter takes one policy.',
    ],
    ['one input for two', ['-f', '-'], 'standard input can be a policy or a log, not both.'],
    ['a missing log', ['missing.log'], 'missing.log: no such file or folder.'],
    ['no event', [], 'standard input: no audit event found. It has 1 line of other programs.'],
  ])('%s is an error of usage', async (_, args, message) => {
    folder.write('some.yaml', `${HEAD}rules: [{level: Metadata}]\n`);
    const { code, data, err } = await filter(args, { stdin: 'hello\n' });
    expect({ code, size: data.length }).toEqual({ code: 2, size: 0 });
    expect(err).toContain(message);
  });

  test('on a terminal, no log is an error, and its text does no harm', async () => {
    const { err } = await run(['filter'], { isInteractive: true });
    expect(err).toContain('no audit log given');
    const { out } = await run(['filter'], { stdin: toJsonLines([event({ userAgent: '\u202e\u009b2J' })]) });
    expect(out).toContain('"userAgent":"\\u202e\\u009b2J"');
  });

  test('a refused policy prints nothing', async () => {
    const { code, data, err } = await filter(['-f', REFUSED], { stdin: PLAIN });
    expect({ code, size: data.length }).toEqual({ code: 1, size: 0 });
    expect(err).toContain(`${REFUSED}:3`);
  });
});

describe('lines', () => {
  test('without an event are counted', async () => {
    const { code, data, err } = await filter([], { stdin: `I1124 hello\n${LINE}\n{"a":1}\n` });
    expect({ code, text: data.toString() }).toEqual({ code: 0, text: `${LINE}\n` });
    expect(err).toBe('2 lines without an audit event skipped.\n');
  });

  test.each([
    ['within a character', Buffer.from(LINES[2]!).subarray(0, LINES[2]!.indexOf('ë') + 1)],
    ['at its beginning', Buffer.from(LINE.slice(LINE.indexOf('"verb"')))],
    ['in a record', Buffer.from(JSON.stringify({ log: `${LINE.slice(0, 300)}\n`, stream: 'stdout' }))],
  ])('with an event that is cut off %s pass unchanged, whatever the policy', async (_, cut) => {
    const none = folder.write('none.yaml', `${HEAD}rules: [{level: None}]\n`);
    const stdin = Buffer.concat([Buffer.from(`${LINE}\n`), cut, Buffer.from(`\n${LINES[1]!}\n`)]);
    const { code, data, err } = await filter(['-f', none], { stdin });
    expect({ code, data }).toEqual({ code: 1, data: Buffer.concat([cut, Buffer.from('\n')]) });
    expect(err).toBe(
      '1 audit event could not be read. Cut-off events pass unchanged. The first: standard input:2: the audit event is damaged or cut off.\n',
    );
  });

  test('with whole and cut-off events give each once', async () => {
    const list = `{"kind":"EventList","apiVersion":"audit.k8s.io/v1","metadata":{},"items":[${LINE},`;
    const cut = LINES[1]!.slice(0, 400);
    const { data } = await filter([], { stdin: `${list}${cut}\n${cut}${LINES[2]!}\n` });
    expect(data.toString().split('\n').sort()).toEqual(['', LINE, LINES[2], cut, cut].sort());
  });
});

describe('a policy', () => {
  const BODIES = { requestObject: { a: 1 }, responseObject: { b: 2 } };
  const FULL = event({ level: 'RequestResponse', verb: 'update', ...BODIES });
  const PATCH = 'patch.webhook.admission.k8s.io/round_0_index_0';

  test.each<[string, Json, string[], Json | undefined]>([
    ['drops', FULL, ['rules: [{level: None}]'], undefined],
    ['drops what no rule matches', FULL, ['rules: [{level: Request, verbs: [get]}]'], undefined],
    ['drops a stage', FULL, ['omitStages: [ResponseComplete]', 'rules: [{level: Request}]'], undefined],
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
      'drops what only a user could match if the name is empty',
      event({ user: { username: '', groups: ['dev'] } }),
      ['rules: [{level: Metadata, userGroups: [dev]}]'],
      undefined,
    ],
  ])('%s', async (_, before, rules, change) => {
    expect(await filterEvents([before], ...rules)).toEqual(
      change === undefined ? [] : [{ ...before, ...change }],
    );
  });

  test('removes managed fields, except from a patch as it was sent', async () => {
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

  test('that wants more than was recorded is told so, once', async () => {
    const bodies = folder.write('bodies.yaml', `${HEAD}rules:\n- level: Request\n`);
    const stdin = toJsonLines([event(), event({ verb: 'create' }), event({ verb: 'update' })]);
    const { code, err } = await filter(['-f', bodies], { stdin });
    expect({ code, err }).toEqual({
      code: 0,
      err: `The recording policy omits bodies that rule 1 of ${bodies} wants, such as those of create configmaps.\n`,
    });
    expect((await filter(['-f', METADATA], { stdin })).err).toBe('');
  });

  test.each(globSync('examples/policies/*.yaml'))('%s leaves what simulate counts', async (policy) => {
    const log = folder.write('corpus.log', PLAIN);
    const { data } = await filter(['-f', policy, log]);
    const { out } = await run(['simulate', '-f', policy, '-o', 'json', log]);
    const { written } = (JSON.parse(out) as Simulation).policies[0]!;
    expect({ events: data.toString().split('\n').length - 1, bytes: data.length }).toEqual(written);
  });

  test('is printed for a collector', async () => {
    for (const collector of ['otel', 'vector'])
      expect(await filter(['-f', METADATA, '--for', collector])).toMatchObject({ code: 0, err: '' });
  });
});

describe('in a pipe', () => {
  const PROGRAM = [resolve('bin/audit-policy-operator.mjs'), 'filter'];

  test('an event comes out before the next one is written', async () => {
    const program = spawn(process.execPath, PROGRAM, { stdio: ['pipe', 'pipe', 'inherit'] });
    for (const line of LINES.slice(0, 4)) {
      program.stdin.write(`${line}\n`);
      const [data] = (await once(program.stdout, 'data')) as [Buffer];
      expect(data.toString()).toBe(`${line}\n`);
    }
    program.stdin.end();
    expect(await once(program, 'exit')).toEqual([0, null]);
  });

  test('a reader that has seen enough ends it without a word, though the log goes on', () => {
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
  '%s reads an event with spaces before every line',
  async (...args) => {
    const { code, out } = await run([...args, 'test/corpus/logs/requests/indented-event.txt']);
    expect(code).toBe(0);
    expect(out).toContain('ida@shop.example');
  },
);
