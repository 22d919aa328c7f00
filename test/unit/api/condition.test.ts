import {
  readCondition,
  readConditions,
  isSameCondition,
  transition,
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

describe('saysTheSame', () => {
  test('ignores lastTransitionTime', () => {
    const later: Condition = { ...READY, lastTransitionTime: '2026-11-01T11:30:00Z' };
    expect(isSameCondition(READY, later)).toBe(true);
  });

  test.each([
    ['type', { type: 'Stalled' }],
    ['status', { status: 'False' as const }],
    ['reason', { reason: 'Refused' }],
    ['message', { message: 'all is bad' }],
    ['observedGeneration', { observedGeneration: 3 }],
  ])('returns false for another %s', (_field, change) =>
    expect(isSameCondition(READY, { ...READY, ...change })).toBe(false),
  );
});

describe('transition', () => {
  const now = Date.parse('2026-11-01T12:00:00.789Z');

  test('a new condition gets the current time, in whole seconds', () =>
    expect(transition(undefined, content, now)).toStrictEqual({
      ...content,
      lastTransitionTime: '2026-11-01T12:00:00Z',
    }));
  test('the same status keeps its time, whatever else changes', () =>
    expect(transition(READY, { ...content, reason: 'Other', message: 'm' }, now).lastTransitionTime).toBe(
      since,
    ));
  test('another status is a transition', () =>
    expect(transition(READY, { ...content, status: 'False' }, now).lastTransitionTime).toBe(
      '2026-11-01T12:00:00Z',
    ));
});

describe('reading', () => {
  test('a complete condition keeps all known fields', () =>
    expect(readCondition({ ...READY, extra: 1 })).toStrictEqual(READY));
  test.each(['True', 'False', 'Unknown'])('status %s', (status) =>
    expect(readCondition({ ...READY, status })?.status).toBe(status),
  );
  test.each([
    ['another word', 'Maybe'],
    ['another type', true],
    ['nothing', undefined],
  ])('a status of %s is Unknown', (_case, status) =>
    expect(readCondition({ ...READY, status })?.status).toBe('Unknown'),
  );
  test('missing fields become empty, and observedGeneration stays absent', () =>
    expect(readCondition({})).toStrictEqual({
      type: '',
      status: 'Unknown',
      reason: '',
      message: '',
      lastTransitionTime: '',
    }));
  test('a list keeps its order, and entries that are no objects are skipped', () =>
    expect(
      readConditions({ status: { conditions: ['x', READY, null, { type: 'Stalled' }] } }).map(
        ({ type }) => type,
      ),
    ).toStrictEqual(['Ready', 'Stalled']));
  test('a status without conditions gives an empty list', () =>
    expect(readConditions({ status: {} })).toStrictEqual([]));
});
