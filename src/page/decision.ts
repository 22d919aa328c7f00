import { explain, type Explanation } from '../analysis/explain.ts';
import { answerQuestions } from '../analysis/lint/questions.ts';
import { toEventRequest } from '../analysis/request-parsing/audit-event.ts';
import { listManifestFiles, predictRequests } from '../analysis/request-parsing/kubectl.ts';
import { formatNote, UnclearRequest, toRequestUser } from '../analysis/request-parsing/request-spec.ts';
import { findAccount, withImpliedGroups } from '../analysis/request-space/accounts.ts';
import { describeRequest } from '../analysis/request-space/describe.ts';
import type { PolicyContent } from '../policy/content.ts';
import type { RequestAttributes } from '../policy/evaluate.ts';
import { html, type Html } from '../logs/report/html.ts';
import { renderOmitted, renderHtmlTable } from '../logs/report/parts.ts';
import { renderQuestions } from '../logs/report/questions.ts';
import { quoteShellWord } from '../text/escape.ts';
import { findFirstEvent, isEvent, splitCommand } from './asked-request.ts';
import { renderLineLink, asSentence } from './findings.ts';
import type { AuditPolicy } from '../policy/types.ts';

export interface RequestForm {
  /** A kubectl command, or an audit event in any supported log format. */
  request: string;
  user: string;
  /** Group names separated by commas or spaces. */
  groups: string;
}

export interface DecisionView {
  decision: string;
  /** A short summary of the decision for screen readers. */
  verdict: string;
  /** The arguments of the equivalent CLI command. */
  command: string;
  /** The index of the rule that applies to the first request, or -1 if no rule matches. */
  rule: number;
}

interface SentRequest {
  request: RequestAttributes;
  /** The condition under which kubectl sends this request, such as `older kubectl`. */
  when?: string | undefined;
}

const METADATA_DESCRIPTION = 'who did what and when, without bodies';
const LEVEL_DESCRIPTIONS: Readonly<Record<string, string>> = {
  Request: 'who did what and when, and the request body',
  RequestResponse: 'who did what and when, and the request and response bodies',
};

const HINTS = {
  user: 'Enter that user above',
  apiGroup: 'Append its API group, as in widgets.example.com',
};

/** Explains which rule applies to a request and why the earlier rules do not match. */
export function renderDecisionView(content: PolicyContent, form: RequestForm): DecisionView {
  const toNotice = (text: string): DecisionView => ({
    decision: html`<p>${text}</p>`.toString(),
    verdict: '',
    command: 'lint policy.yaml',
    rule: -1,
  });
  const policy = content.accepted?.policy ?? content.running;
  if (policy === undefined) return toNotice('Your policy has errors. Fix them to see which rule decides.');
  try {
    const { requests, notes, args } = parseRequestForm(form, policy);
    const explained = requests.map((sent) => ({ ...sent, explanation: explain(policy, sent.request) }));
    const answers = explained.map((sent) => renderExplanation(sent, (rule) => renderRuleLink(content, rule)));
    return {
      decision:
        html`${!content.accepted && html`<p class="note">This is how kube-apiserver would run the policy despite its errors.</p>`}
        ${answers} ${notes.map((note) => html`<p class="note">${asSentence(note)}</p>`)}`.toString(),
      verdict: explained.map(({ explanation }) => formatVerdict(explanation)).join('. '),
      command: html`explain -f policy.yaml ${args.map(quoteShellWord).join(' ')}`.toString(),
      rule: explained[0]?.explanation.decision.rule ?? -1,
    };
  } catch (error) {
    if (!(error instanceof UnclearRequest)) throw error;
    return toNotice(asSentence(error.message));
  }
}

/** Renders which common incident-response questions the policy can answer. Returns "" if the policy cannot be loaded. */
export function renderPolicyQuestions(content: PolicyContent): string {
  const policy = content.accepted?.policy ?? content.running;
  const subject = content.accepted ? 'this policy' : 'this policy and its errors';
  return policy
    ? renderQuestions(answerQuestions(policy), (rule) => renderRuleLink(content, rule), subject).toString()
    : '';
}

