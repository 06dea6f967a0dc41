// Users, roles and their grants, API tokens and anonymous roles.
import { html, useState } from 'htm/preact';
import { ChangeOwnPassword, Confirm, CreateToken, GrantPermission, GrantRole, MapGroup, NewRole, NewUser, SetAnonymousRole, SetPassword, SwitchAuthentication, auth } from './access-changes.js';
import { base64, bytesOf, endOf, etcd, json, request } from './api.js';
import { NamespaceAccess } from './namespace-access.js';
import { Badge, Card, Failure, Table, useData } from './parts.js';
import { moment, t } from './text.js';

const ACCESS = { read: () => t('read'), write: () => t('write'), readwrite: () => t('read and write'), approve: () => t('write and approve'),
  admin: () => t('administer') };

const withGrants = (roles) => Promise.all(roles.map((role) => json('GET', auth(['roles', role, 'grants']))));

const isAdministrator = ({ root, administers }) => root || administers.length > 0;

/** The server limits each list to what the user manages. */
async function loadAccess(identity) {
  const [{ enabled = false }, { users = [] }, { roles = [] }, { tokens = [] }, { roles: anonymous = {} }, { mappings = [] }, { users: people = [] }] = await Promise.all([
    identity.root ? etcd('auth/status') : { enabled: true },
    isAdministrator(identity) ? etcd('auth/user/list') : {},
    isAdministrator(identity) ? etcd('auth/role/list') : identity,
    identity.anonymous ? {} : json('GET', auth(['tokens'])),
    identity.root ? json('GET', auth(['anonymous'])) : {},
    isAdministrator(identity) ? json('GET', auth(['groups'])) : {},
    identity.root ? json('GET', auth(['external-users'])) : {}]);
  // The etcd API lists tokens and anonymous roles as users.
  const others = new Set([...tokens.map(({ name }) => `token:${name}`), ...Object.keys(anonymous).map((name) => `anonymous:${name}`)]);
  return {
    isEnabled: enabled,
    users: await Promise.all(users.filter((name) => !others.has(name) && (identity.root || !name.startsWith('anonymous:')))
      .map(async (name) => ({ name, person: people.find((one) => one.name === name), roles: (await etcd('auth/user/get', { name })).roles ?? [] }))),
    roles: await withGrants(roles),
    tokens,
    anonymous: Object.entries(anonymous),
    mappings,
  };
}

function rangeOf({ key, rangeEnd: end }) {
  if (end === '') {
    return key;
  }
  return end === '\0' || base64(bytesOf(end)) === base64(endOf(bytesOf(key)))
    ? `${key.replace('\0', '')}${end === '\0' ? ' – ' : ''}…` : `${key} – ${end}`;
}

const resourceOf = ({ type, namespace, group, name }) => `${type} ${[namespace, group, name].filter(Boolean).join(' / ')}`;

const Revoke = ({ name, onClick }) => html`<button class="remove" aria-label=${t('Revoke {0}', name)} title=${t('Revoke {0}', name)} onClick=${onClick}>×</button>`;

