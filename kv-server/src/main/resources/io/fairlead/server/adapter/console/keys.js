// The key space as folders, and what stands in a key: now, and before.
import { html, useState } from 'htm/preact';
import { base64, bytesOf, endOf, etcd, fromBase64, textOf } from './api.js';
import { mayWriteKeys, readableParts } from './identity.js';
import { link, useUnsavedWarning } from './route.js';
import { number, size, t } from './text.js';
import { Badge, Dialog, Empty, Failure, Field, Table, useData, useEvery } from './parts.js';

const SLASH = 0x2f;
const AT_ONCE = 50;
const MOST = 500;
const MOST_VERSIONS = 20;
const PERIOD_MILLIS = 2000;

/** Keys may be any bytes: in an address they are in base64, in a page they are text where that is possible. */
const linkTo = (kind, key, revision = '') => link(['keys', kind, base64(key), revision]);

function shown(bytes) {
  return textOf(bytes) ?? [...bytes].map((byte) =>
    byte > 0x20 && byte < 0x7f ? String.fromCharCode(byte) : `\\x${byte.toString(16).padStart(2, '0')}`).join('');
}

export default function Keys({ parts, identity }) {
  const [kind = 'below', key = '', revision = ''] = parts;
  if (kind === 'leases') {
    return key ? html`<${Lease} key=${key} id=${key} />` : html`<${Leases} />`;
  }
  const bytes = fromBase64(key);
  return kind === 'key'
    ? html`<${Key} key=${`${key}@${revision}`} name=${bytes} revision=${revision} identity=${identity} />`
    : html`<${Folder} key=${`${key}@${revision}`} prefix=${bytes} revision=${revision} identity=${identity} />`;
}

/** The readable keys and folders right below a prefix. What is in a folder is passed over, however much that is. */
async function below(prefix, revision, identity) {
  const items = [];
  let folder;
  for (const range of readableParts(identity, base64(prefix.length > 0 ? prefix : new Uint8Array([0])), base64(endOf(prefix)))) {
    let from = range.key;
    for (let hasMore = true; hasMore && items.length < MOST;) {
      const { kvs = [], more } = await etcd('kv/range', {
        ...range, key: from, limit: AT_ONCE, keys_only: true, revision: revision || 0, serializable: true,
      });
      for (const kv of kvs) {
        const key = fromBase64(kv.key);
        if (!folder || !folder.every((byte, i) => byte === key[i])) {
          const slash = key.indexOf(SLASH, prefix.length);
          folder = slash < 0 ? undefined : key.slice(0, slash + 1);
          items.push({ key: folder ?? key, isFolder: slash >= 0, ...(!folder && { version: kv.version, revision: kv.mod_revision }) });
        }
        from = base64(folder ? endOf(folder) : new Uint8Array([...key, 0]));
      }
      // A folder can end after the readable range.
      hasMore = more === true && readableParts(identity, from, range.range_end).length > 0;
    }
  }
  return items;
}

function Crumbs({ name, revision }) {
  const ends = [...name].flatMap((byte, i) => (byte === SLASH ? [i + 1] : []));
  return html`<p class="crumbs"><a href=${linkTo('below', new Uint8Array(), revision)}>${t('Keys')}</a>
    ${ends.map((end, i) => html` <a href=${linkTo('below', name.slice(0, end), revision)}>${shown(name.slice(i ? ends[i - 1] : 0, end))}</a>`)}</p>`;
}

const AsOf = ({ revision, linkAt }) => html`<label class="inline">${t('As of revision')}
  <input type="number" min="1" placeholder=${t('latest')} defaultValue=${revision} onChange=${(event) => { location.hash = linkAt(event.target.value); }} /></label>`;

