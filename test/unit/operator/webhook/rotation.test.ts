import {
  AUTHORITY_LIFETIME_MS,
  BACKDATED_MS,
  CERTIFICATE_LIFETIME_MS,
} from '../../../../src/operator/webhook/certificates/issue.ts';
import {
  inspectMaterial,
  readMaterial,
  secretData,
  trustBundle,
} from '../../../../src/operator/webhook/certificates/material.ts';
import {
  PROPAGATION_MS,
  type Step,
  nextStep,
  renew,
} from '../../../../src/operator/webhook/certificates/rotation.ts';

const NOW = Date.UTC(2026, 0, 1);
const HOSTS = ['webhook.system.svc'];
const HOUR = 3_600_000;
const DAY = 24 * HOUR;

describe('the next step of the renewal', () => {
  const authority = (madeAt: number) => ({ notBefore: madeAt, notAfter: madeAt + AUTHORITY_LIFETIME_MS });
  const serving = (madeAt: number, isByNewest = true) => ({
    notBefore: madeAt,
    notAfter: madeAt + CERTIFICATE_LIFETIME_MS,
    isByNewest,
  });

  test('without usable certificates, everything is renewed', () =>
    expect(nextStep(undefined, NOW, true)).toBe('all'));

  test.each<[string, number, Step | undefined]>([
    ['fresh', 0, undefined],
    ['two thirds of its life, less a minute', CERTIFICATE_LIFETIME_MS * (2 / 3) - 60_000, undefined],
    ['two thirds of its life', CERTIFICATE_LIFETIME_MS * (2 / 3), 'certificate'],
    ['over', CERTIFICATE_LIFETIME_MS, 'certificate'],
    ['not begun: the clock was wrong', -HOUR, 'certificate'],
  ])('a certificate that is %s', (_, age, step) => {
    const facts = { authorities: [authority(NOW - 100 * DAY)] as const, serving: serving(NOW - age) };
    expect(nextStep(facts, NOW, true)).toBe(step);
  });

  test.each<[string, number, Step | undefined]>([
    ['two thirds of its life, less a minute', AUTHORITY_LIFETIME_MS * (2 / 3) - 60_000, undefined],
    ['two thirds of its life', AUTHORITY_LIFETIME_MS * (2 / 3), 'authority'],
    ['over', AUTHORITY_LIFETIME_MS, 'all'],
  ])('an authority that is %s', (_, age, step) => {
    const facts = { authorities: [authority(NOW - age)] as const, serving: serving(NOW - DAY) };
    expect(nextStep(facts, NOW, true)).toBe(step);
  });

  describe('after a new authority', () => {
    const since = (ms: number, isByNewest: boolean, servingAge = 30 * DAY) => ({
      authorities: [authority(NOW - ms), authority(NOW - 300 * DAY)] as const,
      serving: serving(NOW - servingAge, isByNewest),
    });

    test('the old certificate serves until all replicas know the new authority', () => {
      expect(nextStep(since(PROPAGATION_MS - 1, false), NOW, true)).toBeUndefined();
      expect(nextStep(since(PROPAGATION_MS, false), NOW, true)).toBe('certificate');
    });

    test('the old certificate serves until the API server trusts the new authority', () => {
      expect(nextStep(since(DAY, false), NOW, false)).toBeUndefined();
    });

    test('the old certificate is replaced at once when its validity ends', () => {
      expect(nextStep(since(DAY, false, CERTIFICATE_LIFETIME_MS), NOW, false)).toBe('certificate');
    });

    test('the old authority is trusted until all replicas use a certificate of the new authority', () => {
      expect(nextStep(since(2 * HOUR, true, PROPAGATION_MS - 1), NOW, true)).toBeUndefined();
      expect(nextStep(since(2 * HOUR, true, PROPAGATION_MS), NOW, true)).toBe('forget');
    });
  });
});

describe('the renewed certificates', () => {
  test('are valid from before now, and are the same when read from the Secret', async () => {
    const material = await renew('all', undefined, HOSTS, NOW);
    const again = readMaterial({ data: secretData(material) });
    expect(again).toEqual({ ...material, authorities: [`${material.authorities[0].trim()}\n`] });
    const facts = inspectMaterial(again!, 'webhook.system.svc');
    expect(facts?.serving).toEqual({
      isByNewest: true,
      notBefore: NOW - BACKDATED_MS,
      notAfter: NOW + CERTIFICATE_LIFETIME_MS,
    });
    expect(facts?.authorities).toEqual([
      { notBefore: NOW - BACKDATED_MS, notAfter: NOW + AUTHORITY_LIFETIME_MS },
    ]);
    expect(nextStep(facts, NOW, false)).toBeUndefined();
  });

  test('change step by step, so that the served certificate is always trusted', async () => {
    const first = await renew('all', undefined, HOSTS, NOW);
    const both = await renew('authority', first, HOSTS, NOW);
    expect(both.serving).toEqual(first.serving);
    expect(both.authorities.slice(1)).toEqual(first.authorities);
    expect(inspectMaterial(both, HOSTS[0]!)?.serving.isByNewest).toBe(false);
    const renewed = await renew('certificate', both, HOSTS, NOW);
    expect(renewed.authorities).toEqual(both.authorities);
    expect(inspectMaterial(renewed, HOSTS[0]!)?.serving.isByNewest).toBe(true);
    const done = await renew('forget', renewed, HOSTS, NOW);
    expect(trustBundle(done)).toBe(trustBundle({ authorities: [both.authorities[0]] }));
    expect(inspectMaterial(done, HOSTS[0]!)?.serving.isByNewest).toBe(true);
  });

  test('are unusable if their parts do not match, or for another host', async () => {
    const one = await renew('all', undefined, HOSTS, NOW);
    const other = await renew('all', undefined, HOSTS, NOW);
    expect(inspectMaterial(one, 'elsewhere.system.svc')).toBeUndefined();
    expect(inspectMaterial({ ...one, authorityKey: other.authorityKey }, HOSTS[0]!)).toBeUndefined();
    expect(inspectMaterial({ ...one, serving: other.serving }, HOSTS[0]!)).toBeUndefined();
    expect(
      inspectMaterial({ ...one, serving: { ...one.serving, key: other.serving.key } }, HOSTS[0]!),
    ).toBeUndefined();
    expect(inspectMaterial({ ...one, authorities: ['x'] }, HOSTS[0]!)).toBeUndefined();
    expect(readMaterial({ data: { 'ca.crt': 'eA==' } })).toBeUndefined();
    expect(readMaterial(undefined)).toBeUndefined();
  });
});
