// Who is there: services, and the instances of one.
import { html, useState } from 'htm/preact';
import { json, path, request } from './api.js';
import { INSTANCES, namespacesOf } from './identity.js';
import { number, t } from './text.js';
import { Ago, Badge, Dialog, Failure, Field, Namespace, Search, Table, useData, useEvents, useEvery } from './parts.js';

const ROOT = ['registry', 'v1'];
const DEFAULT_GROUP = 'DEFAULT_GROUP';
const EVENTS = '/registry/v1/events';
const PERIOD_MILLIS = 5000;

const linkTo = (...parts) => `#/services/${parts.map(encodeURIComponent).join('/')}`;

export default function Services({ parts, identity }) {
  const known = namespacesOf(identity, INSTANCES);
  return parts.length === 3
    ? html`<${Service} key=${parts.join('/')} namespace=${parts[0]} group=${parts[1]} name=${parts[2]} />`
    : html`<${List} key=${parts[0] || known[0]} namespace=${parts[0] || known[0]} known=${known} />`;
}

function List({ namespace, known }) {
  const [wanted, setWanted] = useState('');
  const address = path([...ROOT, 'services'], { namespace });
  const { data, problem, reload } = useData(() => json('GET', address), [address]);
  useEvents(`${EVENTS}?${new URLSearchParams({ namespace })}`, reload);
  const all = data?.services ?? [];
  const hasGroups = all.some(({ group }) => group !== DEFAULT_GROUP);
  const some = all.filter(({ service }) => service.toLowerCase().includes(wanted.toLowerCase()));
  return html`
    <div class="top">
      <h1>${t('Services')}</h1>
      <${Search} label=${t('Search services')} value=${wanted} onInput=${setWanted} />
      <${Namespace} value=${namespace} known=${known} onChange=${(name) => { location.hash = linkTo(name); }} />
    </div>
    <${Failure} problem=${problem} />
    ${data && html`<p class="summary">${t('{0} services, {1} instances', number(all.length),
      number(all.reduce((sum, { instances }) => sum + instances, 0)))}</p>
    <${Table} headings=${[t('Service'), ...(hasGroups ? [t('Group')] : []), t('Available')]} items=${some}
      empty=${all.length ? t('No services match the search.') : t('No services are registered in this namespace.')}
      row=${({ service, group, instances, available }) => html`<tr key=${`${group}/${service}`}>
        <td><a href=${linkTo(namespace, group, service)}>${service}</a></td>
        ${hasGroups && html`<td>${group === DEFAULT_GROUP ? '' : group}</td>`}
        <td><${Badge} kind=${available === instances ? 'good' : available ? 'some' : 'bad'}>
          ${t('{0} of {1}', number(available), number(instances))}<//></td>
      </tr>`} />`}`;
}

const counted = (instances, name) => {
  const counts = new Map();
  instances.map(name).filter(Boolean).forEach((each) => counts.set(each, (counts.get(each) ?? 0) + 1));
  return [...counts].sort(([a], [b]) => a.localeCompare(b));
};

function Service({ namespace, group, name }) {
  const [wanted, setWanted] = useState('');
  const [dialog, setDialog] = useState();
  const query = { namespace, group };
  const address = path([...ROOT, 'services', name], query);
  const { data, problem, reload } = useData(async () => {
    try {
      return await json('GET', address);
    } catch (failure) {
      if (failure.status === 404) {
        return { instances: [] };
      }
      throw failure;
    }
  }, [address]);
  useEvents(`${EVENTS}?${new URLSearchParams({ ...query, service: name })}`, reload);
  const all = data?.instances ?? [];
  const some = all.filter((one) => JSON.stringify([one.id, one.host, one.zone, one.metadata])
    .toLowerCase().includes(wanted.toLowerCase()));
  const send = async (one, method, what, more, body) => {
    const target = path([...ROOT, 'services', name, 'instances', one.id, ...what], { ...query, ...more });
    await request(method, target, { body: body && JSON.stringify(body) });
    await reload();
  };
  const ask = (one, kind) => setDialog({ one, kind });
  return html`
    <p class="crumbs"><a href=${linkTo(namespace)}>${t('Services')}</a></p>
    <div class="top">
      <h1>${name}</h1>
      <${Search} label=${t('Search instances')} value=${wanted} onInput=${setWanted} />
    </div>
    <${Failure} problem=${problem} />
    <dl class="counts">
      ${[[t('Zones'), (one) => one.zone], [t('Versions'), (one) => one.metadata?.version]].map(([title, of]) => {
        const counts = counted(all, of);
        return counts.length > 0 && html`<div><dt>${title}</dt>${counts.map(([each, count]) =>
          html`<dd>${each} <b>${number(count)}</b></dd>`)}</div>`;
      })}
    </dl>
    ${data && html`<${Table} headings=${[t('Instance'), t('Address'), t('Status'), t('Weight'), t('Last change'), '']}
      items=${some} empty=${all.length ? t('No instances match the search.') : t('This service has no instances.')}
      row=${(one) => html`<${Instance} key=${one.id} one=${one} ask=${ask} />`} />`}
    <${Watchers} address=${path([...ROOT, 'services', name, 'watchers'], query)} />
    ${dialog && html`<${Change} ...${dialog} send=${send} onClose=${() => setDialog()} />`}`;
}

