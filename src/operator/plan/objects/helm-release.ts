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
import { getLabel, readObjectMeta, type ObjectMeta } from './object-meta.ts';
import { readPolicyRefOwners, readValuesWriter, type PolicyRefOwner } from './managed-fields.ts';

/** `spec.values.audit.policyRef`, of any writer. */
export interface PolicyRef {
  name?: string;
  key?: string;
  hash?: string;
  /** It has nothing but these three texts, as the operator and KCM write it. */
  isComplete: boolean;
}

/** A Helm release in Flux' history. */
export interface Release {
  version: number;
  /** The digest of its values. */
  digest: string;
  /** Only in a rollout record: Flux' last attempt before the operator's write had failed. */
  wasFailing?: true;
}

/** The fields of a Flux HelmRelease that this program reads. */
export interface HelmRelease extends ObjectMeta {
  /** It has KCM's label, or a ClusterDeployment as its owner. KCM restores a removed label within seconds. */
  managedByKcm: boolean;
  suspended: boolean;
  /** Where its objects go, in words; absent when they stay in this cluster and namespace. */
  remoteTarget?: string;
  policyRef?: PolicyRef;
  /** Those of `.spec.values` and `.spec.values.audit` that are empty, spelled as in managedFields. */
  emptyContainers: readonly string[];
  /** The owners of keys under `policyRef`, from managedFields. */
  policyRefOwners: readonly PolicyRefOwner[];
  /** The other manager that last wrote below `spec.values`. */
  valuesWriter?: string;
  controlPlaneNumber?: number;
  /** Flux has rolled out exactly this generation. */
  settled: boolean;
  /** Why the last attempt at exactly this generation has failed, in the words of Flux. */
  failure?: string;
  /** Flux repeats a failed attempt by itself. */
  isRetried?: true;
  /** Why Flux has not tried this generation yet, in its words: a dependency or a source may not be ready. */
  waitsFor?: string;
  /** The failure was Helm's wait for the objects of the release, which `spec.timeout` limits. */
  isTimeout?: true;
  /** Flux reports that it has rolled the failed attempt back. */
  isRemediated?: true;
  /** The last value of annotation `reconcile.fluxcd.io/resetAt` that Flux has acted on. */
  lastReset?: string;
  /** An attempt with the current values has failed, even if another one runs now. */
  hasFailedBefore?: true;
  /** The last generation that Flux has tried; 0 for none. */
  attemptedGeneration: number;
  /** Flux knows of a release. After a restore from a backup it knows of none, although the cluster runs. */
  installed: boolean;
  /** The newest release, also a failed one, and whether it has the values of the last attempt. */
  newest?: Release & { isAttempt: boolean };
  /** The newest release that succeeded, and its time in epoch milliseconds. The time is only shown, never compared. */
  deployed?: Release & { timeMs?: number };
  /** The chart of the last attempt, as `<chart>@<version>`, and why its schema refuses `audit` in the values. */
  refusal?: { chart: string; words: string };
  /** The version of the chart that Flux tried last. */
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
  const refusal = failure === undefined ? undefined : readSchemaError(raw);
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
    ...(valuesWriter === undefined ? {} : { valuesWriter }),
    ...(controlPlaneNumber !== undefined ? { controlPlaneNumber } : {}),
    settled: isSettled(raw, meta.generation),
    ...(failure ? describeFailure(raw, failure) : {}),
    ...(hasFailedBefore(raw) ? { hasFailedBefore: true } : {}),
    attemptedGeneration: getNumber(raw, 'status', 'lastAttemptedGeneration') ?? 0,
    installed: getList(raw, 'status', 'history').length > 0,
    ...(waitsFor ? { waitsFor } : {}),
    ...readHistory(raw),
    ...(refusal ? { refusal } : {}),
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
  const readRelease = (entry: unknown): Release => ({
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

/** Helm's message for values that the schema of a chart refuses (helm.sh/helm pkg/chartutil/jsonschema.go). Flux repeats it. */
const SCHEMA_ERROR = /with chart (\S{1,253}): values don't meet the specifications of the schema/;

/** Finds the message of a schema that refuses the operator's own part of the values. */
function readSchemaError(raw: unknown): HelmRelease['refusal'] {
  const message =
    getString(findCondition(raw, 'Released'), 'message') ?? getString(findCondition(raw, 'Ready'), 'message');
  const chart = SCHEMA_ERROR.exec(message?.slice(0, 4096) ?? '')?.[1];
  const words = message
    ?.slice(0, 4096)
    .split('\n')
    .map((line) => line.trimStart())
    .find((line) => line.startsWith('-') && /\baudit\b/.test(line));
  return chart === undefined || words === undefined
    ? undefined
    : { chart: copyString(chart), words: copyString(words.replace(/^-\s*/, '').slice(0, 200)) };
}

function isEmpty(value: unknown): boolean {
  return value === undefined || value === null || (isObject(value) && Object.keys(value).length === 0);
}

function readPolicyRef(raw: JsonObject): PolicyRef {
  const name = getShortString(raw, 'name');
  const key = getShortString(raw, 'key');
  const hash = getShortString(raw, 'hash');
  return {
    ...(name !== undefined ? { name } : {}),
    ...(key !== undefined ? { key } : {}),
    ...(hash !== undefined ? { hash } : {}),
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
 * Reports whether Flux has rolled out the values. A suspended release gets a new `observedGeneration` without an attempt, and `Ready` can
 * be too early. So the top-level fields and the digest of the newest deployed release count as well.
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

/** Flux resets these counts when the values, the chart or the generation change. */
function hasFailedBefore(raw: unknown): boolean {
  return ['failures', 'installFailures', 'upgradeFailures'].some((count) => getNumber(raw, 'status', count));
}

/**
 * Helm's words when its wait ends. Its client's rate limiter can notice the deadline first. A webhook that does not answer has the same
 * words, and another cause.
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
 * Returns why Flux could not roll out this generation. An older failure does not count, and neither does a condition about an older
 * generation: `Released` stays false from the last attempt while the next one runs.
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

/** Returns why Flux holds a generation back before its first attempt. */
function readPendingReason(raw: unknown, generation: number): string | undefined {
  const ready = findCondition(raw, 'Ready');
  const isTried = getNumber(raw, 'status', 'lastAttemptedGeneration') === generation;
  const isOlder = getNumber(ready, 'observedGeneration') !== generation;
  if (isTried || isOlder || getString(ready, 'status') !== 'False') return undefined;
  return quoteCondition(getShortString(ready, 'reason') ?? '', ready);
}
