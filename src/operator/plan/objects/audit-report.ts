import { at, dropIfLarge, isObject, getList, getString, type JsonObject } from '../../../api/json.ts';
import { ANNOTATION_CHANGES, ANNOTATION_VERIFIED_HELM_RELEASE } from '../../../api/names.ts';
import { parseRolloutEntries, type RolloutEntry } from './changes.ts';
import { readHelmReleaseVersion, type HelmReleaseVersion } from './config-map.ts';
import { getAnnotation, readObjectMeta, type ObjectMeta } from './object-meta.ts';

/** Has room for our two conditions, whose messages have up to 4,096 characters, and for some others. */
const MAX_STATUS_LENGTH = 16_384;

/** A ClusterAuditReport. Its status is only compared with the next one, so it stays as written, unless someone has filled it. */
export interface ClusterAuditReport extends ObjectMeta {
  owners: readonly JsonObject[];
  status: JsonObject;
  /** The rollout record, the newest entry first. It is in an annotation, because the CRDs of earlier releases would prune a new field. */
  changes: readonly RolloutEntry[];
  /** The last HelmRelease for which all nodes are known to run the newest entry's revision. */
  verified: HelmReleaseVersion | undefined;
}

export function readClusterAuditReport(raw: unknown): ClusterAuditReport {
  const status = dropIfLarge(at(raw, 'status') ?? {}, MAX_STATUS_LENGTH);
  return {
    ...readObjectMeta(raw),
    owners: (dropIfLarge(getList(raw, 'metadata', 'ownerReferences')) ?? []).filter(isObject),
    status: isObject(status) ? status : {},
    changes: parseRolloutEntries(getString(raw, 'metadata', 'annotations', ANNOTATION_CHANGES) ?? ''),
    verified: readHelmReleaseVersion(getAnnotation(raw, ANNOTATION_VERIFIED_HELM_RELEASE)),
  };
}
