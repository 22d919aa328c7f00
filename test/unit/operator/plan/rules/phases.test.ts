import { describeProgress } from './cluster-situations.ts';

/**
 * Recorded behaviour: a cluster, and the history that results, newest first.
 * A search chose these rows and recorded the results, so a row detects a change but may itself be wrong. Do not generate more.
 */
const RECORDED = {
  'a control plane that has run its policy and log can lose them': {
    'B confirmed, spec has no log, reference removed': 'B done < A done, verified',
    'B being repaired, nodes have no log': 'B notConsumed < B rolling < B notConsumed < B done, saved',
    'B after lost A, nodes have no log': 'B notConsumed < A notConsumed < A done, saved',
    'B ignored after lost A, spec has no log': 'B notConsumed < A notConsumed < A done',
    'B being repaired, spec has no log': 'B notConsumed < B rolling < B notConsumed < B done, saved',
    'B confirmed, spec has no log, never logged': 'B done < A done, verified',
    'B confirmed, unaudited Machine, reference removed': 'B done < A done, verified',
    'removal confirmed, unaudited Machine': 'none done < A done, verified',
    'B confirmed, unaudited Machine, never logged': 'B done < A done, verified',
    'B confirmed after stuck A, nodes run none, later upgrade timed out':
      'B notConsumed < B done < A stuck, saved',
  },
  'only a confirmation finishes an update': {
    'nodes run B, Flux rolled back': 'B failed < A done, saved',
    'nodes run B, spec unknown': 'B rolling < A done',
    'B after lost A, unknown provider': 'B rolling < A notConsumed < A done',
    'B lost, nodes unobservable': 'B applied < B notConsumed < B done, saved',
    'B failed, unknown provider': 'B applied < A done, saved',
  },
  'a finished update is reopened only by definite evidence': {
    'removal confirmed, Flux rolled back': 'none done < A done, verified',
    'B confirmed, reference removed': 'B done < A done, verified',
    'B done by an old operator, no kubelet': 'B done < A done',
    'B unconfirmed, upgrading': 'B applied < A done',
    'B unconfirmed, old nodes outdated': 'B applied < A done',
    'B unconfirmed, dead node and spec has A, just now': 'B rolling < A done, saved, inconclusive',
    'B unconfirmed, spec has A, Flux not started': 'B rolling < A done, saved',
    'B unconfirmed, spec has A, just now': 'B applied < A done, inconclusive',
  },
  'a failed or stuck update restarts only with a new attempt': {
    'B failed, Flux tries again, fleet unknown': 'B failed < A done',
    'B failed, outage, Flux tries again, health unrecorded': 'B failed < A done',
    'B failed, old nodes outdated, Flux tries again, B halted elsewhere': 'B failed < A done',
    'B failed, old nodes outdated, Flux tries again, halt of B ended': 'B failed < A done',
    'B failed, Flux tries again': 'B failed < A done',
    'B failed, dead node and spec has A, Flux tries again': 'B failed < A done',
    'B stuck, dead node, was new': 'B stuck < A done',
    'B stuck, dead node, recreated HelmRelease': 'B stuck < A done',
  },
  'a loss and its repair stay in the history': {
    'B ignored': 'B rolling < A done, saved',
    'B unconfirmed': 'B rolling < A done, saved',
    'spec has A': 'B notConsumed < A done, saved',
    'B being repaired, Flux rolled back': 'B failed < B notConsumed < B done, saved',
  },
  "another writer's values count once they are in effect": {
    'old nodes outdated, provider silent, reference removed': 'B rolling < A done',
    'nodes run B, Flux rolled back, reference removed': 'B rolling < A done',
    'reference removed, no kubelet': 'none applied < B rolling < A done, saved',
    'provider silent, reference removed': 'none applied < B rolling < A done, saved',
  },
  'the result is saved when it changes, and is inconclusive without a settled spec': {
    'B confirmed, unknown provider, reference removed': 'none applied < B done < A done, saved',
    'unknown provider': 'B applied < A done, saved',
    unreadable: 'B rolling < A done, inconclusive',
    'spec has no log': 'B rolling < A notConsumed < A done, saved',
    'nodes run none, just now': 'B rolling < A notConsumed < A done, saved, inconclusive',
    'just now': 'B rolling < A done',
    'reference removed': 'B rolling < A done',
  },
};

describe.each(Object.entries(RECORDED))('recorded behaviour: %s', (_, rows) => {
  test.each(Object.entries(rows))('%s: %s', (situation, expected) =>
    expect(describeProgress(situation)).toBe(expected),
  );
});
