// Elements, and lists that change without losing the place of the reader.

/** Makes an element. Texts become text, whatever they contain. */
export function h(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === 'function') {
      element.addEventListener(name, value);
    } else if (value !== undefined && value !== false) {
      element.setAttribute(name, value === true ? '' : value);
    }
  }
  element.append(...children.filter(child => child !== undefined && child !== null && child !== false));
  return element;
}

/** Changes a text only if it is another one, so that a selection in it survives. */
export function setText(element, text) {
  if (element.textContent !== text) {
    element.textContent = text;
  }
}

export function setClass(element, name) {
  if (element.className !== name) {
    element.className = name;
  }
}

/**
 * Makes the children of an element those of a list. Elements of items that stay are kept, with their focus.
 *
 * @param key of an item
 * @param make makes the element of a new item
 * @param update puts the present facts into it
 */
export function reconcile(parent, items, key, make, update) {
  const before = parent.items ?? new Map();
  const now = new Map();
  const focused = document.activeElement;
  let place = parent.firstElementChild;
  for (const item of items) {
    const id = key(item);
    const element = before.get(id) ?? make(item);
    now.set(id, element);
    update(element, item);
    if (element === place) {
      place = place.nextElementSibling;
    } else {
      parent.insertBefore(element, place);
    }
  }
  for (const [id, element] of before) {
    if (!now.has(id)) {
      element.remove();
    }
  }
  parent.items = now;
  if (focused !== document.activeElement && parent.contains(focused)) {
    focused.focus({preventScroll: true}); // it was moved
  }
}

export function svg(tag, attributes = {}, ...children) {
  const element = document.createElementNS('http://www.w3.org/2000/svg', tag);
  Object.entries(attributes).forEach(([name, value]) => element.setAttribute(name, value));
  element.append(...children);
  return element;
}

export function button(text, click, attributes = {}) {
  return h('button', {type: 'button', click, ...attributes}, text);
}

/**
 * The first line of a page.
 *
 * @param parent the title and the link of the page above it
 */
export function heading(title, {parent, actions = []} = {}) {
  return h('div', {class: 'heading'},
      h('h1', {class: 'name'}, parent && h('a', {href: parent[1]}, parent[0]), h('bdi', {}, title)), h('span', {class: 'buttons'}, ...actions));
}

export function panel(title, ...children) {
  return h('section', {class: 'panel'}, title !== '' && h('h2', {}, title), ...children);
}

/** One line that opens to show more. */
export function fold(summary, ...body) {
  return h('details', {class: 'fold'}, h('summary', {}, ...summary), h('div', {}, ...body));
}

/** A row of figures. Its method `show` takes a text for each title, or a text and a remark. */
export function stats(titles) {
  const row = h('dl', {class: 'stats'}, ...titles.map(title => h('div', {}, h('dt', {}, title), h('dd', {}, h('b', {}, '\u2013'), ' ', h('small')))));
  row.show = values => values.forEach((value, i) => {
    const [text, remark = ''] = [value].flat();
    setText(row.children[i].querySelector('b'), text || '\u2013');
    setText(row.children[i].querySelector('small'), remark);
  });
  return row;
}
