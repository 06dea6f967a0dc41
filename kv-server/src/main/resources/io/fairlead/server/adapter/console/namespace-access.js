// Who has access to a namespace, for its administrators.
import { html } from 'htm/preact';
import { json, path } from './api.js';
import { Badge, Card, Failure, Table, useData, useNamespaceLabel } from './parts.js';
import { t } from './text.js';

const KINDS = {
  user: () => t('local user'), sso: () => t('single sign-on user'), group: () => t('single sign-on group'), token: () => t('role token'), anonymous: () => t('anonymous role'),
};
const STATES = { suspended: () => t('suspended'), expired: () => t('expired') };

const chips = (names) => names.map((name) => html`<span class="chip">${name}</span>`);

/** The list is loaded again when `accounts` changes. */
export function NamespaceAccess({ namespace, accounts }) {
  const { data, problem } = useData(() => json('GET', path(['auth', 'v1', 'access'], { namespace })), [namespace, accounts]);
  return html`<${Card} title=${t('Who has access to {0}', useNamespaceLabel()(namespace))}>
    <${Failure} problem=${problem} />
    ${data && html`<${Table} headings=${[t('Name'), t('Type'), t('Permissions'), t('Roles'), t('Through groups')]} items=${data.holders} empty=${t('There are no users.')}
      row=${({ name, kind, state, grants, roles, groups }) => html`<tr key=${`${kind} ${name}`}>
        <td class="first"><b>${name}</b> ${STATES[state] && html`<${Badge} kind="bad">${STATES[state]()}<//>`}</td>
        <td>${KINDS[kind]()}</td>
        <td>${grants.includes('root') ? t('full access') : grants.map((grant) => html`<div><code>${grant}</code></div>`)}</td>
        <td>${chips(roles)}</td><td>${chips(groups)}</td></tr>`} />`}<//>`;
}
