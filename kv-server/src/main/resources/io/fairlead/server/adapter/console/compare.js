// The differences between the documents of two namespaces.
import { html, useState } from 'htm/preact';
import { json, path } from './api.js';
import { Diff } from './diff.js';
import { mayPublishIn } from './identity.js';
import { Badge, Card, Empty, Failure, Table, useData } from './parts.js';
import { link, setQuery } from './route.js';
import { number, t } from './text.js';
import { Clone, NamespaceChoice } from './transfer.js';

export default function Compare({ namespace, namespaces, query, identity }) {
  const { from = namespace, to = '', group, document: name } = query;
  const [cloning, setCloning] = useState();
  const address = from && to && from !== to && path(['config', 'v1', 'compare'], { namespace: from, toNamespace: to, group });
  const { data, problem, reload } = useData(async () => address && { address, ...await json('GET', address) }, [address]);
  const mayClone = mayPublishIn(identity, to);
  return html`
    <p class="crumbs"><a href=${link(['config'])}>${t('Configuration')}</a></p>
    <div class="top"><h1>${name ? t('Compare {0}', name) : t('Compare namespaces')}</h1></div>
    <${Card}>
      <div class="top">
        <${NamespaceChoice} inline label=${t('From namespace')} namespaces=${namespaces} value=${from} onChange=${(value) => setQuery({ from: value })} />
        <${NamespaceChoice} inline label=${t('To namespace')} namespaces=${namespaces} value=${to} onChange=${(value) => setQuery({ to: value })} />
        <span class="space"></span>
        ${address && !name && mayClone && html`<button onClick=${() => setCloning({})}>${t('Clone all to {0}', to)}</button>`}
      </div>
      <${Failure} problem=${address && problem} />
      ${!address && html`<${Empty}>${t('Choose two different namespaces.')}<//>`}
      ${address && data?.address === address && html`
        ${!name && html`<p class="summary">${t('Documents that are the same: {0}.', number(data.same))}</p>`}
        <${Table} headings=${[t('Document'), t('Group'), t('Difference'), '']} empty=${t('No documents differ.')}
          items=${data.documents.filter(({ document }) => !name || document === name)}
          row=${(one) => html`<${Difference} key=${JSON.stringify([address, one])} one=${one} from=${from} to=${to} startsOpen=${Boolean(name)}
            onClone=${mayClone && (() => setCloning({ group: one.group, documents: [one.document] }))} />`} />`}
    <//>
    ${cloning && html`<${Clone} ...${cloning} namespace=${from} to=${to} namespaces=${namespaces} onChanged=${reload} onClose=${() => setCloning()} />`}`;
}

function Difference({ one: { group, document, state }, from, to, startsOpen, onClone }) {
  const [isOpen, setOpen] = useState(startsOpen);
  const contentIn = async (namespace, exists) =>
    (exists ? (await json('GET', path(['config', 'v1', 'documents', document], { namespace, group, format: 'json' }))).content : '');
  const { data, problem } = useData(async () => isOpen
    && Promise.all([contentIn(to, state !== 'only-source'), contentIn(from, state !== 'only-target')]), [isOpen]);
  return html`
    <tr class=${isOpen ? 'open' : ''}>
      <td class="first"><button class="fold" aria-expanded=${isOpen} onClick=${() => setOpen(!isOpen)}>${document}</button></td>
      <td>${group}</td>
      <td><${Badge} kind=${state === 'different' ? 'some' : 'plain'}>${state === 'different' ? t('differs') : t('only in {0}', state === 'only-source' ? from : to)}<//></td>
      <td class="actions">${onClone && state !== 'only-target' && html`<button onClick=${onClone}>${t('Clone to {0}', to)}</button>`}</td>
    </tr>
    ${isOpen && html`<tr class="details"><td colspan="4"><${Failure} problem=${problem} />
      ${data && html`<${Diff} before=${data[0]} after=${data[1]} beforeTitle=${to} afterTitle=${from} />`}</td></tr>`}`;
}
