// The members, how they fare, and what an operator does with them.
import { html, useRef, useState } from 'htm/preact';
import { etcd, fromBase64, json, piecesOf, request } from './api.js';
import { Charts } from './charts.js';
import { number, size, t } from './text.js';
import { Ago, Badge, Dialog, Failure, Field, Table, useData, useEvery } from './parts.js';

const PERIOD_MILLIS = 2000;
const SLOW_PERIOD_MILLIS = 10_000;

const hex = (id) => BigInt(id).toString(16);

export default function Cluster({ identity }) {
  const [dialog, setDialog] = useState();
  const replacement = useRef();
  const { data, problem, reload } = useData(async () => {
    const [{ members }, status, { alarms = [] }] = await Promise.all(
      [json('GET', '/cluster/v1/members'), etcd('maintenance/status'), etcd('maintenance/alarm')]);
    return { members: members.toSorted((a, b) => a.name.localeCompare(b.name)), status, alarms };
  }, []);
  useEvery(PERIOD_MILLIS, reload);
  if (!data) {
    return html`<h1>${t('Cluster')}</h1><${Failure} problem=${problem} />`;
  }
  const { members, status, alarms } = data;
  const own = hex(status.header.member_id);
  const leader = hex(status.leader ?? 0);
  const close = () => setDialog();
  return html`
    <div class="top"><h1>${t('Cluster')}</h1><span class="space"></span>${identity.root && html`<${Copy} />`}</div>
    <${Failure} problem=${problem} />
    ${!status.leader && html`<p class="failure" role="alert">${t('The cluster has no leader. Writes cannot complete until a majority of the members is reachable.')}</p>`}
    ${alarms.map(({ alarm, memberID }) => html`<p class="failure" role="alert">${t('Alarm {0} is active on member {1}', alarm, hex(memberID))}</p>`)}
    <dl class="counts">
      <div><dt>${t('Term')}</dt><dd>${status.raftTerm}</dd></div>
      <div><dt>${t('Revision')}</dt><dd>${number(status.header.revision)}</dd></div>
      <div><dt>${t('Store size')}</dt><dd>${t('{0} of {1}', size(status.dbSizeInUse ?? 0), size(status.dbSizeQuota ?? 0))}</dd></div>
    </dl>
    <${Table} headings=${[t('Member'), t('Role'), t('Lag (log entries)'), t('Disk'), t('Started'), t('Addresses'), '']} items=${members} empty=""
      row=${(member) => html`<${Member} key=${member.id} member=${member} isOwn=${member.id === own} isLeader=${member.id === leader} ask=${identity.root && setDialog} />`} />
    <${Charts} />
    <${SlowCalls} />
    ${dialog?.kind === 'lead' && html`<${Dialog} title=${t('Transfer leadership to {0}?', dialog.name)} action=${t('Make leader')} onClose=${close}
      onDone=${async () => { await etcd('maintenance/transfer-leadership', { targetID: decimal(dialog.id) }); await reload(); }}>
      <p>${t('Writes pause for a few milliseconds. No data is lost. This works only in the console of the current leader.')}</p><//>`}
    ${dialog?.kind === 'remove' && html`<${Dialog} title=${t('Remove {0}?', dialog.name)} action=${t('Remove')} isDangerous onClose=${close}
      onDone=${async () => { await etcd('cluster/member/remove', { ID: decimal(dialog.id) }); await reload(); }}>
      <p>${t('The member stops and cannot rejoin with its old data. Remaining members: {0}. Members required for writes (quorum): {1}.',
        members.length - 1, Math.floor((members.length - 1) / 2) + 1)}</p><//>`}
    ${dialog?.kind === 'replace' && html`<${Dialog} title=${t('Replace {0}?', dialog.name)} action=${t('Replace')} isDangerous
      onDone=${async ({ url }) => { replacement.current = await replace(dialog, url); await reload(); }}
      onClose=${() => { setDialog(replacement.current); replacement.current = undefined; }}>
      <p>${t('Use this if the machine or disk of the member is lost. The member is removed and cannot rejoin with its old data. A new member is added, which starts with an empty data directory and copies the data from the cluster.')}</p>
      <${Field} label=${t('Peer URL of the new member')} name="url" required defaultValue=${dialog.peerURLs[0]} /><//>`}
    ${dialog?.kind === 'start' && html`<${Dialog} title=${t('Start the new member {0}', dialog.name)} action=${t('Done')} onDone=${() => {}} onClose=${close}>
      <p>${t('Start it with an empty data directory, and add these flags to its other flags:')}</p><pre class="value">${dialog.options}</pre><//>`}`;
}

/** Ids are in decimal where etcd's clients send them. */
const decimal = (id) => BigInt(`0x${id}`).toString();

/** The dead one goes first, so that there is always a majority of those that count. */
async function replace({ id, name }, url) {
  await etcd('cluster/member/remove', { ID: decimal(id) });
  const { member, members } = await etcd('cluster/member/add', { peerURLs: [url] });
  const all = members.map((one) => `${one.ID === member.ID ? name : one.name}=${one.peerURLs[0]}`);
  return { kind: 'start', name, options: `--name ${name} --initial-cluster-state existing \\\n  --initial-cluster ${all.join(',')}` };
}

function Member({ member, isOwn, isLeader, ask }) {
  const { id, name, answers, behind, storeBytes, freeBytes, startedMillis, version, isLearner, clientURLs, peerURLs } = member;
  return html`<tr>
    <td><b>${name || t('not started yet')}</b> <small>${id}</small>${isOwn && ` · ${t('this member')}`}</td>
    <td>${answers ? html`<${Badge} kind=${isLeader ? 'good' : 'plain'}>${isLeader ? t('leader') : isLearner ? t('learner') : t('follower')}<//>`
      : html`<${Badge} kind="bad">${t('unreachable')}<//>`}</td>
    <td>${answers && number(behind)}</td>
    <td>${answers && t('{0} store, {1} free', size(storeBytes), size(freeBytes))}</td>
    <td>${answers && html`<${Ago} millis=${startedMillis} /> <small>${version}</small>`}</td>
    <td>${clientURLs.join(', ')}<br /><small>${peerURLs.join(', ')}</small></td>
    <td class="actions">${ask && html`
      ${!isLeader && !isLearner && answers && html`<button onClick=${() => ask({ kind: 'lead', id, name })}>${t('Make leader')}</button>`}
      ${!isLeader && name && html`<button onClick=${() => ask({ kind: 'replace', id, name, peerURLs })}>${t('Replace')}</button>`}
      <button class="danger" onClick=${() => ask({ kind: 'remove', id, name: name || id })}>${t('Remove')}</button>`}
    </td></tr>`;
}

/** Root sees the slow requests of all users, and other users see their own. */
function SlowCalls() {
  const { data, reload } = useData(async () => (await json('GET', '/cluster/v1/slow-calls')).calls, []);
  useEvery(SLOW_PERIOD_MILLIS, reload);
  return data && html`<h2>${t('Slow requests')}</h2>
    <${Table} headings=${[t('Time'), t('Duration'), t('Cause'), t('Request'), t('Client'), t('Member')]}
      items=${data.toSorted((a, b) => b.atMillis - a.atMillis)} empty=${t('No slow requests.')}
      row=${(one, i) => html`<tr key=${`${one.atMillis}/${i}`}><td><${Ago} millis=${one.atMillis} /></td><td>${number(one.tookMillis)} ms</td>
        <td>${one.because}</td><td>${one.call}</td><td>${one.user} <small>${one.address}</small></td><td>${one.member}</td></tr>`} />`;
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
      const response = await request('POST', '/v3/maintenance/snapshot', { body: '{}' });
      for await (const line of piecesOf(response.body, '\n')) {
        const { result, error } = JSON.parse(line);
        if (error) {
          throw new Error(error.message);
        }
        parts.push(fromBase64(result.blob));
        setLeft(Number(result.remaining_bytes ?? 0));
      }
      const link = Object.assign(document.createElement('a'), { href: URL.createObjectURL(new Blob(parts)), download: 'fairlead.db' });
      link.click();
      URL.revokeObjectURL(link.href);
    } catch (failure) {
      setProblem(failure);
    }
    setLeft();
  };
  return html`<${Failure} problem=${problem} /><button disabled=${left !== undefined} onClick=${save}>
    ${left === undefined ? t('Download snapshot') : t('Downloading, {0} remaining', size(left))}</button>`;
}
