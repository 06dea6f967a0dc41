// The clients of a document.
import { html } from 'htm/preact';
import { json } from './api.js';
import { Ago, Badge, Card, Empty, useData, useEvery } from './parts.js';
import { number, t } from './text.js';

const PERIOD_MILLIS = 5000;
const MOST_READERS = 50;

/** Which client has which version. A client that has changed members is known to several, and the newest read counts. */
export function Clients({ address: addressOf, published }) {
  const { data: { readers = [], watchers = [] } = {}, reload } = useData(() => json('GET', addressOf(['readers'])), []);
  useEvery(PERIOD_MILLIS, reload);
  const clients = [...new Map(readers.toSorted((a, b) => a.atMillis - b.atMillis).map((one) => [`${one.client}/${one.address}`, one])).values()].reverse();
  const listening = new Set(watchers.map(({ address }) => address.replace(/:\d+$/, '')));
  const stateOf = (version) => (version === published.version ? ['good', t('current')] : version === published.gray?.version ? ['some', t('canary')] : ['bad', t('outdated')]);
  return html`<${Card} title=${t('Clients')}>
    ${clients.length === 0 && html`<${Empty}>${t('No client has read this document lately.')}<//>`}
    <ul class="versions">${clients.slice(0, MOST_READERS).map(({ client, address, version, atMillis }) => html`<li key=${`${client}/${address}`}>
      <span>${version}</span>
      <div>${client} <${Badge} kind=${stateOf(version)[0]}>${stateOf(version)[1]}<//>
        <small><${Ago} millis=${atMillis} />${listening.has(address) && ` · ${t('watching')}`}</small></div></li>`)}</ul>
    ${clients.length > MOST_READERS && html`<p class="summary">${t('Only the first {0} are shown.', number(MOST_READERS))}</p>`}<//>`;
}
