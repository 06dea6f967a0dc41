// The dialogs that change a document. Each sends the version that it has shown, so it fails if there is a newer one.
import { html, useState } from 'htm/preact';
import { json } from './api.js';
import { ChangeDialog, changedMeanwhile } from './change-dialog.js';
import { Conflicts, Diff } from './diff.js';
import { addressOf, loadDocument, merge } from './drafts.js';
import { Check, Failure, Field, KEEP_OPEN, useData, wordsOf } from './parts.js';
import { reason, t } from './text.js';
import { useSyntaxProblem } from './text-editor.js';

/** The clients of a canary release, as in "label canary or 5%". */
export const ruleOf = ({ labels = [], addresses = [], percent }) => [
  ...labels.map((label) => t('label {0}', label)), ...addresses.map((address) => t('address {0}', address)), ...percent ? [t('a share of {0}%', percent)] : [],
].join(t(' or '));

const staysActive = (gray) => t('The canary release stays active: clients with {0} keep version {1}.', ruleOf(gray), gray.version);

const titleOf = ({ version }) => (version ? t('Published: version {0}', version) : t('not published'));

const listOf = (text) => text.split(/[,\s]+/).filter(Boolean);

const write = (place, method, below, query, body) => json(method, addressOf(place, below, query), { body });

const changesOf = ({ group, name }, change) => [{ group, name, ...change }];

/** In a change request, a stated type also replaces the one that a Nacos client has declared, such as xml. */
const ifOther = (type, document) => (type === document.type ? undefined : type);

const canaryOf = ({ gray }) => gray?.version ?? 0;

/** The document as a dialog shows it. Only `refresh` changes it, and returns it if there was a newer version. */
function useShown(place, initial) {
  const [shown, setShown] = useState(initial);
  return [shown, async () => {
    const now = await loadDocument(place);
    setShown(now);
    return (now.version !== shown.version || canaryOf(now) !== canaryOf(shown)) && now;
  }];
}

/**
 * The server's merge for `input`, and the document. The document is read second, so if it is newer than the merge, a write
 * with the merge's versions fails.
 */
function useMerge(place, initial, load, input) {
  const [shown, refreshShown] = useShown(place, initial);
  const [turn, setTurn] = useState(0);
  const { data, problem } = useData(async () => ({ input, turn, merged: await load(), shown: await loadDocument(place) }), [input, turn]);
  const refresh = () => refreshShown().finally(() => setTurn(turn + 1));
  return { shown: data?.shown ?? shown, merged: data?.turn === turn && data.input === input ? data.merged : undefined, problem, refresh };
}

/** The differences that a merge publishes, or its conflicts. `text` is what was merged. */
const Merged = ({ merged, text, title, onResolve }) => (merged.clean ? html`
  ${merged.content !== text && html`<p class="notice info" role="status">${t('Later changes of this document are merged into the text, and stay in effect.')}</p>`}
  <${Diff} before=${merged.published} after=${merged.content} beforeTitle=${titleOf(merged)} afterTitle=${title} />` : html`
  <div class="notice bad" role="alert"><span>${t('The changes could not be merged: {0}', reason(merged.problem))}</span>
    ${onResolve && html`<button type="button" onClick=${onResolve}>${t('Resolve in the editor')}</button>`}</div>
  <${Conflicts} text=${merged.content} />`);

/** A text whose conflicts were resolved already includes the canary release `base.canary`. Merging that again would repeat them. */
async function mergeDraft(place, { text, base }, isCanary) {
  const merged = await merge(place, base.version, text, { type: base.type });
  return isCanary && merged.canaryVersion !== (base.canary ?? 0) ? merge(place, base.version, text, { type: base.type, canary: true }) : merged;
}

