// The dialogs that change a document. Each sends the version that it has shown, so it fails if there is a newer one.
import { html, useState } from 'htm/preact';
import { json } from './api.js';
import { Diff } from './diff.js';
import { Check, Dialog, Failure, Field, useData } from './parts.js';
import { reason, t } from './text.js';

const CONFLICT = 409;

/** The clients of a canary release, as in "label canary or 5%". */
export const ruleOf = ({ labels, addresses, percent }) => [
  ...labels.map((label) => t('label {0}', label)), ...addresses.map((address) => t('address {0}', address)), ...percent ? [t('a share of {0}%', percent)] : [],
].join(t(' or '));

const staysActive = (gray) => t('The canary release stays active: clients with {0} keep version {1}.', ruleOf(gray), gray.version);

const titleOf = ({ version }) => (version ? t('Published: version {0}', version) : t('not published'));

const explained = (problem) => Promise.reject(problem.status === CONFLICT
  ? new Error(t('The document was changed meanwhile. Close this dialog and review the differences.')) : problem);

const listOf = (text) => text.split(/[,\s]+/).filter(Boolean);

export function Publish({ place, published, draft, syntaxProblem, change, onCanary, onClose }) {
  const { gray } = published;
  // With a canary release active, the text may be meant for either group, so the user must choose.
  const [audience, setAudience] = useState(gray ? '' : 'all');
  const [fields, setFields] = useState({ label: gray?.labels.join(', ') ?? '', address: gray?.addresses.join(', ') ?? '', percent: gray?.percent || '' });
  const [skipsCheck, setSkipsCheck] = useState(false);
  const rule = { labels: listOf(fields.label), addresses: listOf(fields.address), percent: Number(fields.percent) };
  const isComplete = audience === 'all' || (audience === 'canary' && ruleOf(rule) !== '');
  const publish = async ({ comment }) => {
    const query = { comment, type: published.type, validate: !skipsCheck };
    if (audience === 'all') {
      await change('PUT', [], { ...query, known: draft.base.version }, draft.text).catch(explained);
    } else {
      await change('PUT', ['gray'], { ...query, known: gray?.version ?? 0, label: rule.labels, address: rule.addresses, percent: fields.percent }, draft.text).catch(explained);
      onCanary();
    }
  };
  const field = (name, label, more) => html`<${Field} label=${label} name=${name} value=${fields[name]} ...${more}
    onInput=${(event) => setFields({ ...fields, [name]: event.target.value })} />`;
  const action = !isComplete ? t('Select the clients first')
    : audience === 'all' ? (gray ? t('Publish to all other clients in {0}', place.namespace) : t('Publish to all clients in {0}', place.namespace))
      : t('Publish to clients with {0} in {1}', ruleOf(rule), place.namespace);
  return html`<${Dialog} title=${t('Publish {0}', place.name)} place=${place} isWide action=${action} isDisabled=${!isComplete || (syntaxProblem && !skipsCheck)}
    onDone=${publish} onClose=${onClose}>
    <${Diff} before=${published.content} after=${draft.text} beforeTitle=${titleOf(published)} afterTitle=${t('Your changes')} />
    ${syntaxProblem && html`<div class="notice bad"><span>${reason(syntaxProblem)}</span>
      <${Check} label=${t('Publish it anyway')} checked=${skipsCheck} onChange=${() => setSkipsCheck(!skipsCheck)} /></div>`}
    ${published.version > 0 && html`<fieldset><legend>${t('Who gets it')}</legend>
      <${Check} type="radio" name="audience" label=${gray ? t('All clients outside the canary release') : t('All clients')} checked=${audience === 'all'} onChange=${() => setAudience('all')} />
      <${Check} type="radio" name="audience" label=${t('Selected clients only (canary release)')} checked=${audience === 'canary'} onChange=${() => setAudience('canary')} />
    </fieldset>`}
    ${gray && audience && html`<p class="notice some">${audience === 'canary' ? t('This replaces the active canary release.') : staysActive(gray)}</p>`}
    ${audience === 'canary' && html`<div class="fields">
      ${field('label', t('Client labels'), { hint: t('For example: {0}', 'canary') })}
      ${field('address', t('IP addresses or CIDR ranges'), { hint: t('For example: {0}', '10.1.0.0/16') })}
      ${field('percent', t('Percentage of clients'), { type: 'number', min: 1, max: 100 })}</div>`}
    <${Field} label=${t('Comment')} name="comment" />
  <//>`;
}

export const Canary = ({ place, published, mayChange, change, onClose }) => html`<${Dialog} title=${t('Canary release of {0}', place.name)} place=${place} isWide
  action=${mayChange && t('Promote to all clients in {0}', place.namespace)} onClose=${onClose}
  onDone=${({ comment }) => change('POST', ['gray', 'promote'], { comment, known: published.gray.version }).catch(explained)}>
  <${Diff} before=${published.content} after=${published.gray.content} beforeTitle=${titleOf(published)} afterTitle=${t('canary: {0}', ruleOf(published.gray))} />
  ${mayChange && html`<${Field} label=${t('Comment')} name="comment" />`}<//>`;

export const Withdraw = ({ place, published, change, onClose }) => html`<${Dialog} title=${t('Withdraw the canary release of {0}?', place.name)} place=${place}
  action=${t('Withdraw')} onClose=${onClose} onDone=${({ comment }) => change('DELETE', ['gray'], { comment, known: published.gray.version }).catch(explained)}>
  <p>${t('Clients with {0} get version {1} again.', ruleOf(published.gray), published.version)}</p><${Field} label=${t('Comment')} name="comment" /><//>`;

export const Delete = ({ place, published, change, onClose }) => html`<${Dialog} title=${t('Delete {0}?', place.name)} place=${place} isDangerous
  action=${t('Delete from {0}', place.namespace)} onClose=${onClose} onDone=${({ comment }) => change('DELETE', [], { comment, known: published.version }).catch(explained)}>
  <p>${t('All clients lose this document, and a canary release ends. Its history is kept, so you can roll it back.')}</p>
  <${Field} label=${t('Comment')} name="comment" /><//>`;

export function Version({ place, published, version, mayChange, address, change, onClose }) {
  const { data, problem } = useData(() => json('GET', address(['history', version.version], { format: 'json', stale: true })), []);
  const rollBack = async ({ comment, withdraw }) => {
    await change('POST', ['rollback'], { to: version.version, known: published.version, comment }).catch(explained);
    if (withdraw) {
      await change('DELETE', ['gray'], { known: published.gray.version, comment }).catch(explained);
    }
  };
  const canRollBack = mayChange && version.version !== published.version;
  return html`<${Dialog} title=${t('Version {0} of {1}', version.version, place.name)} place=${place} isWide isDisabled=${!data}
    action=${canRollBack && t('Roll back for all clients in {0}', place.namespace)} onDone=${rollBack} onClose=${onClose}>
    <${Failure} problem=${problem} />
    ${data && html`<${Diff} before=${published.content} after=${data.content} beforeTitle=${titleOf(published)} afterTitle=${t('version {0}', version.version)} />`}
    ${canRollBack && html`
      ${version.action === 'gray' && html`<p class="notice some">${t('This version was a canary release. The rollback publishes it to all clients.')}</p>`}
      ${published.gray && html`<div class="notice some"><span>${staysActive(published.gray)}</span><${Check} name="withdraw" label=${t('Also withdraw the canary release')} /></div>`}
      <${Field} label=${t('Comment')} name="comment" />`}
  <//>`;
}
