// The dialogs that export, import and clone documents. An import or clone is previewed, and applies only what the preview showed.
import { html, useState } from 'htm/preact';
import { download, json, path, request } from './api.js';
import { ChangeDialog } from './change-dialog.js';
import { UnifiedDiff } from './diff.js';
import { Badge, Choice, Dialog, Failure, Field, Table, useData, useNamespaceLabel, useSettled } from './parts.js';
import { number, reason, t } from './text.js';

const OTHER = '\0';
const ROWS = 10;

const OUTCOMES = {
  new: ['good', () => t('new')], changed: ['some', () => t('overwritten')], unchanged: ['plain', () => t('unchanged')],
  skipped: ['plain', () => t('skipped')], conflict: ['bad', () => t('differs')],
};

export function NamespaceChoice({ namespaces, allowsNew, ...choice }) {
  const labelOf = useNamespaceLabel();
  return html`<${Choice} required ...${choice}
    options=${[['', t('Choose…')], ...namespaces.map((one) => [one, labelOf(one)]), ...allowsNew ? [[OTHER, t('New namespace…')]] : []]} />`;
}

/** Returns the chosen or typed namespace, and the controls for it. */
export function useTarget(label, namespaces, initial = '') {
  const [chosen, setChosen] = useState(initial);
  const [typed, setTyped] = useState('');
  return [chosen === OTHER ? typed.trim() : chosen, html`<div>
    <${NamespaceChoice} label=${label} namespaces=${namespaces} allowsNew value=${chosen} onChange=${setChosen} />
    ${chosen === OTHER && html`<${Field} label=${t('Name of the new namespace')} required value=${typed} onInput=${(event) => setTyped(event.target.value)} />`}</div>`];
}

export function Export({ namespace, namespaces, onClose }) {
  const [source, setSource] = useState(namespace);
  const save = async () => download(`${source}.zip`, [await (await request('GET', path(['config', 'v1', 'export'], { namespace: source }))).blob()]);
  return html`<${Dialog} title=${t('Export documents')} action=${t('Download')} onDone=${save} onClose=${onClose}>
    <${NamespaceChoice} label=${t('Namespace')} namespaces=${namespaces} value=${source} onChange=${setSource} />
    <p>${t('The ZIP file has the published documents that you may read, including their secrets. Fairlead and Nacos can import it.')}</p><//>`;
}

function Previewed({ group, document, outcome, diff, differences = [], notes = [] }) {
  const [isOpen, setOpen] = useState(outcome === 'changed' || outcome === 'conflict');
  return html`
    <tr><td class="first">${diff ? html`<button type="button" class="fold" aria-expanded=${isOpen} onClick=${() => setOpen(!isOpen)}>${document}</button>` : document}</td>
      <td>${group}</td><td><${Badge} kind=${OUTCOMES[outcome][0]}>${OUTCOMES[outcome][1]()}<//> <small>${differences.join(', ')}</small></td></tr>
    ${(notes.length > 0 || (isOpen && diff)) && html`<tr class="details"><td colspan="3">
      ${notes.map((note) => html`<p class="notice some">${reason(note)}</p>`)}
      ${isOpen && diff && html`<${UnifiedDiff} text=${diff} />`}</td></tr>`}`;
}

/** Merges the target documents that have changed since their first preview, whose versions are kept in `firstVersions`. */
async function loadPreview(address, body, firstVersions, sent = '') {
  const report = await json('POST', address + sent, { body });
  const bases = report.documents.map(({ namespace, group, document, targetVersion }) => {
    const key = JSON.stringify([namespace, group, document]);
    const first = firstVersions.get(key) ?? targetVersion;
    firstVersions.set(key, first);
    return first === targetVersion ? '' : `&targetBase=${encodeURIComponent(`${group}/${document}@${first}`)}`;
  }).join('');
  return bases === sent ? { address, body, bases, ...report } : loadPreview(address, body, firstVersions, bases);
}

