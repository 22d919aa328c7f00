import { KNOWN_RESOURCES, RESOURCE_VERBS } from '../../policy/kubernetes-api.ts';
import type { GroupResources } from '../../policy/types.ts';
import { matchExposed, type CredentialKind } from '../lint/sensitive.ts';
import { WITHOUT_BODIES } from '../recorded-bodies.ts';
import { AUTHENTICATED } from '../request-space/accounts.ts';
import type { Limits } from '../request-space/pair.ts';
import type { RequestPattern } from '../request-space/request-condition.ts';
import type { Outcome } from './outcome.ts';

/** The requests whose credentials of one kind are newly written to the log. */
export interface PossibleLeak {
  credentials: CredentialKind;
  within: Limits;
}

/** Returns the requests that leak if they move from one rule to another. The outcomes are those of a write. */
export function findPossibleLeaks(
  kinds: readonly CredentialKind[],
  before: Outcome,
  after: Outcome,
): PossibleLeak[] {
  const [old, now] = [getBodyLevel(before), getBodyLevel(after)];
  if (now === 'Metadata' || old === now || old === 'RequestResponse') return [];
  return kinds.flatMap((credentials) => {
    const listExposedVerbs = (level: string) => matchExposed(level, credentials)?.verbs ?? [];
    // A patch may only set a label, but its response is the whole object.
    const verbs = listExposedVerbs(now).filter(
      (verb) => verb === 'patch' || !listExposedVerbs(old).includes(verb),
    );
    // The response of a deletion has the object only if it is not gone at once, so it is the last choice for an example.
    const any = verbs
      .toSorted((a, b) => Number(a === 'delete') - Number(b === 'delete'))
      .flatMap((verb) => credentials.resources.map((entry) => matchSuccessful(entry, verb)));
    const none = [
      ...WITHOUT_BODIES,
      ...credentials.resources.filter(isNamespaced).map(matchMissingNamespace),
    ];
    return any.length === 0 ? [] : [{ credentials, within: { any, none } }];
  });
}

/** The event of RequestReceived is written before any body is read. */
function getBodyLevel({ level, stages }: Outcome): string {
  return stages.includes('ResponseComplete') ? level : 'Metadata';
}

/** Anonymous requests are refused before their body is read. Rules see no name in the creation of an object. */
function matchSuccessful(entry: GroupResources, verb: string): RequestPattern {
  const isNameless = verb === 'create' && entry.resources?.some((name) => name.includes('/')) !== true;
  return {
    userGroups: [AUTHENTICATED],
    verbs: [verb],
    resources: [isNameless ? { ...entry, resourceNames: [''] } : entry],
    ...(!isNamespaced(entry) && { namespaces: [''] }),
  };
}

/** Only a list can span all namespaces. */
function matchMissingNamespace(entry: GroupResources): RequestPattern {
  return { resources: [entry], namespaces: [''], verbs: RESOURCE_VERBS.filter((verb) => verb !== 'list') };
}

function isNamespaced({ group = '', resources = [] }: GroupResources): boolean {
  const names = resources.map((name) => name.split('/')[0]);
  return KNOWN_RESOURCES.some(
    (known) => known.isNamespaced && known.group === group && names.includes(known.resource),
  );
}
