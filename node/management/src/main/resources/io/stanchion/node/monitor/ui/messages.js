// The messages of a stream or a channel: pages, filters, and new messages as they arrive.

import {look} from './api.js';
import {perSecond} from './cluster.js';
import {lazyFold, showingRefusal} from './details.js';
import {changesMade} from './dialogs.js';
import {button, h, reconcile, setText} from './dom.js';
import {completed, messageView, preview, PREVIEW_BYTES} from './payload.js';
import {query, setQuery} from './router.js';
import {count, counted, duration, name, rate, size, time} from './text.js';

const PAGE = 50;
const ROWS_MAX = 500;
const LIVE_MILLIS = 500;

/** A search goes on only if the reader asks for it, because it reads from the disk of the leader. */
const SEARCH_MILLIS_MAX = 5_000;

/** Of a stream or a channel. */
export const FIGURES = {
  'Messages': store => [count(store.messages), store.max_msgs ? `of ${count(store.max_msgs)}` : ''],
  'Size': store => [size(store.bytes), store.max_bytes ? `of ${size(store.max_bytes)}` : ''],
  'Last sequence': store => [count(store.last_sequence), store.first_sequence > 1 && store.messages ? `first ${count(store.first_sequence)}` : ''],
  'Last message': store => store.last_message_millis === undefined ? ''
    : [`${duration(store.last_message_millis)} ago`, perSecond(store) ? `${rate(perSecond(store))}/s` : '']
};

/** @param actions returns the buttons for a message */
export function messageRow(source, message, actions, label = name(message.subject ?? '')) {
  return lazyFold([h('b', {class: 'sequence'}, count(message.sequence)), h('span', {class: 'when'}, time(message.time_millis)),
    h('span', {class: 'subject mono'}, label), h('span', {class: 'preview mono'}, preview(message)), h('span', {class: 'size'}, size(message.size))],
  async () => {
    const whole = await completed(source, message);
    return [messageView(source, whole, actions(whole))];
  });
}

/** @param titles by the class of their column */
export function columnTitles(titles) {
  return h('div', {class: 'titles', 'aria-hidden': 'true'}, ...Object.entries(titles).map(([kind, title]) => h('span', {class: kind}, title)));
}

export class MessageBrowser {
  /**
   * @param source names the `stream` or the `channel`
   * @param publishAgain takes a message
   */
  constructor(source, publishAgain) {
    Object.assign(this, {source, publishAgain, isLive: false});
    this.live = button('Follow live', () => this.follow(!this.isLive), {class: 'live', 'aria-pressed': 'false'});
    this.news = button('', () => this.start(), {hidden: true});
    this.more = button('', () => this.loadMore(this.search), {hidden: true, 'aria-keyshortcuts': ']'});
    this.status = h('span', {role: 'status'});
    this.rows = h('div');
    this.form = this.newForm(query());
    this.element = h('div', {class: `records ${source.stream ? '' : 'plain'}`}, this.form,
        columnTitles({sequence: 'Sequence', when: 'Time', subject: 'Subject', preview: 'Data', size: 'Size'}),
        this.rows, h('p', {class: 'foot'}, this.status, this.more));
  }

  newForm(kept) {
    const input = (key, attributes) => h('input', {name: key, value: kept[key], autocapitalize: 'none', spellcheck: 'false', ...attributes});
    const range = h('div', {class: 'toolbar range', hidden: !(kept.since || kept.before || kept.start || kept.order)},
        h('label', {}, 'Since', input('since', {type: 'datetime-local', step: 1})),
        h('label', {}, 'Before', input('before', {type: 'datetime-local', step: 1})),
        h('label', {}, 'Start at sequence', input('start', {type: 'number', min: 1})),
        h('label', {}, 'Order', h('select', {name: 'order', change: () => this.start()},
            h('option', {value: ''}, 'Newest first'), h('option', {value: 'oldest', selected: kept.order === 'oldest'}, 'Oldest first'))));
    const onInput = ({target}) => target.value === '' && this.start();
    return h('form', {submit: event => {
      event.preventDefault();
      this.start();
    }}, h('div', {class: 'toolbar'},
        input('text', {type: 'search', placeholder: 'Text in data or headers', 'aria-label': 'Text', maxlength: 256, input: onInput}),
        this.source.stream && input('subject', {type: 'search', placeholder: 'Subject, with * or >', 'aria-label': 'Subject', input: onInput}),
        h('button', {}, 'Search'),
        button('Time and order', ({target}) => target.setAttribute('aria-expanded', !range.toggleAttribute('hidden')), {'aria-expanded': `${!range.hidden}`}),
        h('span', {class: 'pager'}, this.news, this.live)), range);
  }

