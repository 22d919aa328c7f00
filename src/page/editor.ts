import {
  acceptCompletion,
  autocompletion,
  type CompletionContext,
  type CompletionResult,
} from '@codemirror/autocomplete';
import {
  defaultKeymap,
  history,
  historyKeymap,
  isolateHistory,
  redo,
  selectAll,
  undo,
} from '@codemirror/commands';
import { yaml } from '@codemirror/lang-yaml';
import { type Diagnostic, lintGutter, nextDiagnostic, setDiagnostics } from '@codemirror/lint';
import {
  EditorState,
  type Extension,
  type Line,
  StateEffect,
  StateField,
  type Transaction,
} from '@codemirror/state';
import { Decoration, type DecorationSet, EditorView, keymap, lineNumbers } from '@codemirror/view';
import { applyEdit, computeLineEdit } from '../analysis/edit/edit-text.ts';
import { findCompletions } from './completion.ts';
import { EDITOR_THEME } from './editor-theme.ts';
import { getElement } from './elements.ts';
import type { FindingNote } from './findings.ts';

const MATCHED_LINE = Decoration.line({ class: 'deciding' });
const SET_MATCHED_LINES = StateEffect.define<DecorationSet>();
const MATCHED_LINES = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update: (lines, { effects, changes }) =>
    effects.find((effect): effect is StateEffect<DecorationSet> => effect.is(SET_MATCHED_LINES))?.value ??
    lines.map(changes),
  provide: (field) => EditorView.decorations.from(field),
});

/**
 * The policy editor. It is mounted in a shadow root, where CodeMirror uses a constructed stylesheet. Outside a shadow root, CodeMirror adds
 * a `<style>` element, which the Content-Security-Policy blocks: https://github.com/marijnh/style-mod/blob/master/src/style-mod.js
 */
export class Editor {
  readonly element = getElement('text', HTMLElement);
  readonly #view = new EditorView({ parent: this.element.attachShadow({ mode: 'open' }) });
  readonly #extensions: Extension;
  readonly #onChange: () => void;

