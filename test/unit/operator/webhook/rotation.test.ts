import {
  CA_LIFETIME_MS,
  BACKDATE_MS,
  CERTIFICATE_LIFETIME_MS,
} from '../../../../src/operator/webhook/certificates/issue.ts';
import {
  inspectCertificates,
  readCertificates,
  toSecretData,
  toTrustBundle,
} from '../../../../src/operator/webhook/certificates/material.ts';
import {
  PROPAGATION_MS,
  type RotationStep,
  chooseRotationStep,
  applyRotationStep,
} from '../../../../src/operator/webhook/certificates/rotation.ts';

const NOW = Date.UTC(2026, 0, 1);
const HOSTS = ['webhook.system.svc'];
const HOUR = 3_600_000;
const DAY = 24 * HOUR;

describe('chooseRotationStep', () => {
  const authority = (issuedAt: number) => ({
    notBefore: issuedAt,
    notAfter: issuedAt + CA_LIFETIME_MS,
  });
  const serving = (issuedAt: number, isByNewest = true) => ({
    notBefore: issuedAt,
    notAfter: issuedAt + CERTIFICATE_LIFETIME_MS,
    isByNewest,
  });

  test('all certificates are renewed if none of them is usable', () =>
    expect(chooseRotationStep(undefined, NOW, true)).toBe('all'));

  test.each<[string, number, RotationStep | undefined]>([
    ['fresh', 0, undefined],
    [
      'a minute short of two thirds through its lifetime',
      CERTIFICATE_LIFETIME_MS * (2 / 3) - 60_000,
      undefined,
    ],
    ['two thirds through its lifetime', CERTIFICATE_LIFETIME_MS * (2 / 3), 'certificate'],
    ['expired', CERTIFICATE_LIFETIME_MS, 'certificate'],
    ['not yet valid because of clock skew', -HOUR, 'certificate'],
  ])('chooses the correct rotation step for a serving certificate that is %s', (_, age, step) => {
    const facts = { authorities: [authority(NOW - 100 * DAY)] as const, serving: serving(NOW - age) };
    expect(chooseRotationStep(facts, NOW, true)).toBe(step);
  });

  test.each<[string, number, RotationStep | undefined]>([
    ['a minute short of two thirds through its lifetime', CA_LIFETIME_MS * (2 / 3) - 60_000, undefined],
    ['two thirds through its lifetime', CA_LIFETIME_MS * (2 / 3), 'authority'],
    ['expired', CA_LIFETIME_MS, 'all'],
  ])('chooses the correct rotation step for a CA that is %s', (_, age, step) => {
    const facts = { authorities: [authority(NOW - age)] as const, serving: serving(NOW - DAY) };
    expect(chooseRotationStep(facts, NOW, true)).toBe(step);
  });

  describe('after a new CA is added', () => {
    const since = (ms: number, isByNewest: boolean, servingAge = 30 * DAY) => ({
      authorities: [authority(NOW - ms), authority(NOW - 300 * DAY)] as const,
      serving: serving(NOW - servingAge, isByNewest),
    });

    test('the old certificate is served until the new CA has reached all replicas', () => {
      expect(chooseRotationStep(since(PROPAGATION_MS - 1, false), NOW, true)).toBeUndefined();
      expect(chooseRotationStep(since(PROPAGATION_MS, false), NOW, true)).toBe('certificate');
    });

    test('the old certificate is served until the API server trusts the new CA', () => {
      expect(chooseRotationStep(since(DAY, false), NOW, false)).toBeUndefined();
    });

    test('the old certificate is replaced immediately when it expires', () => {
      expect(chooseRotationStep(since(DAY, false, CERTIFICATE_LIFETIME_MS), NOW, false)).toBe('certificate');
    });

    test('the old CA stays trusted until all replicas serve a certificate from the new CA', () => {
      expect(chooseRotationStep(since(2 * HOUR, true, PROPAGATION_MS - 1), NOW, true)).toBeUndefined();
      expect(chooseRotationStep(since(2 * HOUR, true, PROPAGATION_MS), NOW, true)).toBe('forget');
    });
  });
});

describe('applyRotationStep', () => {
  test('new certificates are backdated and survive a round trip through the Secret', async () => {
    const material = await applyRotationStep('all', undefined, HOSTS, NOW);
    const again = readCertificates({ data: toSecretData(material) });
    expect(again).toEqual({ ...material, authorities: [`${material.authorities[0].trim()}\n`] });
    const facts = inspectCertificates(again!, 'webhook.system.svc');
    expect(facts?.serving).toEqual({
      isByNewest: true,
      notBefore: NOW - BACKDATE_MS,
      notAfter: NOW + CERTIFICATE_LIFETIME_MS,
    });
    expect(facts?.authorities).toEqual([{ notBefore: NOW - BACKDATE_MS, notAfter: NOW + CA_LIFETIME_MS }]);
    expect(chooseRotationStep(facts, NOW, false)).toBeUndefined();
  });

  test('the serving certificate stays trusted at every rotation step', async () => {
    const first = await applyRotationStep('all', undefined, HOSTS, NOW);
    const both = await applyRotationStep('authority', first, HOSTS, NOW);
    expect(both.serving).toEqual(first.serving);
    expect(both.authorities.slice(1)).toEqual(first.authorities);
    expect(inspectCertificates(both, HOSTS[0]!)?.serving.isByNewest).toBe(false);
    const renewed = await applyRotationStep('certificate', both, HOSTS, NOW);
    expect(renewed.authorities).toEqual(both.authorities);
    expect(inspectCertificates(renewed, HOSTS[0]!)?.serving.isByNewest).toBe(true);
    const done = await applyRotationStep('forget', renewed, HOSTS, NOW);
    expect(toTrustBundle(done)).toBe(toTrustBundle({ authorities: [both.authorities[0]] }));
    expect(inspectCertificates(done, HOSTS[0]!)?.serving.isByNewest).toBe(true);
  });

  test('certificates are unusable if their keys or CA do not match, or if they were issued for another host', async () => {
    const one = await applyRotationStep('all', undefined, HOSTS, NOW);
    const other = await applyRotationStep('all', undefined, HOSTS, NOW);
    expect(inspectCertificates(one, 'elsewhere.system.svc')).toBeUndefined();
    expect(inspectCertificates({ ...one, authorityKey: other.authorityKey }, HOSTS[0]!)).toBeUndefined();
    expect(inspectCertificates({ ...one, serving: other.serving }, HOSTS[0]!)).toBeUndefined();
    expect(
      inspectCertificates({ ...one, serving: { ...one.serving, key: other.serving.key } }, HOSTS[0]!),
    ).toBeUndefined();
    expect(inspectCertificates({ ...one, authorities: ['x'] }, HOSTS[0]!)).toBeUndefined();
    expect(readCertificates({ data: { 'ca.crt': 'eA==' } })).toBeUndefined();
    expect(readCertificates(undefined)).toBeUndefined();
  });
});
