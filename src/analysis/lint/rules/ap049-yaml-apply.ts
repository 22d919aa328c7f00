import { compareVersions } from '../../../policy/kubernetes-version.ts';
import type { Witness } from '../../request-space/space.ts';
import { findWitness } from '../decisions.ts';
import { ALL_PROFILES, type LintContext, type LintRule, type RawFinding } from '../rule.ts';
import { RBAC_OBJECTS, recordsBodies, matchRequests } from '../sensitive.ts';

const STAGE = 'RequestReceived';
/** The first Kubernetes version in which the API server records the body of a patch as JSON. */
export const YAML_APPLY_FIXED_IN = { major: 1, minor: 37 };
/** A server-side apply is a patch, even if it creates the object. */
const RBAC_PATCHES = matchRequests(RBAC_OBJECTS, ['patch']);
const MESSAGE =
  'up to Kubernetes 1.36 a server-side apply in YAML can grant permissions without being logged';
const HINTS = {
  policy: `omit ${STAGE} in each rule instead, except in one for writes of rbac.authorization.k8s.io`,
  rule: `remove ${STAGE} here, or put a rule that keeps it before this one, for writes of rbac.authorization.k8s.io`,
};

/** Finds a server-side apply of an RBAC object whose body a rule records. Such a rule needs RequestReceived. */
export function findRbacApply(context: LintContext, index: number): Witness | undefined {
  return recordsBodies(context.rules[index]?.level ?? 'None')
    ? findWitness(context, index, RBAC_PATCHES)
    : undefined;
}

export const rule: LintRule = {
  id: 'AP049',
  severity: 'warning',
  profiles: ALL_PROFILES,
  docs: {
    title: 'a server-side apply in YAML can grant permissions without being logged',
    why: 'Up to Kubernetes 1.36, the API server cannot write the final event of a server-side apply with a YAML body at level Request or RequestResponse. If RequestReceived is omitted, such a request can bind `cluster-admin` without leaving any event. kubectl sends JSON, so its changes are recorded. This rule runs only with `--kubernetes-version`, because newer clusters are not affected.',
    fix: 'Keep RequestReceived in a separate rule for writes to `rbac.authorization.k8s.io`. If the policy omits the stage, omit it in the other rules instead, because a rule cannot re-enable it. `kubectl audit-policy docs operations` describes an alert that also covers all other kinds.',
    bad: `omitStages: [RequestReceived]
rules:
- level: Request
  verbs: [create, update, patch, delete, deletecollection]
  resources: [{group: rbac.authorization.k8s.io}]
- level: Metadata`,
    good: `rules:
- level: Request
  verbs: [create, update, patch, delete, deletecollection]
  resources: [{group: rbac.authorization.k8s.io}]
- level: Metadata
  omitStages: [RequestReceived]`,
    version: { major: 1, minor: 36 },
  },
  check: (context) => {
    const { policy, rules, version, hasExplicitVersion } = context;
    if (!hasExplicitVersion || compareVersions(version, YAML_APPLY_FIXED_IN) >= 0) return [];
    const policyIndex = policy.omitStages?.indexOf(STAGE) ?? -1;
    const findings = rules.flatMap(({ omitStages = [] }, index): RawFinding[] => {
      const ruleIndex = omitStages.indexOf(STAGE);
      if (Math.max(policyIndex, ruleIndex) < 0) return [];
      const witness = findRbacApply(context, index);
      if (witness === undefined) return [];
      const place =
        policyIndex < 0
          ? { at: ['rules', index, 'omitStages', ruleIndex], hint: HINTS.rule }
          : { at: ['omitStages', policyIndex], hint: HINTS.policy };
      return [{ ...place, message: MESSAGE, witness }];
    });
    // If the policy-level omitStages is the cause, report it only once, no matter how many rules it affects.
    return policyIndex < 0 ? findings : findings.slice(0, 1);
  },
};
