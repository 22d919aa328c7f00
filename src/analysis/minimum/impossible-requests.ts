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

/** The list omits `/debug`, because `PUT /debug/flags/v` changes the verbosity of the API server. */
const WRITES_TO_READ_ONLY_URLS: RequestPattern = {
  verbs: HTTP_METHODS.filter((method) => method !== 'get' && method !== 'head'),
  nonResourceURLs: [
    ...['/', '/api*', '/openapi*', '/swagger*', '/version*', '/.well-known*', '/openid*'],
    ...['/healthz*', '/livez*', '/readyz*', '/statusz*', '/flagz*', '/metrics*', '/logs*'],
  ],
};
/** These verbs are also HTTP methods, but kube-apiserver serves them only for resources. */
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
 * Selects requests that both rules can match but that no API server serves. The search only uses the result to skip requests, so adding a
 * pattern can never make the webhook deny a policy.
 */
export function findImpossibleRequests(
  requirement: RequestPattern = {},
  rule: RequestPattern = {},
): RequestPattern[] {
  const entries = [requirement, rule].flatMap(({ resources = [] }) => resources);
  const namespaces = [requirement, rule].flatMap((source) => source.namespaces ?? []);
  const patterns: RequestPattern[] = [
    WRITES_TO_READ_ONLY_URLS,
    // A requirement that lists URLs may refer to another server, whose methods are unknown.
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
  // An empty list would match every request.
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

/** Selects definite mistakes, such as `secret` or `deployments` in the core group. Other unknown names may be new in Kubernetes. */
function selectWrongResources({ group = '', resources = [] }: GroupResources): GroupResources[] {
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
