import { answerQuestions } from '../../../../src/analysis/lint/questions.ts';
import type { PolicyRule } from '../../../../src/policy/types.ts';
import { renderQuestions } from '../../../../src/logs/report/questions.ts';

const CATCH_ALL = { level: 'Metadata' };

test.each<[string, PolicyRule[], string[]]>([
  ['everything is recorded', [CATCH_ALL], ['yes 0', 'yes 0', 'yes 0']],
  [
    'reads are dropped',
    [{ level: 'None', verbs: ['get', 'list', 'watch'] }, CATCH_ALL],
    ['no 0', 'only in part 0', 'yes 1'],
  ],
  [
    'only secrets are recorded',
    [{ ...CATCH_ALL, resources: [{ resources: ['secrets'] }] }],
    ['yes 0', 'no -1', 'no -1'],
  ],
  [
    'the API server is dropped',
    [{ level: 'None', users: ['system:apiserver'] }, CATCH_ALL],
    ['yes 1', 'yes 1', 'yes 1'],
  ],
  [
    'only unauthenticated requests are recorded',
    [{ level: 'None', userGroups: ['system:authenticated'] }, CATCH_ALL],
    ['no 0', 'no 0', 'no 0'],
  ],
])(
  'answerQuestions reports whether the policy records enough to answer three incident investigation questions when %s',
  (_, rules, expected) => {
    expect(answerQuestions({ rules }).map(({ answer, example }) => `${answer} ${example?.rule}`)).toEqual(
      expected,
    );
  },
);

test('each answer to an incident investigation question cites the deciding rule, and an "only in part" answer includes an HTML-escaped example', () => {
  const answers = answerQuestions({ rules: [{ level: 'None', users: ['a&b'], verbs: ['get'] }, CATCH_ALL] });
  const text = renderQuestions(answers, (rule) => `rule ${rule + 1}`).toString();
  expect(text).toMatch(
    /who read a secret: <b>only in part<\/b>, because rule 1 drops user=.*a&(?:amp|#38);b.* verb=get secrets/,
  );
  expect(text).toContain('who changed permissions: <b>yes</b>, by rule 2');
});
