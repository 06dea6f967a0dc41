// The dialogs that change the membership.
import { html, useState } from 'htm/preact';
import { etcd, path, request } from './api.js';
import { Dialog, Field, KEEP_OPEN, wordsOf } from './parts.js';
import { nameOf } from './status.js';
import { t } from './text.js';

/** The etcd API takes IDs in decimal. */
const decimal = (id) => BigInt(`0x${id}`).toString();

export const MoveLeader = ({ member, onChanged, onClose }) => html`<${Dialog} title=${t('Transfer leadership to {0}?', nameOf(member))} action=${t('Make leader')}
  onClose=${onClose} onDone=${() => etcd('maintenance/transfer-leadership', { targetID: decimal(member.id) }).then(onChanged)}>
  <p>${t('Writes pause for a few milliseconds. No data is lost.')}</p><//>`;

export function RemoveMember({ member, members, onChanged, onClose }) {
  const voters = members.filter(({ id, isLearner }) => id !== member.id && !isLearner).length;
  return html`<${Dialog} title=${t('Remove {0}?', nameOf(member))} action=${t('Remove')} isDangerous onClose=${onClose}
    onDone=${() => etcd('cluster/member/remove', { ID: decimal(member.id) }).then(onChanged)}>
    <p>${t('The member stops and cannot rejoin with its old data. Remaining voting members: {0}. Members required for writes (quorum): {1}.',
      voters, Math.floor(voters / 2) + 1)}</p><//>`;
}

/** Adds a member, in place of `member` if that is given. The old one is removed first, so that it does not count toward the quorum. */
export function AddMember({ member, members, onChanged, onClose }) {
  const [old, setOld] = useState(member);
  const [started, setStarted] = useState();
  const add = async ({ name: typedName, url: typedUrl }) => {
    const [name, url] = [typedName.trim(), typedUrl.trim()];
    if (members.some((one) => one.name === name && one.id !== old?.id)) {
      throw new Error(t('Another member has the name {0}.', name));
    }
    await request('GET', path(['cluster', 'v1', 'new-member'], { peerURLs: url, replaces: old?.id }))
      .catch((problem) => Promise.reject(new Error(t('Nothing was changed: {0}', wordsOf(problem)))));
    if (old) {
      await etcd('cluster/member/remove', { ID: decimal(old.id) });
      setOld(); // If the next request fails, submitting again only adds.
    }
    const { member: added, members: all } = await etcd('cluster/member/add', { peerURLs: url.split(/\s*,\s*/) }).finally(onChanged);
    const cluster = all.flatMap((one) => one.peerURLs.map((peer) => `${one.ID === added.ID ? name : one.name || BigInt(one.ID).toString(16)}=${peer}`));
    const quoted = (text) => (/^[\w.,:=/-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);
    setStarted({ name, flags: `--name ${quoted(name)} --initial-cluster-state existing \\\n  --initial-advertise-peer-urls ${quoted(added.peerURLs.join(','))} \\\n  --initial-cluster ${quoted(cluster.join(','))}` });
    return KEEP_OPEN;
  };
  if (started) {
    return html`<${Dialog} key="started" title=${t('Start the new member {0}', started.name)} onClose=${onClose}>
      <p>${t('Start it with an empty data directory, and add these flags to its other flags:')}</p><pre class="value">${started.flags}</pre><//>`;
  }
  return html`<${Dialog} key="form" title=${old ? t('Replace {0}?', nameOf(old)) : t('Add member')} action=${old ? t('Replace') : t('Add')} isDangerous=${Boolean(old)}
    onDone=${add} onClose=${onClose}>
    ${old && html`<p>${t('Use this if the machine is lost. The member is removed, and cannot rejoin. If only its disk is lost, start it again instead.')}</p>`}
    <p>${t('The new member starts with an empty data directory, copies the data from the cluster, and then votes.')}</p>
    <${Field} label=${t('Name of the new member')} name="name" required defaultValue=${member?.name} />
    <${Field} label=${t('Peer URL of the new member')} name="url" required defaultValue=${member?.peerURLs[0]} hint=${t('For example: {0}', 'http://10.0.0.4:2380')} /><//>`;
}
