import { readCapiCluster } from '../../../../src/operator/plan/objects/capi-cluster.ts';
import { readHelmRelease } from '../../../../src/operator/plan/objects/helm-release.ts';
import { admitDeployment, type DeploymentInput } from '../../../../src/operator/webhook/deployment.ts';
import { summarizeRequest } from '../../../../src/operator/webhook/review.ts';
import { create, deploymentObject, policy, update } from './requests.ts';

const FACTS: DeploymentInput = {
  isSynced: true,
  isKcmManaged: false,
  targetVersion: { version: { major: 1, minor: 34 }, assumed: false },
};
const GOOD = policy({ rules: [{ level: 'Metadata' }] });
const REQUIRES_1_36 = policy({ rules: [{ level: 'Metadata', resources: [{ group: '*' }] }] });
const WITH_REFERENCE = { auditPolicy: 'baseline' };
const ONE_NODE = { ...WITH_REFERENCE, config: { controlPlaneNumber: 1 } };

const getWarnings = (facts: DeploymentInput, spec: Record<string, unknown> = WITH_REFERENCE) => {
  const response = admitDeployment(summarizeRequest(create(deploymentObject(spec))), facts);
  expect(response.allowed).toBe(true);
  return response.warnings;
};

test('a reference to a valid policy does not produce a warning', () =>
  expect(getWarnings({ ...FACTS, policy: GOOD })).toEqual([]));

test('a ClusterDeployment without a policy reference does not produce a warning', () =>
  expect(getWarnings(FACTS, {})).toEqual([]));

test.each(['auditpolicy', 'AuditPolicy', 'auditPolicyRef', 'audit-policy', 'audit_policy', 'auditPolciy'])(
  'the misspelt field spec.%s produces a warning',
  (field) =>
    expect(getWarnings(FACTS, { [field]: 'baseline' })).toEqual([
      `ClusterDeployment "edge-1": spec has a field "${field}", which is ignored. Rename it to spec.auditPolicy.`,
    ]),
);

test.each(['updatePolicy', 'credential', 'serviceSpec', 'policy'])(
  'the unrelated field spec.%s does not produce a warning',
  (field) => expect(getWarnings(FACTS, { [field]: 'baseline' })).toEqual([]),
);

test.each([
  ['1', []],
  ['-20', []],
  [
    'first',
    [expect.stringContaining('"auditpolicy.dev/wave" is invalid, because "first" is not a whole number')],
  ],
  ['', [expect.stringContaining('"auditpolicy.dev/wave" is invalid, because "" is not a whole number')]],
])('wave "%s" produces a warning only if it is not an integer', (wave, warnings) => {
  const object = deploymentObject({}, { annotations: { 'auditpolicy.dev/wave': wave } });
  expect(admitDeployment(summarizeRequest(create(object)), FACTS).warnings).toEqual(warnings);
  expect(admitDeployment(summarizeRequest(update(object, object)), FACTS).warnings).toEqual([]);
});

test.each<[string, DeploymentInput, Record<string, unknown>, string]>([
  [
    'a missing policy',
    FACTS,
    WITH_REFERENCE,
    'ClusterAuditPolicy "baseline": does not exist in namespace "fleet" yet',
  ],
  [
    'an invalid policy',
    { ...FACTS, policy: policy({ rules: [] }) },
    WITH_REFERENCE,
    '"baseline": invalid and not delivered. ',
  ],
  [
    'an unsupported policy',
    { ...FACTS, policy: REQUIRES_1_36 },
    WITH_REFERENCE,
    'not supported by kube-apiserver 1.34',
  ],
  ['an invalid policy name', FACTS, { auditPolicy: '../x' }, 'spec.auditPolicy: "../x" is not a valid name.'],
  ['a single-node control plane', { ...FACTS, policy: GOOD }, ONE_NODE, 'The control plane has 1 node'],
])('%s produces a warning but is never denied', (_, facts, spec, part) => {
  expect(getWarnings(facts, spec)).toEqual([expect.stringContaining(part)]);
});

test('an invalid window is denied with an example, but does not block other updates', () => {
  const object = deploymentObject({}, { annotations: { 'auditpolicy.dev/window': 'at night' } });
  const { allowed, message } = admitDeployment(summarizeRequest(create(object)), FACTS);
  expect(allowed).toBe(false);
  expect(message).toContain('"Mon-Fri 22:00-04:00 Europe/Berlin"');
  expect(admitDeployment(summarizeRequest(update(object, object)), FACTS).allowed).toBe(true);
});

test.each([
  ['Mon 02:00-04:00; Sat 22:00-04:00 Europe/Berlin', 1],
  ['Mon 02:00-04:00 UTC; Sat 22:00-04:00 Europe/Berlin', 0],
  ['Mon 02:00-04:00; Sat 22:00-04:00', 0],
])('the windows %s are admitted with %i warnings about a missing time zone', (window, count) => {
  const object = deploymentObject({}, { annotations: { 'auditpolicy.dev/window': window } });
  const { allowed, warnings } = admitDeployment(summarizeRequest(create(object)), FACTS);
  expect([allowed, warnings.filter((text) => text.includes('the others use UTC')).length]).toEqual([
    true,
    count,
  ]);
  expect(admitDeployment(summarizeRequest(update(object, object)), FACTS).warnings).toEqual([]);
});

