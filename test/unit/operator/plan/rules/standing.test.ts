import { describeStanding } from './cluster-situations.ts';

/**
 * Recorded behaviour: a cluster, and how the other clusters see it.
 * A search chose these rows and recorded the results, so a row detects a change but may itself be wrong. Do not generate more.
 */
const RECORDED = {
  'an update takes a slot if it replaces healthy nodes': {
    'was new': 'ended',
    'schema error': 'ended',
    'B superseded C, health unrecorded': 'rolling, takes a slot',
  },
  'a stuck cluster blocks others if the revision may have broken it': {
    'B stuck twice, was unhealthy': 'stuck, takes a slot',
    'writes fail': 'stuck',
    'B stuck on return, was new': 'ended',
    'B stuck, nodes run B, outage': 'stuck',
  },
  'a stuck cluster frees its slot if it has a problem of its own': {
    'B stuck, Flux retries a timeout': 'stuck, takes a slot',
    'B stuck, later upgrade timed out': 'stuck',
    'B stuck, Flux retries an error': 'stuck',
    'B stuck, dead node, reference removed': 'stuck',
    'B stuck, old nodes outdated': 'stuck',
    'B stuck, dead node': 'stuck, takes a slot',
  },
  'a lost record counts while the operator can restore it': {
    'no ConfigMap, policy paused': 'rolling',
    'no ConfigMap, dry run': 'rolling',
    'no ConfigMap, reference unowned': 'rolling',
    'health unrecorded': 'rolling',
    'foreign ConfigMap': 'ended',
    'no ConfigMap, no stored revision': 'rolling, takes a slot',
    'no ConfigMap, wants A': 'rolling, takes a slot',
  },
};

describe.each(Object.entries(RECORDED))('recorded behaviour: %s', (_, rows) => {
  test.each(Object.entries(rows))('%s: %s', (situation, expected) =>
    expect(describeStanding(situation)).toBe(expected),
  );
});
