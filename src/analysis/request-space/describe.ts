import { joinResource } from '../../policy/kubernetes-api.ts';
import { quote } from '../../policy/decode/describe.ts';
import type { RequestAttributes } from '../../policy/evaluate.ts';
import { AUTHENTICATED, UNAUTHENTICATED } from './accounts.ts';
import { formatRule } from '../../text/format.ts';
import type { Witness } from './space.ts';

export const NO_USER_LABEL = 'no user (401)';

/**
 * Formats a request, such as `user=jane verb=get pods/exec namespace=default name=example`. Groups that every user has are omitted. An
 * impersonated user is shown as `as=joe`.
 */
export function describeRequest(
  request: RequestAttributes & { impersonatedUser?: string; person?: string },
): string {
  const { user, impersonatedUser, person, verb, namespace, name, path, isResourceRequest } = request;
  const groups = request.groups.filter((group) => group !== AUTHENTICATED && group !== UNAUTHENTICATED);
  return [
    user === null ? NO_USER_LABEL : `user=${quoteIfNeeded(user)}`,
    ...(person === undefined ? [] : [`person=${quoteIfNeeded(person)}`]),
    ...(impersonatedUser === undefined ? [] : [`as=${quoteIfNeeded(impersonatedUser)}`]),
    ...(groups.length > 0 ? [`groups=${groups.map(quoteIfNeeded).join(',')}`] : []),
    `verb=${quoteIfNeeded(verb)}`,
    quoteIfNeeded(isResourceRequest ? formatResource(request) : path),
    ...(isResourceRequest && namespace !== '' ? [`namespace=${quoteIfNeeded(namespace)}`] : []),
    ...(isResourceRequest && name !== '' ? [`name=${quoteIfNeeded(name)}`] : []),
  ].join(' ');
}

/** Formats a request with its decision: `… → None by rule 4 (line 12)`. */
export function describeWitness({ request, rule, level, line }: Witness): string {
  return `${describeRequest(request)} → ${level} ${rule < 0 ? 'as no rule matches' : `by ${formatRule(rule, line)}`}`;
}

/** Formats a resource: `pods/exec`, `deployments.apps/scale`. */
export function formatResource({
  resource,
  subresource,
  apiGroup,
}: Pick<RequestAttributes, 'resource' | 'subresource' | 'apiGroup'>): string {
  return joinResource({ resource: apiGroup === '' ? resource : `${resource}.${apiGroup}`, subresource });
}

function quoteIfNeeded(text: string): string {
  return /^[\w:./@-]+$/.test(text) && text.length <= 80 ? text : quote(text);
}
