// The frame around the pages: navigation, the namespace, the user, and the banner.
import { html, render, useEffect, useState } from 'htm/preact';
import { checkSession, earlierEndReason, isSignedIn, json, onSessionChange, path } from './api.js';
import { grantedNamespaces, loadIdentity } from './identity.js';
import { Badge, Choice, Dialog, Failure, NamespaceLabels, sortedBy, useData, useEvery } from './parts.js';
import { chooseNamespace, here, link, onNavigation } from './route.js';
import { SignIn, SignOut } from './sign-in.js';
import { resumeSingleSignOn } from './sso.js';
import { Banner, useClusterState } from './status.js';
import { language, languages, number, setLanguage, t } from './text.js';

const NAMESPACES_PERIOD_MILLIS = 15_000;
const REVIEWS_PERIOD_MILLIS = 15_000;
const SESSION_PERIOD_MILLIS = 5_000;

/** Each page is loaded when it is opened. One with `below` is reached from that page, and not from the navigation. */
const PAGES = {
  overview: { title: () => t('Overview'), load: () => import('./overview.js') },
  services: { title: () => t('Services'), load: () => import('./services.js') },
  config: { title: () => t('Configuration'), load: () => import('./config.js') },
  compare: { title: () => t('Compare namespaces'), load: () => import('./compare.js'), below: 'config' },
  requests: { title: () => t('Change requests'), load: () => import('./requests.js') },
  history: { title: () => t('History'), load: () => import('./history.js') },
  quotas: { title: () => t('Quotas'), load: () => import('./quotas.js') },
  webhooks: { title: () => t('Webhooks'), load: () => import('./webhooks.js') },
  keys: { title: () => t('Keys'), load: () => import('./keys.js'), isGlobal: true },
  cluster: { title: () => t('Cluster'), load: () => import('./cluster.js'), isGlobal: true },
  users: { title: () => t('Access'), load: () => import('./users.js'), isGlobal: true },
};
const FIRST = 'overview';

/**
 * The namespaces with services, documents or a grant, each with its label. Nacos names many by a UUID, so the display name
 * comes first. One list may be refused or unavailable while the other is not.
 */
async function loadNamespaces(identity) {
  const [registry, config] = await Promise.allSettled([json('GET', '/registry/v1/namespaces'), json('GET', '/config/v1/namespaces?stale&details')]);
  return new Map([...[...grantedNamespaces(identity), ...identity.root ? ['public'] : []].map((namespace) => ({ namespace })),
    ...registry.value?.namespaces ?? [], ...config.value?.namespaces ?? []]
    .map(({ namespace, displayName }) => [namespace, displayName && displayName !== namespace ? `${displayName} (${namespace})` : namespace]));
}

/** The open change requests that wait for the user, and those that are outdated. `data` is absent while they are unknown. */
function useReviews({ page, parts, namespace }, identity, cluster, isActive) {
  // Without a leader, the request would only occupy one of the browser's few connections.
  const isWanted = Boolean((!cluster.data || cluster.data.leader) && (page === 'requests' || (identity.user && !identity.anonymous)));
  const { data, problem, reload } = useData(() => (isWanted ? json('GET', path(['config', 'v1', 'pending-reviews'], { namespace })) : undefined),
    [isWanted, page, parts[0], namespace]);
  useEvery(REVIEWS_PERIOD_MILLIS, () => isActive && reload());
  return { data: problem ? undefined : data, reload };
}

