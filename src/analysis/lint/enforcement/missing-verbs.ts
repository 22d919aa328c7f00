import { compileRule, type RequestAttributes } from '../../../policy/evaluate.ts';
import { joinResource } from '../../../policy/kubernetes-api.ts';
import type { PolicyRule } from '../../../policy/types.ts';
import type { Operation } from './operations.ts';

/** A rule that lists the resources of a gap, but not these verbs. */
export interface MissingVerbs {
  rule: number;
  verbs: string[];
}

/**
 * Finds an earlier rule that would record all examples of a gap if it had more verbs.
 * @param dropping the rule that drops the examples, or -1
 */
export function findMissingVerbs(
  rules: readonly PolicyRule[],
  dropping: number,
  examples: readonly RequestAttributes[],
  dropped: readonly Operation[],
): MissingVerbs | undefined {
  const rule = (dropping < 0 ? rules : rules.slice(0, dropping)).findIndex(
    (each) =>
      each.level !== 'None' &&
      each.verbs?.length &&
      each.resources?.length &&
      examples.every(compileRule({ ...each, verbs: [] })),
  );
  if (rule < 0) return undefined;
  const resources = examples.map(joinResource);
  const verbs = dropped.flatMap(({ request }) =>
    resources.includes(joinResource(request)) ? request.verb : [],
  );
  return { rule, verbs: [...new Set(verbs)].filter((verb) => !rules[rule]?.verbs?.includes(verb)) };
}
