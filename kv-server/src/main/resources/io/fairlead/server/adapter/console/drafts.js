// The API calls for text that is not published yet: merges, change requests, and the protection of a namespace.
import { json, path } from './api.js';

export const CONFLICT = 409;
const UNPUBLISHED = { content: '', version: 0 };

export const ifMissing = (value) => (problem) => (problem.status === 404 ? value : Promise.reject(problem));

export const addressOf = ({ namespace, group, name }, below, query) => path(['config', 'v1', 'documents', name, ...below], { namespace, group, ...query });

export const loadDocument = (place, query) => json('GET', addressOf(place, [], { format: 'json', ...query })).catch(ifMissing(UNPUBLISHED));

/** Merges the changes after version `from` into a text. It stores nothing. */
export const merge = (place, from, text, query) => json('POST', addressOf(place, ['merge'], { from, ...query }), { body: text });

export const protection = (method, namespace) => json(method, path(['config', 'v1', 'protection'], { namespace }));

export const callRequests = (method, below, query, body) => json(method, path(['config', 'v1', 'change-requests', ...below], query),
  body && { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } });

/** Whether a namespace is protected, and its open change requests. */
export async function loadReviews(namespace) {
  const [{ protected: isProtected }, { requests }] = await Promise.all([protection('GET', namespace), callRequests('GET', [], { namespace })]);
  return { isProtected, requests };
}

export const concerns = ({ changes }, { group, name }) => changes.some((one) => one.group === group && one.name === name);

/** The fields of a stored change that are sent again when its request is edited. */
export function editableOf(change) {
  const { group, name, action, base, canary, type, content, rule, description, tags, application } = change;
  return { group, name, action, base, canary, ...action !== 'delete' && { type, content, rule, description, tags, application } };
}

/** Adds changes to the request `id`, or to a new one without it. Returns the request. */
export async function propose(namespace, id, changes, comment, validate) {
  if (!id) {
    return callRequests('POST', [], { validate }, { namespace, comment, changes });
  }
  const stored = await callRequests('GET', [id]);
  return callRequests('PUT', [id], { validate }, {
    revision: stored.revision, comment: [stored.comment, comment].filter(Boolean).join('; '), changes: [...stored.changes.map(editableOf), ...changes],
  });
}
