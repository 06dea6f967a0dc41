// The dialogs that change users, roles, tokens and anonymous roles.
import { html, useState } from 'htm/preact';
import { base64, bytesOf, checkSession, endOf, etcd, json, path, request, signIn } from './api.js';
import { loadIdentity } from './identity.js';
import { Check, Choice, DEFAULT_GROUP, Dialog, Field, KEEP_OPEN, useData } from './parts.js';
import { here } from './route.js';
import { t } from './text.js';
import { useTarget } from './transfer.js';

const PROTOCOLS = ['http', 'etcd', 'etcd-v2', 'eureka', 'consul', 'nacos', 'zookeeper', 'spring-config', 'dns', 'xds'];

const IN_NAMESPACE = ['service', 'document', 'group', 'namespace'];

const TYPES = {
  service: () => t('Service'), document: () => t('Document'), group: () => t('Group: all its services and documents'),
  namespace: () => t('Namespace: all its services and documents'), znode: () => t('ZooKeeper znode'), 'consul-key': () => t('Consul key prefix'),
  node: () => t('Consul node'), etcd: () => t('etcd key prefix'),
};

export const auth = (parts, query) => path(['auth', 'v1', ...parts], query);

const optionsOf = (names) => [['', t('Choose…')], ...names.map((name) => [name, name])];

/** A dialog whose fields `run` sends. */
const Form = ({ run, onChanged, ...dialog }) => html`<${Dialog} ...${dialog} onDone=${(fields) => run(fields).then(onChanged)} />`;

export const Confirm = ({ text, ...form }) => html`<${Form} ...${form} isDangerous>${text && html`<p>${text}</p>`}<//>`;

export const NewRole = (form) => html`<${Form} ...${form} title=${t('New role')} action=${t('Add')} run=${({ name }) => etcd('auth/role/add', { name })}>
  <${Field} label=${t('Name')} name="name" required autofocus /><//>`;

function confirmedPassword({ password, repeated }) {
  if (password !== repeated) {
    throw new Error(t('The passwords differ.'));
  }
  return password;
}

const PasswordTwice = (field) => html`<${Field} ...${field} name="password" type="password" autocomplete="new-password" />
  <${Field} label=${t('Repeat the password')} name="repeated" type="password" autocomplete="new-password" required=${field.required} />`;

export const NewUser = (form) => html`<${Form} ...${form} title=${t('New user')} action=${t('Add')}
  run=${(fields) => etcd('auth/user/add', { name: fields.name, password: confirmedPassword(fields), options: { no_password: fields.password === '' } })}>
  <${Field} label=${t('Name')} name="name" required autofocus />
  <${PasswordTwice} label=${t('Password')} hint=${t('If you leave this empty, the user needs an API token or a client certificate.')} /><//>`;

export const SetPassword = ({ name, ...form }) => html`<${Form} ...${form} title=${t('Change the password of {0}', name)} action=${t('Change password')}
  run=${(fields) => etcd('auth/user/changepw', { name, password: confirmedPassword(fields) })}>
  <${PasswordTwice} label=${t('New password')} required autofocus />
  <p>${t('The user must sign in again.')}</p><//>`;

export function ChangeOwnPassword({ identity, ...form }) {
  const run = async (fields) => {
    await request('PUT', auth(['self', 'password']), { body: JSON.stringify({ currentPassword: fields.current, password: confirmedPassword(fields) }) });
    // The password has changed even if this fails.
    await signIn(identity.user, fields.password).catch(() => checkSession());
  };
  return html`<${Form} ...${form} title=${t('Change my password')} action=${t('Change password')} run=${run}>
    <${Field} label=${t('Current password')} name="current" type="password" autocomplete="current-password" required autofocus />
    <${PasswordTwice} label=${t('New password')} required />
    <p>${t('Your other sign-ins end. Your API tokens stay valid.')}</p><//>`;
}

export const GrantRole = ({ name, roles, identity, ...form }) => html`<${Form} ...${form} action=${t('Grant')}
  title=${name ? t('Grant a role to {0}', name) : t('Add a user to a role')} run=${({ user = name, role }) => etcd('auth/user/grant', { user, role })}>
  ${!name && html`<${Field} label=${t('User')} name="user" required autofocus />`}
  <${Choice} label=${t('Role')} name="role" required options=${optionsOf(identity.root ? [...new Set([...roles, 'root'])] : roles)} /><//>`;

