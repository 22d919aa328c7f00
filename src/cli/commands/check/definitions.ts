import { at, isObject, getList, getString } from '../../../api/json.ts';
import * as kinds from '../../../api/kinds.ts';
import { readCrd } from '../../../operator/controllers/cluster-store.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { listAll } from '../../../framework/kube/list-all.ts';
import { getAnnotation, getLabel } from '../../../operator/plan/objects/object-meta.ts';
import { findRawCrd, isServed, POLICIES_HINT } from '../../fleet/read/read-fleet.ts';
import { failed, info, ok, warn, type Finding } from './finding.ts';
import { checkAccess } from './permissions.ts';

/** The results of the CRD checks. Other checks depend on these results. */
export interface CrdChecks {
  findings: Finding[];
  /** True if KCM 1.10 or newer is installed. */
  kcmPresent: boolean;
  /** True if any version of KCM is installed. */
  hasManagements: boolean;
  kcmNamespace: string | undefined;
  isReferencePruned: boolean;
  hasPolicies: boolean;
  hasDeployments: boolean;
  hasHelmReleases: boolean;
  /** Whether a HelmRelease's `dependsOn` supports `readyExpr`. Undefined if that is unknown. */
  hasReadyExpr: boolean | undefined;
}

interface CrdCheck {
  finding?: Finding;
  isServed: boolean;
  /** Undefined if the CRD could not be read. */
  keepsAuditPolicy?: boolean;
  /** True for KCM's ClusterAuditPolicy CRD, whose spec is immutable. */
  isSpecImmutable?: boolean;
  /** Whether the schema comes from this project. Undefined if that is unknown. */
  isOurs?: boolean | undefined;
  releaseNamespace?: string | undefined;
  hasReadyExpr?: boolean | undefined;
}

/** Checks that the CRDs are installed and served. With `acceptsOldKcm`, KCM older than 1.10 does not fail the check. */
export async function checkDefinitions(client: KubeClient, acceptsOldKcm = false): Promise<CrdChecks> {
  const check = (kind: kinds.Resource, missing: MissingCrdOptions) => checkDefinition(client, kind, missing);
  const [policies, deployments, helmReleases, reports, managements] = await Promise.all([
    check(kinds.CLUSTER_AUDIT_POLICIES, {
      isRequired: true,
      hint: POLICIES_HINT,
    }),
    check(kinds.CLUSTER_DEPLOYMENTS, {
      isRequired: true,
      hint: 'Install KCM. Without KCM, install the chart with crds.standaloneClusterDeployment=true',
    }),
    check(kinds.HELM_RELEASES, {
      isRequired: true,
      hint: "Install Flux's helm-controller, or set the chart value injection.enabled or clusterClass.enabled",
    }),
    check(kinds.CLUSTER_AUDIT_REPORTS, {
      isRequired: false,
      hint: 'The operator cannot report on policies that KCM writes',
    }),
    check(kinds.MANAGEMENTS, { isRequired: false, hint: '' }),
  ]);
  const keeps = deployments.keepsAuditPolicy ?? deployments.isServed;
  const findings = [policies, deployments, helmReleases, reports].flatMap(({ finding }) => finding ?? []);
  const crd = kinds.crdName(kinds.CLUSTER_DEPLOYMENTS);
  if (deployments.isServed && deployments.keepsAuditPolicy !== undefined) {
    findings.push(
      keeps
        ? ok('reference', `CRD ${crd}: keeps spec.auditPolicy`)
        : (acceptsOldKcm ? warn : failed)(
            'reference',
            `CRD ${crd}: drops spec.auditPolicy, so no cluster can reference a policy. Upgrade KCM to 1.10 or newer`,
          ),
    );
  }
  if (deployments.keepsAuditPolicy === false && policies.isSpecImmutable === false)
    findings.push(warn('kcm-upgrade', UPGRADE_WARNING));
  if (managements.isServed && keeps && deployments.isOurs === false && policies.isOurs)
    findings.push(failed('kcm-crd', REPLACED_CRD));
  return {
    findings,
    hasManagements: managements.isServed,
    kcmNamespace: managements.releaseNamespace,
    kcmPresent: managements.isServed && keeps,
    isReferencePruned: deployments.isServed && !keeps,
    hasPolicies: policies.isServed,
    hasDeployments: deployments.isServed,
    hasHelmReleases: helmReleases.isServed,
    hasReadyExpr: helmReleases.hasReadyExpr,
  };
}

const UPGRADE_WARNING = `KCM 1.10 has its own CRD ${kinds.crdName(kinds.CLUSTER_AUDIT_POLICIES)}, so "helm upgrade" of KCM fails with "invalid ownership metadata". Add --take-ownership to that command`;

