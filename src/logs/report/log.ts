import { logNotes, recorderNote } from '../simulate/evaluate/log-notes.ts';
import type { LogSummary, Simulation } from '../simulate/model/result.ts';
import { bytesText, countText, durationText, timeText } from '../../text/format.ts';
import { html, type Html } from './html.ts';
import { clip, moreText } from './parts.ts';

const MAX_FILES = 20;

/** Returns the size and the time of the log in one line. */
export function logText({ recorded, fromMs, toMs }: LogSummary): string {
  const size = `${countText(recorded.events, 'event')}, ${bytesText(recorded.bytes)}`;
  if (fromMs === undefined || toMs === undefined) return `${size}, without timestamps`;
  return `${size} in ${durationText(toMs - fromMs)}, from ${timeText(fromMs)} to ${timeText(toMs)}`;
}

/** Describes the files, and what could not be read. */
export function logDetails({ log, policies }: Simulation, hasOptions: boolean): Html {
  const { files, problems } = log;
  const notes = [
    ...(policies.length > 0 ? [recorderNote(log, hasOptions)] : []),
    ...logNotes(log, hasOptions),
  ];
  return html`<ul>
      ${notes.map((text) => html`<li>${clip(text, 600)}</li>`)}
    </ul>
    <details>
      <summary>${countText(files.length, 'file')}, ${bytesText(log.bytes)}</summary>
      <ul>
        ${files.slice(0, MAX_FILES).map((file) => html`<li>${clip(file)}</li>`)}
      </ul>
      ${moreText(files.length - MAX_FILES, 'file')}
    </details>
    ${
      problems.count > 0 &&
      html`<details>
        <summary>${countText(problems.count, 'part')} could not be read</summary>
        <ul>
          ${problems.first.map(({ file, line, message }) => html`<li>${clip(file)}:${line}: ${clip(message, 600)}</li>`)}
        </ul>
        ${moreText(problems.count - problems.first.length, 'part')}
      </details>`
    }`;
}
