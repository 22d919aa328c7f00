import {
  at,
  isObject,
  getShortString,
  getList,
  getNumber,
  getString,
  type JsonObject,
} from '../../../api/json.ts';
import { K0RDENT_GROUP, LABEL_KCM_MANAGED } from '../../../api/names.ts';
import { copyString } from '../../../text/escape.ts';
import { quoteCondition } from './condition-text.ts';
import { getLabel, omitUndefined, readObjectMeta, type ObjectMeta } from './object-meta.ts';
import { readPolicyRefOwners, readValuesWriter, type PolicyRefOwner } from './managed-fields.ts';

/** The contents of `spec.values.audit.policyRef`, regardless of who wrote it. */
export interface PolicyRef {
  name?: string;
  key?: string;
  hash?: string;
  /** True if the reference has exactly these three string fields, which is how the operator and KCM write it. */
  isComplete: boolean;
}

/** A Helm release in the HelmRelease's `status.history`. */
export interface ReleaseInfo {
  version: number;
  /** The digest of the release's values. */
  digest: string;
  /** True if the HelmRelease was already failing before the operator updated the values. Only set in the stored rollout state. */
  wasFailing?: true;
}

export interface HelmRelease extends ObjectMeta {
  /**
   * True if the HelmRelease has KCM's label or is owned by a ClusterDeployment. KCM restores a removed label within seconds.
   * https://github.com/k0rdent/kcm/blob/8373a2411e30dec10222b47566a75da8abfcaf43/internal/helm/release.go#L70
   */
  managedByKcm: boolean;
  suspended: boolean;
  /** Describes where the release is installed, if that is another cluster or namespace. */
  remoteTarget?: string;
  policyRef?: PolicyRef;
  /** Lists which of `.spec.values` and `.spec.values.audit` are empty, in managedFields notation. */
  emptyContainers: readonly string[];
  policyRefOwners: readonly PolicyRefOwner[];
  valuesWriter?: string;
  controlPlaneNumber?: number;
  /** True if Flux has successfully rolled out the current generation. */
  settled: boolean;
  /** The error that Flux reported for its last attempt to roll out the current generation. */
  failure?: string;
  /** True if Flux will retry the failed attempt automatically. */
  isRetried?: true;
  /** Why Flux has not tried to release this generation yet, for example because a dependency or source is not ready. */
  waitsFor?: string;
  /** True if Helm exceeded `spec.timeout` while waiting for the release's resources. */
  isTimeout?: true;
  /** True if Flux has rolled back the failed attempt. */
  isRemediated?: true;
  /** The last value of the `reconcile.fluxcd.io/resetAt` annotation that Flux has handled. */
  lastReset?: string;
  /** True if an attempt with the current values has failed, even if another attempt is now in progress. */
  hasFailedBefore?: true;
  /** The last generation that Flux tried to release, or 0. */
  attemptedGeneration: number;
  /** True if the release history is not empty. Restoring from a backup clears the history even though the cluster is still running. */
  installed: boolean;
  /** The latest Helm release, even if it failed. `isAttempt` is true if its values match those of Flux's last attempt. */
  newest?: ReleaseInfo & { isAttempt: boolean };
  /** The latest successful release. Its timestamp is for display only. */
  deployed?: ReleaseInfo & { timeMs?: number };
  /** The chart that Flux last tried to apply (`<chart>@<version>`), and its schema validation error for the `audit` values. */
  schemaError?: { chart: string; message: string };
  chartVersion?: string;
}

