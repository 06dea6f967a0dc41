// The list of documents, and the search in their text.
import { html, useEffect, useState } from 'htm/preact';
import { inNamespace, json, path } from './api.js';
import { Document } from './document.js';
import { mayChangeDocument, mayPublishIn } from './identity.js';
import { GroupFilter, Loading, Pager, useList } from './list.js';
import { Ago, Badge, Card, Check, DEFAULT_GROUP, Dialog, Failure, Field, Scope, Search, Table, Tabs, useData, useSettled } from './parts.js';
import { ruleOf } from './publish.js';
import { link, setQuery } from './route.js';
import { masked } from './secrets.js';
import { number, reason, t } from './text.js';
import { Clone, Export, Import, useTarget } from './transfer.js';

export default function Configuration({ parts, ...page }) {
  return parts.length === 3
    ? html`<${Document} key=${parts.join('/')} ...${page} place=${{ namespace: parts[0], group: parts[1], name: parts[2] }} />`
    : html`<${List} ...${page} />`;
}

const keyOf = ({ namespace, group, document }) => JSON.stringify([namespace, group, document]);

const DocumentLink = ({ one: { namespace, group, document } }) =>
  html`<a class="name" href=${link(['config', namespace, group, document])}>${document}</a>${group !== DEFAULT_GROUP && html` <small>${group}</small>`}`;

function List({ namespace, namespaces, query, identity }) {
  const [typed, setTyped] = useState(query.q ?? '');
  const [dialog, setDialog] = useState();
  const search = useSettled(typed.trim());
  useEffect(() => setQuery({ q: search }), [search]);
  const { group, state = 'published' } = query;
  const list = useList((page) => path(['config', 'v1', 'summary'], page), { ...inNamespace(namespace), q: search, group, state, stale: true });
  const { data, problem, reload } = list;
  const isTextSearch = query.text && search;
  const states = [['published', t('Published')], ['canary', t('Canary release')], ['deleted', t('Deleted')]];
  const button = (view, text, kind = '') => html`<button class=${kind} onClick=${() => setDialog({ view })}>${text}</button>`;
  return html`
    <div class="top">
      <h1>${t('Configuration')}</h1><${Scope} namespace=${namespace} /><span class="space"></span>
      <a class="button" href=${link(['compare'])}>${t('Compare')}</a>
      ${button(Export, t('Export'))}
      ${mayPublishIn(identity, '') && button(Clone, t('Clone'))}
      ${mayPublishIn(identity, namespace) && [button(Import, t('Import')), button(NewDocument, t('New document'), 'primary')]}
    </div>
    <${Failure} problem=${problem} />
    <${Card}>
      <div class="top">
        <${Search} label=${t('Search documents')} value=${typed} onInput=${setTyped} />
        <${Check} label=${t('Search in the text')} checked=${Boolean(query.text)} onChange=${() => setQuery({ text: query.text ? '' : '1' })} />
        ${data && !isTextSearch && html`<${Tabs} label=${t('Status')} value=${state} onChange=${(next) => setQuery({ state: next })}
          options=${states.map(([id, text]) => [id, text, data.counts[id]])} />`}
        ${data && html`<${GroupFilter} groups=${data.groups} value=${group} />`}
        <${Loading} list=${list} />
      </div>
      ${isTextSearch ? html`<${Matches} namespace=${namespace} group=${group} text=${search} />` : data && html`<${Table} items=${data.documents} list=${list}
        headings=${[{ title: t('Document'), by: 'name' }, !namespace && { title: t('Namespace'), by: 'namespace' }, t('Version'),
          t('Status'), t('Comment'), { title: t('Last change'), by: 'age' }]}
        empty=${search || group || state !== 'published' ? t('No documents match the search.') : t('No documents are published.')}
        row=${(one) => html`<tr key=${keyOf(one)}>
          <td class="first"><${DocumentLink} one=${one} /> ${one.tags?.map((tag) => html`<span class="chip">${tag}</span>`)}
            ${one.description && html`<div><small>${one.description}</small></div>`}</td>
          ${!namespace && html`<td>${one.namespace}</td>`}
          <td>${one.version}</td>
          <td>${one.gray && html`<${Badge} kind="some">${t('version {0} for {1}', one.gray.version, ruleOf(one.gray))}<//>`}
            ${one.deleted && html`<${Badge} kind="bad">${t('deleted')}<//> ${mayChangeDocument(identity, { ...one, name: one.document })
              && html`<a href=${link(['config', one.namespace, one.group, one.document])}>${t('Review and restore')}</a>`}`}</td>
          <td>${reason(one.comment)}</td>
          <td><${Ago} millis=${Date.parse(one.time)} /> <small>${one.user}</small></td>
        </tr>`} /><${Pager} list=${list} />`}
      ${search && state !== 'deleted' && data?.counts.deleted > 0 && html`<button class="more" onClick=${() => setQuery({ state: 'deleted', text: '' })}>
        ${t('Show the deleted documents that match ({0})', number(data.counts.deleted))}</button>`}
    <//>
    ${dialog && html`<${dialog.view} namespace=${namespace} namespaces=${namespaces} onChanged=${reload} onClose=${() => setDialog()} />`}`;
}

function Matches({ namespace, group, text }) {
  const address = path(['config', 'v1', 'search'], { ...inNamespace(namespace), group, text });
  const { data, problem } = useData(() => json('GET', address), [address]);
  // An excerpt, or a line of a longer value, lacks the key that shows it to be a secret. So only lines with a key are shown.
  const shown = (line) => (!line.startsWith('...') && /^\s*[#<[]|:(\s|$)|["'\w]\s*[:=]\s*[^\s=]/.test(line) ? masked(line) : '…');
  return html`<${Failure} problem=${problem} />${data && html`<${Table} items=${data.documents} empty=${t('No documents match the search.')}
    headings=${[t('Document'), !namespace && t('Namespace'), t('Lines')]}
    row=${(one) => html`<tr key=${keyOf(one)}><td class="first"><${DocumentLink} one=${one} /></td>${!namespace && html`<td>${one.namespace}</td>`}
      <td class="whole">${one.lines.map(({ line, text: excerpt, gray }) => html`<div><small>${line}</small> <code>${shown(excerpt)}</code>
        ${gray && html` <${Badge} kind="some">${t('canary')}<//>`}</div>`)}
        ${one.lineCount > one.lines.length && html`<small>${t('and {0} more', number(one.lineCount - one.lines.length))}</small>`}</td></tr>`} />`}`;
}

function NewDocument({ namespace, namespaces, onClose }) {
  const [target, targetControls] = useTarget(t('Namespace'), namespaces, namespace);
  return html`<${Dialog} title=${t('New document')} action=${t('Continue')} isDisabled=${!target} onClose=${onClose}
    onDone=${({ name, group }) => { location.hash = link(['config', target, group.trim() || DEFAULT_GROUP, name.trim()]); }}>
    ${targetControls}
    <${Field} label=${t('Name')} name="name" required pattern=".*\\S.*" hint=${t('The file extension determines the format: .yml, .json, .properties or .toml.')} />
    <${Field} label=${t('Group')} name="group" defaultValue=${DEFAULT_GROUP} />
  <//>`;
}
