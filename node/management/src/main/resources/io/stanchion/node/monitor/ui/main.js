// Asks the node every few seconds, and shows what has changed.

import {createChannel, disconnect, publish} from './actions.js';
import {ask, askServer, Refusal} from './api.js';
import {addKeys, ChannelView, channelLink, consumerCard, PROGRESS} from './channel.js';
import {findOperator, operator} from './dialogs.js';
import {h, reconcile, setClass, setText, Table} from './dom.js';
import {channelRate, note, showFigures} from './figures.js';
import {findLinks, isInTrouble, linkTable} from './links.js';
import {findMqttClients, mqttTable} from './mqtt.js';
import {findStreams, streamConsumerCard, streamConsumerTable, streamTable, StreamView} from './streams.js';
import {consumerName, count, counted, duration, name, rate, size} from './text.js';

const PAUSE_MILLIS = 2_000;

/** More consumers that need attention are only counted. */
const ATTENTION_SHOWN = 3;

/** A consumer that makes progress needs attention if its oldest unacknowledged message has this age. */
const FAR_BEHIND_MILLIS = 60_000;

const byId = id => document.getElementById(id);
const facts = {server: {}, nodes: [], leader: '', channels: [], consumers: [], clients: [], links: [], hasLinks: false, leftOut: 0,
  streams: [], streamConsumers: [], hasStreams: false, mqtt: [], hasMqtt: false};

const LISTS = {
  channels: {
    title: 'Channels',
    table: new Table([
      {title: 'Channel', text: channel => name(channel.name), order: channel => channel.name, link: channel => channelLink(channel.name)},
      {title: 'Messages', kind: 'number', text: channel => count(channel.messages), order: channel => channel.messages},
      {title: 'Size', kind: 'number minor', text: channel => size(channel.bytes), order: channel => channel.bytes},
      {title: 'Per second', kind: 'number', text: channel => rate(channelRate(channel.name)), order: channel => channelRate(channel.name) ?? 0},
      {title: 'Last message', kind: 'number minor', text: channel => age(channel.last_message_millis),
        order: channel => channel.last_message_millis ?? Infinity},
      {title: 'Consumers', kind: 'number minor', text: channel => subscriptions(channel), order: channel => channel.subscriptions},
      {title: 'Lag', kind: 'number', text: channel => lag(channel), order: channel => lags.get(channel.name) ?? -1,
        mark: channel => isStuck(channel.name) ? 'bad' : ''}
    ], channel => channel.name, 'There are no channels yet. The first message or subscription creates one.')
  },
  consumers: {
    title: 'Consumers',
    table: new Table([
      {title: 'Consumer', text: consumer => name(consumerName(consumer)), order: consumerName, link: consumer => channelLink(consumer.channel)},
      {title: 'Channel', text: consumer => name(consumer.channel), order: consumer => consumer.channel},
      {title: 'State', text: consumer => PROGRESS[consumer.progress], mark: consumer => `badge ${consumer.progress}`,
        order: consumer => ['stuck', 'behind', 'offline', 'caught_up'].indexOf(consumer.progress)},
      {title: 'Lag', kind: 'number', text: consumer => count(consumer.lag), order: consumer => consumer.lag},
      {title: 'Oldest', kind: 'number minor', text: consumer => consumer.lag > 0 ? duration(consumer.lag_millis) : '',
        order: consumer => consumer.lag_millis},
      {title: 'Not acknowledged', kind: 'number minor', text: consumer => count(consumer.unacknowledged), order: consumer => consumer.unacknowledged},
      {title: 'Clients', kind: 'minor', text: consumer => members(consumer), order: members}
    ], consumer => consumer.key, 'No subscriptions or durables.')
  },
  clients: {
    title: 'Clients',
    table: new Table([
      {title: 'Client', text: client => name(client.client_id), order: client => client.client_id},
      {title: 'Node', text: client => client.node || 'not connected', order: client => client.node, mark: client => client.node ? '' : 'bad'},
      {title: 'Subscriptions', kind: 'number', text: client => count(client.subscriptions), order: client => client.subscriptions},
      {title: 'Not acknowledged', kind: 'number', text: client => count(client.unacknowledged), order: client => client.unacknowledged},
      {title: 'Heartbeats missed', kind: 'number minor', text: client => count(client.heartbeats_missed), order: client => client.heartbeats_missed},
      {title: '', kind: 'number', text: () => 'Disconnect\u2026', press: client => disconnect(client.client_id, client.subscriptions)}
    ], client => client.client_id, 'No streaming client is connected.')
  },
  streams: {title: 'Streams', table: streamTable},
  streamConsumers: {title: 'Stream consumers', table: streamConsumerTable},
  links: {title: 'Links', table: linkTable},
  mqtt: {title: 'MQTT', table: mqttTable}
};

