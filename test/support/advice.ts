import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import * as fc from 'fast-check';
import { diffRequests } from '../../src/analysis/diff/changes.ts';
import { editText } from '../../src/analysis/edit/edit-text.ts';
import { analyzePolicy } from '../../src/analysis/lint/decisions.ts';
import { type Finding, lintPolicy, type LintOptions } from '../../src/analysis/lint/lint.ts';
import { SECURITY_RELEVANT } from '../../src/analysis/lint/security-relevant.ts';
import { toMatchable } from '../../src/analysis/lint/matchable.ts';
import { LINT_RULES } from '../../src/analysis/lint/registry.ts';
import type { Profile } from '../../src/analysis/lint/rule.ts';
import { readMinimumFile } from '../../src/analysis/minimum/config-map.ts';
import { describeRequest } from '../../src/analysis/request-space/describe.ts';
import type { RequestPattern } from '../../src/analysis/request-space/request-condition.ts';
import type { Witness } from '../../src/analysis/request-space/space.ts';
import { checkInput } from '../../src/cli/input/policies.ts';
import { withChanges } from '../../src/policy/change.ts';
import { readPolicyFile, readPolicySpec } from '../../src/policy/content.ts';
import { compileRule, evaluate } from '../../src/policy/evaluate.ts';
import { READS, RESOURCE_VERBS, WRITES } from '../../src/policy/kubernetes-api.ts';
import { NEWEST_TESTED } from '../../src/policy/kubernetes-version.ts';
import { type AuditPolicy, LEVELS, type PolicyRule } from '../../src/policy/types.ts';
import { listCorpusFiles } from '../corpus/lint/golden.ts';
import { toExampleFile, toExampleOptions } from '../unit/analysis/lint/example.ts';
import { checkAutomaticFixes } from './fix-oracle.ts';

/** A policy for which the tests apply each lint fix and compare the results before and after. */
export interface Sample {
  name: string;
  policy: AuditPolicy;
  options: LintOptions;
}

const LABELLED = join(import.meta.dirname, '../corpus/lint/labelled');

/** Returns the paths of all policies in the corpus. */
export function corpusFiles(): string[] {
  return [...listCorpusFiles(), ...readdirSync(LABELLED).map((name) => join(LABELLED, name))];
}

/** The bad examples of the lint rules and the valid policies of the corpus, each under its own profile. */
export function loadSamples(): Sample[] {
  const toSamples = (name: string, text: string, options: LintOptions): Sample[] =>
    checkInput({ name, text, isNamed: true }, { version: NEWEST_TESTED, isChosen: false }).flatMap(
      ({ accepted }) => (accepted ? [{ name, policy: accepted.policy, options }] : []),
    );
  return [
    // The example for AP042 is two hundred copies of one rule.
    ...LINT_RULES.filter(({ id }) => id !== 'AP042').flatMap((rule) =>
      toSamples(rule.id, toExampleFile(rule.docs.bad), toExampleOptions(rule)),
    ),
    ...corpusFiles().flatMap((file) => {
      const text = readFileSync(file, 'utf8');
      const [, profile = 'baseline'] = /^# profile: (\S+)$/m.exec(text) ?? [];
      return toSamples(basename(file), text, { profiles: [profile as Profile] });
    }),
  ];
}

const some = (...lists: string[][]) => fc.constantFrom(undefined, undefined, ...lists);
const ENTRIES = [
  { resources: ['secrets'] },
  { resources: ['secrets', 'configmaps'] },
  { resources: ['pods'] },
  { resources: ['pods', 'nodes'] },
  { resources: ['pods/exec', 'pods/attach'] },
  { resources: ['secret', 'deployments'] },
  { resources: ['configmaps'], resourceNames: ['app'] },
  { group: '' },
  { group: 'apps', resources: ['deployments'] },
  { group: 'rbac.authorization.k8s.io' },
];
const rule = fc
  .record({
    level: fc.constantFrom('None', ...LEVELS),
    who: fc.constantFrom<Partial<PolicyRule>>(
      ...Array<object>(6).fill({}),
      { users: ['jane'] },
      { users: ['system:nodes'] },
      { users: ['system:anonymous'] },
      { userGroups: ['system:authenticated'] },
      { userGroups: ['system:serviceaccounts', 'system:unauthenticated'] },
    ),
    verbs: some(READS, WRITES, ['create'], ['create', 'update', 'delete'], ['get', 'POST'], ['*']),
    namespaces: fc.constantFrom(undefined, undefined, undefined, ['shop']),
    resources: fc.option(fc.subarray(ENTRIES, { minLength: 1, maxLength: 2 }), { nil: undefined, freq: 2 }),
  })
  .map(({ who, ...fields }) => JSON.parse(JSON.stringify({ ...fields, ...who })) as PolicyRule);

