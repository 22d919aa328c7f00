import { READS } from '../../../policy/kubernetes-api.ts';
import * as parts from '../../../analysis/presets/parts.ts';
import { ANONYMOUS } from '../../../analysis/request-space/accounts.ts';
import { formatResource } from '../../../analysis/request-space/describe.ts';
import { compileRule, type RequestAttributes } from '../../../policy/evaluate.ts';
import type { GroupResources } from '../../../policy/types.ts';
import { BUILT_IN_CONTROLLERS } from './controllers.ts';
import { isDenial } from './failures.ts';
import type { EventKind } from './recorded-event.ts';
import type { Requester } from './result.ts';

type Matcher = ReturnType<typeof compileRule>;

const compileMatcher = (resources: GroupResources[], verbs: string[] = []): Matcher =>
  compileRule({ level: '', resources, verbs });

function matchesAny(matchers: readonly Matcher[], request: RequestAttributes): boolean {
  return matchers.some((matches) => matches(request));
}

/** The noisy traffic that the preset policies also drop. */
const KNOWN_NOISE = [parts.dropHealthChecks(), ...parts.dropInternalTraffic()].map(({ rule }) =>
  compileRule(rule),
);
/** Every request for these resources is security-relevant, including reads. */
const SENSITIVE_RESOURCES = [
  parts.recordCredentials(),
  parts.recordRemoteAccess(),
  parts.recordRbacChanges(),
  parts.recordApiExtensions(),
]
  .map(({ rule: { resources = [] } }) => resources)
  // Changing a Service's status can redirect its traffic.
  .concat([[{ resources: ['pods/log', 'nodes/log', 'services/status'] }]])
  .map((resources) => compileMatcher(resources));
/** Matches the names of custom resources that hold or fetch credentials. */
const SENSITIVE_NAME = /secret|token|credential|password|vault/i;

const EVENTS: GroupResources[] = [
  { resources: ['events'] },
  { group: 'events.k8s.io', resources: ['events'] },
];
const LEASES: GroupResources[] = [{ group: 'coordination.k8s.io', resources: ['leases'] }];
const [targetsEvents, targetsLeases] = [compileMatcher(EVENTS), compileMatcher(LEASES)];
/** The write requests that every operator sends constantly. */
const REPEATED_WRITES = [
  compileMatcher([...EVENTS, ...LEASES], ['create', 'update', 'patch']),
  compileMatcher([{ group: '*', resources: ['*/status'] }], ['update', 'patch']),
];
/** Access reviews use the verb `create`, but do not store anything. */
const isReview = compileMatcher([{ group: 'authorization.k8s.io' }]);
const targetsCredentials = compileRule(parts.recordSecretAccess().rule);
const PERMISSION_CHANGES = [parts.recordRbacChanges(), parts.recordApiExtensions()].map(({ rule }) =>
  compileRule(rule),
);
const changesWorkload = compileRule(parts.recordWorkloads().rule);
/** Built-in controllers never create these resources. If one does, its account has been compromised. */
const createsOwner = compileMatcher(
  [
    { group: 'apps', resources: ['daemonsets', 'deployments', 'statefulsets'] },
    { group: 'batch', resources: ['cronjobs'] },
  ],
  ['create'],
);

/** Whether a request involves secrets, tokens, permissions, API extensions or access to containers. */
export function isSensitive(request: RequestAttributes): boolean {
  return matchesAny(SENSITIVE_RESOURCES, request) || SENSITIVE_NAME.test(formatResource(request));
}

/** Whether a request deletes objects. Evictions count, because a drain uses them to delete pods. */
export function isDeletion(request: RequestAttributes): boolean {
  return request.verb === 'delete' || request.verb === 'deletecollection' || isEviction(request);
}

export function isEviction({ verb, apiGroup, resource, subresource }: RequestAttributes): boolean {
  return verb === 'create' && apiGroup === '' && resource === 'pods' && subresource === 'eviction';
}

