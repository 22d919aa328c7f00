import {
  readAnnotation,
  readIdentity,
  readResourceVersion,
} from '../../../../src/framework/runtime/object-identity.ts';
import {
  compareResourceVersions,
  isOlder,
  pickNewer,
} from '../../../../src/framework/runtime/resource-version.ts';
import { readRetryPolicy } from '../../../../src/framework/runtime/retry.ts';
import { TokenBucket } from '../../../../src/framework/runtime/token-bucket.ts';
import { FakeClock } from '../../../support/fake-clock.ts';

describe('resource versions', () => {
  test('resource versions are ordered as arbitrarily large numbers', () => {
    const ordered = ['0', '9', '10', '99', '100', '18446744073709551615', '18446744073709551616'];
    for (const [i, a] of ordered.entries()) {
      for (const [j, b] of ordered.entries()) {
        expect(Math.sign(compareResourceVersions(a, b) ?? Number.NaN)).toBe(Math.sign(i - j));
      }
    }
  });

  test('non-numeric resource versions cannot be ordered', () => {
    for (const odd of ['', '01', '-1', '1.5', 'abc', ' 1']) {
      expect(compareResourceVersions(odd, '5')).toBeUndefined();
      expect([isOlder(odd, '5'), isOlder('5', odd)]).toEqual([false, false]);
    }
    expect(compareResourceVersions('abc', 'abc')).toBe(0);
    expect([
      pickNewer(undefined, '5'),
      pickNewer('7', '5'),
      pickNewer('7', '8'),
      pickNewer('7', 'x'),
    ]).toEqual(['5', '7', '8', 'x']);
  });
});

describe('metadata', () => {
  test('derives the key of namespaced and cluster-scoped objects', () => {
    const meta = readIdentity({ metadata: { name: 'n', namespace: 's', resourceVersion: '1' } });
    expect(meta).toEqual({ key: 's/n', namespace: 's', name: 'n', resourceVersion: '1' });
    expect(readIdentity({ metadata: { name: 'n', resourceVersion: '1' } }).key).toBe('n');
  });

  test('the metadata parser rejects missing metadata, and ignores inherited properties', () => {
    for (const raw of [
      null,
      undefined,
      5,
      'x',
      {},
      { metadata: null },
      { metadata: { name: 'n' } },
      { metadata: { name: 1 } },
    ]) {
      expect(() => readIdentity(raw)).toThrow(TypeError);
    }
    const inherited: unknown = Object.create({ metadata: { name: 'n', resourceVersion: '1' } });
    expect(() => readIdentity(inherited)).toThrow(TypeError);
    expect(readResourceVersion(inherited)).toBeUndefined();
    expect(readAnnotation({ metadata: { annotations: { a: 'b' } } }, 'a')).toBe('b');
    expect(readAnnotation({ metadata: { annotations: { a: 1 } } }, 'a')).toBeUndefined();
  });
});

test('readRetryPolicy ignores invalid retry settings', () => {
  expect(readRetryPolicy(undefined)).toEqual({ retry: 'backoff', retryAfterMs: 0 });
  expect(readRetryPolicy(new Error('x'))).toEqual({ retry: 'backoff', retryAfterMs: 0 });
  expect(readRetryPolicy({ retry: 'after', retryAfterMs: 50 })).toEqual({ retry: 'after', retryAfterMs: 50 });
  expect(readRetryPolicy({ retry: 'after', retryAfterMs: Number.NaN })).toEqual({
    retry: 'backoff',
    retryAfterMs: 0,
  });
  expect(readRetryPolicy({ retry: 'terminal', retryAfterMs: 50 })).toEqual({
    retry: 'terminal',
    retryAfterMs: 0,
  });
});

test('TokenBucket enforces its long-term rate', async () => {
  const clock = new FakeClock();
  const bucket = new TokenBucket(clock, 2, 3);
  expect([1, 2, 3, 4, 5].map(() => bucket.reserve())).toEqual([0, 0, 0, 500, 1000]);
  expect(bucket.tryTake()).toBe(false);
  await clock.advance(60_000);
  expect([1, 2, 3, 4].map(() => bucket.tryTake())).toEqual([true, true, true, false]);
});
