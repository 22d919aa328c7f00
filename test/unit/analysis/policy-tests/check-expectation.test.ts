import {
  readCommentAbove,
  checkExpectation,
  type CommentedPolicy,
} from '../../../../src/analysis/policy-tests/expectation.ts';
import type { Expectation } from '../../../../src/analysis/policy-tests/test-file.ts';
import { toRequest, type RequestSpec } from '../../../../src/analysis/request-parsing/request-spec.ts';

const TESTED: CommentedPolicy = {
  policy: {
    omitStages: ['RequestReceived'],
    rules: [
      { level: 'Metadata', resources: [{ resources: ['secrets'] }] },
      { level: 'Request', users: ['alice'] },
    ],
  },
  getComment: (rule) => ['Never what is  in it.', ''][rule] ?? '',
};
const SECRET: RequestSpec = { verb: 'get', resource: 'secrets', namespace: 'a', name: 'x' };
const POD: RequestSpec = { verb: 'get', resource: 'pods', namespace: 'a', name: 'x' };

const listFailures = (spec: RequestSpec, expected: Expectation): readonly string[] =>
  checkExpectation(TESTED, toRequest(spec).request, expected).failures;

test.each<[RequestSpec, Expectation]>([
  [SECRET, { level: 'Metadata' }],
  [SECRET, { level: 'Metadata', rule: 1 }],
  [SECRET, { level: 'Metadata', rule: 'never WHAT is in' }],
  [SECRET, { level: 'Metadata', stages: ['ResponseComplete'] }],
  [SECRET, { level: 'Metadata', stages: ['Panic', 'ResponseComplete', 'Panic'] }],
  [
    { ...SECRET, verb: 'watch' },
    { level: 'Metadata', stages: ['ResponseComplete', 'ResponseStarted'] },
  ],
  [POD, { level: 'None', rule: 'none', stages: [] }],
  [
    { ...POD, user: 'alice' },
    { level: 'Request', rule: 2 },
  ],
])(
  "the policy's decision for the request %j satisfies the expectation %j in a policy test",
  (spec, expected) => {
    expect(listFailures(spec, expected)).toEqual([]);
  },
);

test.each<[RequestSpec, Expectation, string[]]>([
  [SECRET, { level: 'Request' }, ['expected level Request, found Metadata']],
  [SECRET, { level: 'Metadata', rule: 2 }, ['expected rule 2, found rule 1']],
  [SECRET, { level: 'Metadata', rule: 'none' }, ['expected no rule to match, found rule 1']],
  [POD, { level: 'None', rule: 1 }, ['expected rule 1, found no rule']],
  [POD, { level: 'None', rule: 'secrets' }, ['expected the rule with the comment "secrets", found no rule']],
  [
    SECRET,
    { level: 'Metadata', rule: 'people' },
    ['expected the rule with the comment "people", found rule 1, "Never what is  in it."'],
  ],
  [
    SECRET,
    { level: 'Metadata', stages: ['RequestReceived', 'ResponseComplete'] },
    ['expected the stages RequestReceived, ResponseComplete, found ResponseComplete, Panic'],
  ],
  [
    SECRET,
    { level: 'None', rule: 'none', stages: [] },
    [
      'expected level None, found Metadata',
      'expected no rule to match, found rule 1',
      'expected the stages (none), found ResponseComplete, Panic',
    ],
  ],
])(
  "the policy's decision for the request %j does not satisfy the expectation %j in a policy test",
  (spec, expected, said) => {
    expect(listFailures(spec, expected)).toEqual(said);
  },
);

test.each([
  ['# a\n- x', 2, 'a'],
  ['# no\n\n  # a\r\n  #b  \r\n  - x', 5, 'a b'],
  ['- x # no\n- y', 2, ''],
  ['- x', 1, ''],
  ['# a', 9, 'a'],
])('given the text %j, readCommentAbove returns the comment above line %d', (text, line, comment) => {
  expect(readCommentAbove(text, line)).toBe(comment);
});
