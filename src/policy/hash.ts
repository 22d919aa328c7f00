import { createHash } from 'node:crypto';
import objectHash from 'object-hash';
import { normalizePolicy } from './render/normalize.ts';
import type { AuditPolicy } from './types.ts';

export function sha256Hex(text: string): string {
  return createHash('sha256').update(text, 'utf8').digest('hex');
}

/**
 * Returns a SHA-256 digest that is the same for all equivalent spellings of a policy (see `normalizePolicy`), and differs for policies that
 * could behave differently. Use it to detect no-op edits. `policyRef.hash`, by contrast, covers the rendered bytes.
 */
export function fingerprint(policy: AuditPolicy): string {
  return objectHash(normalizePolicy(policy), { algorithm: 'sha256', respectType: false });
}
