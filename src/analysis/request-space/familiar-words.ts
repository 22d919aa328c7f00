import type { RequestAttributes } from '../../policy/evaluate.ts';
import { ALL_VERBS, KNOWN_RESOURCES } from '../../policy/kubernetes-api.ts';
import { isCollectionRequest, toRequestPath } from '../../policy/request-path.ts';

/** A word that no rule can contain, because a policy with this character cannot be rendered. */
export const OTHER = '\uFFFF';

/** Replacements for `OTHER`. The most familiar come first. */
const WORDS = {
  verb: ALL_VERBS,
  apiGroup: ['example.com', 'other'],
  resource: ['widgets', 'other'],
  subresource: ['', 'status', 'scale', 'other'],
  namespace: ['default', 'team-a', 'other'],
  name: ['example', 'my-app', 'other'],
} as const;
const FIELDS = Object.keys(WORDS) as (keyof typeof WORDS)[];

/**
 * Replaces `OTHER` by familiar words, to make an example readable.
 * @param isAlike whether another request is an equally good example
 * @param hasTime whether there is time for optional improvements
 */
export function useFamiliarWords(
  found: RequestAttributes,
  isAlike: (request: RequestAttributes) => boolean,
  hasTime: () => boolean,
): RequestAttributes {
  let best = found;
  const improve = (candidates: Iterable<Partial<RequestAttributes>>): void => {
    for (const candidate of candidates) {
      const request = { ...best, ...candidate };
      if (!isAlike(request)) continue;
      best = request;
      return;
    }
  };
  improve(requesters(found));
  improve(found.isResourceRequest ? served(found, hasTime) : urls(found));
  for (const field of FIELDS) {
    if (best[field] === OTHER) improve(WORDS[field].map((word) => ({ [field]: word })));
  }
  if (!best.isResourceRequest) return { ...best, namespace: '' };
  if (isCollectionRequest(best.verb, best.subresource)) improve([{ name: '' }]);
  return { ...best, apiVersion: 'v1', path: toRequestPath(best) };
}

function requesters({ user, groups }: RequestAttributes): Partial<RequestAttributes>[] {
  const words = user === OTHER ? ['jane', 'john', 'someone'] : ['example', 'my-app', 'other'];
  return words.map((word) => ({
    user: user?.replaceAll(OTHER, word) ?? null,
    groups: groups.map((group) => group.replace(OTHER, word)),
  }));
}

/** Tries the resources and verbs of kube-apiserver. */
function* served(found: RequestAttributes, hasTime: () => boolean): Generator<Partial<RequestAttributes>> {
  const { apiGroup, resource, subresource, namespace, name } = found;
  const isOpen = (word: string, known: string) => word === OTHER || word === known;
  for (const known of KNOWN_RESOURCES) {
    const { group, isNamespaced, verbs } = known;
    if (!isOpen(apiGroup, group) || !isOpen(resource, known.resource)) continue;
    if (!isOpen(subresource, known.subresource)) continue;
    const target = { apiGroup: group, resource: known.resource, subresource: known.subresource };
    for (const verb of verbs) {
      if (!hasTime()) return;
      const isNameless = isCollectionRequest(verb, known.subresource);
      if (!isNameless && (name === '' || (isNamespaced && namespace === ''))) continue;
      yield {
        ...target,
        verb,
        namespace: isNamespaced ? namespace : '',
        name: isNameless ? '' : name,
      };
    }
  }
}

function urls({ path }: RequestAttributes): Partial<RequestAttributes>[] {
  const prefix = path.replace(OTHER, '');
  const paths = [prefix, '/version', '/metrics', '/healthz', `${prefix}/other`, `${prefix}other`];
  return paths.filter((one) => one !== '').map((one) => ({ path: one }));
}
