import type { TokenUser } from '../../control-plane/credentials.ts';

/** The users who send the workload's requests. */
export const USERS = {
  /** Has full access through RBAC. */
  alice: { token: 'alice-token', name: 'alice', groups: ['developers'] },
  /** Has full access through a different group. */
  carol: { token: 'carol-token', name: 'carol@example.com', groups: ['auditors', 'developers'] },
  /** Can log in, but has no permissions. */
  bob: { token: 'bob-token', name: 'bob', groups: ['guests'] },
} as const satisfies Record<string, TokenUser>;

/** A token that belongs to no user, so the API server responds with 401. */
export const UNKNOWN_TOKEN = 'nobody-has-this-token';
