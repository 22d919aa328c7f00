import { isObject } from '../../api/json.ts';
import { describe, quote } from './describe.ts';
import { POLICY_SPEC } from './schema.ts';
import { decodePolicyObject, toDecodedPolicy, type DecodedPolicy } from './policy.ts';
import { addProblem, MAX_VALUES, type DecodeContext, type Locate } from './value.ts';
import { hasTooManyProblems, unknownFieldProblem } from '../problem.ts';
import { findClosest, normalise } from '../suggest.ts';

/** Decodes the `spec` of a ClusterAuditPolicy. Problem paths start with `spec`, but `findPosition` takes paths relative to the spec. */
export function decodePolicyManifestSpec(
  spec: unknown,
  findPosition: Locate = () => undefined,
): DecodedPolicy {
  const context: DecodeContext = { basePath: 'spec', findPosition, problems: [], valuesLeft: MAX_VALUES };
  if (!isObject(spec)) {
    addProblem(context, [], 'value', {
      code: 'WrongType',
      message: `expected an object with the field "policy", found ${describe(spec)}`,
    });
    return { problems: context.problems };
  }
  for (const key of Object.keys(spec)) {
    if (hasTooManyProblems(context.problems)) break;
    if (key !== 'policy') reportUnknownField(context, key);
  }
  if (spec.policy === undefined || spec.policy === null) {
    addProblem(context, ['policy'], 'key', {
      code: 'WrongType',
      message: `expected a policy with "rules" in the field "policy", found ${describe(spec.policy)}`,
    });
    return toDecodedPolicy(undefined, context.problems);
  }
  const decoded = decodePolicyObject(spec.policy, {
    basePath: 'spec.policy',
    embedded: true,
    findPosition: (path, part) => findPosition(['policy', ...path], part),
  });
  return toDecodedPolicy(decoded.policy ?? decoded.draft, [...context.problems, ...decoded.problems]);
}

function reportUnknownField(context: DecodeContext, key: string): void {
  const inPolicy = [...POLICY_SPEC.fields.keys()].find((field) => normalise(field) === normalise(key));
  const near = inPolicy === undefined ? findClosest(key, ['policy']) : undefined;
  const advice =
    inPolicy !== undefined
      ? `"${inPolicy}" belongs one level down, in "policy"`
      : near !== undefined
        ? `did you mean "${near}"?`
        : 'the spec of a ClusterAuditPolicy has only policy';
  addProblem(context, [key], 'key', {
    ...unknownFieldProblem(quote(key), advice),
    ...(near !== undefined && { suggestion: near }),
  });
}
