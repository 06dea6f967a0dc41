// Lists that the server filters, counts, sorts and pages.
import { html, useEffect, useState } from 'htm/preact';
import { json } from './api.js';
import { Choice, useData, useEvery } from './parts.js';
import { setQuery } from './route.js';
import { number, t } from './text.js';

const PERIOD_MILLIS = 3000;

/**
 * Keeps one page of a list current. Another filter or order starts at the first page. With `isPinned`, later pages stay at the
 * revision of the first, so that new rows do not shift them. `addressOf` makes the URL for a query.
 */
export function useList(addressOf, filter, { limit = 100, isPinned = false } = {}) {
  const order = useState({});
  const [{ by = '', isReversed }] = order;
  const query = { ...filter, sort: isReversed ? `-${by}` : by, limit };
  const first = addressOf(query);
  const [position, setPosition] = useState({});
  const { offset, revision } = position.first === first ? position : { offset: 0 };
  const address = addressOf({ ...query, offset, revision });
  const { data, problem, reload } = useData(async () => ({ ...await json('GET', address), address, offset }), [address]);
  const isLoading = data?.address !== address;
  useEvery(PERIOD_MILLIS, () => (!isLoading || problem) && reload());
  const moveTo = (next) => setPosition({ first, offset: next, revision: isPinned && next > 0 ? data.revision : undefined });
  useEffect(() => setPosition({}), [first]);
  useEffect(() => {
    if (!isLoading && offset > 0 && offset >= data.total) {
      moveTo(Math.max(0, Math.ceil(data.total / limit) - 1) * limit);
    }
  }, [data]);
  return { data, problem, reload, order, limit, moveTo, isLoading: isLoading && !problem };
}

export const Loading = ({ list }) => list.isLoading && html`<small role="status">${t('Loading…')}</small>`;

export function Pager({ list: { data: { total = 0, offset } = {}, limit, moveTo } }) {
  const turnTo = (next) => (event) => {
    const card = event.target.closest('.card');
    if (card.getBoundingClientRect().top < 0) {
      card.scrollIntoView();
    }
    card.querySelector('ul')?.scrollTo(0, 0);
    moveTo(next);
  };
  return total > limit && html`<div class="pager">
    <small>${t('{0} of {1}', `${number(offset + 1)}–${number(Math.min(total, offset + limit))}`, number(total))}</small><span class="space"></span>
    <button type="button" disabled=${offset === 0} onClick=${turnTo(offset - limit)}>${t('Previous')}</button>
    <button type="button" disabled=${offset + limit >= total} onClick=${turnTo(offset + limit)}>${t('Next')}</button></div>`;
}

export const GroupFilter = ({ groups, value = '' }) => (groups.length > 1 || value) && html`<${Choice} inline label=${t('Group')} value=${value}
  options=${[...new Set(['', ...groups, value])].map((group) => [group, group || t('All')])} onChange=${(group) => setQuery({ group })} />`;
