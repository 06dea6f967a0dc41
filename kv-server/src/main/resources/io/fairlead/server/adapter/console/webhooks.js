// The webhooks of a namespace with the state of their deliveries, and the hosts that they may call.
import { html, useState } from 'htm/preact';
import { json, path, request } from './api.js';
import { Ago, Badge, Card, Check, Choice, Dialog, Empty, Failure, Field, KEEP_OPEN, Scope, Table, useData, useEvery } from './parts.js';
import { moment, number, reason, t } from './text.js';

const PERIOD_MILLIS = 3000;
const WEBHOOKS = ['config', 'v1', 'webhooks'];
const FORMATS = {
  json: 'JSON', slack: 'Slack', mattermost: 'Mattermost', teams: 'Microsoft Teams', discord: 'Discord', 'google-chat': 'Google Chat',
  dingtalk: 'DingTalk', feishu: 'Feishu / Lark', wecom: 'WeCom',
};
const EVENTS = {
  'request.waiting': t('Request waiting'),
  'request.approved': t('Request approved'),
  'request.published': t('Request published'),
  'request.closed': t('Request closed'),
  'document.changed': t('Document changed'),
  'service.down': t('Service down'),
  'service.recovered': t('Service recovered'),
};
const STATES = { new: ['', t('No events yet')], ok: ['good', t('Working')], failing: ['bad', t('Failing')], blocked: ['bad', t('Blocked')] };

const pathOf = ({ namespace, name }, ...more) => path([...WEBHOOKS, name, ...more], { namespace });
const hostPath = (host) => path(['config', 'v1', 'webhook-hosts', host]);

export default function Webhooks({ namespace, identity }) {
  const mayManage = identity.root || identity.administers.some((one) => !namespace || one === namespace);
  const { data, problem, reload } = useData(() => mayManage && json('GET', path(WEBHOOKS, { namespace })), [namespace, mayManage]);
  useEvery(PERIOD_MILLIS, reload);
  const [open, setOpen] = useState();
  const button = (text, view, subject) => html`<button onClick=${() => setOpen({ view, subject })}>${text}</button>`;
  return html`
    <div class="top"><h1>${t('Webhooks')}</h1><${Scope} namespace=${namespace} /><span class="space"></span>
      ${data && button(t('Add webhook'), Editor, { namespace, revision: 0, format: 'auto', events: Object.keys(EVENTS) })}</div>
    <p class="summary">${t('A webhook sends events to a URL or a chat tool. Failed deliveries are repeated for 24 hours.')}</p>
    <${Failure} problem=${problem} />
    ${!mayManage && html`<${Card}><${Empty}>${t('Only the administrators of a namespace can see its webhooks.')}<//><//>`}
    ${data && html`
      <${Card}><${Table} items=${data.webhooks} empty=${t('There are no webhooks.')}
        headings=${[t('Name'), !namespace && t('Namespace'), t('Events'), t('State'), t('Pending'), t('Delivered'), t('Dropped'), '']}
        row=${(one) => html`<tr key=${pathOf(one)}>
          <td class="first">${one.name} <small>${FORMATS[one.format]}<br />${one.receiver}</small></td>
          ${!namespace && html`<td>${one.namespace}</td>`}
          <td>${one.events.length === Object.keys(EVENTS).length ? t('All events') : one.events.map((name) => EVENTS[name]).join(', ')}</td>
          <td><${State} ...${one} /></td>
          <td>${number(one.pending)}</td><td>${number(one.delivered)}</td><td>${number(one.dropped)}</td>
          <td class="actions">${button(t('Test'), Tester, one)}${button(t('Edit'), Editor, one)}${button(t('Remove'), Remover, one)}</td></tr>`} /><//>
      <${Card} title=${t('Allowed hosts')} more=${identity.root && button(t('Allow host'), HostAdder)}>
        <${Table} items=${data.allowedHosts} empty=${t('No host is allowed yet. Root decides which hosts webhooks may call.')}
          headings=${[t('Host'), identity.root && '']} row=${(host) => html`<tr key=${host}><td class="first">${host}</td>
            ${identity.root && html`<td class="actions">${button(t('Disallow'), HostRemover, host)}</td>`}</tr>`} /><//>`}
    ${open && html`<${open.view} subject=${open.subject} onChanged=${reload} onClose=${() => setOpen()} />`}`;
}

const State = ({ state, error, failingSinceMillis, lastDeliveryMillis }) => html`<${Badge} kind=${STATES[state][0]}>${STATES[state][1]}<//>${' '}
  <small>${failingSinceMillis > 0 ? t('since {0}', moment(failingSinceMillis)) : state === 'ok' && html`<${Ago} millis=${lastDeliveryMillis} />`}</small>
  ${error && html`<div>${reason(error)}</div>`}`;

function Editor({ subject: hook, onChanged, onClose }) {
  const isNew = hook.revision === 0;
  const [format, setFormat] = useState(hook.format);
  const [secret, setSecret] = useState();
  const save = async (form) => {
    const saved = await json('PUT', pathOf({ namespace: hook.namespace || form.namespace.trim(), name: hook.name ?? form.name.trim() }), {
      body: JSON.stringify({
        known: hook.revision, url: form.url || null, format, events: Object.keys(EVENTS).filter((name) => form[name]), rotateSecret: Boolean(form.rotate),
        botSecret: form.botSecret || (form.noBotSecret ? '' : null), ca: form.ca || (form.noCa ? '' : null),
      }),
    });
    await onChanged();
    setSecret(saved.secret);
    return saved.secret && KEEP_OPEN;
  };
  if (secret) {
    return html`<${Dialog} title=${t('Webhook saved')} onDone=${onClose} onClose=${onClose}>
      <${Field} key="secret" label=${t('Signing secret')} name="secret" readonly value=${secret} onFocus=${(event) => event.target.select()}
        hint=${t('It is shown only once. Your own receiver can verify deliveries with it; chat tools do not need it.')} /><//>`;
  }
  const kept = (isSet) => (isSet ? t('unchanged') : '');
  return html`<${Dialog} title=${isNew ? t('Add webhook') : t('Edit webhook {0}', hook.name)} action=${t('Save')} place=${hook.namespace && hook}
    onDone=${save} onClose=${onClose}>
    ${!hook.namespace && html`<${Field} label=${t('Namespace')} name="namespace" required />`}
    ${isNew && html`<${Field} label=${t('Name')} name="name" required />`}
    <${Field} label="URL" name="url" type="url" autocomplete="off" required=${isNew} placeholder=${kept(!isNew)}
      hint=${t('Only its host is shown after you save it.')} />
    <${Choice} label=${t('Format')} value=${format} onChange=${setFormat} options=${[['auto', t('Detect from the URL')], ...Object.entries(FORMATS)]} />
    <fieldset><legend>${t('Events')}</legend>
      ${Object.entries(EVENTS).map(([name, label]) => html`<${Check} label=${label} name=${name} defaultChecked=${hook.events.includes(name)} />`)}</fieldset>
    <details><summary>${t('Secrets and certificates')}</summary>
      <${Field} label=${t('Secret of a DingTalk or Feishu bot')} name="botSecret" autocomplete="off" placeholder=${kept(hook.hasBotSecret)} />
      <label class="field"><span>${t('Private CA of the receiver (PEM)')}</span><textarea name="ca" rows="3" placeholder=${kept(hook.hasCa)}></textarea></label>
      <fieldset>
        ${hook.hasBotSecret && html`<${Check} label=${t('Remove the bot secret')} name="noBotSecret" />`}
        ${hook.hasCa && html`<${Check} label=${t('Remove the CA')} name="noCa" />`}
        ${!isNew && html`<${Check} label=${t('Generate another signing secret')} name="rotate" />`}</fieldset></details><//>`;
}