/** The greatest lag among the consumers of each channel, offline durables included. */
let lags = new Map();

function age(millis) {
  return millis === undefined ? '' : `${duration(millis)} ago`;
}

function subscriptions(channel) {
  const offline = channel.subscriptions - channel.online;
  return `${channel.online}${offline > 0 ? ` + ${offline} offline` : ''}`;
}

function lag(channel) {
  return lags.has(channel.name) ? count(lags.get(channel.name)) : '';
}

function isStuck(channelName) {
  return facts.consumers.some(consumer => consumer.channel === channelName && consumer.progress === 'stuck');
}

function members(consumer) {
  return consumer.members.map(member => `${name(member.client_id)}${member.online ? member.node ? `@${member.node}` : ' (not connected)' : ' (offline)'}`)
      .join(', ');
}

// Places in this page

let view; // of one channel or stream; null for a list
const filter = h('input', {type: 'search', placeholder: 'Filter  /', 'aria-label': 'Filter the list', input: () => show()});
const newChannel = h('button', {type: 'button', click: () => createChannel()}, 'New channel\u2026');
const newMessage = h('button', {type: 'button', click: () => publish()}, 'Publish\u2026');

function place() {
  const [, kind, rest] = location.hash.split('/');
  try {
    return kind === 'channel' || kind === 'stream' ? {[kind]: decodeURIComponent(rest)}
        : {list: Object.hasOwn(LISTS, kind) ? kind : 'channels'};
  } catch {
    return {list: 'channels'};
  }
}

function go() {
  const {channel, stream, list} = place();
  view = channel !== undefined ? new ChannelView(channel) : stream !== undefined ? new StreamView(stream) : null;
  filter.value = '';
  byId('main').replaceChildren(view ? view.element : LISTS[list].table.element);
  show();
}

function showTabs() {
  const tabs = byId('tabs');
  const {list} = place();
  if (!tabs.firstChild) {
    tabs.append(...Object.entries(LISTS).map(([id, {title}]) => h('a', {href: `#/${id}`}, `${title} `, h('span'))),
        h('span', {class: 'buttons'}, filter, newChannel, newMessage));
  }
  Object.keys(LISTS).forEach((id, i) => {
    setText(tabs.children[i].lastChild, count(facts[id].length));
    tabs.children[i].hidden = id === 'links' ? !facts.hasLinks : id === 'mqtt' ? !facts.hasMqtt : id.startsWith('stream') && !facts.hasStreams;
    if (id === list) {
      tabs.children[i].setAttribute('aria-current', 'page');
    } else {
      tabs.children[i].removeAttribute('aria-current');
    }
  });
  filter.hidden = view !== null;
  newMessage.hidden = view !== null || list.startsWith('stream');
  newChannel.hidden = view !== null || list !== 'channels';
}

function show() {
  showTabs();
  if (view) {
    view.update(facts);
    return;
  }
  const {list} = place();
  const wanted = filter.value.toLowerCase();
  const found = facts[list].filter(item => wanted === '' || JSON.stringify(
      [item.name, item.path, item.subjects, item.channel, item.durable_name, item.queue_group, item.client_id, item.members?.map(member => member.client_id)])
      .toLowerCase().includes(wanted));
  LISTS[list].table.show(found, wanted !== '');
}

