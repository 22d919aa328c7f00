import { fixText } from '../../src/analysis/lint/fix-text.ts';
import type { LintOptions } from '../../src/analysis/lint/lint.ts';
import { findAccount } from '../../src/analysis/request-space/accounts.ts';
import { readPolicyFile } from '../../src/policy/content.ts';
import { compilePolicy, type Decision, type RequestAttributes } from '../../src/policy/evaluate.ts';
import { isVerbSupported, KNOWN_RESOURCES, RESOURCE_VERBS } from '../../src/policy/kubernetes-api.ts';
import type { AuditPolicy } from '../../src/policy/types.ts';

/**
 * Runs `lint --fix` on a text, and checks the rule for automatic fixes. The check shares no code with `safety.ts` or the solver: it
 * evaluates a grid of concrete requests, and compares the events that kube-apiserver would write.
 */
export function checkAutomaticFixes(text: string, options: LintOptions): { fixes: number; faults: string[] } {
  const { text: fixed, fixes: applied } = fixText(text, (one) => readPolicyFile(one), options);
  if (fixed === text) return { fixes: 0, faults: [] };
  const { accepted, running } = readPolicyFile(text);
  const [before, after] = [accepted?.policy ?? running, readPolicyFile(fixed).accepted?.policy];
  const ids = applied.map(({ finding }) => finding.id);
  const faults = after === undefined ? ['is invalid'] : before ? compareEvents(before, after, options) : [];
  return { fixes: ids.length, faults: faults.map((fault) => `--fix (${ids.join(', ')}) ${fault}`) };
}

/** Returns one example of each violation. */
export function compareEvents(before: AuditPolicy, after: AuditPolicy, options: LintOptions = {}): string[] {
  const [decideBefore, decideAfter] = [compilePolicy(before), compilePolicy(after)];
  const minimums = (options.minimums ?? []).map(({ policy }) => compilePolicy(policy));
  const faults = new Map<string, RequestAttributes>();
  for (const request of listRequests([...(before.rules ?? []), ...(after.rules ?? [])])) {
    const [old, now] = [decideBefore(request), decideAfter(request)];
    const [oldEvents, newEvents] = [listStages(request, old), listStages(request, now)];
    if (oldEvents.some((stage) => !newEvents.includes(stage))) faults.set('loses an event of', request);
    else if (RANKS.indexOf(now.level) < RANKS.indexOf(old.level) && !holdsCredentials(request, options))
      faults.set('lowers the level of', request);
    const allowed = [old, ...minimums.map((decide) => decide(request))].flatMap((one) =>
      listBodies(request, one),
    );
    if (listBodies(request, now).some((body) => !allowed.includes(body)))
      faults.set('records a new body of', request);
  }
  return [...faults].map(([fault, request]) => `${fault} ${JSON.stringify(request)}`);
}

const RANKS = ['None', 'Metadata', 'Request', 'RequestResponse'];

function isStream({ verb, subresource }: RequestAttributes): boolean {
  return verb === 'watch' || ['exec', 'attach', 'portforward', 'log', 'proxy'].includes(subresource);
}

function listStages(request: RequestAttributes, { level, omitStages }: Decision): string[] {
  const stages =
    request.user === null
      ? ['ResponseStarted']
      : ['RequestReceived', ...(isStream(request) ? ['ResponseStarted'] : []), 'ResponseComplete', 'Panic'];
  return level === 'None' ? [] : stages.filter((stage) => !omitStages.includes(stage));
}

function listBodies(request: RequestAttributes, decision: Decision): string[] {
  if (isStream(request) || !listStages(request, decision).includes('ResponseComplete')) return [];
  const sendsBody = !['get', 'list'].includes(request.verb);
  return [
    ...(decision.level.startsWith('Request') && sendsBody ? ['request'] : []),
    ...(decision.level === 'RequestResponse' ? ['response'] : []),
  ];
}

function holdsCredentials({ resource, subresource }: RequestAttributes, { profiles }: LintOptions): boolean {
  const names = [
    'secrets',
    'tokenreviews',
    'oauthclients',
    ...(profiles?.includes('cis') ? ['configmaps'] : []),
  ];
  return subresource === 'token' || names.includes(resource);
}

const USERS = ['jane', 'system:anonymous', 'system:node:a', 'system:serviceaccount:shop:app'];
const RESOURCES = ['secrets', 'pods', 'serviceaccounts', 'deployments', 'rolebindings', 'tokenreviews'];

/** Builds requests from common values and from the values that the rules mention. */
function listRequests(rules: NonNullable<AuditPolicy['rules']>): RequestAttributes[] {
  const distinct = (words: readonly string[]) =>
    [...new Set(words)].filter((word) => /^[\w:@./-]+$/.test(word));
  const entries = rules.flatMap(({ resources = [] }) => resources);
  const accounts = [
    { user: null, groups: [] },
    ...distinct([...USERS, ...rules.flatMap(({ users = [] }) => users)]).flatMap((user) => {
      const account = findAccount(user);
      return account ? [{ user, groups: account.groups }] : [];
    }),
    ...distinct(rules.flatMap(({ userGroups = [] }) => userGroups))
      .filter((group) => !/^system:|serviceaccount/.test(group) || group === 'system:masters')
      .map((group) => ({ user: 'joe', groups: [group, 'system:authenticated'] })),
  ];
  const named = entries.flatMap(({ resources = [] }) => resources.map((name) => name.split('/')[0]));
  const kinds = [
    ...KNOWN_RESOURCES.filter(({ resource }) => [...RESOURCES, ...named].includes(resource)),
    { group: 'example.com', resource: 'widgets', subresource: '', isNamespaced: true },
  ];
  const namespaces = distinct(['default', ...rules.flatMap((rule) => rule.namespaces ?? [])]).filter((one) =>
    /^[a-z0-9-]+$/.test(one),
  );
  const names = distinct(['other', ...entries.flatMap(({ resourceNames = [] }) => resourceNames)]);
  const empty = {
    apiGroup: '',
    apiVersion: 'v1',
    resource: '',
    subresource: '',
    namespace: '',
    name: '',
    path: '',
  };
  const targets = [
    ...['/readyz', '/version', '/apis'].map((path) => ({
      ...empty,
      verb: 'get',
      path,
      isResourceRequest: false,
    })),
    ...kinds.flatMap(({ group: apiGroup, resource, subresource, isNamespaced }) =>
      RESOURCE_VERBS.flatMap((verb) => {
        const target = { ...empty, apiGroup, resource, subresource, verb, isResourceRequest: true };
        const hasName = subresource !== '' || ['get', 'update', 'patch', 'delete'].includes(verb);
        return (isVerbSupported(target) ? (isNamespaced ? namespaces : ['']) : []).flatMap((namespace) =>
          (hasName ? names : ['']).map((name) => ({ ...target, namespace, name })),
        );
      }),
    ),
  ];
  return accounts.flatMap((account) => targets.map((target) => ({ ...account, ...target })));
}
