import { listLogNotes, describeRecordingPolicy } from '../simulate/evaluate/log-notes.ts';
import type { LogSummary, Simulation } from '../simulate/model/result.ts';
import { formatBytes, formatCount, formatDuration, formatTime } from '../../text/format.ts';
import { html, type Html } from './html.ts';
import { clip, renderCollapsible, renderOmitted } from './parts.ts';

const MAX_FILES = 20;

export function summarizeLogSize({ recorded, fromMs, toMs }: LogSummary): string {
  const size = `${formatCount(recorded.events, 'event')}, ${formatBytes(recorded.bytes)}`;
  if (fromMs === undefined || toMs === undefined) return `${size}, without timestamps`;
  return `${size} in ${formatDuration(toMs - fromMs)}, from ${formatTime(fromMs)} to ${formatTime(toMs)}`;
}

export function renderLogDetails({ log, policies }: Simulation, hasOptions: boolean): Html {
  const { files, problems } = log;
  const notes = [
    ...(policies.length > 0 ? [describeRecordingPolicy(log, hasOptions)] : []),
    ...listLogNotes(log, hasOptions),
  ];
  const fileList = html`<ul>
      ${files.slice(0, MAX_FILES).map((file) => html`<li>${clip(file)}</li>`)}
    </ul>
    ${renderOmitted(files.length - MAX_FILES, 'file')}`;
  const problemList = html`<ul>
      ${problems.first.map(({ file, line, message }) => html`<li>${clip(file)}:${line}: ${clip(message, 600)}</li>`)}
    </ul>
    ${renderOmitted(problems.count - problems.first.length, 'part')}`;
  return html`${notes.map((text) => html`<p>${clip(text, 600)}</p>`)}
  ${renderCollapsible('Files', `${formatCount(files.length, 'file')}, ${formatBytes(log.bytes)}`, fileList)}
  ${problems.count > 0 && renderCollapsible('Errors', `${formatCount(problems.count, 'part')} could not be read`, problemList)}`;
}
