import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { admit, readOffer } from '../operator/webhook/enforcement.ts';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const LEAK = '{level: Request, resources: [{resources: [secrets]}]}';
const manifest = (rule: string, accepted = '') => `apiVersion: k0rdent.mirantis.com/v1beta1
kind: ClusterAuditPolicy
metadata:
  name: p
  annotations: {auditpolicy.dev/accepted-gaps: "${accepted}"}
spec:
  policy:
    rules:
      - ${rule}
      - level: Metadata
`;
const lint = (stdin: string, ...args: string[]) => run(['lint', '-', ...args], { stdin });
const predict = (stdin: string, ...args: string[]) => lint(stdin, '--fail-on', 'denial', ...args);
const accept = async (rule: string) => manifest(rule, readOffer((await predict(manifest(rule))).err));

test('lint prints the annotation of the webhook, and a comment changes nothing', async () => {
  const { code, err } = await predict(manifest(`${LEAK} # lint-ignore: AP021 on purpose`));
  expect(code).toBe(1);
  expect(err).toContain('denied: rule 1 (line 9) writes the content of secrets to the log');
  expect(err).toContain('to accept rule 1: ');
  expect(readOffer(err)).toBe(readOffer(admit({ rules: [parse(LEAK), { level: 'Metadata' }] }).message));
});

test('the annotation suppresses the finding and its fix, until the gap grows', async () => {
  const accepted = await accept(LEAK);
  expect(await predict(accepted)).toMatchObject({ code: 0, err: '' });
  expect((await lint(accepted)).out).toMatch(/0 errors, .*1 ignored\n$/);
  expect((await lint(accepted, '--fix')).out).toContain('level: Request,');
  expect((await lint(accepted.replace('Request', 'RequestResponse'))).code).toBe(1);
});

test('the annotation does not override a minimum', async () => {
  const accepted = await accept('{level: None, resources: [{resources: [pods/exec]}]}');
  expect((await predict(accepted)).code).toBe(0);
  expect((await predict(accepted, '--minimum', 'examples/minimum.yaml')).err).toContain(
    'less than the minimum',
  );
});

test('of the examples, only the refused ones and those that cannot have an annotation are denied', async () => {
  const { err } = await run(['lint', 'examples', '--fail-on', 'denial']);
  expect(err.match(/^examples\/(?!refused)[^:]+/gm)).toEqual(
    ['minimum', 'recording/bodies', 'reordered/after', 'reordered/before'].map(
      (name) => `examples/${name}.yaml`,
    ),
  );
  const bodies = readFileSync('examples/recording/bodies.yaml', 'utf8');
  expect(readOffer(bodies)).toBe(readOffer((await predict(bodies)).err));
});

test.each([
  'test/corpus/logs/many-kinds/audit.log.gz',
  'test/corpus/logs/many-kinds/more-kinds.log.gz',
  'test/corpus/logs/recorded/kubeadm-baseline.log.gz',
])('what simulate --suggest proposes for %s is admitted', async (log) => {
  const whole = (await run(['simulate', '--suggest', log])).out;
  expect(await predict(whole)).toMatchObject({ code: 0, err: '' });
  const current = folder.write(
    'all.yaml',
    'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: Metadata\n',
  );
  const added = parse((await run(['simulate', '--suggest', '-f', current, log])).out) as object[];
  expect(added.length).toBeGreaterThan(0);
  expect(admit({ rules: [...added, { level: 'Metadata' }] }).allowed).toBe(true);
});

test.each<[string, string, number, RegExp]>([
  ['errors-pass-the-recommended-check/policy.yaml', 'lint --fail-on error,denial', 1, /AP008/],
  ['errors-pass-the-recommended-check/policy.yaml', 'lint --fail-on denial', 0, /AP008/],
  ['errors-pass-the-recommended-check/policy.yaml', 'lint --fail-on error,never', 2, /on its own/],
  ['errors-pass-the-recommended-check/policy.yaml', 'lint --fail-on error,denied', 2, /Allowed choices/],
  [
    'errors-pass-the-recommended-check/accepted.yaml',
    'lint --fail-on error,denial',
    0,
    /accepted id drops-de355360/,
  ],
  [
    'a-denial-says-to-record-everything/policy.yaml',
    'lint --profile allow-list --fail-on denial',
    1,
    /denied: .*Add get to the verbs of rule 2/,
  ],
  ['a-policy-that-no-webhook-sees/repo', 'lint --fail-on error,denial', 1, /check only the folders/],
  ['accepted-in-common-annotations/ci', 'lint --fail-on denial', 1, /kubectl kustomize/],
  ['ids-as-a-list/policy.yaml', 'validate', 1, /one string.*commas/],
])('%s: %s exits with %d', async (path, command, code, advice) => {
  const result = await run([...command.split(' '), `test/corpus/cases/policies/${path}`]);
  expect(result.out + result.err).toMatch(advice);
  expect(result.code).toBe(code);
});

test('lint says what an id accepts, and for whom', async () => {
  const accepted = await accept('{level: None, users: [a, b], resources: [{resources: [secrets]}]}');
  expect((await lint(accepted)).out).toMatch(
    /accepted id drops-\w+: rule 1 \(line 9\) drops access to secrets.*users: \[a, b\]/,
  );
  expect(JSON.parse((await lint(accepted, '-o', 'json')).out)).toMatchObject({
    policies: [
      {
        acceptedGaps: [
          { id: readOffer(accepted), state: 'accepted', ruleIndex: 0, requests: ['access to secrets'] },
        ],
      },
    ],
  });
});

test('an id that has outlived its gap is reported, but is no finding', async () => {
  const closed = LEAK.replace('Request', 'Metadata');
  const [stale, clean] = [
    await lint(manifest(closed, readOffer(await accept(LEAK)))),
    await lint(manifest(closed)),
  ];
  expect(stale.out).toContain('unused id records-secrets-');
  expect({ ...stale, out: stale.out.replace(/.*unused id.*\n/, '') }).toEqual(clean);
});