export function Publish({ place, published, draft, onSaved, onResolve, onProposed, onClose, children }) {
  const [chosen, setAudience] = useState(draft.isCanary ? 'canary' : '');
  const isCanary = chosen === 'canary';
  const { shown, merged, problem, refresh } = useMerge(place, published, () => mergeDraft(place, draft, isCanary), isCanary);
  const { gray } = shown;
  // With a canary release active, the text may be meant for either group, so the user must choose.
  const audience = chosen || (gray ? '' : 'all');
  const [typed, setTyped] = useState({});
  const fields = { label: gray?.labels.join(', ') ?? '', address: gray?.addresses.join(', ') ?? '', percent: gray?.percent || '', ...typed };
  const rule = { labels: listOf(fields.label), addresses: listOf(fields.address), percent: Number(fields.percent) };
  const isComplete = audience === 'all' || (isCanary && ruleOf(rule) !== '');
  const { content, type, version: base, canaryVersion: canary, clean } = merged ?? {};
  const syntaxProblem = useSyntaxProblem(place, type, clean ? content : undefined);
  const [skipsCheck, setSkipsCheck] = useState(false);
  const publish = async ({ comment }) => {
    const query = isCanary ? { known: canary, base, label: rule.labels, address: rule.addresses, percent: fields.percent } : { known: base, knownCanary: canary };
    await write(place, 'PUT', isCanary ? ['gray'] : [], { comment, type, validate: !skipsCheck, ...query }, content);
    await onSaved(draft);
  };
  const field = (name, label, more) => html`<${Field} label=${label} name=${name} value=${fields[name]} ...${more}
    onInput=${(event) => setTyped({ ...typed, [name]: event.target.value })} />`;
  const action = !isComplete ? t('Select the clients first')
    : isCanary ? t('Publish to clients with {0} in {1}', ruleOf(rule), place.namespace)
      : gray ? t('Publish to all other clients in {0}', place.namespace) : t('Publish to all clients in {0}', place.namespace);
  return html`<${ChangeDialog} title=${t('Publish {0}', place.name)} place=${place} isWide action=${action}
    isDisabled=${!isComplete || !clean || (syntaxProblem && !skipsCheck)} validate=${!skipsCheck}
    changes=${changesOf(place, { base, content, type: ifOther(type, shown), ...isCanary && { action: 'canary', canary, rule } })}
    onApply=${publish} onConflict=${refresh} onProposed=${(request) => onSaved(draft).then(() => onProposed(request))} onClose=${onClose}>
    ${children}
    <${Failure} problem=${problem} />
    ${merged && html`<${Merged} merged=${merged} text=${draft.text} title=${t('Your changes')} onResolve=${onResolve && (() => onResolve(merged, isCanary))} />`}
    ${clean && isCanary && gray && html`<${Diff} before=${gray.content} after=${content} beforeTitle=${t('canary: {0}', ruleOf(gray))} afterTitle=${t('Your changes')} />`}
    ${syntaxProblem && html`<div class="notice bad"><span>${reason(syntaxProblem)}</span>
      <${Check} label=${t('Publish it anyway')} checked=${skipsCheck} onChange=${() => setSkipsCheck(!skipsCheck)} /></div>`}
    ${(shown.version > 0 || isCanary) && html`<fieldset><legend>${t('Who gets it')}</legend>
      <${Check} type="radio" name="audience" label=${gray ? t('All clients outside the canary release') : t('All clients')} checked=${audience === 'all'} onChange=${() => setAudience('all')} />
      <${Check} type="radio" name="audience" label=${t('Selected clients only (canary release)')} checked=${isCanary} onChange=${() => setAudience('canary')} />
    </fieldset>`}
    ${gray && audience && html`<p class="notice some">${isCanary ? t('This replaces the active canary release.') : staysActive(gray)}</p>`}
    ${isCanary && html`<div class="fields">
      ${field('label', t('Client labels'), { hint: t('For example: {0}', 'canary') })}
      ${field('address', t('IP addresses or CIDR ranges'), { hint: t('For example: {0}', '10.1.0.0/16') })}
      ${field('percent', t('Percentage of clients'), { type: 'number', min: 1, max: 100 })}</div>`}
  <//>`;
}

export function Canary({ place, published, mayChange, onSaved, onResolve, onProposed, onClose }) {
  const { shown, merged, problem, refresh } = useMerge(place, published, () => json('GET', addressOf(place, ['gray', 'promote'])));
  const { gray } = shown;
  const { content, type, version: base, canaryVersion: canary, clean } = merged ?? {};
  return html`<${ChangeDialog} title=${t('Canary release of {0}', place.name)} place=${place} isWide isDisabled=${!clean || !gray}
    action=${mayChange && t('Promote to all clients in {0}', place.namespace)} changes=${changesOf(place, { action: 'promote', base, canary, content, type: ifOther(type, shown) })}
    onApply=${({ comment }) => write(place, 'POST', ['gray', 'promote'], { comment, known: canary, base }).then(() => onSaved())}
    onConflict=${refresh} onProposed=${onProposed} onClose=${onClose}>
    <${Failure} problem=${problem} />
    ${problem && !merged && gray && html`<${Diff} before=${shown.content} after=${gray.content} beforeTitle=${titleOf(shown)} afterTitle=${t('canary: {0}', ruleOf(gray))} />`}
    ${merged && gray && html`<${Merged} merged=${merged} text=${gray.content} title=${t('canary: {0}', ruleOf(gray))}
      onResolve=${onResolve && (() => onResolve(merged, true))} />`}<//>`;
}

export function Withdraw({ place, published, onSaved, onClose }) {
  const [shown, refresh] = useShown(place, published);
  const { gray, version } = shown;
  return html`<${ChangeDialog} title=${t('Withdraw the canary release of {0}?', place.name)} place=${place} isWide action=${t('Withdraw')} isDisabled=${!gray}
    onApply=${({ comment }) => write(place, 'DELETE', ['gray'], { comment, known: gray.version, base: version }).then(() => onSaved())}
    onConflict=${refresh} onClose=${onClose}>
    ${gray && html`<p>${t('Clients with {0} get version {1} again.', ruleOf(gray), version)}</p>
      <${Diff} before=${gray.content} after=${shown.content} beforeTitle=${t('canary: {0}', ruleOf(gray))} afterTitle=${titleOf(shown)} />`}<//>`;
}

