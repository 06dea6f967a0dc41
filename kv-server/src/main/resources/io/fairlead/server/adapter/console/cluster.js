// The members, what is wrong with them, and their last hour. Nothing here needs a quorum to be shown.
import { html, useState } from 'htm/preact';
import { download, fromBase64, json, request } from './api.js';
import { Charts } from './charts.js';
import { AddMember, MoveLeader, RemoveMember } from './members.js';
import { Ago, Card, Failure, Table, useData, useEvery } from './parts.js';
import { Role, nameOf } from './status.js';
import { number, reason, size, t } from './text.js';

const FINDINGS_PERIOD_MILLIS = 3000;
const SLOW_PERIOD_MILLIS = 10_000;

export default function Cluster({ identity, cluster: { data, problem, reload } }) {
  const [dialog, setDialog] = useState();
  if (!data) {
    return html`<h1>${t('Cluster')}</h1><${Failure} problem=${problem} />`;
  }
  const { members, own, leader, quotaBytes } = data;
  const ask = identity.root && leader && ((view, member) => setDialog({ view, member }));
  return html`
    <div class="top"><h1>${t('Cluster')}</h1><span class="space"></span>
      ${identity.root && html`<${Copy} /><button disabled=${!ask} onClick=${() => ask(AddMember)}>${t('Add member')}</button>`}</div>
    <${Findings} />
    ${own && html`<dl class="counts">
      <div><dt>${t('Term')}</dt><dd>${number(own.term)}</dd></div>
      <div><dt>${t('Revision')}</dt><dd>${number(own.revision)}</dd></div>
      <div><dt>${t('Store size')}</dt><dd>${quotaBytes > 0 ? t('{0} of {1}', size(own.storeBytes), size(quotaBytes)) : size(own.storeBytes)}</dd></div>
    </dl>`}
    <${Card} title=${t('Members')}>
      <${Table} headings=${[t('Member'), t('Raft role'), t('Lag (log entries)'), t('Disk'), t('Started'), t('Addresses'), '']} items=${members} empty=""
        row=${(member) => html`<${Member} key=${member.id} member=${member} leader=${leader} ask=${ask} />`} /><//>
    <${Card} title=${t('Last hour')}><${Charts} /><//>
    <${SlowCalls} />
    ${dialog && html`<${dialog.view} member=${dialog.member} members=${members} onChanged=${reload} onClose=${() => setDialog()} />`}`;
}

/** What `kvctl explain` says. */
function Findings() {
  const { data, problem, reload } = useData(async () => (await json('GET', '/cluster/v1/explain?stale')).findings, []);
  useEvery(FINDINGS_PERIOD_MILLIS, reload);
  return html`<${Failure} problem=${problem} />${data && (data.length === 0 ? html`<p class="notice good">${t('No problems found.')}</p>`
    : html`<${Card} title=${t('Problems')}><ul class="findings">${data.map((finding) =>
      html`<li><b>${reason(finding.problem)}</b><div>${reason(finding.remedy)}</div></li>`)}</ul><//>`)}`;
}

function Member({ member, leader, ask }) {
  const { id, name, answers, behind, storeBytes, freeBytes, startedMillis, version, isLearner, isSelf, clientURLs, peerURLs } = member;
  return html`<tr>
    <td class="first"><b>${nameOf(member)}</b>${isSelf && html` <span class="chip">${t('this member')}</span>`}${name && html`<br /><small>${id}</small>`}</td>
    <td><${Role} member=${member} leader=${leader} /></td>
    <td>${answers && number(behind)}</td>
    <td>${answers && t('{0} store, {1} free', size(storeBytes), size(freeBytes))}</td>
    <td>${answers && html`<${Ago} millis=${startedMillis} /><br /><small>${version}</small>`}</td>
    <td>${clientURLs.length > 0 && html`${clientURLs.join(', ')}<br />`}<small>${peerURLs.join(', ')}</small></td>
    <td class="actions">${ask && html`
      ${member !== leader && !isLearner && answers && leader.isSelf && html`<button onClick=${() => ask(MoveLeader, member)}>${t('Make leader')}</button>`}
      ${member !== leader && !isSelf && html`<button onClick=${() => ask(AddMember, member)}>${t('Replace')}</button>`}
      <button class="danger" onClick=${() => ask(RemoveMember, member)}>${t('Remove')}</button>`}
    </td></tr>`;
}

/** Root sees the slow requests of all users, and other users see their own. */
function SlowCalls() {
  const { data, reload } = useData(async () => (await json('GET', '/cluster/v1/slow-calls?stale')).calls, []);
  useEvery(SLOW_PERIOD_MILLIS, reload);
  return data && html`<${Card} title=${t('Slow requests')}>
    <${Table} headings=${[t('Time'), t('Duration'), t('Cause'), t('Request'), t('Client'), t('Member')]}
      rows=${10} items=${data.toSorted((a, b) => b.atMillis - a.atMillis)} empty=${t('No slow requests.')}
      row=${(one, i) => html`<tr key=${`${one.atMillis}/${i}`}><td><${Ago} millis=${one.atMillis} /></td><td>${number(one.tookMillis)} ms</td>
        <td>${reason(one.because)}</td><td>${one.call}</td><td>${one.user} <small>${one.address}</small></td><td>${one.member}</td></tr>`} /><//>`;
}

/** The whole store at one revision, as a file that `etcdctl snapshot` reads. */
function Copy() {
  const [left, setLeft] = useState();
  const [problem, setProblem] = useState();
  const save = async () => {
    setProblem();
    setLeft(0);
    try {
      const parts = [];
      const add = (line) => {
        const { result, error } = JSON.parse(line);
        if (error) {
          throw new Error(error.message);
        }
        parts.push(fromBase64(result.blob));
        setLeft(Number(result.remaining_bytes ?? 0));
      };
      let rest = '';
      const onChunk = (bytes) => {
        const lines = (rest + new TextDecoder().decode(bytes)).split('\n');
        rest = lines.pop();
        lines.forEach(add);
      };
      await request('POST', '/v3/maintenance/snapshot', { body: '{}', onChunk });
      download('fairlead.db', parts);
    } catch (failure) {
      setProblem(failure);
    }
    setLeft();
  };
  return html`<${Failure} problem=${problem} /><button disabled=${left !== undefined} onClick=${save}>
    ${left === undefined ? t('Download snapshot') : t('Downloading, {0} remaining', size(left))}</button>`;
}
