import { formatActor, OTHER } from '../simulate/model/actors.ts';
import { formatFailures } from '../simulate/model/failures.ts';
import { sumVolumes } from '../simulate/model/outcome.ts';
import { type ActivityGroup, toActivityGroup } from '../simulate/evaluate/groups.ts';
import { limitActivities } from '../simulate/evaluate/limits.ts';
import type { Activity, PolicyResult, Requester, Simulation, Volume } from '../simulate/model/result.ts';
import { formatBytes, formatCount, formatNumber, formatShare } from '../../text/format.ts';
import { html, type Html, type HtmlValue } from './html.ts';
import {
  clip,
  MAX_POLICIES,
  renderCollapsible,
  renderOmitted,
  listPolicyNames,
  renderName,
  renderHtmlTable,
} from './parts.ts';

/** The order of the keys determines the display order. Human users come first. */
export const REQUESTER_TITLES: Readonly<Record<Requester, string>> = {
  person: 'People',
  unauthenticated: 'Unauthenticated',
  workload: 'ServiceAccounts',
  node: 'Nodes',
  'control-plane': 'Control plane',
};

/** The share of the log at which an account is always listed, even if each of its activities is small. */
const MIN_LISTED_SHARE = 0.01;

/** The list of human users starts expanded if it has at most this many accounts. */
const MAX_EXPANDED_PEOPLE = 10;
const PREVIEW_SIZE = 3;

/** Lists who did what, with one collapsible group per type of account and the largest accounts first. */
export function renderRequesters({ log, policies }: Simulation): Html {
  const { activities, otherActivities: rest } = limitActivities(log.activities);
  const listed = new Set(activities);
  // An account's totals include the activities that were left out of the list.
  const groups = Map.groupBy(log.activities, ({ requester }) => requester);
  const named = activities.filter(({ who }) => who !== OTHER);
  const missing = log.recorded.events - sumVolumes(named.map(({ seen }) => seen)).events;
  const describeOmission = createOmissionLookup(policies);
  return html`${Object.entries(REQUESTER_TITLES).map(([requester, title]) => {
    const accounts = [...Map.groupBy(groups.get(requester as Requester) ?? [], formatActor).values()]
      .map((all) => ({ ...toActivityGroup(all), rows: all.filter((activity) => listed.has(activity)) }))
      .filter(({ rows, seen }) => rows.length > 0 || seen.bytes >= log.recorded.bytes * MIN_LISTED_SHARE)
      .sort((a, b) => b.seen.bytes - a.seen.bytes);
    const isPerson = requester === 'person';
    return (
      accounts.length > 0 &&
      renderCollapsible(
        title,
        summarizeAccounts(accounts, log.recorded),
        accounts.map((account) => renderAccount(account, log.recorded, isPerson, describeOmission)),
        isPerson && accounts.length <= MAX_EXPANDED_PEOPLE,
      )
    );
  })}
  ${rest && html`<p class="note">and ${formatCount(rest.rows, 'more row')}, ${formatCount(rest.seen.events, 'event')}</p>`}
  ${missing > 0 && html`<p><b>This list is incomplete:</b> it does not cover ${formatCount(missing, 'event')}. An account that is not listed may still have sent requests.</p>`}`;
}

/**
 * Summarizes a group of accounts. Some browsers do not search closed `details` elements, so a reader could wrongly conclude that an account
 * was inactive. The summary therefore contains every name as visually hidden text, so that an in-page search finds the right group.
 */
function summarizeAccounts(accounts: readonly ActivityGroup[], whole: Volume): Html {
  const { events, bytes } = sumVolumes(accounts.map(({ seen }) => seen));
  const names = accounts.flatMap(({ activities: [first] }) => (first ? clip(formatActor(first)) : []));
  return html`${formatCount(accounts.length, 'account')}, ${formatCount(events, 'event')},
    ${formatShare(bytes, whole.bytes)} of the volume
    <span class="hidden searchable" aria-hidden="true">${names.join(' ')}</span>`;
}

function renderAccount(
  { activities, rows, seen: { events, bytes } }: ActivityGroup & { rows: readonly Activity[] },
  whole: Volume,
  isPerson: boolean,
  describeOmission: (activity: Activity) => string,
): Html {
  const who = activities[0] ? formatActor(activities[0]) : '';
  return html`<details>
    <summary>
      <span><b>${renderName(who)}</b> <span class="note">${renderPreview(activities)}</span></span>
      <span class="num">${formatShare(bytes, whole.bytes)}</span>
      <span class="num">${formatCount(events, 'event')}</span>
      <span class="num">${formatBytes(bytes)}</span>
    </summary>
    ${renderHtmlTable(`Requests by ${clip(who)}`, rows, [
      { title: 'Request', cell: renderRequest },
      {
        title: 'Not recorded by',
        cell: (activity) =>
          html`<span class="${isPerson ? 'warning' : 'note'}">${describeOmission(activity)}</span>`,
      },
      { title: 'Events', isNumber: true, cell: ({ seen }) => formatNumber(seen.events) },
      { title: 'Size', isNumber: true, cell: ({ seen }) => formatBytes(seen.bytes) },
    ])}
    ${renderOmitted(activities.length - rows.length, 'row')}
  </details>`;
}

function renderPreview(activities: readonly Activity[]): HtmlValue {
  return [
    activities.slice(0, PREVIEW_SIZE).map((activity, at) => [at > 0 && ', ', renderRequest(activity)]),
    activities.length > PREVIEW_SIZE && `, and ${activities.length - PREVIEW_SIZE} more`,
  ];
}

function renderRequest(activity: Activity): HtmlValue {
  const failures = formatFailures([activity]);
  return [clip(activity.verb, 24), ' ', renderName(activity.resource), failures && renderName(failures, 200)];
}

/** Returns a lookup function that, given an activity, lists the policies that drop all of the activity's events. */
function createOmissionLookup(policies: readonly PolicyResult[]): (activity: Activity) => string {
  const toKey = (activity: Activity): string =>
    JSON.stringify([formatActor(activity), activity.verb, activity.resource]);
  const names = listPolicyNames(policies);
  const written = policies
    .slice(0, MAX_POLICIES)
    .map(
      ({ activities }) => new Map(activities.map((activity) => [toKey(activity), activity.written.events])),
    );
  return (activity) => {
    const omitting = names.filter((_, index) => written[index]?.get(toKey(activity)) === 0);
    return omitting.length > 0 ? `not recorded by ${omitting.join(', ')}` : '';
  };
}
