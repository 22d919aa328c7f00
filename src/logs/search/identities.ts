import { getList, getString, type JsonObject } from '../../api/json.ts';
import { LOGIN_ANNOTATION, readSessionName } from '../simulate/count/read-event.ts';
import { classifyUser } from '../simulate/model/actors.ts';

/** The account that sent a request, or a user on whose behalf it acted. */
export interface Identity {
  /** The username, followed by every other name that `filter` or `simulate` displays for it. */
  names: readonly string[];
  isPerson: boolean;
}

export function listIdentities({ annotations, impersonatedUser, user }: JsonObject): Identity[] {
  const login = getString(annotations, LOGIN_ANNOTATION);
  return [user ?? {}, impersonatedUser, login && { username: login }].filter(Boolean).map(readIdentity);
}

function readIdentity(user: unknown): Identity {
  const username = getString(user, 'username') ?? '';
  const { requester, who } = classifyUser(username || null);
  const isPerson = requester === 'person' && !isRancherSystemAccount(user);
  const login = requester === 'person' ? readRancherLogin(user) : '';
  const aliases =
    requester === 'person'
      ? [readSessionName(user), /^arn:.*\/([^/]+)$/.exec(username)?.[1] ?? '', login]
      : [who, username.replace(/^system:serviceaccount:/, '')];
  if (login !== '') aliases.push(`${login} (${username})`);
  return { names: [username, ...aliases.filter((name) => name !== '' && name !== username)], isPerson };
}

/** Rancher's own accounts have the same kind of username as its users, but a principal such as `system://provisioning/…`. */
function isRancherSystemAccount(user: unknown): boolean {
  return getList(user, 'extra', 'principalid').some(
    (id) => typeof id === 'string' && id.startsWith('system://'),
  );
}

/** Rancher uses an ID such as `u-k3x9p` as the username. Returns the login name, or an empty string. */
export function readRancherLogin(user: unknown): string {
  const [login] = getList(user, 'extra', 'username');
  return typeof login === 'string' ? login : '';
}
