// The frame around the pages: where one is, who one is, and whether the member is reached.
import { html, render, useEffect, useState } from 'htm/preact';
import { isSignedIn, onConnection, signIn, signOut, whenNobodyIsSignedIn } from './api.js';
import { language, languages, setLanguage, t } from './text.js';
import { loadIdentity } from './identity.js';
import { Failure, Field, useData } from './parts.js';

/** Each page is loaded when somebody goes there. */
const PAGES = {
  services: { title: () => t('Services'), load: () => import('./services.js') },
  config: { title: () => t('Configuration'), load: () => import('./config.js') },
  keys: { title: () => t('Keys'), load: () => import('./keys.js') },
  history: { title: () => t('History'), load: () => import('./history.js') },
  cluster: { title: () => t('Cluster'), load: () => import('./cluster.js') },
  users: { title: () => t('Users'), load: () => import('./users.js') },
};
const FIRST = 'services';

/** The address behind the #: a page, and what it is about, each part encoded. */
function place() {
  const [name, ...parts] = location.hash.replace(/^#\/?/, '').split('/').map(decodeURIComponent);
  return PAGES[name] ? { name, parts } : { name: FIRST, parts: [] };
}

/** `onSkip` is set if callers without credentials have a role. */
function SignIn({ onDone, onSkip }) {
  const [problem, setProblem] = useState();
  const submit = async (event) => {
    event.preventDefault();
    const { name, password } = Object.fromEntries(new FormData(event.target));
    try {
      await signIn(name, password);
      await onDone();
    } catch (failure) {
      setProblem(failure);
    }
  };
  return html`<main class="sign-in"><form onSubmit=${submit}>
    <img src="/ui/icon.svg" alt="" width="40" height="40" />
    <h1>Fairlead</h1>
    <${Field} label=${t('Name')} name="name" autocomplete="username" autofocus />
    <${Field} label=${t('Password')} name="password" type="password" autocomplete="current-password"
      hint=${t('You can enter an API token as the password, and leave the name empty.')} />
    <${Failure} problem=${problem} />
    <button class="primary">${t('Sign in')}</button>
    ${onSkip && html`<button type="button" onClick=${onSkip}>${t('Continue without signing in')}</button>`}
  </form></main>`;
}

function Frame() {
  const [here, setHere] = useState(place());
  const [page, setPage] = useState();
  const [isReached, setReached] = useState(true);
  const [needsName, setNeedsName] = useState(false);
  const [isGuest, setGuest] = useState(false);
  // Grants can change while the console is open, so each page loads the identity again.
  const { data: identity, problem, reload } = useData(loadIdentity, [here.name]);

  useEffect(() => {
    const move = () => setHere(place());
    addEventListener('hashchange', move);
    return onConnection(setReached);
  }, []);
  // A guest has declined to sign in, so a refused request shows its error on the page.
  whenNobodyIsSignedIn((hadToken) => {
    if (hadToken || !isGuest) {
      setNeedsName(true);
    }
    if (hadToken) {
      reload();
    }
  });
  useEffect(() => {
    let isWanted = true;
    PAGES[here.name].load().then((module) => isWanted && setPage({ name: here.name, view: module.default }));
    document.title = `${PAGES[here.name].title()} · Fairlead`;
    return () => { isWanted = false; };
  }, [here.name]);

  if (needsName || (identity?.anonymous && !isGuest)) {
    const enter = async (asGuest) => {
      await reload();
      setGuest(asGuest);
      setNeedsName(false);
    };
    return html`<${SignIn} onDone=${() => enter(false)} onSkip=${identity?.anonymous && !problem && (() => enter(true))} />`;
  }
  return html`
    <header>
      <a class="brand" href="#/services"><img src="/ui/icon.svg" alt="" width="24" height="24" />Fairlead</a>
      <nav aria-label=${t('Main navigation')}>${Object.entries(PAGES).map(([name, { title }]) =>
        html`<a href="#/${name}" aria-current=${here.name === name ? 'page' : undefined}>${title()}</a>`)}</nav>
      <select aria-label=${t('Language')} value=${language()} onChange=${(event) => setLanguage(event.target.value)}>
        ${Object.entries(languages).map(([id, name]) => html`<option value=${id}>${name}</option>`)}
      </select>
      ${isSignedIn() && html`<button class="quiet" onClick=${signOut}>${t('Sign out')}</button>`}
      ${identity?.anonymous && html`<button class="quiet" onClick=${() => setGuest(false)}>${t('Sign in')}</button>`}
    </header>
    ${!isReached && html`<p class="lost" role="status">${t('Connection lost. This page may be out of date. Reconnecting…')}</p>`}
    <main>${identity
      ? page?.name === here.name && html`<${page.view} parts=${here.parts} identity=${identity} />`
      : html`<${Failure} problem=${problem} />`}</main>`;
}

render(html`<${Frame} />`, document.getElementById('app'));
document.documentElement.lang = language();
