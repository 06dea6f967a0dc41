// What an operator does with selected instances. Each dialog says the effect first.
import { html } from 'htm/preact';
import { path, request } from './api.js';
import { Check, Dialog, Field, wordsOf } from './parts.js';
import { number, t } from './text.js';

const AT_ONCE = 4;
const MOST_NAMED = 12;

const isMarked = ({ override }) => Boolean(override) && override !== 'UP';

/** `request` returns the method, the path below the instance, the query and the body. */
const CHANGES = {
  drain: {
    action: () => t('Drain'),
    appliesTo: ({ status }) => status !== 'DRAINING',
    stopsRequests: true,
    says: () => t('They receive no new requests and can finish those in progress. They stay registered, and you can undo this.'),
    request: () => ['POST', ['drain']],
  },
  undrain: {
    action: () => t('Undrain'),
    appliesTo: ({ status }) => status === 'DRAINING',
    says: () => t('They can receive new requests again.'),
    request: () => ['DELETE', ['drain']],
  },
  weight: {
    action: () => t('Set weight'),
    says: () => t('An instance with weight 2 receives twice as many requests as one with weight 1. With weight 0 it receives none.'),
    fields: ([first]) => html`<${Field} label=${t('Weight')} name="weight" type="number" min="0" step="any" required defaultValue=${first.weight} />
      <${Check} name="reset" label=${t('Use the weight that each instance reports instead')} />`,
    request: ({ weight, reset }) => (reset ? ['DELETE', ['overrides'], { field: 'weight' }] : ['PATCH', [], {}, { weight: Number(weight) }]),
  },
  out: {
    action: () => t('Mark out of service'),
    appliesTo: (one) => !isMarked(one),
    stopsRequests: true,
    says: () => t('They receive no requests until you return them to service, even if they report the status UP.'),
    request: () => ['PUT', ['status'], { value: 'OUT_OF_SERVICE' }],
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
    stopsRequests: true,
    says: () => t('They are removed from the registry. An instance that is still running may register again.'),
    fields: () => html`<${Field} label=${t('Reason')} name="why" />`,
    request: ({ why }) => ['DELETE', [], { why }],
  },
};

export const ChangeButtons = ({ instances, ask }) => Object.values(CHANGES).map((change) => {
  const affected = instances.filter(change.appliesTo ?? Boolean);
  return html`<button class=${change.isDangerous ? 'danger' : ''} disabled=${affected.length === 0}
    onClick=${() => ask({ change, instances: affected })}>${change.action()}</button>`;
});

export function ChangeDialog({ change, instances, all, place, onChanged, onDone, onClose }) {
  const ids = new Set(instances.map(({ id }) => id));
  const available = all.filter((one) => one.available);
  const remaining = available.filter(({ id }) => !ids.has(id)).length;
  const apply = async (fields) => {
    const [method, below, query, body] = change.request(fields);
    const waiting = [...ids];
    const failures = [];
    await Promise.all(Array.from({ length: AT_ONCE }, async () => {
      for (let id = waiting.shift(); id !== undefined; id = waiting.shift()) {
        const target = path(['registry', 'v1', 'services', place.name, 'instances', id, ...below], { namespace: place.namespace, group: place.group, ...query });
        await request(method, target, { body: body && JSON.stringify(body) })
          .catch((problem) => (method === 'DELETE' && below.length === 0 && problem.status === 404) || failures.push(`${id}: ${wordsOf(problem)}`));
      }
    }));
    await onChanged();
    if (failures.length > 0) {
      throw new Error(t('{0} of {1} instances were not changed. {2}', number(failures.length), number(ids.size), failures[0]));
    }
    onDone();
  };
  return html`<${Dialog} title=${t('{0}: {1} of {2} instances of {3}', change.action(), number(ids.size), number(all.length), place.name)} place=${place}
    action=${change.action()} isDangerous=${change.isDangerous} onDone=${apply} onClose=${onClose}>
    <p>${[...ids].slice(0, MOST_NAMED).map((id) => html`<span class="chip">${id}</span>`)}${ids.size > MOST_NAMED && '…'}</p>
    <p>${change.says()}</p>
    ${change.stopsRequests && available.length > 0 && (remaining > 0
      ? html`<p>${t('Instances that stay available: {0}.', number(remaining))}</p>`
      : html`<p class="notice bad">${t('No instance of this service will be available.')}</p>`)}
    ${change.fields?.(instances)}
  <//>`;
}
