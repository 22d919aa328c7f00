import { READS } from '../../../policy/kubernetes-api.ts';
import {
  recordCredentials,
  recordApiExtensions,
  dropHealthChecks,
  dropInternalTraffic,
  recordRbacChanges,
  recordRemoteAccess,
  recordSecretAccess,
  recordWorkloads,
} from '../../../analysis/presets/parts.ts';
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

/** Dropped by the presets, too. */
const KNOWN_NOISE = [dropHealthChecks(), ...dropInternalTraffic()].map(({ rule }) => compileRule(rule));
/** An investigation asks for everything that is done with these, reads included. */
const SENSITIVE = [recordCredentials(), recordRemoteAccess(), recordRbacChanges(), recordApiExtensions()]
  .map(({ rule: { resources = [] } }) => resources)
  // The status of a service can redirect its traffic.
  .concat([[{ resources: ['pods/log', 'nodes/log', 'services/status'] }]])
  .map((resources) => compileMatcher(resources));
/** Custom resources that hold or fetch credentials. */
const SENSITIVE_NAME = /secret|token|credential|password|vault/i;

const EVENTS: GroupResources[] = [
  { resources: ['events'] },
  { group: 'events.k8s.io', resources: ['events'] },
];
const LEASES: GroupResources[] = [{ group: 'coordination.k8s.io', resources: ['leases'] }];
const [targetsEvents, targetsLeases] = [compileMatcher(EVENTS), compileMatcher(LEASES)];
/** Writes that every operator repeats all day. */
const REPEATED_WRITES = [
  compileMatcher([...EVENTS, ...LEASES], ['create', 'update', 'patch']),
  compileMatcher([{ group: '*', resources: ['*/status'] }], ['update', 'patch']),
];
/** Questions about permissions. Their verb is `create`, but nothing is stored. */
const isReview = compileMatcher([{ group: 'authorization.k8s.io' }]);
const targetsCredentials = compileRule(recordSecretAccess().rule);
const PERMISSION_CHANGES = [recordRbacChanges(), recordApiExtensions()].map(({ rule }) => compileRule(rule));
const changesWorkload = compileRule(recordWorkloads().rule);
/** No controller of Kubernetes creates these, so one that does is stolen. */
const createsOwner = compileMatcher(
  [
    { group: 'apps', resources: ['daemonsets', 'deployments', 'statefulsets'] },
    { group: 'batch', resources: ['cronjobs'] },
  ],
  ['create'],
);

/** Whether a request is about secrets, tokens, permissions, the API itself, or access to containers. */
export function isSensitive(request: RequestAttributes): boolean {
  return matchesAny(SENSITIVE, request) || SENSITIVE_NAME.test(formatResource(request));
}

/** Whether a request deletes objects. A drain deletes pods by evictions. */
export function isDeletion(request: RequestAttributes): boolean {
  return request.verb === 'delete' || request.verb === 'deletecollection' || isEviction(request);
}

export function isEviction({ verb, apiGroup, resource, subresource }: RequestAttributes): boolean {
  return verb === 'create' && apiGroup === '' && resource === 'pods' && subresource === 'eviction';
}

export function isNewWorkload(request: RequestAttributes): boolean {
  return request.verb === 'create' && changesWorkload(request);
}

/** Whether an investigation asks for an event, whatever was requested: it was refused, sent for somebody else, or a login. */
export function isSuspicious({ status, impersonatedUser, person, request }: EventKind): boolean {
  const isLogin = person !== undefined && request.user === ANONYMOUS;
  return isDenial(status) || impersonatedUser !== undefined || isLogin;
}

/**
 * The value of a request to an investigation.
 * - `evidence`: a policy that drops it has a loss.
 * - `noise`: machines repeat it all day, and `--suggest` offers a rule against it.
 * - `routine`: neither. To drop it is no loss, but too risky to suggest.
 */
export type Significance = 'evidence' | 'routine' | 'noise';

/** Classifies a kind of request. See `isSuspicious` for single events. */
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

/** Whether an investigation asks for the bodies of a request, too. A log should hold no credentials. */
export function hasRelevantBody(request: RequestAttributes, requester: Requester, isDryRun = false): boolean {
  if (isDryRun || !request.isResourceRequest || targetsCredentials(request)) return false;
  if (requester === 'person' || matchesAny(PERMISSION_CHANGES, request)) return true;
  // Only the body has the image and the privileges of a workload.
  return changesWorkload(request) && !isDeletion(request) && !isBuiltInComponent(request, requester);
}

function isRelevantChange(request: RequestAttributes, requester: Requester): boolean {
  if (targetsLeases(request)) return false;
  // Events expire automatically. Only the deletion of a namespace removes them earlier, or somebody who covers tracks.
  if (isDeletion(request) && !targetsEvents(request)) return true;
  // The controllers of Kubernetes carry out what another request has asked for.
  return !isBuiltInComponent(request, requester);
}

function isBuiltInComponent(request: RequestAttributes, requester: Requester): boolean {
  const { user } = request;
  if (user === null || user.startsWith('system:bootstrap:') || createsOwner(request)) return false;
  return requester === 'control-plane' || BUILT_IN_CONTROLLERS.includes(user);
}

/** `/logs` serves the files in /var/log of the API server's node, and `/debug/flags` changes its settings. */
function reachesHost({ verb, path }: RequestAttributes): boolean {
  return /^\/logs(?:\/|$)/.test(path) || (verb !== 'get' && /^\/debug(?:\/|$)/.test(path));
}

function isScrape({ verb, path }: RequestAttributes, requester: Requester): boolean {
  return verb === 'get' && path === '/metrics' && requester !== 'unauthenticated';
}

/** Whether a request changes objects, unless it is a dry run. */
export function isChange(request: RequestAttributes): boolean {
  return request.isResourceRequest && !isRead(request) && !isReview(request);
}

/** Whether a request can change nothing. */
export function isRead({ verb }: Pick<RequestAttributes, 'verb'>): boolean {
  return READS.includes(verb);
}
