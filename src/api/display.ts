/** How `status` shows a cluster that is not done. */
export interface Display {
  group: 'Needs you' | 'In progress' | 'Waiting';
  /** A few words. For a waiting cluster, they complete "waiting for". */
  detail: string;
  /** `step` if a user has to follow the cluster's message, `maybe` if only the message can tell, and `none` if no user has to act. */
  advice: 'step' | 'maybe' | 'none';
}

export function needsYou(detail: string): Display {
  return { group: 'Needs you', detail, advice: 'step' };
}

export function inProgress(detail: string): Display {
  return { group: 'In progress', detail, advice: 'maybe' };
}

/** Pass `step` for a wait that a user has chosen. Such a wait is not a problem, but it does not end on its own. */
export function waitsFor(detail: string, advice: Display['advice'] = 'maybe'): Display {
  return { group: 'Waiting', detail, advice };
}
