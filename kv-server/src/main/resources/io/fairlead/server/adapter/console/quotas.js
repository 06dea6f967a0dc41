// What each namespace stores, and its quotas.
import { html, useState } from 'htm/preact';
import { json, path } from './api.js';
import { Badge, Card, Dialog, Failure, Field, Scope, Table, useData, useEvery } from './parts.js';
import { number, size, t } from './text.js';

const PERIOD_MILLIS = 5000;
const QUOTAS = ['config', 'v1', 'quotas'];
const UNLIMITED = -1;
const RESOURCES = [
  { name: 'instances', title: () => t('Instances'), format: number, unit: 1 },
  { name: 'documents', title: () => t('Documents'), format: number, unit: 1 },
  { name: 'bytes', title: () => t('Size'), format: size, unit: 2 ** 20 },
];

const Usage = ({ used, quota, format }) => (quota === undefined ? format(used) : html`${t('{0} of {1}', format(used), format(quota))}${' '}
  ${used >= 0.9 * quota && html`<${Badge} kind=${used >= quota ? 'bad' : 'some'}>${used >= quota ? t('Full') : t('Nearly full')}<//>`}`);

export default function Quotas({ namespace, identity }) {
  const { data, problem, reload } = useData(() => json('GET', path(QUOTAS, { namespace })), [namespace]);
  useEvery(PERIOD_MILLIS, reload);
  const [edited, setEdited] = useState();
  return html`
    <div class="top"><h1>${t('Quotas')}</h1><${Scope} namespace=${namespace} /><span class="space"></span>
      ${identity.root && !namespace && html`<button onClick=${() => setEdited({ quota: {} })}>${t('Set quota')}</button>`}</div>
    <p class="summary">${t('The size includes instances, documents, their versions and change requests.')}</p>
    <${Failure} problem=${problem} />
    ${data && html`<${Card}><${Table} items=${data.namespaces} empty=${t('No namespace has data or a quota.')}
      headings=${[t('Namespace'), ...RESOURCES.map(({ name, title }) => ({ title: title(), by: (one) => one.used[name] })), identity.root && '']}
      row=${(one) => html`<tr key=${one.namespace}><td class="first">${one.namespace}</td>
        ${RESOURCES.map(({ name, format }) => html`<td><${Usage} used=${one.used[name]} quota=${one.quota[name]} format=${format} /></td>`)}
        ${identity.root && html`<td><button onClick=${() => setEdited(one)}>${t('Edit')}</button></td>`}</tr>`} />
      ${data.more && html`<p>${t('The list is incomplete. Choose a namespace to see it.')}</p>`}<//>`}
    ${edited && html`<${Editor} ...${edited} onSaved=${reload} onClose=${() => setEdited()} />`}`;
}

function Editor({ namespace, quota, onSaved, onClose }) {
  const save = async (form) => {
    // Only changed fields are sent, so that a concurrent change of another one stays.
    const changes = RESOURCES.map(({ name, unit }) => [name, form[name] === '' ? UNLIMITED : Math.round(form[name] * unit)])
      .filter(([name, value]) => value !== (quota[name] ?? UNLIMITED));
    if (changes.length > 0) {
      await json('PUT', path([...QUOTAS, namespace ?? form.namespace.trim()]), { body: JSON.stringify(Object.fromEntries(changes)) });
      await onSaved();
    }
  };
  return html`<${Dialog} title=${t('Set quota')} action=${t('Save')} place=${namespace && { namespace }} onDone=${save} onClose=${onClose}>
    ${!namespace && html`<${Field} label=${t('Namespace')} name="namespace" required />`}
    ${RESOURCES.map(({ name, title, unit }) => html`<${Field} label=${unit > 1 ? `${title()} (MiB)` : title()} name=${name} type="number" min="0"
      step=${unit > 1 ? 'any' : 1} placeholder=${namespace ? t('No quota') : t('unchanged')}
      defaultValue=${name in quota ? String(quota[name] / unit) : ''} />`)}<//>`;
}
