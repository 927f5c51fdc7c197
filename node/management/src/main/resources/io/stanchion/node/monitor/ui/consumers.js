// The consumers of both protocols: their list, and the page on which an operator repairs one.

import {deleteDurable, deleteStreamConsumer, disconnect, moveConsumer, pauseConsumer, pauseDurable, resendDeadLetters, resumeConsumer, skipMessage} from './actions.js';
import {ask, Refusal} from './api.js';
import {restricted, showingRefusal} from './details.js';
import {button, fold, h, heading, panel, reconcile, setClass, setText, stats} from './dom.js';
import {messageView, readMessage} from './payload.js';
import {addPage, link} from './router.js';
import {figure, Table} from './table.js';
import {consumerName, count, counted, duration, name, qualified, withAccount} from './text.js';

const CLIENTS_SHOWN = 10;

const stateOf = consumer => consumer.paused || consumer.paused_millis > 0 ? 'paused' : consumer.progress;
const stateText = state => state.replace('_', ' ');
const originOf = consumer => consumer.stream ? qualified(consumer.account, consumer.stream) : consumer.channel;
const originKind = consumer => consumer.stream ? 'stream' : 'channel';
const originLink = consumer => link(originKind(consumer), originOf(consumer));
const detailsOf = row => row.of_stream ?? row.of_channel;

/** Tells apart the consumers of a channel that have the same name. The ID of a durable changes when it is moved. */
function ownerOf(consumer) {
  return consumer.queue_group ? '' : consumer.durable_name ? consumer.members[0]?.client_id ?? '' : `${consumer.consumer_id}`;
}

function consumerLink(consumer) {
  return consumer.stream ? link('consumer', originOf(consumer), consumer.name) : link('subscription', consumer.channel, consumerName(consumer), ownerOf(consumer));
}

function kindOf(consumer) {
  return consumer.stream ? `JetStream, ${consumer.durable ? 'durable' : 'ephemeral'} ${consumer.push ? 'push' : 'pull'}`
    : `Streaming, ${consumer.queue_group ? 'queue group' : consumer.durable_name ? `durable of ${name(ownerOf(consumer))}` : 'subscription'}`;
}

/** The message that a consumer fails on or waits at; undefined if it makes progress. */
function obstacleOf(consumer) {
  const [worst] = [...consumer.members ?? [consumer]].sort((one, other) => other.worst_redeliveries - one.worst_redeliveries);
  const exhausted = consumer.stream ? consumer.last_exhausted : consumer.last_exhausted?.sequence;
  if (worst?.worst_redeliveries > 0) {
    return {sequence: worst.worst_sequence, isPending: true, text: `was redelivered ${counted(worst.worst_redeliveries, 'time')}`};
  } else if (consumer.unacknowledged > 0 && consumer.first_unacknowledged > 0 && stateOf(consumer) !== 'behind') {
    return {sequence: consumer.first_unacknowledged, isPending: true, text: 'is the oldest without an ack'};
  }
  return exhausted ? {sequence: exhausted, isPending: false, text: 'has reached the limit of deliveries'} : undefined;
}

function showState(badge, consumer) {
  setText(badge, stateText(stateOf(consumer)));
  setClass(badge, `badge ${stateOf(consumer)}`);
}

/** One line that opens to the explanation. Its method `show` updates it. */
export function consumerCard(first) {
  const [badge, problem, explanation] = [h('span'), h('small'), h('p', {class: 'name'})];
  const open = h('a', {class: 'repair', href: consumerLink(first)});
  const card = fold([badge, h('b', {class: 'name'}, name(consumerName(first))),
    h('span', {class: 'name'}, `on ${originKind(first)} ${name(originOf(first))}`), problem, open], explanation);
  card.show = consumer => {
    const obstacle = obstacleOf(consumer);
    showState(badge, consumer);
    setText(problem, `${counted(consumer.lag, 'message')} behind${obstacle ? `; message ${count(obstacle.sequence)} ${obstacle.text}` : ''}`);
    setText(open, consumer.progress === 'stuck' ? 'Repair' : 'Inspect');
    setText(explanation, name(consumer.explanation));
  };
  return card;
}

