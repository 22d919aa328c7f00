import type { KubernetesVersion } from '../../src/policy/kubernetes-version.ts';
import { roundTripPolicy } from '../../src/policy/render/render.ts';
import type { AuditPolicy } from '../../src/policy/types.ts';
import { NO_RULES, aggregateErrors, validatePolicy } from '../../src/policy/validate.ts';

/**
 * Returns the error with which the given kube-apiserver version fails to load the rendered policy (`LoadPolicyFromBytes` in
 * k8s.io/apiserver, pkg/audit/policy/reader.go), or the reason why the policy cannot be rendered. Returns undefined if the policy loads.
 */
export function predictLoadError(policy: AuditPolicy, version: KubernetesVersion): string | undefined {
  const read = roundTripPolicy(policy);
  if (!read.ok) return read.error;
  const errors = validatePolicy(read.policy, version);
  if (errors.length > 0) return aggregateErrors(errors);
  return (policy.rules ?? []).length === 0 ? NO_RULES : undefined;
}
