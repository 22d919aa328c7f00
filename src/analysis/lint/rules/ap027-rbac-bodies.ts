import { replaceAt } from '../../../policy/change.ts';
import { AUTHENTICATED } from '../../request-space/accounts.ts';
import { findWitness } from '../decisions.ts';
import { insertRecordingRule } from '../omissions.ts';
import { type LintRule, WHOLE_CLUSTER_PROFILES } from '../rule.ts';
import { RBAC_OBJECTS, buildRbacRule, matchRequests, SYSTEM_COMPONENTS } from '../sensitive.ts';

/** The requests that can grant permissions. Deletes are excluded because they can only revoke permissions. */
const GRANTS = {
  userGroups: [AUTHENTICATED],
  ...matchRequests(RBAC_OBJECTS, ['create', 'update', 'patch']),
};

export const rule: LintRule = {
  id: 'AP027',
  severity: 'info',
  profiles: WHOLE_CLUSTER_PROFILES,
  docs: {
    title: 'RBAC changes are recorded without their content',
    why: 'The request body shows who was bound to `cluster-admin`, or which role gained a wildcard. At Metadata, the log shows only that something changed.',
    fix: 'Record writes to the `rbac.authorization.k8s.io` group at level Request.',
    bad: `rules:
- level: Metadata`,
    good: `omitManagedFields: true
rules:
- level: Request
  verbs: [create, update, patch]
  resources: [{group: rbac.authorization.k8s.io}]
- level: Metadata`,
  },
  check: (context) => {
    if (context.recordsNoOrdinaryRequest()) return [];
    return context.rules.flatMap(({ level }, index) => {
      const witness =
        level === 'Metadata' ? findWitness(context, index, GRANTS, SYSTEM_COMPONENTS) : undefined;
      if (witness === undefined) return [];
      const desired = buildRbacRule(context.policy);
      const isWhole = context.space.findRequest(index, {}, [desired]) === undefined;
      return [
        {
          at: ['rules', index, 'level'],
          message:
            'changes to RBAC are recorded without their content, so the log does not show what was granted',
          hint: isWhole
            ? 'write level: Request'
            : 'record writes of rbac.authorization.k8s.io at Request in a rule before this one',
          witness,
          fix: {
            changes: isWhole
              ? [replaceAt(['rules', index, 'level'], 'Request')]
              : insertRecordingRule(context, index, desired, 'Which permissions were granted.'),
          },
        },
      ];
    });
  },
};
