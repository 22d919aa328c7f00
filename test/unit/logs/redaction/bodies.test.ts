import { blankBody } from '../../../../src/logs/redaction/bodies.ts';

const ENV = '/spec/containers/0/env';
const pod = (container: object) => ({ spec: { containers: [{ name: 'web', ...container }] } });
const add = (path: string, value: unknown) => ({ op: 'add', path, value });
const VARIABLE = { name: 'A', value: 'HUSH' };
const COPY = JSON.stringify(pod({ env: [VARIABLE] }));

test.each<[string, unknown]>([
  ['a list', pod({ env: [VARIABLE, { name: 'B', valueFrom: { secretKeyRef: { name: 'db', key: 'k' } } }] })],
  ['the short form', pod({ env: [{ DB_PASSWORD: 'HUSH' }, 'HUSH', { name: 'A', valueFrom: 'HUSH' }] })],
  ['a map', pod({ env: { A: 'HUSH', B: ['HUSH'] } })],
  ['a text', pod({ env: 'HUSH' })],
  ['a custom resource', { spec: { steps: [{ env: [VARIABLE], args: ['--token', 'HUSH'] }] } }],
  ['a probe', pod({ livenessProbe: { exec: { command: ['check', '--password=HUSH'] } } })],
  ['a copy', { items: [{ metadata: { annotations: { applied: `${COPY}\n` } } }] }],
  [
    'a recorded command',
    { metadata: { annotations: { 'kubernetes.io/change-cause': 'kubectl set image --token=HUSH' } } },
  ],
  ['a patch of a copy', [add('/metadata/annotations/a~1b', COPY)]],
  ['patches of a value', ['/0/value', '/-1/value', '/PASSWORD'].map((end) => add(ENV + end, 'HUSH'))],
  ['patches of a variable', [add(`${ENV}/-`, VARIABLE), add(ENV, [VARIABLE]), add(`${ENV}/0/name`, 'A')]],
  ['a patch of an argument', [add('/spec/containers/0/args/-', '--token=HUSH')]],
  [
    'a patch that reorders env',
    [add(`${ENV}/-`, VARIABLE), { op: 'move', from: `${ENV}/1`, path: `${ENV}/0` }],
  ],
])('%s loses only its values', (_, body) => {
  const json = JSON.stringify(body);
  expect(blankBody(json)).toBe(json.replaceAll('HUSH', 'REDACTED'));
});

test.each<[string, unknown]>([
  [
    'empty and deleted values',
    pod({
      env: [
        { name: 'A', value: '' },
        { name: 'B', value: null },
      ],
    }),
  ],
  ['a label', { metadata: { labels: { env: 'production' } } }],
  ['a patch of a label', [add('/metadata/labels/env', 'production')]],
  ['other names and values', { ...pod({ env: [] }), sysctls: [VARIABLE] }],
  ['a schema', { openAPIV3Schema: { properties: { env: { type: 'array' } } } }],
  ['a patch with an extra member', [{ ...add('/subjects/0/name', 'eve'), name: '/env/' }]],
  ['an imitation of a patch', { sysctls: [{ name: 'a', ...add(`${ENV}/0/value`, '1') }] }],
  [
    'a value that is moved out of env',
    [add('/env', [VARIABLE]), { op: 'move', from: '/env/0/value', path: '/subjects/0/name' }],
  ],
  [
    'a value whose parent is moved first',
    [
      add('/a', { env: { u: 'eve' } }),
      { op: 'move', from: '/a', path: '/annotations' },
      { op: 'move', from: '/annotations/env/u', path: '/subjects/0/name' },
    ],
  ],
  ['a script that looks like a copy', pod({ args: [COPY] })],
])('%s: nothing changes', (_, body) => {
  expect(blankBody(JSON.stringify(body))).toBe(JSON.stringify(body));
});

test('the last of two paths counts, however it is escaped', () => {
  const patch = (first: string, last: string) => `[{"path":"${first}","\\u0070ath":"${last}","value":"eve"}]`;
  expect(blankBody(patch(`${ENV}/0/value`, '/subjects/0/name'))).toContain('eve');
  expect(blankBody(patch('/subjects/0/name', `${ENV}/0/value`))).not.toContain('eve');
});

test('large numbers, repeated keys and deep values keep their bytes', () => {
  const rest = `"2":1e999,"1":9007199254740993,"a":1,"a":"\\u00e9","deep":${'['.repeat(9000)}${']'.repeat(9000)}`;
  expect(blankBody(`{${rest},"env":[{"value":7}]}`)).toBe(`{${rest},"env":[{"value":"REDACTED"}]}`);
});
