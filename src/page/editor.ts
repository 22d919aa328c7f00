import { getElement } from './elements.ts';
import { type Note, SEVERITY_LABELS } from './findings.ts';
import type { Edit } from '../analysis/edit/edit-text.ts';

/**
 * The text of the policy. Behind it lies a list with an item for each line, which has its number, colour and advice. An invisible copy
 * of the line keeps the advice behind it, whatever the width of its characters.
 */
export class Editor {
  readonly #text = getElement('text', HTMLTextAreaElement);
  readonly #lines = getElement('lines', HTMLOListElement);
  /** The text before the latest change. */
  #before = '';

  constructor(onChange: () => void) {
    this.#text.addEventListener('input', () => {
      moveEdits(this.#before, this.text);
      this.#before = this.text;
      this.#layOut();
      onChange();
    });
  }

  get text(): string {
    return this.#text.value;
  }

  /** Whether the next key would replace the whole text. */
  get isSelected(): boolean {
    return this.#text.selectionStart === 0 && this.#text.selectionEnd === this.text.length;
  }

  /** Replaces a part of the text as if the user had typed it, so that undo works. */
  write({ start, end, text }: Edit): void {
    const { scrollY } = window;
    this.#text.focus();
    this.#text.setSelectionRange(start, end);
    const markup = text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
    // Nothing else keeps the history of a textarea. Chromium takes seconds to insert many lines as text, and Firefox inserts no HTML.
    // eslint-disable-next-line @typescript-eslint/no-deprecated
    if (!document.execCommand('insertHTML', false, markup)) document.execCommand('insertText', false, text);
    window.scrollTo(0, scrollY);
  }

  /** Sets the text without undo, and without touching the focus: the first Tab still starts at the top of the page. */
  reset(text: string): void {
    this.#text.value = text;
    this.#text.dispatchEvent(new Event('input'));
  }

  /** The focus stays where it is: on a phone, the keyboard would cover the findings. */
  replaceAll(text: string): void {
    const focused = document.activeElement;
    this.write({ start: 0, end: this.text.length, text });
    this.#text.blur();
    this.#text.setSelectionRange(0, 0);
    if (focused instanceof HTMLElement) focused.focus({ preventScroll: true });
    this.#lines.parentElement?.scrollTo(0, 0);
  }

  select(line: number): void {
    const lines = this.text.split('\n');
    const start = lines.slice(0, line - 1).join('\n').length + (line > 1 ? 1 : 0);
    this.#text.focus({ preventScroll: true });
    this.#text.setSelectionRange(start, start + (lines[line - 1]?.length ?? 0));
    this.#lines.children[line - 1]?.scrollIntoView({ block: 'nearest', inline: 'start' });
  }

  /** Shows the worst finding of each line, and the rule that decides. */
  mark(notes: readonly Note[], [first, last]: readonly [number, number] = [0, 0]): void {
    const worst = new Map(notes.toReversed().map((note) => [note.line, note]));
    for (const [index, item] of [...this.#lines.children].entries()) {
      const note = worst.get(index + 1);
      const isDeciding = index + 1 >= first && index < last;
      item.className = [note?.severity, isDeciding && 'deciding'].filter(Boolean).join(' ');
      item.replaceChildren(...item.querySelectorAll('code'), ...(note ? [createNoteElement(note)] : []));
    }
  }

  #layOut(): void {
    const lines = this.text.split('\n');
    while (this.#lines.children.length > lines.length) this.#lines.lastElementChild?.remove();
    while (this.#lines.children.length < lines.length) {
      const item = document.createElement('li');
      item.append(document.createElement('code'));
      this.#lines.append(item);
    }
    for (const [index, code] of this.#lines.querySelectorAll('code').entries())
      if (code.textContent !== lines[index]) code.textContent = lines[index] ?? '';
  }
}

/** The list of findings has the same, so the keyboard and screen readers pass over it. */
function createNoteElement({ severity, advice, edit }: Note): HTMLElement {
  const note = document.createElement(edit ? 'button' : 'span');
  note.textContent = `← ${SEVERITY_LABELS[severity]}: ${advice}`;
  note.ariaHidden = 'true';
  note.tabIndex = -1;
  if (edit) Object.assign(note.dataset, { ...edit, text: encodeURIComponent(edit.text) });
  return note;
}

/** Keeps the edits that the page offers at their places, which count from the start of the text. */
function moveEdits(before: string, now: string): void {
  const added = now.length - before.length;
  let start = 0;
  while (start < before.length && before[start] === now[start]) start++;
  let end = before.length;
  while (end > start && end + added > start && before[end - 1] === now[end + added - 1]) end--;
  for (const { dataset } of document.querySelectorAll<HTMLElement>('[data-start]')) {
    const [from, to] = [Number(dataset.start), Number(dataset.end)];
    if (from >= end) Object.assign(dataset, { start: from + added, end: to + added });
    // The text that it replaces is another one now.
    else if (to > start) delete dataset.start;
  }
}
