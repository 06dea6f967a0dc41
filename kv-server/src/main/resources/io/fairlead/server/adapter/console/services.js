// The list of services.
import { html, useEffect, useState } from 'htm/preact';
import { Availability, Counts, Health, STATES, ServiceLink, keyOf, protocolName, useServices } from './health.js';
import { Host, HostButton } from './host.js';
import { GroupFilter, Loading, Pager } from './list.js';
import { Card, Failure, Scope, Search, Table, Tabs, useSettled } from './parts.js';
import { setQuery } from './route.js';
import { Service } from './service.js';
import { t } from './text.js';

export default function Services({ parts, query, namespace, identity }) {
  if (query.host) {
    return html`<${Host} key=${query.host} host=${query.host} identity=${identity} />`;
  }
  return parts.length === 3
    ? html`<${Service} key=${parts.join('/')} place=${{ namespace: parts[0], group: parts[1], name: parts[2] }} query=${query} identity=${identity} />`
    : html`<${List} namespace=${namespace} query=${query} />`;
}

function List({ namespace, query }) {
  const [typed, setTyped] = useState(query.q ?? '');
  const search = useSettled(typed.trim());
  useEffect(() => setQuery({ q: search }), [search]);
  const health = query.health ?? '';
  const list = useServices(namespace, { q: search, group: query.group, state: health });
  const { data, problem } = list;
  // A service that was found by an address opens with that instance.
  const queryOf = ({ service }) => (service.toLowerCase().includes(search.toLowerCase()) ? {} : { q: search });
  const zonesOf = ({ zones = {} }) => Object.keys(zones).filter(Boolean);
  return html`
    <div class="top"><h1>${t('Services')}</h1><${Scope} namespace=${namespace} /><span class="space"></span><${HostButton} /></div>
    <${Failure} problem=${problem} />
    <${Card}>
      <div class="top">
        <${Search} label=${t('Search by name or address')} value=${typed} onInput=${setTyped} />
        ${data && html`<${Tabs} label=${t('Health')} value=${health} onChange=${(state) => setQuery({ health: state })}
          options=${[['', t('All'), data.counts.healthy + data.counts.unhealthy], ...Object.entries(STATES).map(([state, { text }]) => [state, text(), data.counts[state]])]} />
          <${GroupFilter} groups=${data.groups} value=${query.group} />`}
        <${Loading} list=${list} />
      </div>
      ${data && html`<${Table} items=${data.services} list=${list}
        headings=${[{ title: t('Service'), by: 'name' }, !namespace && { title: t('Namespace'), by: 'namespace' },
          { title: t('Health'), by: 'health' }, { title: t('Available'), by: 'available' }, t('Versions'), t('Zones'), t('Protocol')]}
        empty=${search || health || query.group ? t('No services match the search.') : t('No services are registered.')}
        row=${(one) => html`<tr key=${keyOf(one)}>
          <td class="first"><${ServiceLink} service=${one} query=${queryOf(one)} /></td>
          ${!namespace && html`<td>${one.namespace}</td>`}
          <td><${Health} service=${one} /></td>
          <td><${Availability} service=${one} /></td>
          <td><${Counts} counts=${one.versions} /></td>
          <td title=${zonesOf(one).join(', ')}>${zonesOf(one).length > 1 ? t('{0} zones', zonesOf(one).length) : zonesOf(one)}</td>
          <td>${Object.keys(one.protocols ?? {}).map(protocolName).join(', ')}</td>
        </tr>`} />`}
      <${Pager} list=${list} />
    <//>`;
}
