import { withChanges } from '../../policy/change.ts';
import { locateRules, type PolicyContent } from '../../policy/content.ts';
import { formatRule } from '../../text/format.ts';
import { formatPath } from '../../policy/decode/path.ts';
import { OLDEST_TESTED, type KubernetesVersion } from '../../policy/kubernetes-version.ts';
import type { Position } from '../../policy/problem.ts';
import type { Minimum } from '../minimum/minimum.ts';
import type { WorkLimits } from '../request-space/solver.ts';
import type { Witness } from '../request-space/space.ts';
import type { GroupResources } from '../../policy/types.ts';
import { checkNames } from '../../policy/validate.ts';
import {
  type Exemption,
  type RawFinding,
  type LintContext,
  type LintRule,
  type Profile,
  SEVERITIES,
  type Severity,
  WHOLE_CLUSTER_PROFILES,
} from './rule.ts';
import { analyzePolicy } from './decisions.ts';
import { type Fix, MAX_RULES_TO_TEST } from './fix.ts';
import { isRelevant, withLossWarning, withoutDeadRules, withoutLeaks } from './gate.ts';
import { findRule, LINT_RULES } from './registry.ts';
import { findSideEffect } from './safety.ts';

export interface Finding {
  id: string;
  severity: Severity;
  /** The zero-based index of the policy rule. */
  ruleIndex?: number;
  /** The field path in Kubernetes notation, such as `rules[3].level`. */
  path: string;
  message: string;
  /** Whether the message starts with the field name, as in "apiVersion is missing". */
  isFieldNamed?: boolean;
  hint: string;
  /** Extra hint text that mentions presets or command-line flags. It is shown only by the CLI. */
  commandHint?: string;
  /** The requirements of a minimum that the policy rule misses, if there are several. */
  requirements?: readonly string[];
  /** An example request that demonstrates the finding. */
  witness?: Witness;
  fix?: Fix;
  /** Whether a validation error suggests another value. That is not always certain enough for a fix. */
  hasSuggestion?: true;
  exemption?: Exemption;
  /** Returns the finding with its tested fix. Set only by `defersFixTrials`. */
  runTrial?: () => Finding;
  /** The position in the source file, set only if the policy was parsed from text. */
  position?: Position;
  /** The lines on which a comment can suppress the finding. Empty for validation errors. */
  ignoreLines: readonly number[];
  /** Whether the policy's annotation accepts the gap that the finding describes. */
  isAccepted?: true;
}

export interface LintResult {
  /** The findings, sorted by severity and then by position. */
  findings: Finding[];
  /** The lint rules that hit the work limit and may have missed a finding. */
  undecided: string[];
  /** The lint rules that ran to completion. For an invalid policy, this is only the rule that checks suppression comments. */
  checked: ReadonlySet<string>;
}

export interface LintOptions {
  /** The profiles to check the policy against. Defaults to `baseline`. */
  profiles?: readonly Profile[];
  /** The oldest Kubernetes version that the policy must work with. Defaults to the oldest tested version. */
  version?: KubernetesVersion;
  /** Additional resources that contain credentials. */
  credentials?: readonly GroupResources[];
  /** The minimum logging requirements that the platform imposes on every policy. */
  minimums?: readonly Minimum[];
  /** If true, only validation problems are reported. Used for minimum policies, which are never deployed to a cluster. */
  validateOnly?: boolean;
  /** The work limits for the request search. */
  space?: WorkLimits;
  /** If true, fixes are not checked for side effects. This saves time for callers that do not show hints. */
  skipFixTrials?: boolean;
  /** If true, only the fixes of mandatory lint rules are tested, since `--fix` ignores all others when a minimum policy is given. */
  triesOnlyMandatory?: boolean;
  /** If true, a fix is tested only when the caller calls `runTrial`. */
  defersFixTrials?: boolean;
  /** Remembers the tested fixes, for a caller that lints one policy again with the same profiles, version, credentials and minimums. */
  trials?: Map<string, RawFinding>;
  /** If set, only the lint rules with these ids run. */
  onlyIds?: ReadonlySet<string>;
  /** Applies the annotation that accepts gaps. The browser page reads no annotations, and so need not bundle that search. */
  markAccepted?: (findings: Finding[], content: PolicyContent, options: LintOptions) => Finding[];
}

/** The maximum number of fixes to test. Users are unlikely to act on more hints than this in one pass. */
const MAX_FIXES_TO_TEST = 20;

/**
 * Lints a policy in bounded time and never throws. Only validation findings are reported for an invalid policy, because it may have been
 * parsed incorrectly. The exceptions are an outdated apiVersion, which does not change the meaning of the rules, and leaks in a file that
 * kube-apiserver would run despite its errors.
 */
