import { replaceAt } from '../../../policy/change.ts';
import { AUTHENTICATED } from '../../request-space/accounts.ts';
import { findBodyWitness } from '../decisions.ts';
import { insertRuleBefore } from '../fix.ts';
import { LEAN_LOG_PROFILES, type LintRule } from '../rule.ts';
import { READS } from '../../../policy/kubernetes-api.ts';
import { matchRequests } from '../sensitive.ts';

const OBJECT_READS = { ...matchRequests([{ group: '*' }], ['list', 'get']), userGroups: [AUTHENTICATED] };
/** AP021 already reports Secrets. These subresources are ignored because they cannot be listed and AP039 recommends logging them. */
const IGNORED_READS = {
  resources: [
    { resources: ['secrets'] },
    // These groups serve only reviews, which cannot be read.
    { group: 'authentication.k8s.io' },
    { group: 'authorization.k8s.io' },
    { group: '*', resources: ['*/scale', '*/resize', '*/ephemeralcontainers'] },
  ],
};

const RULE_COMMENT = 'Read responses can contain whole lists of objects.';

export const rule: LintRule = {
  id: 'AP034',
  severity: 'info',
  profiles: [...LEAN_LOG_PROFILES, 'allow-list'],
  isHabit: true,
  docs: {
    title: 'read responses are recorded',
    why: 'A list response contains every listed object, and each controller sends a list request when it starts. This fills the disk with objects that you can read from the cluster anyway.',
    fix: 'Insert a copy of the rule above it, with level Metadata and the verbs get, list and watch. Do not simply limit the rule to write verbs: `kubectl exec` is a get, so it would fall through to a later rule.',
    bad: `rules:
- level: RequestResponse
  resources: [{resources: [pods]}]
- level: Metadata`,
    good: `rules:
- level: Metadata
  verbs: [get, list, watch]
  resources: [{resources: [pods]}]
- level: RequestResponse
  resources: [{resources: [pods]}]
- level: Metadata`,
  },
  check: (context) =>
    context.rules.flatMap((policyRule, index) => {
      if (policyRule.level !== 'RequestResponse') return [];
      const witness = findBodyWitness(context, index, OBJECT_READS, [IGNORED_READS]);
      if (typeof witness !== 'object') return [];
      const at = ['rules', index, 'level'];
      const verbs = READS.filter((verb) => !policyRule.verbs?.length || policyRule.verbs.includes(verb));
      const hasOtherBodies = findBodyWitness(context, index, {}, [{ verbs }]) !== undefined;
      const copy = {
        level: 'Metadata',
        verbs,
        ...(policyRule.omitStages && { omitStages: policyRule.omitStages }),
      };
      return [
        {
          at,
          message: 'this rule records read responses, which can contain whole lists of objects',
          hint: hasOtherBodies
            ? `put a copy of this rule before it, with level: Metadata and verbs: [${verbs.join(', ')}]`
            : 'write level: Metadata',
          witness,
          fix: {
            changes: hasOtherBodies
              ? insertRuleBefore(context.rules, index, copy, RULE_COMMENT)
              : [replaceAt(at, 'Metadata')],
          },
        },
      ];
    }),
};
