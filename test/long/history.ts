import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ControlPlane, type ControlPlaneOptions, startControlPlane } from '../control-plane/start.ts';
import { NAMESPACE, RELEASE } from '../support/chart.ts';
import { asArray, dig } from '../support/json.ts';

const OPERATOR = `system:serviceaccount:${NAMESPACE}:${RELEASE}`;
const WRITES = { verbs: ['create', 'update', 'patch', 'delete', 'deletecollection'] };

const AUDIT_POLICY = {
  apiVersion: 'audit.k8s.io/v1',
  kind: 'Policy',
  omitStages: ['RequestReceived'],
  omitManagedFields: true,
  rules: [
    { level: 'None', resources: [{ group: 'coordination.k8s.io' }] },
    {
      ...WRITES,
      level: 'RequestResponse',
      namespaces: ['fleet'],
      resources: [
        { group: '', resources: ['configmaps'] },
        { group: 'auditpolicy.dev' },
        { group: 'controlplane.cluster.x-k8s.io', resources: ['k0smotroncontrolplanes'] },
        { group: 'helm.toolkit.fluxcd.io', resources: ['helmreleases'] },
        { group: 'k0rdent.mirantis.com', resources: ['clusterdeployments', 'clusterdeployments/status'] },
      ],
    },
    { ...WRITES, level: 'Metadata', users: [OPERATOR] },
  ],
};

/** Starts a management cluster whose audit log has what `History` reads. */
export async function startAuditedControlPlane(options: ControlPlaneOptions = {}): Promise<ControlPlane> {
  using dir = mkdtempDisposableSync(join(tmpdir(), 'audit-policy-history-'));
  const auditPolicyFile = join(dir.path, 'policy.json');
  writeFileSync(auditPolicyFile, JSON.stringify(AUDIT_POLICY));
  return await startControlPlane({ ...options, auditPolicyFile });
}

export const findCondition = (object: unknown, type: string) =>
  asArray(dig(object, 'status', 'conditions') ?? [], 'conditions').find((each) => dig(each, 'type') === type);

/** The values that a history tracks for each cluster, with the kind that holds them. */
const COLUMNS = {
  field: ['ClusterDeployment', (object) => dig(object, 'spec', 'auditPolicy')],
  ready: ['ClusterDeployment', (object) => dig(findCondition(object, 'Ready'), 'status')],
  values: ['HelmRelease', (object) => dig(object, 'spec', 'values', 'audit', 'policyRef', 'hash')],
  generation: ['HelmRelease', (object) => dig(object, 'metadata', 'generation')],
  data: ['ConfigMap', (object) => dig(object, 'data', 'policy')],
  audited: [
    'K0smotronControlPlane',
    (object) => JSON.stringify(dig(object, 'spec')).includes('audit-policy-file'),
  ],
} satisfies Record<string, [string, (object: unknown) => unknown]>;

export type Column = keyof typeof COLUMNS;

/** Reads the management cluster's audit log, which also has the states that polling would miss. */
export class History {
  readonly #file: string;

  constructor(file: string) {
    this.#file = file;
  }

  /** Returns every value that a cluster has had, oldest first. */
  list(cluster: string, column: Column): unknown[] {
    const [kind, read] = COLUMNS[column];
    const name = kind === 'ConfigMap' ? `${cluster}-audit-policy` : cluster;
    const getVersion = (object: unknown) => Number(dig(object, 'metadata', 'resourceVersion'));
    return this.#readEvents(`"responseObject"`, `"kind":"${kind}"`, `"name":"${name}"`)
      .map((event) => dig(event, 'responseObject'))
      .filter((object) => dig(object, 'kind') === kind && dig(object, 'metadata', 'name') === name)
      .sort((a, b) => getVersion(a) - getVersion(b))
      .map(read)
      .filter((value, index, all) => index === 0 || value !== all[index - 1]);
  }

  /** Returns the path of each write that the operator has attempted, except for its Lease. */
  listOperatorWrites(): string[] {
    return this.#readEvents(`"username":"${OPERATOR}"`).map((event) => String(dig(event, 'requestURI')));
  }

  #readEvents(...parts: string[]): unknown[] {
    const lines = readFileSync(this.#file, 'utf8').split('\n').slice(0, -1);
    return lines
      .filter((line) => parts.every((part) => line.includes(part)))
      .map((line): unknown => JSON.parse(line))
      .filter((event) => !String(dig(event, 'requestURI')).includes('dryRun='));
  }
}
