import { quoted } from '../../../text/escape.ts';

export type Result = 'enforced' | 'not enforced' | 'unknown';

export interface Verdict {
  result: Result;
  /** Empty when `enforced`. */
  reason: string;
}

/** One running kube-apiserver. Flags that are not set are empty. */
export interface ApiServer {
  /** By the clock of its own machine (RFC 3339). */
  startTime: string;
  /** The same moment by the clock of the management cluster, epoch milliseconds. */
  startedMs: number;
  auditPolicyFile: string;
  auditLogPath: string;
  auditWebhookConfigFile: string;
}

/** The desired policy of a cluster. */
export interface Desired {
  hash: string;
  /** When the management cluster first had the hash for this cluster, epoch milliseconds; infinite when it has not. */
  writtenMs: number;
}

/**
 * Evaluates a cluster by its API servers; the worst one decides. Pure.
 * @param live the number of API servers that run
 */
export function evaluateCluster(apiServers: readonly Verdict[], live: number): Verdict {
  const all = Math.max(live, apiServers.length);
  const worst = (result: Result): Verdict | undefined => {
    const found = apiServers.filter((each) => each.result === result);
    const subject = all === 1 ? 'kube-apiserver' : `${found.length} of ${all} API servers`;
    return found[0] && { result, reason: `${subject}: ${found[0].reason}` };
  };
  // One that has not answered may be worse than all that have.
  const unanswered: Verdict | undefined =
    apiServers.length < live || all === 0
      ? {
          result: 'unknown',
          reason: `answers came from ${apiServers.length} of ${live} API servers. Try again, or use --child-kubeconfig with another address.`,
        }
      : undefined;
  return worst('not enforced') ?? unanswered ?? worst('unknown') ?? { result: 'enforced', reason: '' };
}

/**
 * Evaluates one API server. A policy file is read at the start only, so the name of the file and the time of the start identify its content.
 * Pure.
 */
export function evaluateApiServer(server: ApiServer, { hash, writtenMs }: Desired): Verdict {
  const { auditLogPath, auditPolicyFile, auditWebhookConfigFile, startedMs } = server;
  const notEnforced = (reason: string): Verdict => ({ result: 'not enforced', reason });
  const unknown = (reason: string): Verdict => ({ result: 'unknown', reason });
  const file = auditPolicyFile.split('/').at(-1) ?? '';
  if (file === '')
    return notEnforced(
      '--audit-policy-file is not set. The chart must use audit.policyRef: see "kubectl audit-policy docs control-planes".',
    );
  if (auditLogPath === '' && auditWebhookConfigFile === '')
    return notEnforced('it records nothing. Set --audit-log-path or --audit-webhook-config-file.');
  if (!file.includes(`policy-${hash}`)) {
    return /[0-9a-f]{8}/.test(file)
      ? notEnforced(
          `the policy file is ${quoted(file)}, not "policy-${hash}.yaml". Run "status" to see the rollout.`,
        )
      : unknown(
          `the policy file is ${quoted(file)}, which has no hash. See "kubectl audit-policy docs control-planes".`,
        );
  }
  // For instance after a policy was changed and changed back.
  if (startedMs < writtenMs)
    return unknown('it started before the hash was written, so it may use older content. Restart it.');
  return { result: 'enforced', reason: '' };
}
