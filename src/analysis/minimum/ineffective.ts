import { levelRank } from '../../policy/types.ts';
import { formatRule } from '../../text/format.ts';
import { toMatchable } from '../lint/matchable.ts';
import { RequestSpace } from '../request-space/space.ts';
import type { Minimum } from './minimum.ts';

/** Describes the requirements that have no effect, because they never match a request or are shadowed by a less strict rule. */
export function findIneffectiveRequirements({ policy, reasons }: Minimum): string[] {
  const { rules = [] } = policy;
  const space = new RequestSpace(policy, undefined, toMatchable);
  return rules.flatMap(({ level }, index) => {
    if (level === 'None') return [];
    const reach = space.reach(index);
    const subject = `${formatRule(index)} ("${reasons[index] ?? ''}") requires nothing`;
    if (reach.state === 'empty') return `${subject}, because it matches no request. Fix its names`;
    if (reach.state !== 'unreachable') return [];
    const lower = reach.coveredBy.find((by) => levelRank(rules[by]?.level ?? 'None') < levelRank(level));
    return lower === undefined ? [] : `${subject}, because ${formatRule(lower)} comes first. Move it up`;
  });
}
