import { stringify } from 'yaml';
import { formatPreset } from '../../../src/cli/commands/generate.ts';
import { PRESETS } from '../../../src/analysis/presets/all.ts';
import { KUBERNETES_APIS } from '../../../src/analysis/presets/preset.ts';
import { ADMIN_USER } from '../../control-plane/credentials.ts';
import { apiFromKubeconfig } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { dig } from '../../support/json.ts';
import { type Node, startNode } from '../../support/node-layout.ts';

const BINDINGS = '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings';
/** How every preset began in earlier versions, which omitted the stage at the policy level rather than in each rule. */
const OMITTED_BY_THE_POLICY = 'omitStages: [RequestReceived]\nrules:\n';

const renderPreset = (name: string): string => {
  const preset = PRESETS.find((each) => each.name === name)!;
  return formatPreset(preset, preset.build({ knownApis: KUBERNETES_APIS, groups: [] }), 'generate');
};

// Kubernetes 1.37 writes the last event of such a request. The long test `versions` runs this file on the older versions.
test.each([
  [
    'up to Kubernetes 1.36, a policy that omits RequestReceived has no line',
    renderPreset('baseline').replace('rules:\n', OMITTED_BY_THE_POLICY),
    ['yaml ResponseComplete', 'json ResponseComplete'],
  ],
  ...['baseline', 'gke'].map((name): [string, string, string[]] => [
    `the preset ${name} has a line`,
    renderPreset(name),
    ['yaml RequestReceived', 'yaml ResponseComplete', 'json RequestReceived', 'json ResponseComplete'],
  ]),
])('a server-side apply with a YAML body: %s', async (_, policy, expected) => {
  const node = await startNode({
    flags: ['--audit-policy-file=/policy.yaml', '--audit-log-path=/log/audit.log'],
    files: { '/policy.yaml': policy, '/log/empty': '' },
  });
  try {
    const losesEvent = Number(node.controlPlane.version.split('.')[1]) <= 36;
    await bindAdministrators(node, losesEvent);
    await node.controlPlane.stopApiserver();
    const events = await node.loggedEvents();
    const ofBindings = events.filter((event) => String(dig(event, 'requestURI')).startsWith(BINDINGS));
    const byAdministrator = ofBindings.filter((event) => dig(event, 'user', 'username') === ADMIN_USER);
    const lines = byAdministrator.map((event) => {
      const [, name = ''] = /clusterrolebindings\/(\w+)/.exec(String(dig(event, 'requestURI'))) ?? [];
      return `${name} ${String(dig(event, 'stage'))}`;
    });
    expect(lines).toEqual(expected.filter((line) => !losesEvent || line !== 'yaml ResponseComplete'));
  } finally {
    await node.stop();
  }
});

/**
 * Makes two users administrators, once in YAML and once in JSON. Then waits for the error counter, which is the only reliable trace of a
 * lost event.
 */
async function bindAdministrators({ controlPlane }: Node, losesEvent: boolean): Promise<void> {
  const api = await apiFromKubeconfig(controlPlane.kubeconfig);
  const readErrorMetrics = async (): Promise<string[]> => {
    const { text } = await api.raw('GET', '/metrics');
    return text.split('\n').filter((line) => line.startsWith('apiserver_audit_error_total'));
  };
  try {
    // The alert in docs/operations.md relies on this: the counter is missing until the first error.
    expect(await readErrorMetrics()).toEqual([]);
    for (const [name, write] of [
      ['yaml', stringify],
      ['json', JSON.stringify],
    ] as const) {
      const { status } = await api.raw('PATCH', `${BINDINGS}/${name}`, {
        query: { fieldManager: 'test' },
        contentType: 'application/apply-patch+yaml',
        body: write(binding(name)),
      });
      expect(status).toBe(201);
    }
    await eventually(async () => {
      expect(await readErrorMetrics()).toEqual(
        losesEvent ? ['apiserver_audit_error_total{plugin="log"} 1'] : [],
      );
    });
  } finally {
    api.close();
  }
}

function binding(name: string): object {
  return {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRoleBinding',
    metadata: { name },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: 'mallory' }],
  };
}
