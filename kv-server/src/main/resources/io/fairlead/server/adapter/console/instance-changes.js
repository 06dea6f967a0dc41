// What an operator does with selected instances. Each dialog says the effect first.
import { html, useState } from 'htm/preact';
import { json, path, request } from './api.js';
import { MetadataFields, metadataPatch } from './metadata.js';
import { Check, DEFAULT_GROUP, Dialog, Field, useData, wordsOf } from './parts.js';
import { number, t } from './text.js';

const AT_ONCE = 4;
const MOST_NAMED = 12;

const isMarked = ({ override }) => Boolean(override) && override !== 'UP';

const serviceKeyOf = ({ namespace, group, service }) => JSON.stringify([namespace, group, service.toLowerCase()]);
export const instanceKeyOf = (one) => serviceKeyOf(one) + one.id;

const serviceNameOf = ({ namespace, group, service }) => [namespace, group !== DEFAULT_GROUP && group, service].filter(Boolean).join('/');
export const fullNameOf = (one) => `${serviceNameOf(one)}/${one.id}`;

const reasonField = () => html`<${Field} label=${t('Reason')} name="why" />`;

/** An operator's weight precedes an operator's metadata entry `weight`, which precedes the reported weight. */
const hasZeroWeight = (one, override, entry) => parseFloat(override ?? entry ?? one.reported?.weight) === 0;

/**
 * `request` returns the method, the path below the instance, the query and the body. `stops` returns whether that
 * request makes an available instance unavailable.
 */
const CHANGES = {
  drain: {
    action: () => t('Drain'),
    appliesTo: ({ status }) => status !== 'DRAINING',
    stops: () => true,
    says: () => t('They receive no new requests and can finish those in progress. The drain ends when you undo it, or when they deregister, as in a graceful restart.'),
    fields: reasonField,
    request: ({ why }) => ['POST', ['drain'], { why }],
  },
  undrain: {
    action: () => t('Undrain'),
    appliesTo: ({ status }) => status === 'DRAINING',
    says: () => t('They can receive new requests again.'),
    request: () => ['DELETE', ['drain']],
  },
  weight: {
    action: () => t('Set weight'),
    stops: (one, body) => hasZeroWeight(one, body?.weight, one.overrides?.metadata?.weight),
    says: () => t('An instance with weight 2 receives twice as many requests as one with weight 1. With weight 0 it receives none.'),
    fields: ([first]) => html`<${Field} label=${t('Weight')} name="weight" type="number" min="0" step="any" required defaultValue=${first.weight} />
      <${Check} name="reset" label=${t('Use the weight that each instance reports instead')} />`,
    request: ({ weight, reset }) => (reset ? ['DELETE', ['overrides'], { field: 'weight' }] : ['PATCH', [], {}, { weight: Number(weight) }]),
  },
  metadata: {
    action: () => t('Edit metadata'),
    stops: (one, body) => hasZeroWeight(one, one.overrides?.weight, body && { ...one.overrides?.metadata, ...body.metadata }.weight),
    says: () => t('Your entries replace those that the instances report, until they deregister.'),
    fields: (instances, fields) => html`<${MetadataFields} instances=${instances} fields=${fields} />`,
    request: (fields, instances) =>
      (fields.reset ? ['DELETE', ['overrides'], { field: 'metadata' }] : ['PATCH', [], {}, { metadata: metadataPatch(fields, instances) }]),
  },
  out: {
    action: () => t('Mark out of service'),
    appliesTo: ({ overrides }) => !overrides?.keptOn,
    stops: () => true,
    says: () => t('They receive no requests until you return them to service, also after a restart with the same ID. The mark expires if an instance stays unregistered, by default for 10 minutes.'),
    fields: reasonField,
    request: ({ why }) => ['PUT', ['status'], { value: 'OUT_OF_SERVICE', keep: true, why }],
  },
  back: {
    action: () => t('Return to service'),
    appliesTo: isMarked,
    says: () => t('The status that they report applies again.'),
    request: () => ['DELETE', ['status']],
  },
  delete: {
    action: () => t('Deregister'),
    isDangerous: true,
    stops: () => true,
    says: () => t('They are removed from the registry. An instance that is still running may register again.'),
    fields: reasonField,
    request: ({ why }) => ['DELETE', [], { why }],
  },
};

export const ChangeButtons = ({ instances, ask }) => Object.values(CHANGES).map((change) => {
  const affected = instances.filter(change.appliesTo ?? Boolean);
  return html`<button class=${change.isDangerous ? 'danger' : ''} disabled=${affected.length === 0}
    onClick=${() => ask({ change, instances: affected })}>${change.action()}</button>`;
});

