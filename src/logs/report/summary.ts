import { toActivityGroup } from '../simulate/evaluate/groups.ts';
import { describeRecordingPolicy, listDailyCaveats, listLogDoubts } from '../simulate/evaluate/log-notes.ts';
import { describeBodyCaveats } from '../simulate/evaluate/saving-text.ts';
import { getPolicyPrecision, totalBytes } from '../simulate/evaluate/reliability.ts';
import { formatActor } from '../simulate/model/actors.ts';
import type { Comparison, LogSummary, PolicyResult, Simulation } from '../simulate/model/result.ts';
import { formatBytes, formatNumber, formatShare } from '../../text/format.ts';
import { html, type Html, type HtmlValue } from './html.ts';
import { summarizeLogSize } from './log.ts';
import { describeLoss, formatLostRequests, hasLosses } from './losses.ts';
import { describeComparison, formatVolume, selectBestComparison } from './overview.ts';
import { listPolicyNames, renderCaveats, renderName, type ReportEntry } from './parts.ts';

/** One of the three key figures shown below the report's title. */
interface KeyFigure {
  label: string;
  value: string;
  /** Explains the value, including any assumptions behind it. */
  detail: HtmlValue;
  isWarning?: boolean;
}

export function formatTitle({ policies }: Simulation): string {
  const [first, second] = listPolicyNames(policies);
  if (first === undefined) return 'Audit log analysis';
  if (second === undefined) return `Audit policy simulation: ${first}`;
  return `Audit policy comparison: ${policies.length > 2 ? `${policies.length} policies` : `${first} and ${second}`}`;
}

/** Renders the top of the report: the title, the three key figures and any caveats. */
export function renderSummary(
  simulation: Simulation,
  entries: readonly ReportEntry[],
  comparisons: readonly Comparison[],
): Html {
  const best = selectBestComparison(entries, comparisons);
  const subject = entries.at(best?.to ?? -1);
  const figures = subject && [
    toVolumeFigure(subject, simulation.policies.length > 1),
    ...(best
      ? [toSavingFigure(best, entries, simulation.logComparison !== undefined), toLossFigure(best, entries)]
      : [toEventsFigure(subject.result), toLargestAccountFigure(subject.result)]),
  ];
  return html`<h1>${formatTitle(simulation)}</h1>
    <p class="note">Audit log: ${summarizeLogSize(simulation.log)}</p>
    <dl class="key-figures">${figures?.map(renderFigure)}</dl>
    ${renderCaveats(listCaveats(simulation))}`;
}

function renderFigure({ label, value, detail, isWarning = false }: KeyFigure): Html {
  const parts = value.split(/( per day)/).map((part, at) => (at % 2 ? html`<small>${part}</small>` : part));
  return html`<div>
    <dt>${label}</dt>
    <dd><b ${isWarning && html`class="warning"`}>${parts}</b> ${detail}</dd>
  </div>`;
}

function toVolumeFigure({ name, result }: ReportEntry, isNamed: boolean): KeyFigure {
  const size = getPolicyPrecision(result) + formatBytes(totalBytes(result));
  const bodies = describeBodyCaveats(result.usualBodies, result.unknownBodies);
  return {
    label: isNamed ? `Volume with ${name}` : 'Volume',
    value: formatVolume(result),
    detail: `${result.perDay ? `${size} ` : ''}over the period of the log${bodies}`,
  };
}

function toSavingFigure(best: Comparison, entries: readonly ReportEntry[], isAgainstLog: boolean): KeyFigure {
  const { before, amount, after, cost } = describeComparison(best, entries, isAgainstLog);
  return {
    label: before.trim(),
    // Move "less" or "more" next to the number, because "per day" is displayed in a smaller font.
    value: amount.replaceAll(/ per day (less|more)/g, ' $1 per day'),
    detail: [after.replace(/^,? /, ''), cost !== undefined && html` <br />${cost}`],
  };
}

function toLossFigure(best: Comparison, entries: readonly ReportEntry[]): KeyFigure {
  return {
    label: 'Security-relevant requests lost',
    value: formatLostRequests(entries, best),
    detail: html`<a href="#lost">${describeLoss(entries, best)}</a>`,
    isWarning: hasLosses(best),
  };
}

function toEventsFigure(result: PolicyResult): KeyFigure {
  const { perDay, written } = result;
  return {
    label: 'Events',
    value: `${getPolicyPrecision(result)}${formatNumber((perDay ?? written).events)}${perDay ? ' per day' : ''}`,
    detail: `${perDay ? `${formatNumber(written.events)} ` : ''}over the period of the log`,
  };
}

function toLargestAccountFigure({ activities, written }: PolicyResult): KeyFigure {
  const [largest] = [...Map.groupBy(activities, formatActor)]
    .map(([name, all]) => ({ name, bytes: toActivityGroup(all).written.bytes }))
    .sort((a, b) => b.bytes - a.bytes);
  return {
    label: 'Largest account',
    value: formatShare(largest?.bytes ?? NaN, written.bytes),
    detail: largest && ['of the volume comes from ', renderName(largest.name)],
  };
}

function listCaveats({ log, policies }: Simulation): string[] {
  return [
    ...listDailyCaveats(log),
    policies.length > 0 && !isRecordingPolicyConfirmed(log) && describeRecordingPolicy(log),
    ...listLogDoubts(log),
  ].filter((text) => text !== false);
}

function isRecordingPolicyConfirmed({ recordedWith }: LogSummary): boolean {
  return recordedWith?.disagreeing === 0;
}
