// One service: its instances with their checks, its timeline, and who watches it.
import { html, useState } from 'htm/preact';
import { json, path } from './api.js';
import { Availability, Counts, Health, protocolName } from './health.js';
import { mayChangeService } from './identity.js';
import { Instances, countsOf, groupOf, unwellChecks } from './instances.js';
import { Pager } from './list.js';
import { Card, Dialog, Failure, Place, Table, sortedBy, useData, useEvery } from './parts.js';
import { link } from './route.js';
import { number, t } from './text.js';
import { Timeline, useChanges } from './timeline.js';

const PERIOD_MILLIS = 2000;
const WATCHERS_PERIOD_MILLIS = 5000;
const TIMELINE_MINUTES = 24 * 60;
const TIMELINE_ROWS = 10;

export function Service({ place, query, identity }) {
  const { namespace, group, name } = place;
  const own = ['registry', 'v1', 'services', name];
  const { data: all, problem, reload } = useData(async () =>
    sortedBy((await json('GET', path(own, { namespace, group }))).instances, ({ id }) => id), []);
  const timeline = useChanges({ namespace, group, service: name }, TIMELINE_MINUTES, TIMELINE_ROWS);
  useEvery(PERIOD_MILLIS, reload);
  const counts = all && countsOf(all, groupOf);
  const health = all && { instances: all.length, available: counts.available ?? 0, outOfService: counts.out ?? 0,
    silent: all.filter((one) => one.available && one.silent).length,
    warningChecks: all.flatMap(unwellChecks).filter(({ status }) => status === 'warning').length };
  return html`
    <p class="crumbs"><a href=${link(['services'])}>${t('Services')}</a></p>
    <div class="top"><h1>${name}</h1>${health && html`<${Health} service=${health} />`}<${Place} ...${place} />
      ${all?.length === 0 && mayChangeService(identity, place) && html`<${Dismiss} place=${place} />`}</div>
    <${Failure} problem=${problem ?? timeline.problem} />
    ${all?.length > 0 && html`<dl class="counts">
      <div><dt>${t('Available')}</dt><dd><${Availability} service=${health} /></dd></div>
      ${[[t('Versions'), (one) => one.metadata?.version], [t('Zones'), (one) => one.zone], [t('Protocol'), (one) => protocolName(one.protocol)]]
        .map(([title, valueOf]) => all.some(valueOf) && html`<div><dt>${title}</dt><dd><${Counts} counts=${countsOf(all, valueOf)} /></dd></div>`)}
    </dl>`}
    ${all && html`<${Instances} all=${all} services=${[{ namespace, group, service: name, available: health.available }]} place=${place}
      search=${query.q} identity=${identity} onChanged=${() => Promise.all([reload(), timeline.reload()])} />`}
    ${timeline.data && html`<${Card} title=${t('Timeline of the last 24 hours')}>
      <${Timeline} changes=${timeline.data.changes} isOfOneService /><${Pager} list=${timeline} /><//>`}
    <${Watchers} address=${path([...own, 'watchers'], { namespace, group })} />`;
}

function Dismiss({ place: { namespace, group, name } }) {
  const [isOpen, setOpen] = useState(false);
  const dismiss = async () => {
    await json('POST', path(['registry', 'v1', 'services', name, 'dismiss'], { namespace, group }));
    location.hash = link(['services']);
  };
  return html`<span class="space"></span><button onClick=${() => setOpen(true)}>${t('Dismiss')}</button>
    ${isOpen && html`<${Dialog} title=${t('Dismiss {0}?', name)} place=${{ namespace, group }} action=${t('Dismiss')} onDone=${dismiss} onClose=${() => setOpen(false)}>
      <p>${t('Do this if the service is retired. It is removed from the lists and metrics, which ends its alert. It returns if an instance registers.')}</p><//>`}`;
}

/** Clients with an open stream or subscription. Those that poll are not known. */
function Watchers({ address }) {
  const { data, reload } = useData(async () => (await json('GET', address)).watchers, [address]);
  useEvery(WATCHERS_PERIOD_MILLIS, reload);
  return data && html`<details><summary>${t('Connections watching this service: {0}', number(data.length))}</summary>
    <${Table} headings=${[t('Address'), t('User'), t('Member')]} items=${data} empty=${t('No connections.')}
      row=${(one, i) => html`<tr key=${`${one.address}/${i}`}><td>${one.address}</td><td>${one.user}</td><td>${one.member}</td></tr>`} /></details>`;
}
