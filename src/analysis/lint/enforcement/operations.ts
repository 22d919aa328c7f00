import type { Decision, RequestAttributes } from '../../../policy/evaluate.ts';
import { isVerbSupported, joinResource, KNOWN_RESOURCES } from '../../../policy/kubernetes-api.ts';
import { levelRank } from '../../../policy/types.ts';
import { type RelevantRequests, SECURITY_RELEVANT } from '../security-relevant.ts';
import { type CredentialKind, matchExposed } from '../sensitive.ts';
import { FAILED_LOGIN, UNAUTHENTICATED_REQUESTS } from '../unauthenticated.ts';
import { getRequestKind, hasNoEvent, isLongRunning } from '../../recorded-stages.ts';
import { UNNAMED_USER } from '../../request-space/accounts.ts';
import type { RequestPattern } from '../../request-space/request-condition.ts';

/** One verb on one resource, which a policy must record, or must record without its body. */
export interface Operation {
  /** Identifies the operation in the digest of a gap. */
  key: string;
  /** The class of requests or the kind of credential, such as `kubectl exec`. */
  name: string;
  /** Only the verb and the resource count, unless `isExact` is set. */
  request: RequestAttributes;
  isExact?: true;
  isNamespaced?: boolean;
  relevance?: RelevantRequests;
  isHarmedBy: (decision: Decision) => boolean;
}

/** Lists the operations that a policy must record. Those that even programs perform come first, so that a gap's example is a likely request. */
export function listRelevantOperations(): Operation[] {
  const classes = SECURITY_RELEVANT.toSorted(
    (a, b) => Number(!a.includesComponents) - Number(!b.includesComponents),
  );
  return [
    ...classes.flatMap((relevance) =>
      Object.entries(relevance.parts).flatMap(([name, pattern]) =>
        expandPattern(pattern).map((operation) => ({ ...operation, name, relevance })),
      ),
    ),
    // Released ids include these two examples. `UnauthenticatedSearch` finds all other requests without a login.
    ...UNAUTHENTICATED_REQUESTS.map(({ name, request }) => ({
      name,
      request,
      key: request.user ?? '',
      isExact: true as const,
    })),
  ].map((operation) => ({
    ...operation,
    isHarmedBy: (decision) => hasNoEvent(decision, getRequestKind(operation.request)),
  }));
}

/** Lists the operations whose request or response contains a kind of credential. Only ResponseComplete events have bodies. */
export function listExposingOperations(kind: CredentialKind): Operation[] {
  // The response repeats the request. Only after a patch does it show more: the whole object.
  const echoed = matchExposed('Request', kind)?.verbs?.filter((verb) => verb !== 'patch') ?? [];
  return ['Request', 'RequestResponse'].flatMap((level) =>
    expandPattern(matchExposed(level, kind) ?? {})
      .filter(
        ({ request }) => !isLongRunning(request) && (level === 'Request' || !echoed.includes(request.verb)),
      )
      .map((operation) => ({
        ...operation,
        key: `${operation.key} ${level}`,
        name: kind.name,
        isHarmedBy: (decision) =>
          levelRank(decision.level) >= levelRank(level) && !decision.omitStages.includes('ResponseComplete'),
      })),
  );
}

function expandPattern({ resources = [], verbs = [] }: RequestPattern) {
  return resources.flatMap(({ group = '', resources: names }) => {
    const known = KNOWN_RESOURCES.filter((each) => each.group === group);
    return (names ?? [...new Set(known.map(({ resource }) => resource))]).flatMap((name) => {
      const [resource = '', subresource = ''] = name.split('/');
      const isNamespaced = known.find((each) => joinResource(each) === name)?.isNamespaced;
      return verbs
        .map((verb) => ({
          ...FAILED_LOGIN,
          user: UNNAMED_USER,
          apiGroup: group,
          resource,
          subresource,
          verb,
        }))
        .filter(isVerbSupported)
        .map((request) => ({
          key: `${request.verb} ${group}/${name}`,
          request,
          ...(isNamespaced !== undefined && { isNamespaced }),
        }));
    });
  });
}