export function lintPolicy(content: PolicyContent, options: LintOptions = {}): LintResult {
  const profiles = new Set<Profile>(options.profiles ?? ['baseline']);
  const rules = LINT_RULES.filter(
    (rule) =>
      options.onlyIds?.has(rule.id) !== false && rule.profiles.some((profile) => profiles.has(profile)),
  );
  const undecided = new Set<string>();
  let current = '';
  const context = createContext(content, profiles, options, () => undecided.add(current));
  const errors = content.problems.filter(({ severity }) => severity === 'error');
  const isOld = content.running !== undefined && errors.every(({ code }) => code === 'WrongApiVersion');
  const isInvalid = (errors.length > 0 && !isOld) || options.validateOnly === true;
  const shouldReport = (rule: LintRule, raw: RawFinding): boolean =>
    raw.problem !== undefined ||
    rule.checksInvalidPolicy === true ||
    (!isInvalid && isRelevant(context, rule, raw));
  // Mandatory lint rules have a separate budget for testing fixes, so that other findings cannot use it up.
  let triesForMinimum = isInvalid || options.skipFixTrials === true ? 0 : MAX_FIXES_TO_TEST;
  let triesLeft = options.triesOnlyMandatory ? 0 : triesForMinimum;
  const withAdvice = (rule: LintRule, raw: RawFinding, extra?: Partial<Finding>): Finding => {
    const { problem: { changes } = {} } = raw;
    const advised: RawFinding = {
      ...raw,
      hint: raw.hint || extractHint(rule.docs.fix),
      ...(changes && { fix: { changes } }),
    };
    const isTried = advised.fix !== undefined && (rule.isMandatory ? triesForMinimum-- : triesLeft--) > 0;
    const complete = (result: RawFinding) => ({ ...toFinding(rule, result, content), ...extra });
    if (!isTried || context.rules.length > MAX_RULES_TO_TEST) return complete(advised);
    const runTrial = () => complete(testFix(context, content, rule, advised, options));
    return options.defersFixTrials ? { ...complete(advised), runTrial } : runTrial();
  };
  // Validation gives a better message for an invalid name than a lint rule can. However, the lint rules report names with upper-case
  // letters, unless the caller's validation has already reported them.
  const reportsCapitals = content.problems.some(({ code }) => code === 'CapitalLetter');
  const impossible = new Set(
    checkNames(context.policy)
      .filter(({ code }) => code !== 'CapitalLetter' || !reportsCapitals)
      .map(({ path }) => path),
  );
  const hasImpossibleName = ({ at, alsoAt = [], problem }: RawFinding) =>
    problem === undefined && [at, ...alsoAt].every((place) => impossible.has(formatPath('', place)));
  const findings = rules.flatMap((rule) => {
    current = rule.id;
    if (isInvalid && !options.validateOnly && rule.checksRunningPolicy && content.running)
      return rule
        .check({ ...context, ...analyzePolicy(content.running, options.space) })
        .map((raw) => toFinding(rule, raw, content));
    const exemption = rule.fixExemption && { exemption: rule.fixExemption(context) };
    return rule
      .check(context)
      .filter((raw) => shouldReport(rule, raw))
      .filter((raw) => rule.checksImpossibleNames === true || !hasImpossibleName(raw))
      .map((raw) => withAdvice(rule, raw, exemption));
  });
  const checked = isInvalid
    ? LINT_RULES.filter((rule) => rule.checksComments)
    : rules.filter(({ id }) => !undecided.has(id));
  return {
    findings: (options.markAccepted?.(findings, content, options) ?? findings).sort(compareFindings),
    undecided: [...undecided],
    checked: new Set(checked.map(({ id }) => id)),
  };
}

function testFix(
  context: LintContext,
  content: PolicyContent,
  rule: LintRule,
  raw: RawFinding,
  { trials }: LintOptions,
): RawFinding {
  const test = () => {
    const safe = withoutLeaks(context, rule, raw);
    // Fixing a violation of the minimum policy only inserts rules, so no requests can be dropped.
    return rule.isMandatory ? safe : withoutDeadRules(context, withLossWarning(context, safe));
  };
  if (trials === undefined || content.accepted === undefined) return test();
  // A hint can mention the line of any rule.
  const key = JSON.stringify([content.accepted.sha256, locateRules(content), rule.id, raw]);
  const tested = trials.get(key) ?? test();
  trials.set(key, tested);
  return tested;
}

