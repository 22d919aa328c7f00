import { ANONYMOUS, isSystemAccount } from '../../../analysis/request-space/accounts.ts';
import { NO_USER_LABEL } from '../../../analysis/request-space/describe.ts';
import type { EventKind } from './recorded-event.ts';
import type { Requester } from './result.ts';
import { clip } from './strings.ts';

/** The placeholder for names that were merged to limit the size of the request table. */
export const OTHER = '(other)';
export const NODE_PREFIX = 'system:node:';

/** The accounts of EKS, AKS, k3s and RKE2 themselves. AWS reserves role names that start with AWSServiceRole. */
const PROVIDER_ACCOUNT =
  /^(?:eks:|arn:[\w-]+:sts::\d+:assumed-role\/AWSServiceRoleFor|(?:aksService|aksProblemDetector|hcpService|nodeclient|readinessChecker|(?:k3s|rke2)-cloud-controller-manager)$)/;

/** The account that sent a request, and any users that the account acted on behalf of. See `Activity`. */
export interface Actor {
  who: string;
  impersonatedUser: string | undefined;
  person: string | undefined;
}

/** Returns a user's display name and requester type. All nodes behave alike, so they are reported as one account. */
export function classifyUser(user: string | null): { who: string; requester: Requester } {
  if (user === null) return { who: NO_USER_LABEL, requester: 'unauthenticated' };
  if (user === ANONYMOUS) return { who: user, requester: 'unauthenticated' };
  if (user.startsWith(NODE_PREFIX)) return { who: 'system:nodes', requester: 'node' };
  if (user.startsWith('system:serviceaccount:')) return { who: user, requester: 'workload' };
  return isSystemAccount(user) || PROVIDER_ACCOUNT.test(user)
    ? { who: user, requester: 'control-plane' }
    : { who: user, requester: 'person' };
}

/** Returns the requester type of an event. A request made on behalf of a human user is attributed to that user. */
export function classifyRequester({ request, impersonatedUser, person }: EventKind): Requester {
  const isForPerson = impersonatedUser !== undefined && classifyUser(impersonatedUser).requester === 'person';
  return isForPerson || person !== undefined ? 'person' : classifyUser(request.user).requester;
}

export function toActor({ request: { user }, impersonatedUser, person }: EventKind): Actor {
  return {
    who: user === `system:${OTHER}` ? OTHER : classifyUser(user && clip(user)).who,
    impersonatedUser: impersonatedUser && clip(impersonatedUser),
    person: person && clip(person),
  };
}

/** Formats an actor as `jane` or `jane through ACCOUNT`. */
export function formatActor({ who, impersonatedUser, person }: Pick<Actor, 'who'> & Partial<Actor>): string {
  const account = person === undefined ? who : `${person} through ${who}`;
  return impersonatedUser === undefined ? account : `${impersonatedUser || '(empty)'} through ${account}`;
}
