import * as fc from 'fast-check';
import {
  formatPendingTests,
  parsePendingTests,
} from '../../../../../src/operator/plan/objects/pending-tests.ts';

test('pending tests survive being stored', async () => {
  const wave = fc.integer({ min: -999_999, max: 1_000_000 });
  const kinds = fc.subarray(['KubeadmControlPlane', 'K0sControlPlane']);
  await fc.assert(
    fc.property(fc.record({ firstWave: wave, waves: fc.array(wave), kinds }), (pendingTests) =>
      expect(parsePendingTests(formatPendingTests(pendingTests))).toEqual(pendingTests),
    ),
  );
});

test('any annotation is either ignored or read as whole numbers', async () => {
  const part = fc.string({ unit: fc.constantFrom(...'0123456789-,/a'.split('')), maxLength: 4 });
  await fc.assert(
    fc.property(fc.tuple(part, part, part), (parts) => {
      const { firstWave = 0, waves = [] } = parsePendingTests(parts.join('/')) ?? {};
      expect([firstWave, ...waves].every(Number.isSafeInteger)).toBe(true);
    }),
  );
});
