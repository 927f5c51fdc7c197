// What an operator can change. Each dialog names what will happen.

import {ask, change, Refusal} from './api.js';
import {confirm, notify} from './dialogs.js';
import {h, setText} from './dom.js';
import {consumerName, consumerTitle, count, counted, name, time} from './text.js';

const UNITS = {minutes: 60_000, hours: 3_600_000, days: 86_400_000};
const TIMES = {seconds: 1_000, ...UNITS};
const SIZES = {bytes: 1, KB: 2 ** 10, MB: 2 ** 20, GB: 2 ** 30};

/** The limits of a channel, with the names of the parameters. */
const LIMITS = [
  {parameter: 'max_msgs', title: 'Messages'},
  {parameter: 'max_bytes', title: 'Size', units: SIZES},
  {parameter: 'max_age_millis', title: 'Age of a message', units: TIMES},
  {parameter: 'max_inactivity_millis', title: 'Time without use, then the channel is deleted', units: TIMES},
  {parameter: 'max_subs', title: 'Subscriptions'}
];

async function perform(word, parameters) {
  const answer = await change(word, parameters);
  notify(name(answer.paragraphs.join(' ')));
  dispatchEvent(new Event('changed'));
  return answer;
}

function named(text) {
  return h('bdi', {class: 'name'}, name(text));
}

function clientsOf(consumers) {
  return [...new Set(consumers.flatMap(consumer => consumer.members).filter(member => member.online).map(member => member.client_id))];
}

/** The parameters that name a channel. With its ID, a new one of the same name is left alone. */
function channelOf({name, channel_id}) {
  return {channel: name, channel_id};
}

export function deleteChannel(channel, consumers) {
  const clients = clientsOf(consumers);
  const stored = consumers.filter(consumer => consumer.durable_name).length;
  const request = channelOf(channel);
  confirm({
    title: 'Delete a channel',
    content: [
      h('p', {}, 'This deletes the channel ', named(channel.name), ' with ', h('b', {}, counted(channel.messages, 'message')),
          ' and the positions of ', h('b', {}, counted(stored, 'durable')), ', on all nodes. It cannot be undone.'),
      h('p', {}, 'If a client uses the name again, a new channel begins with sequence 1.'),
      clients.length === 0 ? '' : h('p', {class: 'warning'}, `In use by ${name(clients.slice(0, 5).join(', '))}${clients.length > 5 ? ' and others' : ''}.`)
    ],
    action: 'Delete channel',
    isDanger: true,
    run: () => perform('delete-channel', request),
    force: () => perform('delete-channel', {...request, force: true})
  });
}

export function purge(channel) {
  const upTo = h('input', {type: 'number', min: 1, value: channel.last_sequence, 'aria-label': 'Sequence', input: () => choose('up_to')});
  const age = h('input', {type: 'number', min: 1, value: 7, 'aria-label': 'Age', input: () => choose('older')});
  const unit = h('select', {'aria-label': 'Unit', change: () => choose('older')}, ...Object.keys(UNITS).map(each => h('option', {}, each)));
  unit.value = 'days';
  const ways = ['older', 'up_to', 'all'].map(value => h('input', {type: 'radio', name: 'way', value, change: describe}));
  const sentence = h('p', {});
  const chosen = () => ways.find(way => way.checked)?.value;

  function choose(value) {
    ways.find(way => way.value === value).checked = true;
    describe();
  }

  function describe() {
    const what = {
      older: `the messages that are older than ${age.value} ${unit.value}`,
      up_to: `the messages up to number ${upTo.value}`,
      all: `all ${counted(channel.messages, 'message')}`
    }[chosen()];
    sentence.replaceChildren(`This deletes ${what} of the channel `, named(channel.name),
        ', on all nodes and also for consumers that have not got them yet. It cannot be undone.');
  }

  function request() {
    const way = {
      older: {older_than_millis: Math.round(Number(age.value) * UNITS[unit.value])},
      up_to: {up_to: Number(upTo.value)},
      all: {all: true}
    }[chosen()];
    return {...channelOf(channel), ...way};
  }

  confirm({
    title: 'Delete messages',
    content: [
      h('label', {class: 'way'}, ways[0], ' older than ', age, unit),
      h('label', {class: 'way'}, ways[1], ' up to number ', upTo),
      h('label', {class: 'way'}, ways[2], ` all ${count(channel.messages)}`),
      sentence
    ],
    action: 'Delete messages',
    isDanger: true,
    run: async say => {
      let answer = await change('purge', request());
      while (answer.unfinished) {
        say(name(answer.paragraphs.join(' ')));
        answer = await change('purge', {...channelOf(channel), up_to: answer.last_sequence});
      }
      notify(name(answer.paragraphs.join(' ')));
      dispatchEvent(new Event('changed'));
    }
  });
  choose('older');
}

