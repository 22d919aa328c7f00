import { at, getList, getShortString } from '../../api/json.ts';
import { CLUSTER_AUDIT_POLICIES } from '../../api/kinds.ts';
import { ANNOTATION_CANARY_WAVE, ANNOTATION_POLICY, USER_ANNOTATIONS } from '../../api/names.ts';
import { quoted } from '../../text/escape.ts';
import type { ClusterAuditPolicy } from '../plan/objects/audit-policy.ts';
import { readAssignment } from '../plan/objects/kcm-target.ts';
import { getAnnotation } from '../plan/objects/object-meta.ts';
import { checkSetting, findIntendedKey, isUserKey, readSettings, type Setting } from './settings.ts';

const MAX_WARNINGS = 5;
const WITHOUT_PROOF =
  'so the earliest wave with the same rules tests its edits. Unless that is intended, add the annotation.';

export interface SettingsReview {
  denial?: string;
  warnings: readonly { key: string; message: string }[];
}

/**
 * Denies an update that drops `spec.auditPolicy` and adds an unknown key, because that is how a misspelled opt-in looks. Otherwise warns
 * about the settings that change. A removal also repeats the warning for older unknown keys, because an opt-in may come in two commits.
 */
export function reviewSettings(object: unknown, oldObject: unknown): SettingsReview {
  const subject = `${getShortString(object, 'kind') ?? ''} "${getShortString(object, 'metadata', 'name') ?? ''}"`;
  const settings = readSettings(object);
  const getOldValue = ({ key, type }: Setting) => at(oldObject, 'metadata', `${type}s`, key);
  const isDropped = dropsPolicyField(object, oldObject);
  const mayBeOptIn = ({ key, type }: Setting) =>
    isDropped && (type === 'label' || !USER_ANNOTATIONS.some((known) => known === key));
  const added = settings.find((setting) => mayBeOptIn(setting) && getOldValue(setting) === undefined);
  if (added !== undefined)
    return {
      denial: `${subject}: ${added.type} ${quoted(added.key)} is unknown, so dropping spec.auditPolicy would remove the cluster's policy. To opt in to rollouts through KCM, use annotation ${ANNOTATION_POLICY}. To remove the policy, leave out the unknown ${added.type}.`,
      warnings: [],
    };
  const warnings = settings
    .filter((setting) => setting.value !== getOldValue(setting) || mayBeOptIn(setting))
    .filter((setting) => !isUserKey(setting.key) || checkSetting(setting))
    .slice(0, MAX_WARNINGS)
    .map((setting) => ({ key: setting.key, message: `${subject}: ${describeProblem(setting)}` }));
  const hadCanaryWave = getAnnotation(oldObject, ANNOTATION_CANARY_WAVE) !== undefined;
  const isPolicy = getShortString(object, 'kind') === CLUSTER_AUDIT_POLICIES.kind;
  if (isPolicy && hadCanaryWave && getAnnotation(object, ANNOTATION_CANARY_WAVE) === undefined)
    warnings.unshift({
      key: ANNOTATION_CANARY_WAVE,
      message: `${subject}: this change removes annotation ${ANNOTATION_CANARY_WAVE}, ${WITHOUT_PROOF}`,
    });
  return { warnings };
}

/** Beside KCM, an edit is a new policy and a new reference, so the annotation can also vanish that way. */
export function warnAboutReferenceWithoutProof(
  before: ClusterAuditPolicy | undefined,
  after: ClusterAuditPolicy | undefined,
): string[] {
  if (before?.canaryWave === undefined || after === undefined || after.canaryWave !== undefined) return [];
  return [
    `ClusterAuditPolicy "${after.name}": unlike "${before.name}", it has no annotation ${ANNOTATION_CANARY_WAVE}, ${WITHOUT_PROOF}`,
  ];
}

/** The chart's `defaultPolicy` replaces a dropped field before the webhook runs. No field manager owns that new value. */
function dropsPolicyField(object: unknown, oldObject: unknown): boolean {
  const { name, otherManagers, ownEntry } = readAssignment(object);
  const before = readAssignment(oldObject).name;
  if (before === undefined || name === before) return false;
  const isUnowned = otherManagers.length === 0 && ownEntry === undefined;
  return name === undefined || (isUnowned && getList(object, 'metadata', 'managedFields').length > 0);
}

/** The operator writes none of its own keys on a policy or ClusterDeployment, so here every key outside the table is unknown. */
function describeProblem(setting: Setting): string {
  const { key, type } = setting;
  const problem = isUserKey(key) && checkSetting(setting);
  if (problem) return `${problem.message}.`;
  const intended = findIntendedKey(key, USER_ANNOTATIONS);
  const advice =
    intended === undefined
      ? 'See "kubectl audit-policy docs annotations".'
      : `Did you mean annotation ${intended}?`;
  return `${type} ${quoted(key)} is unknown, and has no effect. ${advice}`;
}
