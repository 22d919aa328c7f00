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
