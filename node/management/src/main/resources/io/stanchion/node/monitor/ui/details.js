// The parts that the pages of streams, channels, buckets and consumers share.

import {Refusal} from './api.js';
import {askLogin, operator} from './dialogs.js';
import {button, fold, h, heading, setText, stats} from './dom.js';
import {query, setQuery} from './router.js';
import {name} from './text.js';

const NOT_FOUND = 404;

/** Runs a task, and shows its refusal in an element. */
export async function showingRefusal(element, task) {
  try {
    await task();
  } catch (refusal) {
    if (!(refusal instanceof Refusal)) {
      throw refusal;
    }
    element.replaceChildren(h('span', {class: 'problem', role: 'alert'}, name(refusal.message)));
  }
}

/** A row that makes its content when it is opened. Its method `reload` makes the content again. */
export function lazyFold(summary, content) {
  const row = fold(summary);
  row.reload = () => showingRefusal(row.lastChild, async () => row.lastChild.replaceChildren(...row.open ? await content() : []));
  row.addEventListener('toggle', row.reload);
  return row;
}

/** A part of a page that only operators may see. It is made after the login, and dropped with all its data after the logout. */
export function restricted(what, make) {
  const reason = h('p');
  const logIn = button('Log in', () => askLogin(), {class: 'primary', hidden: true});
  const locked = h('div', {class: 'empty locked'}, reason, logIn);
  const element = h('div', {}, locked);
  let part;
  return {element, refresh: async item => {
    if (operator.may !== Boolean(part)) {
      part = operator.may ? make(item) : undefined;
      element.replaceChildren(part?.element ?? locked);
    }
    setText(reason, operator.canLogIn ? `Log in to see ${what}.` : name(operator.reason));
    logIn.hidden = !operator.canLogIn;
    await part?.refresh(item);
  }};
}

/** A page about one item, with figures and tabs. */
export class DetailPage {
  /**
   * @param load returns the item
   * @param id of an item. The tab starts anew if another item has taken the name
   * @param actions by title; each takes the item
   * @param figures by title; each takes the item
   * @param tabs by title; each takes the item, and returns an `element` with a method `refresh` that takes the item too
   */
  constructor({title, parent, load, id, actions, figures, tabs}) {
    Object.assign(this, {load, id, figures, tabs});
    this.tab = Object.hasOwn(tabs, query().tab) ? query().tab : Object.keys(tabs)[0];
    this.actions = Object.entries(actions).map(([text, act]) => button(`${text}\u2026`, () => act(this.item), {hidden: true}));
    this.stats = stats(Object.keys(figures));
    this.stuck = h('span', {class: 'badge stuck'});
    this.buttons = Object.keys(tabs).map(tab => button(tab, () => this.choose(tab), {value: tab}));
    this.buttons.find(each => each.value === 'Consumers')?.append(' ', this.stuck);
    this.content = h('section', {class: 'panel'});
    this.body = h('div', {hidden: true}, this.stats, h('nav', {class: 'tabs', 'aria-label': 'Parts of this page'}, ...this.buttons), this.content);
    this.element = h('div', {class: 'detail'}, heading(name(title), {parent, actions: this.actions}), this.body);
  }

  choose(tab) {
    this.tab = tab;
    setQuery({tab});
    this.openTab();
    dispatchEvent(new Event('changed'));
  }

  openTab() {
    this.part = this.tabs[this.tab](this.item);
    this.content.replaceChildren(this.part.element);
    this.buttons.forEach(each => each.value === this.tab ? each.setAttribute('aria-current', 'page') : each.removeAttribute('aria-current'));
  }

  async refresh() {
    const former = this.item;
    try {
      this.item = await this.load();
    } catch (refusal) {
      if (refusal.status === NOT_FOUND || !operator.may) { // a logout hides the messages even if the node does not answer
        this.item = undefined;
        this.content.replaceChildren();
      }
      throw refusal;
    } finally {
      [this.body, ...this.actions].forEach(element => element.hidden = !this.item);
    }
    if (!former || this.id(former) !== this.id(this.item)) {
      this.openTab();
    }
    this.stats.show(Object.values(this.figures).map(figure => figure(this.item)));
    setText(this.stuck, this.item.stuck_consumers ? `${this.item.stuck_consumers} stuck` : '');
    await this.part.refresh(this.item);
  }
}
