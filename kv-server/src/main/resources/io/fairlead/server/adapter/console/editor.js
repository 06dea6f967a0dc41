// The text editor. It lives in a shadow root, where its styles need no exception in the content security policy.
import { Compartment, EditorState } from '@codemirror/state';
import { Decoration, EditorView, WidgetType, drawSelection, highlightActiveLine, keymap, lineNumbers } from '@codemirror/view';
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { HighlightStyle, StreamLanguage, bracketMatching, syntaxHighlighting } from '@codemirror/language';
import { lintGutter, setDiagnostics } from '@codemirror/lint';
import { openSearchPanel, search, searchKeymap } from '@codemirror/search';
import { json } from '@codemirror/legacy-modes/mode/javascript';
import { properties } from '@codemirror/legacy-modes/mode/properties';
import { toml } from '@codemirror/legacy-modes/mode/toml';
import { yaml } from '@codemirror/legacy-modes/mode/yaml';
import { tags } from '@lezer/highlight';
import { CIPHER, maskOf, secretsIn } from './secrets.js';
import { t } from './text.js';

const MODES = { yaml, json, properties, toml };

const COLOURS = HighlightStyle.define([
  { tag: tags.comment, color: 'var(--faint)' },
  { tag: [tags.atom, tags.propertyName, tags.definition(tags.variableName), tags.keyword, tags.meta], color: 'var(--accent)' },
  { tag: [tags.string, tags.special(tags.string)], color: 'var(--string)' },
  { tag: [tags.number, tags.bool], color: 'var(--number)' },
]);

const THEME = EditorView.theme({
  '&': { color: 'var(--text)', backgroundColor: 'var(--page)', fontSize: '13px', height: '100%' },
  '&.cm-focused': { outline: '2px solid var(--accent)' },
  '.cm-scroller': { fontFamily: 'ui-monospace, monospace', lineHeight: '1.55' },
  '.cm-content': { caretColor: 'var(--text)' },
  '.cm-cursor': { borderLeftColor: 'var(--text)' },
  '.cm-gutters': { color: 'var(--faint)', backgroundColor: 'var(--page)', border: 'none' },
  '.cm-activeLine, .cm-activeLineGutter': { backgroundColor: 'var(--soft)' },
  '&.cm-focused > .cm-scroller > .cm-selectionLayer .cm-selectionBackground, .cm-selectionBackground': {
    backgroundColor: 'var(--selected)',
  },
  '.cm-tooltip': { color: 'var(--text)', backgroundColor: 'var(--page)', border: '1px solid var(--line)' },
  '.cm-panels': { color: 'var(--text)', backgroundColor: 'var(--soft)', borderColor: 'var(--line)' },
  '.cm-textfield, .cm-button': { color: 'var(--text)', background: 'var(--page)', border: '1px solid var(--line)', borderRadius: '6px', fontSize: '13px' },
  '.cm-panel.cm-search label': { fontSize: '13px' },
  '.cm-searchMatch': { backgroundColor: 'transparent', outline: '1px solid var(--some)' },
  '[data-note]::after': { content: 'attr(data-note)', marginLeft: '16px', font: '12px system-ui, sans-serif', color: 'var(--good)' },
  '.clear[data-note]::after': { color: 'var(--some)' },
});

const PHRASES = EditorState.phrases.of({
  Find: t('Find'), Replace: t('Replace with'), next: t('Next match'), previous: t('Previous match'), all: t('Select all'), 'match case': t('Match case'),
  regexp: t('Regular expression'), 'by word': t('Whole words'), replace: t('Replace match'), 'replace all': t('Replace all'), close: t('Close'),
  'Go to line': t('Go to line'), go: t('Continue'),
});

class Mask extends WidgetType {
  constructor(text) {
    super();
    this.text = text;
  }

  eq(other) {
    return other.text === this.text;
  }

  toDOM() {
    return Object.assign(document.createElement('span'), { textContent: this.text });
  }
}

