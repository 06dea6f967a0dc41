// The same HTTP API that curl uses. A token is sent as a header, and never is part of an address.

const TOKEN = 'fairlead.token';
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

export const isSignedIn = () => sessionStorage.getItem(TOKEN) !== null;

export async function signIn(name, password) {
  sessionStorage.removeItem(TOKEN);
  const { token } = await etcd('auth/authenticate', { name, password });
  sessionStorage.setItem(TOKEN, token);
}

export function signOut() {
  sessionStorage.removeItem(TOKEN);
  askForName(true);
}

/** The response of a request that succeeded. */
export async function request(method, path, { body, headers = {}, signal } = {}) {
  const token = sessionStorage.getItem(TOKEN);
  let response;
  try {
    response = await fetch(path, {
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
    sessionStorage.removeItem(TOKEN);
    askForName(token !== null);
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

/** A path of encoded parts, and a query of what is not empty. */
export function path(parts, query = {}) {
  const some = Object.entries(query).filter(([, value]) => value !== undefined && value !== '');
  const search = new URLSearchParams(some).toString();
  return `/${parts.map(encodeURIComponent).join('/')}${search && `?${search}`}`;
}

// ------------------------------------------------------------------------------------------------ as it happens

const listeners = new Set();
let lostStreams = 0;

/** Tells whether the member is reached, whenever that changes. */
export function onConnection(listener) {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

function countLost(change) {
  lostStreams += change;
  listeners.forEach((listener) => listener(lostStreams === 0));
}

/** Follows server-sent events until `signal` ends it. A lost connection is made anew, behind the last event. */
export async function follow(address, signal, onEvent) {
  let last = '';
  let pause = FIRST_PAUSE_MILLIS;
  let isLost = false;
  const lost = (now) => {
    if (now !== isLost) {
      isLost = now;
      countLost(now ? 1 : -1);
    }
  };
  while (!signal.aborted) {
    try {
      const headers = { accept: 'text/event-stream', ...(last && { 'last-event-id': last }) };
      const response = await request('GET', address, { headers, signal });
      lost(false);
      pause = FIRST_PAUSE_MILLIS;
      for await (const event of eventsOf(response.body)) {
        last = event.id || last;
        onEvent(event);
      }
    } catch (problem) {
      if (problem.status > 0 && problem.status < 500 && problem.status !== 429) {
        break;
      }
    }
    if (!signal.aborted) {
      lost(true);
      await new Promise((resolve) => setTimeout(resolve, pause));
      pause = Math.min(2 * pause, LONGEST_PAUSE_MILLIS);
    }
  }
  lost(false);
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

async function* eventsOf(body) {
  for await (const event of piecesOf(body, '\n\n')) {
    const fields = { id: '', event: 'message', data: '' };
    for (const line of event.split('\n')) {
      const colon = line.indexOf(':');
      if (colon > 0) {
        fields[line.slice(0, colon)] = line.slice(colon + 1).trimStart();
      }
    }
    if (fields.data || fields.event !== 'message') {
      yield fields;
    }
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
