// The keys of a bucket and the objects of an object store. Both are messages of a stream, in the formats of the NATS clients.

import {change, look, Refusal} from './api.js';
import {compose, nameInput, streamOf} from './compose.js';
import {lazyFold, showingRefusal} from './details.js';
import {confirm, named, notify, reporting} from './dialogs.js';
import {button, h, reconcile, setText} from './dom.js';
import {columnTitles, messageRow} from './messages.js';
import {completed, download, formatJson, headersOf, messageView, partsOf, preview, PREVIEW_BYTES, properties, textOf} from './payload.js';
import {link, query, setQuery} from './router.js';
import {count, counted, name, qualified, size, time} from './text.js';

const PAGE = 50;
const HISTORY_MAX = 64;
const CHUNKS_MAX = 1_000;
const TYPING_MILLIS = 250;

/** A listing reads all names. So a larger bucket is listed again only on request, or after a change in this page. */
const WATCHED_KEYS_MAX = 20_000;

let ownChanges = 0;

const sourceOf = stream => ({stream: streamOf(stream).stream});
const badge = text => h('span', {class: 'badge offline'}, text);

class EntryList {
  /**
   * @param filter returns the parameters for the text in the search field
   * @param cells returns the line of an entry
   * @param content returns what an open entry shows
   */
  constructor(stream, {thing, placeholder, titles, filter, cells, content}) {
    Object.assign(this, {source: sourceOf(stream), thing, filter, cells, content, starts: [''], requests: 0});
    let typing;
    this.text = h('input', {type: 'search', name: 'name', value: query().name, placeholder, 'aria-label': placeholder, maxlength: 256, input: () => {
      clearTimeout(typing);
      typing = setTimeout(() => this.element.isConnected && this.turnTo(['']), TYPING_MILLIS);
    }});
    this.deleted = h('input', {type: 'checkbox', name: 'deleted', change: () => this.turnTo([''])});
    this.again = button('Refresh', () => this.turnTo(this.starts));
    this.previous = button('Previous', () => this.turnTo(this.starts.slice(0, -1)), {'aria-keyshortcuts': '[', disabled: true});
    this.next = button('Next', () => this.turnTo([...new Set([...this.starts, this.nextKey])]), {'aria-keyshortcuts': ']', disabled: true});
    this.rows = h('div');
    this.status = h('p', {class: 'foot', role: 'status'}, 'Loading\u2026');
    this.element = h('div', {class: 'records entries'},
        h('div', {class: 'toolbar'}, this.text, h('label', {}, this.deleted, ' Show deleted'), h('span', {class: 'pager'}, this.again, this.previous, this.next)),
        columnTitles(titles), this.rows, this.status);
  }

  async refresh(stream) {
    const isWatched = stream.stored_subjects <= WATCHED_KEYS_MAX;
    const version = isWatched ? `${stream.last_sequence} ${stream.messages}` : ownChanges;
    this.again.hidden = isWatched;
    if (version !== this.version) {
      await this.load();
      this.version = version;
    }
  }

  /** @param starts the name after which each page begins, up to the wanted page */
  turnTo(starts) {
    this.starts = starts;
    setQuery({name: this.text.value});
    showingRefusal(this.status, () => this.load());
  }

  async load() {
    const request = ++this.requests;
    const {keys, next_key: nextKey, unfinished} = await look('keys', {...this.source, ...this.filter(this.text.value.trim()),
      after: this.starts.at(-1) ?? '', deleted: this.deleted.checked, count: PAGE, bytes: PREVIEW_BYTES});
    if (request !== this.requests) {
      return;
    }
    reconcile(this.rows, keys, entry => entry.key, () => {
      const row = lazyFold([], () => this.content(row.entry));
      return row;
    }, (row, entry) => {
      if (row.entry?.message.sequence !== entry.message.sequence) {
        row.entry = entry;
        row.firstChild.replaceChildren(...this.cells(entry));
        row.reload();
      }
    });
    this.nextKey = nextKey;
    this.previous.disabled = this.starts.length <= 1;
    this.next.disabled = nextKey === '';
    this.previous.hidden = this.next.hidden = this.previous.disabled && this.next.disabled;
    setText(this.status, `${counted(keys.length, this.thing)}${this.next.hidden ? '' : ` on page ${this.starts.length}`}.`
        + (unfinished ? ` There are too many ${this.thing}s to search them all, so some are missing.` : ''));
  }
}

// Keys

/** Writes only if the key still has this revision. */
async function write(stream, key, revision, done, {payload = '', headers = []}) {
  try {
    await change('publish-stream', {...streamOf(stream), subject: `$KV.${stream.name.slice('KV_'.length)}.${key}`, payload,
      headers: [...headers, `Nats-Expected-Last-Subject-Sequence: ${revision}`]});
    notify(`${done} key ${name(key)}`);
  } catch (refusal) {
    throw refusal.message.includes('wrong last sequence')
      ? Refusal.of('the key was changed in the meantime, so nothing was written; look at its present value first') : refusal;
  } finally {
    ownChanges++;
    dispatchEvent(new Event('changed'));
  }
}

export function addKey(stream) {
  const key = nameInput('key', '', {pattern: '[\\w\\-\\/=.]+', title: 'Letters, digits and - _ / = .'});
  compose({title: 'Add a key', fields: [h('label', {}, 'Key', key)], hint: 'Watchers of the bucket get the value.', action: 'Save', send: async payload => {
    const {keys: [present]} = await look('keys', {...sourceOf(stream), pattern: key.value, deleted: true, bytes: 1});
    if (present && !present.deleted) {
      throw Refusal.of('this key exists already; open it to edit its value');
    }
    await write(stream, key.value, present?.message.sequence ?? 0, 'added', {payload});
  }});
}

