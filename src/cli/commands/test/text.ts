import type { ExpectationResult } from '../../../analysis/policy-tests/expectation.ts';
import type { PolicyTestCase } from '../../../analysis/policy-tests/test-file.ts';
import { describeRequest } from '../../../analysis/request-space/describe.ts';
import { formatProblems } from '../../output/problems.ts';
import { printableLine } from '../../output/terminal.ts';
import { findRuleLine, type CheckedPolicy } from '../../input/policies.ts';
import { formatDecision } from '../explain/text.ts';
import type { Input } from '../../input/files.ts';

export interface TestResult {
  test: PolicyTestCase;
  results: readonly ExpectationResult[];
  /** Failure messages. Empty if the test passed. */
  failures: readonly string[];
  warnings: readonly string[];
}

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
  const problems =
    policy.accepted === undefined ? formatProblems(policy.source, policy.problems, policy) : '';
  return `${source.name}: ${policy.title}\n${problems}${file.tests.map((test) => formatTestResult(file, test)).join('')}`;
}

function formatTestResult(file: TestFileResult, result: TestResult): string {
  const name = printableLine(result.test.name);
  const details = [...formatFailures(file, result), ...formatWarnings(file, result)].map(
    (line) => `          ${line}\n`,
  );
  return `  ${result.failures.length === 0 ? 'ok    ' : 'FAILED'}  ${name}\n${details.join('')}`;
}

function formatWarnings({ source }: TestFileResult, { test, warnings }: TestResult): string[] {
  return warnings.map((warning) => `${source.name}:${test.line}: warning: ${printableLine(warning)}`);
}

/** Describes each failure with the test's location, the request, the expectation and the actual decision. */
function formatFailures(
  { source, policy }: TestFileResult,
  { test, results, failures }: TestResult,
): string[] {
  const place = `${source.name}:${test.line}`;
  if (results.length === 0) return failures.map((failure) => `${place}: ${failure}`);
  return results
    .filter((check) => check.failures.length > 0)
    .flatMap((check) => [
      `${place}: ${printableLine(describeRequest(check.request))}`,
      ...check.failures.map(printableLine),
      `→ ${formatDecision(policy, check.explanation)}`,
    ]);
}

/** In the JSON output, rules are numbered from 1, and `rule` is null if no rule matches. */
export function testsToJson(files: readonly TestFileResult[]): object {
  const tests = files.flatMap((file) => file.tests);
  const failed = tests.filter(({ failures }) => failures.length > 0).length;
  return {
    passed: tests.length - failed,
    failed,
    files: files.map(({ source, name, policy, tests }) => ({
      file: source.name,
      name,
      policy: policy.source.name,
      problems: policy.problems,
      tests: tests.map(({ test, results, failures, warnings }) => ({
        name: test.name,
        line: test.line,
        ok: failures.length === 0,
        failures,
        ...(warnings.length > 0 && { warnings }),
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

/** Returns the location of a rule, such as `policy.yaml:12`. */
function locateRule(policy: CheckedPolicy, rule: number): string {
  const line = findRuleLine(policy, rule);
  return line === undefined ? policy.source.name : `${policy.source.name}:${line}`;
}

/** Formats the results as JUnit XML, with one test suite per file. */
export function formatJunit(files: readonly TestFileResult[]): string {
  const tests = files.flatMap((file) => file.tests);
  const suites = files.map((file) => {
    const { source, name } = file;
    const cases = file.tests.map((result) => formatJunitCase(file, result)).join('');
    return `  <testsuite${formatAttributes({ name: name || source.name, file: source.name, ...countResults(file.tests) })}>\n${cases}  </testsuite>\n`;
  });
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites${formatAttributes({ name: 'audit-policy', ...countResults(tests) })}>\n${suites.join('')}</testsuites>\n`;
}

function countResults(tests: readonly TestResult[]): Record<string, string> {
  const failures = tests.filter((test) => test.failures.length > 0).length;
  return { tests: String(tests.length), failures: String(failures), errors: '0', skipped: '0' };
}

function formatJunitCase(file: TestFileResult, result: TestResult): string {
  const { test, failures } = result;
  const head = `    <testcase${formatAttributes({ name: test.name, classname: file.name || file.source.name, file: file.source.name, line: String(test.line) })}`;
  const [first] = failures;
  const warnings = escapeXml(formatWarnings(file, result).join('\n'));
  const end = `${warnings && `      <system-err>${warnings}</system-err>\n`}    </testcase>\n`;
  if (first === undefined) return warnings === '' ? `${head}/>\n` : `${head}>\n${end}`;
  const body = escapeXml(formatFailures(file, result).join('\n'));
  return `${head}>\n      <failure${formatAttributes({ message: first, type: 'expectation' })}>${body}</failure>\n${end}`;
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

/** Escapes text for XML. Characters that XML forbids (most control characters, U+FFFE and U+FFFF) are replaced with U+FFFD. */
function escapeXml(text: string): string {
  return text
    .replace(/[&<>"']/g, (character) => ENTITIES[character] ?? character)
    .replace(/[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, '\ufffd');
}