function Tester({ subject: hook, onClose }) {
  const [isDelivered, setDelivered] = useState(false);
  const send = async () => {
    const { delivered, error } = await json('POST', pathOf(hook, 'test'));
    if (!delivered) {
      throw new Error(reason(error));
    }
    setDelivered(true);
    return KEEP_OPEN;
  };
  return html`<${Dialog} title=${t('Test webhook {0}', hook.name)} action=${!isDelivered && t('Send')} place=${hook} onDone=${send} onClose=${onClose}>
    <p role="status">${isDelivered ? t('The receiver acknowledged the test event.') : t('This sends a test event to {0}.', hook.receiver)}</p><//>`;
}

const Remover = ({ subject: hook, onChanged, onClose }) => html`<${Dialog} title=${t('Remove webhook {0}?', hook.name)} action=${t('Remove')} isDangerous
  place=${hook} onDone=${() => request('DELETE', pathOf(hook)).then(onChanged)} onClose=${onClose}><p>${t('Its pending events are discarded.')}</p><//>`;

const HostAdder = ({ onChanged, onClose }) => html`<${Dialog} title=${t('Allow host')} action=${t('Save')} onClose=${onClose}
  onDone=${(form) => request('PUT', hostPath(form.host.trim())).then(onChanged)}>
  <${Field} label=${t('Host')} name="host" required pattern="[^\\/]+" hint=${t('For example hooks.slack.com, *.example.com or 10.0.0.5:8080. It applies to all namespaces.')} /><//>`;

const HostRemover = ({ subject: host, onChanged, onClose }) => html`<${Dialog} title=${t('Disallow {0}?', host)} action=${t('Disallow')} isDangerous
  onDone=${() => request('DELETE', hostPath(host)).then(onChanged)} onClose=${onClose}><p>${t('Webhooks that need this entry stop delivering, in all namespaces.')}</p><//>`;
