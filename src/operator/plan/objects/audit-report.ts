import { joinCondition, readConditions, type Condition } from '../../../api/condition.ts';
import { at, dropIfLarge, getList, getString, isObject, type JsonObject } from '../../../api/json.ts';
import {
  ANNOTATION_CHANGES,
  ANNOTATION_OUTAGE,
  ANNOTATION_VERIFIED_HELM_RELEASE,
} from '../../../api/names.ts';
import { CLUSTER_CONDITION } from '../../../api/reasons.ts';
import { parseRolloutEntries, readSeen, type RolloutEntry, type Seen } from './changes.ts';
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
  /** The rollout record, newest first. It is stored in an annotation, because older CRD versions would prune a new status field. */
  changes: readonly RolloutEntry[];
  /** The last HelmRelease generation at which all nodes were confirmed to be running the latest revision. */
  verified: HelmReleaseVersion | undefined;
  seen?: Seen | undefined;
  /** True if Cluster API reports an outage after the update has finished. Tenants cannot read that from the Cluster. */
  isDown?: boolean;
}

export function readClusterAuditReport(raw: unknown): ClusterAuditReport {
  const status = dropIfLarge(at(raw, 'status') ?? {}, MAX_STATUS_LENGTH);
  return {
    ...readObjectMeta(raw),
    ...readBackupState(raw),
    ...readSeen(raw),
    ...(getAnnotation(raw, ANNOTATION_OUTAGE) === 'true' && { isDown: true }),
    owners: (dropIfLarge(getList(raw, 'metadata', 'ownerReferences')) ?? []).filter(isObject),
    status: isObject(status) ? status : {},
    changes: parseRolloutEntries(getString(raw, 'metadata', 'annotations', ANNOTATION_CHANGES) ?? ''),
    verified: readHelmReleaseVersion(getAnnotation(raw, ANNOTATION_VERIFIED_HELM_RELEASE)),
  };
}

/** Returns the planner's condition from a report. A report has this condition only while its cluster rolls out through KCM. */
export function findOwnCondition(report: ClusterAuditReport | undefined): Condition | undefined {
  const conditions = readConditions(report);
  return joinCondition(
    conditions.find(({ type }) => type === CLUSTER_CONDITION),
    ...conditions,
  );
}