// The cluster

/** A process that waits for a shared store. A follower of a cluster has the same state, but it has a role, and data. */
function isStandby() {
  return facts.server.state === 'FT_STANDBY' && !facts.server.role;
}

function role(node) {
  const plain = (node.role || 'single node').toLowerCase();
  if (!facts.server.state?.startsWith('FT_')) {
    return plain;
  }
  return facts.server.role ? `${plain}, ${node.role === 'Leader' ? 'active' : 'standby'}` : 'active';
}

function showNodes() {
  reconcile(byId('nodes'), facts.nodes, node => node.node_id, () => h('div', {class: 'node'}, h('b'), ' ', h('span'), ' ', h('small')), (box, node) => {
    const isWell = node.reached && node.ready && !node.state;
    setClass(box, `node ${isWell ? '' : 'bad'}`);
    setText(box.children[0], node.node_id);
    setText(box.children[1], isWell ? role(node) : node.state || 'not ready');
    setText(box.children[2], node.reached ? [
      counted(node.connections, 'connection'),
      ...node.entries_behind > 100 ? [`${count(node.entries_behind)} entries behind`] : [],
      `up ${duration(node.uptime_millis)}`,
      `${size(node.disk_free_bytes)} free`
    ].join(' \u00b7 ') : node.address);
    box.title = node.reached ? `version ${node.version}, ${node.address}` : '';
  });
}

function byLag(one, other) {
  return other.lag - one.lag;
}

function showAttention() {
  // An ephemeral consumer without a client is about to be deleted. The durables of a channel are consumers of its stream too.
  const exposed = new Set(facts.streams.filter(stream => stream.isChannel).map(stream => stream.path));
  const consumers = [...facts.consumers, ...facts.streamConsumers.filter(consumer =>
    consumer.progress !== 'offline' || (consumer.durable && !exposed.has(consumer.path)))];
  const stuck = consumers.filter(consumer => consumer.progress === 'stuck');
  const offline = consumers.filter(consumer => consumer.progress === 'offline' && consumer.lag > 0).sort(byLag);
  const slow = consumers.filter(consumer => consumer.progress === 'behind' && consumer.lag_millis >= FAR_BEHIND_MILLIS).sort(byLag);
  const listed = [...stuck, ...offline, ...slow];
  const waiting = facts.nodes.filter(node => node.state?.startsWith('waiting for an import')).length;
  const sick = facts.nodes.filter(node => !node.reached || !node.ready || node.state).length - waiting;
  const section = byId('attention');
  if (!section.firstChild) {
    section.append(h('h2', {}, 'Consumers that need attention'), h('div', {class: 'cards'}), h('p', {class: 'rest'}));
  }
  section.hidden = listed.length === 0 || view !== null;
  reconcile(section.children[1], listed.slice(0, ATTENTION_SHOWN), consumer => consumer.key,
      consumer => consumer.stream ? streamConsumerCard(true) : consumerCard(true),
      (card, consumer) => card.show(consumer));
  setText(section.children[2], listed.length > ATTENTION_SHOWN ? `and ${listed.length - ATTENTION_SHOWN} more; sort the consumers by state or lag to see them` : '');

  const badLinks = facts.links.filter(isInTrouble).length;
  const troubles = [
    ...isAnswered || isStandby() ? [] : ['no answer'],
    ...facts.leader || facts.nodes.length === 0 ? [] : ['no leader'],
    ...sick > 0 ? [`${counted(sick, 'node')} in trouble`] : [],
    ...badLinks > 0 ? [`${counted(badLinks, 'link')} in trouble`] : [],
    ...stuck.length > 0 ? [`${counted(stuck.length, 'consumer')} stuck`] : []
  ];
  const warnings = [
    ...isStandby() ? ['standby'] : [],
    ...waiting > 0 ? ['waiting for an import, no client is served'] : [],
    ...offline.length > 0 ? [`${counted(offline.length, 'offline durable')} ${offline.length > 1 ? 'up to ' : ''}${counted(offline[0].lag, 'message')} behind`] : [],
    ...slow.length > 0 ? [`${counted(slow.length, 'consumer')} far behind`] : []
  ];
  const verdict = [...troubles, ...warnings].join(', ');
  setText(byId('verdict'), verdict || 'all is well');
  setClass(byId('verdict'), troubles.length > 0 ? 'bad' : verdict ? 'warm' : 'good');
  document.title = `${verdict ? `(${verdict}) ` : ''}${byId('cluster').textContent} \u00b7 Stanchion`;
}

