import type { TokenUser } from '../../control-plane/credentials.ts';

/** The users who do the day's work. */
export const USERS = {
  /** May do everything, through RBAC. */
  alice: { token: 'alice-token', name: 'alice', groups: ['developers'] },
  /** May do everything, through another group. */
  carol: { token: 'carol-token', name: 'carol@example.com', groups: ['auditors', 'developers'] },
  /** Can log in, but has no permissions. */
  bob: { token: 'bob-token', name: 'bob', groups: ['guests'] },
} as const satisfies Record<string, TokenUser>;

/** A token that belongs to no user, so that the API server answers 401. */
export const UNKNOWN_TOKEN = 'nobody-has-this-token';
