import { KNOWN_RESOURCES, RESOURCE_VERBS } from '../../policy/kubernetes-api.ts';
import type { GroupResources } from '../../policy/types.ts';
import { matchExposed, type CredentialKind } from '../lint/sensitive.ts';
import { WITHOUT_BODIES } from '../recorded-bodies.ts';
import { AUTHENTICATED } from '../request-space/accounts.ts';
import type { RequestScope } from '../request-space/pair.ts';
import type { RequestPattern } from '../request-space/request-condition.ts';
import type { Outcome } from './outcome.ts';

/** The requests that would start leaking a particular kind of credential into the log. */
export interface PossibleLeak {
  credentials: CredentialKind;
  within: RequestScope;
}

/** Returns the requests that would leak credentials if their outcome changed from `before` to `after`. Both must be write outcomes. */
export function findPossibleLeaks(
  kinds: readonly CredentialKind[],
  before: Outcome,
  after: Outcome,
): PossibleLeak[] {
  const [old, now] = [getBodyLevel(before), getBodyLevel(after)];
  if (now === 'Metadata' || old === now || old === 'RequestResponse') return [];
  return kinds.flatMap((credentials) => {
    const listExposedVerbs = (level: string) => matchExposed(level, credentials)?.verbs ?? [];
    // Even a patch that only sets a label returns the whole object in its response.
    const verbs = listExposedVerbs(now).filter(
      (verb) => verb === 'patch' || !listExposedVerbs(old).includes(verb),
    );
    // A delete response contains the object only if the deletion is deferred. Prefer another verb for the example.
    const any = verbs
      .toSorted((a, b) => Number(a === 'delete') - Number(b === 'delete'))
      .flatMap((verb) => credentials.resources.map((entry) => matchValidRequest(entry, verb)));
    const none = [
      ...WITHOUT_BODIES,
      ...credentials.resources.filter(isNamespaced).map(matchMissingNamespace),
    ];
    return any.length === 0 ? [] : [{ credentials, within: { any, none } }];
  });
}

/** Returns Metadata unless ResponseComplete is recorded, because the RequestReceived event is written before any body is read. */
function getBodyLevel({ level, stages }: Outcome): string {
  return stages.includes('ResponseComplete') ? level : 'Metadata';
}

/** Anonymous requests are rejected before their body is read, and audit rules see no object name in a create request. */
function matchValidRequest(entry: GroupResources, verb: string): RequestPattern {
  const isNameless = verb === 'create' && entry.resources?.some((name) => name.includes('/')) !== true;
  return {
    userGroups: [AUTHENTICATED],
    verbs: [verb],
    resources: [isNameless ? { ...entry, resourceNames: [''] } : entry],
    ...(!isNamespaced(entry) && { namespaces: [''] }),
  };
}

/** Matches requests for a namespaced resource without a namespace. Such requests cannot occur, as only lists can span namespaces. */
function matchMissingNamespace(entry: GroupResources): RequestPattern {
  return { resources: [entry], namespaces: [''], verbs: RESOURCE_VERBS.filter((verb) => verb !== 'list') };
}

function isNamespaced({ group = '', resources = [] }: GroupResources): boolean {
  const names = resources.map((name) => name.split('/')[0]);
  return KNOWN_RESOURCES.some(
    (known) => known.isNamespaced && known.group === group && names.includes(known.resource),
  );
}
