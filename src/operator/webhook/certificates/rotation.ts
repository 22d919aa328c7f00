import { issueAuthority, issueCertificate } from './issue.ts';
import type { Material, MaterialFacts, Validity } from './material.ts';

/**
 * Steps of the rotation.
 * - `all`: replace everything, because the material is unusable.
 * - `authority`: add a new authority. The old one remains trusted.
 * - `certificate`: issue a new certificate with the newest authority.
 * - `forget`: remove the older authorities, because none of their certificates is in use.
 */
export type RotationStep = 'all' | 'authority' | 'certificate' | 'forget';

/** After this time every replica and every API server uses a change. */
export const PROPAGATION_MS = 60 * 60_000;
const RENEWAL_FRACTION = 1 / 3;

/**
 * Returns the next step of the rotation; undefined if nothing is due.
 * A certificate is served only after all API servers trust its authority. An authority is removed only after
 * all replicas serve a certificate of another.
 * @param facts undefined if there is no usable material
 * @param now epoch milliseconds
 * @param isTrusted the webhook configuration contains the newest authority, or there is none
 */
export function chooseRotationStep(
  facts: MaterialFacts | undefined,
  now: number,
  isTrusted: boolean,
): RotationStep | undefined {
  if (facts === undefined) return 'all';
  const { serving } = facts;
  const [newest, ...older] = facts.authorities;
  if (isExpired(newest, now)) return 'all';
  if (needsRenewal(newest, now)) return 'authority';
  const isPropagated = isTrusted && now - newest.notBefore >= PROPAGATION_MS;
  const isFirst = older.length === 0;
  const isRenewalDue = needsRenewal(serving, now) || !serving.isByNewest;
  if (isRenewalDue && (isPropagated || isFirst || isExpired(serving, now))) return 'certificate';
  const isUnused = serving.isByNewest && now - serving.notBefore >= PROPAGATION_MS;
  return !isFirst && isUnused ? 'forget' : undefined;
}

function isExpired({ notAfter }: Validity, now: number): boolean {
  return now >= notAfter;
}

/** A certificate that is not valid yet was issued by a wrong clock, and is renewed too. */
function needsRenewal({ notBefore, notAfter }: Validity, now: number): boolean {
  return now < notBefore || notAfter - now <= (notAfter - notBefore) * RENEWAL_FRACTION;
}

/**
 * Performs a step.
 * @param before required for every step but `all`
 * @param now epoch milliseconds
 */
export async function applyRotationStep(
  step: RotationStep,
  before: Material | undefined,
  hosts: readonly string[],
  now: number,
): Promise<Material> {
  if (before === undefined || step === 'all') {
    const authority = await issueAuthority(now);
    const serving = await issueCertificate(authority, hosts, now);
    return { authorities: [authority.cert], authorityKey: authority.key, serving };
  }
  const [newest] = before.authorities;
  switch (step) {
    case 'authority': {
      const authority = await issueAuthority(now);
      return {
        ...before,
        authorities: [authority.cert, ...before.authorities],
        authorityKey: authority.key,
      };
    }
    case 'certificate': {
      const authority = { cert: newest, key: before.authorityKey };
      return { ...before, serving: await issueCertificate(authority, hosts, now) };
    }
    case 'forget':
      return { ...before, authorities: [newest] };
  }
}
