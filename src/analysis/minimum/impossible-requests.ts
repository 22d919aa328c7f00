import {
  findGroups,
  HTTP_METHODS,
  KNOWN_RESOURCES,
  findRemovalVersion,
  joinResource,
  WRITES,
} from '../../policy/kubernetes-api.ts';
import type { GroupResources } from '../../policy/types.ts';
import { isValidResource, toMatchable, NAMELESS_VERBS, WELL_FORMED_RESOURCE } from '../lint/matchable.ts';
import type { RequestPattern } from '../request-space/request-condition.ts';

/** The write requests to read-only URLs. `/debug` is not listed, because `PUT /debug/flags/v` changes the API server's log verbosity. */
const WRITES_TO_READ_ONLY_URLS: RequestPattern = {
  verbs: HTTP_METHODS.filter((method) => method !== 'get' && method !== 'head'),
  nonResourceURLs: [
    ...['/', '/api*', '/openapi*', '/swagger*', '/version*', '/.well-known*', '/openid*'],
    ...['/healthz*', '/livez*', '/readyz*', '/statusz*', '/flagz*', '/metrics*', '/logs*'],
  ],
};
/** patch and delete are also HTTP methods, but kube-apiserver does not support them on non-resource URLs. */
const URL_MUTATIONS: RequestPattern = { verbs: ['patch', 'delete'], nonResourceURLs: ['*'] };
/** Only a list or a watch can span all namespaces. */
const MISSING_NAMESPACE: RequestPattern = {
  verbs: ['get', ...WRITES],
  namespaces: [''],
  resources: KNOWN_RESOURCES.filter(({ isNamespaced }) => isNamespaced).map((known) => ({
    group: known.group,
    resources: [joinResource(known)],
  })),
};

/**
 * Selects requests that match both rules but that no API server would serve. The search skips these requests. Adding a pattern here can
 * therefore only hide a violation, and can never cause the webhook to deny a policy.
 */
export function findImpossibleRequests(
  requirement: RequestPattern = {},
  rule: RequestPattern = {},
): RequestPattern[] {
  const entries = [requirement, rule].flatMap(({ resources = [] }) => resources);
  const namespaces = [requirement, rule].flatMap((source) => source.namespaces ?? []);
  const patterns: RequestPattern[] = [
    WRITES_TO_READ_ONLY_URLS,
    // If a requirement lists specific URLs, they may belong to another server, which may support other methods.
    ...(requirement.nonResourceURLs?.some((url) => url !== '*') ? [] : [URL_MUTATIONS]),
    ...(namespaces.includes('') ? [MISSING_NAMESPACE] : []),
    { namespaces: namespaces.filter((name) => name.includes('*')) },
    {
      verbs: ['create', 'list'],
      resources: [{ resources: ['namespaces'] }],
      namespaces: namespaces.filter((name) => name !== ''),
    },
    { verbs: [...NAMELESS_VERBS], resources: entries.flatMap(selectNamedObjects) },
    { resources: entries.flatMap(selectWrongResources) },
  ];
  // Drop patterns that have an empty list, because they would match every request.
  return patterns.filter(({ namespaces: some, resources }) => some?.length !== 0 && resources?.length !== 0);
}

/** A create request carries the object name only in its body, so audit rules never see the name. */
function selectNamedObjects({ group = '', resources = [], resourceNames = [] }: GroupResources) {
  const entry = {
    group,
    resources: resources.filter((name) => !/[/*]/.test(name)),
    resourceNames: resourceNames.filter((name) => name !== ''),
  };
  return entry.resources.length > 0 && entry.resourceNames.length > 0 ? [entry] : [];
}

/** Selects resources that are clearly wrong, such as `secret` or `deployments` in the core group. Other unknown names may just be new. */
export function selectWrongResources({ group = '', resources = [] }: GroupResources): GroupResources[] {
  if (toMatchable({ level: '', resources: [{ group }] }) === undefined) return [{ group }];
  const wrong = resources.filter((written) => {
    const name = written.replace(/\/\*$/, '');
    const isKnown = [name, `${name}s`].some((spelling) => findGroups(spelling).length > 0);
    const isMistake =
      isKnown || findRemovalVersion(group, name) !== undefined || !WELL_FORMED_RESOURCE.test(written);
    return isMistake && !isValidResource(group, written);
  });
  return wrong.length > 0 ? [{ group, resources: wrong }] : [];
}
