import { at, dropIfLarge, isObject, getList, getString, type JsonObject } from '../../../api/json.ts';
import { ANNOTATION_CHANGES, ANNOTATION_VERIFIED_HELM_RELEASE } from '../../../api/names.ts';
import { parseRolloutEntries, type RolloutEntry } from './changes.ts';
import { readHelmReleaseVersion, type HelmReleaseVersion } from './config-map.ts';
import {
  getAnnotation,
  readBackupState,
  readObjectMeta,
  type BackupState,
  type ObjectMeta,
} from './object-meta.ts';

/** This leaves room for the operator's three conditions, each with a message of up to 4,096 characters, and a few other conditions. */
const MAX_STATUS_LENGTH = 16_384;

/** A ClusterAuditReport. The status is only compared with the desired status, so it is kept verbatim unless it is oversized. */
export interface ClusterAuditReport extends ObjectMeta, BackupState {
  owners: readonly JsonObject[];
  status: JsonObject;
  /** The rollout history, newest first. It is stored in an annotation, because older CRD versions would prune a new status field. */
  changes: readonly RolloutEntry[];
  /** The last HelmRelease generation at which all nodes were confirmed to be running the latest revision. */
  verified: HelmReleaseVersion | undefined;
}

export function readClusterAuditReport(raw: unknown): ClusterAuditReport {
  const status = dropIfLarge(at(raw, 'status') ?? {}, MAX_STATUS_LENGTH);
  return {
    ...readObjectMeta(raw),
    ...readBackupState(raw),
    owners: (dropIfLarge(getList(raw, 'metadata', 'ownerReferences')) ?? []).filter(isObject),
    status: isObject(status) ? status : {},
    changes: parseRolloutEntries(getString(raw, 'metadata', 'annotations', ANNOTATION_CHANGES) ?? ''),
    verified: readHelmReleaseVersion(getAnnotation(raw, ANNOTATION_VERIFIED_HELM_RELEASE)),
  };
}
