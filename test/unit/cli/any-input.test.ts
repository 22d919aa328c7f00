import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { anyCharacter } from '../../support/any-character.ts';
import { cluster, policy, run } from './run.ts';
import { sampleOrFull } from '../../support/sample-size.ts';

const SAFE = /^[^\p{Cc}\p{Cf}\p{Cs}\u2028\u2029]*$/u;
const MANIFESTS = [
  `${policy('p')}---\n${cluster('c', '{auditPolicy: p}')}`,
  'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: None\n  users: ["a", \'b\']\n- level: Metadata\n',
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'List',
    items: [{ kind: 'ClusterAuditPolicy', spec: { policy: {} } }],
  }),
  readFileSync('examples/tests/anonymous.audit-test.yaml', 'utf8').replace('../', 'examples/'),
  JSON.stringify({
    kind: 'Event',
    verb: 'get',
    requestURI: '/api/v1/pods/x?a=b',
    user: { username: 'a', groups: ['b'] },
  }),
];
const SNIPPETS = [
  '\u001b[2J',
  '\u202e',
  '---\n',
  '- ',
  ': ',
  '{',
  ']',
  '"',
  '&a ',
  '*a',
  '!!binary ',
  '<<: ',
  '\t',
  '%',
  '${x}',
];

/** Generates manifests in which a random substring is replaced with other text. */
const damaged = fc
  .tuple(
    fc.constantFrom(...MANIFESTS),
    fc.nat(),
    fc.nat({ max: 12 }),
    fc.oneof(fc.constantFrom(...SNIPPETS), fc.string({ unit: anyCharacter, maxLength: 5 })),
  )
  .map(([text, at, length, put]) => {
    const start = at % text.length;
    return text.slice(0, start) + put + text.slice(start + length);
  });

const COMMANDS = [
  ['validate', '-'],
  ['validate', '-', '-o', 'json'],
  ['lint', '-'],
  ['lint', '-', '-o', 'sarif', '--profile', 'cis'],
  ['render', '-'],
  ['explain', '-f', '-', '--url', '/'],
  ['explain', '-f', '-', '-o', 'json', '--', 'kubectl', 'get', 'pods'],
  ['explain', '-f', 'examples/policies/k0rdent-minimal.yaml', '--event', '-'],
  ['test', '-', '-o', 'junit'],
  ['diff', 'examples/policies/k0rdent-minimal.yaml', '-'],
  ['diff', '-', 'examples/policies/k0rdent-minimal.yaml', '-o', 'json'],
];

describe.each(COMMANDS.map((args) => ({ name: args.join(' '), args })))('$name', ({ args }) => {
  test('the command exits with 0, 1 or 2 on arbitrary input and never prints control characters', async () => {
    const text = fc.oneof(
      { weight: 3, arbitrary: damaged },
      fc.string({ unit: anyCharacter, maxLength: 60 }),
    );
    await fc.assert(
      fc.property(text, async (stdin) => {
        const { code, out, err } = await run(args, { stdin });
        expect([0, 1, 2]).toContain(code);
        expect((out + err).replaceAll(/[\n\t]/g, '')).toMatch(SAFE);
        expect(code !== 0 && out + err === '').toBe(false);
      }),
      { numRuns: sampleOrFull(150, 300) },
    );
  });
});
