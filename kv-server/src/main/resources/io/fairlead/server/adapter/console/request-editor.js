// Edits all documents of a change request together, because the server accepts only changes with a current base.
import { html, useEffect, useState } from 'htm/preact';
import { callRequests, concerns, editableOf, loadDocument, merge } from './drafts.js';
import { Card, Check, Failure, Field } from './parts.js';
import { useUnsavedWarning } from './route.js';
import { CONFLICT_MARKER } from './secrets.js';
import { reason, t } from './text.js';
import { TextEditor, useSyntaxProblem } from './text-editor.js';

/** The change on top of the current versions. It has a `conflict` if the user must look at it. */
async function rebased(namespace, change) {
  const place = { ...change, namespace };
  if (change.conflict && CONFLICT_MARKER.test(change.content)) {
    return change;
  }
  const { version, gray } = await loadDocument(place);
  const canary = change.canary !== undefined && (gray?.version ?? 0) !== change.canary;
  if (change.action === 'delete' || (version === change.base && !canary)) {
    return { ...change, base: version, ...canary && { canary: gray?.version ?? 0 }, conflict: undefined };
  }
  const merged = await merge(place, (canary && change.canary) || change.base, change.content, { canary });
  // After a conflict with the canary release, `from` is its version, and the next call merges the publications.
  return { ...change, base: merged.from, ...canary && { canary: merged.canaryVersion }, content: merged.content, conflict: merged.problem };
}

/** `request` follows the server, while the edits keep the revision that they started from. */
export function RequestEditor({ request, onEnd }) {
  const { id, namespace } = request;
  const [revision, setRevision] = useState(request.revision);
  const [comment, setComment] = useState(request.comment);
  const [changes, setChanges] = useState(request.changes);
  const [skipsCheck, setSkipsCheck] = useState(false);
  const [{ isBusy, problem }, setProgress] = useState({ isBusy: true });
  useUnsavedWarning(true);
  const rebaseAll = async () => {
    const all = [];
    for (const change of changes) {
      all.push(change.isRemoved ? change : await rebased(namespace, change));
    }
    setChanges(all);
    return all.filter(({ isRemoved }) => !isRemoved);
  };
  const save = async () => {
    const kept = await rebaseAll();
    if (kept.some(({ conflict }) => conflict)) {
      throw new Error(t('Resolve the conflicts first.'));
    }
    await onEnd(await callRequests('PUT', [id], { validate: !skipsCheck }, { revision, comment, changes: kept.map(editableOf) }));
  };
  const attempt = (action) => {
    setProgress({ isBusy: true });
    action().then(() => setProgress({}), (failure) => setProgress({ problem: failure }));
  };
  useEffect(() => attempt(rebaseAll), []);
  const update = (index) => (fields) => setChanges((all) => all.with(index, { ...all[index], ...fields, isEdited: true }));
  /** Takes the request's current state for all documents that the user has not edited. */
  const keepEdits = () => {
    const edited = changes.filter(({ isEdited }) => isEdited);
    setChanges([...edited, ...request.changes.filter((one) => !concerns({ changes: edited }, one))]);
    setRevision(request.revision);
  };
  return html`<${Card} title=${t('Your changes')}>
    <div class="request-editor" inert=${Boolean(isBusy)}>
      <${Field} label=${t('Comment')} value=${comment} onInput=${(event) => setComment(event.target.value)} />
      ${changes.map((change, i) => html`<${Change} key=${`${revision}/${i}`} namespace=${namespace}
        change=${change} isOnly=${changes.length === 1} onChange=${update(i)} />`)}</div>
    ${request.revision !== revision && !isBusy && html`<p class="notice bad" role="alert">
      ${t('This request was edited meanwhile. Its current differences are below: copy what you want to keep into your text.')}
      <button onClick=${keepEdits}>${t('Keep my edits')}</button></p>`}
    <${Failure} problem=${problem} />
    <p class="summary">${t('An edit voids the approval, and you cannot approve a request that you have edited.')}</p>
    <div class="buttons">
      ${(skipsCheck || problem?.status === 400) && html`<${Check} label=${t('Skip the syntax check')} checked=${skipsCheck} onChange=${() => setSkipsCheck(!skipsCheck)} />`}
      <button disabled=${isBusy} onClick=${() => onEnd()}>${t('Discard changes')}</button>
      <button class="primary" aria-disabled=${Boolean(isBusy)} onClick=${() => isBusy || attempt(save)}>${t('Save')}</button></div><//>`;
}

function Change({ namespace, change, isOnly, onChange }) {
  const { group, name, action, type, content, base, canary, conflict, isRemoved } = change;
  const place = { namespace, group, name };
  const hasText = action !== 'delete' && !isRemoved;
  const syntaxProblem = useSyntaxProblem(place, type, hasText ? content : undefined);
  return html`<div role="group" aria-label=${name}>
    <div class="top"><h2>${name}</h2><small>${group}</small><span class="space"></span>
      ${!isOnly && html`<${Check} label=${t('Remove from the request')} checked=${Boolean(isRemoved)} onChange=${() => onChange({ isRemoved: !isRemoved })} />`}</div>
    ${hasText && html`
      ${conflict && html`<p class="notice bad" role="alert">${t('The changes could not be merged: {0}', reason(conflict))}</p>`}
      <${TextEditor} place=${place} type=${type} text=${content} opening=${`${base}/${canary}`} problem=${syntaxProblem} onChange=${(text) => onChange({ content: text })} />`}</div>`;
}
