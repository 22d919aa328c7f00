import type { Edit } from '../analysis/edit/edit-text.ts';
import { addTo } from '../analysis/lint/fix.ts';
import { type Change, insertAt } from '../policy/change.ts';
import type { PolicyContent } from '../policy/content.ts';
import { html, type Html } from '../report/html.ts';
import { table } from '../report/parts.ts';
import { activityText, namesIn } from '../simulate/groups.ts';
import type { Simulation } from '../simulate/result.ts';
import { LOSS, refusedText, savedText } from '../simulate/suggestion-text.ts';
import { type Suggestion, triedSuggestions } from '../simulate/suggestions.ts';
import { printableLine } from '../text/escape.ts';
import { count } from '../text/format.ts';
import { editButton } from './findings.ts';
import { editOf } from './read-policy.ts';

/** A change that makes the log smaller. Without an edit, the user has to write it. */
interface Row {
  drops: string;
  saves: string;
  edit?: Edit | undefined;
}

/** Offers to record each request once: many policies record it when it arrives, and again when it is answered. */
export function onceRow(content: PolicyContent, text: string, saves: string): Row {
  const changes = addTo(['omitStages'], content.accepted?.policy.omitStages, ['RequestReceived']);
  return {
    drops: 'the second event of each request, by omitStages: [RequestReceived]',
    saves,
    edit: newLines(text, content, changes),
  };
}

/** Offers the rules that were tried. */
export function ruleRows(
  suggestions: readonly Suggestion[],
  { log, policies: [trial] }: Simulation,
  content: PolicyContent,
  text: string,
): Row[] {
  if (trial === undefined) return [];
  const names = namesIn(log);
  return triedSuggestions(suggestions, trial).map(({ suggestion, saved }) => {
    const { rule, activities, recordedBy } = suggestion;
    const drops = activityText(names, activities);
    const saves = savedText([saved], trial);
    const why = printableLine(`${drops}: saved ${saves}`);
    return {
      drops: drops + refusedText(suggestion).replace(/^ /, '. '),
      saves,
      edit: newLines(text, content, [insertAt(['rules', recordedBy], rule, why)]),
    };
  });
}

export function suggestionList(rows: readonly Row[]): Html {
  if (rows.length === 0)
    return html`<p class="note">
      Nothing to leave out: no harmless activity makes 1 % of what your policy writes.
    </p>`;
  const isWritable = rows.some(({ edit }) => edit);
  return html`<h3>${count(rows.length, 'change')} would make the log smaller</h3>
    <p>They drop what machines repeat, and keep what people do and all access to secrets. ${LOSS}</p>
    <p>
      ${
        isWritable
          ? html`<button id="add-all">Add all to the policy</button>`
          : 'This page can write them only into a policy in YAML whose rules have lines of their own.'
      }
    </p>
    ${table('What to leave out', rows, [
      { title: 'Drops', cell: ({ drops }) => drops },
      { title: 'Saves', isNumber: true, cell: ({ saves }) => saves },
      isWritable && { title: 'Policy', isNumber: true, cell: ({ edit }) => edit && editButton(edit, 'Add') },
    ])}`;
}

/** "Add all" writes the edits one after the other, so none may replace a line. */
function newLines(text: string, content: PolicyContent, changes: readonly Change[]): Edit | undefined {
  const edit = editOf(text, content, changes);
  return edit?.start === edit?.end ? edit : undefined;
}