function createContext(
  content: PolicyContent,
  profiles: ReadonlySet<Profile>,
  { version: requested, credentials = [], minimums = [], space }: LintOptions,
  undecided: () => void,
): LintContext {
  const policy = content.accepted?.policy ?? content.draft ?? content.running ?? {};
  return {
    ...analyzePolicy(policy, space),
    problems: content.problems,
    profiles,
    isAllowList: !WHOLE_CLUSTER_PROFILES.some((profile) => profiles.has(profile)),
    version: requested ?? OLDEST_TESTED,
    hasExplicitVersion: requested !== undefined,
    credentials,
    minimums,
    renderedBytes: Buffer.byteLength(content.accepted?.yaml ?? ''),
    formatRule: (rule) => formatRule(rule, findRuleLine(content, rule)),
    undecided,
  };
}

function findRuleLine({ locate }: PolicyContent, rule: number): number | undefined {
  return rule < 0 ? undefined : locate?.(['rules', rule], 'value')?.line;
}

function toFinding(rule: LintRule, raw: RawFinding, content: PolicyContent): Finding {
  const {
    at,
    part = choosePart(at),
    alsoAt = [],
    message,
    hint,
    commandHint,
    severity = rule.severity,
    witness,
    fix,
    problem,
  } = raw;
  const { locate } = content;
  const position = problem ? problem.position : locate?.([...at], part);
  const path = problem?.path ?? formatPath('', at);
  const ruleIndex = parseRuleIndex(path);
  const findLines = (places: readonly RawFinding['at'][]): number[] =>
    places
      .flatMap((place) =>
        place.length === 2 && place[0] === 'rules' ? [place, [...place, 'level']] : [place],
      )
      .flatMap((place) => locate?.([...place], choosePart(place))?.line ?? []);
  const owner = ruleIndex === undefined ? [] : [['rules', ruleIndex]];
  const lines = [...(position ? [position.line] : []), ...findLines([...owner, ...alsoAt])];
  const line = witness && findRuleLine(content, witness.rule);
  return {
    id: rule.id,
    severity,
    ...(ruleIndex === undefined ? {} : { ruleIndex }),
    path,
    message,
    ...(raw.requirements && { requirements: raw.requirements }),
    ...(raw.isFieldNamed && { isFieldNamed: true }),
    hint,
    ...(commandHint === undefined ? {} : { commandHint }),
    ...(witness === undefined ? {} : { witness: { ...witness, ...(line !== undefined && { line }) } }),
    ...(problem?.suggestion !== undefined && { hasSuggestion: true }),
    ...(fix === undefined ? {} : { fix }),
    ...(position === undefined ? {} : { position }),
    ignoreLines: problem?.severity === 'error' || rule.isMandatory ? [] : [...new Set(lines)],
  };
}

function choosePart(at: RawFinding['at']): 'key' | 'value' {
  return at.length === 1 ? 'key' : 'value';
}

/** Builds a terminal hint from the first sentence of a lint rule's Markdown documentation. */
function extractHint(markdown: string): string {
  const [sentence = ''] = markdown.split(/[.;](?: |$)/);
  return `${sentence.charAt(0).toLowerCase()}${sentence.slice(1)}`.replaceAll('`', '');
}

function parseRuleIndex(path: string): number | undefined {
  const [, index] = /(?:^|\.)rules\[(\d{1,9})\]/.exec(path) ?? [];
  return index === undefined ? undefined : Number(index);
}

const NO_POSITION: Position = { line: 0, column: 0 };

/** Orders findings by severity, then by position. */
export function compareFindings(a: Finding, b: Finding): number {
  const weight = SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity);
  if (weight !== 0) return weight;
  const [first, other] = [a.position ?? NO_POSITION, b.position ?? NO_POSITION];
  const place = first.line - other.line || first.column - other.column;
  return place || (a.ruleIndex ?? -1) - (b.ruleIndex ?? -1) || (a.id < b.id ? -1 : Number(a.id > b.id));
}

/** Selects the findings that `--fix` handles: validation errors if the policy is invalid, or mandatory findings if a minimum is given. */
export function selectFixable(
  findings: readonly Finding[],
  { accepted }: PolicyContent,
  { minimums = [] }: LintOptions,
): Finding[] {
  return findings.filter(
    ({ id, fix, ignoreLines }) =>
      fix !== undefined &&
      fix.changes.length > 0 &&
      !fix.isOptional &&
      (accepted === undefined
        ? ignoreLines.length === 0 && !findRule({ id })?.isMandatory
        : minimums.length === 0 || findRule({ id })?.isMandatory),
  );
}

/** Returns the side effect, if any, of applying a fix to a valid policy. `fixText` checks the fixes for an invalid policy together. */
export function findFixSideEffect(
  { fix, exemption }: Finding,
  { accepted }: PolicyContent,
): string | undefined {
  const policy = accepted?.policy;
  return policy && fix && findSideEffect(policy, withChanges(policy, fix.changes), exemption);
}
