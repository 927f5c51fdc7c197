// A table that shows one page of a list of any length.

import {Refusal} from './api.js';
import {button, h, reconcile, setClass, setText} from './dom.js';
import {query, setQuery} from './router.js';
import {count, name} from './text.js';

const ROWS = 50;
const TYPING_MILLIS = 200;

/** Selects a page of a list that the browser has, as the server does for its lists. */
export function inMemory(all, {search, sort, descending, offset, limit}) {
  const wanted = search.toLowerCase();
  const found = all.filter(item => wanted === '' || Object.values(item).flat().some(value => value?.toLowerCase?.().includes(wanted)));
  found.sort(({[sort]: one = ''}, {[sort]: other = ''}) => (one < other ? -1 : one > other ? 1 : 0) * (descending ? -1 : 1));
  return {items: found.slice(offset, offset + limit), total: found.length};
}

export class Table {
  /**
   * @param columns each with a `title` and the `text` of an item, and perhaps the field to `sort` by, a `link`, a `mark` (a class), `press` for a
   *     button, and `kind` (`number`, and `minor` if a small screen can do without it)
   * @param key of an item
   * @param empty what to say if there are no items
   * @param load takes `search`, `sort`, `descending`, `offset` and `limit`, and returns the `items`, their `total` on all pages, and perhaps a `remark`
   * @param search the label of the search field, if there is to be one
   * @param tools elements beside that field
   * @param inUrl whether the address keeps the selection
   * @param top shows only so many rows, and no further pages
   */
  constructor({columns, key, empty, load, sort = columns[0].sort ?? '', descending = false, search, tools = [], inUrl = false, top}) {
    Object.assign(this, {columns, key, empty, load, inUrl, top, requests: 0, order: []});
    const kept = inUrl ? query() : {};
    this.selection = {search: kept.search ?? '', sort, descending, offset: Math.max(0, kept.offset | 0), limit: top ?? ROWS};
    if (kept.sort && columns.some(column => column.sort === kept.sort)) {
      Object.assign(this.selection, {sort: kept.sort, descending: kept.descending === 'true'});
    }
    this.heads = columns.map(column => h('th', {scope: 'col', class: column.kind},
        column.sort ? button(column.title, () => this.sortBy(column)) : column.title));
    this.body = h('tbody');
    this.table = h('table', {hidden: true}, h('thead', {}, h('tr', {}, ...this.heads)), this.body);
    this.note = h('p', {class: 'empty'}, 'Loading\u2026');
    this.range = h('span');
    this.previous = button('Previous', () => this.select({offset: Math.max(0, this.selection.offset - ROWS)}), {'aria-keyshortcuts': '['});
    this.next = button('Next', () => this.select({offset: this.selection.offset + ROWS}), {'aria-keyshortcuts': ']'});
    this.pager = h('span', {class: 'pager', hidden: true}, this.range, this.previous, this.next);
    this.element = h('div', {class: 'list'}, h('div', {class: 'toolbar'}, search && this.searchField(search), ...tools, this.pager),
        h('div', {class: 'rows'}, this.table), this.note);
  }

  searchField(label) {
    let typing;
    return h('input', {type: 'search', placeholder: label, 'aria-label': label, value: this.selection.search, maxlength: 200, input: ({target}) => {
      clearTimeout(typing);
      typing = setTimeout(() => target.isConnected && this.select({search: target.value.trim(), offset: 0}), TYPING_MILLIS);
    }});
  }

  sortBy({sort, kind = '', isDescendingOnly}) {
    this.select({sort, offset: 0, descending: this.selection.sort === sort && !isDescendingOnly ? !this.selection.descending : kind.includes('number')});
  }

  async select(changes) {
    Object.assign(this.selection, changes);
    if (this.inUrl) {
      setQuery(changes);
    }
    this.order = [];
    try {
      await this.refresh();
    } catch (refusal) {
      if (!(refusal instanceof Refusal)) {
        throw refusal;
      }
      setText(this.note, name(refusal.message));
    }
  }

  async refresh() {
    const request = ++this.requests;
    const {items, total, remark = ''} = await this.load({...this.selection});
    if (request !== this.requests) {
      return; // the selection has changed meanwhile
    }
    if (this.selection.offset > 0 && this.selection.offset >= total) { // the list has shrunk
      this.selection.offset = Math.max(0, Math.ceil(total / ROWS) - 1) * ROWS;
      await this.refresh();
    } else {
      this.show(items, total, remark);
    }
  }

  show(items, total, remark) {
    const {search, sort, descending, offset} = this.selection;
    const shown = this.body.matches(':hover, :focus-within') ? this.inPreviousOrder(items) : items;
    this.order = shown.map(this.key);
    this.heads.forEach((head, i) => head.setAttribute('aria-sort', this.columns[i].sort !== sort ? 'none' : descending ? 'descending' : 'ascending'));
    reconcile(this.body, shown, this.key, () => this.newRow(), (row, item) => this.update(row, item));
    this.table.hidden = items.length === 0;
    setText(this.note, items.length > 0 ? remark : `${search ? 'Nothing matches the search.' : this.empty} ${remark}`);
    this.pager.hidden = this.top !== undefined || total <= ROWS;
    setText(this.range, `${count(offset + 1)}\u2013${count(offset + items.length)} of ${count(total)}`);
    this.previous.disabled = offset === 0;
    this.next.disabled = offset + ROWS >= total;
  }

  /** Rows must not move away from under the pointer or the focus. */
  inPreviousOrder(items) {
    const places = new Map(this.order.map((key, place) => [key, place]));
    const place = item => places.get(this.key(item)) ?? places.size;
    return [...items].sort((one, other) => place(one) - place(other));
  }

  newRow() {
    const row = h('tr', {}, ...this.columns.map((column, i) => h(i === 0 ? 'th' : 'td', {class: column.kind, scope: i === 0 && 'row'},
        column.press ? button('', () => column.press(row.item)) : h(column.link ? 'a' : 'span'))));
    return row;
  }

  update(row, item) {
    row.item = item;
    this.columns.forEach((column, i) => {
      const cell = row.children[i].firstElementChild;
      setText(cell, column.text(item));
      setClass(cell, column.mark?.(item) ?? '');
      const link = column.link?.(item);
      if (link && cell.getAttribute('href') !== link) {
        cell.setAttribute('href', link);
      }
    });
  }
}

/** A column for a numeric field. */
export function figure(title, field, {format = count, isMinor = false} = {}) {
  return {title, sort: field, kind: isMinor ? 'number minor' : 'number', text: item => item[field] === undefined ? '' : format(item[field])};
}
