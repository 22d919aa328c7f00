/**
 * Everything that the model tolerates. Each number is a ceiling: the most histories per thousand in which the excuse may occur. The long
 * run fails above it, so that a fault cannot hide behind an excuse that grows.
 */

/** The exceptions that docs/reference/rollout-rules.md documents. */
const EXCEPTIONS = {
  'several clusters break whose nodes nobody can see': 30,
  'a second cluster breaks, because the records of the canary were lost': 15,
  'a good revision waits for a person, because its canary was deleted': 30,
  'a good revision waits for a person, because its test was abandoned': 62,
  'a good revision waits for a person, because it was halted': 11,
  'a rollout frees its slot, because its record and its revision were lost': 6,
  'a removal is no longer followed, because its record was lost': 14,
  'a good revision waits for a person, because the record of a broken cluster was lost': 17,
  'a good revision waits for a person, because nobody saw what broke the cluster': 1,
  'a second cluster breaks, because a person has replaced a deleted canary': 1,
  'a good revision is halted, because nobody could see which node failed': 29,
  'an audited cluster loses its policy, because its revision cannot be found after a rebuild': 80,
  'a second cluster breaks, because a person has ended the halt on another kind': 1,
  'a second cluster breaks, because a sick cluster continues after its deadline': 8,
  'a good revision waits for a person, because the result of its canary is hidden': 14,
  'a node looks broken, because Cluster API was down while it started': 1,
  'a cluster without Cluster API skips its window, because its HelmRelease looks new': 4,
  'a cluster whose nodes nobody can see skips its window, because Flux has not finished its last change': 11,
  'a cluster loses its quorum, because a health check deleted its Machine': 78,
  'a single node loses its quorum, because its Machine was replaced before Flux applied the confirmed revert': 1,
  'a health check, a rollback or another writer leaves a dead etcd member': 52,
  'a single node loses its quorum, because Flux rolled back': 6,
  'a single node loses its quorum, because another writer changed the policy back': 11,
  'a cluster without a policy skips its window, because its target looks new': 19,
  'a cluster that is down skips its window, because its record was lost': 1,
};

/** The cases in which a check does not apply. */
const SKIPPED_CHECKS = {
  'a revision may break an extra cluster': 235,
  'a later edit picks a withdrawn revision that was never halted, and gets its own canary': 4,
  'a forced or unhealthy cluster breaks': 231,
  'a stopped rollout frees its slot': 624,
  'a cluster is invisible, so its report is not checked': 897,
  'a cluster that is not installed reports success': 5,
  'a clock jump ends the current order and soak checks': 353,
  'a soak time is not watched to its end': 330,
  'a revision does not soak again': 18,
  'an earlier wave is paused, held or overwritten': 96,
  'an earlier wave is invisible or past its deadline': 362,
  'a harmless revision is halted, because a node, an API server or Flux failed': 125,
  'a forced change skips its window': 45,
  'a fix skips its window': 118,
  'a restored revision skips its window': 122,
  'a new, rebuilt or managed cluster skips its window': 132,
  'a new or rebuilt cluster may skip the waves': 185,
  'a cluster without the dependsOn entry loses its policy': 240,
  'a lost policy waits for its turn, because all nodes lost it before it could be restored': 36,
  'a lost policy waits for consent': 30,
  'a paused cluster loses its policy': 27,
  'an unreadable cluster loses its policy': 10,
  'a cluster loses its policy after two overwrites': 3,
  'a cluster loses a bad or halted revision': 4,
  'a healthy cluster waits for the window of another cluster': 132,
  'a healthy cluster waits for a typo in its namespace': 64,
  'a healthy cluster waits, because all clusters with the revision are down': 19,
};

export const CEILINGS = { ...EXCEPTIONS, ...SKIPPED_CHECKS };
export type Excuse = keyof typeof CEILINGS;

export const isExcuse = (found: string): found is Excuse => found in CEILINGS;
export const isSkippedCheck = (found: string): boolean => found in SKIPPED_CHECKS;
