import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Finding } from '../../../src/analysis/lint/lint.ts';
import type { Profile } from '../../../src/analysis/lint/rule.ts';
import { describeWitness } from '../../../src/analysis/request-space/describe.ts';
import { lintInput } from '../../../src/cli/input/linted-policy.ts';
import { checkInput } from '../../../src/cli/input/policies.ts';
import { NEWEST_TESTED } from '../../../src/policy/kubernetes-version.ts';

/** Compares what lint finds in the judged policies with their labels, which are model-labelled. README.md explains the comments. */
const FOLDER = join(import.meta.dirname, 'judged');

/** A label: findings in these lines that match the pattern. */
interface Judgement {
  kind: string;
  pattern: string;
  from: number;
  to: number;
}

type Verdict = 'useful' | 'noise' | 'false' | 'missed';

export interface Judged {
  verdict: Verdict;
  /** `file:line`, and the finding, or the pattern that no finding matches. */
  text: string;
}

/** Returns the names of the judged policies. */
export function judgedPolicies(): string[] {
  return readdirSync(FOLDER).sort();
}

/** Judges the findings in one of these policies. */
export function judge(name: string): Judged[] {
  return judgeText(name, readFileSync(join(FOLDER, name), 'utf8'));
}

export function judgeText(name: string, text: string): Judged[] {
  const [, profile = 'baseline'] = /^# profile: (\S+)$/m.exec(text) ?? [];
  const policies = checkInput({ name, text, isNamed: true }, { version: NEWEST_TESTED, isChosen: false });
  const findings = lintInput(policies, { profiles: [profile as Profile] }).flatMap((one) => one.findings);
  const judgements = judgementsOf(text);
  const met = new Set<Judgement>();
  const judged = findings.map((finding) => {
    const matching = judgements.filter((judgement) => isMet(judgement, finding));
    const verdict = verdictOf(matching, met);
    for (const judgement of matching) met.add(judgement);
    return { verdict, text: `${name}:${finding.position?.line ?? 1}: ${finding.id} ${textOf(finding)}` };
  });
  const missed = judgements.filter((judgement) => judgement.kind === 'want' && !met.has(judgement));
  return [
    ...judged,
    ...missed.map(({ from, pattern }) => ({
      verdict: 'missed' as const,
      text: `${name}:${from}: ${pattern}`,
    })),
  ];
}

/** A finding that repeats another one is noise. */
function verdictOf(matching: readonly Judgement[], met: ReadonlySet<Judgement>): Verdict {
  if (matching.length === 0) return 'false';
  return matching.some((one) => one.kind !== 'noise' && !met.has(one)) ? 'useful' : 'noise';
}

/** Counts the verdicts. */
export function countVerdicts(judged: readonly Judged[]): Record<Verdict, number> {
  const count = (verdict: Verdict) => judged.filter((one) => one.verdict === verdict).length;
  return { useful: count('useful'), noise: count('noise'), false: count('false'), missed: count('missed') };
}

function isMet({ pattern, from, to }: Judgement, finding: Finding): boolean {
  const line = finding.position?.line ?? 1;
  return from <= line && line <= to && new RegExp(pattern, 'i').test(textOf(finding));
}

function textOf({ severity, message, hint, commandHint = '', witness }: Finding): string {
  return [`${severity}: ${message}`, hint + commandHint, ...(witness ? [describeWitness(witness)] : [])].join(
    '; ',
  );
}

/** A judgement applies to the item below it: one field, one rule, or the whole file above `apiVersion`. */
function judgementsOf(text: string): Judgement[] {
  const lines = text.split('\n');
  return lines.flatMap((line, index) => {
    const [, kind, pattern] = /^ *# (want|may|noise): (.+)$/.exec(line) ?? [];
    if (kind === undefined || pattern === undefined) return [];
    const first = lines.findIndex((other, i) => i > index && !/^ *#/.test(other));
    const isWholeFile = lines[first]?.startsWith('apiVersion:');
    const next = lines.findIndex((other, i) => i > first && indentOf(other) <= indentOf(lines[first] ?? ''));
    return [{ kind, pattern, from: first + 1, to: isWholeFile || next < 0 ? lines.length : next }];
  });
}

function indentOf(line: string): number {
  return line.search(/\S|$/);
}

if (process.argv[1] === import.meta.filename) {
  const words = process.argv.slice(2);
  const isEach = words.includes('--each');
  const parts = words.filter((word) => word !== '--each');
  const names = judgedPolicies().filter((name) => parts.every((part) => name.includes(part)));
  const judged = names.flatMap(judge);
  if (isEach) for (const { verdict, text } of judged) console.log(`${verdict.padEnd(6)} ${text}`);
  const counts = Object.entries(countVerdicts(judged)).map(([verdict, count]) => `${count} ${verdict}`);
  console.log(`${names.length} policies: ${counts.join(', ')}`);
}
