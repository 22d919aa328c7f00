import type { KubernetesVersion } from '../../src/policy/kubernetes-version.ts';
import { roundTripPolicy } from '../../src/policy/render/render.ts';
import type { AuditPolicy } from '../../src/policy/types.ts';
import { NO_RULES, aggregate, validatePolicy } from '../../src/policy/validate.ts';

/**
 * Returns the message with which kube-apiserver of that version refuses to start with the rendered policy
 * (`LoadPolicyFromBytes` of k8s.io/apiserver's pkg/audit/policy/reader.go). If the policy cannot be rendered, returns
 * the reason. Returns undefined if the API server would start.
 */
export function predictLoadError(policy: AuditPolicy, version: KubernetesVersion): string | undefined {
  const read = roundTripPolicy(policy);
  if (!read.ok) return read.error;
  const errors = validatePolicy(read.policy, version);
  if (errors.length > 0) return aggregate(errors);
  return (policy.rules ?? []).length === 0 ? NO_RULES : undefined;
}