/** @param source names a `stream` or a `channel`; missing for all consumers */
export function consumerTable(source) {
  return new Table({
    columns: [
      {title: 'Consumer', sort: 'name', text: row => name(row.name), link: row => consumerLink(detailsOf(row))},
      !source && {title: 'Reads', sort: 'source', text: row => name(row.source), link: row => originLink(detailsOf(row))},
      {title: 'State', sort: 'state', text: row => stateText(row.state), mark: row => `badge ${row.state}`},
      {title: 'Kind', kind: 'minor', text: row => kindOf(detailsOf(row))},
      figure('Lag', 'lag'),
      figure('Oldest', 'lag_millis', {format: millis => millis > 0 ? duration(millis) : '', isMinor: true}),
      figure('In flight', 'unacknowledged', {isMinor: true})
    ].filter(Boolean),
    key: row => row.of_channel?.consumer_id ?? consumerLink(row.of_stream),
    sort: 'state',
    search: 'Search consumers',
    inUrl: true,
    empty: 'There are no consumers. Clients create them when they subscribe.',
    load: async selection => {
      const {rows, total, unfinished} = await ask('all-consumers', {...source, ...selection});
      return {items: rows, total, remark: unfinished ? 'Some consumers are missing, because there are too many or the leader is busy. Open a stream or a channel to see its own.' : ''};
    }
  });
}

/** A stream or channel that is created again has another ID, and other messages at the same sequences. */
function storedMessage(source) {
  const element = h('div', {class: 'pad'});
  let shown;
  return {element, refresh: ({sequence, storeId}) => (sequence === shown?.sequence && storeId === shown.storeId) || showingRefusal(element, async () => {
    shown = undefined;
    element.replaceChildren(messageView(source, await readMessage(source, sequence)));
    shown = {sequence, storeId};
  })};
}

class ConsumerPage {
  /** @param find returns the consumer with its explanation, if it exists */
  constructor(title, source, find) {
    Object.assign(this, {title, find});
    const action = (text, act, attributes) => button(`${text}\u2026`, () => act(this.consumer), {hidden: true, ...attributes});
    this.pause = action('Pause', source.stream ? pauseConsumer : pauseDurable);
    this.resume = action('Resume', resumeConsumer, {class: 'primary'});
    this.resend = action('Resend dead letters', resendDeadLetters);
    this.move = action('Move', moveConsumer);
    this.remove = source.stream ? action('Delete consumer', deleteStreamConsumer) : action('Delete durable', deleteDurable);
    this.skip = action('Skip this message', () => skipMessage(this.obstacle.consumer, this.obstacle.sequence), {class: 'primary'});
    [this.badge, this.facts, this.problem] = [h('span'), h('span', {class: 'name'}), h('h2')];
    this.origin = h('a', {class: 'name'});
    this.neighbours = h('a', {}, 'Browse from here');
    this.stats = stats(['Lag', 'In flight', 'Redelivered', 'Last delivered']);
    this.explanation = h('p', {class: 'name'});
    this.clients = h('p', {class: 'buttons'});
    this.message = restricted('the message', () => storedMessage(source));
    this.failure = panel('', h('div', {class: 'toolbar failure'}, this.problem, h('span', {class: 'pager'}, this.neighbours, this.skip)), this.message.element);
    this.failure.hidden = true;
    this.body = h('div', {hidden: true}, h('p', {class: 'subtitle'}, this.badge, this.origin, this.facts), this.stats, this.failure,
        panel('Diagnosis', h('div', {class: 'pad cards'}, this.explanation, this.clients)));
    this.element = h('div', {class: 'detail'},
        heading(name(title), {parent: ['Consumers', link('consumers')], actions: [this.resume, this.pause, this.resend, this.move, this.remove]}), this.body);
  }