export function isNewWorkload(request: RequestAttributes): boolean {
  return request.verb === 'create' && changesWorkload(request);
}

/** Whether an event is a denial, an impersonation or a login. These are security-relevant regardless of verb and resource. */
export function isSuspicious({ status, impersonatedUser, person, request }: EventKind): boolean {
  const isLogin = person !== undefined && request.user === ANONYMOUS;
  return isDenial(status) || impersonatedUser !== undefined || isLogin;
}

/**
 * How useful a request is to an investigation.
 * - `evidence`: the request is security-relevant, so dropping it is reported as a loss.
 * - `noise`: automated clients repeat the request constantly, and `--suggest` offers a rule that drops it.
 * - `routine`: dropping the request is not reported as a loss, but `--suggest` does not offer it because of the risk.
 */
export type Significance = 'evidence' | 'routine' | 'noise';

/** Classifies a kind of request. See `isSuspicious` for individual events. */
export function classifyRequest(
  request: RequestAttributes,
  requester: Requester,
  isDryRun = false,
): Significance {
  if (request.isResourceRequest && requester === 'person') return 'evidence';
  if (matchesAny(KNOWN_NOISE, request)) return 'noise';
  if (!request.isResourceRequest && reachesHost(request)) return 'evidence';
  if (!request.isResourceRequest) return isScrape(request, requester) ? 'noise' : 'routine';
  if (requester === 'unauthenticated' || isSensitive(request)) return 'evidence';
  if (isRead(request) || matchesAny(REPEATED_WRITES, request)) return 'noise';
  return !isDryRun && isChange(request) && isRelevantChange(request, requester) ? 'evidence' : 'routine';
}

export function isSecurityRelevant(
  request: RequestAttributes,
  requester: Requester,
  isDryRun = false,
): boolean {
  return classifyRequest(request, requester, isDryRun) === 'evidence';
}

/** Whether the bodies of a request are security-relevant. False if they contain credentials, which should never be logged. */
export function hasRelevantBody(request: RequestAttributes, requester: Requester, isDryRun = false): boolean {
  if (isDryRun || !request.isResourceRequest || targetsCredentials(request)) return false;
  if (requester === 'person' || matchesAny(PERMISSION_CHANGES, request)) return true;
  // Only the body shows a workload's image and privileges.
  return changesWorkload(request) && !isDeletion(request) && !isBuiltInComponent(request, requester);
}

function isRelevantChange(request: RequestAttributes, requester: Requester): boolean {
  if (targetsLeases(request)) return false;
  // Kubernetes Events expire automatically. They are deleted only with their namespace, or by an attacker covering their tracks.
  if (isDeletion(request) && !targetsEvents(request)) return true;
  // Built-in controllers only carry out changes that an earlier request asked for.
  return !isBuiltInComponent(request, requester);
}

function isBuiltInComponent(request: RequestAttributes, requester: Requester): boolean {
  const { user } = request;
  if (user === null || user.startsWith('system:bootstrap:') || createsOwner(request)) return false;
  return requester === 'control-plane' || BUILT_IN_CONTROLLERS.includes(user);
}

/** `/logs` serves files from /var/log on the API server's node, and `/debug/flags` changes the API server's settings. */
function reachesHost({ verb, path }: RequestAttributes): boolean {
  return /^\/logs(?:\/|$)/.test(path) || (verb !== 'get' && /^\/debug(?:\/|$)/.test(path));
}

function isScrape({ verb, path }: RequestAttributes, requester: Requester): boolean {
  return verb === 'get' && path === '/metrics' && requester !== 'unauthenticated';
}

/** Whether a request modifies objects, assuming that it is not a dry run. */
export function isChange(request: RequestAttributes): boolean {
  return request.isResourceRequest && !isRead(request) && !isReview(request);
}

export function isRead({ verb }: Pick<RequestAttributes, 'verb'>): boolean {
  return READS.includes(verb);
}