export function readHelmRelease(raw: unknown): HelmRelease {
  const meta = readObjectMeta(raw);
  const policyRef = at(raw, 'spec', 'values', 'audit', 'policyRef');
  const controlPlaneNumber = getNumber(raw, 'spec', 'values', 'controlPlaneNumber');
  const remoteTarget = readRemoteTarget(raw, meta.namespace);
  const failure = readFailure(raw, meta.generation);
  const valuesWriter = readValuesWriter(raw);
  const policyRefOwners = readPolicyRefOwners(raw);
  const waitsFor = readPendingReason(raw, meta.generation);
  const schemaError = failure === undefined ? undefined : readSchemaError(raw);
  const chartVersion = getShortString(raw, 'status', 'lastAttemptedRevision');
  return {
    ...meta,
    managedByKcm: getLabel(raw, LABEL_KCM_MANAGED) === 'true' || isOwnedByDeployment(raw),
    suspended: at(raw, 'spec', 'suspend') === true,
    ...(remoteTarget ? { remoteTarget } : {}),
    ...(isObject(policyRef) ? { policyRef: readPolicyRef(policyRef) } : {}),
    emptyContainers: [
      ...(isEmpty(at(raw, 'spec', 'values')) ? ['.spec.values'] : []),
      ...(isEmpty(at(raw, 'spec', 'values', 'audit')) ? ['.spec.values.audit'] : []),
    ],
    policyRefOwners,
    ...omitUndefined({ valuesWriter, controlPlaneNumber }),
    settled: isSettled(raw, meta.generation),
    ...(failure ? describeFailure(raw, failure) : {}),
    ...(hasFailedBefore(raw) ? { hasFailedBefore: true } : {}),
    attemptedGeneration: getNumber(raw, 'status', 'lastAttemptedGeneration') ?? 0,
    installed: getList(raw, 'status', 'history').length > 0,
    ...(waitsFor ? { waitsFor } : {}),
    ...readHistory(raw),
    ...(schemaError ? { schemaError } : {}),
    ...(chartVersion ? { chartVersion } : {}),
  };
}

function isOwnedByDeployment(raw: unknown): boolean {
  return getList(raw, 'metadata', 'ownerReferences').some(
    (owner) =>
      getString(owner, 'kind') === 'ClusterDeployment' &&
      getString(owner, 'apiVersion')?.startsWith(`${K0RDENT_GROUP}/`),
  );
}

function readHistory(raw: unknown): Pick<HelmRelease, 'newest' | 'deployed'> {
  const history = getList(raw, 'status', 'history');
  if (history.length === 0) return {};
  const readRelease = (entry: unknown): ReleaseInfo => ({
    version: getNumber(entry, 'version') ?? 0,
    digest: getShortString(entry, 'configDigest') ?? '',
  });
  const newest = readRelease(history[0]);
  const isAttempt = newest.digest === getString(raw, 'status', 'lastAttemptedConfigDigest');
  const deployed = history.find((entry) =>
    ['deployed', 'superseded'].includes(getString(entry, 'status') ?? ''),
  );
  const timeMs = Date.parse(getString(deployed, 'lastDeployed') ?? '');
  return {
    newest: { ...newest, isAttempt },
    ...(deployed
      ? { deployed: { ...readRelease(deployed), ...(Number.isNaN(timeMs) ? {} : { timeMs }) } }
      : {}),
  };
}

/**
 * Matches Helm's schema validation error as Flux reports it in a condition.
 * https://github.com/helm/helm/blob/00b3f0b198bfa855a0eb4db3f61b8ee4059c26eb/pkg/chartutil/values.go
 */
const SCHEMA_ERROR = /with chart (\S{1,253}): values don't meet the specifications of the schema/;

/** Extracts the schema validation error if it concerns the operator's part of the values. */
function readSchemaError(raw: unknown): HelmRelease['schemaError'] {
  const message =
    getString(findCondition(raw, 'Released'), 'message') ?? getString(findCondition(raw, 'Ready'), 'message');
  const chart = SCHEMA_ERROR.exec(message?.slice(0, 4096) ?? '')?.[1];
  const detail = message
    ?.slice(0, 4096)
    .split('\n')
    .map((line) => line.trimStart())
    .find((line) => line.startsWith('-') && /\baudit\b/.test(line));
  return chart === undefined || detail === undefined
    ? undefined
    : { chart: copyString(chart), message: copyString(detail.replace(/^-\s*/, '').slice(0, 200)) };
}

function isEmpty(value: unknown): boolean {
  return value === undefined || value === null || (isObject(value) && Object.keys(value).length === 0);
}

function readPolicyRef(raw: JsonObject): PolicyRef {
  const name = getShortString(raw, 'name');
  const key = getShortString(raw, 'key');
  const hash = getShortString(raw, 'hash');
  return {
    ...omitUndefined({ name, key, hash }),
    isComplete: [name, key, hash].every((text) => text !== undefined) && Object.keys(raw).length === 3,
  };
}

function readRemoteTarget(raw: unknown, namespace: string): string | undefined {
  if (at(raw, 'spec', 'kubeConfig') !== undefined) return 'another cluster (spec.kubeConfig)';
  const target = getShortString(raw, 'spec', 'targetNamespace');
  return target && target !== namespace ? `namespace "${target}" (spec.targetNamespace)` : undefined;
}

