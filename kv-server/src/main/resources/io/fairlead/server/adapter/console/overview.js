// The first page: what is unhealthy, the state of the cluster, and what changed lately.
import { html } from 'htm/preact';
import { inNamespace } from './api.js';
import { Availability, Health, ServiceLink, keyOf, useServices } from './health.js';
import { Pager } from './list.js';
import { Card, Failure, Scope, Table } from './parts.js';
import { link } from './route.js';
import { Role, nameOf } from './status.js';
import { number, size, t } from './text.js';
import { Timeline, useChanges } from './timeline.js';

const RECENT_MINUTES = 60;
const ROWS = 10;

const Tile = ({ href, title, value, kind, children }) =>
  html`<a class="tile" href=${href}><span>${title}</span><b class=${kind}>${value}</b><small>${children}</small></a>`;

export default function Overview({ namespace, cluster, reviews: { data: reviews } }) {
  const list = useServices(namespace, { state: 'unhealthy' }, ROWS);
  const { data: fleet, problem } = list;
  const { data: recent, problem: historyProblem } = useChanges(inNamespace(namespace), RECENT_MINUTES, ROWS);
  const { healthy, unhealthy, degraded } = fleet?.counts ?? {};
  const down = unhealthy - degraded;
  // The last known state would show a member that has stopped responding as reachable.
  const { members, leader, own, quotaBytes } = (!cluster.problem && cluster.data) || {};
  const reachable = members?.filter(({ answers }) => answers).length;
  return html`
    <div class="top"><h1>${t('Overview')}</h1><${Scope} namespace=${namespace} /></div>
    <${Failure} problem=${problem ?? historyProblem} />
    <div class="tiles">
      ${fleet && html`
        <${Tile} href=${link(['services'])} title=${t('Healthy services')} kind=${down ? 'bad' : unhealthy ? 'some' : 'good'}
          value=${t('{0} of {1}', number(healthy), number(healthy + unhealthy))}>
          ${t('{0} unavailable, {1} degraded', number(down), number(degraded))}<//>
        <${Tile} href=${link(['services'])} title=${t('Available instances')} value=${t('{0} of {1}', number(fleet.available), number(fleet.instances))}>
          ${t('{0} out of service', number(fleet.outOfService))}<//>`}
      ${reviews?.total > 0 && html`
        <${Tile} href=${link(['requests'])} title=${t('Waiting for your review')} kind=${reviews.waiting.length ? 'some' : ''} value=${number(reviews.waiting.length)}>
          ${t('Pending requests: {0}', number(reviews.total))}<//>`}
      ${members && html`
        <${Tile} href=${link(['cluster'])} title=${t('Reachable members')} value=${t('{0} of {1}', reachable, members.length)}
          kind=${!leader ? 'bad' : reachable < members.length ? 'some' : 'good'}>${leader ? t('The leader is {0}', nameOf(leader)) : t('no leader')}<//>
        <${Tile} href=${link(['cluster'])} title=${t('Store size')} value=${size(own?.storeBytes ?? 0)}>
          ${quotaBytes > 0 && t('of a quota of {0}', size(quotaBytes))}<//>`}
    </div>
    <div class="columns">
      ${fleet && html`<${Card} title=${t('Unhealthy services')} more=${html`<a href=${link(['services'])}>${t('All services')}</a>`}>
        <${Table} headings=${[t('Service'), !namespace && t('Namespace'), t('Health'), t('Available')]} items=${fleet.services}
          empty=${healthy ? t('All services are healthy.') : t('No services are registered.')}
          row=${(one) => html`<tr key=${keyOf(one)}><td class="first"><${ServiceLink} service=${one} /></td>${!namespace && html`<td>${one.namespace}</td>`}
            <td><${Health} service=${one} /></td><td><${Availability} service=${one} /></td></tr>`} /><${Pager} list=${list} /><//>`}
      ${members && html`<${Card} title=${t('Members')} more=${html`<a href=${link(['cluster'])}>${t('Details')}</a>`}>
        <ul class="list">${members.map((member) => html`<li key=${member.id}><b>${nameOf(member)}</b><span class="space"></span>
          <${Role} member=${member} leader=${leader} /></li>`)}</ul><//>`}
    </div>
    ${recent && html`<${Card} title=${t('Changes in the last hour')} more=${html`<a href=${link(['history'])}>${t('All changes')}</a>`}>
      <${Timeline} changes=${recent.changes} showsNamespace=${!namespace} /><//>`}`;
}