test('warnings include the cluster name, because one command can apply many clusters', () => {
  const object = deploymentObject(ONE_NODE, { annotations: { 'auditpolicy.dev/wave': 'first' } });
  expect(admitDeployment(summarizeRequest(create(object)), { ...FACTS, policy: GOOD }).warnings).toEqual([
    expect.stringMatching(/^ClusterDeployment "edge-1": annotation /),
    expect.stringMatching(/^ClusterDeployment "edge-1": The control plane has 1 node/),
  ]);
});

test('the quorum warning uses the size of the running control plane, not the size in the ClusterDeployment', () => {
  const target = readHelmRelease({ spec: { values: { controlPlaneNumber: 3 } } });
  expect(getWarnings({ ...FACTS, policy: GOOD, target }, ONE_NODE)).toEqual([]);
});

test.each([
  [
    'Cluster',
    readCapiCluster({ spec: { controlPlaneRef: { kind: 'K0smotronControlPlane', name: 'c' } } }),
    'own',
  ],
  ['template', undefined, 'remote-cluster-1-0-38'],
  ['template', undefined, 'aws-hosted-cp-1-0-12'],
])(
  'a control plane that is hosted according to its %s gets a warning only for a single pod',
  (_, capiCluster, template) => {
    const warn = (controlPlaneNumber: number) =>
      getWarnings(
        { ...FACTS, policy: GOOD, capiCluster },
        { ...WITH_REFERENCE, template, config: { controlPlaneNumber } },
      );
    expect(warn(1)).toEqual([expect.stringContaining('without an API for over a minute')]);
    expect(warn(2)).toEqual([]);
  },
);

test('a policy is not reported as missing until the cache has synced', () =>
  expect(getWarnings({ ...FACTS, isSynced: false })).toEqual([]));

describe('ClusterDeployment updates', () => {
  const before = deploymentObject(ONE_NODE);
  const validate = (after: Record<string, unknown>, facts = FACTS) =>
    admitDeployment(summarizeRequest(update(before, after)), facts).warnings;

  test('an unchanged policy reference does not produce a warning', () =>
    expect(validate(deploymentObject({ ...ONE_NODE, template: 'new' }, { generation: 2 }))).toEqual([]));

  test('an unchanged misspelt field does not produce a warning', () => {
    const typo = deploymentObject({ auditpolicy: 'baseline' });
    expect(admitDeployment(summarizeRequest(update(typo, typo)), FACTS).warnings).toEqual([]);
  });

  test('changing the policy reference produces all applicable warnings', () =>
    expect(validate(deploymentObject({ ...ONE_NODE, auditPolicy: 'other' }))).toEqual([
      expect.stringContaining('"other": does not exist'),
      expect.stringContaining('The control plane has 1 node'),
    ]));

  test('changing the Kubernetes version only produces warnings about the policy', () => {
    const after = deploymentObject(ONE_NODE, {
      annotations: { 'auditpolicy.dev/kubernetes-version': 'v1.35' },
    });
    expect(
      validate(after, {
        ...FACTS,
        policy: REQUIRES_1_36,
        targetVersion: { version: { major: 1, minor: 35 }, assumed: false },
      }),
    ).toEqual([expect.stringContaining('not supported by kube-apiserver 1.35')]);
  });

  test('updating a terminating ClusterDeployment does not produce a warning', () => {
    const terminating = deploymentObject({ auditPolicy: 'other' }, { deletionTimestamp: 'x' });
    expect(validate(terminating)).toEqual([]);
  });
});

test("the warning does not present an assumed version as the cluster's actual version", () => {
  const [warning] = getWarnings({
    ...FACTS,
    policy: REQUIRES_1_36,
    targetVersion: { ...FACTS.targetVersion, assumed: true },
  });
  expect(warning).toContain(
    'whose version was not determined. The assumed kube-apiserver 1.34 would reject it.',
  );
  expect(warning).not.toContain('of this cluster');
});

describe('a cluster that KCM manages', () => {
  const KCM = { ...FACTS, isKcmManaged: true };

  test.each<[string, DeploymentInput, Record<string, unknown>, string]>([
    ['a missing policy', KCM, WITH_REFERENCE, 'KCM applies nothing to this cluster, not even its deletion.'],
    [
      'an invalid name',
      KCM,
      { auditPolicy: 'A_b' },
      'KCM applies nothing to this cluster, not even its deletion.',
    ],
    [
      'an invalid policy',
      { ...KCM, policy: policy({ rules: [] }) },
      WITH_REFERENCE,
      'invalid, but KCM delivers it anyway.',
    ],
    ['an unsupported policy', { ...KCM, policy: REQUIRES_1_36 }, WITH_REFERENCE, 'KCM delivers it anyway'],
  ])('the warning for %s explains what KCM will do', (_, facts, spec, part) =>
    expect(getWarnings(facts, spec)).toEqual([expect.stringContaining(part)]),
  );

  test.each([
    ['paused', 'true', 1],
    ['paused', 'false', 0],
    ['wave', '1', 1],
    ['wave', 'first', 1],
    ['window', 'Sat 2:00-4:00', 1],
    ['change-now', 'none', 0],
  ])('annotation %s=%s produces %i warnings when set, and none when unchanged', (name, value, count) => {
    const object = deploymentObject({}, { annotations: { [`auditpolicy.dev/${name}`]: value } });
    expect(admitDeployment(summarizeRequest(create(object)), KCM).warnings).toEqual(
      Array(count).fill(expect.stringContaining(`auditpolicy.dev/${name} has no effect`)),
    );
    expect(admitDeployment(summarizeRequest(update(object, object)), KCM).warnings).toEqual([]);
  });
});
