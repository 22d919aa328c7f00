import { replaceAt } from '../../../policy/change.ts';
import { compareVersions } from '../../../policy/kubernetes-version.ts';
import type { RequestPattern } from '../../request-space/request-condition.ts';
import { isReachable, findBodyWitness, writesBodies } from '../decisions.ts';
import { combineParts } from '../parts.ts';
import { LEAN_LOG_PROFILES, type LintRule } from '../rule.ts';
import { MANAGED_FIELDS_SINCE, recordsBodies, VERBS_WITH_BODY } from '../sensitive.ts';

export const rule: LintRule = {
  id: 'AP033',
  severity: 'info',
  profiles: LEAN_LOG_PROFILES,
  docs: {
    title: 'bodies are recorded with their managed fields',
    why: '`metadata.managedFields` tracks which client owns each field. It is rarely useful in an audit log and can make up a third of a body. At level Request, only creates, updates and patches have such a body.',
    fix: 'Add `omitManagedFields: true` to the policy. `--fix` leaves that to you, because the saving alone rarely justifies a rollout.',
    bad: `rules:
- level: Request
  verbs: [create]
- level: Metadata`,
    good: `omitManagedFields: true
rules:
- level: Request
  verbs: [create]
- level: Metadata`,
  },
  check: (context) => {
    const { policy, rules, version } = context;
    if (policy.omitManagedFields !== undefined || compareVersions(version, MANAGED_FIELDS_SINCE) < 0)
      return [];
    const recording = [...rules.keys()].filter(
      (index) =>
        recordsBodies(rules[index]?.level ?? '') &&
        rules[index]?.omitManagedFields === undefined &&
        isReachable(context, index),
    );
    const parts = recording.flatMap((index) => {
      const pattern = rules[index]?.level === 'Request' ? OBJECT_WRITES : OBJECT_REQUESTS;
      const witness =
        writesBodies(context, index) && findBodyWitness(context, index, pattern, WITHOUT_MANAGED_FIELDS);
      return typeof witness === 'object' ? [{ index, rules: [index] }] : [];
    });
    return combineParts(parts, ([first]) => ({
      at: ['rules', first.index, 'level'],
      alsoAt: recording.map((index) => ['rules', index]),
      message: 'bodies are recorded with metadata.managedFields, which only makes them larger',
      hint: 'add omitManagedFields: true to the policy',
      fix: { changes: [replaceAt(['omitManagedFields'], true)], isOptional: true },
    }));
  },
};

const OBJECT_REQUESTS: RequestPattern = { hasUser: true, resources: [{ group: '*' }] };
const OBJECT_WRITES: RequestPattern = { ...OBJECT_REQUESTS, verbs: VERBS_WITH_BODY };
/** The requests whose bodies have no managed fields: the review APIs, and subresources whose body is not the parent object. */
const WITHOUT_MANAGED_FIELDS: readonly RequestPattern[] = [
  {
    resources: [
      { group: 'authentication.k8s.io' },
      { group: 'authorization.k8s.io' },
      { group: '*', resources: ['*/binding', '*/eviction', '*/scale', '*/token'] },
    ],
  },
];
