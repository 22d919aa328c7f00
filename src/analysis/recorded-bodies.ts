import { compileRule, type RequestAttributes } from '../policy/evaluate.ts';
import { isLongRunning, LONG_RUNNING } from './recorded-stages.ts';
import type { RequestPattern } from './request-space/request-condition.ts';

/** These groups are served by aggregated API servers. kube-apiserver proxies their requests without reading the bodies. */
const AGGREGATED_GROUPS: readonly string[] = [
  'metrics.k8s.io',
  'custom.metrics.k8s.io',
  'external.metrics.k8s.io',
  'subresources.kubevirt.io',
  'packages.operators.coreos.com',
];

/** The discovery endpoints are the only non-resource URLs whose responses are recorded. */
export const DISCOVERY: RequestPattern = { nonResourceURLs: ['/api', '/api/*', '/apis', '/apis/*'] };
const isDiscovery = compileRule({ level: '', ...DISCOVERY });

/** The requests for which kube-apiserver never records a body, except for discovery responses and errors. */
export const WITHOUT_BODIES: readonly RequestPattern[] = [
  ...LONG_RUNNING,
  { nonResourceURLs: ['*'] },
  { resources: AGGREGATED_GROUPS.map((group) => ({ group })) },
];

/** The requests that send an object. The Request level does not log an object for reads (no body) or deletes (only options). */
export const SENDS_OBJECT: RequestPattern = {
  verbs: ['create', 'update', 'patch'],
  resources: [{ group: '*' }],
};
export const sendsObject = compileRule({ level: '', ...SENDS_OBJECT });

/** Explains why this request's body is never logged at any level. Returns undefined if the body can be logged. */
export function explainMissingBody(request: RequestAttributes): string | undefined {
  const { isResourceRequest, apiGroup, subresource, verb } = request;
  if (!isResourceRequest) return isDiscovery(request) ? undefined : 'only the URLs of discovery have one';
  if (AGGREGATED_GROUPS.includes(apiGroup)) return `another API server answers requests for ${apiGroup}`;
  if (!isLongRunning(request)) return undefined;
  return `${verb === 'watch' ? verb : subresource || verb} is a stream, and only its URL is recorded`;
}