  async refresh(store) {
    const {search} = this;
    if (!search || (search.changesMade !== changesMade && search.isAtEnd && !search.parameters.text)) { // shows what the user has just published
      this.start();
      return;
    }
    const first = store.messages > 0 ? store.first_sequence : store.last_sequence + 1;
    if (!this.isLive && search.messages.some(message => message.sequence < first)) { // a message that is being read stays
      search.messages = search.messages.filter(({sequence}) => sequence >= first || this.rows.items.get(sequence)?.open);
      this.show();
    }
    const news = store.last_sequence - search.last;
    this.news.hidden = this.isLive || !search.isAtEnd || !(news > 0);
    setText(this.news, `${count(news)} new`);
  }

  /** Begins a search with the values in the form. An earlier search ends with its current request. */
  async start() {
    if (!this.element.isConnected) {
      return;
    }
    const values = Object.fromEntries(new FormData(this.form));
    const millis = text => text ? Math.max(1, new Date(text).getTime()) : 0;
    setQuery(values);
    const search = this.search = {messages: [], changesMade, next: Number(values.start), isAtEnd: !(values.start || values.before || values.order),
      parameters: {...this.source, text: values.text, subject: values.subject?.trim() ?? '', oldest_first: values.order !== '',
        since_time_millis: millis(values.since), before_time_millis: millis(values.before), bytes: PREVIEW_BYTES}};
    this.setLive(this.isLive && search.isAtEnd);
    this.news.hidden = this.more.hidden = true;
    await this.loadMore(search);
    while (this.isLive && this.isCurrent(search) && search.last !== undefined) {
      if (!document.hidden) {
        await showingRefusal(this.status, () => this.loadNew(search));
      }
      await new Promise(resolve => setTimeout(resolve, LIVE_MILLIS));
    }
  }

  isCurrent(search) {
    return search === this.search && this.element.isConnected;
  }

  setLive(isLive) {
    this.isLive = isLive;
    this.live.setAttribute('aria-pressed', isLive);
    this.status.setAttribute('aria-live', isLive ? 'off' : 'polite');
  }

  follow(isLive) {
    this.setLive(isLive);
    if (isLive) {
      ['start', 'before', 'order'].forEach(key => this.form.elements[key].value = '');
      this.start();
    } else {
      this.show();
    }
  }

  async loadMore(search) {
    if (search.isLoading || (search.last !== undefined && search.next === 0)) {
      return;
    }
    const end = performance.now() + SEARCH_MILLIS_MAX;
    let wanted = PAGE;
    search.isLoading = true;
    this.showRows();
    setText(this.status, 'Searching\u2026');
    await showingRefusal(this.status, async () => {
      while (search.isLoading && this.isCurrent(search)) {
        const answer = await look('search', {...search.parameters, count: wanted, [search.parameters.oldest_first ? 'from' : 'to']: search.next});
        wanted -= answer.messages.length;
        search.last ??= answer.last_sequence;
        search.next = answer.next_sequence;
        search.messages = [...search.messages, ...answer.messages].slice(-ROWS_MAX);
        search.isLoading = wanted > 0 && search.next > 0 && performance.now() < end;
        this.show();
      }
    });
    search.isLoading = false;
  }

  /** If more than a page has arrived, the newest page replaces the list. So the list never has a gap. */
  async loadNew(search) {
    const {messages, next_sequence: next, last_sequence: last} = await look('search', {...search.parameters, count: PAGE, from: search.last + 1});
    if (this.isLive && this.isCurrent(search)) {
      const all = next > 0 ? messages : [...messages, ...search.messages];
      Object.assign(search, {last: Math.max(last, search.last), messages: all.slice(0, ROWS_MAX), next: next || all[ROWS_MAX]?.sequence || search.next});
      this.show();
    }
  }

  showRows() {
    reconcile(this.rows, this.search.messages, message => message.sequence, message => {
      const row = messageRow(this.source, message, whole => [button('Publish again\u2026', () => this.publishAgain(whole))]);
      row.addEventListener('toggle', () => row.open && this.follow(false)); // or the message would move away
      return row;
    }, () => {});
  }

  show() {
    const {messages, next, isLoading, parameters} = this.search;
    const found = counted(messages.length, 'message');
    this.showRows();
    this.more.hidden = next === 0 || this.isLive;
    setText(this.more, parameters.oldest_first ? 'Newer messages' : 'Older messages');
    setText(this.status, isLoading ? `Searching at sequence ${count(next)}\u2026`
      : this.isLive ? `${found}. Waiting for new ones\u2026`
      : next > 0 ? `${found} so far. The search continues at sequence ${count(next)}.`
      : messages.length > 0 ? `${found}. There are no more.` : 'No messages were found.');
  }
}
