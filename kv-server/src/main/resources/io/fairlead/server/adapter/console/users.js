// Users, roles and their grants, API tokens and anonymous roles.
import { html, useState } from 'htm/preact';
import { base64, bytesOf, endOf, etcd, json, path, request } from './api.js';
import { moment, t } from './text.js';
import { Badge, Dialog, Failure, Field, Table, useData } from './parts.js';

const ACTIONS = { READ: () => t('read'), WRITE: () => t('write'), READWRITE: () => t('read and write') };
const TYPES = ['service', 'document', 'group', 'namespace', 'znode', 'consul-key', 'node'];
const KEYS = 'etcd';

const auth = (parts, query) => path(['auth', 'v1', ...parts], query);
const withGrants = (roles) => Promise.all(roles.map((role) => json('GET', auth(['roles', role, 'grants']))));

async function everybody() {
  const [{ enabled = false }, { users = [] }, { roles = [] }, { tokens }, { roles: anonymous }] = await Promise.all([
    etcd('auth/status'), etcd('auth/user/list'), etcd('auth/role/list'), json('GET', auth(['tokens'])), json('GET', auth(['anonymous']))]);
  // The etcd API lists tokens and anonymous roles as users.
  const others = new Set([...tokens.map(({ name }) => `token:${name}`), ...Object.keys(anonymous).map((name) => `anonymous:${name}`)]);
  return {
    isEnabled: enabled,
    users: await Promise.all(users.filter((name) => !others.has(name))
      .map(async (name) => ({ name, roles: (await etcd('auth/user/get', { name })).roles ?? [] }))),
    roles: await withGrants(roles),
    tokens,
    anonymous: Object.entries(anonymous),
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

/** `ask` opens a dialog. Without it, the roles cannot be changed. */
function Roles({ roles, ask }) {
  return html`<${Table} headings=${[t('Name'), t('Permissions'), '']} items=${roles} empty=${t('There are no roles.')}
    row=${({ role, grants, keyPermissions }) => html`<tr key=${role}>
      <td><b>${role}</b></td>
      <td>${role === 'root' ? t('full access') : html`
        ${grants.map((grant) => html`<div>${ACTIONS[grant.access === 'write' ? 'READWRITE' : 'READ']()} <code>${resourceOf(grant)}</code>
          ${ask && html` <button class="quiet" onClick=${() => ask({ kind: 'revoke', role, grant })}>${t('Revoke')}</button>`}</div>`)}
        ${keyPermissions.map((each) => html`<div>${ACTIONS[each.access.toUpperCase()]()} <code>${rangeOf(each)}</code></div>`)}`}</td>
      <td class="actions">${ask && role !== 'root' && html`<button onClick=${() => ask({ kind: 'permit', role })}>${t('Grant permission')}</button>`}</td></tr>`} />`;
}

/** Grants a resource, or a prefix of etcd's keys. */
function Permit({ role, onChanged, onClose }) {
  const [type, setType] = useState(TYPES[0]);
  const grant = async ({ permType, name, namespace, group }) => {
    if (type === KEYS) {
      await etcd('auth/role/grant', { name: role, perm: { permType, key: base64(bytesOf(name)), range_end: base64(endOf(bytesOf(name))) } });
    } else {
      const access = permType === 'READ' ? 'read' : 'write';
      await request('POST', auth(['roles', role, 'grants']),
        { body: JSON.stringify({ type, name, namespace: namespace || undefined, group: group || undefined, access }) });
    }
    await onChanged();
  };
  const isInGroup = type === 'service' || type === 'document';
  return html`<${Dialog} title=${t('Grant a permission to {0}', role)} action=${t('Grant')} onClose=${onClose} onDone=${grant}>
    <label class="field"><span>${t('Resource type')}</span><select value=${type} onChange=${(event) => setType(event.target.value)}>
      ${TYPES.map((name) => html`<option value=${name}>${name}</option>`)}<option value=${KEYS}>${t('etcd keys')}</option></select></label>
    <label class="field"><span>${t('Permissions')}</span><select name="permType">
      ${Object.entries(ACTIONS).filter(([id]) => id !== 'WRITE' || type === KEYS).map(([id, name]) =>
        html`<option key=${id} value=${id}>${name()}</option>`)}</select></label>
    ${(isInGroup || type === 'group') && html`<${Field} key="namespace" label=${t('Namespace')} name="namespace" placeholder="public" />`}
    ${isInGroup && html`<${Field} key="group" label=${t('Group')} name="group" placeholder="DEFAULT_GROUP" />`}
    ${type === KEYS ? html`<${Field} key="prefix" label=${t('Key prefix')} name="name" required placeholder="/orders/" />`
      : html`<${Field} key="name" label=${t('Name')} name="name" required hint=${t('A trailing * makes the name a prefix.')} />`}
  <//>`;
}

export default function Users({ identity }) {
  return identity.root ? html`<${AllUsers} />` : html`<${OwnRoles} identity=${identity} />`;
}

function OwnRoles({ identity }) {
  const { data, problem } = useData(() => withGrants(identity.roles), [JSON.stringify(identity)]);
  return html`<h1>${t('Users')}</h1>
    <p class="summary">${t('These are the roles of {0}. Managing users requires the root role.', identity.user)}</p>
    <${Failure} problem=${problem} />${data && html`<${Roles} roles=${data} />`}`;
}

function AllUsers() {
  const [dialog, setDialog] = useState();
  const { data, problem, reload } = useData(everybody, []);
  if (!data) {
    return html`<h1>${t('Users')}</h1><${Failure} problem=${problem} />`;
  }
  const { isEnabled, users, roles, tokens, anonymous } = data;
  const done = (method, message) => async (fields) => {
    await etcd(method, message(fields));
    await reload();
  };
  const remove = (parts, query) => async () => {
    await request('DELETE', auth(parts, query));
    await reload();
  };
  const close = () => setDialog();
  const hasRoot = users.some(({ name, roles: own }) => name === 'root' && own.includes('root'));
  return html`
    <div class="top">
      <h1>${t('Users')}</h1>
      <${Badge} kind=${isEnabled ? 'good' : 'some'}>${isEnabled ? t('authentication enabled') : t('authentication disabled')}<//>
      <span class="space"></span>
      <button onClick=${() => setDialog({ kind: 'switch' })}>${isEnabled ? t('Disable authentication') : t('Enable authentication')}</button>
      <button class="primary" onClick=${() => setDialog({ kind: 'user' })}>${t('New user')}</button>
    </div>
    <${Failure} problem=${problem} />
    <${Table} headings=${[t('Name'), t('Roles'), '']} items=${users} empty=${t('There are no users.')} row=${({ name, roles: own }) => html`<tr key=${name}>
      <td><b>${name}</b></td>
      <td>${own.map((role) => html`<${Badge} kind="plain">${role}<//> `)}</td>
      <td class="actions"><button onClick=${() => setDialog({ kind: 'grant', name })}>${t('Grant role')}</button>
        ${!(isEnabled && name === 'root') && html`<button class="danger" onClick=${() => setDialog({ kind: 'delete', name })}>${t('Delete')}</button>`}</td></tr>`} />
    <div class="top"><h2>${t('Roles')}</h2><span class="space"></span>
      <button onClick=${() => setDialog({ kind: 'role' })}>${t('New role')}</button></div>
    <${Roles} roles=${roles} ask=${setDialog} />
    <h2>${t('API tokens')}</h2>
    <${Table} headings=${[t('Name'), t('Role'), t('User'), t('Expires'), '']} items=${tokens}
      empty=${t('There are no API tokens. Create one with kvctl token create.')} row=${({ name, role, user, expires, expired }) => html`<tr key=${name}>
      <td><b>${name}</b></td><td>${role}</td><td>${user}</td>
      <td>${expires ? moment(Date.parse(expires)) : t('never')} ${expired && html`<${Badge} kind="bad">${t('expired')}<//>`}</td>
      <td class="actions"><button class="danger" onClick=${() => setDialog({ kind: 'token', name })}>${t('Revoke')}</button></td></tr>`} />
    <h2>${t('Anonymous roles')}</h2>
    <${Table} headings=${[t('Protocol'), t('Role'), '']} items=${anonymous}
      empty=${t('There are no anonymous roles. Set one with kvctl anonymous set.')} row=${([name, role]) => html`<tr key=${name}>
      <td><b>${name}</b></td><td>${role}</td>
      <td class="actions"><button class="danger" onClick=${() => setDialog({ kind: 'anonymous', name })}>${t('Remove')}</button></td></tr>`} />
    ${dialog?.kind === 'token' && html`<${Dialog} title=${t('Revoke {0}?', dialog.name)} action=${t('Revoke')} isDangerous onClose=${close}
      onDone=${remove(['tokens', dialog.name])}><p>${t('Requests with this token will be rejected immediately.')}</p><//>`}
    ${dialog?.kind === 'anonymous' && html`<${Dialog} title=${t('Remove {0}?', dialog.name)} action=${t('Remove')} isDangerous onClose=${close}
      onDone=${remove(['anonymous', dialog.name])}><p>${t('Clients of this protocol will need credentials.')}</p><//>`}
    ${dialog?.kind === 'revoke' && html`<${Dialog} title=${t('Revoke {0}?', resourceOf(dialog.grant))} action=${t('Revoke')} isDangerous onClose=${close}
      onDone=${remove(['roles', dialog.role, 'grants'], { ...dialog.grant, access: undefined })} />`}
    ${dialog?.kind === 'switch' && html`<${Dialog} title=${isEnabled ? t('Disable authentication?') : t('Enable authentication?')}
      action=${isEnabled ? t('Disable authentication') : t('Enable authentication')} isDangerous=${isEnabled} onClose=${close}
      onDone=${done(isEnabled ? 'auth/disable' : 'auth/enable', () => ({}))}>
      <p>${isEnabled ? t('Every client that can connect to the cluster will have full access.')
        : hasRoot ? t('Requests without credentials will be rejected, unless their protocol has an anonymous role. Each user will have only the permissions of their roles.')
        : t('First create a user named root and grant it the root role.')}</p><//>`}
    ${dialog?.kind === 'user' && html`<${Dialog} title=${t('New user')} action=${t('Add')} onClose=${close}
      onDone=${done('auth/user/add', ({ name, password }) => ({ name, password, options: { no_password: password === '' } }))}>
      <${Field} label=${t('Name')} name="name" required autofocus />
      <${Field} label=${t('Password')} name="password" type="password" autocomplete="new-password"
        hint=${t('If you leave this empty, the user must authenticate with a client certificate.')} /><//>`}
    ${dialog?.kind === 'grant' && html`<${Dialog} title=${t('Grant a role to {0}', dialog.name)} action=${t('Grant')} onClose=${close}
      onDone=${done('auth/user/grant', ({ role }) => ({ user: dialog.name, role }))}>
      <label class="field"><span>${t('Role')}</span><select name="role">${[...new Set(['root', ...roles.map(({ role }) => role)])].map((role) =>
        html`<option value=${role}>${role}</option>`)}</select></label><//>`}
    ${dialog?.kind === 'delete' && html`<${Dialog} title=${t('Delete {0}?', dialog.name)} action=${t('Delete')} isDangerous onClose=${close}
      onDone=${done('auth/user/delete', () => ({ name: dialog.name }))}><p>${t('The tokens of this user become invalid immediately.')}</p><//>`}
    ${dialog?.kind === 'role' && html`<${Dialog} title=${t('New role')} action=${t('Add')} onClose=${close}
      onDone=${done('auth/role/add', ({ name }) => ({ name }))}><${Field} label=${t('Name')} name="name" required autofocus /><//>`}
    ${dialog?.kind === 'permit' && html`<${Permit} role=${dialog.role} onChanged=${reload} onClose=${close} />`}`;
}
