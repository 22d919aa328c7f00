import type { EventList } from './event-list.ts';

/**
 * Histories that violate an invariant if the behaviour in their name is removed from the operator. To add one, run
 * `test/long/rollout-model.ts --seed N --count 1` before you fix the fault, and copy the event list that it prints.
 */
export const REGRESSIONS: Readonly<Record<string, EventList>> = {
  'a HelmRelease that Git creates during a restore is not a new cluster': {
    fleet: { c2: { wave: 1 }, c5: {} },
    events: [
      [6, 'both policies get the same edit', 'c5', 2, 0, 0],
      [9, 'restore from Git or a backup', 'c3', 1, 10, 2],
      [10, 'a HelmRelease is recreated from Git', 'c2'],
    ],
    minutes: 91,
  },
  'a restored cluster whose only rollout has failed waits for its Cluster': {
    fleet: { c4: { kind: 'rke2' } },
    events: [
      [6, 'both policies get the same edit', 'c2', 2, 0, 1],
      [13, 'restore from Git or a backup', 'c4', 0, 13, 3],
      [14, 'both policies get the same edit', 'c3', 0, 1, 0],
      [95, 'restore from Git or a backup', 'c0', 1, 6, 0],
    ],
    minutes: 155,
  },
  'a closed window does not hide a deleted canary': {
    fleet: {
      c0: { kind: 'k0s', window: '02:00-06:00' },
      c1: { kind: 'k0s' },
      c2: { wave: 1 },
      c4: { wave: 1, window: 'Sat 22:00-02:00' },
      c5: { wave: 1, window: 'Sat 22:00-02:00' },
    },
    events: [
      [23184, 'the users repair their clusters', 'c3'],
      [37348, 'a good edit with a soak time', 'c3', 1],
      [37706, 'delete the canary', 'c2'],
    ],
    minutes: 40320,
  },
  'a paused Cluster that reports an old outage is no canary': {
    fleet: { c0: { isFragile: true }, c1: { kind: 'single', namespace: 'b' }, c5: { namespace: 'c' } },
    events: [
      [8, 'a bad edit for a single node', 'c5', 2, 1],
      [11, 'a good edit', 'c1', 0],
      [13, 'pause the canary in Cluster API', 'c4', 1],
      [15, 'a shared quota is exhausted', 'c1'],
      [57, 'a single node is reverted 2', 'c4', 0],
      [71, 'a bad edit for a single node 2', 'c3', 1, 0],
    ],
    minutes: 79,
  },
  'a reference is not restored while a single node expects a Machine without it': {
    fleet: { c3: {}, c4: { kind: 'single' } },
    events: [
      [7, 'a shared quota is exhausted', 'c4'],
      [28, 'the providers are idle', 'c5', 9],
      [33, 'another writer removes the reference', 'c4'],
    ],
    minutes: 77,
  },
  'a removal that Flux failed gets the advice to retry': {
    fleet: { c2: { kind: 'single', wave: 2 }, c5: {} },
    events: [
      [57, 'a bad edit for a single node 2', 'c2'],
      [58, 'the audit flags are removed', 'c4'],
      [60, 'other values make the HelmRelease fail', 'c2', 111],
      [62, 'the policy of a single node is removed', 'c2'],
    ],
    minutes: 74,
  },
  'a restored revision whose history was lost is not reverted': {
    fleet: { c1: { kind: 'single' }, c2: { kind: 'single', namespace: 'c' }, c5: { namespace: 'c' } },
    events: [
      [10, 'a cluster is created', 'c3', 0, 1],
      [38, 'a bad edit for a single node 2', 'c1', 1, 2],
      [40, 'pause in Cluster API', 'c2', 2],
      [41, 'restore from Git or a backup', 'c5', 0, 5, 3],
      [115, 'a single node is reverted 2', 'c4', 0],
      [125, 'change-now is cleared', 'c3'],
      [126, 'edit 4', 'n10', 1, 0, 1],
    ],
    minutes: 127,
  },
  'the etcd guard holds while the Machines are hidden': {
    fleet: { c0: { wave: 2 }, c1: {}, c5: { kind: 'single' } },
    events: [
      [16, 'a bad edit for a single node 2', 'c5', 2, 2],
      [23, 'a single node is reverted', 'c5', 0],
      [31, 'clusterctl moves a namespace', 'c1', 5, 4],
    ],
    minutes: 47,
  },
  'the etcd guard holds a restored reference': {
    fleet: { c2: { kind: 'single' }, c3: {} },
    events: [
      [37, 'the operator is killed between two writes', 'c5', 1, 37],
      [65, 'clusterctl moves a namespace', 'c3', 1, 3],
      [65, 'a shared quota is exhausted', 'c1'],
    ],
    minutes: 71,
  },
  'the etcd guard holds any revision after the history is lost': {
    fleet: { c4: {}, c5: { kind: 'single', policy: 'q' } },
    events: [
      [7, 'a bad edit for a single node 2', 'c1', 1, 1],
      [47, 'restore from Git or a backup', 'c5', 0, 18, 2],
      [54, 'a single node is reverted 2', 'c5', 0],
    ],
    minutes: 80,
  },
  'a cluster that lost its policy and its reference gets the next revision': {
    fleet: { c2: {} },
    events: [
      [45, 'the audit flags are removed', 'c0'],
      [69, 'other values make the HelmRelease fail', 'c2', 248],
      [101, 'clusterctl moves a namespace', 'c2', 44, 2],
      [102, 'edit 4', 'c5', 1, 0, 2],
    ],
    minutes: 127,
  },
  'a cluster that lost its policy delays later waves': {
    fleet: { c0: { wave: 2 }, c2: {}, c3: { wave: 2 } },
    events: [
      [24, 'a cluster gets a window', 'c2', 56, 6],
      [36, 'an edit fills the disks during its soak time', 'c0', 2, 9, 3, 16, 15, 17, 6],
      [37, 'the control plane points at another policy', 'c2'],
    ],
    minutes: 125,
  },
  'a new cluster with an unrelated problem keeps its window': {
    fleet: { c3: {}, c4: { hasClass: true }, c5: {} },
    events: [
      [15, 'a cluster is created', 'c4', 1, 1],
      [15, 'all clusters get a window', 'c5', 3, 31, 21, 39, 41, 31, 71, 21, 62, 13, 11, 32, 14, 25],
      [19, 'pause the canary in Cluster API', 'c4', 0],
      [28, 'edit 2', 'c4', 0, 0, 1],
    ],
    minutes: 162,
  },
  "a canary's failing writes do not restart the deadline for consent": {
    fleet: {
      c1: { kind: 'k0s', hasTwoNodes: true },
      c3: { wave: 2 },
      c4: { policy: 'q' },
      c5: { kind: 'dark', wave: 2 },
    },
    events: [
      [16, 'writes fail with 500', 'c3'],
      [48, 'a cluster is created', 'c5', 0, 2],
      [69, 'an edit that breaks one kind', 'c3', 1],
    ],
    minutes: 77,
  },
  'a retry by Flux gets a new deadline after the ConfigMap was deleted': {
    fleet: { c0: {}, c2: {}, c3: { rollbacks: 1, wave: 2 } },
    events: [
      [9, 'edit 2', 'c0', 1, 0, 2],
      [12, 'pause in Cluster API', 'c4', 2],
      [18, 'pause in Cluster API', 'c4'],
      [25, 'other values make the HelmRelease fail', 'c3', 248],
      [47, 'the ConfigMap is deleted', 'c3'],
    ],
    minutes: 49,
  },
  'a canary that loses its ConfigMap during an upgrade can still halt the revision': {
    fleet: { c0: {}, c1: { policy: 'q' }, c5: { policy: 'q' } },
    events: [
      [86, 'edit 2', 'n65', 2, 1, 1],
      [104, 'Kubernetes is upgraded', 'c1'],
      [123, 'the ConfigMap is deleted', 'c1'],
    ],
    minutes: 125,
  },
  'a former canary stays behind earlier waves': {
    fleet: {
      c0: { minutes: 1, waits: true, policy: 'q', wave: 1 },
      c1: {},
      c3: { wave: 1 },
      c4: { minutes: 5, namespace: 'b' },
      c5: {},
    },
    events: [
      [33, 'all clusters get a window', 'c3', 45, 17, 63, 9, 14, 34, 41, 39, 55, 18, 60, 1],
      [44, 'edit 3', 'c2', 2, 0, 2],
      [46, 'the operator is down for minutes', 'c2', 5],
      [60, 'one commit moves all clusters to another policy', 'c0', 0, 43, 20, 6, 13, 36, 20],
      [63, 'one commit moves all clusters to another policy', 'c0', 1, 46, 46, 32, 57, 13, 19],
    ],
    minutes: 85,
  },
  'a Machine that is younger than the failure is not named for deletion': {
    fleet: { c1: { minutes: 4, waits: true, rollbacks: 2 }, c3: { wave: 2 }, c5: {} },
    events: [
      [23, 'another policy', 'c5', 2],
      [36, 'edit 2', 'c3', 0, 0, 2],
      [119, 'clusterctl moves a namespace', 'c1', 29, 2],
    ],
    minutes: 162,
  },
  'nobody waits forever for a paused cluster that lost its ConfigMap': {
    fleet: { c3: { policy: 'q' } },
    events: [
      [9, 'pause', 'c3'],
      [12, 'the management cluster is down', 'c5', 61],
      [40, 'a cluster is created', 'c3', 2, 1],
      [59, 'the ConfigMap is deleted', 'c3'],
    ],
    minutes: 107,
  },
  'a cluster that was busy still notices the deleted canary': {
    fleet: { c0: {}, c2: {}, c3: { kind: 'dark' }, c4: {}, c5: {} },
    events: [
      [7, 'edit 5', 'c3', 1, 1, 1],
      [24, 'delete the canary', 'c2'],
      [28, 'restore from Git or a backup', 'c4', 1, 18, 0],
      [29, 'a HelmRelease is recreated from Git', 'c3'],
    ],
    minutes: 63,
  },
  'a silent provider does not count as healthy': {
    fleet: { c4: { kind: 'k0s' }, c5: { wave: 1 } },
    events: [
      [13, 'edit 4', 'c0', 1, 1, 1],
      [14, 'an edit that breaks one kind', 'c3', 2],
      [65, 'restore from Git or a backup', 'c0', 0, 3, 4],
      [67, 'another writer removes the reference of the canary', 'c4'],
    ],
    minutes: 84,
  },
  "another writer's removal is followed from its own release": {
    fleet: { c5: { kind: 'dark' } },
    events: [
      [20, 'the operator is down', 'c2', 89],
      [38, 'another policy', 'c5', 3],
      [41, 'a webhook refuses', 'c5', 17],
      [42, 'another writer removes the reference', 'c5'],
    ],
    minutes: 59,
  },
  'a recreated HelmRelease waits until its control plane is read': {
    fleet: { c2: {}, c5: {} },
    events: [
      [119, 'the operator is down', 'c3', 37],
      [143, 'restore from Git or a backup', 'c2', 0, 16, 0],
      [147, 'clusterctl moves a namespace', 'c3', 45, 2],
      [149, 'unreadable', 'c3', 20],
    ],
    minutes: 156,
  },
  'a halted revision is not restored after other values': {
    fleet: { c0: { kind: 'hosted' }, c1: {}, c4: { isFragile: true, policy: 'q' } },
    events: [
      [13, 'an edit that breaks one kind', 'c1', 0],
      [30, 'the providers are idle', 'c1', 37],
      [32, 'a broken cluster is created again', 'c5'],
      [39, 'edit 2', 'c3', 2, 1, 0],
      [43, 'an edit that breaks one kind', 'c3', 1],
      [68, 'an older revision returns', 'c4', 0, 2],
      [91, 'another writer removes the reference', 'c1'],
    ],
    minutes: 161,
  },
  'a retry after a harmless rollback gets its full time': {
    fleet: { c2: {}, c4: {}, c5: { rollbacks: 2 } },
    events: [
      [17, 'other values make the HelmRelease fail', 'c5', 152],
      [53, 'edit 2', 'c3', 1, 0, 1],
    ],
    minutes: 57,
  },
  'a leftover Machine without a host has not failed': {
    fleet: { c0: { kind: 'k0s' }, c5: { wave: 2 } },
    events: [
      [6, 'the quota is exhausted', 'c0', 134],
      [45, 'an edit that breaks one kind', 'c5', 0],
      [46, 'another writer removes the reference of the canary', 'n35'],
    ],
    minutes: 115,
  },
  'values that the operator never wrote are not restored': {
    fleet: { c0: {}, c2: {}, c3: {} },
    events: [
      [23, 'the operator is killed between two writes', 'c4', 3, 6],
      [56, 'edit 5', 'c1', 0, 1, 0],
      [63, 'suspend the canary', 'c5'],
      [69, 'a Cluster is restored', 'c0', 9],
      [73, 'resume all', 'c5'],
    ],
    minutes: 74,
  },
  'a recreated HelmRelease gets its reference back after the cluster has switched policies': {
    fleet: { c3: { kind: 'dark', policy: 'q' } },
    events: [
      [56, 'clusterctl moves a namespace', 'n39', 44, 3],
      [82, 'the management cluster is down', 'c0', 79],
      [122, 'another writer removes the reference', 'n39'],
      [128, 'one commit moves all clusters to another policy', 'c5', 0, 26, 50, 50, 22, 17, 22, 3],
    ],
    minutes: 143,
  },
  'an invalid window does not cancel the deadline of a dead cluster': {
    fleet: { c1: {} },
    events: [
      [6412, 'an edit with a long soak time', 'c4', 0, 1],
      [10568, 'the first wave goes down', 'c0'],
      [10569, 'a good edit', 'c4', 2],
      [30930, 'a cluster with a window is created', 'c3', 1, 2],
      [30933, 'a window has a typo', 'c1'],
    ],
    minutes: 40320,
  },
  'the etcd guard holds while the size of a restored control plane is unknown': {
    fleet: { c5: { kind: 'single', policy: 'q' } },
    events: [
      [22, 'edit 2', 'c3', 2, 1, 0],
      [23, 'the API server fails', 'c4'],
      [27, 'a bad edit for a single node', 'c0', 3, 0],
      [33, 'a control plane stays unreadable', 'c5'],
      [99, 'a single node is reverted 2', 'c2', 0],
      [100, 'restore from a backup', 'n59', 16, 3],
    ],
    minutes: 135,
  },
  'a new soak time does not make an unobservable cluster the canary': {
    fleet: { c0: {}, c1: {}, c2: {}, c3: {}, c4: { kind: 'dark' } },
    events: [
      [14, 'all clusters get a window', 'c3', 62, 5, 31, 26, 78, 24, 7, 11, 21, 18, 16, 33],
      [29, 'an edit that breaks one kind', 'c5', 2],
    ],
    minutes: 90,
  },
  'a namespace that is readable again delays later waves again': {
    fleet: {
      c1: {},
      c2: { wave: 1, namespace: 'c', window: 'Sat 22:00-02:00' },
      c5: { namespace: 'c', window: 'Sat 22:00-02:00' },
    },
    events: [
      [400, 'edit', 'c1', 2, 0, 0],
      [2721, 'a namespace is unreadable after a restart', 'c5'],
      [16131, 'one commit moves all clusters to another policy', 'c5', 1, 41, 0, 48, 58, 50, 14, 5],
    ],
    minutes: 40320,
  },
  'nobody waits for a rollout whose end cannot be recorded': {
    fleet: {
      c3: {},
      c4: { kind: 'hosted', minutes: 1, policy: 'q', wave: 2 },
      c5: { kind: 'single', hasClass: true, policy: 'q' },
    },
    events: [
      [23, 'a good edit', 'c2', 0],
      [29, 'a bad edit for a single node 2', 'c2', 2, 2],
      [35, 'pause the canary in Cluster API', 'c1', 2],
      [45, 'an older revision returns', 'c4', 1, 1],
      [59, 'restore from Git or a backup', 'c3', 0, 15, 1],
    ],
    minutes: 62,
  },
  'a halt does not explain the outage of a cluster that ignores its policy': {
    fleet: { c0: { kind: 'deaf', window: 'Sat 22:00-02:00' }, c2: {} },
    events: [
      [6, 'the first wave goes down', 'c3'],
      [7, 'a good edit', 'c1', 2],
    ],
    minutes: 40320,
  },
  'a moved cluster whose revision is gone skips its window': {
    fleet: { c0: {}, c3: {}, c4: {} },
    events: [
      [16, 'pause the canary in Cluster API', 'c5', 0],
      [23, 'all clusters get a window', 'c2', 72, 34, 53, 6, 59, 3, 22, 12, 73, 23, 19, 2],
      [27, 'a good edit', 'c0', 0],
      [46, 'the operator is killed between two writes', 'c2', 2, 46],
      [55, 'clusterctl moves a namespace', 'c3', 1, 3],
    ],
    minutes: 72,
  },
  'a read error does not preserve a message with a past time': {
    fleet: { c1: { wave: 1 }, c4: {} },
    events: [
      [2953, 'the first wave goes down', 'c5'],
      [2994, 'a control plane stays unreadable', 'c1'],
      [2998, 'a good edit', 'c3', 1],
    ],
    minutes: 40320,
  },
  'a second restore hides the Machine that has not started': {
    fleet: { c0: { kind: 'single' }, c2: {}, c5: {} },
    events: [
      [14, 'an edit that breaks one kind', 'c3', 0],
      [93, 'an older revision returns', 'c0', 0, 0],
      [110, 'restore from Git or a backup', 'c0', 0, 5, 2],
      [142, 'restore from a backup', 'c3', 7, 4],
    ],
    minutes: 149,
  },
  'a paused cluster keeps the policy that it may have run before a rebuild': {
    fleet: { c0: {}, c2: { kind: 'single', policy: 'q' }, c5: { kind: 'single', policy: 'q' } },
    events: [
      [14, 'a bad edit for a single node', 'c0', 1, 0],
      [24, 'restore from Git or a backup', 'c1', 0, 7, 0],
      [25, 'pause in Cluster API', 'c5', 2],
      [83, 'a single node is reverted 2', 'n77', 0],
      [85, 'change-now is cleared', 'c2'],
    ],
    minutes: 158,
  },
  'the first read of a control plane shows that it is a poor canary': {
    fleet: {
      c0: {},
      c1: {},
      c2: { kind: 'workerless', wave: 1, namespace: 'c' },
      c3: { wave: 1, window: 'Thu 02:00-06:00' },
      c5: { namespace: 'c' },
    },
    events: [
      [2743, 'the first wave goes down', 'c3'],
      [8126, 'a namespace is unreadable after a restart', 'c5'],
      [29020, 'a window has a typo', 'c2'],
      [32213, 'a window has a typo', 'c1'],
      [36404, 'a good edit', 'c4', 1],
    ],
    minutes: 40320,
  },
  'a policy that never reached the values leaves a ConfigMap that is still ours after a move': {
    fleet: { c0: { kind: 'single' }, c1: { kind: 'single' }, c4: { kind: 'single' }, c5: { kind: 'single' } },
    events: [
      [6, 'a bad edit for a single node', 'c2', 1, 1],
      [10, 'a single node is reverted 2', 'c3', 0],
      [15, 'one commit moves all clusters to another policy', 'c3', 1, 57, 4, 7, 17, 21, 9],
      [22, 'Kubernetes is upgraded', 'c1'],
      [25, 'writes fail with 500', 'c5'],
      [40, 'restore from Git or a backup', 'c3', 0, 11, 3],
      [63, 'propagation', 'c4', 1, 3],
      [65, 'another leader', 'c1'],
      [72, 'Cluster API is down', 'c4', 30],
      [92, 'a health check replaces a Machine', 'c0'],
      [96, 'the policy of a single node is removed', 'c5'],
      [103, 'a single node gets a fix', 'c0', 0, 1],
      [124, 'clusterctl moves a namespace', 'c2', 32, 3],
      [137, 'a bad edit for a single node 2', 'c1', 3, 1],
    ],
    minutes: 164,
  },
  'a paused KCM cluster gets a fix from a rebuild while a node is broken': {
    fleet: { c2: {}, c3: { hasKcm: true }, c5: { kind: 'single' } },
    events: [
      [60, 'pause', 'c3'],
      [72, 'an edit that breaks one kind', 'c3', 2],
      [98, 'clusterctl moves a namespace', 'c5', 1, 2],
      [133, 'a single node gets a fix', 'c3', 1, 2],
      [141, 'clusterctl moves a namespace', 'c2', 39, 4],
    ],
    minutes: 164,
  },
  'the rollback of earlier values is not blamed on an upgrade that is still running': {
    fleet: { c0: { kind: 'workerless', wave: 1 }, c1: { kind: 'hosted', waits: true, rollbacks: 2 } },
    events: [
      [7, 'edit', 'c2', 0, 1, 0],
      [9, 'an edit that breaks one kind', 'c5', 2],
      [15, 'suspend', 'c1'],
    ],
    minutes: 68,
  },
  'an unobservable cluster whose restore has just finished does not become the canary': {
    fleet: {
      c1: { kind: 'other', hasDependency: true, wave: 1 },
      c2: { wave: 1, window: 'Tue 02:00-06:00' },
      c4: { wave: 1, window: 'Tue 02:00-06:00' },
    },
    events: [
      [2071, 'a window has a typo', 'c1'],
      [15254, 'writes fail with 500', 'c1'],
      [30368, 'restore from Git or a backup', 'c1', 0, 15, 2],
      [39745, 'a good edit', 'c1', 2],
    ],
    minutes: 40320,
  },
  'undoing a paused single node obeys the etcd guard': {
    fleet: { dev: { kind: 'single', waits: true } },
    events: [
      [7, 'edit 2', 'dev', 0, 1, 0],
      [8, 'pause in Cluster API', 'dev', 0],
      [10, 'an older revision returns', 'dev', 0, 0],
      [11, 'pause in Cluster API', 'dev'],
    ],
    minutes: 60,
  },
  'a canary whose broken Machine was deleted by a health check stays the canary': {
    fleet: { dev: {}, prod: { wave: 1 } },
    events: [
      [7, 'edit 2', 'dev', 0, 1, 0],
      [13, 'the oldest node fails', 'dev', 134],
      [30, 'a health check replaces a Machine', 'dev'],
    ],
    minutes: 160,
  },
  'a cluster that waits for a stuck canary keeps waiting after that canary gets a fix': {
    fleet: { c3: {}, c4: { kind: 'single' }, c5: { policy: 'q', namespace: 'c' } },
    events: [
      [9, 'a bad edit for a single node', 'c3', 4, 0],
      [12, 'Kubernetes is upgraded on the canary', 'c3'],
      [74, 'the operator is down', 'c4', 73],
      [78, 'an older revision returns', 'c3', 1, 1],
      [84, 'a good edit', 'c3', 2],
    ],
    minutes: 111,
  },
  'a healthy cluster whose installation was suspended keeps its window': {
    fleet: { c5: { kind: 'workerless', hasDependency: true } },
    events: [
      [4266, 'a cluster with a window is created', 'c4', 2, 1],
      [4268, 'suspend', 'w4266'],
      [4270, 'a good edit', 'c4', 0],
      [6787, 'the users repair their clusters', 'c5'],
    ],
    minutes: 40320,
  },
  'a HelmRelease that is recreated after a rollback gets the last working revision back': {
    fleet: { c4: {}, c5: { minutes: 5, waits: true, rollbacks: 2, policy: 'q' } },
    events: [
      [32, 'edit 4', 'c0', 2, 0, 2],
      [57, 'a HelmRelease is recreated from Git', 'c5'],
    ],
    minutes: 153,
  },
  'an edit after a finished upgrade does not wait for that upgrade': {
    fleet: { c1: {}, c2: {}, c5: {} },
    events: [
      [6, 'both policies get the same edit', 'c3', 2, 2, 1],
      [13, 'force', 'c2'],
      [29, 'undo in one namespace', 'c3'],
      [65, 'Kubernetes is upgraded', 'c1'],
    ],
    minutes: 66,
  },
  'a broken canary that returns to its revision halts it': {
    fleet: { c3: {}, c4: {}, c5: {} },
    events: [
      [6, 'both policies get the same edit', 'c3', 2, 0, 2],
      [9, 'the tester gets another reference', 'c5', 1],
      [67, 'one commit moves all clusters to another policy', 'c2', 1, 54, 40, 17, 5, 47],
    ],
    minutes: 80,
  },
  'a stuck canary that returns to its revision stays the canary': {
    fleet: { c3: {}, c4: {}, c5: {} },
    events: [
      [6, 'both policies get the same edit', 'c3', 2, 0, 2],
      [9, 'Kubernetes is upgraded on the canary', 'c5'],
      [9, 'the tester gets another reference', 'c5', 1],
      [67, 'one commit moves all clusters to another policy', 'c2', 1, 54, 40, 17, 5, 47],
    ],
    minutes: 80,
  },
  'a result that cannot be stored does not delay the next edit': {
    fleet: { c0: { kind: 'workerless', wave: 2 }, c2: {} },
    events: [
      [6, 'both policies get the same edit', 'c4', 2, 2, 0],
      [29, 'clusterctl moves a namespace', 'c0', 18, 4],
      [45, 'the ConfigMap is deleted', 'c0'],
    ],
    minutes: 125,
  },
  'a recovered cluster reports the halt that its lower wave waits for': {
    fleet: { c1: {}, c4: { wave: 2 }, c5: {} },
    events: [
      [9, 'the tester is deleted', 'c2'],
      [10, 'the API server fails', 'c4'],
      [64, 'a good edit', 'c0', 2],
      [65, 'one policy is reverted', 'c1'],
      [86, 'repair', 'c4'],
    ],
    minutes: 90,
  },
  'a removed reference is restored while another policy is halted': {
    fleet: { c0: {}, c5: {} },
    events: [
      [26, 'an edit fills the disks during its soak time', 'c4', 2, 10, 14, 6, 12, 6, 10],
      [47, 'another policy', 'c5', 2],
      [81, 'one commit moves all clusters to another policy', 'c0', 0, 8, 50, 42, 31, 52, 25],
      [103, 'another writer removes the reference', 'c5'],
    ],
    minutes: 138,
  },
  'a moved ConfigMap is recognized after the repair of an interrupted write': {
    fleet: { c1: {}, c5: {} },
    events: [
      [21, 'both policies get the same edit', 'c4', 0, 2, 0],
      [23, 'the policy of the tester is held', 'c4'],
      [28, 'an edit that breaks one kind', 'c0', 1],
      [34, 'the operator is killed between two writes', 'c4', 2, 49],
      [36, 'propagation', 'c3', 0, 3],
      [56, 'suspend the canary', 'c0'],
      [115, 'clusterctl moves a namespace', 'c3', 30, 1],
    ],
    minutes: 148,
  },
  'a rollout that Flux has not started does not hide a missing log': {
    fleet: { c0: { hasKcm: true }, c4: {} },
    events: [
      [12, 'the operator is killed between two writes', 'c2', 1, 25],
      [31, 'edit 4', 'c5', 1, 0, 2],
      [35, 'the log flag is removed', 'c0'],
      [45, 'clusterctl moves a namespace', 'c3', 28, 0],
    ],
    minutes: 156,
  },
  'a missing log that left no gap in the history is reported until the next rollout ends': {
    fleet: { c1: { hasKcm: true, wave: 1 }, c2: {}, c5: {} },
    events: [
      [6, 'both policies get the same edit', 'c2', 1, 1, 1],
      [7, 'the management cluster is down', 'c0', 69],
      [24, 'the log flag is removed', 'c1'],
      [29, 'the management cluster is down', 'c0', 30],
      [56, 'the ConfigMap is deleted', 'c1'],
      [73, 'clusterctl moves a namespace', 'c1', 44, 2],
    ],
    minutes: 139,
  },
  'the replica count of a paused Cluster does not rule out a starting Machine': {
    fleet: { c2: { kind: 'other' }, c3: { kind: 'single' } },
    events: [
      [6, 'both policies get the same edit', 'c0', 2, 2, 1],
      [8, 'pause the canary in Cluster API', 'c4', 0],
      [44, 'a control plane stays unreadable', 'c3'],
      [62, 'a single node is reverted', 'c5', 0],
    ],
    minutes: 135,
  },
  'an outage of three RKE2 nodes does not make a starting Machine overdue': {
    fleet: { c3: { kind: 'rke2', minutes: 4 }, c4: { wave: 2 }, c5: {} },
    events: [
      [10, 'edit 3', 'c3', 0, 0, 0],
      [17, 'the API server fails', 'c3'],
      [18, 'one policy is reverted', 'c5'],
    ],
    minutes: 159,
  },
  'a failed rollout does not hide a missing log that left no gap in the history': {
    fleet: { c3: { policy: 'q' }, c4: {} },
    events: [
      [41, 'the log flag is removed', 'c4'],
      [59, 'the operator is down', 'c0', 106],
      [73, 'the ConfigMap is deleted', 'c4'],
      [78, 'edit 2', 'c0', 0, 0, 0],
      [126, 'the providers are idle', 'c5', 58],
    ],
    minutes: 141,
  },
  'a stuck rollout keeps its slot while its provider returns': {
    fleet: { c1: { hasClass: true }, c2: { hasClass: true, policy: 'q' }, c5: { wave: 2 } },
    events: [
      [6, 'the providers are idle', 'c3', 47],
      [6, 'an edit that breaks one kind', 'c2', 1],
      [18, 'the tester is paused', 'c0'],
      [26, 'both policies get the same edit', 'c0', 0, 2, 0],
      [28, 'edit 3', 'c2', 0, 1, 1],
    ],
    minutes: 145,
  },
  'a revert that KCM applies after a move is not taken for an interrupted write': {
    fleet: { c1: { kind: 'rke2', hasKcm: true }, c5: { wave: 1 } },
    events: [
      [36, 'a bad edit for a single node 2', 'c3', 0, 2],
      [59, 'Kubernetes is upgraded on the canary', 'c5'],
      [81, 'a single node is reverted', 'c5', 0],
      [118, 'clusterctl moves a namespace', 'c1', 15, 0],
    ],
    minutes: 151,
  },
  'a paused repair of a Cluster gets no advice about Flux': {
    fleet: { c4: { hasClass: true, minutes: 5 } },
    events: [
      [17, 'the log flag is removed', 'c4'],
      [18, 'the control plane is repaired', 'c4'],
      [21, 'pause in Cluster API', 'c4', 2],
    ],
    minutes: 129,
  },
  'a stuck installation with a working node keeps its window': {
    fleet: { c1: { hasDependency: true } },
    events: [
      [29589, 'a window has a typo', 'c5'],
      [31575, 'a cluster with a window is created', 'c0', 2, 4],
      [31576, 'an edit with a long soak time', 'c1', 1, 1],
      [31577, 'the quota of the canary is exhausted', 'c1', 75],
    ],
    minutes: 40320,
  },
  'a stuck cluster whose HelmRelease waits for a policy frees its slot': {
    fleet: { c2: {}, c3: {}, c4: {}, c5: { kind: 'other', hasDependency: true, minutes: 5 } },
    events: [
      [7, 'a cluster hibernates', 'c3'],
      [29, 'one policy is reverted', 'c4'],
      [39, 'a cluster is created', 'c0', 1, 0],
      [41, 'propagation', 'c1', 0, 3],
      [42, 'a cluster is created', 'c5', 0, 2],
      [47, 'edit', 'c3', 0, 4, 2],
      [72, 'one policy is reverted', 'n42'],
      [81, 'edit 3', 'c5', 0, 1, 2],
      [81, 'clusterctl moves a namespace', 'c0', 2, 4],
      [93, 'the management cluster is down', 'n42', 21],
      [123, 'the policy of the tester is held', 'c0'],
    ],
    minutes: 148,
  },
  'a cluster that KCM is still creating does not count as broken': {
    fleet: { c4: { hasKcm: true } },
    events: [
      [22806, 'both policies get the same edit', 'c3', 1, 1, 0],
      [22806, 'a cluster with a window is created', 'c2', 0, 3],
      [22807, 'a good edit', 'w22806', 1],
    ],
    minutes: 40320,
  },
  'a revision that KCM delivers to a moved cluster is no proof for other clusters': {
    fleet: { c2: {}, c3: { hasKcm: true, wave: 2 }, c4: { wave: 1 } },
    events: [
      [6, 'both policies get the same edit', 'c3', 1, 0, 1],
      [13, 'pause the canary in Cluster API', 'c3', 2],
      [38, 'clusterctl moves a namespace', 'c2', 30, 1],
    ],
    minutes: 47,
  },
};
