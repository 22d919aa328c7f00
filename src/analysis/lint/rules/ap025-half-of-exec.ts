import { insertAt } from '../../../policy/change.ts';
import { formatList } from '../../../text/format.ts';
import { narrowPattern } from '../../request-space/narrow.ts';
import type { Witness } from '../../request-space/space.ts';
import { findWitness } from '../decisions.ts';
import { appendItems } from '../fix.ts';
import { type Omission, findOmission, listLaterExamples } from '../omissions.ts';
import { toMatchable } from '../matchable.ts';
import {
  type LintContext,
  type LintRule,
  type Profile,
  type RawFinding,
  type SearchContext,
  WHOLE_CLUSTER_PROFILES,
} from '../rule.ts';
import { matchRequests, SYSTEM_COMPONENTS } from '../sensitive.ts';

const STREAMS = ['pods/exec', 'pods/attach', 'pods/portforward'];
/** The finding is an error in these profiles: CIS 3.2.2 and PCI DSS 10.2.1 require exec logging, and an allow-list asks for it. */
const STRICT_PROFILES: readonly Profile[] = ['allow-list', 'cis', 'pci'];

const RULE_COMMENT = 'kubectl opens these streams with get since Kubernetes 1.31, and with create before.';

export const rule: LintRule = {
  id: 'AP025',
  severity: 'error',
  profiles: ['allow-list', ...WHOLE_CLUSTER_PROFILES],
  gapKind: 'dropped',
  docs: {
    title: 'kubectl exec is recorded for only one of its verbs',
    why: 'Since Kubernetes 1.31, `kubectl exec`, `attach`, `cp` and `port-forward` send a `get`. Older versions send a `create`. A rule with only one of these verbs misses the requests that use the other. If the rule does not list these subresources, the omission is reported here only under the `allow-list` profile, and as AP050 otherwise.',
    fix: 'Record `pods/exec`, `pods/attach` and `pods/portforward` in a rule without verbs.',
    bad: `rules:
- level: Metadata
  verbs: [create, update, patch, delete]
- level: None`,
    good: `rules:
- level: Metadata
  resources: [{resources: [pods/exec, pods/attach, pods/portforward]}]
- level: Metadata
  verbs: [create, update, patch, delete]
- level: None`,
  },
  check: (context) => {
    const omission = findStreamOmission(context);
    if (omission === undefined) return [];
    const { rule, taken, lost, witness } = omission;
    const isRequired = STRICT_PROFILES.some((profile) => context.profiles.has(profile));
    return [
      {
        at: ['rules', rule],
        alsoAt: [['rules', rule, 'verbs']],
        severity: isRequired ? 'error' : 'warning',
        message: `this rule records kubectl ${witness.request.subresource.replace('portforward', 'port-forward')} only as ${taken}, but ${lost === 'get' ? 'since Kubernetes 1.31 it is a get' : 'before Kubernetes 1.31 it is a create'}`,
        witness,
        ...buildAdvice(context, omission),
      },
    ];
  },
};

interface StreamOmission extends Omission {
  taken: string;
  lost: string;
  /** The streaming subresources that the rule matches. */
  streams: readonly string[];
  witness: Witness;
}

/** Suggests adding the missing verb only if the rule matches just streaming subresources. A broader rule could start logging all reads. */
function buildAdvice(
  { rules, formatRule }: LintContext,
  { rule, lost, pattern, witness }: StreamOmission,
): Pick<RawFinding, 'hint' | 'fix'> {
  const policyRule = rules[rule] ?? { level: 'None' };
  const { verbs = [], omitStages } = policyRule;
  // An entry with resourceNames never matches a create request, but it would start to match once the get verb is added.
  const { resources = [] } = toMatchable({ ...policyRule, verbs: [...verbs, lost] }) ?? {};
  const names = resources.flatMap((entry) => (entry.resources?.length ? entry.resources : ['*']));
  const isOnlyStreams = names.length > 0 && names.every((name) => STREAMS.includes(name));
  const isDroppedEarlier = witness.rule >= 0 && witness.rule < rule;
  if (isOnlyStreams && !isDroppedEarlier)
    return {
      hint: `add ${lost} to the verbs`,
      fix: { changes: appendItems(['rules', rule, 'verbs'], verbs, [lost]) },
    };
  const conditions = narrowPattern({ ...pattern, verbs: isOnlyStreams ? [lost] : [] }, {});
  const separate = { level: 'Metadata', ...conditions, ...(omitStages && { omitStages }) };
  const place = isDroppedEarlier ? formatRule(witness.rule) : 'this one';
  const streams = (pattern.resources ?? []).flatMap((entry) => entry.resources ?? []);
  return {
    hint: `record ${formatList(streams)} in a separate rule ${isOnlyStreams ? `for ${lost}` : 'without verbs'}, before ${place}`,
    fix: { changes: [insertAt(['rules', isDroppedEarlier ? witness.rule : rule], separate, RULE_COMMENT)] },
  };
}

/**
 * Finds a rule that logs streaming requests for only one of get and create, while no other rule logs the other verb. In profiles that cover
 * the whole cluster, only rules that list the streaming subresources explicitly are considered. In other cases, the problem is the rule
 * that drops the requests.
 */
export function findStreamOmission(
  context: SearchContext & Pick<LintContext, 'isAllowList'>,
): StreamOmission | undefined {
  const { isAllowList } = context;
  for (const [rule, { level, verbs = [], resources = [] }] of context.rules.entries()) {
    const [taken, lost] = verbs.includes('create') ? ['create', 'get'] : ['get', 'create'];
    if (level === 'None' || !verbs.includes(taken) || verbs.includes(lost)) continue;
    const named = STREAMS.filter((stream) => resources.some((entry) => entry.resources?.includes(stream)));
    if (named.length === 0 && !isAllowList) continue;
    const streams = named.length > 0 ? named : STREAMS;
    const all = matchRequests([{ resources: streams }], [taken]);
    if (findWitness(context, rule, all, SYSTEM_COMPONENTS) === undefined) continue;
    const own = narrowPattern({ resources }, all)?.resources ?? [];
    const omission = findOmission(context, rule, { resources: own, verbs: [lost] }, SYSTEM_COMPONENTS);
    if (omission === undefined || omission.examples.some((example) => example.level !== 'None')) continue;
    // If an earlier rule lists resources, assume that it drops these requests on purpose.
    const isAccidental = (example: Witness) => isAllowList && !context.rules[example.rule]?.resources?.length;
    const witness = omission.examples.find(
      (example) => isAccidental(example) || listLaterExamples(omission).includes(example),
    );
    if (witness !== undefined) return { ...omission, taken, lost, streams, witness };
  }
  return undefined;
}
