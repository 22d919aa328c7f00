/**
 * The known limitations, under their headings in docs/reference/limitations.md or README.md. Intended behaviour is not listed here, because each
 * invariant states its own scope. Each number is a ceiling, in histories per thousand, so that a fault cannot hide behind a limitation.
 */
export const LIMITATIONS = {
  'Nodes that cannot be observed': {
    'a cluster without Cluster API skips the proof, because its HelmRelease has failed': 3,
    'several clusters break whose nodes nobody can see': 30,
    'a good revision waits for a person, because nobody saw what broke the cluster': 1,
    'a cluster whose nodes nobody can see skips its window, because Flux has not finished its last change': 11,
  },
  'A good revision can halt': {
    'a good revision is halted, because nobody could see which node failed': 29,
    'a node looks broken, because Cluster API was down while it started': 1,
  },
  'Clusters that missed their deadline': {
    'a second cluster breaks, because a sick cluster continues after its deadline': 8,
    'a later wave goes first, because the failed writes of an earlier wave are retried later': 1,
  },
  'Lost rollout records': {
    'a second cluster breaks, because the records of the canary were lost': 15,
    'a rollout frees its slot, because its record and its revision were lost': 6,
    'a removal is no longer followed, because its record was lost': 14,
    'a good revision waits for a person, because the record of a broken cluster was lost': 17,
    'an audited cluster loses its policy, because its revision cannot be found after a rebuild': 80,
    'a cluster that is down skips its window, because its record was lost': 1,
    'a repair is confirmed early, because the record of the loss was lost': 1,
  },
  'A recreated target looks new': {
    'a cluster without Cluster API skips its window, because its HelmRelease looks new': 4,
    'a cluster without Cluster API skips the canary, because its HelmRelease looks new': 1,
    'a cluster without Cluster API skips the proof, because its HelmRelease looks new': 10,
    'a cluster without a policy skips its window, because its target looks new': 19,
  },
  'A withdrawn revision can return': {
    'a later edit picks a withdrawn revision that was never halted, and gets its own canary': 4,
  },
  'Flux can remove the policy': {
    'a cluster without the dependsOn entry loses its policy': 240,
    'a lost policy waits for its turn, because all nodes lost it before it could be restored': 36,
    'a paused cluster loses its policy': 27,
    'an unreadable cluster loses its policy': 10,
    'a cluster loses its policy after two overwrites': 3,
    'a cluster loses a bad or halted revision': 4,
  },
  'Others can leave a dead etcd member': {
    'a cluster loses its quorum, because a health check deleted its Machine': 78,
    'a single node loses its quorum, because its Machine was replaced before Flux applied the confirmed revert': 1,
    'a health check, a rollback or another writer leaves a dead etcd member': 52,
    'a single node loses its quorum, because Flux rolled back': 6,
    'a single node loses its quorum, because another writer changed the policy back': 11,
  },
  'A clock that is set back can hide a loss': {
    'the repair of a hosted control plane is confirmed early, because the clock was set back': 1,
  },
  'The history omits what the operator did not see': {
    'a period omits a change that was made and undone while the operator could not see it': 10,
    'a period omits an interrupted update, because the history was lost': 10,
  },
  'What the tests do not check': {
    'an unhealthy cluster breaks': 190,
    'a cluster is invisible, so its report is not checked': 330,
    'a soak time is not watched to its end': 330,
  },
};

type Heading = keyof typeof LIMITATIONS;
export type Limitation = { [Each in Heading]: keyof (typeof LIMITATIONS)[Each] }[Heading];

export const CEILINGS = Object.assign({}, ...Object.values(LIMITATIONS)) as Record<Limitation, number>;

export const isLimitation = (found: string): found is Limitation => found in CEILINGS;

/** Allows for sampling error. A limitation that occurs exactly at its ceiling exceeds this count in fewer than one of 10,000 runs. */
export function countAllowed(limitation: Limitation, histories: number): number {
  const mean = (CEILINGS[limitation] * histories) / 1000;
  return Math.ceil(mean + 4 * Math.sqrt(mean)) + 2;
}
