// Addresses within the console: #/kind/argument?name=value.

const pages = new Map();

/**
 * Registers a kind of page.
 *
 * @param section the entry of the navigation to which it belongs
 * @param open takes the arguments in the address, and returns an object with an `element` and up to three methods.
 *     `refresh` is called every few seconds, and updates the element in place, so that the focus and any input stay.
 *     `onCluster` is called when the state in cluster.js is new, and `close` when the reader leaves
 */
export function addPage(kind, {section = kind, open}) {
  pages.set(kind, {section, open});
}

export function link(kind, ...parts) {
  return `#/${[kind, ...parts].map(encodeURIComponent).join('/')}`;
}

export function query() {
  return Object.fromEntries(new URLSearchParams(location.hash.split('?')[1]));
}

/** Keeps the state of a page in its address, for bookmarks and the back button. An empty value removes its name. */
export function setQuery(changes) {
  const text = new URLSearchParams(Object.entries({...query(), ...changes}).filter(([, value]) => value)).toString();
  history.replaceState(null, '', `${location.hash.split('?')[0] || '#'}${text && '?'}${text}`);
}

function path() {
  try {
    return location.hash.split('?')[0].split('/').slice(1).map(decodeURIComponent);
  } catch {
    return [];
  }
}

/** Opens the page in the address, or the overview if there is no such page. */
export function openPage() {
  const [kind, ...parts] = path();
  const {section, open} = pages.get(pages.get(kind)?.open.length <= parts.length ? kind : 'overview');
  return {section, page: open(...parts)};
}
