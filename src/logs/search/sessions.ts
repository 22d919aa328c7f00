import type { RequestAttributes } from '../../policy/evaluate.ts';

/** Whether a request opens a connection into a pod, which can stay open for days. */
export function isSession({ resource, subresource }: RequestAttributes): boolean {
  return resource === 'pods' && ['exec', 'attach', 'portforward'].includes(subresource);
}

/**
 * Returns the requests that a user may search for when they mean this request. kubectl opens a session with `get` or `create`, depending
 * on its version. `kubectl attach` and `kubectl debug` run commands as `kubectl exec` does.
 */
export function listEquivalentSessions(request: RequestAttributes): RequestAttributes[] {
  const isDebug = request.subresource === 'ephemeralcontainers' && request.verb !== 'get';
  if (!isDebug && !isSession(request)) return [];
  const subresources = isDebug ? ['exec'] : ['', request.subresource];
  if (request.subresource === 'attach') subresources.push('exec');
  return subresources.flatMap((subresource) =>
    ['get', 'create'].map((verb) => ({ ...request, verb, subresource })),
  );
}
