// The streams and consumers of JetStream.

import {deleteStream, deleteStreamConsumer} from './actions.js';
import {ask} from './api.js';
import {PROGRESS} from './channel.js';
import {h, reconcile, setClass, setText, Table} from './dom.js';
import {streamRate} from './figures.js';
import {count, counted, duration, name, rate, size} from './text.js';

/** The name by which an operator finds a stream, as on the command line. */
function qualified(account, stream) {
  return account === '$G' ? stream : `${account}/${stream}`;
}

function streamLink(path) {
  return `#/stream/${encodeURIComponent(path)}`;
}

export const streamTable = new Table([
  {title: 'Stream', text: stream => name(stream.path), order: stream => stream.path, link: stream => streamLink(stream.path)},
  {title: 'Subjects', kind: 'minor', text: stream => name(stream.subjects.join(' ')), order: stream => stream.subjects[0] ?? ''},
  {title: 'Messages', kind: 'number', text: stream => count(stream.messages), order: stream => stream.messages},
  {title: 'Size', kind: 'number minor', text: stream => size(stream.bytes), order: stream => stream.bytes},
  {title: 'Per second', kind: 'number', text: stream => rate(streamRate(stream)), order: stream => streamRate(stream) ?? 0},
  {title: 'Last message', kind: 'number minor', order: stream => stream.last_message_millis ?? Infinity,
    text: stream => stream.last_message_millis === undefined ? '' : `${duration(stream.last_message_millis)} ago`},
  {title: 'Consumers', kind: 'number', text: stream => count(stream.consumers), order: stream => stream.consumers}
], stream => stream.stream_id, 'There are no streams yet.');

export const streamConsumerTable = new Table([
  {title: 'Consumer', text: consumer => name(consumer.name), order: consumer => consumer.name, link: consumer => streamLink(consumer.path)},
  {title: 'Stream', text: consumer => name(consumer.path), order: consumer => consumer.path},
  {title: 'State', text: consumer => PROGRESS[consumer.progress], mark: consumer => `badge ${consumer.progress}`,
    order: consumer => ['stuck', 'behind', 'offline', 'caught_up'].indexOf(consumer.progress)},
  {title: 'Lag', kind: 'number', text: consumer => count(consumer.lag), order: consumer => consumer.lag},
  {title: 'Oldest', kind: 'number minor', text: consumer => consumer.lag_millis > 0 ? duration(consumer.lag_millis) : '',
    order: consumer => consumer.lag_millis},
  {title: 'Not acknowledged', kind: 'number minor', text: consumer => count(consumer.unacknowledged), order: consumer => consumer.unacknowledged},
  {title: 'Kind', kind: 'minor', text: kind, order: kind}
], consumer => consumer.key, 'No stream has a consumer.');

function kind(consumer) {
  return `${consumer.durable ? 'durable' : 'ephemeral'} ${consumer.push ? 'push' : 'pull'}`;
}

/** The streams, and their consumers if JetStream is on. Each has the qualified name of its stream as `path`. */
export async function findStreams() {
  const {streams, jetstream} = await ask('streams');
  const hasConsumers = jetstream && streams.some(stream => stream.consumers > 0);
  const consumers = hasConsumers ? (await ask('consumers', {explained: true})).stream_consumers : [];
  return {
    hasStreams: jetstream || streams.length > 0,
    streams: streams.map(stream => ({...stream, path: qualified(stream.account, stream.name)})),
    streamConsumers: consumers.map(consumer => ({...consumer, path: qualified(consumer.account, consumer.stream),
      key: JSON.stringify([consumer.account, consumer.stream, consumer.name])}))
  };
}

/** A consumer with the sentences that explain it. It is updated in place. */
export function streamConsumerCard(isStreamShown) {
  const title = h('b', {class: 'name'});
  const badge = h('span');
  const where = isStreamShown ? h('a', {class: 'name'}) : null;
  const explanation = h('p');
  const card = h('article', {class: 'card'}, h('h3', {}, badge, ' ', title, where && ' on stream ', where), explanation,
      h('p', {class: 'buttons'}, h('button', {type: 'button', click: () => deleteStreamConsumer(card.consumer)}, 'Delete consumer')));
  card.show = consumer => {
    card.consumer = consumer;
    setText(title, `${kind(consumer)} consumer ${name(consumer.name)}`);
    setText(badge, PROGRESS[consumer.progress]);
    setClass(badge, `badge ${consumer.progress}`);
    if (where) {
      setText(where, name(consumer.path));
      where.setAttribute('href', streamLink(consumer.path));
    }
    setText(explanation, name(consumer.explanation));
  };
  return card;
}

/** The view of one stream. */
export class StreamView {
  constructor(path) {
    this.path = path;
    this.facts = h('p', {class: 'facts'});
    this.consumers = h('div', {class: 'cards'});
    this.nobody = h('p', {class: 'rest'}, 'This stream has no consumers.');
    this.actions = h('span', {class: 'buttons'}, h('button', {type: 'button', click: () => deleteStream(this.stream)}, 'Delete stream\u2026'));
    this.element = h('div', {}, h('div', {class: 'heading'}, h('h2', {class: 'name'}, h('bdi', {}, name(path))), this.actions), this.facts,
        h('h3', {}, 'Consumers'), this.nobody, this.consumers);
  }

  update({streams, streamConsumers}) {
    const stream = streams.find(each => each.path === this.path);
    const consumers = streamConsumers.filter(consumer => consumer.path === this.path);
    this.stream = stream;
    this.actions.hidden = !stream;
    setText(this.facts, stream ? describe(stream) : 'There is no such stream now.');
    this.nobody.hidden = consumers.length > 0 || !stream;
    reconcile(this.consumers, consumers, consumer => consumer.key, () => streamConsumerCard(false), (card, consumer) => card.show(consumer));
  }
}

function describe(stream) {
  const published = streamRate(stream);
  return [
    `${counted(stream.messages, 'message')} on ${counted(stream.stored_subjects, 'subject')}, ${size(stream.bytes)}`,
    stream.messages > 0 ? `numbers ${count(stream.first_sequence)} to ${count(stream.last_sequence)}`
        : `the last number was ${count(stream.last_sequence)}`,
    ...published === undefined ? [] : [`${rate(published)} per second`],
    `retention ${stream.retention}`,
    ...stream.max_msgs > 0 ? [`at most ${counted(stream.max_msgs, 'message')}`] : [],
    ...stream.max_bytes > 0 ? [`at most ${size(stream.max_bytes)}`] : [],
    ...stream.subjects.length > 0 ? [`listens on ${name(stream.subjects.join(' '))}`] : []
  ].join(' \u00b7 ');
}