function renderRuleLink({ locate }: PolicyContent, rule: number): Html {
  return renderLineLink(locate?.(['rules', rule], 'value')?.line ?? 1, `rule ${rule + 1}`);
}

/** Parses the form into requests, and builds the arguments for the equivalent `explain` command. Throws `UnclearRequest`. */
function parseRequestForm(
  form: RequestForm,
  policy: AuditPolicy,
): { requests: SentRequest[]; notes: string[]; args: string[] } {
  const { request } = form;
  const user = form.user.trim();
  const groups = form.groups.split(/[\s,]+/).filter(Boolean);
  if (isEvent(request)) {
    const event = findFirstEvent(request);
    if (event === undefined)
      throw new UnclearRequest('this is not a complete audit event. Paste one line of the log');
    const isNamed = user !== '' || groups.length > 0;
    return {
      requests: [{ request: toEventRequest(event).request }],
      notes: isNamed ? ['the user and groups come from the event, not from the fields above'] : [],
      args: ['--event', 'event.json'],
    };
  }
  const allGroups = [...new Set([...groups, ...listCertificateGroups(user)])];
  const who = toRequestUser({ ...(user === '' ? {} : { user }), groups: allGroups });
  const words = splitCommand(request);
  if (listManifestFiles(words).length > 0)
    throw new UnclearRequest(
      'this page cannot read the file of -f. Write, for example: kubectl create deployment web',
    );
  const userArgs = user === '' ? [] : ['--user', user];
  const { steps, notes } = predictRequests(words, undefined, undefined, [policy]);
  return {
    requests: steps
      .filter(({ isMain }) => isMain)
      .map(({ target, note }) => ({ request: { ...who, ...target }, when: note })),
    notes: notes.map((note) => formatNote(note, HINTS)),
    args: [...userArgs, ...allGroups.flatMap((group) => ['--group', group]), '--', ...words],
  };
}

/** Returns the groups that a built-in account gets from its credentials, such as `system:nodes`. `explain` needs them as options. */
function listCertificateGroups(user: string): string[] {
  const implied = withImpliedGroups(user, []).groups;
  return findAccount(user)?.groups.filter((group) => !implied.includes(group)) ?? [];
}

function isRecorded({ decision, stages }: Explanation): boolean {
  return decision.level !== 'None' && stages.length > 0;
}

function formatVerdict(explanation: Explanation): string {
  return isRecorded(explanation) ? `Recorded at level ${explanation.decision.level}` : 'Not recorded';
}

function renderExplanation(
  { request, when, explanation }: SentRequest & { explanation: Explanation },
  link: (rule: number) => Html,
): Html {
  const { decision, rules, whyNoBody } = explanation;
  // List the matching rule first, because a long list of earlier rules could push it out of view.
  const evaluated =
    decision.rule < 0
      ? rules
      : [...rules.slice(decision.rule, decision.rule + 1), ...rules.slice(0, decision.rule)];
  return html`${when !== undefined && html`<h3>${when}</h3>`}
    <p class="lead">
      <b>${formatVerdict(explanation)}</b>:
      ${decision.rule < 0 ? 'no rule matches' : html`${link(decision.rule)} decides`}
    </p>
    <p class="note">
      ${describeRequest(request)}.
      ${
        isRecorded(explanation)
          ? `The log shows ${(whyNoBody === undefined ? LEVEL_DESCRIPTIONS[decision.level] : undefined) ?? METADATA_DESCRIPTION}.`
          : 'The log has no trace of this request.'
      }
    </p>
    ${renderHtmlTable('Why', evaluated, [
      { title: 'Rule', cell: ({ rule, level }) => html`${link(rule)} ${level}` },
      {
        title: 'Why',
        cell: ({ mismatch }) => (mismatch ? mismatch.text : html`<b>first match</b>`),
      },
    ])}
    ${renderOmitted(rules.length - evaluated.length, 'rule that is not evaluated', 'rules that are not evaluated')}`;
}
