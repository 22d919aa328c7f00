import type { AcceptedPolicy } from '../../../policy/content.ts';
import {
  compareVersions,
  formatVersion,
  parseKubernetesVersion,
  type KubernetesVersion,
} from '../../../policy/kubernetes-version.ts';
import { formatErrors } from '../../../policy/problem.ts';
import type { ClusterDeployment } from '../objects/cluster-deployment.ts';
import type { HelmRelease } from '../objects/helm-release.ts';

/** The Kubernetes version that a policy must suit, and how sure that is. */
export interface TargetVersion {
  version: KubernetesVersion;
  /** Neither annotation nor status is certain, so the assumed version counted as well. */
  assumed: boolean;
  /** The annotation as written, when it is not a version and therefore ignored. */
  unreadableAnnotation?: string;
}

/**
 * Returns the lowest version that may read the policy: of the annotation, the control plane itself, and `status.k8sVersion`. The status is
 * copied from the template, so it is ahead of the machines while Flux rolls out an installed release. Until then the assumed version
 * counts as well, unless there is an annotation or the control plane names its version.
 */
export function determineTargetVersion(
  { deployment, helmRelease, runningVersion }: VersionSources,
  assumedVersion: KubernetesVersion,
): TargetVersion {
  const annotated = parse(deployment.annotatedVersion);
  const running = parse(runningVersion);
  const reported = parse(deployment.statusVersion);
  const mayHaveBeenRaised = helmRelease !== undefined && helmRelease.installed && !helmRelease.settled;
  const isCertain = annotated !== undefined || running !== undefined;
  const assumed = !isCertain && (reported === undefined || mayHaveBeenRaised);
  const known = pickLowest(pickLowest(annotated, running), reported);
  return {
    version: (assumed ? pickLowest(known, assumedVersion) : known) ?? assumedVersion,
    assumed,
    ...(deployment.annotatedVersion !== undefined && annotated === undefined
      ? { unreadableAnnotation: deployment.annotatedVersion }
      : {}),
  };
}

export interface VersionSources {
  deployment: ClusterDeployment;
  helmRelease?: HelmRelease | undefined;
  /** The version of the oldest control-plane node, as its object has it. */
  runningVersion?: string | undefined;
}

/** Names the Kubernetes version that the policy was checked for, and whether it is assumed. */
export function describeTargetVersion(target: TargetVersion): string {
  const version = formatVersion(target.version);
  if (target.unreadableAnnotation !== undefined) {
    return `Checked for Kubernetes ${version}. Annotation auditpolicy.dev/kubernetes-version is ${JSON.stringify(target.unreadableAnnotation.slice(0, 40))}, which is not a version. Write it like "v1.34".`;
  }
  return target.assumed
    ? `Kubernetes version unknown, assumed ${version}.`
    : `Checked for Kubernetes ${version}.`;
}

/** Explains why a cluster's kube-apiserver would refuse a policy that newer ones accept; undefined if it would accept it. */
export function describeUnsupportedPolicy(
  name: string,
  policy: AcceptedPolicy,
  target: TargetVersion,
): string | undefined {
  const problems = policy.checkVersion(target.version);
  if (problems.length === 0) return undefined;
  return `ClusterAuditPolicy "${name}": not supported by kube-apiserver ${formatVersion(target.version)} of this cluster. ${formatErrors(problems)} ${describeTargetVersion(target)}`;
}

function parse(text: string | undefined): KubernetesVersion | undefined {
  return text === undefined ? undefined : parseKubernetesVersion(text);
}

function pickLowest(
  a: KubernetesVersion | undefined,
  b: KubernetesVersion | undefined,
): KubernetesVersion | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return compareVersions(a, b) <= 0 ? a : b;
}
