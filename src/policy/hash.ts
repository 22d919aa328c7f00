import { createHash } from 'node:crypto';
import objectHash from 'object-hash';
import { normalizePolicy } from './render/normalize.ts';
import type { AuditPolicy } from './types.ts';

export function sha256Hex(text: string): string {
  return createHash('sha256').update(text, 'utf8').digest('hex');
}

/**
 * Returns a SHA-256 digest of the normalized policy (see `normalizePolicy`). Policies that could behave differently have different digests,
 * so use this to detect no-op edits. In contrast, `policyRef.hash` is computed from the rendered bytes.
 */
export function fingerprint(policy: AuditPolicy): string {
  return objectHash(normalizePolicy(policy), { algorithm: 'sha256', respectType: false });
}
