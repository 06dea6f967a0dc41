// The table of the instances of a service or a host.
import { html, useEffect, useRef, useState } from 'htm/preact';
import { ServiceLink, protocolName } from './health.js';
import { mayChangeService } from './identity.js';
import { ChangeButtons, ChangeDialog, fullNameOf, instanceKeyOf } from './instance-changes.js';
import { Ago, Badge, Card, Search, Table, Tabs, useSelection } from './parts.js';
import { link } from './route.js';
import { number, reason, t } from './text.js';

const STATUSES = {
  UP: () => t('Up'), STARTING: () => t('Starting'), DOWN: () => t('Down'), UNKNOWN: () => t('Unknown'),
  OUT_OF_SERVICE: () => t('Out of service'), DRAINING: () => t('Draining'),
};
const CHECK_STATUSES = { passing: ['good', () => t('passing')], warning: ['some', () => t('warning')], critical: ['bad', () => t('critical')] };

const isOutOfService = ({ effectiveStatus: status, weight }) => ['DRAINING', 'OUT_OF_SERVICE'].includes(status) || (status === 'UP' && weight === 0);
export const groupOf = (one) => (one.available ? 'available' : isOutOfService(one) ? 'out' : 'failing');
const rankOf = (one) => ['failing', 'out', 'available'].indexOf(groupOf(one));
export const unwellChecks = ({ checks = [] }) => checks.filter(({ status }) => status !== 'passing');

function addressOf({ host, port, securePort }) {
  const name = host.includes(':') ? `[${host}]` : host;
  return [port, securePort].filter(Boolean).map((one) => `${name}:${one}`).join(', ') || host;
}

export function countsOf(instances, valueOf) {
  const counts = Object.create(null);
  instances.forEach((one) => { counts[valueOf(one) ?? ''] = (counts[valueOf(one) ?? ''] ?? 0) + 1; });
  return counts;
}

/** Takes either the `place` of a service or a `host`. `services` have their numbers of available instances. */
export function Instances({ all, services, place, host, search = '', identity, onChanged }) {
  const [wanted, setWanted] = useState(search);
  const [filter, setFilter] = useState('');
  const [change, setChange] = useState();
  const [changes, setChanges] = useState(0);
  const table = useRef();
  // A change clears the selection, which disables the button that had the focus.
  useEffect(() => {
    if (changes > 0) {
      table.current.focus({ preventScroll: true });
    }
  }, [changes]);
  const counts = countsOf(all, groupOf);
  const mayChangeOne = (one) => mayChangeService(identity, { ...one, name: one.service });
  const mayChange = all.some(mayChangeOne);
  const some = all.filter((one) => (!filter || groupOf(one) === filter)
    && [host ? fullNameOf(one) : one.id, addressOf(one), one.zone, ...one.consulTags ?? [], ...Object.entries(one.metadata ?? {}).map((entry) => entry.join('='))]
      .some((text) => text?.toLowerCase().includes(wanted.trim().toLowerCase())));
  const selection = useSelection(some.filter(mayChangeOne).map(instanceKeyOf));
  const selected = new Set(selection.selected);
  const showsTags = all.some(({ consulTags }) => consulTags);
  const finish = () => {
    selection.clear();
    setChange();
    setChanges(changes + 1);
  };
  const tickOf = (one) => (mayChangeOne(one) ? selection.cell(instanceKeyOf(one), host ? fullNameOf(one) : one.id) : html`<td></td>`);
  const none = host ? t('No instance is registered on this host. Enter its address without a port.') : t('This service has no instances.');
  return html`<${Card}>
    ${all.length > 0 && html`<div class="top">
      <${Search} label=${t('Search instances')} value=${wanted} onInput=${setWanted} />
      <${Tabs} label=${t('Status')} value=${filter} onChange=${setFilter} options=${[['', t('All'), all.length], ['failing', t('Failing'), counts.failing ?? 0],
        ['out', t('Out of service'), counts.out ?? 0], ['available', t('Available'), counts.available ?? 0]]} />
    </div>`}
    ${mayChange && all.length > 0 && html`<div class="toolbar" role="toolbar" aria-label=${t('Selected instances')}>
      <span>${t('{0} selected', number(selected.size))}</span>
      <${ChangeButtons} instances=${some.filter((one) => selected.has(instanceKeyOf(one)))} ask=${setChange} /></div>`}
    <div ref=${table} tabindex="-1" role="group" aria-label=${t('Instances')}><${Table} items=${some} empty=${all.length ? t('No instances match the search.') : none}
      headings=${[mayChange && selection.heading, { title: t('Instance'), by: ({ id }) => id }, Boolean(host) && { title: t('Service'), by: fullNameOf },
        { title: t('Status'), by: rankOf },
        { title: t('Address'), by: addressOf }, { title: t('Zone'), by: ({ zone = '' }) => zone }, { title: t('Version'), by: (one) => one.metadata?.version ?? '' },
        showsTags && t('Tags'), { title: t('Weight'), by: ({ weight }) => weight }, { title: t('Last change'), by: (one) => -one.change.atMillis }]}
      row=${(one) => html`<${Instance} key=${instanceKeyOf(one)} one=${one} showsService=${Boolean(host)} showsTags=${showsTags} tick=${mayChange && tickOf(one)} />`} /></div>
    ${change && html`<${ChangeDialog} ...${change} all=${all} services=${services} place=${place} host=${host}
      onChanged=${onChanged} onDone=${finish} onClose=${() => setChange()} />`}
  <//>`;
}

