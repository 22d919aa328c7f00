import { readTaintKeys } from '../../../src/cli/commands/enrol/shipping/taints.ts';

const taint = (key: string, effect = 'NoSchedule') => ({ key, value: 'a', effect });
const register = (field: string, nodeRegistration: object) => ({
  kubeadmConfigSpec: { [field]: { nodeRegistration } },
});

test.each([
  [
    "kubeadm's first node",
    register('initConfiguration', { taints: [taint('example.com/a')] }),
    ['example.com/a'],
  ],
  [
    "kubeadm's other nodes",
    register('joinConfiguration', { taints: [taint('a'), taint('b', 'NoExecute')] }),
    ['a'],
  ],
  [
    "kubeadm's kubelet",
    register('joinConfiguration', {
      kubeletExtraArgs: [{ name: 'register-with-taints', value: 'a=1:NoSchedule,b:NoSchedule' }],
    }),
    ['a', 'b'],
  ],
  ["Cluster API's Machines", { machineTemplate: { spec: { taints: [taint('a')] } } }, ['a']],
  [
    'RKE2',
    { agentConfig: { nodeTaints: ['CriticalAddonsOnly=true:NoSchedule', 'b:PreferNoSchedule'] } },
    ['CriticalAddonsOnly'],
  ],
  [
    'k0s',
    { k0sConfigSpec: { args: ['--enable-worker', '--taints=a=1:NoSchedule', '--taints', 'b:NoSchedule'] } },
    ['a', 'b'],
  ],
  ['the cordon', register('joinConfiguration', { taints: [taint('node.kubernetes.io/unschedulable')] }), []],
  [
    'invalid keys',
    register('joinConfiguration', {
      taints: ['', 'a b', 'A/b', 'a/b/c', 'a'.repeat(64), '-a'].map((key) => taint(key)),
    }),
    [],
  ],
])('the taints of %s', (_, spec, keys) => expect(readTaintKeys({ spec })).toEqual(keys));