function Pages({ place, identity, isActive, onSignIn }) {
  const name = PAGES[place.page] ? place.page : FIRST;
  const [page, setPage] = useState();
  const cluster = useClusterState(isActive);
  const reviews = useReviews(place, identity, cluster, isActive);
  const waitingIn = (id) => (id === 'requests' && reviews.data?.waiting.length) || undefined;
  const { data: known = new Map(), reload } = useData(() => loadNamespaces(identity), [name, place.namespace]);
  useEvery(NAMESPACES_PERIOD_MILLIS, () => isActive && reload());
  useEffect(() => {
    let isWanted = true;
    PAGES[name].load().then((module) => isWanted && setPage({ name, view: module.default }));
    document.title = [PAGES[name].title(), !PAGES[name].isGlobal && place.namespace, 'Fairlead'].filter(Boolean).join(' · ');
    return () => { isWanted = false; };
  }, [name, place.namespace]);
  const namespaces = sortedBy([...new Set([...known.keys(), place.namespace].filter(Boolean))], String);
  return html`<div class="frame" hidden=${!isActive}>
    <header>
      <a class="brand" href=${link([FIRST])}><img src="./icon.svg" alt="" width="24" height="24" />Fairlead</a>
      <${Choice} inline label=${t('Namespace')} value=${place.namespace} onChange=${chooseNamespace}
        options=${[['', t('All namespaces')], ...namespaces.map((one) => [one, known.get(one) ?? one])]} />
      <span class="space"></span>
      ${identity.user && !identity.anonymous && html`<span class="user">${t('Signed in as {0}', identity.user)}</span>`}
      ${isSignedIn() && html`<${SignOut} />`}
      ${identity.anonymous && html`<button class="quiet" onClick=${onSignIn}>${t('Sign in')}</button>`}
      <select aria-label=${t('Language')} value=${language()} onChange=${(event) => setLanguage(event.target.value)}>
        ${Object.entries(languages).map(([id, text]) => html`<option value=${id}>${text}</option>`)}
      </select>
    </header>
    <nav aria-label=${t('Main navigation')}>${Object.entries(PAGES).filter(([, { below }]) => !below).map(([id, { title }]) =>
      html`<a href=${link([id])} aria-current=${id === (PAGES[name].below ?? name) ? 'page' : undefined}
        title=${waitingIn(id) && t('Waiting for your review: {0}', number(waitingIn(id)))}>${title()}
        ${waitingIn(id) && html`<span aria-hidden="true">${' '}<${Badge} kind="some">${number(waitingIn(id))}<//></span>`}</a>`)}</nav>
    <div class="content">
      <${Banner} cluster=${cluster} identity=${identity} />
      <main><${NamespaceLabels.Provider} value=${known}>
        ${page?.name === name && html`<${page.view} key=${`${name}/${place.namespace}`} ...${place} identity=${identity}
          namespaces=${namespaces} cluster=${cluster} reviews=${reviews} />`}
      <//></main>
    </div>
  </div>`;
}

function Frame() {
  const [place, setPlace] = useState(here());
  const [leaving, setLeaving] = useState();
  const [needsName, setNeedsName] = useState(false);
  const [endReason, setEndReason] = useState();
  const [isGuest, setGuest] = useState(false);
  // Grants can change while the console is open, so each page loads the identity again.
  const { data: identity, problem, reload } = useData(loadIdentity, [place.page]);
  useEffect(() => onNavigation(FIRST, setPlace, (leave) => setLeaving({ leave })), []);

  const asksForName = needsName || (identity?.anonymous && !isGuest);
  const enter = async (asGuest) => {
    await reload();
    setGuest(asGuest);
    setNeedsName(false);
    setEndReason('none');
  };
  onSessionChange({
    onSignedIn: () => (identity || problem) && enter(false),
    onSignedOut(reason) {
      if (reason === 'authentication_disabled') {
        reload();
        return;
      }
      // Credentials that are refused on the sign-in form were never a session.
      if (reason && !asksForName) {
        setEndReason(reason);
      }
      // A guest has declined to sign in, so a refused request shows its error on the page.
      if (reason || !isGuest) {
        setNeedsName(true);
      }
    },
  });
  // Tabs at other members share the cookie, but cannot notify this one.
  useEvery(SESSION_PERIOD_MILLIS, () => (asksForName || identity?.user) && checkSession());
  // The pages stay while the user signs in again, so an expired token loses no unsaved text.
  return html`
    ${asksForName && html`<${SignIn} keepsPage=${identity && !identity.anonymous} reason=${endReason ?? earlierEndReason()} onDone=${() => enter(false)}
      onSkip=${identity?.anonymous && !problem && (() => enter(true))} />`}
    ${identity
      ? html`<${Pages} key=${identity.user} place=${place} identity=${identity} isActive=${!asksForName} onSignIn=${() => setGuest(false)} />`
      : !asksForName && html`<main><${Failure} problem=${problem} /></main>`}
    ${leaving && html`<${Dialog} title=${t('Discard unsaved changes?')} action=${t('Discard changes')} isDangerous onDone=${leaving.leave}
      onClose=${() => setLeaving()}><p>${t('Your changes are lost if you leave this page.')}</p><//>`}`;
}

await resumeSingleSignOn();
render(html`<${Frame} />`, document.getElementById('app'));
document.documentElement.lang = language();
