// The instances of all services on one host.
import { html, useState } from 'htm/preact';
import { json, path } from './api.js';
import { Instances } from './instances.js';
import { Dialog, Failure, Field, Scope, useData, useEvery } from './parts.js';
import { link } from './route.js';
import { t } from './text.js';

const PERIOD_MILLIS = 5000;

export function Host({ host, identity }) {
  const { data, problem, reload } = useData(() => json('GET', path(['registry', 'v1', 'hosts', host])), [host]);
  useEvery(PERIOD_MILLIS, reload);
  return html`
    <p class="crumbs"><a href=${link(['services'])}>${t('Services')}</a></p>
    <div class="top"><h1>${t('Host {0}', host)}</h1><${Scope} /></div>
    <${Failure} problem=${problem} />
    ${data && html`<${Instances} all=${data.instances} services=${data.services} host=${host} identity=${identity} onChanged=${reload} />`}`;
}

export function HostButton() {
  const [isOpen, setOpen] = useState(false);
  const open = ({ host }) => { location.hash = link(['services'], { host: host.trim() }); };
  return html`<button onClick=${() => setOpen(true)}>${t('Drain or return a host')}</button>
    ${isOpen && html`<${Dialog} title=${t('Drain or return a host')} action=${t('Show instances')} onDone=${open} onClose=${() => setOpen(false)}>
      <${Field} label=${t('Address or host name')} name="host" required /><//>`}`;
}
