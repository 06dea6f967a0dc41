// What the pages are made of.
import { html, useCallback, useEffect, useRef, useState } from 'htm/preact';
import { Problem, follow } from './api.js';
import { ago, moment, t } from './text.js';

/** How many rows are shown before somebody asks for more: a table of thousands takes long to draw and nobody reads it. */
const ROWS = 100;

/** What went wrong, in words. */
export const wordsOf = (problem) =>
  problem instanceof Problem
    ? problem.status === 0 ? t('The server is not responding.') : problem.message
    : String(problem);

/**
 * What `load` brings, loaded again whenever `inputs` change or `reload` is called; what was there stays until then.
 * An answer that comes behind a later one is dropped.
 */
export function useData(load, inputs) {
  const [state, setState] = useState({});
  const newest = useRef(0);
  const reload = useCallback(async () => {
    const turn = ++newest.current;
    try {
      const data = await load();
      if (turn === newest.current) {
        setState({ data });
      }
    } catch (problem) {
      if (turn === newest.current) {
        setState((before) => ({ ...before, problem }));
      }
    }
  }, inputs);
  useEffect(() => {
    reload();
    return () => newest.current++;
  }, [reload]);
  return { ...state, reload };
}

/** Calls `action` soon behind each event of a stream, once for those that come together. */
export function useEvents(address, action) {
  const newest = useRef(action);
  newest.current = action;
  useEffect(() => {
    const end = new AbortController();
    let timer;
    follow(address, end.signal, () => {
      timer ??= setTimeout(() => {
        timer = undefined;
        newest.current();
      }, 300);
    });
    return () => {
      end.abort();
      clearTimeout(timer);
    };
  }, [address]);
}

/** Calls `action` again and again, as long as the page is there, and never before it is done with the last time. */
export function useEvery(millis, action) {
  const newest = useRef(action);
  newest.current = action;
  useEffect(() => {
    let isWanted = true;
    let timer;
    const wait = () => { timer = isWanted && setTimeout(turn, millis); };
    const turn = async () => {
      await newest.current();
      wait();
    };
    wait();
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [millis]);
}

export const Failure = ({ problem }) => problem && html`<p class="failure" role="alert">${wordsOf(problem)}</p>`;

export const Badge = ({ kind, children }) => html`<span class="badge ${kind}">${children}</span>`;

export const Ago = ({ millis }) =>
  html`<time dateTime=${new Date(millis).toISOString()} title=${moment(millis)}>${ago(millis)}</time>`;

export const Empty = ({ children }) => html`<p class="empty">${children}</p>`;

/** A field that finds as one types. */
export function Search({ value, onInput, label }) {
  return html`<input class="search" type="search" value=${value} placeholder=${label} aria-label=${label}
    onInput=${(event) => onInput(event.target.value)} />`;
}

/** A field for a namespace, which suggests those that are `known`. */
export const Namespace = ({ value, known, onChange }) => html`<label class="inline">${t('Namespace')}
  <input defaultValue=${value} list="namespaces" onChange=${(event) => onChange(event.target.value || known[0])} /></label>
  <datalist id="namespaces">${known.map((name) => html`<option value=${name} />`)}</datalist>`;

/** Rows under headings; a row is made by `row` when it is shown. */
export function Table({ headings, items, row, empty }) {
  const [shown, setShown] = useState(ROWS);
  if (items.length === 0) {
    return html`<${Empty}>${empty}<//>`;
  }
  return html`
    <div class="scroll"><table>
      <thead><tr>${headings.map((heading) => html`<th scope="col">${heading}</th>`)}</tr></thead>
      <tbody>${items.slice(0, shown).map(row)}</tbody>
    </table></div>
    ${items.length > shown && html`<button class="more" onClick=${() => setShown(shown + 5 * ROWS)}>
      ${t('Show more ({0} of {1} shown)', shown, items.length)}</button>`}`;
}

/** Asks before something is done; `children` say what it will do. */
export function Dialog({ title, action, isDangerous, onDone, onClose, children }) {
  const dialog = useRef();
  const [problem, setProblem] = useState();
  const [isBusy, setBusy] = useState(false);
  useEffect(() => dialog.current.showModal(), []);
  const act = async (event) => {
    event.preventDefault();
    setBusy(true);
    try {
      await onDone(Object.fromEntries(new FormData(event.target)));
      onClose();
    } catch (failure) {
      setProblem(failure);
      setBusy(false);
    }
  };
  return html`<dialog ref=${dialog} onClose=${onClose} aria-label=${title}>
    <form onSubmit=${act}>
      <h2>${title}</h2>
      ${children}
      <${Failure} problem=${problem} />
      <div class="buttons">
        <button type="button" onClick=${() => dialog.current.close()}>${t('Cancel')}</button>
        <button class=${isDangerous ? 'danger' : 'primary'} disabled=${isBusy}>${action}</button>
      </div>
    </form>
  </dialog>`;
}

/**
 * A field with its name, and what else is to be known. It begins with its `defaultValue`: a `value` would replace what is being
 * typed whenever the page is drawn anew.
 */
export const Field = ({ label, hint, ...input }) => html`<div class="field">
  <label><span>${label}</span><input ...${input} aria-describedby=${hint && `about-${input.name}`} /></label>
  ${hint && html`<small id=${`about-${input.name}`}>${hint}</small>`}</div>`;

/** Lines that were taken out, and that came. */
export const Difference = ({ parts }) => html`<pre class="difference">${parts.map((part) =>
  part.value.split('\n').slice(0, part.value.endsWith('\n') ? -1 : undefined).map((line) =>
    html`<span class=${part.added ? 'added' : part.removed ? 'removed' : ''}>${part.added ? '+' : part.removed ? '-' : ' '} ${line}${'\n'}</span>`))}</pre>`;
