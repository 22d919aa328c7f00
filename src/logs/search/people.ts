import type { Identity } from './identities.ts';
import type { LoggedRequest } from './logged-request.ts';
import { compileWildcards } from './wildcard.ts';

/** Tests one of the identities of a request. */
type UserMatcher = (identity: Identity, index: number, all: readonly Identity[]) => boolean;

export function compileUsers(texts: readonly string[]): UserMatcher {
  // Commas separate usernames but can also appear in an LDAP name, so try both interpretations.
  const patterns = texts
    .flatMap((text) => [text, ...text.split(',').map((part) => part.trim())])
    .filter(Boolean);
  // EKS replaces `@` in the session name that it appends to a role. Not every event also has the original name.
  const sessions = patterns
    .filter((text) => text.includes('@'))
    .map((text) => `arn:*/${text.replaceAll('@', '-')}`);
  const matches = compileWildcards([...patterns, ...sessions]);
  const chains = patterns.filter((text) => text.includes(' through ')).map(compileChain);
  if (chains.length === 0) return ({ names }) => names.some(matches);
  return ({ names }, _, all) => names.some(matches) || chains.some((matchesChain) => matchesChain(all));
}

/** Compiles `USER through ACCOUNT`, as the table prints it. */
function compileChain(text: string): (identities: readonly Identity[]) => boolean {
  const parts = text
    .split(' through ')
    .reverse()
    .map((part) => compileWildcards([part]));
  return (identities) =>
    parts.every((matches, index) =>
      (index === 0 ? identities.slice(0, 1) : identities).some(({ names }) => names.some(matches)),
    );
}

/** Excluding an account never hides another person who acted through it, or who impersonated it. */
export function isExcluded(identities: readonly Identity[], matches: UserMatcher): boolean {
  return (
    identities.some(matches) &&
    identities.every((identity, index) => !identity.isPerson || matches(identity, index, identities))
  );
}

export function isByPerson(event: LoggedRequest): boolean {
  return event.identities.some(({ isPerson }) => isPerson) && !isK0sRoutine(event);
}

const CLEANUP_CONTROLLER =
  /^system:(?:serviceaccount:kube-system:namespace-controller$|kube-controller-manager$|node:)/;

/** The namespace controller sends a deletecollection for every resource of a deleted namespace, and a kubelet for its ResourceSlices. */
export function isByCleanupController({ identities }: LoggedRequest): boolean {
  return identities.every(({ names: [username = ''] }) => CLEANUP_CONTROLLER.test(username));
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