function Status({ one }) {
  const kind = { available: unwellChecks(one).length || one.silent ? 'some' : 'good', out: 'plain', failing: one.effectiveStatus === 'STARTING' ? 'some' : 'bad' }[groupOf(one)];
  const notes = [one.overrides?.drainReason, one.overrides?.reason, one.overrides?.keptOn && t('stays out after a restart'),
    one.silent && one.available && t('offered because too few instances are live')];
  const isFailingCheck = one.effectiveStatus === 'DOWN' && !one.healthy;
  const isSilent = one.silent && (one.available || (one.effectiveStatus === 'DOWN' && one.checks === undefined));
  return html`<${Badge} kind=${kind}>${isSilent ? t('Silent') : isFailingCheck ? t('Check failing') : STATUSES[one.effectiveStatus]()}<//>
    ${notes.map((note) => note && html`<small class="why">${note}</small>`)}`;
}

const CheckResult = ({ check }) => html`<div class="result"><${Badge} kind=${CHECK_STATUSES[check.status][0]}>${CHECK_STATUSES[check.status][1]()}<//>
  <span>${check.name || check.id} <small>${check.definition.kind}</small></span><code>${reason(check.output)}</code></div>`;

/** A check that does not pass is always shown, because it is usually why the user has opened this page. */
function Instance({ one, showsService, showsTags, tick }) {
  const [isOpen, setOpen] = useState(false);
  const checks = isOpen ? one.checks ?? [] : unwellChecks(one);
  const hasDetails = isOpen || checks.length > 0;
  const facts = [[t('Protocol'), protocolName(one.protocol)], [t('Registered'), html`<${Ago} millis=${one.registeredMillis} />`],
    [t('Heartbeat TTL'), one.ttlSeconds ? `${one.ttlSeconds} s` : t('none')], [t('Changed by'), one.change.by],
    ...Object.entries(one.metadata ?? {})];
  return html`
    <tr class=${hasDetails ? 'open' : ''}>
      ${tick}
      <td class="first"><button class="fold" aria-expanded=${isOpen} onClick=${() => setOpen(!isOpen)}>${one.id}</button></td>
      ${showsService && html`<td><${ServiceLink} service=${one} /> <small>${one.namespace}</small></td>`}
      <td><${Status} one=${one} /></td>
      <td><a href=${link(['services'], { host: one.host })} title=${t('All instances on this host')}><code>${addressOf(one)}</code></a></td>
      <td class="tight">${one.zone}</td>
      <td>${one.metadata?.version}</td>
      ${showsTags && html`<td>${one.consulTags?.map((tag) => html`<span class="chip">${tag}</span>`)}</td>`}
      <td>${number(one.weight)}${one.overrides?.weight !== undefined && html` <small>${t('overridden')}</small>`}</td>
      <td>${checks.length === 0 && `${reason(one.change.why)} `}<small><${Ago} millis=${one.change.atMillis} /></small></td>
    </tr>
    ${hasDetails && html`<tr class="details"><td colspan=${7 + [tick, showsService, showsTags].filter(Boolean).length}>
      ${checks.map((check) => html`<${CheckResult} key=${check.id} check=${check} />`)}
      ${isOpen && html`<dl class="facts">${facts.map(([name, value]) => value && html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>
        <details><summary>JSON</summary><pre>${JSON.stringify(one, null, 2)}</pre></details>`}
    </td></tr>`}`;
}
