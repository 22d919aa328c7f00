import { getElement } from './elements.ts';
import { type Note, SEVERITY_LABELS } from './findings.ts';
import type { Edit } from '../analysis/edit/edit-text.ts';

/**
 * The policy editor. A list behind the textarea has one item per line, which shows the line number, highlight and advice. Each item
 * contains an invisible copy of its line, so that the advice starts where the line ends, whatever the character widths.
 */
export class Editor {
  readonly #text = getElement('text', HTMLTextAreaElement);
  readonly #lines = getElement('lines', HTMLOListElement);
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

  get isSelected(): boolean {
    return this.#text.selectionStart === 0 && this.#text.selectionEnd === this.text.length;
  }

  /** Replaces a part of the text as if the user had typed it, so that undo works. */
  write({ start, end, text }: Edit): void {
    const { scrollY } = window;
    this.#text.focus();
    this.#text.setSelectionRange(start, end);
    const markup = text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
    // Only execCommand preserves a textarea's undo history. Try insertHTML first, because insertText takes seconds for many lines in
    // Chromium. Firefox does not support insertHTML here.
    // eslint-disable-next-line @typescript-eslint/no-deprecated
    if (!document.execCommand('insertHTML', false, markup)) document.execCommand('insertText', false, text);
    window.scrollTo(0, scrollY);
  }

  /** Sets the text without adding an undo step or moving the focus, so that the first Tab still starts at the top of the page. */
  reset(text: string): void {
    this.#text.value = text;
    this.#text.dispatchEvent(new Event('input'));
  }

  /** Replaces the text without moving the focus, because the on-screen keyboard would cover the findings on a phone. */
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

  /** Highlights the most severe finding on each line, and the lines of the deciding rule. */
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

/** The note is hidden from the keyboard and from screen readers, because it duplicates the list of findings. */
function createNoteElement({ severity, advice, edit }: Note): HTMLElement {
  const note = document.createElement(edit ? 'button' : 'span');
  note.textContent = `← ${SEVERITY_LABELS[severity]}: ${advice}`;
  note.ariaHidden = 'true';
  note.tabIndex = -1;
  if (edit) Object.assign(note.dataset, { ...edit, text: encodeURIComponent(edit.text) });
  return note;
}

/** Shifts the offsets of the offered edits to match the changed text. */
function moveEdits(before: string, now: string): void {
  const added = now.length - before.length;
  let start = 0;
  while (start < before.length && before[start] === now[start]) start++;
  let end = before.length;
  while (end > start && end + added > start && before[end - 1] === now[end + added - 1]) end--;
  for (const { dataset } of document.querySelectorAll<HTMLElement>('[data-start]')) {
    const [from, to] = [Number(dataset.start), Number(dataset.end)];
    if (from >= end) Object.assign(dataset, { start: from + added, end: to + added });
    // Disable the edit, because the text that it would replace has changed.
    else if (to > start) delete dataset.start;
  }
}
