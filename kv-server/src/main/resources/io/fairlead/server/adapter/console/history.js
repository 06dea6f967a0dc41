// What happened, who did it, and how things were: services, documents and keys at any moment that is kept.
import { html, useState } from 'htm/preact';
import { base64, bytesOf, etcd, fromBase64, json, path, textOf } from './api.js';
import { INSTANCES, namespacesOf, readableParts } from './identity.js';
import { moment, number, t } from './text.js';
import { Ago, Badge, Empty, Failure, Namespace, Table, useData, useEvents } from './parts.js';

const SPANS = { 10: () => t('Last 10 minutes'), 60: () => t('Last hour'), 1440: () => t('Last 24 hours') };
const ROOT = ['registry', 'v1'];
const KINDS = { registered: 'good', changed: 'plain', left: 'bad' };
const words = { registered: () => t('registered'), changed: () => t('changed'), left: () => t('removed') };
const MOST_SHOWN = 50;
const MOST_KEYS = 5000;
const MOST_NAMESPACES = 20;

export default function History({ identity }) {
  const known = namespacesOf(identity, INSTANCES);
  const [namespace, setNamespace] = useState(known[0]);
  const [span, setSpan] = useState(60);
  const [minutesAgo, setMinutesAgo] = useState(0);
  const { data, problem, reload } = useData(
    () => json('GET', path([...ROOT, 'events'], { namespace, from: `${span}m`, limit: 500 })), [namespace, span]);
  useEvents(path([...ROOT, 'events'], { namespace }), reload);
  const events = (data?.events ?? []).toReversed();
  return html`
    <div class="top">
      <h1>${t('History')}</h1>
      <${Namespace} value=${namespace} known=${known} onChange=${setNamespace} />
      <label class="inline">${t('Time range')}
        <select value=${span} onChange=${(event) => { setSpan(Number(event.target.value)); setMinutesAgo(0); }}>
          ${Object.entries(SPANS).map(([minutes, name]) => html`<option value=${minutes}>${name()}</option>`)}
        </select></label>
    </div>
    <label class="slider"><span>${minutesAgo ? t('State at {0}', moment(Date.now() - minutesAgo * 60_000)) : t('Drag the slider left to see an earlier state')}</span>
      <input type="range" min="0" max=${span} value=${span - minutesAgo}
        onChange=${(event) => setMinutesAgo(span - Number(event.target.value))} /></label>
    ${minutesAgo > 0 && html`<${Then} key=${`${minutesAgo}/${namespace}`} minutesAgo=${minutesAgo} namespace=${namespace} identity=${identity} />`}
    <${Failure} problem=${problem} />
    ${data && html`<${Table} headings=${[t('Time'), t('Event'), t('Service'), t('Instance'), t('Reason'), t('Changed by')]} items=${events}
      empty=${t('No registry events in this time range.')}
      row=${({ revision, atMillis, kind, why, instance }) => html`<tr key=${`${revision}/${instance.id}`}>
        <td><${Ago} millis=${atMillis} /></td>
        <td><${Badge} kind=${KINDS[kind]}>${words[kind]?.() ?? kind}<//></td>
        <td>${instance.service}</td><td>${instance.id}</td><td>${why}</td><td>${instance.change?.by}</td>
      </tr>`} />`}`;
}

/** What came, changed and left between two states, each a map from a name to something with a `stamp`. */
function compared(before, after) {
  const came = [];
  const changed = [];
  after.forEach((now, name) => {
    const then = before.get(name);
    if (!then) {
      came.push(now);
    } else if (then.stamp !== now.stamp) {
      changed.push(now);
    }
  });
  return { came, changed, left: [...before].filter(([name]) => !after.has(name)).map(([, then]) => then) };
}

/** All documents at a revision; 0 for now. */
async function documentsAt(revision) {
  const { namespaces } = await json('GET', '/config/v1/namespaces');
  const lists = await Promise.all(namespaces.slice(0, MOST_NAMESPACES).map((namespace) =>
    json('GET', path(['config', 'v1', 'documents'], { namespace, revision: revision || '' }))));
  return new Map(lists.flatMap(({ documents }) => documents).map((one) =>
    [JSON.stringify([one.namespace, one.group, one.document]), { ...one, stamp: one.version }]));
}

/** The keys of applications at a revision; 0 for now. What the server keeps for itself is between them. */
async function keysAt(revision, identity) {
  const ranges = [['AA==', base64(bytesOf('@sys/'))], [base64(bytesOf('@sys0')), 'AA==']];
  const found = await Promise.all(ranges.flatMap(([key, end]) => readableParts(identity, key, end)).map((range) =>
    etcd('kv/range', { ...range, limit: MOST_KEYS, keys_only: true, revision })));
  return new Map(found.flatMap(({ kvs = [] }) => kvs).map((kv) => [kv.key, { key: kv.key, stamp: kv.mod_revision }]));
}

const registered = ({ service, id }) => html`${service} <b>${id}</b>`;

const published = ({ namespace, group, document, user, comment }) => html`
  <a href="#/config/${[namespace, group, document].map(encodeURIComponent).join('/')}">${document}</a>
  ${(comment || user) && html` <small>${[comment, user].filter(Boolean).join(' · ')}</small>`}`;

const stored = (revision) => ({ key }) =>
  html`<a href="#/keys/key/${encodeURIComponent(key)}/${revision}">${textOf(fromBase64(key)) ?? t('(binary data)')}</a>`;

/** What was there at a moment, and what is different now. */
function Then({ minutesAgo, namespace, identity }) {
  const { data, problem } = useData(async () => {
    const [then, difference] = await Promise.all([
      json('GET', path([...ROOT, 'services'], { namespace, ago: `${minutesAgo}m` })),
      json('GET', path([...ROOT, 'diff'], { namespace, from: `${minutesAgo}m` })),
    ]);
    const [documents, keys] = await Promise.all([documentsAt, keysAt].map(async (at) =>
      compared(...await Promise.all([at(then.revision, identity), at(0, identity)]))));
    return { then, services: { came: difference.registered, changed: difference.changed.map(({ after }) => after), left: difference.left }, documents, keys };
  }, []);
  if (!data) {
    return html`<${Failure} problem=${problem} />`;
  }
  const { services, revision } = data.then;
  const instances = services.reduce((sum, service) => sum + service.instances, 0);
  return html`<section class="then">
    <p class="summary">${t('{0} services, {1} instances', number(services.length), number(instances))} ·
      ${' '}<a href="#/keys/below//${revision}">${t('Keys as of revision {0}', number(revision))}</a></p>
    <${Difference} title=${t('Services')} parts=${data.services} one=${registered} />
    <${Difference} title=${t('Configuration')} parts=${data.documents} one=${published} />
    <${Difference} title=${t('Keys')} parts=${data.keys} one=${stored('')} gone=${stored(revision)} />
  </section>`;
}

function Difference({ title, parts, one, gone = one }) {
  const lists = [[t('Added since then'), parts.came, one], [t('Changed since then'), parts.changed, one], [t('Removed since then'), parts.left, gone]]
    .filter(([, some]) => some.length > 0);
  return html`<div><h2>${title}</h2>
    ${lists.length === 0 && html`<${Empty}>${t('No changes since then.')}<//>`}
    ${lists.map(([what, some, shown]) => html`<h3>${what} <small>${number(some.length)}</small></h3>
      <ul>${some.slice(0, MOST_SHOWN).map((each) => html`<li>${shown(each)}</li>`)}</ul>`)}</div>`;
}
