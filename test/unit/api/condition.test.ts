import {
  readCondition,
  readConditions,
  isSameCondition,
  stampCondition,
  type Condition,
} from '../../../src/api/condition.ts';

const READY: Condition = {
  type: 'Ready',
  status: 'True',
  reason: 'Accepted',
  message: 'all is well',
  lastTransitionTime: '2026-11-01T11:00:00Z',
  observedGeneration: 2,
};
const { lastTransitionTime: since, ...content } = READY;

describe('isSameCondition', () => {
  test('isSameCondition ignores lastTransitionTime', () => {
    const later: Condition = { ...READY, lastTransitionTime: '2026-11-01T11:30:00Z' };
    expect(isSameCondition(READY, later)).toBe(true);
  });

  test.each([
    ['type', { type: 'Stalled' }],
    ['status', { status: 'False' as const }],
    ['reason', { reason: 'Refused' }],
    ['message', { message: 'all is bad' }],
    ['observedGeneration', { observedGeneration: 3 }],
  ])('isSameCondition returns false if the %s differs', (_field, change) =>
    expect(isSameCondition(READY, { ...READY, ...change })).toBe(false),
  );
});

describe('transition', () => {
  const now = Date.parse('2026-11-01T12:00:00.789Z');

  test('a new condition gets the current time, truncated to seconds', () =>
    expect(stampCondition(undefined, content, now)).toStrictEqual({
      ...content,
      lastTransitionTime: '2026-11-01T12:00:00Z',
    }));
  test('lastTransitionTime is kept while the status is unchanged', () =>
    expect(stampCondition(READY, { ...content, reason: 'Other', message: 'm' }, now).lastTransitionTime).toBe(
      since,
    ));
  test('lastTransitionTime is updated when the status changes', () =>
    expect(stampCondition(READY, { ...content, status: 'False' }, now).lastTransitionTime).toBe(
      '2026-11-01T12:00:00Z',
    ));
});

describe('parsing conditions', () => {
  test('parsing a complete condition preserves all known fields', () =>
    expect(readCondition({ ...READY, extra: 1 })).toStrictEqual(READY));
  test.each(['True', 'False', 'Unknown'])('a condition with status %s is parsed', (status) =>
    expect(readCondition({ ...READY, status })?.status).toBe(status),
  );
  test.each([
    ['an unknown word', 'Maybe'],
    ['another type', true],
    ['nothing', undefined],
  ])('a status of %s is parsed as Unknown', (_case, status) =>
    expect(readCondition({ ...READY, status })?.status).toBe('Unknown'),
  );
  test('missing condition fields default to empty values, but a missing observedGeneration stays unset', () =>
    expect(readCondition({})).toStrictEqual({
      type: '',
      status: 'Unknown',
      reason: '',
      message: '',
      lastTransitionTime: '',
    }));
  test('parsing preserves the order of conditions, and skips entries that are not objects', () =>
    expect(
      readConditions({ status: { conditions: ['x', READY, null, { type: 'Stalled' }] } }).map(
        ({ type }) => type,
      ),
    ).toStrictEqual(['Ready', 'Stalled']));
  test('a status without conditions is parsed as an empty list', () =>
    expect(readConditions({ status: {} })).toStrictEqual([]));
});
