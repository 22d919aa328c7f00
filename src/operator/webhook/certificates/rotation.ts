import { issueCa, issueCertificate } from './issue.ts';
import type { CertificateSet, CertificateInfo, ValidityPeriod } from './material.ts';

/**
 * Certificates rotate in steps, so that the API server trusts the serving certificate at all times. The current step is derived from the
 * Secret alone, so any replica can continue a rotation.
 *
 * - `all`: replace everything, because the certificates are missing or unusable, or the CA has expired.
 * - `authority`: add a new CA to the bundle. The old CA remains trusted.
 * - `certificate`: issue a serving certificate from the newest CA, once all API servers trust that CA.
 * - `forget`: remove the older CAs, once all replicas serve a certificate from the newest CA.
 */
export type RotationStep = 'all' | 'authority' | 'certificate' | 'forget';

/** The time allowed for a change to reach every replica and every API server. */
export const PROPAGATION_MS = 60 * 60_000;
const RENEWAL_FRACTION = 1 / 3;

/**
 * Returns the rotation step that is due, if there is one.
 * @param facts undefined if there are no usable certificates
 * @param now epoch milliseconds
 * @param isTrusted whether the webhook configuration contains the newest CA; true if there is no configuration
 */
export function chooseRotationStep(
  facts: CertificateInfo | undefined,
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

function isExpired({ notAfter }: ValidityPeriod, now: number): boolean {
  return now >= notAfter;
}

/** A certificate that is not valid yet was issued with a skewed clock, so it is renewed as well. */
function needsRenewal({ notBefore, notAfter }: ValidityPeriod, now: number): boolean {
  return now < notBefore || notAfter - now <= (notAfter - notBefore) * RENEWAL_FRACTION;
}

/**
 * @param before required for every step except `all`
 * @param now epoch milliseconds
 */
export async function applyRotationStep(
  step: RotationStep,
  before: CertificateSet | undefined,
  hosts: readonly string[],
  now: number,
): Promise<CertificateSet> {
  if (before === undefined || step === 'all') {
    const authority = await issueCa(now);
    const serving = await issueCertificate(authority, hosts, now);
    return { authorities: [authority.cert], authorityKey: authority.key, serving };
  }
  const [newest] = before.authorities;
  switch (step) {
    case 'authority': {
      const authority = await issueCa(now);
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
