// Changes of instances and documents in one list, for the overview, the history and a service's own page.
import { html } from 'htm/preact';
import { path } from './api.js';
import { useList } from './list.js';
import { Ago, Badge, Table } from './parts.js';
import { link } from './route.js';
import { reason, t } from './text.js';

export const KINDS = {
  registered: { kind: 'good', text: () => t('registered') },
  changed: { kind: 'plain', text: () => t('changed') },
  left: { kind: 'bad', text: () => t('removed') },
  published: { kind: 'info', text: () => t('published') },
  gray: { kind: 'some', text: () => t('canary started') },
  withdrawn: { kind: 'plain', text: () => t('canary withdrawn') },
  deleted: { kind: 'bad', text: () => t('deleted') },
};

/** The changes of the last minutes, the newest first. `filter` names at least a namespace, all of them, or a service. */
export const useChanges = (filter, minutes, limit) =>
  useList((query) => path(['cluster', 'v1', 'history'], query), { ...filter, from: `${minutes}m` }, { limit, isPinned: true });

const partOf = ({ instance, version }) => instance ?? t('version {0}', version);

const keyOf = (one) => JSON.stringify([one.revision, one.type, one.namespace, one.group, one.name, partOf(one)]);

const author = (by) => {
  const [user, address] = by.includes(' at ') ? by.split(/ at (?!.* at )/) : ['', by];
  return html`${user} <small>${address.replace(/^(\[.*]|[^:]*):\d+$/, '$1')}</small>`;
};

export const Timeline = ({ changes, showsNamespace, isOfOneService, empty }) => html`<${Table} items=${changes}
  headings=${[t('Time'), t('Event'), Boolean(showsNamespace) && t('Namespace'), isOfOneService ? t('Instance') : t('Service or document'), t('Reason'), t('Changed by')]}
  empty=${empty || t('No changes in this time range.')}
  row=${(one) => html`<tr key=${keyOf(one)}>
    <td class="tight"><${Ago} millis=${one.atMillis} /></td>
    <td><${Badge} kind=${KINDS[one.kind]?.kind}>${KINDS[one.kind]?.text() ?? one.kind}<//></td>
    ${showsNamespace && html`<td>${one.namespace}</td>`}
    <td class="first">${isOfOneService ? partOf(one)
      : html`<a class="name" href=${link([one.version ? 'config' : 'services', one.namespace, one.group, one.name])}>${one.name}</a> <small>${partOf(one)}</small>`}</td>
    <td>${one.why !== one.kind && reason(one.why)}</td><td class="tight">${one.by && author(one.by)}</td>
  </tr>`} />`;
