// Single sign-on. The provider returns the browser to the console, which passes its response to a member.
import { html, useState } from 'htm/preact';
import { base64, checkSession, json } from './api.js';
import { Failure, useData, useEvery } from './parts.js';
import { t } from './text.js';

const OIDC = '/auth/v1/oidc';
const RETRY_MILLIS = 2000;
/** Unlike a cookie, session storage cannot be set by a page on another port or subdomain. */
const ATTEMPT = 'fairlead.sso';
const consoleUrl = new URL('.', location.href).href;

const loadSettings = () => json('GET', OIDC, { credentials: 'omit' });
const post = (step, message) => json('POST', `${OIDC}/${step}`,
  { body: JSON.stringify({ consoleUrl, ...message }), headers: { 'content-type': 'application/json' }, credentials: 'same-origin' });

async function start(closesTab) {
  const secret = base64(crypto.getRandomValues(new Uint8Array(32)));
  const { url } = await post('start', { secret });
  sessionStorage.setItem(ATTEMPT, JSON.stringify({ secret, closesTab, page: location.hash }));
  location.assign(url);
}

async function finish(response) {
  const attempt = JSON.parse(sessionStorage.getItem(ATTEMPT));
  sessionStorage.removeItem(ATTEMPT);
  if (!attempt) {
    throw new Error(t('This sign-in was not started in this tab. Sign in again.'));
  }
  history.replaceState(null, '', consoleUrl + attempt.page);
  await post('finish', { secret: attempt.secret, response });
  await checkSession();
  if (attempt.closesTab) {
    window.close();
  }
}

let earlierProblem;

/** Continues the sign-in for which this page was loaded, if any. */
export async function resumeSingleSignOn() {
  const query = new URLSearchParams(location.search);
  if (query.has('state') || query.has('sso')) {
    history.replaceState(null, '', consoleUrl + location.hash);
    earlierProblem = await (query.has('state') ? finish(query.toString()) : start(query.get('sso') === 'tab')).catch((problem) => problem);
  }
}

/** With `keepsPage`, the sign-in uses another tab, because this one may have unsaved text. */
export function SingleSignOn({ keepsPage }) {
  const [problem, setProblem] = useState(keepsPage ? undefined : earlierProblem);
  const { data, reload } = useData(loadSettings, []);
  useEvery(RETRY_MILLIS, () => !data && reload());
  const signIn = () => {
    const target = new URL(data.redirectUrl || consoleUrl);
    if (keepsPage) {
      window.open(`${target}?sso=${target.hostname === location.hostname ? 'tab' : ''}${location.hash}`, '_blank').opener = null;
    } else if (target.origin === location.origin) {
      start(false).catch(setProblem);
    } else {
      location.assign(`${target}?sso${location.hash}`);
    }
  };
  return data?.enabled && html`<button type="button" class="primary" onClick=${signIn}>${t('Use single sign-on')}</button>
    <${Failure} problem=${problem} />`;
}