// Questions to the node

async function look() {
  const [server, cluster, channels, consumers, clients, links, streams, mqtt] = await Promise.allSettled(
      [askServer(), ask('cluster'), ask('channels'), ask('durables', {explained: true}), ask('clients'), findLinks(), findStreams(), findMqttClients()]);
  if (mqtt.status === 'fulfilled') {
    Object.assign(facts, {mqtt: mqtt.value ?? [], hasMqtt: mqtt.value !== null});
  }
  if (links.status === 'fulfilled') {
    Object.assign(facts, {links: links.value ?? [], hasLinks: links.value !== null});
  }
  facts.server = server.value ?? {};
  if (isStandby()) {
    Object.assign(facts, {nodes: [], channels: [], consumers: [], clients: [], streams: [], streamConsumers: []});
    byId('cluster').textContent = facts.server.cluster_id;
  }
  if (cluster.status === 'rejected') {
    throw cluster.reason;
  }
  Object.assign(facts, {nodes: cluster.value.nodes, leader: cluster.value.leader});
  byId('cluster').textContent = cluster.value.cluster_id;
  facts.channels = channels.value?.channels ?? facts.channels;
  facts.consumers = addKeys(consumers.value?.consumers ?? facts.consumers);
  facts.clients = clients.value?.clients ?? facts.clients;
  lags = new Map();
  facts.consumers.forEach(consumer => lags.set(consumer.channel, Math.max(lags.get(consumer.channel) ?? 0, consumer.lag)));
  Object.assign(facts, streams.value);
  const channelIds = new Set(facts.channels.map(channel => channel.channel_id));
  facts.streams.forEach(stream => stream.isChannel = channelIds.has(stream.stream_id));
  note(facts.nodes, facts.channels, facts.streams);
  const refused = [channels, consumers, clients, streams].find(answer => answer.status === 'rejected');
  if (refused) {
    throw refused.reason;
  }
}

function showTrouble(text) {
  const trouble = byId('trouble');
  setText(trouble, name(text));
  trouble.hidden = text === '';
}

let isLooking = false;
let isAnswered = false; // the last time
let next;

async function refresh() {
  clearTimeout(next);
  if (isLooking) {
    return;
  }
  isLooking = true;
  const began = performance.now();
  try {
    if (!operator.isKnown) {
      await findOperator();
    }
    await look();
    isAnswered = true;
    showTrouble('');
  } catch (refusal) {
    isAnswered = false;
    if (!(refusal instanceof Refusal)) {
      throw refusal;
    }
    showTrouble(isStandby() ? `${refusal.message}.` : `${refusal.message}. What you see may be old; trying again.`);
  } finally {
    isLooking = false;
    document.body.classList.add('loaded');
    showFigures(byId('figures'), [...facts.channels, ...facts.streams.filter(stream => !stream.isChannel)]);
    showNodes();
    showAttention();
    show();
    if (!document.hidden) {
      next = setTimeout(refresh, Math.max(PAUSE_MILLIS, 5 * (performance.now() - began))); // a large cluster is asked less often
    }
  }
}

addEventListener('hashchange', () => {
  go();
  showAttention();
  byId('main').focus({preventScroll: true});
});
addEventListener('changed', refresh);
addEventListener('operator', show);
document.addEventListener('visibilitychange', refresh);
document.addEventListener('keydown', event => {
  if (event.key === '/' && !filter.hidden && !event.target.closest('input, textarea, dialog')) {
    event.preventDefault();
    filter.focus();
  }
});
go();
refresh();
