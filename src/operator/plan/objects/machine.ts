import { at, getShortString, getString } from '../../../api/json.ts';
import { findCapiCondition } from './capi-cluster.ts';
import { quoteCondition } from './condition-text.ts';
import { readControlPlane, type ControlPlane } from './control-plane.ts';

/** A control-plane Machine of Cluster API. */
export interface Machine {
  name: string;
  createdMs: number;
  isDeleting: boolean;
  hasNode: boolean;
  /** The infrastructure provider has not provided a host yet, so nothing has booted. */
  isProvisioning: boolean;
  /** Undefined until a controller has written the status. */
  isReady: boolean | undefined;
  isUpToDate: boolean;
  /** Why the Machine is not ready or not gone, quoted from its conditions. */
  error?: string;
  /** The audit policy that k0smotron gave it. */
  k0s?: AnnotatedPolicy;
  /** The audit policy that the RKE2 provider gave it. */
  rke2?: AnnotatedPolicy;
}

type AnnotatedPolicy = Pick<ControlPlane, 'policyFile'>;

const K0S_CONFIG = 'k0s.controlplane.cluster.x-k8s.io/k0s-config';
const RKE2_CONFIG = 'controlplane.cluster.x-k8s.io/rke2-server-configuration';

/**
 * Some infrastructure providers report a Machine as provisioned only after its bootstrap has succeeded, and clouds limit the size of user
 * data. The policy is part of both, so it can be the cause of such an error. A Machine that waits for its bootstrap data has booted nothing.
 */
const BOOTSTRAP_ERROR = /(?<!WaitingFor)bootstrap|user.?data|custom.?data/i;

export function readMachine(raw: unknown): Machine {
  const [ready, infrastructure, deleting] = ['Ready', 'InfrastructureReady', 'Deleting'].map((type) =>
    findCapiCondition(raw, type),
  );
  const readiness = getString(ready, 'status');
  const isDeleting = at(raw, 'metadata', 'deletionTimestamp') !== undefined;
  const hasNode = at(raw, 'status', 'nodeRef') !== undefined;
  const isProvisioned =
    at(raw, 'status', 'initialization', 'infrastructureProvisioned') ??
    at(raw, 'status', 'infrastructureReady');
  const hasNoHost = !hasNode && isProvisioned !== true && getString(infrastructure, 'status') === 'False';
  const error = quoteError(isDeleting ? deleting : hasNoHost ? infrastructure : ready);
  const k0s = readAnnotatedPolicy(raw, K0S_CONFIG, 'K0sControlPlane', 'k0sConfigSpec');
  const rke2 = readAnnotatedPolicy(raw, RKE2_CONFIG, 'RKE2ControlPlane', 'serverConfig');
  return {
    name: getShortString(raw, 'metadata', 'name') ?? '',
    createdMs: Date.parse(getString(raw, 'metadata', 'creationTimestamp') ?? ''),
    isDeleting,
    hasNode,
    isProvisioning: hasNoHost && !BOOTSTRAP_ERROR.test(error ?? getString(infrastructure, 'reason') ?? ''),
    isReady: readiness === undefined ? undefined : readiness === 'True',
    isUpToDate: getString(findCapiCondition(raw, 'UpToDate'), 'status') !== 'False',
    ...(error === undefined ? {} : { error }),
    ...(k0s ? { k0s } : {}),
    ...(rke2 ? { rke2 } : {}),
  };
}

/** In our messages, double quotes enclose names and commands, so the provider's text must not contain any. */
function quoteError(condition: unknown): string | undefined {
  if (!getString(condition, 'message')) return undefined;
  return quoteCondition(getShortString(condition, 'reason') ?? '', condition).replaceAll('"', "'");
}

/** The annotation is a copy of one field of the control plane's spec, which can hold passwords. Only the path of the policy is kept. */
function readAnnotatedPolicy(
  raw: unknown,
  annotation: string,
  kind: string,
  field: string,
): AnnotatedPolicy | undefined {
  const text = getString(raw, 'metadata', 'annotations', annotation);
  if (text === undefined) return undefined;
  try {
    const spec = { [field]: JSON.parse(text) as unknown };
    const { policyFile } = readControlPlane({ kind, spec });
    return policyFile === undefined ? {} : { policyFile };
  } catch {
    return undefined;
  }
}
