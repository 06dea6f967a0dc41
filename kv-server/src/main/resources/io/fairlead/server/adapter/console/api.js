// The same HTTP API that curl uses. A token is sent as a header, and never is part of an address.

const TOKEN = 'fairlead.token';
/** The console is at `ui/` below the APIs, also behind a proxy that adds a path prefix. */
const API = new URL('..', document.baseURI).pathname.replace(/\/$/, '');
const FIRST_PAUSE_MILLIS = 250;
const LONGEST_PAUSE_MILLIS = 5000;

/** What a request failed with: HTTP's status, 0 if there was no answer, and what the server says. */
export class Problem extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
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

/** The response of a request that succeeded. */
export async function request(method, path, { body, headers = {}, signal } = {}) {
  const token = credentials();
  let response;
  try {
    response = await fetch(API + path, {
      method, body, signal, credentials: 'omit',
      // Behind a proxy that rewrites Host, this header shows the member that the page is its own.
      headers: { ...headers, 'x-fairlead-origin': location.origin, ...(token === null ? {} : { authorization: token }) },
    });
  } catch (failure) {
    if (failure.name === 'AbortError') {
      throw failure;
    }
    throw new Problem(0, '');
  }
  if (response.ok) {
    return response;
  }
  const problem = new Problem(response.status, messageOf(await response.text()));
  if (response.status === 401 || /user name is empty|invalid auth token/.test(problem.message)) {
    // A request that was sent before the user signed in again must not sign them out.
    if (token === credentials()) {
      forgetCredentials();
      askForName(token !== null);
    }
  }
  throw problem;
}

function messageOf(body) {
  try {
    const answer = JSON.parse(body);
    return answer.error ?? answer.message ?? body;
  } catch {
    return body;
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

// ------------------------------------------------------------------------------------------------ as it happens

/** Follows server-sent events until `signal` ends it. `onEvent` is also called after a reconnect, which may have missed some. */
export async function follow(address, signal, onEvent) {
  for (let pause = FIRST_PAUSE_MILLIS, isFirst = true; !signal.aborted; pause = Math.min(2 * pause, LONGEST_PAUSE_MILLIS), isFirst = false) {
    try {
      const response = await request('GET', address, { headers: { accept: 'text/event-stream' }, signal });
      pause = FIRST_PAUSE_MILLIS;
      if (!isFirst) {
        onEvent();
      }
      for await (const event of piecesOf(response.body, '\n\n')) {
        if (!event.startsWith(':')) {
          onEvent();
        }
      }
    } catch (problem) {
      if (problem.status === 403) {
        return;
      }
    }
    await new Promise((resolve) => setTimeout(resolve, pause));
  }
}

/** The pieces of a text that does not end soon, as they come. One without its separator was cut, and is none. */
export async function* piecesOf(body, separator) {
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  let text = '';
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    const pieces = (text + part.value).split(separator);
    text = pieces.pop();
    yield* pieces;
  }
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