/** `query` is undefined until the form is complete. */
function Transfer({ title, route, query, target, body, actionOf, onChanged, onClose, children }) {
  const [policy, setPolicy] = useState('abort');
  const [firstVersions] = useState(() => new Map());
  const address = query && path(['config', 'v1', route], { ...query, policy, diff: true });
  const settled = useSettled(address, 200);
  const { data, problem, reload } = useData(async () => settled && loadPreview(settled, body, firstVersions), [settled, body]);
  const preview = !problem && address && data?.address === address && data.body === body ? data : undefined;
  const written = preview ? preview.counts.new + preview.counts.changed : 0;
  const apply = async ({ comment }) => {
    const applying = path(['config', 'v1', route], { ...query, policy, comment, apply: true, plan: preview.plan });
    await request('POST', applying + preview.bases, { body }).finally(onChanged);
  };
  const loadChanges = async () => (await json('POST', path(['config', 'v1', route], { ...query, policy, plan: preview.plan, changes: true }) + preview.bases, { body })).changes;
  const names = preview?.documents.filter(({ outcome }) => outcome === 'new' || outcome === 'changed').map(({ group, document }) => ({ group, name: document }));
  return html`<${ChangeDialog} title=${title} isWide place=${target && { namespace: target }} action=${actionOf(number(written), target || '…')}
    isDisabled=${written === 0 || preview.counts.conflict > 0} changes=${names ?? []} loadChanges=${loadChanges} validate=${false}
    onApply=${apply} onConflict=${async () => { await reload(); }} onClose=${onClose}>
    <div class="fields">${children}</div>
    <${Choice} label=${t('If a document exists and differs')} value=${policy} onChange=${setPolicy}
      options=${[['abort', t('Change nothing')], ['skip', t('Keep the existing document')], ['overwrite', t('Overwrite it, and keep its history')]]} />
    ${address && html`<${Failure} problem=${problem} />`}
    ${preview && html`
      ${preview.counts.conflict > 0 && html`<p class="notice some">${t('Documents that exist and differ: {0}. Choose above whether to keep or overwrite them.', number(preview.counts.conflict))}</p>`}
      <${Table} headings=${[t('Document'), t('Group'), t('Result')]} rows=${ROWS} items=${preview.documents.filter(({ outcome, notes }) => outcome !== 'unchanged' || notes?.length)}
        empty=${t('All documents are the same already.')}
        row=${(one) => html`<${Previewed} key=${`${one.group}/${one.document}`} ...${one} />`} />
      ${preview.ignored.length > 0 && html`<p class="summary">${t('Ignored files: {0}', preview.ignored.join(', '))}</p>`}`}
  <//>`;
}

export function Import({ namespace, namespaces, ...dialog }) {
  const [target, targetControls] = useTarget(t('To namespace'), namespaces, namespace);
  const [file, setFile] = useState();
  return html`<${Transfer} ...${dialog} title=${t('Import documents')} route="import" query=${target && file ? { namespace: target } : undefined}
    target=${target} body=${file} actionOf=${(count, name) => t('Import into {1} ({0})', count, name)}>
    <${Field} label=${t('ZIP file of Fairlead or Nacos')} type="file" accept=".zip" required onChange=${(event) => setFile(event.target.files[0])} />
    ${targetControls}<//>`;
}

/** Without `documents`, the whole namespace is cloned. */
export function Clone({ namespace, namespaces, group, documents, to, onChanged, onClose }) {
  const [source, setSource] = useState(namespace);
  const [target, targetControls] = useTarget(t('To namespace'), namespaces.filter((one) => one !== source), to);
  return html`<${Transfer} title=${t('Clone documents')} route="clone" target=${target} onChanged=${onChanged} onClose=${onClose}
    query=${source && target ? { namespace: source, group, toNamespace: target, document: documents } : undefined}
    actionOf=${(count, name) => t('Clone to {1} ({0})', count, name)}>
    <${NamespaceChoice} label=${t('From namespace')} namespaces=${namespaces} value=${source} disabled=${Boolean(documents)} onChange=${setSource} />
    ${targetControls}<//>`;
}
