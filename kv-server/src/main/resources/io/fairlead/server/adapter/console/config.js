// The list of documents, and the search in their text.
import { html, useEffect, useState } from 'htm/preact';
import { inNamespace, json, path } from './api.js';
import { Document } from './document.js';
import { mayPublishIn } from './identity.js';
import { Ago, Badge, Card, Check, DEFAULT_GROUP, Dialog, Failure, Field, Scope, Search, Table, sortedBy, useData, useEvery, useSettled } from './parts.js';
import { ruleOf } from './publish.js';
import { link, setQuery } from './route.js';
import { masked } from './secrets.js';
import { number, reason, t } from './text.js';
import { Clone, Export, Import, useTarget } from './transfer.js';

const PERIOD_MILLIS = 5000;

export default function Configuration({ parts, ...page }) {
  return parts.length === 3
    ? html`<${Document} key=${parts.join('/')} ...${page} place=${{ namespace: parts[0], group: parts[1], name: parts[2] }} />`
    : html`<${List} ...${page} />`;
}

const keyOf = ({ namespace, group, document }) => JSON.stringify([namespace, group, document]);

const DocumentLink = ({ one: { namespace, group, document } }) =>
  html`<a class="name" href=${link(['config', namespace, group, document])}>${document}</a>${group !== DEFAULT_GROUP && html` <small>${group}</small>`}`;

async function documentsIn(namespace) {
  const names = namespace ? [namespace] : (await json('GET', '/config/v1/namespaces?stale')).namespaces;
  const documents = [];
  for (const one of names) {
    documents.push((await json('GET', path(['config', 'v1', 'documents'], { namespace: one, stale: true }))).documents);
  }
  return sortedBy(documents.flat(), (one) => one.document, (one) => one.namespace);
}

function List({ namespace, namespaces, query, identity }) {
  const [typed, setTyped] = useState(query.q ?? '');
  const [dialog, setDialog] = useState();
  const search = useSettled(typed.trim());
  useEffect(() => setQuery({ q: search }), [search]);
  const { data: all, problem, reload } = useData(() => documentsIn(namespace), []);
  useEvery(namespace ? PERIOD_MILLIS : 3 * PERIOD_MILLIS, reload);
  const some = all?.filter(({ group, document }) => `${group}/${document}`.toLowerCase().includes(search.toLowerCase()));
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
      </div>
      ${query.text && search ? html`<${Matches} namespace=${namespace} text=${search} />` : some && html`<${Table} items=${some}
        headings=${[{ title: t('Document'), by: (one) => one.document }, !namespace && { title: t('Namespace'), by: (one) => one.namespace }, t('Version'),
          { title: t('Canary release'), by: ({ gray }) => (gray ? 0 : 1) }, t('Comment'), { title: t('Last change'), by: ({ time }) => -Date.parse(time) }]}
        empty=${all.length ? t('No documents match the search.') : t('No documents are published.')}
        row=${(one) => html`<tr key=${keyOf(one)}>
          <td class="first"><${DocumentLink} one=${one} /></td>
          ${!namespace && html`<td>${one.namespace}</td>`}
          <td>${one.version}</td>
          <td>${one.gray && html`<${Badge} kind="some">${t('version {0} for {1}', one.gray.version, ruleOf(one.gray))}<//>`}</td>
          <td>${reason(one.comment)}</td>
          <td><${Ago} millis=${Date.parse(one.time)} /> <small>${one.user}</small></td>
        </tr>`} />`}
    <//>
    ${dialog && html`<${dialog.view} namespace=${namespace} namespaces=${namespaces} onChanged=${reload} onClose=${() => setDialog()} />`}`;
}

function Matches({ namespace, text }) {
  const address = path(['config', 'v1', 'search'], { ...inNamespace(namespace), text });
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
