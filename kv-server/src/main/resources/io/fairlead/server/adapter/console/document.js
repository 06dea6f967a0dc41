// One document: its editor, canary release, history and clients.
import { html, useEffect, useRef, useState } from 'htm/preact';
import { json, path } from './api.js';
import { Clients } from './clients.js';
import { mayChangeDocument, mayPublishIn } from './identity.js';
import { Ago, Badge, Card, Check, Empty, Failure, Place, useData, useEvents, useSettled } from './parts.js';
import { Canary, Delete, Publish, Version, Withdraw, ruleOf } from './publish.js';
import { link, useUnsavedWarning } from './route.js';
import { reason, t } from './text.js';
import { KINDS } from './timeline.js';
import { Clone } from './transfer.js';

const UNPUBLISHED = { content: '', version: 0 };

const orElse = (value) => (problem) => (problem.status === 404 ? value : Promise.reject(problem));

function typeOf(name) {
  const ending = name.split('.').at(-1).toLowerCase();
  return { yml: 'yaml', yaml: 'yaml', json: 'json', properties: 'properties', toml: 'toml' }[ending] ?? 'text';
}

export function Document({ place, identity, namespaces }) {
  const { namespace, group, name } = place;
  const address = (below, query) => path(['config', 'v1', 'documents', name, ...below], { namespace, group, ...query });
  const { data: published, problem, reload } = useData(() => json('GET', address([], { format: 'json', stale: true })).catch(orElse(UNPUBLISHED)), []);
  const { data: history, reload: reloadHistory } = useData(() => json('GET', address(['history'], { stale: true })).catch(orElse({ versions: [] })), []);
  const reloadAll = () => Promise.all([reload(), reloadHistory()]);
  useEvents(address(['events']), reloadAll);

  /** The text in the editor, the version that it is based on, and a number that changes when the editor must be reset. */
  const [draft, setDraft] = useState();
  const open = (base, text = base.content) => setDraft((before) => ({ text, base, opening: (before?.opening ?? 0) + 1 }));
  const [dialog, setDialog] = useState();
  const [showsSecrets, setShowsSecrets] = useState(false);
  const isChanged = Boolean(draft) && draft.text !== draft.base.content;
  useUnsavedWarning(isChanged);
  useEffect(() => {
    if (published && (!draft || (draft.base.version !== published.version && (!isChanged || draft.text === published.content)))) {
      open(published);
    }
  }, [published, isChanged]);

  const settled = useSettled(isChanged ? draft.text : undefined, 400);
  const { data: check } = useData(async () => settled !== undefined
    && json('POST', address(['validate'], { type: published.type }), { body: settled }), [settled]);
  const syntaxProblem = isChanged ? check?.problem : undefined;

  const change = async (method, below, query, body) => {
    await json(method, address(below, query), { body }).finally(reloadAll);
  };
  const mayChange = mayChangeDocument(identity, place);
  const exists = published?.version > 0;
  const ask = (view, more) => () => setDialog({ view, published, ...more });
  return html`
    <p class="crumbs"><a href=${link(['config'])}>${t('Configuration')}</a></p>
    <div class="top">
      <h1>${name}</h1>
      ${published && html`<${Badge} kind="plain">${exists ? t('version {0}', published.version) : t('not published')}<//>`}
      <${Place} ...${place} />
      <span class="space"></span>
      ${exists && html`<a class="button" href=${link(['compare'], { from: namespace, group, document: name })}>${t('Compare')}</a>
        ${mayPublishIn(identity, '') && html`<button onClick=${ask(Clone, { namespace, namespaces, group, documents: [name] })}>${t('Clone')}</button>`}
        ${mayChange && html`<button class="danger" onClick=${ask(Delete)}>${t('Delete')}</button>`}`}
      ${mayChange && html`<button disabled=${!isChanged} onClick=${() => open(published)}>${t('Discard changes')}</button>
        <button class="primary" disabled=${!isChanged} onClick=${ask(Publish, { draft, onCanary: () => open(published) })}>${t('Review and publish')}</button>`}
    </div>
    <${Failure} problem=${problem} />
    ${isChanged && published.version !== draft.base.version && draft.text !== published.content && html`<p class="notice bad" role="alert">
      ${t('The document was changed while you were editing. Review the differences before you publish.')}
      ${' '}<button onClick=${() => setDraft({ ...draft, base: published })}>${t('Keep my edits')}</button></p>`}
    ${published?.gray && html`<div class="notice some">
      <span>${t('Canary release: clients with {0} get version {1} instead of this text.', ruleOf(published.gray), published.gray.version)}</span>
      <span class="space"></span>
      <button onClick=${ask(Canary, { mayChange })}>${mayChange ? t('Review and promote') : t('Show changes')}</button>
      ${mayChange && html`<button disabled=${isChanged} onClick=${() => open(published, published.gray.content)}>${t('Edit canary')}</button>
        <button onClick=${ask(Withdraw)}>${t('Withdraw')}</button>`}</div>`}
    <div class="columns">
      ${draft && html`<section class="card">
        <div class="top"><small>${published.type ?? typeOf(name)}${!mayChange && ` · ${t('read only')}`}</small><span class="space"></span>
          <${Check} label=${t('Show secrets')} checked=${showsSecrets} onChange=${() => setShowsSecrets(!showsSecrets)} /></div>
        ${syntaxProblem && html`<p class="notice bad" role="alert">${reason(syntaxProblem)}</p>`}
        <${Editor} key=${draft.opening} text=${draft.text} type=${published.type ?? typeOf(name)} label=${name} problem=${syntaxProblem}
          isReadOnly=${!mayChange} showsSecrets=${showsSecrets} onChange=${(text) => setDraft((now) => ({ ...now, text }))} />
      </section>`}
      <aside>
        ${history && html`<${History} versions=${history.versions} published=${published} onOpen=${(version) => ask(Version, { version, mayChange })()} />`}
        ${published && html`<${Clients} address=${address} published=${published} />`}
      </aside>
    </div>
    ${dialog && html`<${dialog.view} ...${dialog} place=${place} address=${address} change=${change} syntaxProblem=${syntaxProblem}
      onChanged=${reloadAll} onClose=${() => setDialog()} />`}`;
}

function Editor({ problem, showsSecrets, ...options }) {
  const parent = useRef();
  const [editor, setEditor] = useState();
  useEffect(() => {
    const opened = import('./editor.js').then(({ openEditor }) => parent.current && openEditor(parent.current, { ...options, showsSecrets }));
    opened.then(setEditor);
    return () => opened.then((one) => one?.close());
  }, []);
  useEffect(() => editor?.mark(problem), [editor, problem]);
  useEffect(() => editor?.showSecrets(showsSecrets), [editor, showsSecrets]);
  return html`<div class="editor" ref=${parent}></div>`;
}

const History = ({ versions, published, onOpen }) => html`<${Card} title=${t('History')}>
  ${versions.length === 0 && html`<${Empty}>${t('No versions yet.')}<//>`}
  <ol class="versions">${versions.map((version) => html`<li key=${version.version}>
    ${version.md5 ? html`<button class="fold" aria-label=${t('version {0}', version.version)} onClick=${() => onOpen(version)}>${version.version}</button>`
      : html`<span>${version.version}</span>`}
    <div>${reason(version.comment)}${' '}
      ${version.version === published?.version && html`<${Badge} kind="good">${t('current')}<//>`}
      ${version.action !== 'published' && html`<${Badge} kind=${KINDS[version.action].kind}>
        ${version.action === 'gray' ? t('canary: {0}', ruleOf(version)) : KINDS[version.action].text()}<//>`}
      <small><${Ago} millis=${Date.parse(version.time)} /> · ${version.user || version.address}</small></div>
  </li>`)}</ol><//>`;
