import { readPolicySpec } from '../../../src/policy/content.ts';

/** Returns deeply nested JSON. If a CRD preserves unknown fields, the API server can pass on arbitrary JSON from a client. */
const deep = (depth: number, open: string, close: string) => `${open.repeat(depth)}1${close.repeat(depth)}`;
const rule = (json: string) => `{"policy":{"rules":[${json}]}}`;

const ROWS: [string, string, string, string][] = [
  ['deeply nested lists', rule(deep(5_000, '[', ']')), 'WrongType', 'rules[0]'],
  [
    'deeply nested objects',
    rule(`{"level":"None","x":${deep(5_000, '{"a":', '}')}}`),
    'UnknownField',
    'rules[0].x',
  ],
  ['__proto__', rule('{"level":"None","__proto__":{"users":["a"]}}'), 'UnknownField', 'rules[0].__proto__'],
  ['__proto__ alone', rule('{"__proto__":{"level":"None"}}'), 'UnknownField', 'rules[0].__proto__'],
  [
    'constructor',
    '{"policy":{"constructor":{"rules":[]},"rules":[{"level":"None"}]}}',
    'UnknownField',
    'constructor',
  ],
  ['toString as a level', rule('{"level":"toString"}'), 'InvalidValue', 'rules[0].level'],
  [
    'hasOwnProperty as a field',
    rule('{"level":"None","hasOwnProperty":[]}'),
    'UnknownField',
    'rules[0].hasOwnProperty',
  ],
  [
    'a fake length property',
    rule('{"level":"None","users":{"length":1000000000}}'),
    'WrongType',
    'rules[0].users',
  ],
];

/** Wraps a value so that `onRead` is called on every property access. */
function countReads<T>(value: T, onRead: () => void): T {
  if (typeof value !== 'object' || value === null) return value;
  return new Proxy(value, {
    get(target, key) {
      onRead();
      return countReads<unknown>(Reflect.get(target, key), onRead);
    },
  });
}

test.each(ROWS)(
  'an object with %s is rejected early, and the error has the correct path',
  (_, json, code, path) => {
    let reads = 0;
    const { accepted, problems } = readPolicySpec(countReads<unknown>(JSON.parse(json), () => (reads += 1)));
    expect(reads).toBeGreaterThan(0);
    expect(reads).toBeLessThan(100);
    expect(accepted).toBeUndefined();
    expect(
      problems.map((problem) => [problem.code, problem.path.replace(/^spec\.policy\./, '')]),
    ).toContainEqual([code, path]);
    expect({}).not.toHaveProperty('users');
    expect({}).not.toHaveProperty('level');
  },
);
