import { countVerdicts, scorePolicy } from '../../../corpus/lint/score.ts';

const policy = (...above: string[]) => `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
${above.map((line) => `  # ${line}\n`).join('')}  - level: RequestResponse
    nonResourceURLs: [/metrics]
  # want: never found
  - level: Metadata
`;
const counts = (...above: string[]) =>
  countVerdicts(scorePolicy('x.yaml', `# profile: allow-list\n${policy(...above)}`));

test.each([
  ['an unlabelled finding counts as false', [], { useful: 0, noise: 0, false: 1, missed: 1 }],
  ['wanted', ['want: no body'], { useful: 1, noise: 0, false: 0, missed: 1 }],
  ['a label can match the severity', ['want: ^error.*no body'], { useful: 0, noise: 0, false: 1, missed: 2 }],
  ['welcome', ['may: no body', 'may: no bird'], { useful: 1, noise: 0, false: 0, missed: 1 }],
  ['noise', ['noise: no body'], { useful: 0, noise: 1, false: 0, missed: 1 }],
])("lint findings are scored against the labels in the policy's comments: %s", (_, above, expected) => {
  expect(counts(...above)).toEqual(expected);
});
