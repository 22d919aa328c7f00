import { describeChange } from './cluster-situations.ts';

/**
 * Recorded behaviour: a cluster, and what its change waits for.
 * A search chose these rows and recorded the results, so a row detects a change but may itself be wrong. Do not generate more.
 */
const RECORDED = {
  'a halt spares only running clusters that would lose their policy': {
    'wants A, Cluster paused, wanted is halted here, later wave': 'halt busy capiPause pending, polled',
    'no policy yet, wants A, new Cluster, wanted is promoted but halted': 'halt',
    'wants C, no Cluster API, HelmRelease new, wanted is promoted but halted': 'halt busy pending',
    'wants C, HelmRelease new, reference removed, wanted is promoted but halted': 'halt busy pending',
    'no policy yet, wants B, no Cluster API, HelmRelease new, wanted is promoted but halted': 'halt pending',
    'no policy yet, wants C, HelmRelease new, wanted is promoted but halted': 'starts',
    'wants C, no Cluster API, HelmRelease new, reference removed': 'starts',
  },
  'a change waits for an update that can still finish': {
    'wants C, nodes unobservable, B promoted': 'starts',
    'wants A, no Machine listed, reference removed': 'starts',
    'wants C, nodes run B': 'starts',
    'wants C, dead node and spec has A, Flux timed out': 'health, polled',
    'wants C, overdue': 'starts',
  },
  'a policy waits for a control plane that would ignore it': {
    'removal failed, wants C, spec has A': 'starts',
    'B ignored after lost A, wants C, nodes have no log, Flux rolled back': 'starts',
    'wants none, nodes run none, window closed': 'window',
    'wants C, dead node and spec has A': 'ignored health, polled',
  },
  'a change waits for Flux, KCM and Cluster API, unless it is the cure': {
    'wants C, Cluster paused': 'busy capiPause pending, polled',
    'B stuck after failed A, wants A, Flux not started': 'pending',
    'B failed, wants A, Flux not started': 'pending',
    'B stuck, wants A, later upgrade pending': 'pending',
    'wants A, Flux failed, KCM pending': 'pending, polled',
    'wants none, nodes run B, later upgrade timed out': 'starts',
    'B confirmed, wants C, Flux rolled back': 'target, polled',
    'wants A, nodes run B, Flux timed out': 'starts',
    'wants C, nodes run B, later upgrade timed out': 'target, polled',
  },
  'only a broken cluster gets a change out of turn': {
    'B stuck after failed A, wants C, dead node of C, window closed': 'starts',
    'wants C, no Cluster API, Flux timed out, window closed': 'starts',
    'wants C, no ready node, forbidden, was new, overdue, window closed': 'starts',
    'B failed, wants C, Cluster not ready, Cluster paused': 'health capiPause pending, polled',
    'wants A, nodes unobservable, B halted here': 'busy',
    'wants C, no counts, was new, overdue, window closed': 'window',
    'wants C, no ready node, Cluster paused, forbidden, was new, overdue, window closed':
      'busy readable health capiPause pending window, polled',
    'wants C, no host, no counts, was new, overdue, window closed': 'busy health window, polled',
    'wants C, no Machine, forbidden, was new, overdue, window closed': 'busy readable health window, polled',
    'B failed, wants C, Cluster not ready': 'starts',
    'B failed, wants A, Cluster paused, unreadable': 'starts',
    'wants A, probe fails, nodes unobservable, overdue, later wave': 'starts',
    'wants A, no Cluster API, Flux rolled back, window closed': 'starts',
    'B failed, wants A, unreadable': 'starts',
    'B confirmed, wants C, old nodes outdated, B halted here': 'starts',
    'B confirmed, wants C, no host, B halted elsewhere': 'health, polled',
    'wants A': 'busy, polled',
  },
  'a removed revision returns out of turn, unless it has failed': {
    'B failed, wants A, nodes run none, recreated HelmRelease, later wave': 'starts',
    'B after lost A, wants A, spec has A, Flux working, recreated HelmRelease': 'busy',
    'B failed, wants B, reference removed, later wave': 'wave',
  },
  'a booting or stuck node can get a fix early': {
    'B superseded C, wants C, Cluster paused': 'busy capiPause pending, polled',
    'wants A, dead node, window closed': 'starts',
    'B stuck, wants C, no host, no other canary': 'starts',
    'B stuck, wants C, dead node, upgrading, B promoted, wanted is promoted': 'starts',
    'B stuck, wants C, old nodes outdated, B promoted, wanted is promoted': 'busy health, polled',
    'B stuck, wants C, dead node, upgrading, wanted is promoted': 'starts',
    'wants C, no host': 'starts',
    'B stuck, wants C, provider silent, no other canary': 'busy health, polled',
    'B lost, wants C, dead node of C': 'starts',
    'wants C, dead node, unreadable': 'busy readable health, polled',
  },
  'a cluster is polled only if no watch would end its wait': {
    'B confirmed, wants C, window closed': 'window',
    'B confirmed, wants C, canary stuck, window closed': 'stuckCanary window, polled',
    'wants A, recreated HelmRelease, later wave': 'busy wave',
    'wants A, RKE2, no host': 'etcdJoin busy health, polled',
  },
  'a change waits for a valid, readable and healthy cluster': {
    'B stuck, wants C, class rejects C': 'class, polled',
    'wants C, window invalid': 'busy invalidWindow, polled',
    'wants none, dead node and spec has A, partly forbidden': 'starts',
    'wants A, upgrading, Flux timed out': 'health, polled',
    'wants C, two nodes, Flux timed out, remediation': 'starts',
  },
};

describe.each(Object.entries(RECORDED))('recorded behaviour: %s', (_, rows) => {
  test.each(Object.entries(rows))('%s: %s', (situation, expected) =>
    expect(describeChange(situation)).toBe(expected),
  );
});
