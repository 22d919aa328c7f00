import type { ExpectationResult } from '../../../analysis/policy-tests/expectation.ts';
import type { PolicyTestCase } from '../../../analysis/policy-tests/test-file.ts';
import { describeRequest } from '../../../analysis/request-space/describe.ts';
import { formatProblems } from '../../output/problems.ts';
import { printableLine } from '../../output/terminal.ts';
import { findRuleLine, type CheckedPolicy } from '../../input/policies.ts';
import { formatDecision } from '../explain/text.ts';
import type { Input } from '../../input/files.ts';

/** A test, and the policy's decision about each of its requests. */
export interface TestResult {
  test: PolicyTestCase;
  results: readonly ExpectationResult[];
  /** The reasons why it fails; empty when it passes. */
  failures: readonly string[];
}

/** A test file with its results. */
export interface TestFileResult {
  source: Input;
  name: string;
  policy: CheckedPolicy;
  tests: readonly TestResult[];
}

export function formatTestReport(files: readonly TestFileResult[]): string {
  const tests = files.flatMap((file) => file.tests);
  const failed = tests.filter(({ failures }) => failures.length > 0).length;
  const plural = tests.length === 1 ? '' : 's';
  return `${files.map(formatFileResult).join('')}${tests.length} test${plural}, ${failed} failed\n`;
}

function formatFileResult(file: TestFileResult): string {
  const { source, policy } = file;
  const problems = policy.accepted === undefined ? formatProblems(policy.source, policy.problems) : '';
  return `${source.name}: ${policy.title}\n${problems}${file.tests.map((test) => formatTestResult(file, test)).join('')}`;
}

function formatTestResult(file: TestFileResult, ran: TestResult): string {
  const name = printableLine(ran.test.name);
  if (ran.failures.length === 0) return `  ok      ${name}\n`;
  return `  FAILED  ${name}\n${formatFailures(file, ran)
    .map((line) => `          ${line}\n`)
    .join('')}`;
}

/** Returns the request, the expectation, the decision, and the place of the test. */
function formatFailures(
  { source, policy }: TestFileResult,
  { test, results, failures }: TestResult,
): string[] {
  const place = `${source.name}:${test.line}`;
  if (results.length === 0) return failures.map((failure) => `${place}: ${failure}`);
  return results
    .filter((one) => one.failures.length > 0)
    .flatMap((one) => [
      `${place}: ${printableLine(describeRequest(one.request))}`,
      ...one.failures.map(printableLine),
      `→ ${formatDecision(policy, one.explanation)}`,
    ]);
}

/** Rules count from 1; `rule` is null when none matches. */
export function testsToJson(files: readonly TestFileResult[]): object {
  const tests = files.flatMap((file) => file.tests);
  const failed = tests.filter(({ failures }) => failures.length > 0).length;
  return {
    passed: tests.length - failed,
    failed,
    files: files.map(({ source, name, policy, tests: ran }) => ({
      file: source.name,
      name,
      policy: policy.source.name,
      problems: policy.problems,
      tests: ran.map(({ test, results, failures }) => ({
        name: test.name,
        line: test.line,
        ok: failures.length === 0,
        failures,
        expected: test.expect,
        found: results.map(({ request, explanation: { decision, stages } }) => ({
          request,
          level: decision.level,
          rule: decision.rule < 0 ? null : decision.rule + 1,
          ...(decision.rule < 0 ? {} : { place: locateRule(policy, decision.rule) }),
          stages,
        })),
      })),
    })),
  };
}

/** `policy.yaml:12` */
function locateRule(policy: CheckedPolicy, rule: number): string {
  const line = findRuleLine(policy, rule);
  return line === undefined ? policy.source.name : `${policy.source.name}:${line}`;
}

/** Returns JUnit's XML, as CI systems read it: one suite for each file. */
export function formatJunit(files: readonly TestFileResult[]): string {
  const tests = files.flatMap((file) => file.tests);
  const suites = files.map((file) => {
    const { source, name } = file;
    const cases = file.tests.map((ran) => formatJunitCase(file, ran)).join('');
    return `  <testsuite${formatAttributes({ name: name || source.name, file: source.name, ...countResults(file.tests) })}>\n${cases}  </testsuite>\n`;
  });
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites${formatAttributes({ name: 'audit-policy', ...countResults(tests) })}>\n${suites.join('')}</testsuites>\n`;
}

function countResults(tests: readonly TestResult[]): Record<string, string> {
  const failures = tests.filter((test) => test.failures.length > 0).length;
  return { tests: String(tests.length), failures: String(failures), errors: '0', skipped: '0' };
}

function formatJunitCase(file: TestFileResult, ran: TestResult): string {
  const { test, failures } = ran;
  const head = `    <testcase${formatAttributes({ name: test.name, classname: file.name || file.source.name, file: file.source.name, line: String(test.line) })}`;
  const [first] = failures;
  if (first === undefined) return `${head}/>\n`;
  const body = escapeXml(formatFailures(file, ran).join('\n'));
  return `${head}>\n      <failure${formatAttributes({ message: first, type: 'expectation' })}>${body}</failure>\n    </testcase>\n`;
}

function formatAttributes(values: Readonly<Record<string, string>>): string {
  return Object.entries(values)
    .map(([name, value]) => ` ${name}="${escapeXml(printableLine(value))}"`)
    .join('');
}

const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&apos;',
};

/** Escapes a text. Characters that XML does not allow at all (most control characters, U+FFFE, U+FFFF) become U+FFFD. */
function escapeXml(text: string): string {
  return text
    .replace(/[&<>"']/g, (character) => ENTITIES[character] ?? character)
    .replace(/[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, '\ufffd');
}
