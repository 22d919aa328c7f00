import { HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import { EditorView } from '@codemirror/view';
import { tags } from '@lezer/highlight';

const MONOSPACE = 'ui-monospace, monospace';

/** The editor's theme. The page's stylesheet does not apply inside the shadow root, but its CSS colour variables are inherited. */
export const EDITOR_THEME = [
  syntaxHighlighting(
    HighlightStyle.define([
      { tag: tags.propertyName, color: 'var(--accent)' },
      { tag: tags.string, color: 'var(--good)' },
      { tag: tags.comment, color: 'var(--muted)', fontStyle: 'italic' },
      { tag: [tags.punctuation, tags.meta], color: 'var(--muted)' },
    ]),
  ),
  EditorView.theme({
    '&': { flex: '1', minWidth: '0', fontSize: '0.8125rem' },
    '&.cm-focused': { outline: '1px solid var(--accent)' },
    '.cm-scroller': { height: '100%', fontFamily: MONOSPACE, lineHeight: '1.25rem' },
    '.cm-content': { padding: '0.5rem 0', caretColor: 'var(--ink)' },
    '.cm-gutters': { border: '0', background: 'var(--ground)', color: 'var(--muted)' },
    '.cm-lineNumbers .cm-gutterElement': { paddingRight: '0.5rem' },
    '.deciding': { background: 'var(--tint)' },

    // CodeMirror draws underlines and markers with data: images, which the Content-Security-Policy blocks.
    '.cm-lintRange': {
      padding: '0',
      backgroundImage: 'none',
      textDecoration: 'underline wavy var(--severity) 1px',
      textDecorationSkipInk: 'none',
      textUnderlineOffset: '3px',
    },
    '.cm-gutter-lint': { width: '1.2rem' },
    '.cm-gutter-lint .cm-gutterElement': { padding: '0.375rem 0 0 0.625rem' },
    '.cm-lint-marker': {
      width: '0.5rem',
      height: '0.5rem',
      borderRadius: '50%',
      background: 'var(--severity)',
      content: 'normal',
    },
    '.cm-lintRange-error, .cm-lint-marker-error, .cm-diagnostic-error': { '--severity': 'var(--bad)' },
    '.cm-lintRange-warning, .cm-lint-marker-warning, .cm-diagnostic-warning': { '--severity': 'var(--warm)' },
    '.cm-lintRange-info, .cm-lint-marker-info, .cm-diagnostic-info': { '--severity': 'var(--accent)' },

    '.cm-tooltip': {
      maxWidth: 'min(30rem, 100vw - 2rem)',
      overflow: 'hidden auto',
      border: '1px solid var(--edge)',
      borderRadius: '0.375rem',
      background: 'var(--ground)',
      boxShadow: '0 0.25rem 1rem #0003',
    },
    '.cm-diagnostic': { margin: '0', padding: '0.6rem 0.75rem', borderLeft: '3px solid var(--severity)' },
    '.cm-diagnostic + .cm-diagnostic': { borderTop: '1px solid var(--line)' },
    '.cm-diagnostic p': { margin: '0' },
    '.cm-diagnostic p:first-child': { fontWeight: '600' },
    '.cm-diagnostic p + p': { marginTop: '0.25rem', color: 'var(--muted)' },
    '.cm-diagnosticAction': {
      margin: '0.5rem 0 0',
      padding: '0.2rem 0.6rem',
      border: '1px solid var(--accent)',
      borderRadius: '0.375rem',
      background: 'none',
      color: 'var(--accent)',
      fontWeight: '600',
      textAlign: 'left',
    },
    '.cm-tooltip.cm-tooltip-autocomplete > ul': {
      minWidth: '12rem',
      maxHeight: '18rem',
      fontFamily: MONOSPACE,
    },
    '.cm-tooltip.cm-tooltip-autocomplete > ul > li': { padding: '0.25rem 0.6rem' },
    '.cm-tooltip.cm-tooltip-autocomplete > ul > li[aria-selected]': {
      background: 'var(--accent)',
      color: 'var(--ground)',
    },
  }),
];