export function Delete({ place, published, onSaved, onProposed, onClose }) {
  const [shown, refresh] = useShown(place, published);
  return html`<${ChangeDialog} title=${t('Delete {0}?', place.name)} place=${place} isDangerous isWide isDisabled=${!shown.version}
    action=${t('Delete from {0}', place.namespace)} changes=${changesOf(place, { action: 'delete', base: shown.version, canary: canaryOf(shown) })}
    onApply=${({ comment }) => write(place, 'DELETE', [], { comment, known: shown.version, knownCanary: canaryOf(shown) }).then(() => onSaved())}
    onConflict=${refresh} onProposed=${onProposed} onClose=${onClose}>
    <p>${t('All clients lose this document, and a canary release ends. Its history is kept, so you can roll it back.')}</p>
    ${shown.gray && html`<p class="notice some">${t('Canary release: clients with {0} get version {1} instead of this text.', ruleOf(shown.gray), shown.gray.version)}</p>`}
    <${Diff} before=${shown.content} after="" beforeTitle=${titleOf(shown)} afterTitle=${t('deleted')} /><//>`;
}

export function Describe({ place, published, onSaved, onProposed, onClose }) {
  const [{ version, content, type, description = '', tags = [] }, refresh] = useShown(place, published);
  const [typed, setTyped] = useState({});
  const save = async ({ comment }) => {
    // An empty value removes a field, and addressOf would leave it out.
    await json('PUT', `${addressOf(place, [], { comment, type, known: version, validate: false })}&${new URLSearchParams(typed)}`, { body: content });
    await onSaved();
  };
  const field = (name, label, stored, hint) => html`<${Field} label=${label} name=${name} hint=${hint} value=${typed[name] ?? stored}
    onInput=${(event) => setTyped({ ...typed, [name]: event.target.value })} />`;
  return html`<${ChangeDialog} title=${t('Description and tags')} place=${place} action=${t('Save')} isDisabled=${!version || Object.keys(typed).length === 0}
    changes=${changesOf(place, { base: version, content, ...typed })} validate=${false} onApply=${save} onConflict=${refresh} onProposed=${onProposed} onClose=${onClose}>
    ${version !== published.version && html`<p class="notice some">${[titleOf({ version }), description, tags.join(', ')].filter(Boolean).join(' · ')}</p>`}
    ${field('description', t('Description'), description)}
    ${field('tags', t('Tags'), tags.join(', '), t('For example: {0}', 'database, payments'))}<//>`;
}

export function Version({ version, isPrevious, ...dialog }) {
  const { place, published, mayChange, onSaved, onProposed, onClose } = dialog;
  const [shown, refresh] = useShown(place, published);
  const { data, problem } = useData(() => json('GET', addressOf(place, ['history', version.version], { format: 'json', stale: true })), []);
  if (shown.version !== published.version) {
    // The rollback undoes only what its diff has shown, so it is merged with the newer version like an edit.
    return html`<${Publish} ...${dialog} published=${shown} draft=${{ text: data.content, base: { version: published.version, type: data.type } }}>
      <p class="failure" role="alert">${changedMeanwhile()}</p><//>`;
  }
  const rollBack = async ({ comment, withdraw }) => {
    await write(place, 'POST', ['rollback'], { to: version.version, known: shown.version, knownCanary: canaryOf(shown), comment });
    if (withdraw) {
      await write(place, 'DELETE', ['gray'], { known: shown.gray.version, comment }).catch((failure) =>
        Promise.reject(new Error(t('The rollback is published, but withdrawing the canary release failed: {0}', wordsOf(failure)))));
    }
    await onSaved();
  };
  const canRollBack = mayChange && version.version !== shown.version;
  return html`<${ChangeDialog} title=${t('Version {0} of {1}', version.version, place.name)} place=${place} isWide isDisabled=${!data} isExempt=${isPrevious}
    action=${canRollBack && t('Roll back for all clients in {0}', place.namespace)} validate=${false}
    changes=${changesOf(place, { base: shown.version, content: data?.content, type: ifOther(data?.type, shown) })}
    onlyNow=${shown.gray && html`<${Check} name="withdraw" label=${t('Also withdraw the canary release')} />`}
    onApply=${rollBack} onConflict=${() => refresh().then((now) => (now && now.version !== published.version ? KEEP_OPEN : now))}
    onProposed=${onProposed} onClose=${onClose}>
    <${Failure} problem=${problem} />
    ${data && html`<${Diff} before=${shown.content} after=${data.content} beforeTitle=${titleOf(shown)} afterTitle=${t('version {0}', version.version)} />`}
    ${canRollBack && html`
      ${version.action === 'gray' && html`<p class="notice some">${t('This version was a canary release. The rollback publishes it to all clients.')}</p>`}
      ${shown.gray && html`<p class="notice some">${staysActive(shown.gray)}</p>`}`}
  <//>`;
}
