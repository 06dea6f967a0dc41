// Settings of applications: found, edited, compared before they are published, and taken back.
import { html, useEffect, useRef, useState } from 'htm/preact';
import { json, path } from './api.js';
import { DOCUMENTS, namespacesOf } from './identity.js';
import { t } from './text.js';
import { Ago, Badge, Dialog, Difference, Empty, Failure, Field, Search, Table, useData, useEvents, useEvery, wordsOf } from './parts.js';

const ROOT = ['config', 'v1'];
const DEFAULT_GROUP = 'DEFAULT_GROUP';
const CONFLICT = 409;
const PERIOD_MILLIS = 5000;
const MOST_READERS = 50;

const linkTo = (...parts) => `#/config/${parts.map(encodeURIComponent).join('/')}`;

export default function Configuration({ parts, identity }) {
  const known = namespacesOf(identity, DOCUMENTS);
  return parts.length === 3
    ? html`<${Document} key=${parts.join('/')} namespace=${parts[0]} group=${parts[1]} name=${parts[2]} />`
    : html`<${List} key=${parts[0]} namespace=${parts[0] || known[0]} known=${known} />`;
}

function List({ namespace, known }) {
  const [wanted, setWanted] = useState('');
  const [isNew, setNew] = useState(false);
  const address = path([...ROOT, 'documents'], { namespace });
  const { data, problem, reload } = useData(async () => {
    const [{ documents }, { namespaces }] = await Promise.all(
      [json('GET', address), json('GET', path([...ROOT, 'namespaces']))]);
    return { documents, namespaces };
  }, [address]);
  useEvents(path([...ROOT, 'events'], { namespace }), reload);
  const some = (data?.documents ?? []).filter(({ group, document }) =>
    `${group}/${document}`.toLowerCase().includes(wanted.toLowerCase()));
  return html`
    <div class="top">
      <h1>${t('Configuration')}</h1>
      <${Search} label=${t('Search documents')} value=${wanted} onInput=${setWanted} />
      <label class="inline">${t('Namespace')}
        <select value=${namespace} onChange=${(event) => { location.hash = linkTo(event.target.value); }}>
          ${[...new Set([...known, namespace, ...data?.namespaces ?? []])].map((name) => html`<option value=${name}>${name}</option>`)}
        </select></label>
      <button class="primary" onClick=${() => setNew(true)}>${t('New document')}</button>
    </div>
    <${Failure} problem=${problem} />
    ${data && html`<${Table} headings=${[t('Document'), t('Group'), t('Version'), t('Last change')]} items=${some}
      empty=${data.documents.length ? t('No documents match the search.') : t('No documents are published in this namespace.')}
      row=${({ group, document, version, gray, user, comment, time }) => html`<tr key=${`${group}/${document}`}>
        <td><a href=${linkTo(namespace, group, document)}>${document}</a></td>
        <td>${group === DEFAULT_GROUP ? '' : group}</td>
        <td>${version} ${gray && html`<${Badge} kind="some">${t('canary release active')}<//>`}</td>
        <td>${comment} <${Ago} millis=${Date.parse(time)} />${user && ` · ${user}`}</td>
      </tr>`} />`}
    ${isNew && html`<${Dialog} title=${t('New document')} action=${t('Continue')} onClose=${() => setNew(false)}
      onDone=${({ name, group }) => { location.hash = linkTo(namespace, group || DEFAULT_GROUP, name); }}>
      <${Field} label=${t('Name')} name="name" required placeholder="orders.yml"
        hint=${t('The file extension determines the format: .yml, .json, .properties or .toml.')} />
      <${Field} label=${t('Group')} name="group" placeholder=${DEFAULT_GROUP} />
    <//>`}`;
}

/** What there is, and nothing for a document that is yet to be written. */
async function read(address) {
  try {
    return await json('GET', address, { headers: { accept: 'application/json' } });
  } catch (problem) {
    if (problem.status === 404) {
      return { content: '', version: 0 };
    }
    throw problem;
  }
}

function typeOf(name) {
  const ending = name.split('.').at(-1).toLowerCase();
  return { yml: 'yaml', yaml: 'yaml', json: 'json', properties: 'properties', toml: 'toml' }[ending] ?? 'text';
}

function Document({ namespace, group, name }) {
  const query = { namespace, group };
  const own = [...ROOT, 'documents', name];
  const address = path(own, { ...query, format: 'json' });
  const { data: published, problem, reload } = useData(() => read(address), [address]);
  const { data: versions = [], reload: reloadHistory } = useData(async () => {
    try {
      return (await json('GET', path([...own, 'history'], query))).versions;
    } catch (failure) {
      return [];
    }
  }, [address]);
  /** What is being edited, the version that it began with, and which opening of the editor it is in. */
  const [draft, setDraft] = useState();
  const open = (base) => setDraft((before) => ({ text: base.content, base, opening: (before?.opening ?? 0) + 1 }));
  const [dialog, setDialog] = useState();
  useEvents(path([...own, 'events'], query), () => { reload(); reloadHistory(); });
  useEffect(() => {
    if (published && (!draft || (draft.text === draft.base.content && draft.base.version !== published.version))) {
      open(published);
    }
  }, [published]);

  const change = async (method, what, more, options) => {
    const { version } = await json(method, path([...own, ...what], { ...query, ...more }), options);
    await Promise.all([reload(), reloadHistory()]);
    return version;
  };
  const publish = async ({ comment, canary, ...some }) => {
    const { text } = draft;
    if (canary) {
      if (!Object.values(some).some((value) => value.trim())) {
        throw new Error(t('Enter a label, an address or a percentage to select the clients of the canary release.'));
      }
      await change('PUT', ['gray'], { comment, ...some }, { body: text });
      open(published);
      return;
    }
    const version = await change('PUT', [], { comment, known: draft.base.version || undefined }, { body: text });
    setDraft((now) => ({ ...now, base: { content: text, version } }));
  };
  const rollBack = async ({ comment, withdraw }) => {
    await change('POST', ['rollback'], { to: dialog.version.version, comment });
    if (withdraw) {
      await change('DELETE', ['gray'], { known: published.gray.version });
    }
  };
  const isChanged = draft && draft.text !== draft.base.content;
  const isOvertaken = isChanged && published && published.version !== draft.base.version;
  return html`
    <p class="crumbs"><a href=${linkTo(namespace)}>${t('Configuration')}</a></p>
    <div class="top">
      <h1>${name}</h1>
      ${published?.version > 0 && html`<${Badge} kind="plain">${t('version {0}', published.version)}<//>`}
      ${published?.gray && html`<${Badge} kind="some">${t('canary release active')}<//>
        <button onClick=${() => setDialog({ kind: 'gray' })}>${t('View canary')}</button>`}
      <span class="space"></span>
      <button disabled=${!isChanged} onClick=${() => open(published)}>${t('Discard changes')}</button>
      <button class="primary" disabled=${!isChanged} onClick=${() => setDialog({ kind: 'publish' })}>${t('Review and publish')}</button>
    </div>
    <${Failure} problem=${problem} />
    ${isOvertaken && html`<p class="failure" role="alert">${t('Version {0} was published while you were editing. Review the differences before you publish.', published.version)}
      ${' '}<button onClick=${() => setDraft({ ...draft, base: published })}>${t('Keep my edits')}</button></p>`}
    <div class="document">
      ${draft && html`<${Editor} key=${draft.opening} draft=${draft} type=${typeOf(name)} label=${name} problem=${dialog?.problem}
        onChange=${(text) => setDraft((now) => ({ ...now, text }))} />`}
      <aside>
        <${History} versions=${versions} ask=${setDialog} />
        <${Readers} address=${path([...own, 'readers'], query)} newest=${published?.version} />
      </aside>
    </div>
    ${dialog?.kind === 'publish' && html`<${Publish} before=${published.content} after=${draft.text} gray=${published.gray} onDone=${publish}
      onProblem=${(failure) => setDialog({ problem: failure })} onClose=${() => setDialog((now) => now?.problem && now)} />`}
    ${dialog?.kind === 'gray' && published.gray && html`<${Dialog} title=${t('Canary (gray) release')} action=${t('Promote to all clients')} onClose=${() => setDialog()}
      onDone=${() => change('POST', ['gray', 'promote'])}>
      <p>${t('Selected clients: {0}', ruleOf(published.gray))}</p>
      <${Compared} before=${published.content} after=${published.gray.content} />
      <button type="button" class="danger" onClick=${() => change('DELETE', ['gray']).then(() => setDialog())}>${t('Withdraw canary')}</button><//>`}
    ${dialog?.kind === 'version' && html`<${Version} own=${own} query=${query} version=${dialog.version} now=${published}
      onDone=${rollBack} onClose=${() => setDialog()} />`}`;
}

function Editor({ draft, type, label, problem, onChange }) {
  const place = useRef();
  const editor = useRef();
  useEffect(() => {
    let isWanted = true;
    import('./editor.js').then(({ openEditor }) => {
      if (isWanted) {
        editor.current = openEditor(place.current, { text: draft.text, type, label, onChange });
      }
    });
    return () => {
      isWanted = false;
      editor.current?.close();
    };
  }, []);
  useEffect(() => editor.current?.mark(problem && wordsOf(problem)), [problem]);
  return html`<div class="editing"><div class="editor" ref=${place}></div><${Failure} problem=${problem} /></div>`;
}

function Compared({ before, after }) {
  const [parts, setParts] = useState();
  useEffect(() => {
    import('diff').then(({ diffLines }) => setParts(diffLines(before, after)));
  }, [before, after]);
  return parts && html`<${Difference} parts=${parts} />`;
}

const ruleOf = ({ labels, addresses, percent }) => [...labels, ...addresses, ...percent ? [`${percent}%`] : []].join(', ');

const staysActive = (gray) => t('The canary release stays active: its clients ({0}) keep version {1}.', ruleOf(gray), gray.version);

/** What is wrong with the text is shown where it stands; all else in the dialog. */
function Publish({ before, after, gray, onDone, onProblem, onClose }) {
  const [isCanary, setCanary] = useState(false);
  const publish = async (fields) => {
    try {
      await onDone(fields);
    } catch (problem) {
      if (problem.status !== 400 || fields.canary) {
        throw problem.status === CONFLICT ? new Error(t('Another version was published while you were editing. Close this dialog and review the differences.')) : problem;
      }
      onProblem(problem);
    }
  };
  return html`<${Dialog} title=${t('Review changes')} onDone=${publish} onClose=${onClose}
    action=${isCanary ? t('Publish to selected clients') : t('Publish to all clients')}>
    <${Compared} before=${before} after=${after} />
    <${Field} label=${t('Comment')} name="comment" />
    <label class="inline"><input type="checkbox" name="canary" onChange=${(event) => setCanary(event.target.checked)} />
      ${t('Canary (gray) release: publish to selected clients only')}</label>
    ${gray && html`<p>${isCanary ? t('This replaces the active canary release.') : staysActive(gray)}</p>`}
    ${isCanary && html`
      <${Field} label=${t('Client labels')} name="label" hint=${t('For example: {0}', 'canary')} />
      <${Field} label=${t('Client IP addresses or CIDR ranges')} name="address" hint=${t('For example: {0}', '10.1.0.0/16')} />
      <${Field} label=${t('Percentage of clients')} name="percent" type="number" min="1" max="100" />`}
  <//>`;
}

