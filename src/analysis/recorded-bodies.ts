import { compileRule, type RequestAttributes } from '../policy/evaluate.ts';
import { isLongRunning, LONG_RUNNING } from './recorded-stages.ts';
import type { RequestPattern } from './request-space/request-condition.ts';

/** Other API servers answer these groups in any cluster that has them. kube-apiserver passes the requests on unread. */
const AGGREGATED_GROUPS: readonly string[] = [
  'metrics.k8s.io',
  'custom.metrics.k8s.io',
  'external.metrics.k8s.io',
  'subresources.kubevirt.io',
  'packages.operators.coreos.com',
];

/** Discovery: the only URLs whose answers are recorded. */
export const DISCOVERY: RequestPattern = { nonResourceURLs: ['/api', '/api/*', '/apis', '/apis/*'] };
const isDiscovery = compileRule({ level: '', ...DISCOVERY });

/** Requests whose bodies kube-apiserver records at no level, except for discovery and the error of one that fails. */
export const WITHOUT_BODIES: readonly RequestPattern[] = [
  ...LONG_RUNNING,
  { nonResourceURLs: ['*'] },
  { resources: AGGREGATED_GROUPS.map((group) => ({ group })) },
];

/** Requests that send an object. Reads send nothing and deletions at most their options, so level Request records no object. */
export const SENDS_OBJECT: RequestPattern = {
  verbs: ['create', 'update', 'patch'],
  resources: [{ group: '*' }],
};
export const sendsObject = compileRule({ level: '', ...SENDS_OBJECT });

/** Returns the reason why no level records a body of this request; undefined if one does. */
export function explainMissingBody(request: RequestAttributes): string | undefined {
  const { isResourceRequest, apiGroup, subresource, verb } = request;
  if (!isResourceRequest) return isDiscovery(request) ? undefined : 'only the URLs of discovery have one';
  if (AGGREGATED_GROUPS.includes(apiGroup)) return `another API server answers requests for ${apiGroup}`;
  if (!isLongRunning(request)) return undefined;
  return `${verb === 'watch' ? verb : subresource || verb} is a stream, and only its URL is recorded`;
}
