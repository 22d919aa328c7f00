import * as fc from 'fast-check';
import { isObject } from '../../../../src/api/json.ts';
import { tryListMembers } from '../../../../src/logs/audit-log/json-members.ts';
import { toGoJson } from '../../../../src/logs/audit-log/json-text.ts';
import { redactLine } from '../../../../src/logs/redaction/redact.ts';
import { buildEvent } from '../../../collectors/large-events.ts';
import { asArray, asRecord, dig } from '../../../support/json.ts';
import { sampleOrFull } from '../../../support/sample-size.ts';

const RUNS = { numRuns: sampleOrFull(500, 20_000) };
const MARK = 'auditpolicy.dev/redacted';

const KEYS = [
  'env',
  'name',
  'value',
  'valueFrom',
  'containers',
  'args',
  'command',
  'annotations',
  'op',
  'path',
];
const PIECES = [
  '/env/',
  '"env":[',
  '"name":"',
  '","value":"',
  '\\',
  '"',
  '{',
  '}',
  ',',
  ':',
  '=',
  ' ',
  ';',
  '&',
  '<',
];
const WORDS = [
  'token=',
  '--password',
  '://a:b@',
  '"message":',
  ',"requestObject":',
  'a',
  '0',
  'é',
  '\0',
  '😀',
];
const texts = fc.string({ unit: fc.constantFrom(...KEYS, ...PIECES, ...WORDS), maxLength: 6 });
const keys = fc.oneof({ arbitrary: fc.constantFrom(...KEYS), weight: 5 }, texts);
const { value: values } = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 5 },
    fc.oneof(texts, fc.integer(), fc.constantFrom(null, true)),
    fc.array(tie('value'), { maxLength: 3 }),
    { arbitrary: fc.dictionary(keys, tie('value'), { maxKeys: 3 }), weight: 3 },
  ),
}));
const paths = fc.array(keys, { maxLength: 4 }).map((parts) => `/${parts.join('/')}`);
const objects = fc.dictionary(keys, values, { maxKeys: 4 });
const patches = fc.array(fc.record({ op: texts, name: texts, path: paths, value: values }), { maxLength: 3 });
const queries = fc.array(fc.tuple(fc.oneof(texts, fc.constantFrom('command', 'token')), texts), {
  maxLength: 4,
});
const events = fc
  .record({
    requestURI: queries.map((pairs) => `/exec?${new URLSearchParams(pairs).toString()}`),
    userAgent: texts,
    impersonatedUser: fc.record({
      username: texts,
      extra: fc.dictionary(keys, fc.array(texts, { maxLength: 2 })),
    }),
    objectRef: fc.record({ resource: fc.constant('pods'), name: texts }),
    responseStatus: fc.record({ message: texts, code: fc.constant(422) }, { requiredKeys: ['code'] }),
    requestObject: fc.oneof(objects, patches),
    responseObject: objects,
  })
  .map((fields) => toGoJson(JSON.parse(buildEvent('a', fields))));

/** Whether `after` is `before` with parts replaced that have no character with which a shell starts a command. */
function isBlankedArgument(before: unknown, after: unknown): boolean {
  const pattern = String(after)
    .split('REDACTED')
    .map(RegExp.escape)
    .join(String.raw`[^\s;|&<>()\x60]+`);
  return typeof before === 'string' && new RegExp(`^${pattern}$`).test(before);
}

/** Lists the paths of the changed values, except those that redaction may change. */
function listWrongChanges(before: unknown, after: unknown, path: string[]): string[] {
  if (JSON.stringify(before) === JSON.stringify(after)) return [];
  if (typeof before !== 'object' || before === null) {
    const isArgument = path.includes('args') || path.includes('command');
    const isRight =
      (path.includes('env') && after === 'REDACTED') || (isArgument && isBlankedArgument(before, after));
    return isRight ? [] : [path.join('/')];
  }
  expect(Object.keys(after as object)).toEqual(Object.keys(before));
  const isOperation = isObject(before) && path.length === 1 && /^\d+$/.test(path[0]!) && 'path' in before;
  return Object.entries(before).flatMap(([key, item]) =>
    listWrongChanges(
      item,
      (after as Record<string, unknown>)[key],
      isOperation && key === 'value' ? String(before.path).split('/') : [...path, key],
    ),
  );
}

const readQuery = (event: unknown) => [
  ...new URLSearchParams(String(dig(event, 'requestURI')).slice('/exec'.length)),
];

test('whatever a request contains, only env, passwords and the error change, and the event says so', async () => {
  let changed = 0;
  await fc.assert(
    fc.property(events, (line) => {
      const text = redactLine(line, false);
      if (text === line) return;
      changed++;
      const [before, after] = [line, text].map((each) => asRecord(JSON.parse(each), 'event')) as [
        Record<string, unknown>,
        Record<string, unknown>,
      ];
      const hasFailed = dig(before, 'responseStatus', 'message') !== undefined;
      for (const body of hasFailed ? ['requestObject'] : ['requestObject', 'responseObject'])
        expect(listWrongChanges(before[body], after[body], [])).toEqual([]);
      const wrong = readQuery(before).filter(([name, value], index) => {
        const [newName, newValue] = readQuery(after)[index]!;
        return newName !== name || !(/(?:token|password)$/.test(name) || isBlankedArgument(value, newValue));
      });
      expect(wrong).toEqual([]);
      const { requestObject, requestURI, responseObject } = after;
      expect(after).toEqual({
        ...before,
        ...{ requestObject, requestURI, responseObject },
        responseStatus: { code: 422 },
        annotations: { ...(before.annotations as object), [MARK]: 'true' },
      });
    }),
    RUNS,
  );
  expect(changed).toBeGreaterThan(RUNS.numRuns / 2);
});

test('no value of env survives, whatever surrounds it, and wherever the line is torn', async () => {
  await fc.assert(
    fc.property(events, objects, fc.nat(), (line, rest, length) => {
      const requestObject = { ...rest, spec: { containers: [{ env: [{ name: 'A', value: 'HUSH' }] }] } };
      const text = toGoJson({ ...(JSON.parse(line) as object), requestObject });
      for (const each of [text, text.slice(0, length % text.length)])
        expect(redactLine(each, false)).not.toContain('HUSH');
    }),
    RUNS,
  );
});

test('the members of any JSON are those that JSON.parse finds, and a torn text has none', async () => {
  await fc.assert(
    fc.property(fc.array(fc.jsonValue()), fc.constantFrom(0, 2), fc.nat(), (list, spaces, length) => {
      const text = JSON.stringify(list, undefined, spaces);
      const items = tryListMembers(text)?.map(([, json]): unknown => JSON.parse(json));
      expect(items).toEqual(asArray(JSON.parse(text), 'list'));
      expect(tryListMembers(text.slice(0, length % text.length))).toBeUndefined();
    }),
  );
});
