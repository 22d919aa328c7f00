import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Finding } from '../../../src/analysis/lint/lint.ts';
import type { Profile } from '../../../src/analysis/lint/rule.ts';
import { describeWitness } from '../../../src/analysis/request-space/describe.ts';
import { lintInput } from '../../../src/cli/input/linted-policy.ts';
import { checkInput } from '../../../src/cli/input/policies.ts';
import { NEWEST_TESTED } from '../../../src/policy/kubernetes-version.ts';

/** Compares the lint findings for these policies with their model-labelled expectations. README.md explains the label comments. */
const FOLDER = join(import.meta.dirname, 'labelled');

/** A label applies to the findings that match its pattern within its range of lines. */
interface Label {
  kind: string;
  pattern: string;
  from: number;
  to: number;
}

type Verdict = 'useful' | 'noise' | 'false' | 'missed';

export interface Scored {
  verdict: Verdict;
  /** `file:line`, followed by the finding or by the pattern that no finding matched. */
  text: string;
}

export function listLabelledPolicies(): string[] {
  return readdirSync(FOLDER).sort();
}

export function score(name: string): Scored[] {
  return scorePolicy(name, readFileSync(join(FOLDER, name), 'utf8'));
}

export function scorePolicy(name: string, text: string): Scored[] {
  const [, profile = 'baseline'] = /^# profile: (\S+)$/m.exec(text) ?? [];
  const policies = checkInput({ name, text, isNamed: true }, { version: NEWEST_TESTED, isChosen: false });
  const findings = lintInput(policies, { profiles: [profile as Profile] }).flatMap((one) => one.findings);
  const labels = parseLabels(text);
  const met = new Set<Label>();
  const scored = findings.map((finding) => {
    const matching = labels.filter((label) => matchesLabel(label, finding));
    const verdict = chooseVerdict(matching, met);
    for (const label of matching) met.add(label);
    return {
      verdict,
      text: `${name}:${finding.position?.line ?? 1}: ${finding.id} ${formatFinding(finding)}`,
    };
  });
  const missed = labels.filter((label) => label.kind === 'want' && !met.has(label));
  return [
    ...scored,
    ...missed.map(({ from, pattern }) => ({
      verdict: 'missed' as const,
      text: `${name}:${from}: ${pattern}`,
    })),
  ];
}

/** A finding that duplicates an earlier finding counts as noise. */
function chooseVerdict(matching: readonly Label[], met: ReadonlySet<Label>): Verdict {
  if (matching.length === 0) return 'false';
  return matching.some((one) => one.kind !== 'noise' && !met.has(one)) ? 'useful' : 'noise';
}

export function countVerdicts(scored: readonly Scored[]): Record<Verdict, number> {
  const count = (verdict: Verdict) => scored.filter((one) => one.verdict === verdict).length;
  return { useful: count('useful'), noise: count('noise'), false: count('false'), missed: count('missed') };
}

function matchesLabel({ pattern, from, to }: Label, finding: Finding): boolean {
  const line = finding.position?.line ?? 1;
  return from <= line && line <= to && new RegExp(pattern, 'i').test(formatFinding(finding));
}

function formatFinding({ severity, message, hint, commandHint = '', witness }: Finding): string {
  return [`${severity}: ${message}`, hint + commandHint, ...(witness ? [describeWitness(witness)] : [])].join(
    '; ',
  );
}

/** A label applies to the item below it: a field, a rule, or the whole file if the label is above `apiVersion`. */
function parseLabels(text: string): Label[] {
  const lines = text.split('\n');
  return lines.flatMap((line, index) => {
    const [, kind, pattern] = /^ *# (want|may|noise): (.+)$/.exec(line) ?? [];
    if (kind === undefined || pattern === undefined) return [];
    const first = lines.findIndex((other, i) => i > index && !/^ *#/.test(other));
    const isWholeFile = lines[first]?.startsWith('apiVersion:');
    const next = lines.findIndex(
      (other, i) => i > first && measureIndent(other) <= measureIndent(lines[first] ?? ''),
    );
    return [{ kind, pattern, from: first + 1, to: isWholeFile || next < 0 ? lines.length : next }];
  });
}

function measureIndent(line: string): number {
  return line.search(/\S|$/);
}

if (process.argv[1] === import.meta.filename) {
  const words = process.argv.slice(2);
  const isEach = words.includes('--each');
  const parts = words.filter((word) => word !== '--each');
  const names = listLabelledPolicies().filter((name) => parts.every((part) => name.includes(part)));
  const scored = names.flatMap(score);
  if (isEach) for (const { verdict, text } of scored) console.log(`${verdict.padEnd(6)} ${text}`);
  const counts = Object.entries(countVerdicts(scored)).map(([verdict, count]) => `${count} ${verdict}`);
  console.log(`${names.length} policies: ${counts.join(', ')}`);
}