/** `ask` opens a dialog. `managed` names the roles that the user may give out and delete. */
function Roles({ roles, managed, identity, ask }) {
  const mayRevoke = (access, { type, name, namespace } = {}) =>
    identity.root || (access !== 'admin' && identity.administers.includes(type === 'namespace' ? name : namespace));
  const permission = (role, access, text, grant, run) => html`<div class="grant">
    <${Badge} kind=${access === 'read' ? 'plain' : 'info'}>${ACCESS[access]()}<//> <code>${text}</code>
    ${mayRevoke(access, grant) && html`<${Revoke} name=${text} onClick=${ask(Confirm, { title: t('Revoke {0} from {1}?', text, role),
      place: grant?.namespace && grant, action: t('Revoke'), run })} />`}</div>`;
  return html`<${Table} headings=${[t('Role'), t('Permissions'), '']} items=${roles} empty=${t('There are no roles.')}
    row=${({ role, grants, keyPermissions }) => html`<tr key=${role}>
      <td class="first"><b>${role}</b></td>
      <td class="whole">${role === 'root' ? t('full access') : html`
        ${grants.map(({ access, ...grant }) => permission(role, access === 'write' ? 'readwrite' : access, resourceOf(grant), grant,
          () => request('DELETE', auth(['roles', role, 'grants'], grant))))}
        ${keyPermissions.map((one) => permission(role, one.access, rangeOf(one), undefined,
          () => etcd('auth/role/revoke', { role, key: base64(bytesOf(one.key)), range_end: base64(bytesOf(one.rangeEnd)) })))}`}</td>
      <td class="actions">${managed.includes(role) && role !== 'root' && html`<button onClick=${ask(GrantPermission, { role })}>${t('Grant permission')}</button>
        <button class="danger" onClick=${ask(Confirm, { title: t('Delete the role {0}?', role), action: t('Delete'),
          text: t('Its users lose its permissions, and its API tokens stop working.'), run: () => etcd('auth/role/delete', { role }) })}>${t('Delete')}</button>`}</td></tr>`} />`;
}

