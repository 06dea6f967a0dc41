// Changes of instances and documents in one list, for the overview, the history and a service's own page.
import { html, useRef } from 'htm/preact';
import { json, path } from './api.js';
import { Ago, Badge, Table, sortedBy, useData, useEvery } from './parts.js';
import { link } from './route.js';
import { reason, t } from './text.js';

const PERIOD_MILLIS = 3000;
const OVERLAP_SECONDS = 5;
const MOST_CHANGES = 1000;

export const KINDS = {
  registered: { kind: 'good', text: () => t('registered') },
  changed: { kind: 'plain', text: () => t('changed') },
  left: { kind: 'bad', text: () => t('removed') },
  published: { kind: 'info', text: () => t('published') },
  gray: { kind: 'some', text: () => t('canary started') },
  withdrawn: { kind: 'plain', text: () => t('canary withdrawn') },
  deleted: { kind: 'bad', text: () => t('deleted') },
};

/** A removal is preceded by a change that only records its reason. */
const isShown = ({ kind, why }) => kind !== 'changed' || !why.startsWith('left: ');

const ofInstance = ({ revision, atMillis, kind, why, instance: { namespace, group, service, id, change } }) =>
  ({ page: 'services', revision, atMillis, kind, namespace, group, name: service, part: id, why: why === kind ? '' : reason(why), by: change?.by ?? '' });

const ofDocument = ({ revision, time, action, namespace, group, document, version, comment, user, address }) =>
  ({ page: 'config', revision, atMillis: Date.parse(time), kind: action, namespace, group, name: document, part: t('version {0}', version),
    why: reason(comment), by: [user, address].filter(Boolean).join(' at ') });

const keyOf = ({ revision, page, namespace, group, name, part }) => JSON.stringify([revision, page, namespace, group, name, part]);

/** The anonymous role may cover only services, or only documents. */
const orNone = (problem) => (problem.status === 401 ? {} : Promise.reject(problem));

/**
 * The changes of the last minutes, the newest first. `scope` is a query that names a namespace, all of them, or a service.
 * After the first request, only the last seconds are read. If a limit has left out changes, `cutMillis` is the time from
 * which the list is complete, and otherwise 0.
 */
export function useChanges(scope, minutes) {
  const inputs = JSON.stringify([scope, minutes]);
  const last = useRef({});
  const state = useData(async () => {
    const before = last.current.inputs === inputs ? last.current : { changes: [], cutMillis: 0 };
    const startMillis = Date.now();
    const seconds = before.inputs ? Math.ceil((startMillis - before.startMillis) / 1000) + OVERLAP_SECONDS : 60 * minutes;
    const query = { ...scope, from: `${Math.min(seconds, 60 * minutes)}s`, limit: MOST_CHANGES };
    const [{ events = [], compactedRevision }, { changes: versions = [] }] = await Promise.all([
      json('GET', path(['registry', 'v1', 'events'], query)).catch(orNone),
      scope.service ? {} : json('GET', path(['config', 'v1', 'changes'], query)).catch(orNone)]);
    const all = new Map([...before.changes, ...events.filter(isShown).map(ofInstance), ...versions.map(ofDocument)].map((one) => [keyOf(one), one]));
    const changes = sortedBy([...all.values()], ({ revision }) => -revision).slice(0, MOST_CHANGES);
    // Events that are not shown also count toward the member's limit, so each list is checked on its own.
    const cutMillis = Math.max(before.cutMillis, ...[events.map(ofInstance), versions.map(ofDocument), changes]
      .filter((list) => list.length >= MOST_CHANGES).map((list) => Math.min(...list.map(({ atMillis }) => atMillis))));
    last.current = { inputs, startMillis, changes, cutMillis, isCompacted: before.isCompacted ?? compactedRevision > 1 };
    return last.current;
  }, [inputs]);
  useEvery(PERIOD_MILLIS, state.reload);
  return state;
}

const author = (by) => {
  const [user, address] = by.includes(' at ') ? by.split(/ at (?!.* at )/) : ['', by];
  return html`${user} <small>${address.replace(/^(\[.*]|[^:]*):\d+$/, '$1')}</small>`;
};

export const Timeline = ({ changes, showsNamespace, isOfOneService, rows }) => html`<${Table} items=${changes} rows=${rows}
  headings=${[t('Time'), t('Event'), Boolean(showsNamespace) && t('Namespace'), isOfOneService ? t('Instance') : t('Service or document'), t('Reason'), t('Changed by')]}
  empty=${t('No changes in this time range.')}
  row=${(one) => html`<tr key=${keyOf(one)}>
    <td class="tight"><${Ago} millis=${one.atMillis} /></td>
    <td><${Badge} kind=${KINDS[one.kind]?.kind}>${KINDS[one.kind]?.text() ?? one.kind}<//></td>
    ${showsNamespace && html`<td>${one.namespace}</td>`}
    <td class="first">${isOfOneService ? one.part
      : html`<a class="name" href=${link([one.page, one.namespace, one.group, one.name])}>${one.name}</a> <small>${one.part}</small>`}</td>
    <td>${one.why}</td><td class="tight">${one.by && author(one.by)}</td>
  </tr>`} />`;
