import type { RuleOutcome } from '../analysis/diff/changes.ts';
import { diffPolicies } from '../analysis/diff/diff.ts';
import { describeOtherChanges } from '../analysis/diff/outcome.ts';
import { describeRequest } from '../analysis/request-space/describe.ts';
import { formatErrors } from '../policy/problem.ts';
import { html } from '../logs/report/html.ts';
import { renderOmitted, renderHtmlTable } from '../logs/report/parts.ts';
import { readPolicy } from './read-policy.ts';

export interface PolicyVersions {
  before: string;
  after: string;
  /** Whether the user has selected `before` for the comparison. */
  isBaselineChosen?: boolean;
}

const MAX_CHANGES = 50;

/** Renders the requests that two policies log differently. Changes that leak data or lose events are listed first. */
export function renderPolicyDiff({ before, after, isBaselineChosen }: PolicyVersions): string {
  if (before === after)
    return html`<p>
      ${isBaselineChosen ? 'The two policies are identical.' : 'Nothing yet.'} Edit the policy to see which
      requests the log would lose or gain.
    </p>`.toString();
  const { accepted, running, problems } = readPolicy(before);
  const [old, now] = [accepted?.policy ?? running, readPolicy(after).accepted?.policy];
  if (old === undefined || now === undefined)
    return html`<p>
      ${
        now === undefined
          ? 'Your policy has errors. Fix them to see the difference.'
          : 'The earlier policy has errors. Press “Compare from now on” to start from your current policy.'
      }
    </p>`.toString();
  const { changes, undecided } = diffPolicies(old, now).requests;
  const errorNote =
    running !== undefined &&
    html`<p class="note">
      The earlier policy has errors, and is compared as kube-apiserver would run it: ${formatErrors(problems)}
    </p>`;
  if (changes.length + undecided.length === 0)
    return html`${errorNote}
      <p><b>Nothing</b>: every request is recorded as before.</p>`.toString();
  return html`${errorNote}${renderHtmlTable('Changes', changes.slice(0, MAX_CHANGES), [
    {
      title: 'Example request',
      cell: ({ kind, leaked, request }) =>
        leaked === undefined
          ? html`<b class="${kind}">${kind}</b> ${describeRequest(request)}`
          : html`<b class="leak">leak of ${leaked}</b> ${describeRequest(request)}`,
    },
    { title: 'Before', cell: (change) => formatRuleOutcome(change.before) },
    {
      title: 'Now',
      cell: (change) =>
        [formatRuleOutcome(change.after), ...describeOtherChanges(change.before, change.after)].join(', '),
    },
  ])}
  ${renderOmitted(changes.length - MAX_CHANGES, 'change')}
  ${
    undecided.length > 0 &&
    html`<p class="note">The policies are too large to compare all of their rules.</p>`
  }`.toString();
}

function formatRuleOutcome({ level, ruleLevel, rule }: RuleOutcome): string {
  return `${level === 'None' ? 'not recorded' : ruleLevel}, ${rule < 0 ? 'no rule' : `rule\u00a0${rule + 1}`}`;
}
