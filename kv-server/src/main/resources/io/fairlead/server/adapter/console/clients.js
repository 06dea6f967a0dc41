// Which client has which version of a document, the outdated ones first.
import { html, useState } from 'htm/preact';
import { Pager, useList } from './list.js';
import { Ago, Badge, Card, Empty, Failure, Search, Tabs, useSettled } from './parts.js';
import { t } from './text.js';

const ROWS = 25;

const STATES = {
  outdated: { kind: 'bad', text: () => t('outdated') },
  canary: { kind: 'some', text: () => t('canary') },
  current: { kind: 'good', text: () => t('current') },
};

export function Clients({ address: addressOf }) {
  const [typed, setTyped] = useState('');
  const [state, setState] = useState('');
  const q = useSettled(typed.trim());
  const list = useList((query) => addressOf(['clients'], query), { q, state, stale: true }, { limit: ROWS });
  const { clients, counts = {}, restricted, missingMembers } = list.data ?? {};
  const all = Object.values(counts).reduce((sum, count) => sum + count, 0);
  const empty = q || state ? t('No clients match the search.') : t('No client has read this document lately.');
  return html`<${Card} title=${t('Clients')}>
    <${Failure} problem=${list.problem} />
    ${missingMembers > 0 && html`<p class="notice some">${t('The clients of unreachable members are missing.')}</p>`}
    ${clients && (all > 0 || typed || q || list.isLoading) && html`<div class="top">
      <${Search} label=${t('Search by name or address')} value=${typed} onInput=${setTyped} />
      <${Tabs} label=${t('Version')} value=${state} onChange=${setState} options=${[['', t('All'), all],
        ...Object.entries(STATES).filter(([id]) => counts[id] > 0 || id === state).map(([id, { text }]) => [id, text(), counts[id]])]} /></div>`}
    ${clients?.length === 0 && html`<${Empty}>${restricted ? t('Only users who may change this document see its clients.') : empty}<//>`}
    <ul class="versions" tabindex="0" aria-label=${t('Clients')}>${clients?.map((one) => html`<li key=${`${one.client}/${one.address}`}>
      <span>${one.version}</span>
      <div>${one.client} <${Badge} kind=${STATES[one.state].kind}>${STATES[one.state].text()}<//>
        <small><${Ago} millis=${one.atMillis} />${one.address !== one.client && ` · ${one.address}`}${one.watching && ` · ${t('watching')}`}</small></div></li>`)}</ul>
    <${Pager} list=${list} /><//>`;
}
