// One service: its instances with their checks, its timeline, and who watches it.
import { html, useState } from 'htm/preact';
import { json, path } from './api.js';
import { Availability, Counts, Health, protocolName } from './health.js';
import { mayChangeService } from './identity.js';
import { ChangeButtons, ChangeDialog } from './instance-changes.js';
import { Ago, Badge, Card, Failure, Place, Search, Table, Tabs, sortedBy, useData, useEvents, useEvery, useSelection } from './parts.js';
import { link } from './route.js';
import { number, reason, t } from './text.js';
import { Timeline, useChanges } from './timeline.js';

const PERIOD_MILLIS = 5000;
const TIMELINE_MINUTES = 24 * 60;
const TIMELINE_ROWS = 10;

const STATUSES = {
  UP: () => t('Up'), STARTING: () => t('Starting'), DOWN: () => t('Down'), UNKNOWN: () => t('Unknown'),
  OUT_OF_SERVICE: () => t('Out of service'), DRAINING: () => t('Draining'),
};
const CHECK_STATUSES = { passing: ['good', () => t('passing')], warning: ['some', () => t('warning')], critical: ['bad', () => t('critical')] };

const isOutOfService = ({ effectiveStatus: status, weight }) => ['DRAINING', 'OUT_OF_SERVICE'].includes(status) || (status === 'UP' && weight === 0);
const groupOf = (one) => (one.available ? 'available' : isOutOfService(one) ? 'out' : 'failing');
const rankOf = (one) => ['failing', 'out', 'available'].indexOf(groupOf(one));
const unwellChecks = ({ checks = [] }) => checks.filter(({ status }) => status !== 'passing');

function addressOf({ host, port, securePort }) {
  const name = host.includes(':') ? `[${host}]` : host;
  return [port, securePort].filter(Boolean).map((one) => `${name}:${one}`).join(', ') || host;
}

function countsOf(instances, valueOf) {
  const counts = Object.create(null);
  instances.forEach((one) => { counts[valueOf(one) ?? ''] = (counts[valueOf(one) ?? ''] ?? 0) + 1; });
  return counts;
}

export function Service({ place, query, identity }) {
  const { namespace, group, name } = place;
  const own = ['registry', 'v1', 'services', name];
  const { data: all, problem, reload } = useData(async () =>
    sortedBy((await json('GET', path(own, { namespace, group }))).instances, ({ id }) => id), []);
  const { data: timeline, reload: reloadTimeline } = useChanges({ namespace, group, service: name }, TIMELINE_MINUTES);
  useEvents(path(['registry', 'v1', 'events'], { namespace, group, service: name }), () => { reload(); reloadTimeline(); });
  const counts = all && countsOf(all, groupOf);
  const health = all && { instances: all.length, available: counts.available ?? 0, outOfService: counts.out ?? 0,
    warningChecks: all.flatMap(unwellChecks).filter(({ status }) => status === 'warning').length };
  return html`
    <p class="crumbs"><a href=${link(['services'])}>${t('Services')}</a></p>
    <div class="top"><h1>${name}</h1>${health && html`<${Health} service=${health} />`}<${Place} ...${place} /></div>
    <${Failure} problem=${problem} />
    ${all?.length > 0 && html`<dl class="counts">
      <div><dt>${t('Available')}</dt><dd><${Availability} service=${health} /></dd></div>
      ${[[t('Versions'), (one) => one.metadata?.version], [t('Zones'), (one) => one.zone], [t('Protocol'), (one) => protocolName(one.protocol)]]
        .map(([title, valueOf]) => all.some(valueOf) && html`<div><dt>${title}</dt><dd><${Counts} counts=${countsOf(all, valueOf)} /></dd></div>`)}
    </dl>`}
    ${all && html`<${Instances} all=${all} counts=${counts} place=${place} search=${query.q ?? ''} mayChange=${mayChangeService(identity, place)} onChanged=${reload} />`}
    ${timeline && html`<${Card} title=${t('Timeline of the last 24 hours')}><${Timeline} changes=${timeline.changes} isOfOneService rows=${TIMELINE_ROWS} /><//>`}
    <${Watchers} address=${path([...own, 'watchers'], { namespace, group })} />`;
}

function Instances({ all, counts, place, search, mayChange, onChanged }) {
  const [wanted, setWanted] = useState(search);
  const [filter, setFilter] = useState('');
  const [change, setChange] = useState();
  const some = all.filter((one) => (!filter || groupOf(one) === filter)
    && [one.id, addressOf(one), one.zone, ...one.consulTags ?? [], ...Object.entries(one.metadata ?? {}).map((entry) => entry.join('='))]
      .some((text) => text?.toLowerCase().includes(wanted.trim().toLowerCase())));
  const selection = useSelection(some.map(({ id }) => id));
  const selected = new Set(selection.selected);
  const showsTags = all.some(({ consulTags }) => consulTags);
  return html`<${Card}>
    ${all.length > 0 && html`<div class="top">
      <${Search} label=${t('Search instances')} value=${wanted} onInput=${setWanted} />
      <${Tabs} label=${t('Status')} value=${filter} onChange=${setFilter} options=${[['', t('All'), all.length], ['failing', t('Failing'), counts.failing ?? 0],
        ['out', t('Out of service'), counts.out ?? 0], ['available', t('Available'), counts.available ?? 0]]} />
    </div>`}
    ${mayChange && all.length > 0 && html`<div class="toolbar" role="toolbar" aria-label=${t('Selected instances')}>
      <span>${t('{0} selected', number(selected.size))}</span>
      <${ChangeButtons} instances=${some.filter(({ id }) => selected.has(id))} ask=${setChange} /></div>`}
    <${Table} items=${some} empty=${all.length ? t('No instances match the search.') : t('This service has no instances.')}
      headings=${[mayChange && selection.heading, { title: t('Instance'), by: ({ id }) => id }, { title: t('Status'), by: rankOf },
        { title: t('Address'), by: addressOf }, { title: t('Zone'), by: ({ zone = '' }) => zone }, { title: t('Version'), by: (one) => one.metadata?.version ?? '' },
        showsTags && t('Tags'), { title: t('Weight'), by: ({ weight }) => weight }, { title: t('Last change'), by: (one) => -one.change.atMillis }]}
      row=${(one) => html`<${Instance} key=${one.id} one=${one} showsTags=${showsTags} tick=${mayChange && selection.cell(one.id)} />`} />
    ${change && html`<${ChangeDialog} ...${change} all=${all} place=${place} onChanged=${onChanged} onDone=${selection.clear} onClose=${() => setChange()} />`}
  <//>`;
}

