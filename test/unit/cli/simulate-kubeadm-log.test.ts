import { readFileSync } from 'node:fs';
import { PRESETS } from '../../../src/analysis/presets/all.ts';
import { toAuditPolicy } from '../../../src/analysis/presets/preset.ts';
import { omitReceivedStage } from '../../../src/logs/simulate/suggest/suggestions.ts';
import { event, toJsonLines } from '../logs/simulate/events.ts';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const LOG = 'test/corpus/logs/recorded/kubeadm-baseline.log.gz';
const POLICY = 'examples/hosts/kubeadm/policy-1.yaml';
const BASELINE = readFileSync(POLICY, 'utf8');
const simulate = async (...args: string[]) => (await run(['simulate', ...args])).out;

test('--suggest does not advise omitting RequestReceived, because the baseline preset needs that stage for RBAC changes', async () => {
  const out = await simulate('--suggest', '-f', POLICY, LOG);
  expect(out).toContain('- level: None');
  expect(out).not.toContain('RequestReceived');
});

test.each(PRESETS)('the preset $name does not record any redundant RequestReceived events', (preset) => {
  const policy = toAuditPolicy(
    preset.build({ knownApis: ['', 'rbac.authorization.k8s.io'], groups: ['admins'] }),
  );
  expect(omitReceivedStage(policy)).toBeUndefined();
});

test('--suggest advises omitting RequestReceived only in the rule that was added to the baseline preset', async () => {
  const added = BASELINE.replace('rules:\n', 'rules:\n  - level: Metadata\n    verbs: [get]\n');
  const log = folder.write('twice.log', toJsonLines([event({ stage: 'RequestReceived' }), event()]));
  const out = await simulate('--suggest', '-f', folder.write('added.yaml', added), log);
  expect(out).toMatch(/^# First, add RequestReceived to omitStages in rule 1 \(line \d+\) of /);
});

test.each([
  ['given', ['--recorded-with', POLICY], 'already applied'],
  ['not given', [], 'probably already applied'],
])(
  'None rules that are already in effect are not reported as unused when the policy that produced the log is %s',
  async (_, args, text) => {
    const report = folder.write('report.html', '');
    const out = await simulate('-f', POLICY, ...args, '--report', report, LOG);
    expect(out).toContain(`rules 1, 2, 3, 4, 5 and 6: ${text}.`);
    expect(out).not.toMatch(/rule [1-6] .*no event/);
    expect(readFileSync(report, 'utf8').split(`This rule is ${text}.`)).toHaveLength(7);
  },
);

test('simulate still explains why a new None rule does not match any events', async () => {
  const added = BASELINE.replace('rules:\n', 'rules:\n  - level: None\n    users: [nobody]\n');
  const out = await simulate('-f', folder.write('typo.yaml', added), '--recorded-with', POLICY, LOG);
  expect(out).toMatch(/rule 1 \(line \d+\): no event from nobody\.\n/);
  expect(out).toContain('rules 2, 3, 4, 5, 6 and 7: already applied.');
});

test('the policy that simulate suggests when -f is not given passes lint', async () => {
  const suggested = folder.write('suggested.yaml', await simulate('--suggest', LOG));
  const { code, out } = await run(['lint', '--fail-on', 'warning', suggested]);
  expect(out).not.toContain('AP048');
  expect(code).toBe(0);
});
