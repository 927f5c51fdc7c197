// The lists of streams, buckets, object stores and channels.

import {createChannel} from './actions.js';
import {ask} from './api.js';
import {publish} from './compose.js';
import {button, h, heading, panel} from './dom.js';
import {addPage, link} from './router.js';
import {createStream} from './streamform.js';
import {figure, Table} from './table.js';
import {count, duration, name, qualified, rate, size} from './text.js';

/** @param prefix of the names of such streams, which the list leaves out */
function streamName(title, page, prefix = '') {
  return {title, sort: 'name', text: stream => name(qualified(stream.account, stream.name.slice(prefix.length))),
    link: stream => link(page, qualified(stream.account, stream.name))};
}

const MESSAGES = figure('Messages', 'messages');
const SIZE = figure('Size', 'bytes', {format: size});
const RATE = figure('Per second', 'messages_per_minute', {format: perMinute => rate(perMinute / 60)});
const LAG = {...figure('Lag', 'lag'), mark: store => store.stuck_consumers > 0 ? 'badge stuck' : ''};
const minor = column => ({...column, kind: 'number minor'});
const age = title => figure(title, 'last_message_millis', {format: millis => millis < 1000 ? 'now' : `${duration(millis)} ago`, isMinor: true});

function streamsOf(kind) {
  return {key: stream => stream.stream_id, load: async selection => {
    const {streams, total} = await ask('streams', {...selection, kind});
    return {items: streams, total};
  }};
}

export const STREAMS = {
  ...streamsOf('stream'),
  columns: [streamName('Stream', 'stream'), {title: 'Subjects', kind: 'minor', mark: () => 'mono clamped', text: stream => name(stream.subjects.join(' '))},
    MESSAGES, minor(SIZE), RATE, age('Last message'), figure('Consumers', 'consumers', {isMinor: true}), LAG],
  empty: 'There are no streams yet.'
};

export const CHANNELS = {
  columns: [{title: 'Channel', sort: 'name', text: channel => name(channel.name), link: channel => link('channel', channel.name)},
    MESSAGES, minor(SIZE), RATE, age('Last message'),
    {title: 'Subscriptions', sort: 'subscriptions', kind: 'number minor',
      text: ({online, subscriptions}) => `${count(online)}${subscriptions > online ? ` + ${count(subscriptions - online)} offline` : ''}`},
    LAG],
  key: channel => channel.name,
  empty: 'There are no channels yet. The first message or subscription of a NATS Streaming client creates one.',
  load: async selection => {
    const {channels, total} = await ask('channels', selection);
    return {items: channels, total};
  }
};

const BUCKETS = {
  ...streamsOf('bucket'),
  columns: [streamName('Bucket', 'bucket', 'KV_'), figure('Keys', 'stored_subjects'), figure('Revisions', 'messages', {isMinor: true}), SIZE, RATE,
    age('Last change'), figure('Watchers', 'consumers', {isMinor: true})],
  empty: 'There are no key-value buckets yet. "nats kv add" creates one.'
};

const OBJECT_STORES = {
  ...streamsOf('object_store'),
  columns: [streamName('Object store', 'store', 'OBJ_'), SIZE, age('Last change')],
  empty: 'There are no object stores yet. "nats object add" creates one.'
};

/** Registers a page that has only a table. */
function addList(kind, title, list, actions = () => []) {
  addPage(kind, {open: () => {
    const table = new Table({search: `Search ${title.toLowerCase()}`, inUrl: true, ...list});
    return {element: h('div', {}, heading(title, {actions: actions()}), panel('', table.element)), refresh: () => table.refresh()};
  }});
}

addList('streams', 'Streams', {...STREAMS, search: 'Search names and subjects'},
    () => [button('New stream\u2026', () => createStream(), {class: 'primary'})]);
addList('buckets', 'Buckets', BUCKETS);
addList('objects', 'Object stores', OBJECT_STORES);
addList('channels', 'Channels', CHANNELS,
    () => [button('Publish\u2026', () => publish()), button('New channel\u2026', () => createChannel(), {class: 'primary'})]);