const REPLACED_CRD = `CRD ${kinds.crdName(kinds.CLUSTER_AUDIT_POLICIES)}: this project's schema has replaced KCM's, so policies can be edited, and KCM delivers an edit to all clusters without a canary. Set the chart value crds.k0rdent=never, and then apply that CRD from KCM's chart again`;

interface MissingCrdOptions {
  isRequired: boolean;
  hint: string;
}

async function checkDefinition(
  client: KubeClient,
  kind: kinds.Resource,
  missing: MissingCrdOptions,
): Promise<CrdCheck> {
  const name = kinds.crdName(kind);
  const check = `crd/${name}`;
  const absent = (): CrdCheck => ({
    isServed: false,
    ...(missing.hint === ''
      ? {}
      : {
          finding: (missing.isRequired ? failed : info)(check, `CRD ${name}: not installed. ${missing.hint}`),
        }),
  });
  try {
    const raw = await findRawCrd(client, kind);
    return raw === undefined ? absent() : evaluate(raw, kind, check);
  } catch (error) {
    if (!isKubeError(error, 'Forbidden')) throw error;
    if (!(await isServed(client, kind))) return absent();
    return {
      isServed: true,
      finding: {
        ...ok(check, `CRD ${name}: served (you have no permission to see its owner)`),
        // Only the ClusterDeployment schema has to be checked. For other kinds, the CRD is only read to report its owner.
        ...(kind === kinds.CLUSTER_DEPLOYMENTS ? { unseen: 'aside' as const } : {}),
      },
    };
  }
}

function evaluate(raw: unknown, kind: kinds.Resource, check: string): CrdCheck {
  const { served, keepsAuditPolicy, isSpecImmutable = false, releaseNamespace } = readCrd(raw, kind);
  const name = kinds.crdName(kind);
  const schema = describeSchema(raw, kind);
  const origin = [schema?.text, describeOwner(raw)].filter((word) => word !== undefined).join(', ');
  const problem = findCrdProblem(raw, kind, served);
  const finding =
    problem === undefined
      ? ok(check, `CRD ${name}: served; ${origin}`)
      : failed(check, `CRD ${name}: ${problem}; ${origin}`);
  const dependency = at(
    findVersion(raw, kind),
    ...SPEC_SCHEMA,
    'properties',
    'dependsOn',
    'items',
    'properties',
  );
  return {
    isServed: served,
    hasReadyExpr: isObject(dependency) ? 'readyExpr' in dependency : undefined,
    keepsAuditPolicy,
    isSpecImmutable,
    releaseNamespace,
    isOurs: schema?.isOurs,
    finding,
  };
}

function findCrdProblem(raw: unknown, { version }: kinds.Resource, served: boolean): string | undefined {
  const condition = (type: string) =>
    getList(raw, 'status', 'conditions').find((entry) => getString(entry, 'type') === type);
  const isTrue = (type: string) => getString(condition(type), 'status') === 'True';
  const readMessage = (type: string) =>
    getString(condition(type), 'message') ?? 'no message from the API server';
  if (at(raw, 'metadata', 'deletionTimestamp') !== undefined) return 'is being deleted';
  if (!isTrue('NamesAccepted')) return `its names are not accepted: ${readMessage('NamesAccepted')}`;
  if (!isTrue('Established')) return `is not established: ${readMessage('Established')}`;
  if (isTrue('NonStructuralSchema'))
    return `its schema is not structural: ${readMessage('NonStructuralSchema')}`;
  return served ? undefined : `does not serve version ${version}`;
}

const SPEC_SCHEMA = ['schema', 'openAPIV3Schema', 'properties', 'spec'];

function findVersion(raw: unknown, { version }: kinds.Resource): unknown {
  return getList(raw, 'spec', 'versions').find((entry) => getString(entry, 'name') === version);
}

/** Infers from a CRD's schema whether it comes from KCM or from this project. */
function describeSchema(raw: unknown, kind: kinds.Resource): { text: string; isOurs: boolean } | undefined {
  const version = findVersion(raw, kind);
  const spec = at(version, ...SPEC_SCHEMA);
  const preservesUnknown = (schema: unknown) => at(schema, 'x-kubernetes-preserve-unknown-fields') === true;
  if (kind === kinds.CLUSTER_AUDIT_POLICIES) {
    const isImmutable = getList(spec, 'x-kubernetes-validations').some(
      (entry) => getString(entry, 'rule') === 'self == oldSelf',
    );
    if (isImmutable) return { text: "KCM's schema, which drops misspelt fields", isOurs: false };
    if (preservesUnknown(at(spec, 'properties', 'policy')))
      return { text: "this project's schema", isOurs: true };
    return isObject(at(version, 'subresources', 'status'))
      ? { text: "this project's strict schema", isOurs: true }
      : undefined;
  }
  if (kind !== kinds.CLUSTER_DEPLOYMENTS) return undefined;
  return preservesUnknown(spec)
    ? { text: "this project's schema for fleets without KCM", isOurs: true }
    : { text: "KCM's schema", isOurs: false };
}

