import type { RequestAttributes } from '../../policy/evaluate.ts';
import { ALL_VERBS, KNOWN_RESOURCES } from '../../policy/kubernetes-api.ts';
import { isCollectionRequest, toRequestPath } from '../../policy/request-path.ts';

/** A placeholder for any value that no rule mentions. This character is not printable, so it can never appear in a policy. */
export const OTHER = '\uFFFF';

/** The example values that replace `OTHER`, most familiar first. */
const EXAMPLE_VALUES = {
  verb: ALL_VERBS,
  apiGroup: ['example.com', 'other'],
  resource: ['widgets', 'other'],
  subresource: ['', 'status', 'scale', 'other'],
  namespace: ['default', 'team-a', 'other'],
  name: ['example', 'my-app', 'other'],
} as const;
const FIELDS = Object.keys(EXAMPLE_VALUES) as (keyof typeof EXAMPLE_VALUES)[];

/** Replaces `OTHER` with familiar values that pass `isEquivalent`. Optional improvements are skipped once `hasTime` returns false. */
export function makeReadable(
  found: RequestAttributes,
  isEquivalent: (request: RequestAttributes) => boolean,
  hasTime: () => boolean,
): RequestAttributes {
  let best = found;
  const improve = (candidates: Iterable<Partial<RequestAttributes>>): void => {
    for (const candidate of candidates) {
      const request = { ...best, ...candidate };
      if (!isEquivalent(request)) continue;
      best = request;
      return;
    }
  };
  improve(suggestUsers(found));
  improve(found.isResourceRequest ? suggestResources(found, hasTime) : suggestUrls(found));
  for (const field of FIELDS) {
    if (best[field] === OTHER) improve(EXAMPLE_VALUES[field].map((word) => ({ [field]: word })));
  }
  if (!best.isResourceRequest) return { ...best, namespace: '' };
  if (isCollectionRequest(best.verb, best.subresource)) improve([{ name: '' }]);
  return { ...best, apiVersion: 'v1', path: toRequestPath(best) };
}

function suggestUsers({ user, groups }: RequestAttributes): Partial<RequestAttributes>[] {
  const words = user === OTHER ? ['jane', 'john', 'someone'] : ['example', 'my-app', 'other'];
  return words.map((word) => ({
    user: user?.replaceAll(OTHER, word) ?? null,
    groups: groups.map((group) => group.replace(OTHER, word)),
  }));
}

/** Yields the resource and verb combinations that kube-apiserver serves. */
function* suggestResources(
  found: RequestAttributes,
  hasTime: () => boolean,
): Generator<Partial<RequestAttributes>> {
  const { apiGroup, resource, subresource, namespace, name } = found;
  const allows = (word: string, known: string) => word === OTHER || word === known;
  for (const known of KNOWN_RESOURCES) {
    const { group, isNamespaced, verbs } = known;
    if (!allows(apiGroup, group) || !allows(resource, known.resource)) continue;
    if (!allows(subresource, known.subresource)) continue;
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

function suggestUrls({ path }: RequestAttributes): Partial<RequestAttributes>[] {
  const prefix = path.replace(OTHER, '');
  const paths = [prefix, '/version', '/metrics', '/healthz', `${prefix}/other`, `${prefix}other`];
  return paths.filter((path) => path !== '').map((path) => ({ path: path }));
}