export function GrantPermission({ role, namespaces, identity, ...form }) {
  const [type, setType] = useState('service');
  const { root, administers } = identity;
  const [namespace, namespaceControls] = useTarget(t('Namespace'), root ? [...namespaces, '*'] : administers,
    root || administers.includes(here().namespace) ? here().namespace : administers[0]);
  const hasNamespace = IN_NAMESPACE.includes(type);
  const hasDocuments = hasNamespace && type !== 'service';
  const run = ({ access, name, group, delegate, grantee = role }) => {
    if (type === 'etcd') {
      const perm = { permType: access === 'read' ? 'READ' : 'READWRITE', key: base64(bytesOf(name)), range_end: base64(endOf(bytesOf(name))) };
      return etcd('auth/role/grant', { name: role, perm });
    }
    const resource = type === 'namespace' ? { name: namespace } : { name, group, namespace: hasNamespace ? namespace : undefined };
    return request('POST', auth(['roles', grantee, 'grants']), { body: JSON.stringify({ type, access, delegate: delegate && true, ...resource }) });
  };
  const isEverywhere = hasNamespace && namespace.endsWith('*');
  return html`<${Form} ...${form} title=${role ? t('Grant a permission to {0}', role) : t('Share with another role')} action=${t('Grant')} run=${run}>
    ${!role && html`<${Field} label=${t('Role')} name="grantee" required autofocus />`}
    <${Choice} label=${t('Resource type')} value=${type} onChange=${setType} options=${Object.entries(TYPES)
      .filter(([id]) => root || IN_NAMESPACE.includes(id)).map(([id, text]) => [id, text()])} />
    ${hasNamespace && namespaceControls}
    ${['service', 'document'].includes(type) && html`<${Field} key=${`group${isEverywhere}`} label=${t('Group')} name="group" required defaultValue=${isEverywhere ? '*' : DEFAULT_GROUP} />`}
    ${type !== 'namespace' && html`<${Field} key="name" label=${t('Name')} name="name" required
      hint=${hasNamespace || type === 'node' ? t('A trailing * makes the name a prefix, and * alone means all.') : undefined} />`}
    <${Choice} label=${t('Permission')} name="access" options=${[['read', t('read')], ['write', t('read and write')],
      ...hasDocuments ? [['approve', t('write and approve')]] : [], ...root && type === 'namespace' ? [['admin', t('administer')]] : []]} />
    ${hasDocuments && html`<p><small>${t('Once a role may approve for a document, other writers no longer can.')}</small></p>`}
    ${type !== 'etcd' && (root || !role || administers.length > 1) && html`<${Check} name="delegate" label=${t('Delegate: the administrators of this role may pass the grant on')} />`}
  <//>`;
}

export function CreateToken({ identity, users, roles, onChanged, onClose }) {
  const [token, setToken] = useState();
  const [hasRole, setHasRole] = useState(false);
  const create = async ({ name, owner, ttl, pipeline }) => {
    setToken((await json('POST', auth(['tokens']), { body: JSON.stringify({ name, ttl: ttl || undefined, pipeline: pipeline && true, ...JSON.parse(owner) }) })).token);
    await onChanged();
    return KEEP_OPEN;
  };
  return token
    ? html`<${Dialog} key="value" title=${t('New token')} onClose=${onClose}><p>${t('Copy the token now. It cannot be shown again.')}</p><pre class="value">${token}</pre><//>`
    : html`<${Dialog} key="form" title=${t('New token')} action=${t('Create')} onDone=${create} onClose=${onClose}>
      <${Field} label=${t('Name')} name="name" required autofocus />
      <${Choice} label=${t('Permissions')} name="owner" required onChange=${(owner) => setHasRole(Boolean(owner && JSON.parse(owner).role))}
        options=${[identity.root || identity.user.startsWith('token:') ? ['', t('Choose…')] : ['{}', t('My own')],
        ...roles.map((role) => [JSON.stringify({ role }), t('Those of the role {0}', role)]), ...(identity.root ? users : []).map(({ name }) => [JSON.stringify({ user: name }), t('Those of the user {0}', name)])]} />
      ${hasRole && html`<${Check} name="pipeline" label=${t('Pipeline: its change requests count as mine, and need one approval instead of two. Keep it from the approvers.')} />`}
      <${Choice} label=${t('Expires')} name="ttl" options=${[...[90, 7, 30, 365].map((days) => [`${days}d`, t('after {0} days', days)]), ['', t('never')]]} /><//>`;
}

export const MapGroup = ({ roles, ...form }) => html`<${Form} ...${form} title=${t('Map group')} action=${t('Map group')}
  run=${({ group, role }) => request('POST', auth(['groups']), { body: JSON.stringify({ group, role }) })}>
  <${Field} label=${t('Group')} name="group" required hint=${t('Exactly as the identity provider names it.')} />
  <${Choice} label=${t('Role')} name="role" required options=${optionsOf(roles)} /><//>`;

export const SetAnonymousRole = ({ roles, ...form }) => html`<${Form} ...${form} title=${t('Set anonymous role')} action=${t('Save')}
  run=${({ protocol, role }) => request('PUT', auth(['anonymous', protocol]), { body: JSON.stringify({ role }) })}>
  <p>${t('Clients of this protocol that send no credentials get the permissions of this role.')}</p>
  <${Choice} label=${t('Protocol')} name="protocol" required options=${optionsOf(PROTOCOLS)} />
  <${Choice} label=${t('Role')} name="role" required options=${optionsOf(roles)} /><//>`;

export function SwitchAuthentication({ isEnabled, users, ...form }) {
  const { data: now } = useData(loadIdentity, []);
  const hasRoot = users.some(({ name, roles }) => name === 'root' && roles.includes('root'));
  return html`<${Form} ...${form} title=${isEnabled ? t('Disable authentication?') : t('Enable authentication?')} isDangerous=${isEnabled || now?.rootLacksCredentials} isDisabled=${!hasRoot}
    action=${isEnabled ? t('Disable authentication') : t('Enable authentication')} run=${() => etcd(isEnabled ? 'auth/disable' : 'auth/enable')}>
    <p>${isEnabled ? t('Every client that can connect to the cluster will have full access.')
      : hasRoot ? t('Requests without credentials will be rejected, unless their protocol has an anonymous role. Each user will have only the permissions of their roles.')
        : t('First create a user named root and grant it the root role.')}</p>
    ${now?.rootLacksCredentials && html`<p class="notice some" role="alert">
      ${t('root has no password and no API token, so it could sign in only with a client certificate. Create a token for root first.')}</p>`}<//>`;
}
