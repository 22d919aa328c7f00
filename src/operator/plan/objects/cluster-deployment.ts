import { readCondition, type Condition } from '../../../api/condition.ts';
import { at, isObject, getShortString, getList, getNumber, getString } from '../../../api/json.ts';
import {
  ANNOTATION_CHANGE_NOW,
  ANNOTATION_KUBERNETES_VERSION,
  ANNOTATION_PAUSED,
  ANNOTATION_REQUESTED_AT,
  ANNOTATION_WAVE,
} from '../../../api/names.ts';
import { CLUSTER_CONDITION } from '../../../api/reasons.ts';
import { findClosest, normalise } from '../../../policy/suggest.ts';
import { getAnnotation, readObjectMeta, type ObjectMeta } from './object-meta.ts';

/** The fields of a ClusterDeployment that this program reads. */
export interface ClusterDeployment extends ObjectMeta {
  /** `spec.auditPolicy`; an empty string counts as none, as in k0rdent. */
  auditPolicy?: string;
  /** A field of `spec` that was probably meant to be `auditPolicy`. The API server keeps it only where the CRD does. */
  misspelled?: string;
  paused: boolean;
  dryRun: boolean;
  /** It uses k0rdent's template `adopted-cluster`, which only connects to an existing cluster and has no control plane. */
  isAdopted?: true;
  /** Annotation `reconcile.fluxcd.io/requestedAt`, as written. */
  requestedAt?: string;
  /** `status.region`: its objects are in another cluster. */
  region?: string;
  /** `status.k8sVersion`, as written. */
  statusVersion?: string;
  /** Annotation `auditpolicy.dev/kubernetes-version`, as written. */
  annotatedVersion?: string;
  /** `spec.config.controlPlaneNumber`. */
  controlPlaneNumber?: number;
  /** Annotation `auditpolicy.dev/wave`; 0 without one. */
  wave: number;
  /** Annotation `auditpolicy.dev/change-now`: a hash, or `none`. */
  changeNow?: string;
  /** Our own condition. */
  condition?: Condition;
  /** Its index in `status.conditions`, and the length of that list: needed where the CRD has it as an atomic list. */
  conditionIndex: number;
  conditionCount: number;
}

/** k0rdent names a ClusterTemplate after its chart and version. */
const ADOPTED_TEMPLATE = /^adopted-cluster(-\d|$)/;

export function readClusterDeployment(raw: unknown): ClusterDeployment {
  const auditPolicy = getShortString(raw, 'spec', 'auditPolicy');
  const misspelled = findMisspelledField(at(raw, 'spec'));
  const region = getShortString(raw, 'status', 'region');
  const statusVersion = getShortString(raw, 'status', 'k8sVersion');
  const annotatedVersion = getAnnotation(raw, ANNOTATION_KUBERNETES_VERSION);
  const requestedAt = getAnnotation(raw, ANNOTATION_REQUESTED_AT);
  const controlPlaneNumber = getNumber(raw, 'spec', 'config', 'controlPlaneNumber');
  const changeNow = getAnnotation(raw, ANNOTATION_CHANGE_NOW)?.slice(0, 64);
  const conditions = getList(raw, 'status', 'conditions');
  const conditionIndex = conditions.findIndex((entry) => getString(entry, 'type') === CLUSTER_CONDITION);
  const condition = readCondition(conditions[conditionIndex]);
  return {
    ...readObjectMeta(raw),
    ...(auditPolicy ? { auditPolicy } : {}),
    ...(misspelled ? { misspelled } : {}),
    paused: getAnnotation(raw, ANNOTATION_PAUSED) === 'true',
    dryRun: at(raw, 'spec', 'dryRun') === true,
    ...(ADOPTED_TEMPLATE.test(getString(raw, 'spec', 'template') ?? '') ? { isAdopted: true } : {}),
    ...(requestedAt ? { requestedAt } : {}),
    ...(region ? { region } : {}),
    ...(statusVersion ? { statusVersion } : {}),
    ...(annotatedVersion ? { annotatedVersion } : {}),
    ...(controlPlaneNumber !== undefined ? { controlPlaneNumber } : {}),
    wave: readWave(getAnnotation(raw, ANNOTATION_WAVE)),
    ...(changeNow ? { changeNow } : {}),
    ...(condition ? { condition } : {}),
    conditionIndex,
    conditionCount: conditions.length,
  };
}

/** An unreadable wave counts as this one, the last: a typing error must not send production ahead. */
export const LAST_WAVE = 1_000_000;

/** Reads whole numbers, negative ones too, as Argo CD has them. */
function readWave(text = '0'): number {
  return /^-?\d{1,6}$/.test(text) ? Number(text) : LAST_WAVE;
}

const MAX_FIELD_LENGTH = 40;

function findMisspelledField(spec: unknown): string | undefined {
  return Object.keys(isObject(spec) ? spec : {}).find((field) => {
    if (field === 'auditPolicy' || field.length > MAX_FIELD_LENGTH) return false;
    const word = normalise(field);
    // Without the first test "updatePolicy" would be near enough.
    return (
      word.includes('aud') &&
      (word.includes('auditpolicy') || findClosest(field, ['auditPolicy']) !== undefined)
    );
  });
}
