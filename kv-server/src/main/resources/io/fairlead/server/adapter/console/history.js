// What changed, when, why and by whom: instances and documents of one namespace or of all.
import { html, useEffect, useState } from 'htm/preact';
import { inNamespace } from './api.js';
import { Earlier } from './earlier.js';
import { Loading, Pager } from './list.js';
import { Card, Choice, Failure, Scope, Search, Tabs, useSettled } from './parts.js';
import { setQuery } from './route.js';
import { moment, t } from './text.js';
import { KINDS, Timeline, useChanges } from './timeline.js';

const SPANS = { 10: () => t('Last 10 minutes'), 60: () => t('Last hour'), 1440: () => t('Last 24 hours'), 10080: () => t('Last 7 days') };

const TYPES = {
  services: { name: 'instance', kinds: ['registered', 'changed', 'left'] },
  config: { name: 'document', kinds: ['published', 'gray', 'withdrawn', 'deleted'] },
};

export default function History({ namespace, query, identity }) {
  const { type = '', event = '' } = query;
  const minutes = SPANS[query.minutes] ? Number(query.minutes) : 60;
  const [wanted, setWanted] = useState(query.q ?? '');
  const [minutesAgo, setMinutesAgo] = useState(0);
  const q = useSettled(wanted.trim());
  useEffect(() => setQuery({ q }), [q]);
  const list = useChanges({ ...inNamespace(namespace), q, type: TYPES[type]?.name, kind: event }, minutes);
  const { data, problem } = list;
  const countOf = (page) => data && (TYPES[page]?.kinds ?? Object.keys(KINDS)).filter((kind) => !event || kind === event)
    .reduce((sum, kind) => sum + data.counts[kind], 0);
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
    <${Card}>
      <div class="top">
        <${Search} label=${t('Search by name, reason or user')} value=${wanted} onInput=${setWanted} />
        <${Tabs} label=${t('Type')} value=${type} onChange=${(page) => setQuery({ type: page })}
          options=${[['', t('All')], ['services', t('Instances')], ['config', t('Documents')]].map(([page, text]) => [page, text, countOf(page)])} />
        <${Choice} inline label=${t('Event')} value=${event} onChange=${(kind) => setQuery({ event: kind })}
          options=${[['', t('All')], ...Object.entries(KINDS).map(([kind, { text }]) => [kind, text()])]} />
        <${Loading} list=${list} />
      </div>
      ${data && html`<${Timeline} changes=${data.changes} showsNamespace=${!namespace} empty=${(q || type || event) && t('No changes match the search.')} />`}
      <${Pager} list=${list} />
      ${data?.compactedRevision > 1 && html`<p class="summary">${t('Earlier changes have been compacted.')}</p>`}
    <//>`;
}
