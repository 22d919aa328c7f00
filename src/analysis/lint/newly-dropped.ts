import type { AuditPolicy } from '../../policy/types.ts';
import { AUTHENTICATED } from '../request-space/accounts.ts';
import { PolicyPair } from '../request-space/pair.ts';
import { SECURITY_RELEVANT } from './security-relevant.ts';
import { UNPRIVILEGED_COMPONENTS, SYSTEM_COMPONENTS } from './sensitive.ts';
import { UNAUTHENTICATED_REQUESTS } from './unauthenticated.ts';

/**
 * Lists the security-relevant requests that a None rule would start dropping after a fix, because the rule now matches them or has moved
 * up. Requests that a corrected logging rule no longer matches are ignored, since the author never intended to log them. If a search hits
 * the work limit, the requests are assumed to be dropped.
 */
export function findNewlyDropped(before: AuditPolicy, after: AuditPolicy): string[] {
  const serializeRules = ({ rules = [] }: AuditPolicy) => rules.map((rule) => JSON.stringify(rule));
  const [old, now] = [serializeRules(before), serializeRules(after)];
  const records = (a: number): boolean => (before.rules?.[a]?.level ?? 'None') !== 'None';
  // Checks whether the None rule was added, edited or moved ahead of the recording rule.
  const overtakes = (b: number, a: number): boolean => {
    const [oldPlace, newPlace] = [old.indexOf(now[b] ?? ''), now.indexOf(old[a] ?? '')];
    return after.rules?.[b]?.level === 'None' && (oldPlace < 0 || (oldPlace > a && newPlace > b));
  };
  const isLoss = (a: number, b: number): boolean => records(a) && overtakes(b, a);
  if (!now.some((_, b) => after.rules?.[b]?.level === 'None' && old.some((_text, a) => isLoss(a, b))))
    return [];
  const pair = new PolicyPair(before, after);
  const lostForUsers = SECURITY_RELEVANT.flatMap(({ parts, includesComponents }) => {
    const none = includesComponents ? UNPRIVILEGED_COMPONENTS : SYSTEM_COMPONENTS;
    const lost = Object.entries(parts).find(([, pattern]) =>
      pair.find({ any: [{ ...pattern, userGroups: [AUTHENTICATED] }], none }, isLoss),
    );
    return lost === undefined ? [] : [lost[0]];
  });
  const lostUnauthenticated = UNAUTHENTICATED_REQUESTS.filter(({ pattern }) =>
    pair.find({ any: [pattern] }, (a, b) => isLoss(a, b) && !after.rules?.[b]?.resources?.length),
  );
  return [...lostForUsers, ...lostUnauthenticated.map(({ name }) => name)];
}
