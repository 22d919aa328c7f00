import { describeTurn } from './fleet-situations.ts';

/**
 * Recorded behaviour: a fleet, and what its first cluster waits for.
 * A search chose these rows and recorded the results, so a row detects a change but may itself be wrong. Do not generate more.
 */
const RECORDED = {
  'a removal, or a return to a proven revision, needs no test': {
    'invalid policy | waiting': 'starts',
    'wants none, wave 1 | down without a policy': 'starts',
    'ran B before | down with B, wave -1': 'starts',
    'ran B before | canary': 'starts',
    'wants none | removing': 'starts',
  },
  'only a better canary, or a cluster that needs the fix, goes first': {
    'failed to remove, wave 1 | waiting': 'wave, delayed by update',
    'only Flux | ran B before, k0s': 'starts',
    'wave -1, only Flux, paused | waiting': 'starts',
    'rolling A': 'starts',
    'waiting | failed to remove': 'starts',
    'waiting | rolling A': 'starts',
    'waiting | rolling C, only Flux': 'starts',
  },
  'each class has one canary': {
    'wants none, has the class | removing, has the class': 'starts',
    'rolling B, has the class': 'starts',
    'starting B, has the class': 'starts',
    'rolling A, has the class | starting B, has the class': 'canary, class testing',
    'stuck on B, has the class | starting B, has the class': 'canary, class testing',
    'has the class, canaries off | starting B, has the class': 'starts',
  },
  'a window is named only if it delays the canary': {
    'waiting | canary': 'canary',
    'window closed': 'starts',
    'window closed | starting B': 'canary',
  },
  'a canary blocks the kinds that it has to prove': {
    'k0s | starting B | runs B': 'starts',
    'waiting | stuck and starting B': 'canary',
    'waiting | ran B before, k0s | stuck on B': 'stuckCanary',
    'k0s | stuck on B': 'stuckCanary',
  },
  'a canary that is gone matters while its result is needed': {
    'down with B, only Flux | deleted canary | k0s': 'lostCanary',
    'k0s, paused | deleted canary | runs B, only Flux': 'lostCanary',
    'k0s | ran B before | deleted canary': 'starts',
    'waiting | runs B, RKE2 | k0s, deleted canary': 'starts',
    'k0s | waiting | runs B, RKE2 | deleted canary': 'lostCanary',
    'awaits a test | paused, canary': 'abandoned',
    'wave -1, awaits a test | canary': 'abandoned',
    'awaits a test | canary': 'canary',
  },
};

describe.each(Object.entries(RECORDED))('recorded behaviour: %s', (_, rows) => {
  test.each(Object.entries(rows))('%s: %s', (situation, expected) =>
    expect(describeTurn(situation)).toBe(expected),
  );
});
