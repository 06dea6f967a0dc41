// The same HTTP API that curl uses. Credentials are sent in a cookie or a header, and never are part of an address.

const TOKEN = 'fairlead.token';
const SIGNED_OUT = 'fairlead.signedOut';
const SESSION = '/auth/v1/session';
/** Shows the member that the page is its own, also behind a proxy that rewrites Host. The cookie is ignored without it. */
const OWN_PAGE = { 'x-fairlead-origin': location.origin };
/** The console is at `ui/` below the APIs, also behind a proxy that adds a path prefix. */
const API = new URL('..', document.baseURI).pathname.replace(/\/$/, '');
/** How long a request may receive nothing. */
const DEADLINE_MILLIS = 20_000;
const BULK_DEADLINE_MILLIS = 120_000;
const BULK = /^\/(config\/v1\/(import|export|clone|compare|search)|v3\/maintenance\/snapshot)/;

/** The POST requests that change nothing. */
const READS = [/^\/v3\/.*\/(range|get|list|status|leases|timetolive|authenticate|snapshot)$/, /\/(validate|merge|encrypt)(\?|$)/,
  /^\/config\/v1\/(import|clone)(?!.*[?&]apply)/, /^\/auth\/v1\/oidc\//];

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

let listener = { onSignedIn() {}, onSignedOut() {} };

/** Sets the actions for a new session, and for missing credentials. `onSignedOut` gets the reason if a session has ended. */
export function onSessionChange(actions) {
  listener = actions;
}

/** A password that a member without a quorum could not exchange for a token. It is kept in memory only. */
let basicCredentials = null;
/** The session in the cookie, as a member has last described it. */
let session = { state: 'none' };
let newestCheck;
const otherTabs = new BroadcastChannel(API + SESSION);

/** The credentials of this tab alone, if it could not get a session. */
const credentials = () => sessionStorage.getItem(TOKEN) ?? basicCredentials;
const hasSession = () => session.state === 'active';

export const isSignedIn = () => hasSession() || credentials() !== null;

function forgetCredentials() {
  sessionStorage.removeItem(TOKEN);
  basicCredentials = null;
}

async function callSession(method, message) {
  const response = await exchange(SESSION, {
    method, body: JSON.stringify(message), credentials: 'same-origin', headers: { ...OWN_PAGE, 'content-type': 'application/json' },
  });
  if (!response.ok) {
    throw problemOf(response, await response.text());
  }
  return response;
}

/** Finds out what has become of the session. If the member cannot tell, for example without a quorum, nothing changes. */
export function checkSession() {
  const check = callSession('GET').then((response) => response.json()).catch(() => session).then((next) => {
    if (check !== newestCheck) {
      return newestCheck;
    }
    const before = session;
    session = next;
    if (hasSession() && next.created !== before.created) {
      forgetCredentials();
      otherTabs.postMessage('');
      listener.onSignedIn();
    } else if (!hasSession() && before.state === 'active') {
      otherTabs.postMessage('');
      listener.onSignedOut(next.state === 'none' ? 'signed_out' : next.state);
    }
    return undefined;
  });
  newestCheck = check;
  return check;
}

otherTabs.onmessage = checkSession;
const firstCheck = checkSession();
const signOutResult = sessionStorage.getItem(SIGNED_OUT);
sessionStorage.removeItem(SIGNED_OUT);

/** Why there was no session when the page was loaded. */
export const earlierEndReason = () => signOutResult ?? session.state;

export async function signIn(name, password) {
  forgetCredentials();
  try {
    await callSession('POST', { name, password }).then(checkSession, (problem) => [404, 409].includes(problem.status) || Promise.reject(problem));
    if (!hasSession()) {
      // The cluster is still being upgraded, or the browser or a proxy drops the cookie.
      sessionStorage.setItem(TOKEN, (await etcd('auth/authenticate', { name, password })).token);
    }
  } catch (problem) {
    if (problem.status < 500) {
      throw problem;
    }
    basicCredentials = `Basic ${base64(bytesOf(`${name || 'token'}:${password}`))}`;
    await request('GET', '/auth/v1/self?stale');
  }
}

/** Fails if no member responds, because only a response can delete the cookie. */
export async function signOut() {
  const problem = await callSession('DELETE').then(() => null, (failure) => hasSession() && failure);
  if (problem && !problem.body.error) {
    throw problem;
  }
  forgetCredentials();
  sessionStorage.setItem(SIGNED_OUT, problem ? 'signed_out_locally' : 'signed_out');
  otherTabs.postMessage('');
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
    const response = await fetch(API + path, { ...init, signal: end.signal, cache: 'no-store' }).catch(lost);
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
  const owner = operation ?? new Operation();
  await firstCheck;
  const token = credentials();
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
    credentials: hasSession() ? 'same-origin' : 'omit', ...options, method, priority: isChange ? 'high' : 'low',
    headers: { ...headers, ...OWN_PAGE, ...(token === null ? {} : { authorization: token }) },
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
    // A lagging member, or a request that was sent before the user signed in again, must not sign them out.
    if (hasSession()) {
      checkSession();
    } else if (token === credentials()) {
      forgetCredentials();
      listener.onSignedOut(token === null ? undefined : 'unknown');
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
