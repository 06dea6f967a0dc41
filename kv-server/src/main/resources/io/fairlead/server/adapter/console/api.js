// The same HTTP API that curl uses. A token is sent as a header, and never is part of an address.

const TOKEN = 'fairlead.token';
/** The console is at `ui/` below the APIs, also behind a proxy that adds a path prefix. */
const API = new URL('..', document.baseURI).pathname.replace(/\/$/, '');
/** How long a request may receive nothing. */
const DEADLINE_MILLIS = 20_000;
const BULK_DEADLINE_MILLIS = 120_000;
const BULK = /^\/(config\/v1\/(import|export|clone|compare|search)|v3\/maintenance\/snapshot)/;

/** The POST requests that change nothing. */
const READS = [/^\/v3\/.*\/(range|get|list|status|leases|timetolive|authenticate|snapshot)$/, /\/(validate|merge|encrypt)(\?|$)/,
  /^\/config\/v1\/(import|clone)(?!.*[?&]apply)/];

/**
 * What a request failed with: the HTTP status, or 0 if there was no response, and the server's message and JSON `body`.
 * `isOutcomeUnknown` is set for a change that may have been made anyway.
 */
export class Problem extends Error {
  constructor(status, message, body = {}) {
    super(message);
    this.status = status;
    this.body = body;
  }
}

/** The running operation. Dialogs are modal, so every change that is requested meanwhile belongs to it. */
let operation;

export const currentOperation = () => operation;

/** The action of a dialog. Aborting it ends its requests, also those that the browser has queued, and refuses its later ones. */
export class Operation extends AbortController {
  hasChanged = false;
  isOutcomeUnknown = false;
  /** After a change without a response, the user should not have to wait for the deadlines of further requests. */
  isDisconnected = false;

  async run(action) {
    operation = this;
    try {
      return await action();
    } finally {
      operation = operation === this ? undefined : operation;
    }
  }
}

let askForName = () => {};

/** Sets the action for a request that needs credentials. Its argument is whether a token has ended. */
export function whenNobodyIsSignedIn(action) {
  askForName = action;
}

/** A password that a member without a quorum could not exchange for a token. It is kept in memory only. */
let basicCredentials = null;

const credentials = () => sessionStorage.getItem(TOKEN) ?? basicCredentials;

export const isSignedIn = () => credentials() !== null;

function forgetCredentials() {
  sessionStorage.removeItem(TOKEN);
  basicCredentials = null;
}

export async function signIn(name, password) {
  forgetCredentials();
  try {
    sessionStorage.setItem(TOKEN, (await etcd('auth/authenticate', { name, password })).token);
  } catch (problem) {
    if (problem.status < 500) {
      throw problem;
    }
    basicCredentials = `Basic ${base64(bytesOf(`${name || 'token'}:${password}`))}`;
    await request('GET', '/auth/v1/self?stale');
  }
}

export function signOut() {
  forgetCredentials();
  location.reload();
}

/** Reads the whole response within the deadline, so that no connection stays occupied. `onChunk` consumes a long body instead. */
async function exchange(path, { deadlineMillis = BULK.test(path) ? BULK_DEADLINE_MILLIS : DEADLINE_MILLIS, onChunk, ...init }, signal) {
  const end = new AbortController();
  const abort = () => end.abort();
  const lost = () => Promise.reject(new Problem(0, ''));
  let timer = setTimeout(abort, deadlineMillis);
  signal?.addEventListener('abort', abort);
  try {
    // With its cache, a browser makes the tabs that request one URL wait for each other.
    const response = await fetch(API + path, { ...init, signal: end.signal, credentials: 'omit', cache: 'no-store' }).catch(lost);
    const reader = response.body?.getReader();
    const chunks = [];
    const consume = (response.ok && onChunk) || ((chunk) => chunks.push(chunk));
    for (let part = await reader?.read().catch(lost); part?.value; part = await reader.read().catch(lost)) {
      clearTimeout(timer);
      timer = setTimeout(abort, deadlineMillis);
      consume(part.value);
    }
    return new Response(chunks.length > 1 ? new Blob(chunks) : chunks[0], response);
  } catch (failure) {
    abort();
    throw failure;
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener('abort', abort);
  }
}

