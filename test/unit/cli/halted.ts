import { readStoredRevision, type StoredRevision } from '../../../src/operator/plan/objects/revision.ts';
import type { AcceptedPolicy } from '../../../src/policy/content.ts';

/** Returns the ControllerRevision of a policy that was halted because it broke the cluster `other`. */
export function halted({ sha256 }: AcceptedPolicy): StoredRevision {
  const annotations = {
    'auditpolicy.dev/broke': '{"other":"it is down"}',
    'auditpolicy.dev/broke-at': '2026-11-01T11:58:00Z',
  };
  return readStoredRevision({ metadata: { name: `audit-policy-${sha256}`, namespace: 'ns', annotations } });
}
