import { insertAt } from '../../../policy/change.ts';
import { compileRule, type RequestAttributes } from '../../../policy/evaluate.ts';
import { formatList } from '../../../text/format.ts';
import { dropHealthChecks, dropInternalTraffic } from '../../presets/parts.ts';
import { AUTHENTICATED } from '../../request-space/accounts.ts';
import type { Witness } from '../../request-space/space.ts';
import { combineParts } from '../parts.ts';
import { LEAN_LOG_PROFILES, type LintContext, type LintRule, type RawFinding } from '../rule.ts';
import { ANONYMOUS_USER } from '../unauthenticated.ts';

export const rule: LintRule = {
  id: 'AP035',
  severity: 'info',
  profiles: LEAN_LOG_PROFILES,
  assumesTraffic: true,
  docs: {
    title: 'routine traffic is logged',
    why: 'In a quiet cluster, most requests are leases, events, endpoints, node status updates, health checks, and token and access reviews by components. They do not show what users did.',
    fix: 'Drop each kind of traffic with a rule at level None for that component and resource, above the recording rules.',
    bad: `rules:
- level: Metadata`,
    good: `rules:
- level: None
  resources:
  - {group: coordination.k8s.io, resources: [leases]}
  - {resources: [events, endpoints]}
  - {group: events.k8s.io, resources: [events]}
  - {group: discovery.k8s.io, resources: [endpointslices]}
- level: None
  userGroups: [system:nodes]
  verbs: [get, list, watch, update, patch]
  resources: [{resources: [nodes, nodes/status]}]
- level: None
  users: [system:kube-scheduler, system:kube-controller-manager]
  verbs: [create]
  resources: [{group: authentication.k8s.io}, {group: authorization.k8s.io}]
- level: None
  nonResourceURLs: ["/healthz*", "/livez*", "/readyz*", /version, "/openapi*"]
- level: Metadata`,
  },
  check: (context) => {
    if (context.recordsNoOrdinaryRequest()) return [];
    const recorded = NOISE.map(([name, request]) => ({ name, witness: context.decide(request) }))
      .filter(({ witness }) => witness.level !== 'None')
      .sort((a, b) => a.witness.rule - b.witness.rule);
    return combineParts(
      recorded.map((noise) => ({ ...noise, rules: [noise.witness.rule] })),
      (parts) => reportNoise(context, parts),
    );
  },
};

interface NoiseSource {
  name: string;
  witness: Witness;
}

/** Attaches the finding to the rule that logs the most kinds of routine traffic. */
function reportNoise(
  { formatRule }: LintContext,
  recorded: readonly [NoiseSource, ...NoiseSource[]],
): RawFinding {
  const first = recorded[0].witness.rule;
  const byRule = [...Map.groupBy(recorded, ({ witness }) => witness.rule)];
  const [rule, kinds] = byRule.toSorted(([, a], [, b]) => b.length - a.length)[0] ?? [first, recorded];
  const others = byRule
    .filter(([other]) => other !== rule)
    .map(([other, entries]) => `; ${formatRule(other)} logs ${formatNames(entries)}`);
  const dropping = [dropHealthChecks(), ...dropInternalTraffic()].filter((part) =>
    recorded.some(({ witness }) => compileRule(part.rule)(witness.request)),
  );
  return {
    at: ['rules', rule],
    message: `this rule also logs routine traffic (${formatNames(kinds)})${others.join('')}`,
    hint: `add ${dropping.length > 1 ? 'rules' : 'a rule'} with level: None above ${first === rule ? 'this rule' : formatRule(first)}`,
    commandHint: ', as the preset baseline does',
    witness: (recorded.find(({ witness }) => witness.rule === rule) ?? recorded[0]).witness,
    fix: {
      changes: dropping.map((part, i) => insertAt(['rules', first + i], part.rule, part.why)),
    },
  };
}

function formatNames(kinds: readonly { name: string }[]): string {
  return formatList(kinds.map(({ name }) => name));
}

const NODE = { user: 'system:node:node-1', groups: ['system:nodes', AUTHENTICATED] };
const SCHEDULER = { user: 'system:kube-scheduler', groups: [AUTHENTICATED] };
const CONTROLLER_MANAGER = { user: 'system:kube-controller-manager', groups: [AUTHENTICATED] };

const NOISE: readonly (readonly [name: string, request: RequestAttributes])[] = [
  ['leases', toRequest(NODE, 'update', 'coordination.k8s.io', 'leases', 'kube-node-lease', 'node-1')],
  ['events of the core group', toRequest(NODE, 'create', '', 'events', 'default', '')],
  ['endpoints', toRequest(CONTROLLER_MANAGER, 'update', '', 'endpoints', 'kube-system', 'kube-dns')],
  [
    'endpointslices',
    toRequest(
      CONTROLLER_MANAGER,
      'update',
      'discovery.k8s.io',
      'endpointslices',
      'kube-system',
      'kube-dns-1',
    ),
  ],
  ['the status of nodes', toRequest(NODE, 'patch', '', 'nodes/status', '', 'node-1')],
  [
    'token reviews by components',
    toRequest(SCHEDULER, 'create', 'authentication.k8s.io', 'tokenreviews', '', ''),
  ],
  [
    'access reviews by components',
    toRequest(SCHEDULER, 'create', 'authorization.k8s.io', 'subjectaccessreviews', '', ''),
  ],
  ['/readyz', toUrlRequest('/readyz')],
  ['/version', toUrlRequest('/version')],
  ['/openapi', toUrlRequest('/openapi/v2')],
];

function toRequest(
  who: Pick<RequestAttributes, 'user' | 'groups'>,
  verb: string,
  apiGroup: string,
  what: string,
  namespace: string,
  name: string,
): RequestAttributes {
  const [plural = '', subresource = ''] = what.split('/');
  const common = { apiVersion: 'v1', path: '', isResourceRequest: true };
  return { ...who, verb, apiGroup, resource: plural, subresource, namespace, name, ...common };
}

function toUrlRequest(path: string): RequestAttributes {
  return { ...toRequest(ANONYMOUS_USER, 'get', '', '', '', ''), path, isResourceRequest: false };
}
