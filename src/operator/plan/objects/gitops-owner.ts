import { at, getList, getShortString, getString } from '../../../api/json.ts';
import { ANNOTATION_HELM_RELEASE, LABEL_FLUX_NAME, LABEL_FLUX_NAMESPACE } from '../../../api/names.ts';
import { getAnnotation, getLabel } from './object-meta.ts';

const KUSTOMIZE_GROUP = 'kustomize.toolkit.fluxcd.io';
const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';
const FLUX_MANAGERS = ['kustomize-controller', 'helm-controller'];
const ARGO_MANAGERS = ['argocd-controller', 'argocd-application-controller'];

export type GitOpsKind = 'Kustomization' | 'HelmRelease' | 'Application';

const OWNER_LABELS: Readonly<Record<GitOpsKind, string>> = {
  Kustomization: 'Flux Kustomization',
  HelmRelease: 'Flux HelmRelease',
  Application: 'Argo CD application',
};

/** Describes the Flux or Argo CD object that applies this object from Git, and would therefore undo a change. */
export function findGitOpsOwner(raw: unknown): string | undefined {
  const owner = readGitOpsOwner(raw);
  return owner && `${OWNER_LABELS[owner.kind]} ${owner.name}`;
}

export function readGitOpsOwner(raw: unknown): { kind: GitOpsKind; name: string } | undefined {
  const kustomization = getLabel(raw, `${KUSTOMIZE_GROUP}/name`);
  if (kustomization !== undefined && !isSkippedByFlux(raw))
    return {
      kind: 'Kustomization',
      name: `${getLabel(raw, `${KUSTOMIZE_GROUP}/namespace`) ?? ''}/${kustomization}`,
    };
  const release = getLabel(raw, LABEL_FLUX_NAME);
  if (release !== undefined)
    return { kind: 'HelmRelease', name: `${getLabel(raw, LABEL_FLUX_NAMESPACE) ?? ''}/${release}` };
  // Before version 3, Argo CD tracks objects by a label that Helm charts also set, so that label alone proves nothing.
  const application =
    getAnnotation(raw, 'argocd.argoproj.io/tracking-id')?.split(':')[0] ??
    getLabel(raw, 'argocd.argoproj.io/instance') ??
    (isOwnedBy(raw, ARGO_MANAGERS, 'f:spec') ? getLabel(raw, 'app.kubernetes.io/instance') : undefined);
  return application === undefined ? undefined : { kind: 'Application', name: application };
}

/** Names the tool that applies an object, for a message. Users write these fields, so nothing stays that could pass for a quoted command. */
export function findApplier(raw: unknown): string | undefined {
  const release = getAnnotation(raw, ANNOTATION_HELM_RELEASE);
  // Cluster API's controllers, which fill in the spec, are all called "manager".
  const writer = getList(raw, 'metadata', 'managedFields').find(
    (entry) =>
      at(entry, 'fieldsV1', 'f:spec') !== undefined &&
      !/^(?:manager$|capi-)/.test(getString(entry, 'manager') ?? ''),
  );
  const manager = getShortString(writer, 'manager')?.replace(/^kubectl-.*/, 'kubectl');
  return (findGitOpsOwner(raw) ?? (release ? `Helm release ${release}` : manager))?.replace(
    /[^\w ./-]/g,
    '?',
  );
}

/** Like `findGitOpsOwner`, but only if Git sets this annotation. */
export function findAnnotationOwner(raw: unknown, annotation: string): string | undefined {
  const path = ['f:metadata', 'f:annotations', `f:${annotation}`];
  const isInGit =
    isOwnedBy(raw, [...FLUX_MANAGERS, ...ARGO_MANAGERS], ...path) || wasAppliedByArgo(raw, annotation);
  return isInGit ? findGitOpsOwner(raw) : undefined;
}

/** A client-side apply does not become an owner of a value that is already set, but records its manifest. */
function wasAppliedByArgo(raw: unknown, annotation: string): boolean {
  return (
    isOwnedBy(raw, ARGO_MANAGERS, 'f:metadata', 'f:annotations', `f:${LAST_APPLIED}`) &&
    getString(raw, 'metadata', 'annotations', LAST_APPLIED)?.includes(`"${annotation}":`) === true
  );
}

/** Returns the field manager, such as Helm 4, whose next apply would conflict with a changed spec. */
export function findServerSideApplier(raw: unknown): string | undefined {
  const entry = getList(raw, 'metadata', 'managedFields').find(
    (each) => getString(each, 'operation') === 'Apply' && at(each, 'fieldsV1', 'f:spec') !== undefined,
  );
  return getString(entry, 'manager');
}

/** https://fluxcd.io/flux/components/kustomize/kustomizations/#controlling-the-apply-behavior-of-resources */
function isSkippedByFlux(raw: unknown): boolean {
  const [mode, reconcile] = [`${KUSTOMIZE_GROUP}/ssa`, `${KUSTOMIZE_GROUP}/reconcile`].map((key) =>
    (getAnnotation(raw, key) ?? getLabel(raw, key))?.toLowerCase(),
  );
  return reconcile === 'disabled' || mode === 'ignore' || mode === 'ifnotpresent';
}

function isOwnedBy(raw: unknown, managers: readonly string[], ...path: string[]): boolean {
  return getList(raw, 'metadata', 'managedFields').some(
    (entry) =>
      managers.includes(getString(entry, 'manager') ?? '') && at(entry, 'fieldsV1', ...path) !== undefined,
  );
}
