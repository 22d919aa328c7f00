import {
  ANNOTATION_PAUSED,
  ANNOTATION_POLICY,
  ANNOTATION_PROPAGATION,
  ANNOTATION_SOAK,
  ANNOTATION_WAVE,
  ANNOTATION_WINDOW,
} from '../../api/names.ts';
import { getAnnotation } from '../plan/objects/object-meta.ts';

/** The annotations that can pause or delay a rollout, each with a function that tests its value. KCM ignores all of them. */
const DELAY_ANNOTATIONS: Readonly<Record<string, (value: string) => boolean>> = {
  [ANNOTATION_PAUSED]: (value) => value === 'true',
  [ANNOTATION_PROPAGATION]: (value) => value !== 'Immediate',
  [ANNOTATION_SOAK]: () => true,
  [ANNOTATION_WAVE]: () => true,
  [ANNOTATION_WINDOW]: () => true,
};

/** Returns the annotations that pause or delay a rollout and that this request adds or changes. */
export function findNewDelays(object: unknown, oldObject: unknown): string[] {
  return Object.entries(DELAY_ANNOTATIONS).flatMap(([name, isDelay]) => {
    const value = getAnnotation(object, name);
    return value !== undefined && value !== getAnnotation(oldObject, name) && isDelay(value) ? [name] : [];
  });
}

/** @param subject the kind and name of the annotated object */
export function warnAboutIgnoredDelays(subject: string, annotations: readonly string[]): string[] {
  return annotations.map(
    (name) =>
      `${subject}: annotation ${name} has no effect on clusters that KCM manages, unless they reference their policy in annotation ${ANNOTATION_POLICY} (chart value kcmRollouts.enabled).`,
  );
}
