import { readObjects, type ParsedObject } from '../../analysis/embedded/objects.ts';
import { at, isObject } from '../../api/json.ts';
import * as names from '../../api/names.ts';
import { LAST_WAVE, readWave } from '../../operator/plan/objects/cluster-deployment.ts';
import { MISSING_ZONE_WARNING, parseSchedule } from '../../operator/plan/window/parse.ts';
import { parseKubernetesVersion } from '../../policy/kubernetes-version.ts';
import { withPosition, type Problem } from '../../policy/problem.ts';
import { findClosest } from '../../policy/suggest.ts';
import { quoted } from '../../text/escape.ts';
import { parseLongDuration } from '../../text/format.ts';
import type { Input } from './files.ts';
import { findKnownKind, type KnownKind } from './objects.ts';

const PREFIX = 'auditpolicy.dev/';
/** Flux or Helm replaces such a value before the object is applied. */
const PLACEHOLDER = /\$\{|\{\{/;

/** Returns what is wrong with a value, or undefined. */
type Check = (value: string) => string | undefined;

const expecting =
  (what: string, isValid: (value: string) => boolean): Check =>
  (value) =>
    isValid(value) ? undefined : `${quoted(value)} is not ${what}`;
const checkBoolean = expecting('"true" or "false"', (value) => /^(?:true|false|)$/.test(value));
const checkHash = expecting('a hash of 8 characters, or "none"', (value) =>
  /^(?:[0-9a-f]{8}|none|)$/.test(value),
);

/** The annotations that users write. Those without a kind are read on both kinds. */
const ANNOTATIONS: Readonly<Record<string, { kind?: KnownKind; check: Check }>> = {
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

export interface CheckedAnnotations {
  source: Input;
  problems: Problem[];
}

/** Checks the operator's annotations on ClusterDeployments and ClusterAuditPolicies. Returns one entry for each object that has any. */
export function checkAnnotations(inputs: readonly Input[]): CheckedAnnotations[] {
  return inputs
    .filter(({ text }) => text.includes(PREFIX))
    .flatMap((source) =>
      readObjects(source.text).flatMap((object) => {
        const problems = checkObject(object);
        return problems ? [{ source, problems }] : [];
      }),
    );
}

function checkObject(object: ParsedObject): Problem[] | undefined {
  const kind = findKnownKind(object);
  const annotations = at(object.value, 'metadata', 'annotations');
  if ((kind !== 'ClusterDeployment' && kind !== 'ClusterAuditPolicy') || !isObject(annotations))
    return undefined;
  const ours = Object.entries(annotations).filter(([name]) => name.startsWith(PREFIX));
  if (ours.length === 0) return undefined;
  return ours.flatMap(([name, value]) => {
    const [severity, text] = checkAnnotation(kind, name, value) ?? [];
    if (severity === undefined) return [];
    const position = object.findPosition(['metadata', 'annotations', name], 'key');
    return withPosition(
      { code: 'InvalidAnnotation', severity, path: '', message: `annotation ${quoted(name)} ${text ?? ''}` },
      position,
    );
  });
}

function checkAnnotation(
  kind: KnownKind,
  name: string,
  value: unknown,
): [Problem['severity'], string] | undefined {
  const known = ANNOTATIONS[name];
  if (known === undefined) {
    if (Object.values<unknown>(names).includes(name)) return undefined;
    const meant = findClosest(
      name.slice(PREFIX.length),
      Object.keys(ANNOTATIONS).map((each) => each.slice(PREFIX.length)),
    );
    return meant === undefined ? undefined : ['error', `is unknown. Rename it to "${PREFIX}${meant}"`];
  }
  if (known.kind !== undefined && known.kind !== kind)
    return ['warning', `has no effect here. Move it to the ${known.kind}`];
  // In a patch, null removes the annotation. An unquoted Helm expression is parsed as an object.
  if (value === null || isObject(value)) return undefined;
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  if (PLACEHOLDER.test(text)) return undefined;
  const problem = known.check(text);
  if (problem !== undefined) return ['error', `is invalid, because ${problem}`];
  if (typeof value !== 'string')
    return ['warning', `must be a string. Write ${quoted(text)}, with the quotes`];
  return name === names.ANNOTATION_WINDOW && parseSchedule(text).hasMissingZone
    ? ['warning', MISSING_ZONE_WARNING]
    : undefined;
}