/** @param message the revision to begin with */
function editKey(stream, entry, message) {
  compose({
    title: message.sequence === entry.message.sequence ? 'Edit a value' : `Restore revision ${count(message.sequence)}`,
    fields: [h('p', {}, 'The key ', named(entry.key), ' gets a new revision.')],
    message,
    hint: 'Nothing is saved if somebody else changes the key meanwhile. A time to live of this one key is not kept.',
    action: 'Save',
    send: payload => write(stream, entry.key, entry.message.sequence, 'saved', {payload})
  });
}

function deleteKey(stream, entry) {
  const purge = h('input', {type: 'checkbox', name: 'purge', checked: entry.deleted});
  confirm({
    title: 'Delete a key',
    content: [h('p', {}, 'This deletes the key ', named(entry.key), '. Earlier values stay as far as the bucket keeps a history.'),
      h('label', {}, h('span', {}, purge, ' Delete its history too. This cannot be undone.'))],
    action: 'Delete key',
    isDanger: true,
    run: () => write(stream, entry.key, entry.message.sequence, 'deleted',
        {headers: purge.checked ? ['KV-Operation: PURGE', 'Nats-Rollup: sub'] : ['KV-Operation: DEL']})
  });
}

/** The messages of a search, from as many pages as it has. */
async function* allMessages(parameters) {
  let from = 0;
  do {
    const answer = await look('search', {...parameters, oldest_first: true, from});
    yield* answer.messages;
    from = answer.next_sequence;
  } while (from > 0);
}

async function keyContent(stream, entry) {
  const source = sourceOf(stream);
  const latest = await completed(source, entry.message);
  const earlier = entry.revisions === 1 ? []
    : (await look('search', {...source, subject: latest.subject, to: latest.sequence - 1, count: HISTORY_MAX, bytes: PREVIEW_BYTES})).messages;
  const rows = earlier.map(message => {
    const isMarker = headersOf(message).some(([header]) => header === 'KV-Operation' || header === 'Nats-Marker-Reason');
    return messageRow(source, message, whole => isMarker ? [] : [button('Restore\u2026', () => editKey(stream, entry, whole))], isMarker ? badge('deleted') : '');
  });
  const rest = earlier.length < entry.revisions - 1 ? '; the tab Messages has the others' : '';
  return [
    messageView(source, latest, [button('Edit value\u2026', () => editKey(stream, entry, latest)), button('Delete key\u2026', () => deleteKey(stream, entry))]),
    h('small', {}, `History: ${counted(earlier.length, 'earlier revision')}${rest}`),
    h('div', {class: 'history'}, ...rows)
  ];
}

export function keyList(stream) {
  return new EntryList(stream, {
    thing: 'key',
    placeholder: 'Part of a key, or a pattern with * or >',
    titles: {entry: 'Key', preview: 'Value', revision: 'Revision', when: 'Changed', size: 'Size'},
    filter: text => /[*>]/.test(text) ? {pattern: text} : {text},
    cells: ({key, deleted, message}) => [h('b', {class: 'entry'}, name(key)), h('span', {class: 'preview mono'}, deleted ? badge('deleted') : preview(message)),
      h('span', {class: 'revision'}, count(message.sequence)), h('span', {class: 'when'}, time(message.time_millis)), h('span', {class: 'size'}, size(message.size))],
    content: entry => keyContent(stream, entry)
  });
}

// Objects

/** What a client has written about an object. Any field may be missing, or have another type. */
function describe({message}) {
  let info;
  try {
    info = JSON.parse(textOf(message));
  } catch {
    info = undefined;
  }
  const text = value => typeof value === 'string' && value !== '' ? value.slice(0, 1_000) : undefined;
  return {nuid: text(info?.nuid), bytes: Number.isSafeInteger(info?.size) ? info.size : 0, description: text(info?.description), digest: text(info?.digest),
    linkedStore: text(info?.options?.link?.bucket)?.match(/^[\w-]+$/)?.[0], linkedName: text(info?.options?.link?.name)};
}

async function* chunksOf(source, {message}, nuid) {
  const subject = `$O.${message.subject.split('.')[1]}.C.${nuid}`;
  for await (const chunk of allMessages({...source, subject, count: CHUNKS_MAX})) {
    yield* partsOf(source, chunk);
  }
}

function objectAction(stream, entry) {
  const {nuid, bytes, linkedStore, linkedName = ''} = describe(entry);
  if (entry.deleted) {
    return badge('deleted');
  } else if (linkedStore) {
    return h('a', {href: `${link('store', qualified(stream.account, `OBJ_${linkedStore}`))}?${new URLSearchParams({name: linkedName})}`}, 'Follow link');
  }
  return nuid ? button('Download', reporting(() => download(entry.key, bytes, chunksOf(sourceOf(stream), entry, nuid)))) : badge('damaged');
}

export function objectList(stream) {
  return new EntryList(stream, {
    thing: 'object',
    placeholder: 'Part of a name',
    titles: {entry: 'Object', preview: 'Description', when: 'Changed', size: 'Size', action: ''},
    filter: text => ({text}),
    cells: entry => {
      const {description = '', bytes} = describe(entry);
      return [h('b', {class: 'entry'}, name(entry.key)), h('span', {class: 'preview'}, name(description)), h('span', {class: 'when'}, time(entry.message.time_millis)),
        h('span', {class: 'size'}, size(bytes)), h('span', {class: 'action'}, objectAction(stream, entry))];
    },
    content: entry => [properties([['Name', entry.key], ['Digest', describe(entry).digest]]),
      h('pre', {class: 'data', tabindex: '0'}, formatJson(textOf(entry.message)) ?? preview(entry.message))]
  });
}