const ENCRYPTED = Decoration.line({ attributes: { 'data-note': t('encrypted') } });
const CLEAR = Decoration.line({ class: 'clear', attributes: { 'data-note': t('not encrypted') } });
const PLACEHOLDER = /^\$\{[^:}]+}\s*$/;

/** Says after each line with secrets whether all of them are encrypted. A placeholder such as ${PASSWORD} is neither. */
const ENCRYPTION_NOTES = EditorView.decorations.compute(['doc'], ({ doc }) => {
  const notes = new Map();
  for (const [from, to] of secretsIn(doc.toString())) {
    const [secret, line] = [doc.sliceString(from, to), doc.lineAt(from).from];
    if (!PLACEHOLDER.test(secret) && notes.get(line) !== CLEAR) {
      notes.set(line, secret.startsWith(CIPHER) ? ENCRYPTED : CLEAR);
    }
  }
  return Decoration.set([...notes].map(([line, note]) => note.range(line)));
});

/** Hides secrets, except the one that is being typed. */
function masking() {
  let typedAt = -1;
  return [
    EditorState.transactionExtender.of((change) => {
      typedAt = change.docChanged ? change.newSelection.main.head : change.selection ? -1 : typedAt;
      return null;
    }),
    EditorView.decorations.compute(['doc', 'selection'], (state) => Decoration.set(secretsIn(state.doc.toString())
      .filter(([from, to]) => typedAt < from || typedAt > to)
      .map(([from, to]) => Decoration.replace({ widget: new Mask(maskOf(state.sliceDoc(from, to))) }).range(from, to)))),
  ];
}

/** An editor in `parent`; `onChange` hears the text whenever it has changed. */
export function openEditor(parent, { text, type, label, isReadOnly, showsSecrets, onChange }) {
  const root = parent.shadowRoot ?? parent.attachShadow({ mode: 'open' });
  const mode = MODES[type];
  const lineBreak = text.includes('\r\n') ? '\r\n' : '\n';
  const masks = new Compartment();
  const view = new EditorView({
    root,
    parent: root,
    state: EditorState.create({
      doc: text,
      extensions: [
        lineNumbers(), history(), drawSelection(), highlightActiveLine(), bracketMatching(), lintGutter(),
        keymap.of([...defaultKeymap, ...historyKeymap, ...searchKeymap]), search({ top: true }), EditorState.allowMultipleSelections.of(true),
        PHRASES, ENCRYPTION_NOTES,
        mode ? StreamLanguage.define(mode) : [],
        syntaxHighlighting(COLOURS), THEME, masks.of(showsSecrets ? [] : masking()), EditorState.readOnly.of(isReadOnly),
        EditorView.contentAttributes.of({ 'aria-label': label, tabindex: '0' }),
        EditorView.updateListener.of((update) => update.docChanged && onChange(update.state.doc.toJSON().join(lineBreak))),
      ],
    }),
  });
  return {
    close: () => view.destroy(),
    find: () => openSearchPanel(view),
    /** The line with the cursor, and a function that replaces a part of that line. */
    cursor: () => {
      const { head } = view.state.selection.main;
      const line = view.state.doc.lineAt(head);
      return {
        line: line.text, number: line.number, column: head - line.from,
        replace: (from, to, insert) => view.dispatch({ changes: { from: line.from + from, to: line.from + to, insert }, scrollIntoView: true }),
      };
    },
    showSecrets: (shows) => view.dispatch({ effects: masks.reconfigure(shows ? [] : masking()) }),
    /** Marks the place that a message such as "line 3, column 5: .." names; no message, no mark. */
    mark: (message) => {
      const [, line, column] = /line (\d+), column (\d+)/.exec(message ?? '') ?? [];
      const marks = [];
      if (line && line <= view.state.doc.lines) {
        const { from, to } = view.state.doc.line(Number(line));
        const at = Math.min(from + Math.max(0, column - 1), to);
        marks.push({ from: at, to: Math.max(at, to), severity: 'error', message });
      }
      view.dispatch(setDiagnostics(view.state, marks));
    },
  };
}
