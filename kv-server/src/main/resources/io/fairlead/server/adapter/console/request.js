// One change request: its differences, and the dialogs that approve, publish and close it.
import { html, useRef, useState } from 'htm/preact';
import { Diff } from './diff.js';
import { callRequests } from './drafts.js';
import { Ago, Badge, Card, DEFAULT_GROUP, Dialog, Failure, Field, Place, useData, useEvery } from './parts.js';
import { ruleOf } from './publish.js';
import { RequestEditor } from './request-editor.js';
import { link } from './route.js';
import { t } from './text.js';

const PERIOD_MILLIS = 3000;

export function State({ request: { state, overridden, stale }, isWaiting }) {
  if (stale && (state === 'open' || state === 'approved')) {
    return html`<${Badge} kind="bad">${t('outdated')}<//>`;
  }
  const [kind, text] = overridden ? ['bad', t('published without approval')]
    : { open: ['some', isWaiting ? t('awaiting your review') : t('awaiting review')],
      approved: ['info', t('approved')], published: ['good', t('published')], closed: ['plain', t('closed')] }[state];
  return html`<${Badge} kind=${kind}>${text}<//>`;
}

const effectOf = ({ action, base, canary, rule }) => ({
  publish: () => (base ? t('changed') : t('new')),
  delete: () => (canary ? `${t('deleted')} (${t('Also withdraw the canary release')})` : t('deleted')),
  canary: () => t('canary: {0}', ruleOf(rule)),
  promote: () => t('promotes canary version {0}', canary),
})[action]();

const Changes = ({ request: { namespace, revision, changes } }) => changes.map((change) => html`<${Card} key=${JSON.stringify([revision, change.group, change.name])}>
  <div class="top"><h2><a href=${link(['config', namespace, change.group, change.name])}>${change.name}</a></h2>
    ${change.group !== DEFAULT_GROUP && html`<small>${change.group}</small>`}
    <${Badge} kind=${change.action === 'delete' ? 'bad' : 'plain'}>${effectOf(change)}<//>
    ${change.stale && html`<${Badge} kind="bad">${t('outdated')}<//>`}
    ${[[t('Type'), change.type || undefined], [t('Description'), change.description], [t('Tags'), change.tags], [t('Application'), change.application]]
    .filter(([, value]) => value !== undefined).map(([label, value]) => html`<small>${`${label}: ${value || t('none')}`}</small>`)}</div>
  ${change.content === undefined ? html`<p>${t('The text is no longer stored.')}</p>` : html`
  <${Diff} before=${change.baseContent} after=${change.content} beforeTitle=${change.base ? t('version {0}', change.base) : t('not published')}
    afterTitle=${change.version ? t('version {0}', change.version) : t('Proposed')} />`}<//>`);

const Step = ({ label, user, time, comment }) => html`<div><dt>${label}</dt>
  <dd>${user} <small><${Ago} millis=${Date.parse(time)} /></small>${comment && html`<div>${comment}</div>`}</dd></div>`;

export function ChangeRequest({ id, onChanged }) {
  const { data: request, problem, reload } = useData(() => callRequests('GET', [id]), []);
  useEvery(PERIOD_MILLIS, reload);
  const [decision, setDecision] = useState();
  const [isEditing, setEditing] = useState(false);
  const seenRevision = useRef();
  const editButton = useRef();
  const crumbs = html`<p class="crumbs"><a href=${link(['requests'])}>${t('Change requests')}</a></p>`;
  if (!request) {
    return html`${crumbs}<${Failure} problem=${problem} />`;
  }
  seenRevision.current ??= request.revision;
  const { namespace, state, stale, approval, closing } = request;
  const isPending = state === 'open' || state === 'approved';
  const editors = request.editors.filter((user) => user !== request.author);
  const endEditing = async (saved) => {
    if (saved) {
      seenRevision.current = saved.revision;
      await reload();
    }
    setEditing(false);
    editButton.current?.focus();
  };
  const decided = () => {
    seenRevision.current = decision.request.revision;
    return Promise.all([reload(), onChanged()]);
  };
  const button = (text, kind, more) => html`<button class=${kind} disabled=${isEditing || (stale && more.step !== 'close')}
    onClick=${() => setDecision({ action: text, request, ...more })}>${text}</button>`;
  const comment = { label: t('Comment'), name: 'comment' };
  const edited = (shown) => shown.revision > seenRevision.current
    && html`<p class="notice some" role="status">${t('This request was edited after you opened it. Review the differences again.')}</p>`;
  return html`${crumbs}
    <div class="top"><h1>${t('Change request {0}', request.id)}</h1><${State} request=${request} /><${Place} namespace=${namespace} /><span class="space"></span>
      ${isPending && html`
        ${request.mayEdit && html`${button(t('Close request'), 'danger', { step: 'close', field: comment, isDangerous: true })}
          <button ref=${editButton} aria-expanded=${isEditing} onClick=${() => setEditing(true)}>${stale ? t('Merge and edit') : t('Edit')}</button>`}
        ${request.mayOverride && !request.mayPublish && button(t('Publish without approval'), 'danger', {
    step: 'publish', isDangerous: true, field: { label: t('Reason'), name: 'override', required: true, hint: t('The audit log records your name and this reason.') },
  })}
        ${request.mayApprove && !approval && button(t('Approve'), request.mayPublish ? '' : 'primary', { step: 'approve', field: comment })}
        ${request.mayPublish && button(t('Publish in {0}', namespace), 'primary', { step: 'publish' })}`}</div>
    <${Failure} problem=${problem} />
    ${isPending && html`${edited(request)}
      ${stale && html`<p class="notice bad">${t('A document has changed since this request was written. Merge that change before the review.')}</p>`}
      ${request.protected && !approval && request.approvalsNeeded > 1 && html`<p class="notice some">
        ${t('A token with a role has written this request. Any person could hold it, so two users must approve.')}</p>`}
      ${request.protected && !approval && !request.mayApprove && html`<p class="notice info">
        ${t('Send the address of this page to a reviewer: a user who may approve for these documents, and has not edited the request.')}</p>`}`}
    <${Card} title=${request.comment}><dl class="facts">
      <${Step} label=${t('Author')} user=${request.author} time=${request.created} />
      ${editors.length > 0 && html`<div><dt>${t('Edited by')}</dt><dd>${editors.join(', ')}</dd></div>`}
      ${request.approvals?.map((one) => html`<${Step} key=${one.user} label=${t('Approved by')} ...${one} />`)}
      ${closing && html`<${Step} label=${state === 'published' ? t('Published by') : t('Closed by')} ...${closing} />`}</dl><//>
    ${isEditing && html`<${RequestEditor} request=${request} onEnd=${endEditing} />`}
    <${Changes} request=${request} />
    ${decision && html`<${Decision} ...${decision} onChanged=${decided} onClose=${() => setDecision()}>${edited(decision.request)}<//>`}`;
}

/** Shows the request as it was when the dialog opened, and sends that revision. */
const Decision = ({ request, step, field, onChanged, children, ...dialog }) => html`<${Dialog} ...${dialog} title=${t('Change request {0}', request.id)}
  place=${{ namespace: request.namespace }} isWide=${step !== 'close'}
  onDone=${(form) => callRequests('POST', [request.id, step], {}, { revision: request.revision, ...form }).finally(onChanged)}>
  ${children}
  ${step === 'close' ? html`<p>${t('Nothing is published. A closed request cannot be opened again.')}</p>` : html`<${Changes} request=${request} />`}
  ${field && html`<${Field} ...${field} />`}<//>`;
