// What the pages are made of.
import { createContext, html, useCallback, useContext, useEffect, useRef, useState } from 'htm/preact';
import { Operation, Problem, currentOperation } from './api.js';
import { ago, moment, number, reason, t } from './text.js';

/** The number of rows shown until the user requests more, because a table with thousands of rows is slow to render. */
const ROWS = 100;

const LONGEST_PAUSE_MILLIS = 10_000;

const unknownOutcome = () => t('The outcome is unknown: the change may have been made, or may still be made. Check before you try again.');

/** What went wrong, in words. */
export function wordsOf(problem) {
  const words = problem instanceof Problem
    ? problem.status === 0 ? t('The server is not responding.') : reason(problem.message)
    : problem.message ?? String(problem);
  return problem.isOutcomeUnknown && !words.includes(unknownOutcome()) ? `${unknownOutcome()} ${words}` : words;
}

const isJson = (value) => Array.isArray(value) || value?.constructor === Object;

const isEqual = (a, b) => a === b || (isJson(a) && isJson(b) && Object.keys(a).length === Object.keys(b).length
  && Object.keys(a).every((key) => key in b && isEqual(a[key], b[key])));

/**
 * The result of `load`, which is loaded again when `inputs` change or `reload` is called. The previous result stays until
 * then, and also if the new one is equal. A response that arrives after that of a later request is dropped.
 */
export function useData(load, inputs) {
  const [state, setState] = useState({});
  const turns = useRef({ started: 0, shown: 0 }).current;
  const reload = useCallback(async () => {
    const turn = ++turns.started;
    const startedIn = currentOperation();
    const next = await (async () => load())().then((data) => (before) => ({ data: isEqual(before.data, data) ? before.data : data }),
      (problem) => (before) => ({ ...before, problem }));
    if (startedIn?.isDisconnected || (startedIn ?? currentOperation())?.signal.aborted) {
      // This request has ended together with the action of a dialog.
      setTimeout(() => turn > turns.shown && reload(), 100);
    } else if (turn > turns.shown) {
      turns.shown = turn;
      setState(next);
    }
  }, inputs);
  useEffect(() => {
    reload();
    return () => { turns.shown = turns.started; };
  }, [reload]);
  return { ...state, reload };
}

/**
 * Calls `action` periodically while the page is visible, and when it becomes visible. The console polls, because all tabs share
 * six HTTP/1.1 connections, which event streams would occupy. After a slow call it pauses longer, to leave some of them free.
 */