/** Generates policies with realistic rules and typical mistakes. */
export const generatedSample: fc.Arbitrary<Sample> = fc
  .record({
    omitStages: some(['RequestReceived'], ['RequestReceived'], ['ResponseStarted']),
    rules: fc.array(rule, { minLength: 1, maxLength: 4 }),
    last: fc.constantFrom([], [{ level: 'None' }], [{ level: 'Metadata' }], [{ level: 'Metadata' }]),
    profile: fc.constantFrom<Profile>('baseline', 'baseline', 'cis', 'allow-list'),
  })
  .map(({ omitStages, rules, last, profile }) => ({
    name: 'a generated policy',
    policy: { ...(omitStages && { omitStages }), rules: [...rules, ...last] },
    options: { profiles: [profile] },
  }));

const STREAMS = { resources: [{ resources: ['pods/exec', 'pods/attach', 'pods/portforward'] }] };
const STRANGERS = [null, 'system:anonymous'];
const RBAC = { resources: [{ group: 'rbac.authorization.k8s.io' }] };
const CREDENTIALS = {
  resources: [
    { resources: ['secrets', 'configmaps', 'serviceaccounts/token'] },
    { group: 'authentication.k8s.io' },
    { group: 'oauth.openshift.io' },
  ],
};

/**
 * For each lint rule, the requests that its findings concern, given their policy rule. They are deliberately restated here rather than
 * taken from the fix. Findings of other lint rules concern the policy rules that their fix rewrites.
 */
const ABOUT: Record<string, (own: RequestPattern) => RequestPattern[]> = {
  AP021: (own) => [{ ...own, ...CREDENTIALS }],
  AP025: (own) => [{ ...own, ...STREAMS, verbs: [] }],
  AP027: (own) => [{ ...own, verbs: WRITES, ...RBAC }],
  AP034: (own) => [
    { ...own, verbs: READS },
    { ...own, nonResourceURLs: ['*'] },
  ],
  AP039: (own) => [
    { ...own, resources: [{ group: '*', resources: ['*/scale', '*/resize', '*/ephemeralcontainers'] }] },
  ],
  AP046: () => [],
  AP047: (own) => [own],
  AP050: (own) =>
    [RBAC, ...SECURITY_RELEVANT.flatMap(({ parts }) => Object.values(parts))].map(({ resources = [] }) => ({
      ...own,
      verbs: [],
      resources,
    })),
  AP051: (own) => [{ ...own, verbs: ['patch'] }],
  AP055: (own) => [{ ...own, verbs: ['deletecollection'] }],
};
/** These findings concern the stages or fields of all events, so their fixes change no level. */
const OF_EVERY_EVENT = ['AP014', 'AP031', 'AP032', 'AP033', 'AP044'];
/** These findings report that something is not recorded, so their fixes must not lose any event. */
const OF_GAPS = ['AP025', 'AP027', 'AP039', 'AP046', 'AP050', 'AP051', 'AP055', 'AP056'];
/** These fixes make a dead rule or policy take effect. Lint does not report on a rule's behaviour until the rule matches something. */
const REVIVING = /^AP(?:00\d|01[0145]|03[178]|05[23])$/;

/** Returns the faults in lint's advice for a policy, and how many fixes were applied. */
export function checkAdvice({ policy, options }: Sample): { followed: number; faults: string[] } {
  const findings = lint(policy, options);
  const faults = findings.flatMap((finding) =>
    checkFinding(finding, policy, findings, options).map(
      (fault) => `${finding.id} ${finding.path} (${finding.hint}): ${fault}`,
    ),
  );
  return {
    followed: findings.filter(({ fix }) => fix).length,
    faults: [...faults, ...findCycle(policy, options)],
  };
}

const MINIMUM = readMinimumFile(`apiVersion: audit.k8s.io/v1
kind: Policy
rules:
- {level: Metadata, resources: [{resources: [secrets]}]}
- {level: Request, verbs: [create, patch], resources: [{group: rbac.authorization.k8s.io}]}
`);

