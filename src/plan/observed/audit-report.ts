import { at, ifSmall, isObject, listAt, type JsonObject } from '../../api/json.ts';
import { readObjectMeta, type ObjectMeta } from './object-meta.ts';

/** Has room for our condition, whose message has up to 4,096 characters, and for some others. */
const MAX_STATUS_LENGTH = 16_384;

/** A ClusterAuditReport. Its status is only compared with the next one, so it stays as written, unless someone has filled it. */
export interface ClusterAuditReport extends ObjectMeta {
  owners: readonly JsonObject[];
  status: JsonObject;
}

export function readClusterAuditReport(raw: unknown): ClusterAuditReport {
  const status = ifSmall(at(raw, 'status') ?? {}, MAX_STATUS_LENGTH);
  return {
    ...readObjectMeta(raw),
    owners: (ifSmall(listAt(raw, 'metadata', 'ownerReferences')) ?? []).filter(isObject),
    status: isObject(status) ? status : {},
  };
}
