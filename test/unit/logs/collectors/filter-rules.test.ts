import { toFilterRules, type Condition } from '../../../../src/logs/collectors/filter-rules.ts';
import { compilePolicy, type RequestAttributes } from '../../../../src/policy/evaluate.ts';
import { policyFromJson } from '../../../../tools/vectors/policy.ts';
import { readLines } from '../../../../tools/vectors/read.ts';

const relations = {
  is: (value: unknown, text: string) => value === text,
  includes: (value: unknown, text: string) => (value as string[]).includes(text),
  startsWith: (value: unknown, text: string) => (value as string).startsWith(text),
  contains: (value: unknown, text: string) => (value as string).includes(text),
  exists: (value: unknown) => value !== undefined,
  isMissing: (value: unknown) => value === undefined,
};

/** Evaluates a condition against a request in the same way as a collector. */
function matchesCondition(condition: Condition, request: Record<string, unknown>): boolean {
  if ('all' in condition) return condition.all.every((term) => matchesCondition(term, request));
  if ('any' in condition) return condition.any.some((term) => matchesCondition(term, request));
  return relations[condition.relation](request[condition.field], condition.text);
}

/** Returns the event fields that are available to collectors. */
function toFields({ user, isResourceRequest, path, ...request }: RequestAttributes): Record<string, unknown> {
  const { verb, groups, resource, subresource } = request;
  const common = { verb, groups: user === null ? [] : groups, username: user ?? undefined };
  if (!isResourceRequest) return { ...common, path };
  return { ...request, ...common, target: subresource === '' ? resource : `${resource}/${subresource}` };
}

test('the filter rules generated for log collectors make the same decision as the policy for every test vector', () => {
  const vectors = readLines('test/vectors/evaluate.jsonl.gz').map((line) => {
    const { policy, request } = JSON.parse(line) as { policy: unknown; request: RequestAttributes };
    return { policy: policyFromJson(policy), request };
  });
  const decisions = vectors.map(({ policy, request }) => {
    const fields = toFields(request);
    return (
      toFilterRules(policy).find(({ conditions }) =>
        conditions.every((term) => matchesCondition(term, fields)),
      )?.decision.rule ?? -1
    );
  });
  expect(decisions).toEqual(vectors.map(({ policy, request }) => compilePolicy(policy)(request).rule));
});
