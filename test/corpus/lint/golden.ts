import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { checkInput } from '../../../src/cli/input/policies.ts';
import { lintInput } from '../../../src/cli/input/linted-policy.ts';
import { NEWEST_TESTED } from '../../../src/policy/kubernetes-version.ts';
import { PROFILES, type Profile } from '../../../src/analysis/lint/rule.ts';
import { describeWitness } from '../../../src/analysis/request-space/describe.ts';

/**
 * Golden files with the lint findings for each corpus policy under every profile. After an intended change, run `node
 * test/corpus/lint/golden.ts --update` and review the diff.
 */
const HERE = import.meta.dirname;
const FOLDERS = [
  join(HERE, 'policies'),
  join(HERE, '../../../examples/policies'),
  join(HERE, '../../../examples/refused'),
];

export function listCorpusFiles(): string[] {
  return FOLDERS.flatMap((folder) =>
    readdirSync(folder)
      .sort()
      .map((name) => join(folder, name)),
  );
}

export function getGoldenPath(file: string): string {
  return join(HERE, 'golden', `${basename(file)}.txt`);
}

/** Returns the findings for a file, grouped by profile, with one finding per line. */
export function lintAllProfiles(file: string): string {
  return (Object.keys(PROFILES) as Profile[])
    .map((profile) => `${profile}:\n${lintWithProfile(file, profile)}`)
    .join('\n');
}

function lintWithProfile(file: string, profile: Profile): string {
  const source = { name: basename(file), text: readFileSync(file, 'utf8'), isNamed: true };
  const policies = checkInput(source, { version: NEWEST_TESTED, isChosen: false });
  const lines = lintInput(policies, { profiles: [profile] }).flatMap(({ findings, ignored, undecided }) => [
    ...findings.map(({ id, severity, path, position, message, witness }) => {
      const place = position ? `${position.line}:${position.column}` : '-';
      return `  ${place} ${severity} ${id} ${path}: ${message}${witness ? `\n      ${describeWitness(witness)}` : ''}`;
    }),
    ...ignored.map(({ finding, reason }) => `  ignored ${finding.id} ${finding.path}: ${reason}`),
    ...undecided.map((id) => `  undecided ${id}`),
  ]);
  return lines.length === 0 ? '  nothing\n' : `${lines.join('\n')}\n`;
}

if (process.argv[1] === import.meta.filename && process.argv.includes('--update')) {
  mkdirSync(join(HERE, 'golden'), { recursive: true });
  for (const file of listCorpusFiles()) writeFileSync(getGoldenPath(file), lintAllProfiles(file));
}