function History({ versions, ask }) {
  return html`<section><h2>${t('History')}</h2>
    ${versions.length === 0 && html`<${Empty}>${t('No versions yet.')}<//>`}
    <ol class="versions">${versions.map((version) => html`<li key=${version.version}>
      <button class="fold" onClick=${() => ask({ kind: 'version', version })}>${version.version}</button>
      <div>${version.comment || version.action}
        ${version.action === 'gray' && html` <${Badge} kind="some">${t('canary: {0}', ruleOf(version))}<//>`}<small><${Ago} millis=${Date.parse(version.time)} /> · ${version.user || version.address}</small></div>
    </li>`)}</ol></section>`;
}

/** Which clients have which version, the last ones first. */
function Readers({ address, newest }) {
  const { data, reload } = useData(() => json('GET', address), [address]);
  useEvery(PERIOD_MILLIS, reload);
  if (!data?.readers.length) {
    return null;
  }
  const listening = new Set(data.watchers.map((watcher) => watcher.address.replace(/:\d+$/, '')));
  return html`<section><h2>${t('Clients')}</h2>
    <ul class="versions">${data.readers.slice(0, MOST_READERS).map(({ client, address: from, version, atMillis, member }) => html`<li key=${`${client}/${from}/${member}`}>
      <${Badge} kind=${version === newest ? 'good' : 'some'}>${version}<//>
      <div>${client}<small><${Ago} millis=${atMillis} />${listening.has(from) && ` · ${t('watching')}`}</small></div></li>`)}</ul>
    ${data.readers.length > MOST_READERS && html`<p class="summary">${t('Only the first {0} are shown.', MOST_READERS)}</p>`}</section>`;
}

function Version({ own, query, version, now, onDone, onClose }) {
  const address = path([...own, 'history', version.version], { ...query, format: 'json' });
  const { data, problem } = useData(() => json('GET', address), [address]);
  return html`<${Dialog} title=${t('Roll back to version {0}?', version.version)} action=${t('Roll back')} onDone=${onDone} onClose=${onClose}>
    <${Failure} problem=${problem} />
    ${data && html`<${Compared} before=${now.content} after=${data.content} />`}
    ${version.action === 'gray' && html`<p>${t('This version was a canary release. The rollback publishes it to all clients.')}</p>`}
    ${now.gray && html`<p>${staysActive(now.gray)}</p>
      <label class="inline"><input type="checkbox" name="withdraw" /> ${t('Also withdraw the canary release')}</label>`}
    <${Field} label=${t('Comment')} name="comment" />
  <//>`;
}