/** Uses a CRD's labels, annotations or managed fields to identify the tool that installed the CRD. */
function describeOwner(raw: unknown): string {
  const helm = getAnnotation(raw, 'meta.helm.sh/release-name');
  if (helm !== undefined) {
    return `Helm release ${getAnnotation(raw, 'meta.helm.sh/release-namespace') ?? ''}/${helm}`;
  }
  const flux = getLabel(raw, 'kustomize.toolkit.fluxcd.io/name');
  if (flux !== undefined) {
    return `Flux Kustomization ${getLabel(raw, 'kustomize.toolkit.fluxcd.io/namespace') ?? ''}/${flux}`;
  }
  const argo =
    getLabel(raw, 'argocd.argoproj.io/instance') ?? getAnnotation(raw, 'argocd.argoproj.io/tracking-id');
  if (argo !== undefined) return `Argo CD application ${argo.split(':')[0] ?? ''}`;
  const managers = getList(raw, 'metadata', 'managedFields')
    .filter((entry) => !getString(entry, 'subresource'))
    .flatMap((entry) => getString(entry, 'manager') ?? []);
  const unique = [...new Set(managers)].map((manager) => `"${manager}"`);
  return unique.length === 0 ? 'owner unknown' : `written by ${unique.join(', ')}`;
}

const CHECK = 'kcm';

/** These KCM versions lack permission to delete ConfigMaps, so they get stuck when a cluster's policy is cleared. */
const BUGGY_KCM_VERSIONS = /^v?1\.11\.[0-4]$/;
/** The ServiceAccount used by a default KCM installation. */
const KCM_ACCOUNT = { namespace: 'kcm-system', name: 'kcm-controller-manager' };
const KCM_BUG_ADVICE =
  'Without that permission, KCM cannot clear a policy, and then applies no further changes to that cluster. Upgrade KCM to 1.12, or grant the permission: see "kubectl audit-policy docs kcm"';

/** Reports the KCM version, which is read from the Release that the Management object references. */
export async function checkKcm(client: KubeClient, { hasManagements }: CrdChecks): Promise<Finding> {
  if (!hasManagements) return info(CHECK, 'KCM: not installed, so the operator writes all policies');
  try {
    const names = await listAll(
      client,
      kinds.MANAGEMENTS,
      {},
      (raw) => getString(raw, 'status', 'release') ?? getString(raw, 'spec', 'release') ?? '',
    );
    const name = names.find((candidate) => candidate !== '');
    if (name === undefined) return reportUnknownVersion('no Management references a Release');
    const version = getString(await client.find(kinds.RELEASES, { name }), 'spec', 'version');
    if (version === undefined) return reportUnknownVersion(`Release "${name}" has none`);
    const found = `KCM ${version} (Release "${name}")`;
    return BUGGY_KCM_VERSIONS.test(version) ? await checkClearPermission(client, found) : info(CHECK, found);
  } catch (error) {
    if (!isKubeError(error, 'Forbidden')) throw error;
    return { ...reportUnknownVersion(error.message), unseen: 'aside' };
  }
}

async function checkClearPermission(client: KubeClient, kcm: string): Promise<Finding> {
  const account = `ServiceAccount ${KCM_ACCOUNT.namespace}/${KCM_ACCOUNT.name}`;
  try {
    return (await checkAccess(client, { group: '', resource: 'configmaps', verb: 'delete' }, KCM_ACCOUNT))
      ? info(CHECK, `${kcm}: ${account} has been granted the permission to delete ConfigMaps`)
      : warn(CHECK, `${kcm}: ${account} is missing the permission to delete ConfigMaps. ${KCM_BUG_ADVICE}`);
  } catch (error) {
    if (!isKubeError(error, 'Forbidden')) throw error;
    const message = `${kcm}: ships without permission to delete ConfigMaps, and you may not check whether it was granted. ${KCM_BUG_ADVICE}`;
    return { ...warn(CHECK, message), unseen: 'aside' };
  }
}

function reportUnknownVersion(why: string): Finding {
  return info(CHECK, `KCM: installed, but its version is unknown (${why})`);
}
