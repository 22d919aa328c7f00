import { at, isObject, getShortString, getList, getNumber, getString } from '../../../api/json.ts';
import { cutString } from '../../../text/escape.ts';
import { hasPauseAnnotation } from './capi-cluster.ts';
import { findControlPlaneKind } from './control-plane-kinds.ts';
import type { PolicyFile } from './policy-file.ts';

/** The control-plane fields that show whether the policy is in use. Nothing else is cached, because specs can contain passwords. */
export interface ControlPlane extends PolicyFile {
  /** The value of `--audit-policy-file`. */
  policyFile?: string;
  /** True if a file or volume mount in the spec provides `policyFile`. */
  hasPolicyFile: boolean;
  /** True if a log or webhook backend is configured. Without one, the API servers do not record any audit events. */
  hasBackend: boolean;
  /** The desired number of replicas. */
  nodes?: number;
  /** The Kubernetes version of the oldest node. */
  version?: string;
  /** True if `spec.version` differs from the Kubernetes version of the oldest node. */
  isUpgrading?: true;
  isPaused?: true;
  /** True if the Machines do not run a kubelet (k0s without `--enable-worker`), in which case they never become ready. */
  isWithoutKubelet?: true;
  /** True if the pods run in another cluster, where the operator cannot observe them. */
  isRemote?: true;
}

/** Parses a control-plane object. For an unknown kind, only the replica count and version are read. */
export function readControlPlane(raw: unknown): ControlPlane {
  const spec = at(raw, 'spec');
  const layout = findControlPlaneKind(getString(raw, 'kind') ?? '')?.audit;
  const getFlag = (name: string) => layout && findFlag(at(spec, ...layout.flags), name);
  const flag = getFlag('audit-policy-file');
  // RKE2 enables audit logging by default and copies the policy from this Secret to a fixed path, so the Secret name must contain the hash.
  // https://github.com/rancher/cluster-api-provider-rke2/blob/c8a3286ad22366f17faaab9c8fefb7eb80c52221/pkg/rke2/config.go#L186-L203
  const secret =
    flag === undefined ? getString(spec, 'serverConfig', 'auditPolicySecret', 'name') : undefined;
  const policyFile = flag ?? secret;
  const file = flag === undefined ? undefined : layout?.files(spec, flag);
  const nodes = getNumber(spec, 'replicas');
  const version = getShortString(raw, 'status', 'version');
  return {
    ...(policyFile === undefined ? {} : { policyFile: cutString(policyFile, 512) }),
    hasPolicyFile: secret !== undefined || file !== undefined,
    ...file,
    hasBackend:
      secret !== undefined || BACKEND_FLAGS.some((name) => !['', '/dev/null'].includes(getFlag(name) ?? '')),
    ...(nodes === undefined ? {} : { nodes }),
    ...(version === undefined ? {} : { version }),
    ...(isUpgrading(getString(spec, 'version'), version) ? { isUpgrading: true } : {}),
    ...(hasPauseAnnotation(raw) ? { isPaused: true } : {}),
    ...(isWithoutKubelet(spec) ? { isWithoutKubelet: true } : {}),
    ...((at(spec, 'remoteHostCluster') ?? at(spec, 'kubeconfigRef')) ? { isRemote: true } : {}),
  };
}

/** Compares only major, minor and patch, because providers format the distribution suffix inconsistently. */
function isUpgrading(...versions: (string | undefined)[]): boolean {
  const [desired, running] = versions.map((version) => /^v?(\d+\.\d+\.\d+)/.exec(version ?? '')?.[1]);
  return desired !== undefined && running !== undefined && desired !== running;
}

function isWithoutKubelet(spec: unknown): boolean {
  const args = getList(spec, 'k0sConfigSpec', 'args');
  const hasKubelet = ['--enable-worker', '--enable-worker=true'].some((flag) => args.includes(flag));
  return at(spec, 'k0sConfigSpec') !== undefined && !hasKubelet;
}

const BACKEND_FLAGS = ['audit-log-path', 'audit-webhook-config-file'];

/** Finds the last occurrence of a flag. Providers store flags as a map, a list of `{name, value}` or a list of `--flag=value`. */
function findFlag(flags: unknown, name: string): string | undefined {
  if (isObject(flags)) return getString(flags, name);
  const values = (Array.isArray(flags) ? flags : []).flatMap((entry: unknown) => {
    if (typeof entry !== 'string')
      return getString(entry, 'name') === name ? (getString(entry, 'value') ?? []) : [];
    const [found, ...value] = entry.replace(/^--/, '').split('=');
    return found === name ? value.join('=') : [];
  });
  return values.at(-1);
}