export default function Access({ identity, namespace, namespaces }) {
  const [dialog, setDialog] = useState();
  const { data, problem, reload } = useData(() => loadAccess(identity), [JSON.stringify(identity)]);
  if (!data) {
    return html`<div class="top"><h1>${t('Access')}</h1></div><${Failure} problem=${problem} />`;
  }
  const { isEnabled, users, roles, tokens, anonymous } = data;
  const managed = roles.filter(({ namespaces: owners }) => identity.root || (owners.length > 0 && owners.every((one) => identity.administers.includes(one))))
    .map(({ role }) => role);
  const reviewed = namespace && (identity.root || identity.administers.includes(namespace)) ? [namespace] : identity.administers;
  const ask = (view, more) => () => setDialog({ view, ...more });
  const button = (view, text) => html`<button onClick=${ask(view)}>${text}</button>`;
  const remove = (action, title, text, run) => html`<button class="danger" onClick=${ask(Confirm, { title, action, text, run })}>${action}</button>`;
  return html`
    <div class="top">
      <h1>${t('Access')}</h1>
      <${Badge} kind=${isEnabled ? 'good' : 'some'}>${isEnabled ? t('authentication enabled') : t('authentication disabled')}<//>
      <span class="space"></span>
      ${identity.hasPassword && button(ChangeOwnPassword, t('Change my password'))}
      ${identity.root && button(SwitchAuthentication, isEnabled ? t('Disable authentication') : t('Enable authentication'))}
    </div>
    <${Failure} problem=${problem} />
    ${identity.administers.length > 0 && html`<p class="summary">${t('You administer these namespaces: {0}.', identity.administers.join(', '))}</p>`}
    ${isEnabled && identity.root && !namespace && html`<p class="summary">${t('Choose a namespace to see who has access to it.')}</p>`}
    ${isEnabled && reviewed.map((one) => html`<${NamespaceAccess} key=${one} namespace=${one} accounts=${data} />`)}
    ${isAdministrator(identity) && html`<${Card} title=${t('Users')} more=${identity.root ? button(NewUser, t('New user')) : button(GrantRole, t('Add a user to a role'))}>
      <${Table} headings=${[t('User'), t('Roles'), '']} items=${users} empty=${identity.root ? t('There are no users.') : t('No user has been added to one of your roles directly.')}
        row=${({ name, person, roles: own }) => html`<tr key=${name}>
        <td class="first"><b>${name}</b> ${person?.suspended && html`<${Badge} kind="bad">${t('suspended')}<//>`}</td>
        <td>${own.map((role) => html`<span class="chip">${role}${(identity.root || managed.includes(role)) && html`<${Revoke} name=${role} onClick=${ask(Confirm,
          { title: t('Revoke {0} from {1}?', role, name), action: t('Revoke'), run: () => etcd('auth/user/revoke', { name, role }) })} />`}</span>`)}
          ${person?.roles.filter((role) => !own.includes(role)).map((role) => html`<span class="chip">${t('{0} (from a group)', role)}</span>`)}</td>
        <td class="actions"><button onClick=${ask(GrantRole, { name })}>${t('Grant role')}</button>
          ${identity.root && !person && html`<button onClick=${ask(SetPassword, { name })}>${t('Change password')}</button>`}
          ${identity.root && !(isEnabled && name === 'root') && remove(t('Delete'), t('Delete {0}?', name), t('The tokens of this user become invalid immediately.'),
            () => etcd('auth/user/delete', { name }))}</td></tr>`} /><//>`}
    <${Card} title=${t('Roles')} more=${isAdministrator(identity) && html`${!identity.root && button(GrantPermission, t('Share with another role'))} ${button(NewRole, t('New role'))}`}>
      <${Roles} roles=${roles} managed=${managed} identity=${identity} ask=${ask} /><//>
    ${isAdministrator(identity) && html`<${Card} title=${t('Single sign-on groups')} more=${button(MapGroup, t('Map group'))}>
      <${Table} headings=${[t('Group'), t('Role'), '']} items=${data.mappings} empty=${t('No group has a role.')}
        row=${({ group, role }) => html`<tr><td class="first"><b>${group}</b></td><td>${role}</td>
          <td class="actions">${remove(t('Remove'), t('Revoke {0} from {1}?', role, group), t('This also applies to people who are signed in.'),
            () => request('DELETE', auth(['groups'], { group, role })))}</td></tr>`} /><//>`}
    <${Card} title=${t('API tokens')} more=${(isAdministrator(identity) || !(identity.anonymous || identity.user.startsWith('token:'))) && button(CreateToken, t('New token'))}>
      <${Table} headings=${[t('Name'), t('Role'), t('User'), t('Last used'), t('Expires'), '']} items=${tokens} empty=${t('There are no API tokens.')}
        row=${({ name, role, user, createdBy: creator, pipeline, lastUsed, expires, expired, expiresSoon }) => html`<tr key=${name}>
          <td class="first"><b>${name}</b></td><td>${role} ${pipeline && html`<${Badge} kind="info">${t('pipeline')}<//>`}</td>
          <td>${user} ${creator && creator !== user && html`<small>${t('created by {0}', creator)}</small>`}</td>
          <td>${lastUsed ? moment(Date.parse(lastUsed)) : t('no recorded use')}</td>
          <td>${expires ? moment(Date.parse(expires)) : t('never')} ${expired && html`<${Badge} kind="bad">${t('expired')}<//>`}
            ${expiresSoon && html`<${Badge} kind="some">${t('expires soon')}<//>`}</td>
          <td class="actions">${remove(t('Revoke'), t('Revoke {0}?', name),
            t('Requests with this token will be rejected immediately. Its leases, locks and instances with a TTL will end.'),
            () => request('DELETE', auth(['tokens', name])))}</td></tr>`} /><//>
    ${identity.root && html`<${Card} title=${t('Anonymous roles')} more=${button(SetAnonymousRole, t('Set anonymous role'))}>
      <${Table} headings=${[t('Protocol'), t('Role'), '']} items=${anonymous} empty=${t('There are no anonymous roles.')}
        row=${([name, role]) => html`<tr key=${name}><td class="first"><b>${name}</b></td><td>${role}</td>
          <td class="actions">${remove(t('Remove'), t('Remove {0}?', name), t('Clients of this protocol will need credentials.'),
            () => request('DELETE', auth(['anonymous', name])))}</td></tr>`} /><//>`}
    ${dialog && html`<${dialog.view} ...${dialog} isEnabled=${isEnabled} identity=${identity} users=${users} roles=${managed} namespaces=${namespaces}
      onChanged=${reload} onClose=${() => setDialog()} />`}`;
}
