import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig, type Api } from '../../support/api.ts';
import { parseOutput, runOn } from '../../support/cli.ts';
import { eventually } from '../../support/eventually.ts';
import { fleet, METADATA_RULES, NONE_FOR_BOB, policyManifest, REQUEST_RULES } from '../../support/fleet.ts';
import { installCrdFiles, installCrds } from '../../support/install-crds.ts';
import * as kinds from '../../support/kinds.ts';
import { buildProgram, OperatorProcess } from '../../support/operator-process.ts';
import { createTenantApi } from '../../support/tenant.ts';
import { TestFolder } from '../../unit/cli/run.ts';

/** Tests what is reported about harmful policies that no webhook has stopped, with KCM's CRDs. */

const ACCEPTED = 'auditpolicy.dev/accepted-gaps';
const DEPLOYMENTS = '/apis/apps/v1/namespaces/audit-policy-system/deployments';
const OPERATOR = 'audit-policy-operator';
const WEBHOOK = '--webhook-bind-address=:9443';
const ENFORCE = '--webhook-lint-enforce';
const POLICIES = {
  good: METADATA_RULES,
  drops: NONE_FOR_BOB,
  leak: REQUEST_RULES,
  off: [{ level: 'None' }],
  slip: [{ level: 'None' }, { level: 'Metadata' }],
};

const folder = new TestFolder();
let controlPlane: ControlPlane;
let api: Api;

async function run(command: string) {
  const { code, err, out } = await runOn(controlPlane.kubeconfig, command.split(' '));
  return { code, out, err: err.replaceAll(/\s+/g, ' ') };
}

async function check(id: string, flags = '-A'): Promise<string[]> {
  const findings = parseOutput(await run(`check -o json ${flags}`)).findings as {
    check: string;
    status: string;
    message: string;
  }[];
  const selected = findings.filter((finding) => finding.check === id);
  expect(selected.filter(({ status }) => status === 'failed')).toEqual([]);
  return selected.map(({ message }) => message);
}

const accept = (namespace: string, name: string, ids: string | null = null) =>
  api.mergePatch(kinds.auditPolicies(namespace, name), { metadata: { annotations: { [ACCEPTED]: ids } } });
const findIds = (text = '') => /"((?:drops|records)-[^"]+)"/.exec(text)?.[1];
const buildPod = (options = {}) => ({
  containers: [{ name: 'manager', image: 'example.org/operator:1', ...options }],
});
const configure = (options: object) =>
  api.mergePatch(`${DEPLOYMENTS}/${OPERATOR}`, { spec: { template: { spec: buildPod(options) } } });

beforeAll(async () => {
  controlPlane = await startControlPlane();
  api = await apiFromKubeconfig(controlPlane.kubeconfig);
  await installCrds(api, 'kcm');
  await installCrdFiles(api, ['config/crd/auditpolicy.dev_clusterauditreports.yaml']);
  for (const name of ['audit-policy-system', 'kcm-system', 'fleet', 'a', 'b'])
    await api.create(kinds.namespaces(), { metadata: { name } });
  for (const [name, rules] of Object.entries(POLICIES)) {
    await fleet(api, 'fleet').createPolicy(name, rules);
    await fleet(api, 'fleet').createDeployment(name, { auditPolicy: name });
  }
  await fleet(api, 'kcm-system').createPolicy('shared', REQUEST_RULES);
  for (const namespace of ['a', 'b']) {
    const metadata = { name: 'shared', labels: { 'k0rdent.mirantis.com/managed': 'true' } };
    await api.create(kinds.auditPolicies(namespace), {
      ...policyManifest('shared', REQUEST_RULES),
      metadata,
    });
    await fleet(api, namespace).createDeployment('c', { auditPolicy: 'shared' });
  }
  await createTenantApi(api, 'a');
  const labels = { app: OPERATOR };
  await api.create(DEPLOYMENTS, {
    metadata: { name: OPERATOR },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: buildPod() } },
  });
});

afterAll(async () => {
  folder.remove();
  api.close();
  await controlPlane.stop();
});

describe.each(['status', 'verify'])('%s', (command) => {
  test.each([
    ['leak', 'rule 1 writes the content of secrets'],
    ['off', 'the policy records nothing'],
  ])('policy %s causes a warning until the printed ids are accepted', async (name, problem) => {
    await accept('fleet', name, 'records-secrets-00000000');
    const { err } = await run(`${command} -n fleet ${name}`);
    expect(err).toContain(`warning: ClusterAuditPolicy fleet/${name}: ${problem}`);
    await accept('fleet', name, findIds(err));
    expect((await run(`${command} -n fleet ${name}`)).err).toBe('');
    await accept('fleet', name);
  });

  test('a contradiction causes a warning that offers no annotation, and only for its own clusters', async () => {
    const { err } = await run(`${command} -n fleet slip`);
    expect(err).toContain('fleet/slip: the policy records nothing: rule 1 has level None and no condition');
    expect(err).not.toContain(ACCEPTED);
    expect((await run(`${command} -n fleet good drops`)).err).toBe('');
  });
});

