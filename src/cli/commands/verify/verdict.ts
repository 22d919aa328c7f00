import { quoted } from '../../../text/escape.ts';
import type { Period } from './earlier-periods.ts';
import { keepsEvents } from '../../../operator/plan/objects/api-server/config.ts';

export type EnforcementStatus = 'enforced' | 'not enforced' | 'unknown';

export interface Verdict {
  result: EnforcementStatus;
  /** Empty if the result is `enforced`. */
  reason: string;
}

/** A running kube-apiserver. Unset flags are empty strings. */
export interface ApiServer {
  /** The start time according to the server's own clock (RFC 3339). */
  startTime: string;
  /** The start time according to the management cluster's clock, in epoch milliseconds. */
  startedMs: number;
  auditPolicyFile: string;
  auditLogPath: string;
  auditWebhookConfigFile: string;
}

export interface DesiredRevision {
  hash: string;
  /** The time (epoch milliseconds) at which the hash was first written for this cluster, or Infinity if it never was. */
  writtenMs: number;
  /** When the revision was deployed before an edit that has since been reverted. */
  earlier?: readonly Period[];
}

/** Combines the verdicts of a cluster's API servers. The worst verdict wins. `live` is the number of running API servers. */
export function evaluateCluster(apiServers: readonly Verdict[], live: number): Verdict {
  const all = Math.max(live, apiServers.length);
  const worst = (result: EnforcementStatus): Verdict | undefined => {
    const found = apiServers.filter((server) => server.result === result);
    const subject = all === 1 ? 'kube-apiserver' : `${found.length} of ${all} API servers`;
    return found[0] && { result, reason: `${subject}: ${found[0].reason}` };
  };
  // A server that did not respond could be in a worse state than the servers that responded.
  const unanswered: Verdict | undefined =
    apiServers.length < live || all === 0
      ? {
          result: 'unknown',
          reason: `answers came from ${apiServers.length} of ${live} API servers. Try again, or use --child-kubeconfig with another address.`,
        }
      : undefined;
  return worst('not enforced') ?? unanswered ?? worst('unknown') ?? { result: 'enforced', reason: '' };
}

/** kube-apiserver reads its policy file only at startup, so the file name and the start time together identify the policy. */
export function evaluateApiServer(
  server: ApiServer,
  { earlier = [], hash, writtenMs }: DesiredRevision,
): Verdict {
  const { auditLogPath, auditPolicyFile, auditWebhookConfigFile, startedMs } = server;
  const notEnforced = (reason: string): Verdict => ({ result: 'not enforced', reason });
  const unknown = (reason: string): Verdict => ({ result: 'unknown', reason });
  const file = auditPolicyFile.split('/').at(-1) ?? '';
  if (file === '')
    return notEnforced(
      startedMs < writtenMs
        ? '--audit-policy-file is not set, and the server is older than the policy. Run "status" to see the rollout.'
        : '--audit-policy-file is not set. Run "status" to see why the control plane does not pass the policy on.',
    );
  if (!keepsEvents(auditLogPath) && auditWebhookConfigFile === '')
    return notEnforced(
      'it records nothing. Set --audit-log-path or --audit-webhook-config-file. A log in /dev/null does not count.',
    );
  if (!file.includes(`policy-${hash}`)) {
    return /[0-9a-f]{8}/.test(file)
      ? notEnforced(
          `the policy file is ${quoted(file)}, not "policy-${hash}.yaml". Run "status" to see the rollout.`,
        )
      : unknown(
          `the policy file is ${quoted(file)}, which has no hash. Run "status" to see the rollout, or see "kubectl audit-policy docs control-planes".`,
        );
  }
  // A server that started during a reverted edit may have read the edit under this file name.
  if (startedMs < writtenMs && !earlier.some(({ fromMs, toMs }) => fromMs <= startedMs && startedMs < toMs))
    return unknown('it started before the revision was written, so it may use older content. Restart it.');
  return { result: 'enforced', reason: '' };
}
