import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { countVerdicts, score, listLabelledPolicies } from '../../test/corpus/lint/score.ts';
import { table } from './markdown.ts';

const PAGE = join(import.meta.dirname, '../../test/corpus/lint/README.md');
const COUNTS = /(<!-- counted by npm run generate -->\n).*?(?=\n\n[^|])/s;

/** Generates test/corpus/lint/README.md with the counts of the labelled corpus. The rest of the page is written by hand. */
export function renderLintCorpusPage(): string {
  const names = listLabelledPolicies();
  const counts = countVerdicts(names.flatMap(score));
  const text = table(
    ['Policies', 'Useful findings', 'Noise', 'False', 'Missed'],
    [[names.length, counts.useful, counts.noise, counts.false, counts.missed].map(String)],
  );
  return readFileSync(PAGE, 'utf8').replace(COUNTS, `$1\n${text}`);
}