function Folder({ prefix, revision, identity }) {
  const [isNew, setNew] = useState(false);
  const { data, problem } = useData(() => below(prefix, revision, identity), []);
  return html`
    ${prefix.length > 0 && html`<${Crumbs} name=${prefix} revision=${revision} />`}
    <div class="top">
      <h1>${prefix.length > 0 ? shown(prefix) : t('Keys')}</h1>
      <input class="search" type="search" placeholder=${t('Go to a key or prefix')} aria-label=${t('Go to a key or prefix')}
        onChange=${(event) => { location.hash = linkTo('below', bytesOf(event.target.value), revision); }} />
      <span class="space"></span>
      ${identity.root && html`<a href=${link(['keys', 'leases'])}>${t('Leases')}</a>`}
      <${AsOf} revision=${revision} linkAt=${(next) => linkTo('below', prefix, next)} />
      ${mayWriteKeys(identity, prefix, endOf(prefix)) && html`<button class="primary" onClick=${() => setNew(true)}>${t('New key')}</button>`}
    </div>
    <${Failure} problem=${problem} />
    ${data && html`<${Table} headings=${[t('Key'), t('Version'), t('Revision')]} items=${data} empty=${t('No keys found.')}
      row=${({ key, isFolder, version, revision: changed }) => html`<tr key=${base64(key)}><td>
        <a class=${isFolder ? 'folder' : ''} href=${linkTo(isFolder ? 'below' : 'key', key, revision)}>${shown(key.slice(prefix.lastIndexOf(SLASH) + 1))}</a>
      </td><td>${version}</td><td>${changed}</td></tr>`} />
      ${data.length >= MOST && html`<p class="summary">${t('Only the first {0} are shown.', number(data.length))}</p>`}`}
    ${isNew && html`<${Dialog} title=${t('New key')} action=${t('Continue')} onClose=${() => setNew(false)}
      onDone=${({ name }) => { location.hash = linkTo('key', bytesOf(name)); }}>
      <${Field} label=${t('Key')} name="name" required defaultValue=${textOf(prefix) ?? ''} />
    <//>`}`;
}

const at = async (name, revision) =>
  (await etcd('kv/range', { key: base64(name), revision: revision || 0 })).kvs?.[0];

/** The versions of a key from a revision back, until its creation or what is compacted. */
async function versionsOf(name, revision) {
  const versions = [];
  for (let kv = await at(name, revision); kv && versions.length < MOST_VERSIONS;) {
    versions.push(kv);
    if (kv.mod_revision === kv.create_revision) {
      break;
    }
    kv = await at(name, BigInt(kv.mod_revision) - 1n + '').catch(() => undefined);
  }
  return versions;
}

function Value({ bytes }) {
  const text = textOf(bytes);
  const forms = { [t('Text')]: () => text, JSON: () => JSON.stringify(JSON.parse(text), null, 2), [t('Hex')]: () => hex(bytes) };
  const possible = Object.entries(forms).flatMap(([name, make]) => {
    try {
      const made = make();
      return made === null ? [] : [[name, made]];
    } catch {
      return [];
    }
  });
  const [form, setForm] = useState(possible[0][0]);
  return html`<div class="tabs" role="group" aria-label=${t('Display format')}>${possible.map(([name]) =>
    html`<button aria-pressed=${name === form} onClick=${() => setForm(name)}>${name}</button>`)}</div>
    <pre class="value">${possible.find(([name]) => name === form)?.[1]}</pre>`;
}

function hex(bytes) {
  const lines = [];
  for (let i = 0; i < Math.min(bytes.length, 1 << 16); i += 16) {
    const row = [...bytes.slice(i, i + 16)];
    const digits = row.map((byte) => byte.toString(16).padStart(2, '0')).join(' ').padEnd(47);
    const text = row.map((byte) => (byte > 0x1f && byte < 0x7f ? String.fromCharCode(byte) : '.')).join('');
    lines.push(`${i.toString(16).padStart(6, '0')}  ${digits}  ${text}`);
  }
  return lines.join('\n');
}

