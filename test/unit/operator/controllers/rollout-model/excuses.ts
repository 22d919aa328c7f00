/**
 * Everything that the model tolerates. Each number is a ceiling: the most histories per thousand in which the excuse may occur. The long
 * run fails above it, so that a fault cannot hide behind an excuse that grows.
 */

/** The exceptions that docs/reference/rollout-rules.md documents. */
const EXCEPTIONS = {
  'several clusters break whose nodes nobody can see': 1000,
  'a second cluster breaks, because the records of the canary were lost': 1000,
  'a second cluster breaks, because people took the revision out of the canary': 1000,
  'a good revision waits for a person, because its canary was deleted': 1000,
  'a good revision waits for a person, because it was halted': 1000,
  'a rollout frees its slot, because its record and its revision were lost': 1000,
  'a removal is no longer followed, because its record was lost': 1000,
  'a good revision waits for a person, because the record of a broken cluster was lost': 1000,
  'a good revision waits for a person, because nobody saw what broke the cluster': 1000,
  'a second cluster breaks, because a person has replaced a deleted canary': 1000,
  'a good revision is halted, because nobody could see which node failed': 1000,
  'an audited cluster loses its policy, because its revision cannot be found after a rebuild': 1000,
  'a second cluster breaks, because a person has ended the halt on another kind': 1000,
  'a second cluster breaks, because a sick cluster continues after its deadline': 1000,
  'a good revision waits for a person, because the result of its canary is hidden': 1000,
  'a node looks broken, because Cluster API was down while it started': 1000,
  'a cluster without Cluster API skips its window, because its HelmRelease looks new': 1000,
  'a cluster whose nodes nobody can see skips its window, because Flux has not finished its last change': 1000,
  'a cluster loses its quorum, because a health check deleted its Machine': 1000,
  'a single node loses its quorum, because its Machine was replaced before Flux applied the confirmed revert': 1000,
  'a single node loses its quorum, because Flux rolled back': 1000,
  'a single node loses its quorum, because another writer changed the policy back': 1000,
  'a cluster without a policy skips its window, because its target looks new': 1000,
};

/** The cases in which a check does not apply. */
const SKIPPED_CHECKS = {
  'a revision may break an extra cluster': 1000,
  'a forced or unhealthy cluster breaks': 1000,
  'a stopped rollout frees its slot': 1000,
  'a cluster is invisible, so its report is not checked': 1000,
  'a cluster that is not installed reports success': 1000,
  'a clock jump ends the current order and soak checks': 1000,
  'a soak time is not watched to its end': 1000,
  'a revision does not soak again': 1000,
  'an earlier wave is paused, held or overwritten': 1000,
  'an earlier wave is invisible or past its deadline': 1000,
  'a harmless revision is halted, because a node, an API server or Flux failed': 1000,
  'a forced change skips its window': 1000,
  'a fix skips its window': 1000,
  'a restored revision skips its window': 1000,
  'a new, rebuilt or managed cluster skips its window': 1000,
  'a new or rebuilt cluster may skip the waves': 1000,
  'a paused cluster loses its policy': 1000,
  'an unreadable cluster loses its policy': 1000,
  'a cluster loses its policy after two overwrites': 1000,
  'a cluster loses a bad or halted revision': 1000,
  'a healthy cluster waits for the window of another cluster': 1000,
  'a healthy cluster waits for a typo in its namespace': 1000,
  'a healthy cluster waits, because all clusters with the revision are down': 1000,
};

export const CEILINGS = { ...EXCEPTIONS, ...SKIPPED_CHECKS };
export type Excuse = keyof typeof CEILINGS;

export const isExcuse = (found: string): found is Excuse => found in CEILINGS;
export const isSkippedCheck = (found: string): boolean => found in SKIPPED_CHECKS;
