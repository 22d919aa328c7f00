import {
  apiServerVerdict,
  clusterVerdict,
  type ApiServer,
  type Verdict,
} from '../../../src/cli/commands/verify/verdict.ts';

const DESIRED = { hash: 'da099788', writtenMs: 1000 };
const RIGHT: ApiServer = {
  startTime: '2026-12-17T16:55:14.000Z',
  startedMs: 2000,
  auditPolicyFile: '/var/lib/k0s/audit/policy-da099788.yaml',
  auditLogPath: '-',
  auditWebhookConfigFile: '',
};

test.each<[string, Partial<ApiServer>, Verdict['result'], string]>([
  ['the right policy', {}, 'enforced', ''],
  [
    'a webhook instead of a log',
    { auditLogPath: '', auditWebhookConfigFile: '/etc/falco.yaml' },
    'enforced',
    '',
  ],
  ['no policy', { auditPolicyFile: '' }, 'not enforced', '--audit-policy-file is not set.'],
  ['no backend', { auditLogPath: '' }, 'not enforced', 'it records nothing.'],
  [
    'another policy',
    { auditPolicyFile: '/etc/audit/policy-61d03756.yaml' },
    'not enforced',
    'the policy file is "policy-61d03756.yaml", not "policy-da099788.yaml".',
  ],
  [
    'the hash in the name of a folder',
    { auditPolicyFile: '/etc/policy-da099788/audit.yaml' },
    'unknown',
    'the policy file is "audit.yaml", which has no hash.',
  ],
  [
    'a start before the hash was written',
    { startedMs: 999 },
    'unknown',
    'it started before the hash was written',
  ],
])('%s', (_, difference, result, reason) => {
  const verdict = apiServerVerdict({ ...RIGHT, ...difference }, DESIRED);
  expect(verdict.result).toBe(result);
  expect(verdict.reason.startsWith(reason)).toBe(true);
});

test('a hash that was never written gives the verdict unknown', () =>
  expect(apiServerVerdict(RIGHT, { ...DESIRED, writtenMs: Infinity }).result).toBe('unknown'));

const GOOD: Verdict = { result: 'enforced', reason: '' };
const BAD: Verdict = { result: 'not enforced', reason: 'bad.' };
const ODD: Verdict = { result: 'unknown', reason: 'odd.' };

test.each<[string, Verdict[], number, Verdict]>([
  ['one', [GOOD], 1, GOOD],
  ['three', [GOOD, GOOD, GOOD], 3, GOOD],
  ['the worst decides', [ODD, GOOD, BAD], 3, { ...BAD, reason: '1 of 3 API servers: bad.' }],
  [
    'a bad one counts before the others have answered',
    [BAD],
    3,
    { ...BAD, reason: '1 of 3 API servers: bad.' },
  ],
  [
    'one has not answered',
    [GOOD, ODD],
    3,
    {
      result: 'unknown',
      reason:
        'answers came from 2 of 3 API servers. Try again, or use --child-kubeconfig with another address.',
    },
  ],
  ['a single one is not counted', [ODD], 1, { ...ODD, reason: 'kube-apiserver: odd.' }],
  [
    'none',
    [],
    0,
    {
      result: 'unknown',
      reason:
        'answers came from 0 of 0 API servers. Try again, or use --child-kubeconfig with another address.',
    },
  ],
])('a cluster: %s', (_, apiServers, live, expected) =>
  expect(clusterVerdict(apiServers, live)).toEqual(expected),
);