test("KCM's copies share a warning and the acceptance of their source, which a tenant cannot read", async () => {
  const { err } = await run('status -A c');
  expect(err).toMatch(
    /^warning: ClusterAuditPolicy a\/shared and b\/shared: .* of the source kcm-system\/shared/,
  );
  await accept('kcm-system', 'shared', findIds(err));
  expect((await run('status -n a')).err).toBe('');
  expect(await check('gaps', '-n a')).toEqual([]);
  expect((await run('status -n a --as system:serviceaccount:a:tenant')).err).toContain(
    'The source kcm-system/shared may accept this, but you have no permission to read it',
  );
  await accept('kcm-system', 'shared');
});

test('check warns about the same policies, and says what a tenant cannot check', async () => {
  expect((await check('gaps', '-n fleet')).join().match(/fleet\/\w+/g)).toEqual([
    'fleet/leak',
    'fleet/off',
    'fleet/slip',
  ]);
  expect(await check('gaps', '-n fleet --as system:serviceaccount:a:tenant')).toEqual([
    expect.stringContaining('not checked'),
  ]);
});

const env = [{ name: 'AUDIT_POLICY_WEBHOOK_LINT_ENFORCE', value: 'true' }];
const ALL = ['fleet/drops', 'fleet/leak, kcm-system/shared', 'fleet/off', 'fleet/slip'];
test.each([
  [{}, 0, ALL],
  [{ args: [`${ENFORCE}=false`] }, 1, []],
  [{ args: [WEBHOOK] }, 0, ALL],
  [{ args: [WEBHOOK, `${ENFORCE}=false`], env }, 1, ['fleet/slip']],
  [{ args: [WEBHOOK], env }, 0, ALL],
  [{ args: [WEBHOOK, ENFORCE] }, 0, ALL],
  [{ args: [WEBHOOK, ENFORCE, '--webhook-lint-profile=allow-list'] }, 0, ALL.slice(1)],
])(
  "check follows the operator's settings for enforcement and a rebuild: %j",
  async (options, warnings, denied) => {
    await configure(options);
    expect(await check('lint-enforce')).toHaveLength(warnings);
    expect((await check('rebuild')).map((message) => /Policy (.*?) again/.exec(message)?.[1])).toEqual(
      denied,
    );
  },
);

test('the annotation that check prints takes a policy off the rebuild list', async () => {
  await configure({ args: [WEBHOOK], env });
  const [first, ...others] = await check('rebuild');
  await accept('fleet', 'drops', findIds(first));
  expect(await check('rebuild')).toEqual(others);
});

test('an invalid policy is on the rebuild list, even if lint is not enforced', async () => {
  await configure({ args: [WEBHOOK, `${ENFORCE}=false`] });
  await fleet(api, 'b').createPolicy('invalid', [{ level: 'Metdata' }]);
  expect(await check('rebuild', '-n b')).toEqual([
    expect.stringContaining('b/invalid again: the policy is invalid'),
  ]);
});

test.each(['good', 'new'])(
  'diff -f says right below the title that policy %s would record nothing',
  async (name) => {
    const file = folder.write(`${name}.yaml`, JSON.stringify(policyManifest(name, POLICIES.slip)));
    expect((await run(`diff -n fleet -f ${file}`)).out).toMatch(
      /\(revision\s+\w+\)\nthe policy records nothing: rule 1/,
    );
  },
);

test('without a webhook, the metric names a cluster for as long as it references a contradiction', async () => {
  const program = buildProgram();
  const operator = new OperatorProcess(program, controlPlane.kubeconfig, 'fleet', [
    '--metrics-bind-address=127.0.0.1:0',
  ]);
  const read = async () =>
    (await operator.get('metrics', '/metrics')).text.match(/\{problem="records-nothing".*/g);
  try {
    await operator.waitForLog('ready');
    expect(await read()).toEqual([
      '{problem="records-nothing",cluster_namespace="fleet",cluster_name="slip"} 1',
    ]);
    await fleet(api, 'fleet').setReference('slip', 'good');
    await eventually(async () => expect(await read()).toBeNull());
  } finally {
    await operator.kill();
    program.remove();
  }
});

test('check lists a policy without a gap whose next change the minimum would deny', async () => {
  await configure({ args: [WEBHOOK] });
  const isListed = async () => (await check('rebuild', '-n fleet')).join().includes('fleet/good');
  expect(await isListed()).toBe(false);
  await api.create('/api/v1/namespaces/audit-policy-system/configmaps', {
    metadata: { name: 'audit-policy-minimum' },
    data: { refuse: 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Request}]' },
  });
  expect(await isListed()).toBe(true);
});
