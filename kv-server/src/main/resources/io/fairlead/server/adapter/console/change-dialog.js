// The dialog that either applies changes of documents or stores them in a change request.
import { html, useState } from 'htm/preact';
import { CONFLICT, concerns, loadReviews, propose } from './drafts.js';
import { Choice, Dialog, Field, KEEP_OPEN, useData } from './parts.js';
import { link } from './route.js';
import { t } from './text.js';

const NOW = 'now';
const NEW = 'new';
const FORBIDDEN = 403;

export const changedMeanwhile = () => t('The document was changed meanwhile. This dialog now shows the new state: review it and confirm again.');

export function openRequest({ id }) {
  location.hash = link(['requests', id]);
}

/**
 * `onApply` makes the change now, and `changes` are the same for a change request. `isExempt` says that it needs no approval.
 * After a conflict, `onConflict` loads what the dialog shows again, and returns whether the document has changed, or
 * `KEEP_OPEN` if another dialog takes over. `loadChanges` is needed if `changes` has only the names.
 * `onlyNow` has the controls that a change request does not support.
 */
export function ChangeDialog({
  place, action, changes, loadChanges = () => changes, validate, isExempt, onlyNow, onApply, onProposed = openRequest, onConflict, children, ...dialog
}) {
  const namespace = place?.namespace;
  const { data, reload } = useData(async () => namespace && action && changes && { namespace, ...await loadReviews(namespace) }, [namespace]);
  const { isProtected, requests = [] } = data && data.namespace === namespace ? data : {};
  const needsApproval = isProtected && !isExempt;
  const options = [
    ...needsApproval ? [] : [[NOW, t('Now')]], [NEW, t('After a review, in a new change request')],
    ...requests.filter((one) => !changes.some((change) => concerns(one, change))).map(({ id, comment }) => [String(id), t('With change request {0}: {1}', id, comment)]),
  ];
  const [chosen, setChosen] = useState(NOW);
  // A request that is no longer offered must not turn into an immediate publication.
  const when = options.some(([value]) => value === chosen) ? chosen : NEW;
  const id = when === NOW || when === NEW ? undefined : when;
  const submit = async (form) => {
    try {
      await (when === NOW ? onApply(form) : propose(namespace, id, await loadChanges(), form.comment, validate).then(onProposed));
    } catch (problem) {
      if (problem.status === FORBIDDEN) {
        await reload();
      }
      const hasChanged = problem.status === CONFLICT && await onConflict();
      if (hasChanged === KEEP_OPEN) {
        return KEEP_OPEN;
      }
      throw hasChanged ? new Error(changedMeanwhile()) : problem;
    }
  };
  return html`<${Dialog} ...${dialog} place=${place} onDone=${submit}
    action=${action && (when === NOW ? action : id ? t('Add to change request {0}', id) : t('Create change request'))}>
    ${children}
    ${action && html`
      ${when === NOW && onlyNow}
      ${needsApproval && html`<p class="notice info">${t('This namespace is protected: a second person must approve each change.')}</p>`}
      <div class="fields"><${Field} label=${t('Comment')} name="comment" required=${when === NEW} />
        ${changes && html`<${Choice} label=${t('When to publish')} value=${when} options=${options} onChange=${setChosen} />`}</div>
      ${id && html`<p class="notice some">${t('An edit voids the approval, and you cannot approve a request that you have edited.')}</p>`}`}
  <//>`;
}
