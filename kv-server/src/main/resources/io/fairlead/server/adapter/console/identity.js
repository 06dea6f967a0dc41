// The user of the console and what it may read, so that each page starts where that user has access.
import { base64, bytesOf, endOf, fromBase64, json } from './api.js';

const NO_END = 'AA==';
const DEFAULT_NAMESPACE = 'public';
export const INSTANCES = '@sys/registry/instances/';
export const DOCUMENTS = '@sys/config/';

export const loadIdentity = () => json('GET', '/auth/v1/self');

/** Strings of bytes compare in the order of keys. This one follows all keys, because no byte is as large. */
const AFTER_ALL = '\u0100';
const bound = (end) => (end === NO_END ? AFTER_ALL : atob(end));

/** The readable parts of a range. All keys are in base64, as in a request of the etcd API. */
function within({ readable }, key, end) {
  return readable.flatMap((range) => {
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
  (identity.anonymous ? [{ key, range_end: end }] : within(identity, key, end));

/** The namespaces in which the user has a grant, below `INSTANCES` or `DOCUMENTS`. The first is the one to start with. */
export function namespacesOf(identity, root) {
  const below = (prefix) => within(identity, base64(bytesOf(prefix)), base64(endOf(bytesOf(prefix))));
  const names = below(root).map(({ key }) => new TextDecoder().decode(fromBase64(key)).slice(root.length).split('/')[0])
    .filter(Boolean).map((name) => name.replaceAll('%2F', '/').replaceAll('%25', '%'));
  const startsWithDefault = names.length === 0 || below(`${root}${DEFAULT_NAMESPACE}/`).length > 0;
  return [...new Set(startsWithDefault ? [DEFAULT_NAMESPACE, ...names] : names)];
}
