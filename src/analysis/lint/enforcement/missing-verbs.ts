import { compileRule, type RequestAttributes } from '../../../policy/evaluate.ts';
import { joinResource, READS } from '../../../policy/kubernetes-api.ts';
import type { PolicyRule } from '../../../policy/types.ts';
import { recordsBodies } from '../sensitive.ts';
import type { Operation } from './operations.ts';

/** A rule that lists the resources of a gap, but not these verbs. */
export interface MissingVerbs {
  rule: number;
  verbs: string[];
}

const CREDENTIALS = ['secrets', 'serviceaccounts/token'];

/**
 * Finds an earlier rule that would close a gap if it had more verbs, without recording credentials or the reads of other resources.
 * @param dropping the rule that drops the examples, or -1
 */
export function findMissingVerbs(
  rules: readonly PolicyRule[],
  dropping: number,
  examples: readonly RequestAttributes[],
  dropped: readonly Operation[],
): MissingVerbs | undefined {
  if (dropped.length === 0) return undefined;
  const requests = dropped.map(({ request }) => request);
  const lost = requests.map(joinResource);
  for (const [rule, each] of (dropping < 0 ? rules : rules.slice(0, dropping)).entries()) {
    const { level, resources = [], verbs: listed = [] } = each;
    if (level === 'None' || listed.length === 0 || resources.length === 0) continue;
    if (
      !examples.every(compileRule({ ...each, verbs: [] })) ||
      !requests.every(compileRule({ level, resources }))
    )
      continue;
    const verbs = [...new Set(requests.map(({ verb }) => verb))].filter((verb) => !listed.includes(verb));
    const hasOthers = resources.some(
      ({ resources: names }) => !names?.length || names.some((name) => !lost.includes(name)),
    );
    const isFlood = hasOthers && verbs.some((verb) => READS.includes(verb));
    const isLeak = recordsBodies(level) && lost.some((name) => CREDENTIALS.includes(name));
    if (!isFlood && !isLeak) return { rule, verbs };
  }
  return undefined;
}
