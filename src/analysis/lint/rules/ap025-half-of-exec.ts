import { insertAt } from '../../../policy/change.ts';
import { formatList } from '../../../text/format.ts';
import { narrowPattern } from '../../request-space/narrow.ts';
import type { Witness } from '../../request-space/space.ts';
import { findWitness } from '../decisions.ts';
import { appendItems } from '../fix.ts';
import { type Gap, findGap, listLaterExamples } from '../gaps.ts';
import { toMatchable } from '../matchable.ts';
import {
  type LintContext,
  type LintRule,
  type Profile,
  type RawFinding,
  WHOLE_CLUSTER_PROFILES,
} from '../rule.ts';
import { matchRequests, SYSTEM_COMPONENTS } from '../sensitive.ts';

const STREAMS = ['pods/exec', 'pods/attach', 'pods/portforward'];
/** CIS 3.2.2 and PCI DSS 10.2.1 name kubectl exec, and an allow-list names it on purpose. */
const STRICT_PROFILES: readonly Profile[] = ['allow-list', 'cis', 'pci'];

const RULE_COMMENT = 'kubectl opens these streams with get since Kubernetes 1.31, and with create before.';

export const rule: LintRule = {
  id: 'AP025',
  severity: 'error',
  profiles: ['allow-list', ...WHOLE_CLUSTER_PROFILES],
  docs: {
    title: 'kubectl exec is recorded for only one of its verbs',
    why: 'Since Kubernetes 1.31, `kubectl exec`, `attach`, `cp` and `port-forward` send a `get`. Older versions send a `create`. A rule with only one of these verbs misses the other half. For a rule that does not name these subresources, only the profile `allow-list` reports this. Under the others, AP050 does.',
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
    const streamGap = findStreamGap(context);
    if (streamGap === undefined) return [];
    const { rule, taken, lost, witness } = streamGap;
    const isRequired = STRICT_PROFILES.some((profile) => context.profiles.has(profile));
    return [
      {
        at: ['rules', rule],
        alsoAt: [['rules', rule, 'verbs']],
        severity: isRequired ? 'error' : 'warning',
        message: `this rule records kubectl exec only as ${taken}, but ${lost === 'get' ? 'since Kubernetes 1.31 it is a get' : 'before Kubernetes 1.31 it is a create'}`,
        witness,
        ...buildAdvice(context, streamGap),
      },
    ];
  },
};

interface StreamGap extends Gap {
  taken: string;
  lost: string;
  /** The streams that the rule is for. */
  streams: readonly string[];
  witness: Witness;
}

/** Another verb in a rule that is about more than streams would record more than them, such as every read. */
function buildAdvice(
  { rules, formatRule }: LintContext,
  { rule, lost, pattern, witness }: StreamGap,
): Pick<RawFinding, 'hint' | 'fix'> {
  const one = rules[rule] ?? { level: 'None' };
  const { verbs = [], omitStages } = one;
  // An entry with resourceNames matches no create, but would match the added get.
  const { resources = [] } = toMatchable({ ...one, verbs: [...verbs, lost] }) ?? {};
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
 * Finds a rule that records streams by one of their verbs, while nothing records the other. Under profiles for a whole
 * cluster, only a rule that names streams counts: elsewhere the rule that drops them is the mistake.
 */
export function findStreamGap(context: LintContext): StreamGap | undefined {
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
    const gap = findGap(context, rule, { resources: own, verbs: [lost] }, SYSTEM_COMPONENTS);
    if (gap === undefined || gap.examples.some((example) => example.level !== 'None')) continue;
    // An earlier rule that names resources drops them on purpose.
    const isAccidental = (example: Witness) => isAllowList && !context.rules[example.rule]?.resources?.length;
    const witness = gap.examples.find((one) => isAccidental(one) || listLaterExamples(gap).includes(one));
    if (witness !== undefined) return { ...gap, taken, lost, streams, witness };
  }
  return undefined;
}
