import { distance } from 'fastest-levenshtein';
import { at, getList, getShortString, isObject } from '../../api/json.ts';
import { ANNOTATION_POLICY, USER_ANNOTATIONS } from '../../api/names.ts';
import { findClosest, normalise } from '../../policy/suggest.ts';
import { quoted } from '../../text/escape.ts';
import { readAssignment } from '../plan/objects/kcm-target.ts';

const PREFIX = 'auditpolicy.dev';
/** Enough for `auditpolicy.io` and `auditpolicies.dev`. */
const MAX_PREFIX_EDITS = 3;
const MAX_WARNINGS = 5;

/** A key that is meant for the operator, but has no effect. The operator reads no label of a policy or ClusterDeployment. */
interface UnknownKey {
  type: 'annotation' | 'label';
  key: string;
  isNew: boolean;
}

export interface UnknownKeyReview {
  denial?: string;
  warnings: readonly string[];
}

/**
 * Denies an update that drops `spec.auditPolicy` and adds an unknown key, because that is how a misspelled opt-in looks. Otherwise warns
 * about the keys that are new. A removal also repeats the warning for older keys, because an opt-in may come in two commits.
 */
export function reviewUnknownKeys(object: unknown, oldObject: unknown): UnknownKeyReview {
  const subject = `${getShortString(object, 'kind') ?? ''} "${getShortString(object, 'metadata', 'name') ?? ''}"`;
  const isDropped = dropsPolicyField(object, oldObject);
  const keys = listUnknownKeys(object, oldObject).filter(({ isNew }) => isNew || isDropped);
  const describe = ({ key, type }: UnknownKey) => `${subject}: ${type} ${quoted(key)} is unknown`;
  const added = keys.find(({ isNew }) => isNew);
  if (isDropped && added !== undefined)
    return {
      denial: `${describe(added)}, so dropping spec.auditPolicy would remove the cluster's policy. To opt in to rollouts through KCM, use annotation ${ANNOTATION_POLICY}. To remove the policy, leave out the unknown ${added.type}.`,
      warnings: [],
    };
  return {
    warnings: keys
      .slice(0, MAX_WARNINGS)
      .map((each) => `${describe(each)}, and has no effect. ${suggestKey(each)}`),
  };
}

/** The chart's `defaultPolicy` replaces a dropped field before the webhook runs. No field manager owns that new value. */
function dropsPolicyField(object: unknown, oldObject: unknown): boolean {
  const { name, otherManagers, ownEntry } = readAssignment(object);
  const before = readAssignment(oldObject).name;
  if (before === undefined || name === before) return false;
  const isUnowned = otherManagers.length === 0 && ownEntry === undefined;
  return name === undefined || (isUnowned && getList(object, 'metadata', 'managedFields').length > 0);
}

function listUnknownKeys(object: unknown, oldObject: unknown): UnknownKey[] {
  return (['annotation', 'label'] as const).flatMap((type) => {
    const entries = at(object, 'metadata', `${type}s`);
    return Object.keys(isObject(entries) ? entries : {})
      .filter(
        (key) =>
          resemblesOurPrefix(key) && (type === 'label' || !USER_ANNOTATIONS.some((known) => known === key)),
      )
      .map((key) => ({ type, key, isNew: at(oldObject, 'metadata', `${type}s`, key) === undefined }));
  });
}

/** Also matches a key without `.dev`, or with another character in place of the slash. */
export function resemblesOurPrefix(key: string): boolean {
  const [start = '', name] = normalise(key).split('/');
  const prefix = name === undefined ? start.slice(0, PREFIX.length) : start;
  return `${prefix}.dev` === PREFIX || distance(prefix, PREFIX) <= MAX_PREFIX_EDITS;
}

function suggestKey({ key }: UnknownKey): string {
  const intended = findIntendedKey(key, USER_ANNOTATIONS);
  return intended === undefined
    ? 'See "kubectl audit-policy docs annotations".'
    : `Did you mean annotation ${intended}?`;
}

export function findIntendedKey(key: string, knownKeys: readonly string[]): string | undefined {
  const names = knownKeys.map((known) => known.slice(PREFIX.length + 1));
  const written = key.slice(key.indexOf('/') + 1);
  const name = names.find((known) => written.includes(known)) ?? findClosest(written, names);
  return name && `${PREFIX}/${name}`;
}
