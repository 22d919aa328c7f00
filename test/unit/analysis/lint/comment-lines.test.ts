import type { Profile } from '../../../../src/analysis/lint/rule.ts';
import { addIgnoreComments, COMBINED_FINDINGS } from './combined-findings.ts';
import { toExampleFile } from './example.ts';
import { lintText } from './lint-text.ts';

/** A comment works on every line that a finding involves. */
const COMMENTS: [comment: string, now: string, profile: Profile, rules: string][] = [
  [
    'AP009 at the second verb',
    'AP009',
    'baseline',
    '- level: Request\n  verbs:\n  - LIST\n  - GET #\n- level: Metadata\n',
  ],
  [
    'AP010 at the second name',
    'AP010',
    'baseline',
    '- level: Metadata\n  resources:\n  - resources:\n    - deployments\n    - daemonsets #\n- level: Metadata\n',
  ],
  ['AP011 at the later rule', 'AP011', 'baseline', '- level: Metadata\n- level: None #\n  verbs: [get]\n'],
  ['AP011 at the earlier rule', 'AP011', 'baseline', '- level: Metadata #\n- level: None\n  verbs: [get]\n'],
  ['AP011 at a copy', 'AP011', 'baseline', '- level: Metadata\n- level: Metadata #\n'],
  ['AP011 at the original', 'AP011', 'baseline', '- level: Metadata #\n- level: Metadata\n'],
  [
    'AP033 at the first rule with bodies',
    'AP033',
    'baseline',
    '- level: Request #\n  resources: [{group: authorization.k8s.io, resources: [subjectaccessreviews]}]\n- level: Request\n',
  ],
  [
    'AP035 at the first rule with noise',
    'AP035',
    'baseline',
    '- level: Metadata #\n  resources: [{group: coordination.k8s.io}]\n- level: Metadata\n',
  ],
  [
    'AP039 at the resource',
    'AP039',
    'baseline',
    '- level: Request\n  resources:\n  - resources:\n    - pods #\n- level: Metadata\n',
  ],
];

test.each(COMMENTS)(
  'an existing lint-ignore comment for %s still suppresses %s',
  (comment, now, profile, rules) => {
    const [id = ''] = comment.split(' ');
    const ignore = `# lint-ignore: ${id} a reason`;
    const text = rules.includes('#')
      ? `rules:\n${rules.replace('#', ignore)}`
      : `${ignore}\nrules:\n${rules}`;
    const { findings, ignored } = lintText(toExampleFile(text), { profiles: [profile] });
    expect(ignored.map(({ finding }) => finding.id)).toContain(now);
    expect(findings.map((finding) => finding.id)).not.toContain('AP048');
  },
);

test('a lint-ignore comment on omitStages suppresses the finding that the policy does not record anything', () => {
  const stages = 'omitStages:\n- RequestReceived\n- ResponseComplete # lint-ignore: AP014 a reason\n';
  const { ignored } = lintText(toExampleFile(`${stages}rules:\n- level: Metadata\n`));
  expect(ignored.map(({ finding }) => finding.id)).toEqual(['AP014']);
});

test("a lint-ignore comment on the top-level omitStages also suppresses a finding caused by a rule's omitStages", () => {
  const stages = 'omitStages: [RequestReceived] # lint-ignore: AP014 a reason\n';
  const { ignored } = lintText(
    toExampleFile(`${stages}rules:\n- level: Metadata\n  omitStages: [ResponseComplete]\n`),
  );
  expect(ignored.map(({ finding }) => finding.id)).toEqual(['AP014']);
});

test.each(COMBINED_FINDINGS)(
  'a lint-ignore comment on any of the rules involved in %s suppresses the finding, and the comment is not reported as unused',
  (id, rules) => {
    for (const text of addIgnoreComments(id, rules)) {
      const { findings, ignored } = lintText(text);
      expect(ignored.map(({ finding }) => finding.id)).toContain(id);
      expect(findings.filter((finding) => [id, 'AP048'].includes(finding.id))).toEqual([]);
    }
  },
);
