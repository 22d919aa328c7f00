import { toActivityGroup, describeMajority, type ActivityLabels } from '../simulate/evaluate/groups.ts';
import type { Requester, Timeline } from '../simulate/model/result.ts';
import { describeRow, describeTotal, selectTopActivities } from '../simulate/evaluate/spread.ts';
import { formatBytes, formatDuration, formatShare, formatShortTime } from '../../text/format.ts';
import { html, type Html } from './html.ts';
import { renderLegendKey } from './overview.ts';
import { MAX_POLICIES, renderOmitted, renderName, sum, type ReportEntry } from './parts.ts';
import { REQUESTER_TITLES } from './requesters.ts';

const ORDER = Object.keys(REQUESTER_TITLES) as readonly Requester[];

/** Renders each policy's output over time as a stacked chart, with a list of the largest activities. All charts share one scale. */
export function renderTimelines(
  entries: readonly ReportEntry[],
  names: ActivityLabels,
  hasTotals: boolean,
): Html {
  const max = Math.max(0, ...entries.flatMap(({ result }) => result.timeline.bytes));
  return html`${max === 0 && html`<p class="note">The events have no timestamps, so there is no timeline.</p>`}
    <div class="days">
      ${entries
        .slice(0, MAX_POLICIES)
        .map(
          (entry) =>
            html`<figure>
              ${max > 0 ? renderChart(entry, max) : html`<b>${entry.name}</b>`}
              ${renderTopActivities(entry, names, hasTotals)}
            </figure>`,
        )}
    </div>
    ${renderOmitted(entries.length - MAX_POLICIES, 'policy', 'policies')}`;
}

const MAX_TOP_ACTIVITIES = 5;

function renderTopActivities({ result }: ReportEntry, names: ActivityLabels, hasTotals: boolean): Html {
  const { shown } = selectTopActivities(result.activities, MAX_TOP_ACTIVITIES);
  return html`<ol class="largest">
    ${shown.map((row) => {
      const group = toActivityGroup(row.items);
      const total = hasTotals ? describeTotal(row, result.written) : '';
      return html`<li>
        <span class="num">${formatShare(group.written.bytes, result.written.bytes)}</span>
        <span>${renderName(describeRow(names, row) + describeMajority(group) + total)}</span>
      </li>`;
    })}
  </ol>`;
}

function renderChart({ name, result }: ReportEntry, max: number): Html {
  const { startMs, bucketMs, bytes, byRequester } = result.timeline;
  const endMs = startMs + bytes.length * bucketMs;
  const precision = endMs - startMs < 600_000 ? 'seconds' : 'minutes';
  return html`<figcaption>
      <b>${name}</b>
      <span class="note">peak: ${formatBytes(Math.max(...bytes))} in ${formatDuration(bucketMs)}</span>
    </figcaption>
    <svg class="day" viewBox="0 0 ${bytes.length} 100" preserveAspectRatio="none" aria-hidden="true">
      ${renderLayers(result.timeline, max)}
    </svg>
    <p class="axis">
      ${[startMs, (startMs + endMs) / 2, endMs].map((ms) => html`<span>${formatShortTime(ms, precision)}</span>`)}
    </p>
    <ul class="legend">
      ${ORDER.map((requester) => {
        const total = sum(byRequester[requester]);
        return (
          total > 0 &&
          renderLegendKey(requester, `${REQUESTER_TITLES[requester]} ${formatShare(total, sum(bytes))}`)
        );
      })}
    </ul>`;
}

/** Draws one SVG path per requester, stacked on top of the previous paths. */
export function renderLayers({ bytes, byRequester }: Timeline, max: number): Html[] {
  const stacked = bytes.map(() => 0);
  return ORDER.map((requester) => {
    const steps = byRequester[requester].map((value, index) => {
      const top = (stacked[index] = (stacked[index] ?? 0) + value);
      const [y, height] = [100 - (top / max) * 100, (value / max) * 100];
      return value > 0 ? `M${index} ${y.toFixed(2)}h1v${height.toFixed(2)}h-1z` : '';
    });
    return html`<path class="${requester}" d="${steps.join('')}" />`;
  });
}