export function publish(channelName = '') {
  const channel = h('input', {value: channelName, required: true, autocapitalize: 'none', spellcheck: 'false', readonly: channelName !== ''});
  const text = h('textarea', {rows: 6, spellcheck: 'false'});
  confirm({
    title: 'Publish a message',
    content: [
      h('label', {}, 'Channel ', channel),
      h('label', {}, 'Message ', text),
      h('p', {class: 'hint'}, 'All consumers of the channel get it. A channel that does not exist is created.')
    ],
    action: 'Publish',
    run: () => perform('publish', {channel: channel.value, texts: [text.value]})
  });
  (channelName ? text : channel).focus();
}

export function createChannel() {
  const channel = h('input', {required: true, autocapitalize: 'none', spellcheck: 'false'});
  confirm({
    title: 'Create a channel',
    content: [
      h('label', {}, 'Channel ', channel),
      h('p', {class: 'hint'}, 'It has no messages, and the limits that are set for its name.')
    ],
    action: 'Create channel',
    run: () => perform('create-channel', {channel: channel.value})
  });
  channel.focus();
}

/** A field for a number, perhaps with a unit. The largest unit is chosen in which the number is whole. */
function limitField({parameter, title, units = {'': 1}}, limits) {
  const former = limits[parameter];
  const names = Object.keys(units);
  const unit = h('select', {'aria-label': `Unit of ${title}`}, ...names.map(each => h('option', {}, each)));
  unit.value = names.findLast(each => former % units[each] === 0) ?? names[0];
  const number = h('input', {type: 'number', min: 0, step: 'any', placeholder: 'unlimited', 'aria-label': title, value: former ? former / units[unit.value] : ''});
  const source = limits.set_for[limits.set_by_operator.indexOf(parameter.replace('_millis', ''))]; // a pattern, or empty for this channel
  return {
    parameter,
    element: h('label', {class: 'limit'}, h('span', {}, title, source !== undefined && h('small', {}, ` \u00b7 set for ${name(source) || 'this channel'}`)), number, names.length > 1 && unit),
    change: () => {
      const wanted = Math.ceil(Number(number.value) * units[unit.value]); // never down to 0, which is unlimited
      return wanted === former ? {} : {[parameter]: wanted};
    },
    disable: isDisabled => {
      number.disabled = isDisabled;
      unit.disabled = isDisabled;
    }
  };
}

export async function limitChannel(channelName) {
  let channel;
  try {
    channel = (await ask('channels', {channel: channelName})).channels[0];
  } catch (refusal) {
    if (!(refusal instanceof Refusal)) {
      throw refusal;
    }
    notify(name(refusal.message));
    return;
  }
  const {limits} = channel;
  const fields = LIMITS.map(limit => limitField(limit, limits));
  const reset = h('input', {type: 'checkbox', change: () => fields.forEach(field => field.disable(reset.checked))});
  confirm({
    title: 'Limit a channel',
    content: [
      h('p', {}, 'The channel ', named(channelName), ' has these limits. Those that you change come before the configuration, on all nodes.'),
      ...fields.map(field => field.element),
      limits.set_for.includes('') ? h('label', {}, h('span', {}, reset, ' Remove the limits set for this channel')) : '',
      h('p', {class: 'warning'}, 'Messages beyond the limits are deleted at once, the oldest first. It cannot be undone.')
    ],
    action: 'Set limits',
    isDanger: true,
    run: () => perform('limit-channel',
        {...channelOf(channel), ...reset.checked ? {reset: true} : Object.assign({}, ...fields.map(field => field.change()))})
  });
}

/** The parameters that name a durable or a queue group. */
function durable(consumer) {
  return {
    channel: consumer.channel,
    consumer_id: consumer.consumer_id,
    name: consumerName(consumer),
    client_id: consumer.queue_group ? '' : consumer.members[0].client_id
  };
}

