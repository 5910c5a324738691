import { computed, signal } from '@preact/signals';
import { BASE, hrefOf, routeOf, withQuery } from './route.ts';
import { mayDiscard } from './typedWork.ts';

const address = signal({ path: location.pathname, search: location.search });

export const route = computed(() => routeOf(address.value.path));
const query = computed(() => new URLSearchParams(address.value.search));

const read = (): void => {
  address.value = { path: location.pathname, search: location.search };
};

/** Returns a query parameter of the current URL, or `otherwise` if it is absent. */
export const inQuery = (name: string, otherwise = ''): string => query.value.get(name) ?? otherwise;

/**
 * Updates the query by replacing the history entry, so that typing and sorting do not add entries.
 */
export function setQuery(changes: { readonly [name: string]: string | undefined }): void {
  history.replaceState(null, '', `${location.pathname}${withQuery(location.search, changes)}`);
  read();
}

/**
 * Opens a link. A link to the same page, such as a tab, neither adds a history entry nor scrolls
 * the page. A step within a page, such as into a directory, does add an entry.
 */
export function openHref(href: string, isStep = false): void {
  if (!mayDiscard()) return;
  const isSamePage = new URL(href, location.href).pathname === location.pathname;
  if (isSamePage && !isStep) history.replaceState(null, '', href);
  else history.pushState(null, '', href);
  read();
  if (!isSamePage) document.querySelector('main')?.scrollTo(0, 0);
}

export const openPage = (path: string): void => openHref(hrefOf(path));

/**
 * Makes links within the console open without a page reload. The browser handles all other links.
 */
export function followLinks(): void {
  addEventListener('popstate', () => {
    // The browser has already moved, so staying means to go forward again.
    if (mayDiscard()) read();
    else history.pushState(null, '', `${address.value.path}${address.value.search}`);
  });
  document.addEventListener('click', (event) => {
    const link = event.target instanceof Element ? event.target.closest('a') : null;
    if (link === null || event.defaultPrevented || event.button !== 0) return;
    if (event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
    if (link.target !== '' || link.hasAttribute('download')) return;
    if (link.origin !== location.origin || !link.pathname.startsWith(BASE)) return;
    event.preventDefault();
    openHref(link.href, link.hasAttribute('data-step'));
  });
}
