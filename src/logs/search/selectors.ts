import { isFailure } from '../simulate/model/failures.ts';
import type { LoggedRequest } from './logged-request.ts';
import { compileUsers, isByPerson, isExcluded } from './people.ts';
import { compileTargets, type Match, type TargetSelectors } from './targets.ts';

/** The selectors of the `filter` command, named after their flags. An event must match every selector, but only one value per list. */
export interface Selectors extends TargetSelectors {
  user?: string[];
  excludeUser?: string[];
  /** The inclusive time range, in Unix milliseconds. */
  since?: number;
  until?: number;
  people?: boolean;
  failed?: boolean;
}

/** Compiles selectors. The result reads only the fields that it needs, because a skimmed event computes them on demand. */
export function compileSelectors(selectors: Selectors): (event: LoggedRequest) => Match | undefined {
  const { user, excludeUser, since, until, people, failed } = selectors;
  const [matchesUser, matchesExcluded] = [user, excludeUser].map((texts) => texts && compileUsers(texts));
  const matchTarget = compileTargets(selectors);
  return (event) => {
    const isSelected =
      (failed !== true || isFailure(event.status)) &&
      (since === undefined || event.receivedMs >= since) &&
      (until === undefined || event.receivedMs <= until) &&
      (people !== true || isByPerson(event)) &&
      (matchesUser === undefined || event.identities.some(matchesUser)) &&
      (matchesExcluded === undefined || !isExcluded(event.identities, matchesExcluded));
    return isSelected ? matchTarget(event) : undefined;
  };
}

export function formatFlag(selector: string): string {
  return `--${selector.replace(/[A-Z]/, '-$&').toLowerCase()}`;
}
