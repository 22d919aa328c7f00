import { describeChange } from './cluster-situations.ts';

/** Two clusters that differ in one fact. Each side has its own fact ('' for the default), and what its change waits for. */
interface Pair {
  both: string;
  stricter: [fact: string, expected: string];
  milder: [fact: string, expected: string];
}

/** The specification of the etcd guard, whose waits are `etcdJoin`, `etcdMember` and `etcd`. Each title says why the fact matters. */
const PAIRS: Record<string, Record<string, Pair>> = {
  'which changes are guarded': {
    'a single node would lose its quorum, but three kubeadm nodes would not': {
      both: 'wants A',
      stricter: ['one node', 'etcdJoin busy, polled'],
      milder: ['', 'busy, polled'],
    },
    'RKE2 leaves the member behind at any size': {
      both: 'wants A',
      stricter: ['RKE2', 'etcdJoin busy, polled'],
      milder: ['', 'busy, polled'],
    },
    'a hosted control plane has no Machine to delete': {
      both: 'wants A',
      stricter: ['one node', 'etcdJoin busy, polled'],
      milder: ['one pod', 'busy, polled'],
    },
    'a removal may match the old node, but a new revision outdates both Machines': {
      both: 'RKE2, no host',
      stricter: ['wants none', 'etcdJoin busy health, polled'],
      milder: ['wants C', 'starts'],
    },
    'without a finished update in the history, any revision may be a revert': {
      both: 'wants C, RKE2, dead node',
      stricter: ['B stuck after failed A', 'etcdMember etcd busy health, polled'],
      milder: ['B stuck', 'starts'],
    },
    'an unreadable control plane of unknown size may have a single node': {
      both: 'wants A, unreadable',
      stricter: ['no counts', 'readable etcd busy, polled'],
      milder: ['', 'busy readable, polled'],
    },
    'a missing permission hides the size too': {
      both: 'wants A, Cluster paused, forbidden',
      stricter: ['no counts', 'etcdJoin busy readable capiPause pending, polled'],
      milder: ['', 'starts'],
    },
    'three counted kubeadm nodes are safe, even if they are unreadable': {
      both: 'wants A, Cluster paused, unreadable',
      stricter: ['one node', 'etcdJoin busy readable capiPause pending, polled'],
      milder: ['', 'starts'],
    },
    'until its Cluster is restored, only a cluster without a running update is safe': {
      both: 'wants A, no Cluster API, restored',
      stricter: ['', 'restore etcd busy, polled'],
      milder: ['no policy yet', 'restore, polled'],
    },
  },
  'when a user is asked to remove the member': {
    'a Machine may still join etcd until its deadline': {
      both: 'wants A, one node, dead node, booted 5 min ago',
      stricter: ['overdue', 'etcdMember etcd health, polled'],
      milder: ['', 'etcdJoin busy health, polled'],
    },
    'a Machine that booted after the failure gets its own deadline': {
      both: 'B failed, wants A, one node, dead node',
      stricter: ['', 'etcdMember etcd health, polled'],
      milder: ['booted 5 min ago', 'etcd health, polled'],
    },
    'a failure that may be a Flux rollback says nothing about the Machine': {
      both: 'B stuck after failed A, wants C, RKE2, dead node',
      stricter: ['', 'etcdMember etcd busy health, polled'],
      milder: ['remediation', 'etcdJoin busy health, polled'],
    },
  },
  'Machines that cannot be read': {
    'without a permission or a count, an unfinished update may have left a Machine': {
      both: 'B failed, wants A, one node, forbidden',
      stricter: ['no counts', 'etcd readable, polled'],
      milder: ['', 'starts'],
    },
    'the count of the Cluster reveals an extra Machine': {
      both: 'B failed, wants A, RKE2, unreadable',
      stricter: ['dead node', 'etcd readable health, polled'],
      milder: ['', 'starts'],
    },
    'the count of a paused Cluster may predate the new Machine': {
      both: 'wants A, one node, unreadable',
      stricter: ['Cluster paused', 'etcdJoin busy readable capiPause pending, polled'],
      milder: ['', 'busy readable, polled'],
    },
    'a stale count does not matter if the Machines are readable': {
      both: 'B stuck after failed A, wants C, one node, Cluster paused',
      stricter: ['forbidden', 'etcdJoin busy readable capiPause pending, polled'],
      milder: ['', 'capiPause pending, polled'],
    },
    'a stale count does not matter after the update has finished': {
      both: 'wants A, one node, Cluster paused, forbidden',
      stricter: ['', 'etcdJoin busy readable capiPause pending, polled'],
      milder: ['B confirmed', 'readable capiPause pending, polled'],
    },
    'a missing count hides no replacement during an installation': {
      both: 'wants A, no counts, unreadable, overdue',
      stricter: ['', 'readable etcd busy, polled'],
      milder: ['was new', 'starts'],
    },
    'a silent provider hides no replacement during an installation': {
      both: 'wants none, RKE2, nodes run none, provider silent',
      stricter: ['', 'etcd health, polled'],
      milder: ['was new', 'starts'],
    },
  },
  'Machines that are yet to come': {
    'a Machine is expected until the nodes run the new revision': {
      both: 'wants A, one node, just now',
      stricter: ['nodes run none', 'etcdJoin busy, polled'],
      milder: ['nodes run B', 'starts'],
    },
    'an installation replaces no Machine': {
      both: 'wants A, RKE2',
      stricter: ['', 'etcdJoin busy, polled'],
      milder: ['was new', 'busy, polled'],
    },
    'a stuck update is guarded only if it has created a Machine': {
      both: 'B stuck after failed A, wants C, one node',
      stricter: ['dead node', 'etcdMember etcd busy health, polled'],
      milder: ['', 'starts'],
    },
    'no Machine is expected after Flux has given up': {
      both: 'wants A, RKE2',
      stricter: ['', 'etcdJoin busy, polled'],
      milder: ['Flux timed out', 'starts'],
    },
    'even a forced revert waits, unless a suspension keeps Flux from starting the update': {
      both: 'wants A, one node, Flux not started, B halted elsewhere, forced to A',
      stricter: ['', 'etcdJoin busy pending, polled'],
      milder: ['suspended', 'starts'],
    },
    "another writer's change replaces only a Machine that is outdated": {
      both: 'wants A, one node, reference removed',
      stricter: ['', 'etcdJoin busy, polled'],
      milder: ['no Machine listed', 'starts'],
    },
    "another writer's change is safe to revert once its new node has joined": {
      both: 'wants B, one node, reference removed',
      stricter: ['', 'etcdJoin busy, polled'],
      milder: ['drain hangs', 'starts'],
    },
  },
};

describe.each(Object.entries(PAIRS))('%s', (_, pairs) => {
  test.each(Object.entries(pairs))('%s', (_reason, { both, stricter, milder }) => {
    const results = [stricter, milder].map(([fact]) => [
      fact,
      describeChange(fact ? `${both}, ${fact}` : both),
    ]);
    expect(results).toEqual([stricter, milder]);
  });
});
