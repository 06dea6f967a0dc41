// The address after the #: a page, what it shows, and the chosen namespace, as in #/services/prod/GROUP/orders?namespace=prod.
import { useEffect } from 'htm/preact';

const LAST_NAMESPACE = 'fairlead.namespace';

/** The pages whose first part is the namespace of what they show. */
const NAMESPACED = ['services', 'config'];

function decoded(part) {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

/** The current address. Its `namespace` is empty for all namespaces. */
export function here() {
  const [route, search = ''] = location.hash.replace(/^#\/?/, '').split('?');
  const [page, ...parts] = route.split('/').map(decoded);
  const query = Object.fromEntries(new URLSearchParams(search));
  const namespace = query.namespace ?? ((NAMESPACED.includes(page) && parts[0]) || (localStorage.getItem(LAST_NAMESPACE) ?? ''));
  return { page, parts, query, namespace };
}

/** A link that keeps the chosen namespace, unless it leads to something in another one. */
export function link(parts, query = {}) {
  const chosen = here().namespace;
  const namespace = chosen && NAMESPACED.includes(parts[0]) && parts[1] ? parts[1] : chosen;
  return `#/${parts.map(encodeURIComponent).join('/')}?${new URLSearchParams({ namespace, ...query })}`;
}

/** Goes to the same page in another namespace: to the service or document of the same name, if one is open. */
export function chooseNamespace(namespace) {
  const { page, parts } = here();
  const inside = page === 'requests' ? [] : !NAMESPACED.includes(page) ? parts : namespace && parts.length === 3 ? [namespace, ...parts.slice(1)] : [];
  location.hash = link([page, ...inside], { namespace });
}

/** Puts a filter into the address, so that it survives a reload and can be sent to a colleague. */
export function setQuery(changes) {
  const { page, parts, query } = here();
  const kept = Object.entries({ ...query, ...changes }).filter(([name, value]) => value || name === 'namespace');
  location.replace(link([page, ...parts], Object.fromEntries(kept)));
}

let hasUnsavedText = false;

/** Makes the console and the browser ask before the page is left. */
export function useUnsavedWarning(isUnsaved) {
  hasUnsavedText = Boolean(isUnsaved);
  useEffect(() => () => { hasUnsavedText = false; }, []);
}

/**
 * Reports each new address. If that would lose unsaved text, the address is put back, and `onUnsaved` gets the action that
 * leaves anyway.
 */
export function onNavigation(firstPage, onMove, onUnsaved) {
  let accepted;
  const accept = () => {
    const { page, parts, query, namespace } = here();
    accepted = link([page || firstPage, ...parts], { ...query, namespace });
    history.replaceState(null, '', accepted);
    localStorage.setItem(LAST_NAMESPACE, namespace);
    onMove(here());
  };
  accept();
  addEventListener('beforeunload', (event) => hasUnsavedText && event.preventDefault());
  addEventListener('hashchange', () => {
    const wanted = location.hash;
    if (!hasUnsavedText) {
      accept();
      return;
    }
    history.replaceState(null, '', accepted);
    onUnsaved(() => {
      hasUnsavedText = false;
      location.hash = wanted;
    });
  });
}