function findCondition(raw: unknown, type: string): unknown {
  return getList(raw, 'status', 'conditions').find((entry) => getString(entry, 'type') === type);
}

/**
 * Reports whether Flux has rolled out the current values. Flux updates `observedGeneration` on a suspended HelmRelease without attempting a
 * release, and `Ready` can be premature. The last attempted generation and the digest of the deployed release must therefore match too.
 * https://github.com/fluxcd/helm-controller/blob/0f61a8607a62be64638f2f912d9487e653960a6e/internal/controller/helmrelease_controller.go#L153
 */
function isSettled(raw: unknown, generation: number): boolean {
  const newest = getList(raw, 'status', 'history')[0];
  return (
    at(raw, 'spec', 'suspend') !== true &&
    getNumber(raw, 'status', 'lastAttemptedGeneration') === generation &&
    getNumber(raw, 'status', 'observedGeneration') === generation &&
    getString(findCondition(raw, 'Ready'), 'status') === 'True' &&
    getString(newest, 'status') === 'deployed' &&
    getString(newest, 'configDigest') === getString(raw, 'status', 'lastAttemptedConfigDigest')
  );
}

const FAILED_REASONS = new Set([
  'UpgradeFailed',
  'InstallFailed',
  'RollbackFailed',
  'TestFailed',
  'ArtifactFailed',
]);

/**
 * Flux resets its failure counters when the values, chart version or generation change.
 * https://github.com/fluxcd/helm-controller/blob/0f61a8607a62be64638f2f912d9487e653960a6e/internal/action/reset.go#L42
 */
function hasFailedBefore(raw: unknown): boolean {
  return ['failures', 'installFailures', 'upgradeFailures'].some((count) => getNumber(raw, 'status', count));
}

/**
 * Matches the errors that Helm returns when its wait times out, including the error from its client's rate limiter. An unresponsive webhook
 * produces the same text for a different reason, so the caller has to rule that out.
 */
const TIMEOUT_ERROR =
  /context deadline exceeded|would exceed context deadline|timed out waiting|timeout waiting/;

function describeFailure(raw: unknown, failure: string): Partial<HelmRelease> {
  const isRetried = getString(findCondition(raw, 'Reconciling'), 'reason') === 'ProgressingWithRetry';
  const isTimeout = TIMEOUT_ERROR.test(failure) && !failure.includes('calling webhook');
  const isRemediated = getString(findCondition(raw, 'Remediated'), 'reason') === 'RollbackSucceeded';
  const lastReset = getShortString(raw, 'status', 'lastHandledResetAt');
  return {
    failure,
    ...(isRetried ? { isRetried } : {}),
    ...(isTimeout ? { isTimeout } : {}),
    ...(isRemediated ? { isRemediated } : {}),
    ...(lastReset ? { lastReset } : {}),
  };
}

/**
 * Returns the error from Flux's attempt to roll out this generation. Failures and conditions from older generations are ignored, because
 * `Released` remains False from the previous attempt while the next one is running.
 */
function readFailure(raw: unknown, generation: number): string | undefined {
  if (getNumber(raw, 'status', 'lastAttemptedGeneration') !== generation) return undefined;
  const failed = ['Released', 'Ready']
    .map((type) => findCondition(raw, type))
    .find(
      (found) =>
        (getNumber(found, 'observedGeneration') ?? generation) === generation &&
        getString(found, 'status') === 'False' &&
        FAILED_REASONS.has(getString(found, 'reason') ?? ''),
    );
  const stalled = findCondition(raw, 'Stalled');
  if (getString(stalled, 'status') === 'True')
    return quoteCondition(
      `Stalled (${getShortString(stalled, 'reason') ?? 'no reason given'})`,
      failed ?? stalled,
    );
  return failed === undefined ? undefined : quoteCondition(getString(failed, 'reason') ?? '', failed);
}

/** Explains why Flux has not tried to release this generation yet. */
function readPendingReason(raw: unknown, generation: number): string | undefined {
  const ready = findCondition(raw, 'Ready');
  const isTried = getNumber(raw, 'status', 'lastAttemptedGeneration') === generation;
  const isOlder = getNumber(ready, 'observedGeneration') !== generation;
  if (isTried || isOlder || getString(ready, 'status') !== 'False') return undefined;
  return quoteCondition(getShortString(ready, 'reason') ?? '', ready);
}