export function moveDurable(consumer) {
  const clients = clientsOf([consumer]);
  const hourAgo = time(Date.now() - UNITS.hours).replace(' ', 'T');
  const number = h('input', {type: 'number', min: 1, value: consumer.last_sent + 1, 'aria-label': 'Number', input: () => choose('number')});
  const since = h('input', {type: 'datetime-local', step: 1, value: hourAgo, 'aria-label': 'Time', input: () => choose('time')});
  const ways = ['number', 'time', 'start', 'end'].map(value => h('input', {type: 'radio', name: 'way', value, required: true}));
  const places = {
    number: () => ({to_sequence: Number(number.value)}),
    time: () => ({to_time_millis: new Date(since.value).getTime() || 0}),
    start: () => ({to_start: true}),
    end: () => ({to_end: true})
  };

  function choose(value) {
    ways.find(way => way.value === value).checked = true;
  }

  confirm({
    title: 'Move a durable',
    content: [
      h('p', {}, `The ${consumerTitle(consumer)} of the channel `, named(consumer.channel), ' continues with'),
      h('label', {class: 'way'}, ways[0], ' message number ', number),
      h('label', {class: 'way'}, ways[1], ' the first message since ', since),
      h('label', {class: 'way'}, ways[2], ' the oldest message that is stored'),
      h('label', {class: 'way'}, ways[3], ' messages that are published from now on'),
      h('p', {}, 'Messages from there on are delivered, again if need be. All earlier ones count as acknowledged.'),
      clients.length === 0 ? '' : h('p', {class: 'warning'}, `In use by ${name(clients.join(', '))}. Acknowledgements of earlier deliveries `
          + 'that are still to come count for repeated messages, too.')
    ],
    action: 'Move durable',
    isDanger: true,
    run: () => perform('move-durable', {...durable(consumer), ...places[ways.find(way => way.checked).value]()})
  });
}

export function deleteDurable(consumer) {
  const clients = clientsOf([consumer]);
  const request = durable(consumer);
  confirm({
    title: 'Delete a durable',
    content: [
      h('p', {}, `This deletes the ${consumerTitle(consumer)} of the channel `, named(consumer.channel),
          ' with its position. The messages stay. It cannot be undone.'),
      h('p', {}, consumer.lag > 0 ? `It has not acknowledged ${counted(consumer.lag, 'message')} yet.` : 'It has acknowledged everything.'),
      clients.length === 0 ? '' : h('p', {class: 'warning'}, `In use by ${name(clients.join(', '))}.`)
    ],
    action: 'Delete durable',
    isDanger: true,
    run: () => perform('delete-durable', request),
    force: () => perform('delete-durable', {...request, force: true})
  });
}

function streamOf(stream) {
  return {stream: `${stream.account}/${stream.name}`, stream_id: stream.stream_id};
}

export function deleteStream(stream) {
  confirm({
    title: 'Delete a stream',
    content: [h('p', {}, 'This deletes the stream ', named(stream.path), ' with ', h('b', {}, counted(stream.messages, 'message')), ' and ',
        h('b', {}, counted(stream.consumers, 'consumer')), ', on all nodes. It cannot be undone.')],
    action: 'Delete stream',
    isDanger: true,
    run: () => perform('delete-stream', streamOf(stream))
  });
}

export function deleteStreamConsumer(consumer) {
  confirm({
    title: 'Delete a consumer',
    content: [
      h('p', {}, 'This deletes the consumer ', named(consumer.name), ' of the stream ', named(consumer.path), ' with its position. It cannot be undone.'),
      h('p', {}, consumer.lag > 0 ? `It has not acknowledged ${counted(consumer.lag, 'message')} yet.` : 'It has acknowledged everything.'),
      h('p', {}, 'A stream with interest retention also deletes the messages that no other consumer needs.')
    ],
    action: 'Delete consumer',
    isDanger: true,
    run: () => perform('delete-consumer', {stream: `${consumer.account}/${consumer.stream}`, name: consumer.name})
  });
}

export function disconnect(clientId, subscriptions) {
  confirm({
    title: 'Disconnect a client',
    content: [
      h('p', {}, 'This ends the session of the streaming client ', named(clientId),
          subscriptions === undefined ? '' : ` and its ${counted(subscriptions, 'subscription')}`, '.'),
      h('p', {}, 'Its durables keep their positions. The client notices it within some seconds, and may connect again.')
    ],
    action: 'Disconnect',
    isDanger: true,
    run: () => perform('disconnect', {client_id: clientId})
  });
}