  /** @param onOpen called before `onChange` if pasted text has replaced the whole policy */
  constructor(onChange: () => void, onOpen: (text: string) => void) {
    this.#onChange = onChange;
    this.#extensions = [
      lintGutter(),
      lineNumbers(),
      history(),
      yaml(),
      autocompletion({
        override: [complete],
        icons: false,
        activateOnCompletion: ({ apply }) => typeof apply === 'string' && apply.endsWith(': '),
      }),
      // Without an open completion list, Tab leaves the editor.
      keymap.of([
        ...defaultKeymap,
        ...historyKeymap,
        { key: 'F8', run: nextDiagnostic },
        { key: 'Tab', run: acceptCompletion },
      ]),
      EditorView.domEventHandlers({ beforeinput: typeOverSelection }),
      EditorView.lineWrapping,
      EditorView.contentAttributes.of({ 'aria-label': 'Policy', tabindex: '0' }),
      EditorView.updateListener.of(({ docChanged, transactions }) => {
        if (transactions.some(replacesPolicy)) onOpen(this.text);
        if (docChanged) onChange();
      }),
      MATCHED_LINES,
      EDITOR_THEME,
    ];
  }

  get text(): string {
    return this.#view.state.doc.toString();
  }

  get hasSelection(): boolean {
    return !this.#view.state.selection.main.empty;
  }

  /** Replaces `base` with `text` as a single undo step. If the editor no longer contains `base`, returns false without editing. */
  write(base: string, text: string): boolean {
    if (this.text !== base) return false;
    const { start: from, end: to, text: insert } = computeLineEdit(base, text);
    this.#view.dispatch({ changes: { from, to, insert }, annotations: isolateHistory.of('full') });
    return true;
  }

  /** Sets the text and clears the undo history. */
  reset(text: string): void {
    this.#view.setState(EditorState.create({ doc: text, extensions: this.#extensions }));
    this.#onChange();
  }

  /** Replaces the text without focusing the editor. On a phone, focus would open the keyboard and hide the findings. */
  replaceAll(text: string): void {
    this.#view.dispatch({
      changes: { from: 0, to: this.#view.state.doc.length, insert: text },
      selection: { anchor: 0 },
      annotations: isolateHistory.of('full'),
    });
    this.#view.scrollDOM.scrollTo(0, 0);
  }

  undo(): void {
    undo(this.#view);
  }

  redo(): void {
    redo(this.#view);
  }

  selectAll(): void {
    this.#view.focus();
    selectAll(this.#view);
  }

  select(line: number): void {
    const { from, to } = this.#findLine(line);
    this.#view.focus();
    this.#view.dispatch({
      selection: { anchor: from, head: to },
      effects: EditorView.scrollIntoView(from, { yMargin: 80 }),
    });
  }

  /** Underlines the findings and highlights the matching rule. Does nothing if the editor no longer contains `base`. */
  mark(base: string, notes: readonly FindingNote[], [first, last]: readonly [number, number] = [1, 0]): void {
    if (this.text !== base) return;
    const lines = Array.from({ length: last - first + 1 }, (_, index) => this.#findLine(first + index));
    const deciding = Decoration.set(lines.map(({ from }) => MATCHED_LINE.range(from)));
    const diagnostics = notes.map((note) => this.#toDiagnostic(base, note));
    this.#view.dispatch(setDiagnostics(this.#view.state, diagnostics), {
      effects: SET_MATCHED_LINES.of(deciding),
    });
  }

  #toDiagnostic(base: string, note: FindingNote): Diagnostic {
    const { from, to, text } = this.#findLine(note.line);
    const { edit, severity, sentence } = note;
    return {
      from: from + Math.max(0, text.search(/[^\s-]/)),
      to,
      severity,
      message: sentence,
      renderMessage: () => createHoverText(note),
      actions: edit ? [{ name: note.action, apply: () => void this.write(base, applyEdit(base, edit)) }] : [],
    };
  }

  #findLine(line: number): Line {
    const { doc } = this.#view.state;
    return doc.line(Math.min(line, doc.lines));
  }
}

/** Also recognizes text that arrives without a paste event, as from the clipboard of a phone's keyboard. */
function replacesPolicy(transaction: Transaction): boolean {
  if (!transaction.isUserEvent('input')) return false;
  const { startState, newDoc } = transaction;
  const { from, to } = startState.selection.main;
  const kept = startState.sliceDoc(0, from) + startState.sliceDoc(to);
  return kept.trim() === '' && newDoc.toString().trim().includes('\n');
}

/** Handles typing over a selection. Chromium would copy the selection's inline style, which violates the Content-Security-Policy. */
function typeOverSelection({ inputType, data }: InputEvent, view: EditorView): boolean {
  if (inputType !== 'insertText' || data === null || view.state.selection.main.empty) return false;
  view.dispatch(view.state.replaceSelection(data), { userEvent: 'input.type', scrollIntoView: true });
  return true;
}

function createHoverText({ sentence, details }: FindingNote): Node {
  const fragment = new DocumentFragment();
  for (const textContent of [sentence, ...details])
    fragment.append(Object.assign(document.createElement('p'), { textContent }));
  return fragment;
}

function complete({ state, pos, explicit }: CompletionContext): CompletionResult | null {
  // Do not open the completion list after any other character, so that Enter still starts a new line.
  const isStarted = /(?:\w|\[|level: )$/.test(state.sliceDoc(state.doc.lineAt(pos).from, pos));
  const found = explicit || isStarted ? findCompletions(state.doc.toString(), pos) : undefined;
  if (found === undefined) return null;
  // List equally good matches in schema order.
  const options = found.options.map((option, index) => ({ ...option, boost: -index }));
  return { ...found, options, validFor: /^\w*$/ };
}
