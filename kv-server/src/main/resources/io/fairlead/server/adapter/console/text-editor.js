// The editor with its toolbar, and the syntax check of its text.
import { html, useEffect, useRef, useState } from 'htm/preact';
import { json } from './api.js';
import { addressOf } from './drafts.js';
import { Encrypt } from './encrypt.js';
import { Check, Failure, useData, useSettled } from './parts.js';
import { reason, t } from './text.js';

/** The syntax error of a text, shortly after the last keystroke. An undefined text is not checked. */
export function useSyntaxProblem(place, type, text) {
  const settled = useSettled(text, 400);
  const { data } = useData(async () => settled !== undefined && json('POST', addressOf(place, ['validate'], { type }), { body: settled }), [settled]);
  return text === undefined ? undefined : data?.problem;
}

/** The editor reads `text` again only when `opening` or `type` changes. */
export function TextEditor({ place, type, text, opening, note, problem, isReadOnly, onChange }) {
  const parent = useRef();
  const [editor, setEditor] = useState();
  const [cursor, setCursor] = useState();
  const [showsSecrets, setShowsSecrets] = useState(false);
  const [failure, setFailure] = useState();
  useEffect(() => {
    const opened = import('./editor.js').then(({ openEditor }) =>
      parent.current && openEditor(parent.current, { text, type, label: place.name, isReadOnly, showsSecrets, onChange }), setFailure);
    opened.then(setEditor);
    setCursor();
    return () => opened.then((one) => one?.close());
  }, [opening, type]);
  useEffect(() => editor?.mark(problem), [editor, problem]);
  useEffect(() => editor?.showSecrets(showsSecrets), [editor, showsSecrets]);
  return html`
    <div class="top"><small>${[type, note, isReadOnly && t('read only')].filter(Boolean).join(' · ')}</small><span class="space"></span>
      <button disabled=${!editor} onClick=${() => editor.find()}>${t('Find')}</button>
      ${!isReadOnly && html`<button disabled=${!editor} onClick=${() => setCursor(editor.cursor())}>${t('Encrypt a value')}</button>`}
      <${Check} label=${t('Show secrets')} checked=${showsSecrets} onChange=${() => setShowsSecrets(!showsSecrets)} /></div>
    <${Failure} problem=${failure} />
    ${problem && html`<p class="notice bad" role="alert">${reason(problem)}</p>`}
    <div class="editor" key="editor" ref=${parent}></div>
    ${cursor && html`<${Encrypt} place=${place} type=${type} cursor=${cursor} onClose=${() => setCursor()} />`}`;
}
