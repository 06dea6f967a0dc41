// One document: its editor, canary release, history and clients.
import { html, useEffect, useState } from 'htm/preact';
import { json } from './api.js';
import { openRequest } from './change-dialog.js';
import { Clients } from './clients.js';
import { addressOf, concerns, ifMissing, loadDocument, loadReviews } from './drafts.js';
import { mayChangeDocument, mayPublishIn } from './identity.js';
import { Ago, Badge, Card, Empty, Failure, Place, useData, useEvery } from './parts.js';
import { Canary, Delete, Describe, Publish, Version, Withdraw, ruleOf } from './publish.js';
import { link, useUnsavedWarning } from './route.js';
import { reason, t } from './text.js';
import { TextEditor, useSyntaxProblem } from './text-editor.js';
import { KINDS } from './timeline.js';
import { Clone } from './transfer.js';

const PERIOD_MILLIS = 2000;
const REVIEWS_PERIOD_MILLIS = 10_000;

function typeOf(name) {
  const ending = name.split('.').at(-1).toLowerCase();
  return { yml: 'yaml', yaml: 'yaml', json: 'json', properties: 'properties', toml: 'toml' }[ending] ?? 'text';
}

export function Document({ place, identity, namespaces }) {
  const { namespace, group, name } = place;
  const address = (below, query) => addressOf(place, below, query);
  const { data: history, problem: historyProblem, reload: reloadHistory } = useData(
    () => json('GET', address(['history'], { stale: true })).catch(ifMissing({ versions: [] })), []);
  // Every change adds a version, so the text, which may be large, is loaded only then.
  const { data: published, problem, reload } = useData(() => loadDocument(place, { stale: true }), [history?.versions[0]?.version]);
  const { data: reviews, reload: reloadReviews } = useData(() => loadReviews(namespace), []);
  const reloadAll = () => Promise.all([reload(), reloadHistory()]);
  useEvery(PERIOD_MILLIS, problem || historyProblem ? reloadAll : reloadHistory);
  useEvery(REVIEWS_PERIOD_MILLIS, reloadReviews);

  /** The text in the editor, the version that it is based on, and a number that changes when the editor must be reset. */
  const [draft, setDraft] = useState();
  const open = (base, isCanary = false, text = base.content) =>
    setDraft((before) => ({ text, base, isCanary, opening: (before?.opening ?? 0) + Number(text !== before?.text) }));
  const [dialog, setDialog] = useState();
  const isChanged = Boolean(draft) && draft.text !== draft.base.content;
  const newest = (draft?.isCanary && published.gray) || published;
  useUnsavedWarning(isChanged);
  useEffect(() => {
    // The base of a merged text has no content. That text stays a draft, because publishing it records the resolution.
    const isPublished = () => 'content' in draft.base && draft.text === newest.content;
    if (newest && (!draft || (draft.base.version !== newest.version && (!isChanged || isPublished())))) {
      open(newest, newest !== published);
    }
  }, [newest, isChanged, draft?.base]);
  const type = newest?.type ?? typeOf(name);
  const syntaxProblem = useSyntaxProblem(place, newest?.type, isChanged ? draft.text : undefined);

  /** Makes the editor follow the published version again, if its text is the one that was saved. */
  const onSaved = async (saved) => {
    await reloadAll();
    setDraft((now) => (now.text === saved?.text ? { ...now, base: { content: now.text }, isCanary: false } : now));
  };
  const resolve = (merged, isCanary) => {
    if (merged.content !== draft.text || merged.from !== draft.base.version) {
      open({ version: merged.from, type: merged.type, canary: isCanary ? merged.canaryVersion : 0 }, isCanary, merged.content);
    }
    setDialog();
  };
  // The page is left in an effect, when saved text no longer counts as unsaved.
  const [proposed, setProposed] = useState();
  useEffect(() => proposed && openRequest(proposed), [proposed]);

  const mayChange = mayChangeDocument(identity, place);
  const exists = published?.version > 0;
  const previous = history?.versions.find(({ action, version }) => action === 'published' && (!exists || version < published.version));
  // A conflict of another text must not replace the user's edits.
  const ask = (view, more) => () => setDialog({ view, published, onResolve: mayChange && !isChanged && resolve, ...more });
  const askVersion = (version) => ask(Version, { version, isPrevious: version === previous });
  const hasDraft = isChanged || draft?.isCanary;
  return html`
    <p class="crumbs"><a href=${link(['config'])}>${t('Configuration')}</a></p>
    <div class="top">
      <h1>${name}</h1>
      ${published && html`<${Badge} kind="plain">${exists ? t('version {0}', published.version) : t('not published')}<//>`}
      <${Place} ...${place} />
      ${reviews?.isProtected && html`<${Badge} kind="info">${t('approval required')}<//>`}
      <span class="space"></span>
      ${exists && html`<a class="button" href=${link(['compare'], { from: namespace, group, document: name })}>${t('Compare')}</a>
        ${mayPublishIn(identity, '') && html`<button onClick=${ask(Clone, { namespace, namespaces, group, documents: [name] })}>${t('Clone')}</button>`}
        ${mayChange && html`<button class="danger" onClick=${ask(Delete)}>${t('Delete')}</button>`}`}
      ${mayChange && published && !exists && previous && html`<button onClick=${askVersion(previous)}>${t('Restore')}</button>`}
      ${mayChange && html`<button disabled=${!hasDraft} onClick=${() => open(published)}>${t('Discard changes')}</button>
        <button class="primary" disabled=${!hasDraft} onClick=${ask(Publish, { draft, onResolve: resolve })}>${t('Review and publish')}</button>`}
    </div>
    ${exists && html`<div class="top description">${published.description && html`<span>${published.description}</span>`}
      ${published.tags?.map((tag) => html`<span class="chip">${tag}</span>`)}
      ${mayChange && html`<button class="fold" onClick=${ask(Describe)}>${t('Edit description and tags')}</button>`}</div>`}
    <${Failure} problem=${problem} />
    ${reviews?.requests.filter((one) => concerns(one, place)).map(({ id, comment, author }) => html`<p class="notice info" key=${id}>
      <a href=${link(['requests', id])}>${t('Change request {0}', id)}</a><span>${comment}</span><span>${author}</span></p>`)}
    ${isChanged && (newest.version > draft.base.version || (!exists && draft.base.version > 0)) && html`<p class="notice some" role="status">
      ${t('The document was changed while you were editing. Review the differences before you publish.')}</p>`}
    ${published?.gray && html`<div class="notice some">
      <span>${t('Canary release: clients with {0} get version {1} instead of this text.', ruleOf(published.gray), published.gray.version)}</span>
      <span class="space"></span>
      <button onClick=${ask(Canary)}>${mayChange ? t('Review and promote') : t('Show changes')}</button>
      ${mayChange && html`<button disabled=${isChanged} onClick=${() => open(published.gray, true)}>${t('Edit canary')}</button>
        <button onClick=${ask(Withdraw)}>${t('Withdraw')}</button>`}</div>`}
    <div class="columns" key="columns">
      ${draft && html`<section class="card">
        <${TextEditor} place=${place} type=${type} text=${draft.text} opening=${draft.opening} note=${draft.isCanary && t('canary')} problem=${syntaxProblem}
          isReadOnly=${!mayChange} onChange=${(text) => setDraft((now) => ({ ...now, text }))} />
      </section>`}
      <aside>
        ${history && html`<${History} versions=${history.versions} published=${published} onOpen=${(version) => askVersion(version)()} />`}
        ${published && html`<${Clients} address=${address} />`}
      </aside>
    </div>
    ${dialog && html`<${dialog.view} ...${dialog} place=${place} mayChange=${mayChange} onSaved=${onSaved} onProposed=${setProposed}
      onChanged=${reloadAll} onClose=${() => setDialog()} />`}`;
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
