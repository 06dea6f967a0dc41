// The user of the console and what it may read, and write, so that pages offer only what that user can do.
import { base64, bytesOf, endOf, fromBase64, json } from './api.js';

const NO_END = 'AA==';
const INSTANCES = '@sys/registry/instances/';
const DOCUMENTS = '@sys/config/';

export const loadIdentity = () => json('GET', '/auth/v1/self?stale');

/** Strings of bytes compare in the order of keys. This one follows all keys, because no byte is as large. */
const AFTER_ALL = '\u0100';
const bound = (end) => (end === NO_END ? AFTER_ALL : atob(end));

/** The parts of a range that `ranges` cover. All keys are in base64, as in a request of the etcd API. */
function within(ranges, key, end) {
  return ranges.flatMap((range) => {
    const part = {
      key: atob(range.key) > atob(key) ? range.key : key,
      range_end: bound(range.rangeEnd) < bound(end) ? range.rangeEnd : end,
    };
    return atob(part.key) < bound(part.range_end) ? [part] : [];
  });
}

/**
 * The ranges to request from the etcd API, which refuses a range unless the user may read all of it. That API has its own
 * anonymous role, which is not known here.
 */
export const readableParts = (identity, key, end) =>
  (identity.anonymous ? [{ key, range_end: end }] : within(identity.readable, key, end));

/** Whether the user may write any key of a range, which is given in bytes. An anonymous caller's permissions are not known. */
export const mayWriteKeys = (identity, key, end) => identity.anonymous || within(identity.writable, base64(key), base64(end)).length > 0;

const below = (ranges, prefix) => within(ranges, base64(bytesOf(prefix)), base64(endOf(bytesOf(prefix))));

const keyOf = (...names) => names.map((name) => name.replaceAll('%', '%25').replaceAll('/', '%2F')).join('/');

/** The namespaces in which the user has a grant, even if they are still empty. */
export const grantedNamespaces = (identity) => [INSTANCES, DOCUMENTS].flatMap((root) => below(identity.readable, root)
  .map(({ key }) => new TextDecoder().decode(fromBase64(key)).slice(root.length).split('/')).filter((names) => names.length > 1)
  .map(([name]) => name.replaceAll('%2F', '/').replaceAll('%25', '%')));

/** Whether the user may write all services of a namespace. */
export function mayChangeNamespace(identity, namespace) {
  const prefix = `${INSTANCES}${keyOf(namespace)}/`;
  return below(identity.writable, prefix)
    .some((part) => part.key === base64(bytesOf(prefix)) && part.range_end === base64(endOf(bytesOf(prefix))));
}

export const mayChangeService = (identity, { namespace, group, name }) =>
  below(identity.writable, `${INSTANCES}${keyOf(namespace, group, name.toLowerCase())}/`).length > 0;

export function mayChangeDocument(identity, { namespace, group, name }) {
  const key = DOCUMENTS + keyOf(namespace, 'doc', group, name);
  return within(identity.writable, base64(bytesOf(key)), base64(bytesOf(`${key}\0`))).length > 0;
}

/** Whether the user may publish anything in a namespace, or in any if it is empty. */
export const mayPublishIn = (identity, namespace) =>
  below(identity.writable, namespace ? `${DOCUMENTS}${keyOf(namespace)}/doc/` : DOCUMENTS).length > 0;
