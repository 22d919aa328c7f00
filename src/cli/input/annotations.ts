import * as names from '../../api/names.ts';
import { LAST_WAVE, readWave } from '../../operator/plan/objects/cluster-deployment.ts';
import { MISSING_ZONE_WARNING, parseSchedule } from '../../operator/plan/window/parse.ts';
import { parseKubernetesVersion } from '../../policy/kubernetes-version.ts';
import { withPosition, type Problem } from '../../policy/problem.ts';
import { findIntendedKey } from '../../operator/webhook/unknown-keys.ts';
import { quoted } from '../../text/escape.ts';
import { parseLongDuration } from '../../text/format.ts';
import type { Input } from './files.ts';
import { findAnnotationSites, type AnnotationSite } from './annotation-sites.ts';
import type { KnownKind } from './objects.ts';

/** Returns what is wrong with a value, or undefined. */
type Check = (value: string) => string | undefined;

const expecting =
  (what: string, isValid: (value: string) => boolean): Check =>
  (value) =>
    isValid(value) ? undefined : `${quoted(value)} is not ${what}`;
const isNameOrEmpty = (value: string) => value === '' || names.isObjectName(value);
const checkBoolean = expecting('"true" or "false"', (value) => /^(?:true|false|)$/.test(value));
const checkHash = expecting('a hash of 8 characters, or "none"', (value) =>
  /^(?:[0-9a-f]{8}|none|)$/.test(value),
);

type Key = (typeof names.USER_ANNOTATIONS)[number] | typeof names.ANNOTATION_REQUIRED;

/** The type makes a new annotation fail to compile until it has a check. Those without a kind are read on clusters and policies. */
const ANNOTATIONS: Readonly<Record<Key, { kind?: KnownKind; check: Check }>> = {
  [names.ANNOTATION_POLICY]: {
    kind: 'ClusterDeployment',
    check: expecting('the name of a policy in the same namespace', isNameOrEmpty),
  },
  [names.ANNOTATION_ETCD_MEMBER_REMOVED]: {
    kind: 'ClusterDeployment',
    check: expecting('the name of a Machine', isNameOrEmpty),
  },
  [names.ANNOTATION_REQUIRED]: { kind: 'Cluster', check: checkBoolean },
  [names.ANNOTATION_PAUSED]: { check: checkBoolean },
  [names.ANNOTATION_CHANGE_NOW]: { check: checkHash },
  [names.ANNOTATION_APPROVED]: { kind: 'ClusterDeployment', check: checkHash },
  [names.ANNOTATION_DEFAULT]: { kind: 'ClusterDeployment', check: checkBoolean },
  [names.ANNOTATION_WINDOW]: { kind: 'ClusterDeployment', check: (value) => parseSchedule(value).problem },
  [names.ANNOTATION_WAVE]: {
    kind: 'ClusterDeployment',
    check: expecting('a whole number, such as "1"', (value) => readWave(value) !== LAST_WAVE),
  },
  [names.ANNOTATION_KUBERNETES_VERSION]: {
    kind: 'ClusterDeployment',
    check: expecting('a version, such as "v1.34"', (value) => parseKubernetesVersion(value) !== undefined),
  },
  [names.ANNOTATION_SOAK]: {
    kind: 'ClusterAuditPolicy',
    check: expecting('a duration, such as "30m" or "1d"', (value) => parseLongDuration(value) !== undefined),
  },
  [names.ANNOTATION_PROPAGATION]: {
    kind: 'ClusterAuditPolicy',
    check: expecting('"Hold" or "Immediate"', (value) => value === 'Hold' || value === 'Immediate'),
  },
};

/** `commonAnnotations` puts an annotation on objects of every kind, so only these kinds suggest a mistake. */
const CONFUSABLE_KINDS = ['ClusterDeployment', 'ClusterAuditPolicy', 'Cluster', 'HelmRelease'];

export interface CheckedAnnotations {
  source: Input;
  problems: Problem[];
  /** The annotations whose values are not known before rendering. */
  skipped: AnnotationSite[];
}

/** Checks the operator's annotations. Returns one entry for each file that has any. */
export function checkAnnotations(inputs: readonly Input[]): CheckedAnnotations[] {
  return inputs.flatMap((source) => {
    const sites = findAnnotationSites(source.text);
    if (sites.length === 0) return [];
    const skipped = sites.filter(({ key, value }) => value === undefined && isUserKey(key));
    return { source, problems: sites.flatMap(toProblems), skipped };
  });
}

type Verdict = [Problem['severity'], string] | undefined;

function toProblems(site: AnnotationSite): Problem[] {
  const { key, position, value } = site;
  const verdict = isUserKey(key) ? (checkKind(key, site) ?? checkValue(key, site)) : checkUnknownKey(key);
  if (verdict === undefined || value === null) return [];
  const [severity, text] = verdict;
  return [
    withPosition(
      { code: 'InvalidAnnotation', severity, path: '', message: `annotation ${quoted(key)} ${text}` },
      position,
    ),
  ];
}

function isUserKey(key: string): key is Key {
  return Object.hasOwn(ANNOTATIONS, key);
}

function checkUnknownKey(key: string): Verdict {
  // The operator writes the other names, which appear in exported objects.
  if (Object.values<unknown>(names).includes(key)) return undefined;
  const intended = findIntendedKey(key, Object.keys(ANNOTATIONS));
  if (intended !== undefined) return ['error', `is unknown. Rename it to "${intended}"`];
  return ['warning', 'is unknown, and has no effect. See "kubectl audit-policy docs annotations"'];
}

function checkKind(key: Key, { kind = '' }: AnnotationSite): Verdict {
  const only = ANNOTATIONS[key].kind;
  const kinds: string[] = only ? [only] : ['ClusterDeployment', 'ClusterAuditPolicy'];
  if (kinds.includes(kind) || !CONFUSABLE_KINDS.includes(kind)) return undefined;
  return ['warning', `has no effect here. Move it to the ${kinds.join(' or ')}`];
}

function checkValue(key: Key, { value }: AnnotationSite): Verdict {
  if (!value) return undefined;
  const problem = ANNOTATIONS[key].check(value.text);
  if (problem !== undefined) return ['error', `is invalid, because ${problem}`];
  if (!value.isString) return ['warning', `must be a string. Write ${quoted(value.text)}, with the quotes`];
  if (key === names.ANNOTATION_WINDOW && parseSchedule(value.text).hasMissingZone)
    return ['warning', MISSING_ZONE_WARNING];
  return undefined;
}