export function useEvery(millis, action) {
  const newest = useRef(action);
  newest.current = action;
  useEffect(() => {
    const end = new AbortController();
    let isRunning = false;
    let timer;
    const turn = async () => {
      if (isRunning || document.hidden || end.signal.aborted) {
        return;
      }
      clearTimeout(timer);
      isRunning = true;
      const start = performance.now();
      try {
        await newest.current();
      } finally {
        isRunning = false;
        timer = setTimeout(turn, Math.max(millis, Math.min(2 * (performance.now() - start), LONGEST_PAUSE_MILLIS)));
      }
    };
    timer = setTimeout(turn, millis);
    document.addEventListener('visibilitychange', turn, { signal: end.signal });
    return () => end.abort();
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

/** A list to choose from. `options` are pairs of a value and its text. */
export const Choice = ({ label, options, onChange, inline, ...select }) => html`<label class=${inline ? 'inline' : 'field'}><span>${label}</span>
  <select ...${select} onChange=${(event) => onChange?.(event.target.value)}>
    ${options.map(([value, text]) => html`<option key=${value} value=${value}>${text}</option>`)}</select></label>`;

export const Check = ({ label, type = 'checkbox', ...input }) => html`<label class="check"><input type=${type} ...${input} /> ${label}</label>`;

/** Buttons of which one is pressed. `options` are a value, its text and a count. */
export const Tabs = ({ label, options, value, onChange }) => html`<div class="tabs" role="group" aria-label=${label}>
  ${options.map(([id, text, count]) => html`<button key=${id} type="button" aria-pressed=${id === value} onClick=${() => onChange(id)}>
    ${text}${count !== undefined && html` <span class="count">${number(count)}</span>`}</button>`)}</div>`;

export const Card = ({ title, more, children }) => html`<section class="card">
  ${title && html`<div class="top"><h2>${title}</h2><span class="space"></span>${more}</div>`}${children}</section>`;

/** Maps the ID of a namespace to its label, which includes the display name if it has one. */
export const NamespaceLabels = createContext(new Map());

export function useNamespaceLabel() {
  const labels = useContext(NamespaceLabels);
  return (namespace) => labels.get(namespace) ?? namespace;
}

const NamespaceLabel = ({ namespace }) => useNamespaceLabel()(namespace);

/** The namespace that a page lists; empty for all. */
export const Scope = ({ namespace }) =>
  html`<span class="place">${namespace ? html`<${NamespaceLabel} namespace=${namespace} />` : t('All namespaces')}</span>`;

/** Says where a service or document is, so that two environments never look the same. */
export const Place = ({ namespace, group }) => html`<span class="place">${t('Namespace')} <b><${NamespaceLabel} namespace=${namespace} /></b>
  ${group && group !== DEFAULT_GROUP && html`${' '}· ${t('Group')} <b>${group}</b>`}</span>`;

export const DEFAULT_GROUP = 'DEFAULT_GROUP';

const compare = (a, b) => (typeof a === 'string' ? a.localeCompare(b, undefined, { numeric: true }) : a - b);

export const sortedBy = (items, ...keys) =>
  items.toSorted((a, b) => keys.reduce((order, key) => order || compare(key(a), key(b)), 0));

/**
 * Rows under headings; a row is made by `row` when it is shown. A heading is a text, `{ title, by }` to sort by it, or
 * `{ control }`; one that is false is left out. On a phone, each row is a card, and its cells are labeled with the headings.
 * If the items are a page of a `list` from `useList`, the server sorts them, and `by` is its name for the order.
 */
export function Table({ headings, items, row, empty, rows = ROWS, list }) {
  const [shown, setShown] = useState(rows);
  const ownOrder = useState({});
  const [order, setOrder] = list?.order ?? ownOrder;
  if (items.length === 0) {
    return html`<${Empty}>${empty}<//>`;
  }
  const columns = headings.filter((one) => one !== false).map((one) => (typeof one === 'string' ? { title: one } : one));
  const by = !list && columns.find(({ title }) => title && title === order.title)?.by;
  const sorted = by ? sortedBy(items, by) : items;
  const labels = Object.fromEntries(columns.map(({ title = '' }, i) => [`--label${i + 1}`, JSON.stringify(title)]));
  const heading = ({ title, by: key, control }) => html`<th scope="col"
    aria-sort=${key && title === order.title ? (order.isReversed ? 'descending' : 'ascending') : undefined}>${control ?? (key
      ? html`<button class="sort" onClick=${() => setOrder({ title, by: key, isReversed: title === order.title && !order.isReversed })}>${title}</button>`
      : title || html`<span class="unseen">${t('Actions')}</span>`)}</th>`;
  return html`
    <div class="scroll"><table style=${labels}>
      <thead><tr>${columns.map(heading)}</tr></thead>
      <tbody>${(by && order.isReversed ? sorted.toReversed() : sorted).slice(0, shown).map(row)}</tbody>
    </table></div>
    ${items.length > shown && html`<button class="more" type="button" onClick=${() => setShown(shown + 5 * rows)}>
      ${t('Show more ({0} of {1} shown)', number(shown), number(items.length))}</button>`}`;
}

/** The rows that are ticked, by their IDs. Only those of `ids` count, so a filter never hides what an action affects. */
export function useSelection(ids) {
  const [ticked, setTicked] = useState(new Set());
  const selected = ids.filter((id) => ticked.has(id));
  const box = (label, isChecked, next) =>
    html`<input type="checkbox" aria-label=${label} checked=${isChecked} onChange=${() => setTicked(next())} />`;
  return {
    selected,
    clear: () => setTicked(new Set()),
    heading: { control: box(t('Select all'), ids.length > 0 && selected.length === ids.length, () => new Set(selected.length === ids.length ? [] : ids)) },
    cell: (id, name = id) => html`<td class="tick">${box(t('Select {0}', name), ticked.has(id),
      () => new Set(ticked.has(id) ? selected.filter((other) => other !== id) : [...selected, id]))}</td>`,
  };
}

let reportOutcome = () => {};

/** Says what became of the actions whose dialogs were closed before they ended, until the user dismisses it. */
export function Outcomes() {
  const [all, setAll] = useState([]);
  reportOutcome = (title, text) => setAll((before) => [...before, { title, text }]);
  return all.map((one) => html`<p class="banner some" role="alert"><b>${one.title}</b> ${one.text}
    ${' '}<button onClick=${() => setAll(all.filter((other) => other !== one))}>${t('Close')}</button></p>`);
}

/**
 * Asks before something is done; `children` say what it will do, and `place` names its namespace. Without `action`, it only
 * shows something. It stays open if `onDone` fails or returns `KEEP_OPEN`. Cancel and Escape abort the requests of `onDone`.
 */
export function Dialog({ title, place, action, isDangerous, isDisabled, isWide, onDone, onClose, children }) {
  const dialog = useRef();
  const [problem, setProblem] = useState();
  const [isBusy, setBusy] = useState(false);
  const running = useRef();
  useEffect(() => {
    const opener = document.activeElement;
    dialog.current.showModal();
    return () => setTimeout(() => document.activeElement === document.body && opener?.focus());
  }, []);
  const act = async (event) => {
    event.preventDefault();
    const form = event.target;
    const operation = new Operation();
    running.current = operation;
    setBusy(true);
    setProblem();
    const { result, failure } = await operation.run(async () => ({ result: await onDone(Object.fromEntries(new FormData(form))) }))
      .catch((cause) => ({ failure: Object.assign(cause, { isOutcomeUnknown: operation.isOutcomeUnknown }) }));
    running.current = undefined;
    setBusy(false);
    if (operation.signal.aborted) {
      if (operation.isOutcomeUnknown || operation.hasChanged) {
        reportOutcome(title, operation.isOutcomeUnknown ? unknownOutcome() : t('It was too late to cancel: all or part of the change has been made.'));
      }
    } else if (failure && !form.isConnected) {
      reportOutcome(title, wordsOf(failure));
    } else if (failure) {
      setProblem(failure);
    } else if (result !== KEEP_OPEN) {
      onClose();
    }
  };
  const cancel = ({ target }) => {
    if (!suspended.delete(target)) {
      running.current?.abort();
      onClose();
    }
  };
  return html`<dialog ref=${dialog} class=${isWide ? 'wide' : ''} onClose=${cancel} aria-label=${title}>
    <form onSubmit=${act}>
      <h2>${title}</h2>
      ${place && html`<p><${Place} ...${place} /></p>`}
      ${children}
      <${Failure} problem=${problem} />
      <div class="buttons">
        <button type="button" onClick=${() => { running.current?.abort(); dialog.current.close(); }}>${action ? t('Cancel') : t('Close')}</button>
        ${action && html`<button class=${isDangerous ? 'primary danger' : 'primary'} disabled=${isBusy || isDisabled}>${action}</button>`}
      </div>
    </form>
  </dialog>`;
}

const suspended = new WeakSet();

/** Hides the open dialogs, which would block all other input, and returns a function that shows them again with their content. */
export function suspendDialogs() {
  const dialogs = document.querySelectorAll('dialog[open]');
  for (const dialog of dialogs) {
    suspended.add(dialog);
    dialog.close();
  }
  return () => setTimeout(() => dialogs.forEach((dialog) => dialog.isConnected && dialog.showModal()));
}

export const KEEP_OPEN = Symbol('keep the dialog open');

/**
 * A field with its name, and what else is to be known. It begins with its `defaultValue`: a `value` would replace what is being
 * typed whenever the page is rendered again.
 */
export const Field = ({ label, hint, ...input }) => html`<div class="field">
  <label><span>${label}</span><input ...${input} aria-describedby=${hint && `about-${input.name}`} /></label>
  ${hint && html`<small id=${`about-${input.name}`}>${hint}</small>`}</div>`;

/** A value that follows `value` when it has not changed for a moment, for requests while the user types. */
export function useSettled(value, millis = 300) {
  const [settled, setSettled] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), millis);
    return () => clearTimeout(timer);
  }, [value]);
  return settled;
}
