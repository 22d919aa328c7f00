import { readMachine } from '../../../../../src/operator/plan/objects/machine.ts';

const falseCondition = (type: string, reason: string, message = '') => ({
  type,
  status: 'False',
  reason,
  message,
});
const NOT_READY = falseCondition('Ready', 'NotReady', '* NodeHealthy: Waiting for a Node.');
const QUOTA = falseCondition('InfrastructureReady', 'InstanceProvisionFailed', 'VcpuLimitExceeded');
const DRAINING = {
  type: 'Deleting',
  status: 'True',
  reason: 'DrainingNode',
  message: 'Drain not completed yet',
};
const withInfrastructure = (reason: string, message?: string) => ({
  initialization: { bootstrapDataSecretCreated: true },
  conditions: [NOT_READY, falseCondition('InfrastructureReady', reason, message)],
});

test.each<[string, boolean, object]>([
  ['the cloud rejects the host', true, { conditions: [NOT_READY, QUOTA] }],
  ['v1beta1 has that condition in status.v1beta2', true, { v1beta2: { conditions: [QUOTA] } }],
  ['the condition has no message', true, withInfrastructure('NotReady')],
  [
    'the host was provisioned earlier',
    false,
    { conditions: [QUOTA], initialization: { infrastructureProvisioned: true } },
  ],
  [
    'v1beta1 reports that the host was provisioned',
    false,
    { conditions: [QUOTA], infrastructureReady: true },
  ],
  ['it has a Node', false, { conditions: [QUOTA], nodeRef: { name: 'n' } }],
  ['the infrastructure has no condition', false, { conditions: [NOT_READY] }],
  [
    'it waits for its bootstrap data',
    true,
    withInfrastructure('NotReady', '* VMProvisioned: WaitingForBootstrapData'),
  ],
  [
    'it has no bootstrap data, in any words',
    true,
    { ...withInfrastructure('NotReady', 'bootstrap not ready yet'), initialization: {} },
  ],
  [
    'only the bootstrap provider reports the wait',
    true,
    { conditions: [falseCondition('BootstrapConfigReady', 'NotReady')] },
  ],
  // The policy is part of the bootstrap data, so it can be the cause of these errors.
  ['the bootstrap has failed', false, withInfrastructure('BootstrapFailed', 'exit status 1')],
  ['only the reason mentions the bootstrap', false, withInfrastructure('BootstrapFailed')],
  ['the user data is too large', false, withInfrastructure('Failed', 'User data is limited to 16384 bytes')],
  ['the custom data is too large', false, withInfrastructure('Failed', 'osProfile.customData is too long')],
])("when %s, the Machine's isProvisioning is %s", (_, expected, status) =>
  expect(readMachine({ status }).isProvisioning).toBe(expected),
);

test.each<[string, object, string | undefined]>([
  [
    'the infrastructure while there is no host',
    { status: { conditions: [NOT_READY, QUOTA] } },
    'InstanceProvisionFailed: VcpuLimitExceeded',
  ],
  [
    'Ready once there is a Node',
    { status: { conditions: [NOT_READY, QUOTA], nodeRef: { name: 'n' } } },
    'NotReady: * NodeHealthy: Waiting for a Node',
  ],
  [
    'Deleting during a deletion',
    { metadata: { deletionTimestamp: 'now' }, status: { conditions: [NOT_READY, QUOTA, DRAINING] } },
    'DrainingNode: Drain not completed yet',
  ],
  [
    'no condition without a message',
    { status: { conditions: [falseCondition('Ready', 'NotReady')] } },
    undefined,
  ],
  [
    'a message on one line, without double quotes',
    { status: withInfrastructure('Failed', 'image "a"\nis missing') },
    "Failed: image 'a' is missing",
  ],
])('the error reported for a Machine quotes %s', (_, raw, expected) =>
  expect(readMachine(raw).error).toBe(expected),
);

test('extracts only the audit facts from the RKE2 annotation, because the annotation can contain passwords', () => {
  const extraArgs = ['audit-policy-file=/etc/policy.yaml', 'etcd-servers=https://root:hunter2@etcd'];
  const config = JSON.stringify({ kubeAPIServer: { extraArgs, extraEnv: { TOKEN: 'hunter2' } } });
  const annotations = { 'controlplane.cluster.x-k8s.io/rke2-server-configuration': config };
  const machine = readMachine({ metadata: { annotations } });
  expect(machine.rke2).toEqual({ policyFile: '/etc/policy.yaml', hasNoBackend: true });
  expect(JSON.stringify(machine)).not.toContain('hunter2');
});

test('the error of a Machine without a host points to the infrastructure machine', () => {
  const condition = {
    type: 'InfrastructureReady',
    status: 'False',
    reason: 'NotReady',
    message: '0 of 2 completed',
  };
  const spec = { infrastructureRef: { kind: 'AWSMachine', name: 'edge-1-x' } };
  expect(readMachine({ spec, status: { conditions: [condition] } }).error).toContain(
    '0 of 2 completed; check the conditions and Events of AWSMachine edge-1-x',
  );
});

test('a cause that several conditions share is quoted once', () => {
  const waiting = 'Waiting for a Node with spec.providerID aws:///eu-west-1a/i-0a to exist';
  const message = `* NodeHealthy: ${waiting}\n* Control plane components: ${waiting}\n* EtcdMemberHealthy: ${waiting}\n* HealthCheckSucceeded: Timed out`;
  const { error } = readMachine({ status: { conditions: [falseCondition('Ready', 'NotReady', message)] } });
  expect(error).toBe(`NotReady: * NodeHealthy: ${waiting} * HealthCheckSucceeded: Timed out`);
});

test.each([
  ['Updating', { isUpToDate: true, isReady: false, error: 'Updating: * In-place update in progress' }],
  ['NotUpToDate', { isUpToDate: false, isReady: true }],
])('a ready Machine whose UpToDate condition has the reason %s', (reason, expected) => {
  const conditions = [
    { type: 'Ready', status: 'True' },
    falseCondition('UpToDate', reason, '* In-place update in progress'),
  ];
  expect(readMachine({ status: { nodeRef: { name: 'a' }, conditions } })).toMatchObject(expected);
});
