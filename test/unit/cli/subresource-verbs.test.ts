import { run } from './run.ts';

const policy = (verb: string, entries: string) => `apiVersion: audit.k8s.io/v1
kind: Policy
rules:
  - level: Metadata
    verbs: [update, patch, ${verb}]
    resources: [${entries}]
`;
const lint = async (stdin: string, ...args: string[]) =>
  (await run(['lint', '-', '--profile', 'allow-list', ...args], { stdin })).out;

test.each([
  [
    'scale',
    '{group: apps, resources: [daemonsets, statefulsets]}',
    '[update, patch] and resources: [{group: apps, resources: [statefulsets/scale]}]',
  ],
  ['scale', '{group: apps, resources: [deployments/scale, statefulsets]}', 'statefulsets/scale'],
  ['scale', '{group: example.com, resources: [pools]}', '{group: example.com, resources: [pools/scale]}'],
  ['scale', '', 'deployments/scale'],
  [
    'approve',
    '{group: certificates.k8s.io, resources: [certificatesigningrequests]}',
    'certificatesigningrequests/approval',
  ],
  ['status', '{resources: [nodes]}', '[{resources: [nodes/status]}]'],
  ['status', '{group: example.com}', '["*/status"]'],
  [
    'token',
    '{resources: [serviceaccounts]}',
    '[create] and resources: [{resources: [serviceaccounts/token]}]',
  ],
  ['proxy', '{resources: [services]}', 'services/proxy'],
])(
  'the hint for the verb %s on [%s] names the subresource, and --fix keeps the verb',
  async (verb, entries, hint) => {
    expect(/\[AP009\].*?hint: ([^\n]*)/s.exec(await lint(policy(verb, entries)))?.[1]).toContain(hint);
    expect(await lint(policy(verb, entries), '--fix')).toContain(`patch, ${verb}`);
  },
);

test.each(['deployments/scale', 'deployments/*', '"*/scale"'])(
  '--fix removes the verb scale from a rule for %s',
  async (name) => {
    expect(await lint(policy('scale', `{group: apps, resources: [${name}]}`), '--fix')).toContain(
      '[update, patch]',
    );
  },
);

test('explain names the subresource too', async () => {
  const { err, out } = await run('explain -f - --verb scale --resource deployments'.split(' '), {
    stdin: policy('get', ''),
  });
  expect((out + err).replaceAll(/\s+/g, ' ')).toContain(
    'Write update or patch, and the resource deployments/scale',
  );
});