/** Programs that have a connection open over which they hear of changes. Those that only ask now and then are not known. */
function Watchers({ address }) {
  const { data, reload } = useData(async () => (await json('GET', address)).watchers, [address]);
  useEvery(PERIOD_MILLIS, reload);
  return data && html`<details class="watchers"><summary>${t('Connections watching this service: {0}', number(data.length))}</summary>
    <${Table} headings=${[t('Address'), t('User'), t('Member')]} items=${data} empty=${t('No connections.')}
      row=${(one, i) => html`<tr key=${`${one.address}/${i}`}><td>${one.address}</td><td>${one.user}</td><td>${one.member}</td></tr>`} /></details>`;
}

const CHECK_BADGES = { passing: 'good', warning: 'some', critical: 'bad' };

function Checks({ checks }) {
  return html`<${Table} headings=${[t('Health check'), t('Status'), t('Output')]} items=${checks}
    row=${(check) => html`<tr key=${check.id}><td>${check.name || check.id} (${check.definition.kind})</td>
      <td><${Badge} kind=${CHECK_BADGES[check.status]}>${check.status}<//></td><td>${check.output}</td></tr>`} />`;
}

function Instance({ one, ask }) {
  const [isOpen, setOpen] = useState(false);
  const isTakenOut = one.override && one.override !== 'UP';
  const hasWarning = one.checks?.some((check) => check.status === 'warning');
  return html`
    <tr>
      <td><button class="fold" aria-expanded=${isOpen} onClick=${() => setOpen(!isOpen)}>${one.id}</button></td>
      <td>${one.host}${one.port ? `:${one.port}` : ''}</td>
      <td><${Badge} kind=${one.available ? (hasWarning ? 'some' : 'good') : one.effectiveStatus === 'DRAINING' ? 'some' : 'bad'}>
        ${one.healthy ? one.effectiveStatus : t('health check failing')}<//></td>
      <td>${number(one.weight)}</td>
      <td>${one.change.why}, <${Ago} millis=${one.change.atMillis} /></td>
      <td class="actions">
        ${isTakenOut
          ? html`<button onClick=${() => ask(one, 'back')}>${t('Return to service')}</button>`
          : html`${one.status === 'DRAINING'
                ? html`<button onClick=${() => ask(one, 'undrain')}>${t('Undo drain')}</button>`
                : html`<button onClick=${() => ask(one, 'drain')}>${t('Drain')}</button>`}
              <button onClick=${() => ask(one, 'out')}>${t('Mark out of service')}</button>`}
        <button onClick=${() => ask(one, 'weight')}>${t('Weight')}</button>
        <button class="danger" onClick=${() => ask(one, 'delete')}>${t('Deregister')}</button>
      </td>
    </tr>
    ${isOpen && html`<tr class="details"><td colspan="6">
      ${one.checks && html`<${Checks} checks=${one.checks} />`}<pre>${JSON.stringify(one, null, 2)}</pre></td></tr>`}`;
}

/** What each change does is said before it is done. `request` is method, path behind the instance's, query and body. */
const CHANGES = {
  drain: {
    title: (id) => t('Drain {0}?', id),
    action: () => t('Drain'),
    says: () => t('The instance receives no new requests and can finish those in progress. It stays registered until it deregisters or expires.'),
    request: () => ['POST', ['drain']],
  },
  undrain: {
    title: (id) => t('Undo the drain of {0}?', id),
    action: () => t('Undo drain'),
    says: () => t('The instance can receive new requests again.'),
    request: () => ['DELETE', ['drain']],
  },
  out: {
    title: (id) => t('Mark {0} out of service?', id),
    action: () => t('Mark out of service'),
    says: () => t('The instance receives no requests until you return it to service, even if it reports the status UP.'),
    request: () => ['PUT', ['status'], { value: 'OUT_OF_SERVICE' }],
  },
  back: {
    title: (id) => t('Return {0} to service?', id),
    action: () => t('Return to service'),
    says: () => t('The status override is removed. The status that the instance reports applies again.'),
    request: () => ['DELETE', ['status']],
  },
  weight: {
    title: (id) => t('Set the weight of {0}', id),
    action: () => t('Save'),
    says: () => t('An instance with weight 2 receives twice as many requests as one with weight 1. With weight 0 it receives none.'),
    field: (one) => html`<${Field} label=${t('Weight')} name="weight" type="number" min="0" step="any" defaultValue=${one.weight} />`,
    request: ({ weight }) => ['PATCH', [], {}, { weight: Number(weight) }],
  },
  delete: {
    title: (id) => t('Deregister {0}?', id),
    action: () => t('Deregister'),
    isDangerous: true,
    says: () => t('The instance is removed from the registry. If it is still running, it may register again.'),
    field: () => html`<${Field} label=${t('Reason')} name="why" />`,
    request: ({ why }) => ['DELETE', [], { why }],
  },
};

function Change({ one, kind, send, onClose }) {
  const change = CHANGES[kind];
  return html`<${Dialog} title=${change.title(one.id)} action=${change.action()} isDangerous=${change.isDangerous}
    onDone=${(fields) => send(one, ...change.request(fields))} onClose=${onClose}>
    <p>${change.says()}</p>${change.field?.(one)}
  <//>`;
}