  async refresh() {
    if (this.obstacle) {
      await this.message.refresh(this.obstacle); // follows a logout even if the node does not answer
    }
    const consumer = this.consumer = await this.find();
    this.body.hidden = !consumer;
    this.remove.hidden = !consumer?.stream && !consumer?.durable_name;
    this.move.hidden = this.remove.hidden && !consumer?.queue_group;
    this.resend.hidden = this.move.hidden || !(consumer.dead_letters || consumer.last_exhausted?.dead_letter_channel);
    this.resume.hidden = !consumer || stateOf(consumer) !== 'paused';
    this.pause.hidden = this.move.hidden || !this.resume.hidden;
    if (!consumer) {
      throw Refusal.of(`there is no consumer "${this.title}" now`, 404);
    }
    this.showFigures(consumer);
    await this.showObstacle(consumer);
  }

  showFigures(consumer) {
    showState(this.badge, consumer);
    setText(this.origin, `${originKind(consumer)} ${name(originOf(consumer))}`);
    this.origin.setAttribute('href', originLink(consumer));
    setText(this.facts, [kindOf(consumer), consumer.filters?.length && `filter ${name(consumer.filters.join(' '))}`,
      consumer.ack_policy && `ack policy ${consumer.ack_policy}`, consumer.ack_wait_millis && `ack wait ${duration(consumer.ack_wait_millis)}`]
        .filter(Boolean).join(' \u00b7 '));
    this.stats.show([[count(consumer.lag), consumer.lag_millis ? `oldest ${duration(consumer.lag_millis)}` : ''],
      [count(consumer.unacknowledged), consumer.max_ack_pending ? `of ${count(consumer.max_ack_pending)}` : ''],
      counted(consumer.redelivered, 'message'), count(consumer.last_sent)]);
    setText(this.explanation, name(consumer.explanation));
    const online = new Set(consumer.members?.filter(member => member.online).map(member => member.client_id));
    reconcile(this.clients, [...online].slice(0, CLIENTS_SHOWN), client => client,
        client => button(`Disconnect ${name(client)}\u2026`, () => disconnect(client)), () => {});
  }

  async showObstacle(consumer) {
    const obstacle = obstacleOf(consumer);
    if (obstacle) {
      Object.assign(obstacle, {consumer, storeId: consumer.stream_id ?? consumer.channel_id});
      await this.message.refresh(obstacle); // first, so that the button never skips another message than the page shows
      setText(this.problem, `Message ${count(obstacle.sequence)} ${obstacle.text}`);
      this.neighbours.setAttribute('href', `${originLink(consumer)}?order=oldest&start=${obstacle.sequence}`);
      this.skip.hidden = !obstacle.isPending || this.move.hidden || (!consumer.stream && consumer.progress === 'offline');
    }
    this.obstacle = obstacle;
    this.failure.hidden = !obstacle;
  }
}

addPage('consumers', {open: () => {
  const table = consumerTable();
  return {element: h('div', {}, heading('Consumers'), panel('', table.element)), refresh: () => table.refresh()};
}});

addPage('consumer', {section: 'consumers', open: (path, title) => {
  const source = {stream: withAccount(path)};
  return new ConsumerPage(title, source, async () => (await ask('all-consumers', {...source, name: title})).rows.find(row => row.name === title)?.of_stream);
}});

addPage('subscription', {section: 'consumers', open: (channel, title, owner) => new ConsumerPage(title, {channel}, async () => {
  const {channels: [found]} = await ask('channels', {channel}); // first, so that the ID is never newer than the consumer
  const {consumers} = await ask('durables', {channel, explained: true, search: title.split(':')[0].slice(0, 200)});
  const consumer = consumers.find(each => consumerName(each) === title && ownerOf(each) === owner);
  return consumer && {...consumer, channel_id: found.channel_id};
})});
