// The health of services, as the overview and the list of services show it.
import { html } from 'htm/preact';
import { inNamespace, path } from './api.js';
import { useList } from './list.js';
import { Ago, Badge, DEFAULT_GROUP, sortedBy } from './parts.js';
import { link } from './route.js';
import { number, t } from './text.js';

/** From worst to best. */
export const STATES = {
  lost: { kind: 'bad', text: () => t('No instances') },
  unavailable: { kind: 'bad', text: () => t('Unavailable') },
  degraded: { kind: 'some', text: () => t('Degraded') },
  healthy: { kind: 'good', text: () => t('Healthy') },
};

/** Silent instances count as failed even while they are offered. Those taken out of service on purpose do not. */
export function stateOf({ instances, available, silent = 0, outOfService, warningChecks }) {
  if (available === silent) {
    return instances === 0 ? 'lost' : 'unavailable';
  }
  return available - silent + outOfService < instances || warningChecks > 0 ? 'degraded' : 'healthy';
}

/** The services of a namespace or of all, the least healthy first. */
export const useServices = (namespace, filter, limit) =>
  useList((query) => path(['registry', 'v1', 'summary'], query), { ...inNamespace(namespace), ...filter }, { limit });

export const keyOf = ({ namespace, group, service }) => JSON.stringify([namespace, group, service]);

export function Health({ service }) {
  const { kind, text } = STATES[stateOf(service)];
  return html`<${Badge} kind=${kind}>${service.silent > 0 && service.silent === service.available ? t('No live instances') : text()}<//>`;
}

export const ServiceLink = ({ service: { namespace, group, service }, query }) => html`
  <a class="name" href=${link(['services', namespace, group, service], query)}>${service}</a>
  ${group !== DEFAULT_GROUP && html` <small>${group}</small>`}`;

/** A bar of the live, silent, failing and out-of-service instances. */
export function Availability({ service: { instances, available, silent = 0, outOfService, lostMillis } }) {
  if (lostMillis) {
    return html`<small>${t('last one removed')} <${Ago} millis=${lostMillis} /></small>`;
  }
  return html`<span class="bar" aria-hidden="true">${[['good', available - silent], ['some', silent], ['bad', instances - available - outOfService], ['plain', outOfService]]
    .map(([kind, count]) => count > 0 && html`<i class=${kind} style=${{ flexGrow: count }}></i>`)}</span>
    <span class="figure">${t('{0} of {1}', number(available), number(instances))}</span>
    ${silent > 0 && html` <small>${t('{0} silent', number(silent))}</small>`}
    ${outOfService > 0 && html` <small>${t('{0} out of service', number(outOfService))}</small>`}`;
}

/** Values with their numbers of instances, such as versions. */
export const Counts = ({ counts = {}, name = String }) => sortedBy(Object.entries(counts).filter(([value]) => value), ([value]) => value)
  .map(([value, count]) => html`<span class="chip">${name(value)}${Object.keys(counts).length > 1 && html` <b>${number(count)}</b>`}</span>`);

export const protocolName = (protocol) =>
  ({ http: 'HTTP', eureka: 'Eureka', consul: 'Consul', nacos: 'Nacos', zookeeper: 'ZooKeeper' })[protocol] ?? protocol;
