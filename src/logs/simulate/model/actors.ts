import { ANONYMOUS } from '../../../analysis/request-space/accounts.ts';
import { NO_USER_LABEL } from '../../../analysis/request-space/describe.ts';
import type { EventKind } from './recorded-event.ts';
import type { Requester } from './result.ts';
import { clip } from './strings.ts';

/** Replaces names if there are too many. */
export const OTHER = '(other)';
export const NODE_PREFIX = 'system:node:';

/** The account that sends a request, and the people around it. See `Activity`. */
export interface Actor {
  who: string;
  impersonatedUser: string | undefined;
  person: string | undefined;
}

/** Returns who sends a request. Nodes do the same everywhere, so they count as one. */
export function classifyUser(user: string | null): { who: string; requester: Requester } {
  if (user === null) return { who: NO_USER_LABEL, requester: 'unauthenticated' };
  if (user === ANONYMOUS) return { who: user, requester: 'unauthenticated' };
  if (user.startsWith(NODE_PREFIX)) return { who: 'system:nodes', requester: 'node' };
  if (user.startsWith('system:serviceaccount:')) return { who: user, requester: 'workload' };
  // Administrators use system:admin in k3s and OpenShift. EKS and AKS have own accounts for their control planes.
  return /^(?:system:(?!admin$)|eks:|aksService$)/.test(user)
    ? { who: user, requester: 'control-plane' }
    : { who: user, requester: 'person' };
}

/** Returns the kind of the sender. A request for a person counts as one by a person. */
export function classifyRequester({ request, impersonatedUser, person }: EventKind): Requester {
  const isForPerson = impersonatedUser !== undefined && classifyUser(impersonatedUser).requester === 'person';
  return isForPerson || person !== undefined ? 'person' : classifyUser(request.user).requester;
}

/** Returns the names of an event as they are shown. */
export function toActor({ request: { user }, impersonatedUser, person }: EventKind): Actor {
  return {
    who: user === `system:${OTHER}` ? OTHER : classifyUser(user && clip(user)).who,
    impersonatedUser: impersonatedUser && clip(impersonatedUser),
    person: person && clip(person),
  };
}

/** Returns `jane`, or `jane through ACCOUNT`. */
export function formatActor({ who, impersonatedUser, person }: Pick<Actor, 'who'> & Partial<Actor>): string {
  const account = person === undefined ? who : `${person} through ${who}`;
  return impersonatedUser === undefined ? account : `${impersonatedUser || '(empty)'} through ${account}`;
}