function Key({ name, revision, identity }) {
  const { data: versions, problem, reload } = useData(() => versionsOf(name, revision), []);
  const [draft, setDraft] = useState();
  const [conflict, setConflict] = useState();
  const [isLeaving, setLeaving] = useState(false);
  const now = versions?.[0];
  const value = fromBase64(now?.value);
  useUnsavedWarning(draft !== undefined && draft !== (textOf(value) ?? ''));
  const save = async () => {
    const key = base64(name);
    const { succeeded } = await etcd('kv/txn', {
      compare: [{ key, target: 'MOD', result: 'EQUAL', mod_revision: now?.mod_revision ?? 0 }],
      success: [{ request_put: { key, value: base64(bytesOf(draft)), ignore_lease: now !== undefined } }],
    });
    if (!succeeded) {
      throw new Error(t('The key was changed while you were editing it. Reload the page.'));
    }
    setDraft(undefined);
    await reload();
  };
  return html`
    <${Crumbs} name=${name} revision=${revision} />
    <div class="top">
      <h1>${shown(name)}</h1>
      ${now && html`<${Badge} kind="plain">${t('version {0}', now.version)}<//> <${Badge} kind="plain">${size(value.length)}<//>`}
      ${now?.lease && html`<a href=${link(['keys', 'leases', now.lease])}>${t('attached to lease {0}', hexOf(now.lease))}</a>`}
      <span class="space"></span>
      <${AsOf} revision=${revision} linkAt=${(next) => linkTo('key', name, next)} />
      ${!revision && versions && mayWriteKeys(identity, name, new Uint8Array([...name, 0])) && html`
        <button onClick=${() => setDraft(textOf(value) ?? '')}>${now ? t('Edit') : t('Create')}</button>
        ${now && html`<button class="danger" onClick=${() => setLeaving(true)}>${t('Delete')}</button>`}`}
    </div>
    <${Failure} problem=${problem ?? conflict} />
    ${draft !== undefined && html`<div class="editing">
      <textarea aria-label=${t('Value')} rows="12" value=${draft} onInput=${(event) => setDraft(event.target.value)}></textarea>
      <div class="buttons"><button onClick=${() => setDraft(undefined)}>${t('Cancel')}</button>
        <button class="primary" onClick=${() => save().then(() => setConflict(), setConflict)}>${t('Save')}</button></div></div>`}
    ${draft === undefined && (now ? html`<${Value} key=${now.mod_revision} bytes=${value} />`
      : versions && html`<${Empty}>${revision ? t('The key did not exist at this revision.') : t('The key does not exist. It may exist at an earlier revision.')}<//>`)}
    ${versions?.length > 1 && html`<h2>${t('History')}</h2><ol class="versions">${versions.slice(1).map((kv) => html`<li key=${kv.mod_revision}>
      <a href=${linkTo('key', name, kv.mod_revision)}>${kv.version}</a>
      <div><code>${(textOf(fromBase64(kv.value)) ?? t('(binary data)')).slice(0, 200)}</code><small>${t('revision {0}', kv.mod_revision)}</small></div></li>`)}</ol>`}
    ${isLeaving && html`<${Dialog} title=${t('Delete {0}?', shown(name))} action=${t('Delete')} isDangerous
      onDone=${async () => { await etcd('kv/deleterange', { key: base64(name) }); await reload(); }} onClose=${() => setLeaving(false)}>
      <p>${t('The key remains readable at earlier revisions until they are compacted.')}</p><//>`}`;
}

/** Leases are numbers in JSON, and hexadecimal where people read them, as in etcdctl. */
const hexOf = (lease) => BigInt.asUintN(64, BigInt(lease)).toString(16);

function Leases() {
  const { data, problem } = useData(async () => (await etcd('lease/leases')).leases ?? [], []);
  return html`
    <p class="crumbs"><a href=${link(['keys'])}>${t('Keys')}</a></p>
    <div class="top"><h1>${t('Leases')}</h1></div>
    <${Failure} problem=${problem} />
    ${data && html`<${Table} headings=${[t('Lease')]} items=${data} empty=${t('There are no leases.')}
      row=${({ ID }) => html`<tr key=${ID}><td><a href=${link(['keys', 'leases', ID])}>${hexOf(ID)}</a></td></tr>`} />`}`;
}

/** How long a lease still lives, and what goes with it. */
function Lease({ id }) {
  const [isLeaving, setLeaving] = useState(false);
  const { data, problem, reload } = useData(() => etcd('lease/timetolive', { ID: id, keys: true }), []);
  useEvery(PERIOD_MILLIS, reload);
  const isAlive = Number(data?.TTL) > 0;
  return html`
    <p class="crumbs"><a href=${link(['keys', 'leases'])}>${t('Leases')}</a></p>
    <div class="top"><h1>${t('Lease {0}', hexOf(id))}</h1><span class="space"></span>
      ${isAlive && html`<button class="danger" onClick=${() => setLeaving(true)}>${t('Revoke')}</button>`}</div>
    <${Failure} problem=${problem} />
    ${data && (isAlive ? html`
      <p class="summary">${t('TTL: {0} seconds. Remaining: {1} seconds.', number(data.grantedTTL), number(data.TTL))}</p>
      <${Table} headings=${[t('Key')]} items=${data.keys ?? []} empty=${t('No keys are attached to this lease.')}
        row=${(key) => html`<tr key=${key}><td><a href=${linkTo('key', fromBase64(key))}>${shown(fromBase64(key))}</a></td></tr>`} />`
      : html`<${Empty}>${t('The lease has expired or was revoked.')}<//>`)}
    ${isLeaving && html`<${Dialog} title=${t('Revoke lease {0}?', hexOf(id))} action=${t('Revoke')} isDangerous
      onDone=${async () => { await etcd('lease/revoke', { ID: id }); await reload(); }} onClose=${() => setLeaving(false)}>
      <p>${t('All keys attached to the lease will be deleted.')}</p><//>`}`;
}
