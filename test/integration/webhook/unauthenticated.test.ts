import { readFileSync } from 'node:fs';
import { get } from 'node:https';
import { parse, stringify } from 'yaml';
import { startControlPlane } from '../../control-plane/start.ts';
import { readYamlBlock } from '../../support/shown-commands.ts';
import { TestFolder } from '../../unit/cli/run.ts';
import { admit } from '../../unit/operator/webhook/enforcement.ts';

const PODS = { level: 'Metadata', resources: [{ resources: ['pods'] }] };

const folder = new TestFolder();
afterAll(() => folder.remove());

test.each([
  ["admits the guide's rules", parse(readYamlBlock('docs/gaps.md', 'rules:')) as object, []],
  [
    'denies dropping reads after a rule for Pods',
    {
      rules: [
        PODS,
        { level: 'Metadata', userGroups: ['system:authenticated'] },
        { level: 'None', verbs: ['list'] },
        { level: 'Metadata' },
      ],
    },
    ['403 nodes', '401 nodes'],
  ],
])(
  'the check %s, and kube-apiserver loses requests without a login only if denied',
  async (_, policy, lost) => {
    const auditPolicyFile = folder.write(
      'policy.yaml',
      stringify({ apiVersion: 'audit.k8s.io/v1', kind: 'Policy', ...policy }),
    );
    const server = await startControlPlane({ auditPolicyFile });
    try {
      const sent: string[] = [];
      for (const resource of ['pods', 'nodes'])
        for (const [code, login] of [
          [403, {}],
          [401, { authorization: 'Bearer stale' }],
        ] as const) {
          const name = `${code} ${resource}`;
          const options = {
            agent: false,
            ca: readFileSync(server.caFile),
            headers: { ...login, 'user-agent': name },
          };
          const status = await new Promise((resolve, reject) => {
            get(`${server.url}/api/v1/${resource}`, options, (response) =>
              resolve(response.resume().statusCode),
            ).on('error', reject);
          });
          expect(status).toBe(code);
          sent.push(name);
        }
      await server.stopApiserver();
      const log = readFileSync(server.logs.audit, 'utf8');
      expect(sent.filter((name) => !log.includes(`"${name}"`))).toEqual(lost);
      expect(admit(policy).allowed).toBe(lost.length === 0);
    } finally {
      await server.stop();
    }
  },
);