const UNREACHED = {
  zookeeper: () => t('This does not reach ZooKeeper callers until all members are upgraded and the store has no alarm.'),
  eureka: () => t('This does not reach the callers of the peered Eureka servers. Set the status OUT_OF_SERVICE through the Eureka API.'),
  dubbo: () => t('Dubbo callers can still find a provider through its other registrations. Change all instances on its host.'),
  znode: () => t('An instance of a ZooKeeper client is registered again at once while its znode exists.'),
};

const instancePath = (one, below = [], query = {}) =>
  path(['registry', 'v1', 'services', one.service, 'instances', one.id, ...below], { namespace: one.namespace, group: one.group, ...query });

/** The kinds of callers that keep calling the `stopped` instances. They are the same for a service's instances of one protocol. */
function useUnreached(stopped, isOfHost, deregisters) {
  const samples = [...new Map(stopped.filter(({ protocol }) => ['zookeeper', 'eureka', 'nacos'].includes(protocol))
    .map((one) => [serviceKeyOf(one) + one.protocol, one])).values()];
  const { data = [] } = useData(() => Promise.all(deregisters ? [] : samples.map((one) => json('GET', instancePath(one)))),
    [samples.map(instanceKeyOf).join()]);
  const kinds = data.flatMap((one) => one.unreachedCallers ?? []).map(({ kind }) => kind);
  const returns = deregisters && samples.some(({ protocol }) => protocol === 'zookeeper');
  return [...new Set(returns ? ['znode'] : kinds)].filter((kind) => UNREACHED[kind] && !(isOfHost && kind === 'dubbo'));
}

/** Says what stays available when the `stopped` instances no longer are, and who keeps calling them. */
function Outcome({ stopped, services, isOfHost, deregisters }) {
  const unreached = useUnreached(stopped, isOfHost, deregisters);
  return html`<${Remaining} stopped=${stopped} services=${services} isOfHost=${isOfHost} reachesAll=${unreached.length === 0} />
    ${unreached.map((kind) => html`<p class="notice bad" role="alert">${UNREACHED[kind]()}</p>`)}`;
}

function Remaining({ stopped, services, isOfHost, reachesAll }) {
  const keys = stopped.map(serviceKeyOf);
  const remaining = (service) => service.available - keys.filter((key) => key === serviceKeyOf(service)).length;
  const emptied = services.filter((service) => service.available > 0 && remaining(service) === 0);
  if (emptied.length > 0 && !reachesAll) {
    return html`<p class="notice bad" role="alert">${t('The callers that this change reaches will find no instance of: {0}', emptied.map(serviceNameOf).join(', '))}</p>`;
  }
  if (emptied.length > 0) {
    return html`<p class="notice bad" role="alert">${isOfHost
      ? t('No instance of these services will be available: {0}', emptied.map(serviceNameOf).join(', ')) : t('No instance of this service will be available.')}</p>`;
  }
  return !isOfHost && stopped.length > 0 && html`<p>${t('Instances that stay available: {0}.', number(remaining(services[0])))}</p>`;
}

export function ChangeDialog({ change, instances, all, services, place, host, onChanged, onDone, onClose }) {
  const [typed, setTyped] = useState({});
  const ids = new Set(instances.map(instanceKeyOf));
  const nameOf = (one) => (host ? fullNameOf(one) : one.id);
  const [, , , typedBody] = change.request({ weight: instances[0].weight, ...typed }, instances);
  const stopped = all.filter((one) => one.available && ids.has(instanceKeyOf(one)) && change.stops?.(one, typedBody));
  const apply = async (fields) => {
    const [method, below, query, body] = change.request(fields, instances);
    const waiting = [...instances];
    const failures = [];
    await Promise.all(Array.from({ length: AT_ONCE }, async () => {
      for (let one = waiting.shift(); one; one = waiting.shift()) {
        await request(method, instancePath(one, below, query), { body: body && JSON.stringify(body) })
          .catch((problem) => (method === 'DELETE' && below.length === 0 && problem.status === 404) || failures.push(`${nameOf(one)}: ${wordsOf(problem)}`));
      }
    }));
    await onChanged();
    if (failures.length > 0) {
      throw new Error(t('The request failed for {0} of {1} instances. {2}', number(failures.length), number(ids.size), failures[0]));
    }
    onDone();
  };
  return html`<${Dialog} title=${t('{0}: {1} of {2} instances of {3}', change.action(), number(ids.size), number(all.length), host ?? place.name)} place=${place}
    action=${change.action()} isDangerous=${change.isDangerous} onDone=${apply} onClose=${onClose}>
    <p>${instances.slice(0, MOST_NAMED).map((one) => html`<span class="chip">${nameOf(one)}</span>`)}${ids.size > MOST_NAMED && '…'}</p>
    <p>${change.says()}</p>
    <div onInput=${({ target }) => setTyped(Object.fromEntries(new FormData(target.form)))}>${change.fields?.(instances, typed)}</div>
    <${Outcome} stopped=${stopped} services=${services} isOfHost=${Boolean(host)} deregisters=${change === CHANGES.delete} />
  <//>`;
}
