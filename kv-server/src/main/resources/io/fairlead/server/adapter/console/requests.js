// The list of change requests, and the switch that protects a namespace.
import { html, useState } from 'htm/preact';
import { callRequests, protection } from './drafts.js';
import { Ago, Card, Dialog, Failure, Scope, Table, Tabs, useData, useEvery } from './parts.js';
import { ChangeRequest, State } from './request.js';
import { link, setQuery } from './route.js';
import { number, t } from './text.js';

const PERIOD_MILLIS = 5000;
const PAGE = 50;
const MOST_NAMES = 3;

export default function Requests({ parts: [id], ...page }) {
  return id ? html`<${ChangeRequest} key=${id} id=${id} onChanged=${page.reviews.reload} />` : html`<${List} ...${page} />`;
}

function List({ namespace, query: { state = 'open', before }, identity, reviews }) {
  const { data, problem, reload } = useData(() => callRequests('GET', [], { namespace, state, before, limit: PAGE + 1 }), [state, before]);
  useEvery(PERIOD_MILLIS, () => Promise.all([reload(), reviews.reload()]));
  return html`
    <div class="top"><h1>${t('Change requests')}</h1><${Scope} namespace=${namespace} /></div>
    ${namespace ? html`<${Protection} namespace=${namespace} identity=${identity} />`
    : html`<p class="summary">${t('Choose a namespace to see whether it requires approval.')}</p>`}
    <${Failure} problem=${problem} />
    <${Card}>
      <div class="top"><${Tabs} label=${t('Status')} value=${state} onChange=${(value) => setQuery({ state: value, before: '' })}
        options=${[['open', t('Pending')], ['closed', t('Published or closed')]].map(([id, text]) => [id, text, id === state ? data?.total : undefined])} /></div>
      ${data && html`<${Table} items=${data.requests.slice(0, PAGE)} empty=${t('No change requests. To create one, edit a document and choose Review and publish.')}
        headings=${[t('Change request'), !namespace && t('Namespace'), t('Status'), t('Documents'), t('Author'), t('Last change')]}
        row=${(one) => html`<tr key=${one.id}>
          <td class="first"><a class="name" href=${link(['requests', one.id])}>${`#${one.id} ${one.comment}`}</a></td>
          ${!namespace && html`<td>${one.namespace}</td>`}
          <td><${State} request=${{ ...one, stale: reviews.data?.outdated.includes(one.id) }} isWaiting=${reviews.data?.waiting.includes(one.id)} /></td>
          <td>${one.changes.slice(0, MOST_NAMES).map(({ name }) => name).join(', ')}
            ${one.changes.length > MOST_NAMES && html`${' '}<small>${t('and {0} more', number(one.changes.length - MOST_NAMES))}</small>`}</td>
          <td>${one.author}</td><td><${Ago} millis=${Date.parse(one.updated)} /></td></tr>`} />`}
      ${before && html`<button class="more" onClick=${() => setQuery({ before: '' })}>${t('Newest requests')}</button>`}${' '}
      ${data?.requests.length > PAGE && html`<button class="more" onClick=${() => setQuery({ before: data.requests[PAGE - 1].id })}>${t('Older requests')}</button>`}
    <//>`;
}

function Protection({ namespace, identity }) {
  const { data, problem, reload } = useData(() => protection('GET', namespace), []);
  const isProtected = data?.protected;
  useEvery(PERIOD_MILLIS, reload);
  const [wanted, setWanted] = useState();
  const actionOf = (protects) => (protects ? t('Require approval') : t('Stop requiring approval'));
  const unprotected = t('Each user who may write a document can publish it without approval.');
  return html`
    <${Failure} problem=${problem} />
    ${isProtected !== undefined && html`<div class="notice ${isProtected ? 'info' : 'plain'}">
      <span>${isProtected ? t('This namespace is protected: a second person must approve each change.') : unprotected}</span><span class="space"></span>
      ${identity.root && html`<button onClick=${() => setWanted(!isProtected)}>${actionOf(!isProtected)}</button>`}</div>`}
    ${data?.warnings?.map((warning) => html`<p key=${warning} class="notice some" lang="en">${warning}</p>`)}
    ${wanted !== undefined && html`<${Dialog} title=${actionOf(wanted)} action=${actionOf(wanted)} place=${{ namespace }} isDangerous=${!wanted}
      onDone=${() => protection(wanted ? 'PUT' : 'DELETE', namespace).then(reload)} onClose=${() => setWanted()}>
      <p>${wanted ? t('Direct publications will be refused in every protocol, also those of scripts. A rollback to the previous version and the withdrawal of a canary release stay immediate.')
    : unprotected}</p><//>`}`;
}