function Status({ one }) {
  const kind = { available: unwellChecks(one).length ? 'some' : 'good', out: 'plain', failing: one.effectiveStatus === 'STARTING' ? 'some' : 'bad' }[groupOf(one)];
  const isFailingCheck = one.effectiveStatus === 'DOWN' && !one.healthy;
  return html`<${Badge} kind=${kind}>${isFailingCheck ? t('Check failing') : STATUSES[one.effectiveStatus]()}<//>`;
}

const CheckResult = ({ check }) => html`<div class="result"><${Badge} kind=${CHECK_STATUSES[check.status][0]}>${CHECK_STATUSES[check.status][1]()}<//>
  <span>${check.name || check.id} <small>${check.definition.kind}</small></span><code>${reason(check.output)}</code></div>`;

/** A check that does not pass is always shown, because it is usually why the user has opened this page. */
function Instance({ one, showsTags, tick }) {
  const [isOpen, setOpen] = useState(false);
  const checks = isOpen ? one.checks ?? [] : unwellChecks(one);
  const hasDetails = isOpen || checks.length > 0;
  const facts = [[t('Protocol'), protocolName(one.protocol)], [t('Registered'), html`<${Ago} millis=${one.registeredMillis} />`],
    [t('Heartbeat TTL'), one.ttlSeconds ? `${one.ttlSeconds} s` : t('none')], [t('Changed by'), one.change.by],
    [t('Override reason'), one.overrides?.reason], ...Object.entries(one.metadata ?? {})];
  return html`
    <tr class=${hasDetails ? 'open' : ''}>
      ${tick}
      <td class="first"><button class="fold" aria-expanded=${isOpen} onClick=${() => setOpen(!isOpen)}>${one.id}</button></td>
      <td><${Status} one=${one} /></td>
      <td><code>${addressOf(one)}</code></td>
      <td class="tight">${one.zone}</td>
      <td>${one.metadata?.version}</td>
      ${showsTags && html`<td>${one.consulTags?.map((tag) => html`<span class="chip">${tag}</span>`)}</td>`}
      <td>${number(one.weight)}${one.overrides?.weight !== undefined && html` <small>${t('overridden')}</small>`}</td>
      <td>${checks.length === 0 && `${reason(one.change.why)} `}<small><${Ago} millis=${one.change.atMillis} /></small></td>
    </tr>
    ${hasDetails && html`<tr class="details"><td colspan=${7 + (tick ? 1 : 0) + (showsTags ? 1 : 0)}>
      ${checks.map((check) => html`<${CheckResult} key=${check.id} check=${check} />`)}
      ${isOpen && html`<dl class="facts">${facts.map(([name, value]) => value && html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>
        <details><summary>JSON</summary><pre>${JSON.stringify(one, null, 2)}</pre></details>`}
    </td></tr>`}`;
}

/** Clients with an open stream or subscription. Those that poll are not known. */
function Watchers({ address }) {
  const { data, reload } = useData(async () => (await json('GET', address)).watchers, [address]);
  useEvery(PERIOD_MILLIS, reload);
  return data && html`<details><summary>${t('Connections watching this service: {0}', number(data.length))}</summary>
    <${Table} headings=${[t('Address'), t('User'), t('Member')]} items=${data} empty=${t('No connections.')}
      row=${(one, i) => html`<tr key=${`${one.address}/${i}`}><td>${one.address}</td><td>${one.user}</td><td>${one.member}</td></tr>`} /></details>`;
}
