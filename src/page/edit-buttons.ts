import { applyEdit, type Edit } from '../analysis/edit/edit-text.ts';
import type { Editor } from './editor.ts';
import { getBaseText, getElement } from './elements.ts';

/**
 * Handles clicks in the rendered results: links select a line of the policy, and buttons edit the policy. A button's offsets are only valid
 * for the text that was last checked, so after an edit the buttons are ignored until the worker returns new results.
 */
export function handleResultClicks(editor: Editor): void {
  const findings = getElement('findings', HTMLElement);
  const suggestions = getElement('suggestions', HTMLElement);

  const applyFix = (button: HTMLElement): void => {
    const base = getBaseText(findings);
    // Move the focus, because the button is removed once the finding is fixed.
    if (editor.write(base, applyEdit(base, readEdit(button)))) findings.focus({ preventScroll: true });
  };
  /** Suggestions are independent insertions, so the user can add several without waiting for the worker to recheck the policy. */
  const addSuggestions = (isChosen: (button: HTMLElement) => boolean): void => {
    const offered = [...suggestions.querySelectorAll<HTMLElement>('[data-start]')];
    const isAdded = (button: HTMLElement): boolean => button.ariaDisabled === 'true';
    const chosen = offered.filter((button) => isAdded(button) || isChosen(button));
    // Apply the edits in reverse, so that insertions at the same offset end up in their original order.
    const apply = (buttons: HTMLElement[]): string =>
      buttons.map(readEdit).reduceRight(applyEdit, getBaseText(suggestions));
    if (!editor.write(apply(offered.filter(isAdded)), apply(chosen))) return;
    for (const button of chosen) Object.assign(button, { textContent: 'Added', ariaDisabled: 'true' });
    // After an undo, the worker sends the same markup again, and the buttons must be reset.
    delete suggestions.dataset.shown;
  };

  getElement('main', HTMLElement).addEventListener('click', (event) => {
    if (!(event.target instanceof Element)) return;
    const line = event.target.closest<HTMLElement>('[data-line]')?.dataset.line;
    const button = event.target.closest<HTMLElement>('[data-start]');
    if (line !== undefined) {
      event.preventDefault();
      editor.select(Number(line));
    } else if (event.target.id === 'add-all') addSuggestions(() => true);
    else if (button !== null && findings.contains(button)) applyFix(button);
    else if (button !== null) addSuggestions((offered) => offered === button);
  });
}

function readEdit({ dataset: { start, end, text = '' } }: HTMLElement): Edit {
  return { start: Number(start), end: Number(end), text: decodeURIComponent(text) };
}
