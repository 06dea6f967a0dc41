// The state of the cluster, which every page shows in a banner when something is wrong.
import { html, useState } from 'htm/preact';
import { json, request } from './api.js';
import { mayChangeNamespace } from './identity.js';
import { Badge, Dialog, Outcomes, sortedBy, useData, useEvery } from './parts.js';
import { link } from './route.js';
import { number, t } from './text.js';

const PERIOD_MILLIS = 2000;
/** A member waits up to 3 seconds for the others. */
const PROBE = { deadlineMillis: 8000 };

/** Neither request needs a quorum. */
async function load() {
  const [{ members, quotaBytes }, brake] = await Promise.all([
    json('GET', '/cluster/v1/members?stale', PROBE), json('GET', '/registry/v1/brake', PROBE).catch(() => ({ held: 0 }))]);
  const own = members.find(({ isSelf }) => isSelf);
  return {
    members: sortedBy(members, ({ name }) => name || '\uffff'),
    own,
    leader: members.find(({ id }) => id === own?.leader),
    alarms: [...new Set(members.flatMap(({ alarms = [] }) => alarms))],
    quotaBytes,
    brake,
  };
}

export function useClusterState(isActive) {
  const state = useData(load, [isActive]);
  useEvery(PERIOD_MILLIS, () => isActive && state.reload());
  return state;
}

export const nameOf = ({ name, id }) => name || id;

export function Role({ member, leader }) {
  if (!member.answers) {
    return html`<${Badge} kind=${member.name ? 'bad' : 'some'}>${member.name ? t('unreachable') : t('not started yet')}<//>`;
  }
  if (member.leader === '0') {
    return html`<${Badge} kind="some">${t('no leader')}<//>`;
  }
  return member === leader ? html`<${Badge} kind="good">${t('leader')}<//>` : html`<${Badge} kind="plain">${member.isLearner ? t('learner') : t('follower')}<//>`;
}

const alarmText = (alarm) => ({
  NOSPACE: t('Alarm NOSPACE: the store is full, so new data is rejected.'),
  CORRUPT: t('Alarm CORRUPT: the members have different data.'),
})[alarm] ?? alarm;

export const Banner = (state) => html`<div class="banners"><${Outcomes} /><${ClusterBanner} ...${state} /></div>`;

function ClusterBanner({ cluster: { data, problem, reload }, identity }) {
  const [ending, setEnding] = useState(null);
  const line = (kind, text, more = html`<a href=${link(['cluster'])}>${t('Details')}</a>`) =>
    html`<p class="banner ${kind}" role="status">${text} ${more}</p>`;
  if (problem && (problem.status === 0 || problem.status >= 500)) {
    return line('bad', t('Connection lost. This page may be out of date. Reconnecting…'), '');
  }
  if (!data) {
    return null;
  }
  const { members, leader, alarms, brake } = data;
  // A leader of an earlier release reports no namespaces.
  const holds = (brake.namespaces?.length ? brake.namespaces : [brake]).filter(({ held }) => held > 0);
  const lost = members.filter(({ answers, name }) => !answers && name).map(nameOf).join(', ');
  return html`
    ${!leader && line('bad', t('This member has no leader. Changes here fail, and what you see may be out of date. Other members may still work.'))}
    ${lost && line(leader ? 'some' : 'bad', t('Unreachable members: {0}.', lost))}
    ${alarms.map((alarm) => line('bad', alarmText(alarm)))}
    ${holds.map(({ namespace, held, of }) => line('some',
      t('Self-preservation is active in {2}: {0} of {1} instances missed their heartbeats or failed their checks, but stay registered.', number(held), number(of), namespace ?? '*'),
      identity.root || (namespace && mayChangeNamespace(identity, namespace))
        ? html`<button onClick=${() => setEnding({ namespace })}>${t('End self-preservation')}</button>` : ''))}
    ${ending && html`<${Dialog} title=${t('End self-preservation?')} action=${t('End self-preservation')} isDangerous onClose=${() => setEnding(null)}
      onDone=${() => request('DELETE', `/registry/v1/brake?${new URLSearchParams(ending.namespace && ending)}`).then(reload)}>
      <p>${t('The missing instances in {0} are removed.', ending.namespace ?? '*')}</p><//>`}`;
}