/** Checks `--fix` for a policy, and for one variant of it: with a typo that makes it invalid, or with a minimum. */
export function verifyAutomaticFixes({ policy, options }: Sample): { fixes: number; faults: string[] } {
  const text = JSON.stringify({ apiVersion: 'audit.k8s.io/v1', kind: 'Policy', ...policy }, null, 1);
  const variants: [string, LintOptions][] = [
    [text.replace(/"(user|verb|namespace)s"/, '"$1"'), options],
    [text.replace('"Metadata"', '"Metdata"'), options],
    [text, { ...options, minimums: MINIMUM.minimums }],
  ];
  const results = [[text, options] as const, variants[text.length % variants.length]!].map(([one, its]) =>
    checkAutomaticFixes(one, its),
  );
  return {
    fixes: results.reduce((sum, { fixes }) => sum + fixes, 0),
    faults: results.flatMap(({ faults }) => faults),
  };
}

/** Counts the rules that no real request reaches. */
function countIdleRules(policy: AuditPolicy): number {
  const { rules, space } = analyzePolicy(policy);
  return rules.filter((_, index) => space.findRequest(index, {}) === undefined).length;
}

/** @param findings all findings for the policy */
export function checkFinding(
  finding: Finding,
  policy: AuditPolicy,
  findings: Finding[],
  options: LintOptions,
): string[] {
  const { id, fix, witness, ruleIndex } = finding;
  // AP046 is reported on the rule that the author intended for the example request.
  const isOwn = witness === undefined || id === 'AP046' || witness.rule === (ruleIndex ?? witness.rule);
  if (fix === undefined) return isOwn ? [] : ['its rule does not decide the example'];
  const after = withChanges(policy, fix.changes);
  // The only rule of a policy may match nothing, and `--fix` keeps it.
  if (after.rules?.length === 0) return [];
  const now = lint(after, { ...options, skipFixTrials: true });
  const describeDecision = (one: AuditPolicy, { request }: Witness) => {
    const { level, omitStages } = evaluate(one, request);
    return JSON.stringify([level, omitStages]);
  };
  const isUnchanged = (example: Witness) =>
    describeDecision(policy, example) === describeDecision(after, example);
  const isRevealed = (one: Finding): boolean => {
    // A finding about all events needs some events, which a coverage gap may have prevented until now.
    if (OF_EVERY_EVENT.includes(one.id)) return OF_GAPS.includes(id);
    if (one.witness && OF_GAPS.includes(one.id))
      return isUnchanged(one.witness) || evaluate(policy, one.witness.request).level === 'None';
    // Removing a leak must not lower the level of other requests, so a rule may be left with requests that never had a body.
    if (one.id === 'AP047') return id === 'AP021';
    // The rule was reached only by requests that no client sends, such as a patch of pods/exec.
    if (one.id === 'AP011')
      return countIdleRules(policy) > 0 && countIdleRules(after) <= countIdleRules(policy);
    // Allow for mistakes in a rule that was unreachable before.
    const own = JSON.stringify(after.rules?.[one.ruleIndex ?? -1]);
    return REVIVING.test(one.id) && policy.rules!.some((old) => JSON.stringify(old) === own);
  };
  const added = now
    .filter((one) => !findings.some((old) => old.id === one.id))
    .filter((one) => (REVIVING.test(id) ? one.id === 'AP021' || one.id < 'AP008' : !isRevealed(one)));
  // Two rules may drop the same request, and each gets its own finding.
  const isLeft = witness && isUnchanged(witness) && !findings.some((one) => one.id === id && one !== finding);
  return [
    ...added.map((one) => `leads to ${one.id}: ${one.message}`),
    ...(fix.changes.some(
      (one) => one.kind === 'insert' && one.at.length === 2 && one.at[0] === 'rules' && !one.comment,
    )
      ? ['inserts a rule without a comment']
      : []),
    ...(isLeft ? ['its example is recorded as before'] : []),
    ...(measurePolicySize(after) > measurePolicySize(policy) && REVIVING.test(id)
      ? ['repeats a word, or lists all verbs']
      : []),
    ...findStrayChanges(finding, policy, after),
    ...checkTextFix(policy, finding, after),
  ];
}

/** Counts the lists that contain a duplicate or every verb. */
function measurePolicySize({ rules = [] }: AuditPolicy): number {
  return rules
    .flatMap(({ users, userGroups, verbs, resources = [] }) => [
      users,
      userGroups,
      verbs,
      ...resources.map((entry) => entry.resources),
    ])
    .filter(
      (list = []) => new Set(list).size < list.length || RESOURCE_VERBS.every((verb) => list.includes(verb)),
    ).length;
}