/** The response of a request that succeeded. */
export async function request(method, path, { headers = {}, ...options } = {}) {
  const token = credentials();
  const owner = operation ?? new Operation();
  owner.signal.throwIfAborted();
  if (owner.isDisconnected) {
    throw new Problem(0, '');
  }
  const isChange = method !== 'GET' && !(method === 'POST' && READS.some((pattern) => pattern.test(path)));
  const unknown = (failure) => {
    owner.isOutcomeUnknown ||= isChange;
    owner.isDisconnected ||= isChange && failure.status === 0;
    throw Object.assign(failure, { isOutcomeUnknown: isChange });
  };
  const response = await exchange(path, {
    ...options, method, priority: isChange ? 'high' : 'low',
    // Behind a proxy that rewrites Host, this header shows the member that the page is its own.
    headers: { ...headers, 'x-fairlead-origin': location.origin, ...(token === null ? {} : { authorization: token }) },
  }, owner.signal).catch(unknown);
  if (response.ok) {
    owner.hasChanged ||= isChange;
    return response;
  }
  const problem = problemOf(response, await response.text());
  if (response.status >= 500 && response.headers.get('fairlead-outcome') !== 'not-applied' && ![501, 507].includes(response.status)) {
    unknown(problem);
  }
  if (response.status === 401 || /user name is empty|invalid auth token/.test(problem.message)) {
    // A request that was sent before the user signed in again must not sign them out.
    if (token === credentials()) {
      forgetCredentials();
      askForName(token !== null);
    }
  }
  throw problem;
}

function problemOf({ status, statusText, headers }, text) {
  try {
    const body = JSON.parse(text);
    return new Problem(status, body.error ?? body.message ?? text, body);
  } catch {
    // An HTML page comes from a proxy.
    return new Problem(status, headers.get('content-type')?.includes('html') ? `HTTP ${status} ${statusText}` : text);
  }
}

export const json = async (method, path, options) => (await request(method, path, options)).json();

/** One of etcd's methods, such as `kv/range`. */
export const etcd = (method, message = {}) =>
  json('POST', `/v3/${method}`, { body: JSON.stringify(message), headers: { 'content-type': 'application/json' } });

/** The query that selects one namespace, or all if it is empty. */
export const inNamespace = (namespace) => (namespace ? { namespace } : { allNamespaces: true });

/** Offers a file to the user. */
export function download(name, parts) {
  const link = Object.assign(document.createElement('a'), { href: URL.createObjectURL(new Blob(parts)), download: name });
  link.click();
  URL.revokeObjectURL(link.href);
}

/** A path of encoded parts, and a query of what is not empty. A list repeats its parameter. */
export function path(parts, query = {}) {
  const some = Object.entries(query).flatMap(([name, values]) => [values].flat().map((value) => [name, value]))
    .filter(([, value]) => value !== undefined && value !== '');
  const search = new URLSearchParams(some).toString();
  return `/${parts.map(encodeURIComponent).join('/')}${search && `?${search}`}`;
}

// ------------------------------------------------------------------------------------------------ keys and values

const encoder = new TextEncoder();

export const bytesOf = (text) => encoder.encode(text);

export function base64(bytes) {
  let binary = '';
  for (let i = 0; i < bytes.length; i += 0x8000) {
    binary += String.fromCharCode(...bytes.subarray(i, i + 0x8000));
  }
  return btoa(binary);
}

export const fromBase64 = (text = '') => Uint8Array.from(atob(text), (character) => character.charCodeAt(0));

/** The text that bytes are in UTF-8; null if they are no text. */
export function textOf(bytes) {
  try {
    const text = new TextDecoder('utf-8', { fatal: true }).decode(bytes);
    return /[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f]/.test(text) ? null : text;
  } catch {
    return null;
  }
}

/** The first key behind all that begin with `prefix`; a zero if there is none. */
export function endOf(prefix) {
  for (let i = prefix.length - 1; i >= 0; i--) {
    if (prefix[i] < 0xff) {
      const end = prefix.slice(0, i + 1);
      end[i]++;
      return end;
    }
  }
  return new Uint8Array([0]);
}
