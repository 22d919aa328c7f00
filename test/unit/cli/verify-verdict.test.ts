import { findEarlierPeriods } from '../../../src/cli/commands/verify/earlier-periods.ts';
import {
  evaluateApiServer,
  evaluateCluster,
  type ApiServer,
  type Verdict,
} from '../../../src/cli/commands/verify/verdict.ts';

const DESIRED = { hash: 'da099788', writtenMs: 1000 };
const ENFORCING_SERVER: ApiServer = {
  startTime: '2026-12-17T16:55:14.000Z',
  startedMs: 2000,
  auditPolicyFile: '/var/lib/k0s/audit/policy-da099788.yaml',
  auditLogPath: '-',
  auditWebhookConfigFile: '',
};

test.each<[string, Partial<ApiServer>, Verdict['result'], string]>([
  ['the desired policy', {}, 'enforced', ''],
  [
    'a webhook instead of a log',
    { auditLogPath: '', auditWebhookConfigFile: '/etc/falco.yaml' },
    'enforced',
    '',
  ],
  ['no policy', { auditPolicyFile: '' }, 'not enforced', '--audit-policy-file is not set. Run "status"'],
  [
    'no policy, before the first rollout has replaced it',
    { auditPolicyFile: '', startedMs: 999 },
    'not enforced',
    '--audit-policy-file is not set, and the server is older than the policy. Run "status"',
  ],
  ['no backend', { auditLogPath: '' }, 'not enforced', 'it records nothing.'],
  [
    'a different policy',
    { auditPolicyFile: '/etc/audit/policy-61d03756.yaml' },
    'not enforced',
    'the policy file is "policy-61d03756.yaml", not "policy-da099788.yaml".',
  ],
  [
    'the hash only in a folder name',
    { auditPolicyFile: '/etc/policy-da099788/audit.yaml' },
    'unknown',
    'the policy file is "audit.yaml", which has no hash.',
  ],
  [
    'a start time before the revision was written',
    { startedMs: 999 },
    'unknown',
    'it started before the revision was written',
  ],
])('verify returns the expected verdict for an API server with %s', (_, difference, result, reason) => {
  const verdict = evaluateApiServer({ ...ENFORCING_SERVER, ...difference }, DESIRED);
  expect(verdict.result).toBe(result);
  expect(verdict.reason.startsWith(reason)).toBe(true);
});

test("verify's verdict is unknown if the policy hash was never written", () =>
  expect(evaluateApiServer(ENFORCING_SERVER, { ...DESIRED, writtenMs: Infinity }).result).toBe('unknown'));

const ENFORCED: Verdict = { result: 'enforced', reason: '' };
const NOT_ENFORCED: Verdict = { result: 'not enforced', reason: 'bad.' };
const UNKNOWN: Verdict = { result: 'unknown', reason: 'odd.' };

test.each<[string, Verdict[], number, Verdict]>([
  ['one enforcing server', [ENFORCED], 1, ENFORCED],
  ['three enforcing servers', [ENFORCED, ENFORCED, ENFORCED], 3, ENFORCED],
  [
    'mixed results, where the worst wins',
    [UNKNOWN, ENFORCED, NOT_ENFORCED],
    3,
    { ...NOT_ENFORCED, reason: '1 of 3 API servers: bad.' },
  ],
  [
    'one failing server and no other responses',
    [NOT_ENFORCED],
    3,
    { ...NOT_ENFORCED, reason: '1 of 3 API servers: bad.' },
  ],
  [
    'a server that did not respond',
    [ENFORCED, UNKNOWN],
    3,
    {
      result: 'unknown',
      reason:
        'answers came from 2 of 3 API servers. Try again, or use --child-kubeconfig with another address.',
    },
  ],
  ['a single server, omitting the count', [UNKNOWN], 1, { ...UNKNOWN, reason: 'kube-apiserver: odd.' }],
  [
    'no servers',
    [],
    0,
    {
      result: 'unknown',
      reason:
        'answers came from 0 of 0 API servers. Try again, or use --child-kubeconfig with another address.',
    },
  ],
])('verify returns the expected verdict for a cluster with %s', (_, apiServers, live, expected) =>
  expect(evaluateCluster(apiServers, live)).toEqual(expected),
);

test.each([
  ['before the first rollout', 50, 500, 'unknown'],
  ['during the first rollout', 150, 0, 'enforced'],
  ['between that rollout and the edit', 400, 500, 'enforced'],
  ['during the edit', 600, 500, 'unknown'],
  ['during an edit whose revision was stored again', 600, 900, 'unknown'],
])('after a revert, verify evaluates an API server that started %s', (_, startedMs, createdMs, result) => {
  const history = [
    { hash: DESIRED.hash, phase: 'done', sinceMs: 1100 },
    { hash: '61d03756', phase: 'failed', sinceMs: 800 },
    { hash: DESIRED.hash, phase: 'done', sinceMs: 200 },
    { hash: 'none', phase: 'done', sinceMs: 100 },
  ] as const;
  const earlier = findEarlierPeriods(DESIRED.hash, history, [{ sha256: '61d03756', createdMs }]);
  expect(evaluateApiServer({ ...ENFORCING_SERVER, startedMs }, { ...DESIRED, earlier }).result).toBe(result);
});