function findStrayChanges(
  { id, ruleIndex, message, hint }: Finding,
  before: AuditPolicy,
  after: AuditPolicy,
): string[] {
  const rewritten = (from: AuditPolicy, to: AuditPolicy) =>
    (from.rules ?? []).filter(
      (one) => !to.rules?.some((other) => JSON.stringify(other) === JSON.stringify(one)),
    );
  const edited = [...rewritten(before, after), ...rewritten(after, before)];
  const own = before.rules?.[ruleIndex ?? -1] ?? {};
  // The message lists the dead rules for AP011, and the rule that causes "every authenticated user".
  const named = [...message.matchAll(/rule (\d+)/g)].flatMap(([, n]) => before.rules?.[Number(n) - 1] ?? []);
  const isWholeRule = id === 'AP011' || (id === 'AP050' && message.startsWith('every authenticated user'));
  const isOfAccounts = id === 'AP015' && message.startsWith('a ServiceAccount must be written');
  const subjects = isOfAccounts
    ? [{ ...own, users: [] }]
    : isWholeRule
      ? [own, ...named, ...edited]
      : (ABOUT[id]?.(own) ?? [
          ...edited,
          ...(ruleIndex === undefined ? [] : (after.rules?.slice(ruleIndex, ruleIndex + 1) ?? [])),
        ]);
  const about = [...subjects, ...(hint.includes('but first') ? [CREDENTIALS] : [])];
  const without = (policy: AuditPolicy, patterns: RequestPattern[]): AuditPolicy => ({
    ...policy,
    rules: [...patterns.map((pattern) => ({ ...pattern, level: 'None' })), ...(policy.rules ?? [])],
  });
  const isOfStrangers = /failed logins|anonymous/.test(message);
  const stray = findChanges(without(before, about), without(after, about)).filter(
    ({ request, before: old, after: now }) =>
      !(isOfStrangers && STRANGERS.includes(request.user)) &&
      !(OF_EVERY_EVENT.includes(id) && old.ruleLevel === now.ruleLevel),
  );
  const isCredential = compileRule({ level: '', ...CREDENTIALS });
  const lost = OF_GAPS.includes(id) && !isWholeRule ? findChanges(before, after) : [];
  return [
    ...stray.map(({ request }) => `also changes ${describeRequest(request)}`),
    ...lost
      .filter(
        ({ kind, request }) =>
          kind === 'lost' || (['less', 'mixed'].includes(kind) && !isCredential(request)),
      )
      .map(({ request }) => `records less of ${describeRequest(request)}`),
  ];
}

/** Ignores requests that do not exist in the API. Unauthenticated requests are rejected, so their bodies are no loss. */
function findChanges(before: AuditPolicy, after: AuditPolicy) {
  const possible = (policy: AuditPolicy) => ({
    ...policy,
    rules: (policy.rules ?? []).flatMap((one) => toMatchable(one) ?? []),
  });
  return diffRequests(possible(before), possible(after)).changes.filter(
    ({ request, kind }) =>
      (kind !== 'less' || !STRANGERS.includes(request.user)) &&
      !(request.verb === 'deletecollection' && request.name !== ''),
  );
}

/** Checks that the fix can also be applied to the policy's source text. */
function checkTextFix(before: AuditPolicy, { fix }: Finding, after: AuditPolicy): string[] {
  const text = JSON.stringify({ apiVersion: 'audit.k8s.io/v1', kind: 'Policy', ...before }, null, 2);
  const written = editText(text, readPolicyFile(text), fix?.changes ?? []);
  const expected = readPolicySpec({ policy: after }).accepted?.hash;
  return written !== undefined && readPolicyFile(written).accepted?.hash === expected
    ? []
    : ['cannot be written'];
}

const MAX_STEPS = 60;

/** Repeatedly applying the first fix must converge. Reports a cycle if it does not. */
function findCycle(start: AuditPolicy, options: LintOptions): string[] {
  const steps: string[] = [];
  for (let policy = start; steps.length < MAX_STEPS;) {
    const finding = lint(policy, { ...options, skipFixTrials: true }).find(({ fix }) => fix);
    if (finding?.fix === undefined) return [];
    steps.push(finding.id);
    policy = withChanges(policy, finding.fix.changes);
  }
  return [`the advice goes in circles: ${steps.slice(-6).join(', ')}`];
}

function lint(policy: AuditPolicy, options: LintOptions): Finding[] {
  // Problems get fixes only if they have a source position.
  return lintPolicy(
    readPolicySpec({ policy }, () => ({ line: 1, column: 1 })),
    options,
  ).findings;
}
