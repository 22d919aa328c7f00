import type { Identity } from './identities.ts';
import type { LoggedRequest } from './logged-request.ts';
import { compileWildcards } from './wildcard.ts';

export function compileUsers(texts: readonly string[]): (identity: Identity) => boolean {
  // Commas separate usernames but can also appear in an LDAP name, so try both interpretations.
  const patterns = texts
    .flatMap((text) => [text, ...text.split(',').map((part) => part.trim())])
    .filter(Boolean);
  // EKS replaces `@` in the session name that it appends to a role. Not every event also has the original name.
  const sessions = patterns
    .filter((text) => text.includes('@'))
    .map((text) => `arn:*/${text.replaceAll('@', '-')}`);
  const matches = compileWildcards([...patterns, ...sessions]);
  return ({ names }) => names.some(matches);
}

/** Excluding an account never hides another person who acted through it, or who impersonated it. */
export function isExcluded(
  identities: readonly Identity[],
  matches: (identity: Identity) => boolean,
): boolean {
  return identities.some(matches) && identities.every((identity) => !identity.isPerson || matches(identity));
}

export function isByPerson(event: LoggedRequest): boolean {
  return event.identities.some(({ isPerson }) => isPerson) && !isK0sRoutine(event);
}

const K0S_POLLED = ['certificatesigningrequests', 'etcdmembers', 'leases', 'nodes'];

/** k0s uses the administrator's certificate. Any client can send its user agent, so only its routine requests are recognized. */
function isK0sRoutine(event: LoggedRequest): boolean {
  if (!event.userAgent.startsWith('k0s/') || event.identities[0]?.names[0] !== 'kubernetes-admin')
    return false;
  const { resource, verb } = event.request;
  return verb === 'list' || verb === 'watch'
    ? K0S_POLLED.includes(resource)
    : resource === 'leases' && (verb === 'get' || verb === 'update');
}
