import { at, isObject, getShortString, getList, getNumber, getString } from '../../../api/json.ts';
import { cutString } from '../../../text/escape.ts';
import { hasPauseAnnotation } from './capi-cluster.ts';
import { findControlPlaneKind } from './control-plane-kinds.ts';

/**
 * The facts of a control-plane object that show whether its API servers read the audit policy. Nothing else is kept, because specs can
 * hold passwords.
 */
export interface ControlPlane {
  /** The path in `--audit-policy-file`. */
  policyFile?: string;
  /** A file or a mount of the object provides that path. */
  hasPolicyFile: boolean;
  /** The API servers write events to a log or send them to a webhook. Without either, they record nothing. */
  hasBackend: boolean;
  /** `spec.replicas`. */
  nodes?: number;
  /** The Kubernetes version of the oldest node. */
  version?: string;
  /** `spec.version` is another Kubernetes version than that of the oldest node. */
  isUpgrading?: true;
  /** It has Cluster API's pause annotation. */
  isPaused?: true;
  /** Its Machines run no kubelet (k0s without `--enable-worker`), so they never become ready. */
  isWithoutKubelet?: true;
  /** Its pods run in another cluster, where the operator cannot see them. */
  isRemote?: true;
}

/** Reads a control-plane object; of an unknown kind, only the size and the version. */
export function readControlPlane(raw: unknown): ControlPlane {
  const spec = at(raw, 'spec');
  const layout = findControlPlaneKind(getString(raw, 'kind') ?? '')?.audit;
  const getFlag = (name: string) => layout && findFlag(at(spec, ...layout.flags), name);
  const flag = getFlag('audit-policy-file');
  // RKE2 writes the policy of this Secret to a file of its own, so the name of the Secret has to carry the hash. It then logs by default.
  const secret =
    flag === undefined ? getString(spec, 'serverConfig', 'auditPolicySecret', 'name') : undefined;
  const policyFile = flag ?? secret;
  const nodes = getNumber(spec, 'replicas');
  const version = getShortString(raw, 'status', 'version');
  return {
    ...(policyFile === undefined ? {} : { policyFile: cutString(policyFile, 512) }),
    hasPolicyFile: secret !== undefined || (flag !== undefined && layout?.files(spec, flag) === true),
    hasBackend: secret !== undefined || BACKEND_FLAGS.some((name) => Boolean(getFlag(name))),
    ...(nodes === undefined ? {} : { nodes }),
    ...(version === undefined ? {} : { version }),
    ...(isUpgrading(getString(spec, 'version'), version) ? { isUpgrading: true } : {}),
    ...(hasPauseAnnotation(raw) ? { isPaused: true } : {}),
    ...(isWithoutKubelet(spec) ? { isWithoutKubelet: true } : {}),
    ...((at(spec, 'remoteHostCluster') ?? at(spec, 'kubeconfigRef')) ? { isRemote: true } : {}),
  };
}

/** Compares only the three numbers, because providers spell the suffix of their distribution in several ways. */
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

/** Finds a flag in the forms of all providers: a map, a list of `{name, value}`, a list of `--flag=value`. The last one counts. */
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
