// What changed, when, why and by whom: instances and documents of one namespace or of all.
import { html, useState } from 'htm/preact';
import { inNamespace } from './api.js';
import { Earlier } from './earlier.js';
import { Card, Choice, Failure, Scope, Search, Tabs } from './parts.js';
import { setQuery } from './route.js';
import { moment, t } from './text.js';
import { KINDS, Timeline, useChanges } from './timeline.js';

const SPANS = { 10: () => t('Last 10 minutes'), 60: () => t('Last hour'), 1440: () => t('Last 24 hours'), 10080: () => t('Last 7 days') };

export default function History({ namespace, query, identity }) {
  const { type = '', event = '' } = query;
  const minutes = SPANS[query.minutes] ? Number(query.minutes) : 60;
  const [wanted, setWanted] = useState('');
  const [minutesAgo, setMinutesAgo] = useState(0);
  const { data, problem } = useChanges(inNamespace(namespace), minutes);
  const words = wanted.toLowerCase().split(/\s+/);
  const found = data?.changes.filter((one) => (!event || one.kind === event)
    && words.every((word) => [one.namespace, one.name, one.part, one.why, one.by].some((text) => text.toLowerCase().includes(word))));
  const ofType = (page) => found.filter((one) => !page || one.page === page);
  return html`
    <div class="top"><h1>${t('History')}</h1><${Scope} namespace=${namespace} /><span class="space"></span>
      <${Choice} inline label=${t('Time range')} value=${minutes} options=${Object.entries(SPANS).map(([span, text]) => [span, text()])}
        onChange=${(span) => { setQuery({ minutes: span }); setMinutesAgo(0); }} /></div>
    <${Failure} problem=${problem} />
    <${Card}>
      <label class="slider"><span>${minutesAgo ? t('Changes since {0}', moment(Date.now() - minutesAgo * 60_000)) : t('Drag the slider left to compare with an earlier time')}</span>
        <input type="range" min="0" max=${minutes} value=${minutes - minutesAgo} onChange=${(moved) => setMinutesAgo(minutes - Number(moved.target.value))} /></label>
      ${minutesAgo > 0 && html`<${Earlier} key=${minutesAgo} minutesAgo=${minutesAgo} namespace=${namespace} identity=${identity} />`}
    <//>
    ${found && html`<${Card}>
      <div class="top">
        <${Search} label=${t('Search by name, reason or user')} value=${wanted} onInput=${setWanted} />
        <${Tabs} label=${t('Type')} value=${type} onChange=${(page) => setQuery({ type: page })}
          options=${[['', t('All')], ['services', t('Instances')], ['config', t('Documents')]].map(([page, text]) => [page, text, ofType(page).length])} />
        <${Choice} inline label=${t('Event')} value=${event} onChange=${(kind) => setQuery({ event: kind })}
          options=${[['', t('All')], ...Object.entries(KINDS).map(([kind, { text }]) => [kind, text()])]} />
      </div>
      ${data.cutMillis > 0 && html`<p class="notice some">
        ${t('Changes before {0} are not all listed or searched, because there are too many. To see earlier ones, choose a namespace, or open a service or document.',
          moment(data.cutMillis))}</p>`}
      <${Timeline} changes=${ofType(type)} showsNamespace=${!namespace} />
      ${data.isCompacted && html`<p class="summary">${t('Earlier changes have been compacted.')}</p>`}
    <//>`}`;
}
