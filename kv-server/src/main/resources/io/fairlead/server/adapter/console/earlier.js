// What is different now from an earlier time: instances, documents and keys.
import { html } from 'htm/preact';
import { base64, bytesOf, etcd, fromBase64, inNamespace, json, path, textOf } from './api.js';
import { readableParts } from './identity.js';
import { Empty, Failure, useData } from './parts.js';
import { link } from './route.js';
import { number, t } from './text.js';

const ROOT = ['registry', 'v1'];
const MOST_SHOWN = 20;
const MOST_KEYS = 5000;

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

/** The documents of a namespace or of all at a revision; 0 for now. */
async function documentsAt(revision, namespace) {
  const names = namespace ? [namespace] : (await json('GET', '/config/v1/namespaces?stale')).namespaces;
  const documents = [];
  for (const one of names) {
    documents.push((await json('GET', path(['config', 'v1', 'documents'], { namespace: one, revision: revision || '', stale: true }))).documents);
  }
  return new Map(documents.flat().map((one) => [JSON.stringify([one.namespace, one.group, one.document]), { ...one, stamp: `${one.version}/${one.gray?.version}` }]));
}

/** The keys of applications at a revision; 0 for now. What the server keeps for itself is between them. */
async function keysAt(revision, identity) {
  const ranges = [['AA==', base64(bytesOf('@sys/'))], [base64(bytesOf('@sys0')), 'AA==']];
  const found = await Promise.all(ranges.flatMap(([key, end]) => readableParts(identity, key, end)).map((range) =>
    etcd('kv/range', { ...range, limit: MOST_KEYS, keys_only: true, serializable: true, revision })));
  return new Map(found.flatMap(({ kvs = [] }) => kvs).map((kv) => [kv.key, { key: kv.key, stamp: kv.mod_revision }]));
}

const registered = ({ namespace, group, service, id }) =>
  html`<a href=${link(['services', namespace, group, service])}>${service}</a> <small>${id} · ${namespace}</small>`;

const published = ({ namespace, group, document }) =>
  html`<a href=${link(['config', namespace, group, document])}>${document}</a> <small>${namespace}</small>`;

const stored = (revision) => ({ key }) => html`<a href=${link(['keys', 'key', key, revision])}>${textOf(fromBase64(key)) ?? t('(binary data)')}</a>`;

export function Earlier({ minutesAgo, namespace, identity }) {
  const { data, problem } = useData(async () => {
    const { revision } = await json('GET', path([...ROOT, 'services'], { namespace, ago: `${minutesAgo}m` }));
    const [difference, documents, keys] = await Promise.all([
      json('GET', path([...ROOT, 'diff'], { ...inNamespace(namespace), from: revision })),
      Promise.all([documentsAt(revision, namespace), documentsAt(0, namespace)]),
      Promise.all([keysAt(revision, identity), keysAt(0, identity)])]);
    const services = { came: difference.registered, changed: difference.changed.map(({ after }) => after), left: difference.left };
    return { revision, services, documents: compared(...documents), keys: compared(...keys), hasMoreKeys: keys.some(({ size }) => size >= MOST_KEYS) };
  }, []);
  if (!data) {
    return html`<${Failure} problem=${problem} />`;
  }
  return html`<div class="then">
    <${Difference} title=${t('Instances')} parts=${data.services} one=${registered} />
    <${Difference} title=${t('Documents')} parts=${data.documents} one=${published} />
    <div><${Difference} title=${t('Keys')} parts=${data.keys} one=${stored('')} gone=${stored(data.revision)} />
      ${data.hasMoreKeys && html`<p class="summary">${t('Only the first {0} keys were compared.', number(MOST_KEYS))}</p>`}
      <a href=${link(['keys', 'below', '', data.revision])}>${t('Keys as of revision {0}', number(data.revision))}</a></div>
  </div>`;
}

function Difference({ title, parts, one, gone = one }) {
  const lists = [[t('Added since then'), parts.came, one], [t('Changed since then'), parts.changed, one], [t('Removed since then'), parts.left, gone]]
    .filter(([, some]) => some.length > 0);
  return html`<div><h2>${title}</h2>
    ${lists.length === 0 && html`<${Empty}>${t('No changes since then.')}<//>`}
    ${lists.map(([what, some, shown]) => html`<h3>${what} <small>${number(some.length)}</small></h3>
      <ul>${some.slice(0, MOST_SHOWN).map((each) => html`<li>${shown(each)}</li>`)}
        ${some.length > MOST_SHOWN && html`<li><small>${t('and {0} more', number(some.length - MOST_SHOWN))}</small></li>`}</ul>`)}</div>`;
}
