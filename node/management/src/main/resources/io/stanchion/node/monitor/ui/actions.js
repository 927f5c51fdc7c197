// What an operator can change. Each dialog names what will happen.

import {change} from './api.js';
import {streamOf} from './compose.js';
import {confirm, named, notify, perform} from './dialogs.js';
import {h} from './dom.js';
import {link} from './router.js';
import {consumerName, consumerTitle, count, counted, name, qualified, time} from './text.js';

const UNITS = {minutes: 60_000, hours: 3_600_000, days: 86_400_000};
export const TIMES = {seconds: 1_000, ...UNITS};
export const SIZES = {bytes: 1, KB: 2 ** 10, MB: 2 ** 20, GB: 2 ** 30};

/** The limits of a channel, with the names of the parameters. */
const LIMITS = [
  {parameter: 'max_msgs', title: 'Messages'},
  {parameter: 'max_bytes', title: 'Size', units: SIZES},
  {parameter: 'max_age_millis', title: 'Age of a message', units: TIMES},
  {parameter: 'max_inactivity_millis', title: 'Time without use, then the channel is deleted', units: TIMES},
  {parameter: 'max_subs', title: 'Subscriptions'}
];

/** Deletes what the page shows, and goes to its list. */
async function remove(word, parameters, list) {
  notify(name((await change(word, parameters)).paragraphs.join(' ')));
  location.hash = link(list);
}

function clientsOf({members = []}) {
  return [...new Set(members.filter(member => member.online).map(member => member.client_id))];
}

/** The parameters that name a channel. With its ID, a new one of the same name is left alone. */
function channelOf({name, channel_id}) {
  return {channel: name, channel_id};
}

export function deleteChannel(channel) {
  const request = channelOf(channel);
  confirm({
    title: 'Delete a channel',
    content: [
      h('p', {}, 'This deletes the channel ', named(channel.name), ' with ', h('b', {}, counted(channel.messages, 'message')),
          ' and the positions of ', h('b', {}, counted(channel.subscriptions, 'subscription')), ', on all nodes. It cannot be undone.'),
      h('p', {}, 'If a client uses the name again, a new channel begins with sequence 1.'),
      channel.online > 0 && h('p', {class: 'warning'}, `In use by ${counted(channel.online, 'subscription')}.`)
    ],
    action: 'Delete channel',
    isDanger: true,
    run: () => remove('delete-channel', request, 'channels'),
    force: () => remove('delete-channel', {...request, force: true}, 'channels')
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

/** A field for a limit, perhaps with a unit. The largest unit is chosen in which the number is whole. */
export function amountField(key, label, former, units = {'': 1}) {
  const names = Object.keys(units);
  const unit = h('select', {'aria-label': `Unit of ${label[0]}`}, ...names.map(each => h('option', {}, each)));
  unit.value = names.findLast(each => former % units[each] === 0) ?? names[0];
  const number = h('input', {type: 'number', name: key, min: 0, step: 'any', placeholder: 'unlimited', 'aria-label': label[0],
    value: former ? former / units[unit.value] : ''});
  return {
    element: h('label', {class: 'limit'}, h('span', {}, ...label), number, names.length > 1 && unit),
    value: () => Math.ceil(Number(number.value) * units[unit.value]), // never down to 0, which is unlimited
    disable: isDisabled => number.disabled = unit.disabled = isDisabled
  };
}

function limitField({parameter, title, units}, limits) {
  const source = limits.set_for[limits.set_by_operator.indexOf(parameter.replace('_millis', ''))]; // a pattern, or empty for this channel
  const field = amountField(parameter, [title, source !== undefined && h('small', {}, ` \u00b7 set for ${name(source) || 'this channel'}`)], limits[parameter], units);
  return {...field, change: () => field.value() === limits[parameter] ? {} : {[parameter]: field.value()}};
}

export function limitChannel(channel) {
  const {limits} = channel;
  const fields = LIMITS.map(limit => limitField(limit, limits));
  const reset = h('input', {type: 'checkbox', change: () => fields.forEach(field => field.disable(reset.checked))});
  confirm({
    title: 'Limit a channel',
    content: [
      h('p', {}, 'The channel ', named(channel.name), ' has these limits. Those that you change come before the configuration, on all nodes.'),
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

function streamConsumer(consumer) {
  return {...streamOf({...consumer, name: consumer.stream}), name: consumer.name};
}

/** The words that name a consumer of either protocol in a sentence. */
function mention(consumer) {
  return consumer.stream ? ['consumer ', named(consumer.name), ' of the stream ', named(qualified(consumer.account, consumer.stream))]
    : [`${consumerTitle(consumer)} of the channel `, named(consumer.channel)];
}

export function skipMessage(consumer, sequence) {
  const {channel, name: title, client_id} = consumer.stream ? {} : durable(consumer);
  confirm({
    title: 'Skip a message',
    content: [
      h('p', {}, 'Message ', h('b', {}, count(sequence)), ' counts as acknowledged by the ', ...mention(consumer), ', and is not delivered to it again.'),
      consumer.ack_policy === 'all' && h('p', {class: 'warning'}, 'Its ack policy is all, so all earlier messages count as acknowledged too.'),
      consumer.deletes_acknowledged ? h('p', {class: 'warning'}, 'The stream deletes the message unless another consumer needs it. Download it first to keep it.')
        : h('p', {}, 'The message stays stored, and other consumers are not affected.')
    ],
    action: 'Skip message',
    isDanger: true,
    run: () => consumer.stream ? perform('skip-consumer', {...streamConsumer(consumer), sequence})
      : perform('skip-durable', {channel, channel_id: consumer.channel_id, name: title, client_id, sequence})
  });
}

export function resendDeadLetters(consumer) {
  const {channel, name: title, client_id} = consumer.stream ? {} : durable(consumer);
  const request = consumer.stream ? streamConsumer(consumer) : {channel, name: title, client_id};
  confirm({
    title: 'Resend dead letters',
    content: [
      h('p', {}, 'The ', ...mention(consumer), ' gets its dead letters again, except those that were sent back before. No other consumer gets them.'),
      h('p', {}, 'The letters stay stored. A message that fails again becomes a new dead letter.')
    ],
    action: 'Resend dead letters',
    run: async say => {
      let answer = await change('resend', request);
      const done = [...answer.paragraphs];
      while (answer.unfinished) {
        say(name(answer.paragraphs.join(' ')));
        answer = await change('resend', {...request, up_to: answer.last_sequence});
        done.push(...answer.paragraphs);
      }
      notify(name(done.join('; ')));
      dispatchEvent(new Event('changed'));
    }
  });
}

export function pauseConsumer(consumer) {
  const length = amountField('length', ['Length of the pause'], UNITS.hours, UNITS);
  Object.assign(length.element.querySelector('input'), {required: true, min: 0.01, placeholder: ''});
  confirm({
    title: 'Pause a consumer',
    content: [h('p', {}, 'The ', ...mention(consumer), ' delivers nothing until the pause ends, or until you resume it. The limits of the stream still apply.'),
      length.element],
    action: 'Pause consumer',
    run: () => perform('pause-consumer', {...streamConsumer(consumer), for_millis: length.value()})
  });
}

export function pauseDurable(consumer) {
  confirm({
    title: 'Pause a consumer',
    content: [h('p', {}, 'The subscribers of the ', ...mention(consumer), ' get nothing until you resume it. The limits of the channel still apply.')],
    action: 'Pause consumer',
    run: () => perform('pause-durable', durable(consumer))
  });
}

export function resumeConsumer(consumer) {
  confirm({
    title: 'Resume a consumer',
    content: [h('p', {}, 'The ', ...mention(consumer), ' continues where it was paused.')],
    action: 'Resume consumer',
    run: () => consumer.stream ? perform('pause-consumer', {...streamConsumer(consumer), for_millis: 0})
      : perform('pause-durable', {...durable(consumer), resume: true})
  });
}

export function moveConsumer(consumer) {
  const clients = clientsOf(consumer);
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
    title: 'Move a consumer',
    content: [
      h('p', {}, 'The ', ...mention(consumer), ' continues with'),
      h('label', {class: 'way'}, ways[0], ' message number ', number),
      h('label', {class: 'way'}, ways[1], ' the first message since ', since),
      h('label', {class: 'way'}, ways[2], ' the oldest message that is stored'),
      h('label', {class: 'way'}, ways[3], ' messages that are published from now on'),
      h('p', {}, 'Messages from there on are delivered, again if need be. All earlier ones count as acknowledged.'),
      consumer.deletes_acknowledged && h('p', {class: 'warning'}, 'The stream deletes the earlier messages unless another consumer needs them.'),
      clients.length === 0 ? '' : h('p', {class: 'warning'}, `In use by ${name(clients.join(', '))}. Acknowledgements of earlier deliveries `
          + 'that are still to come count for repeated messages, too.')
    ],
    action: 'Move consumer',
    isDanger: true,
    run: () => perform(consumer.stream ? 'move-consumer' : 'move-durable',
        {...consumer.stream ? streamConsumer(consumer) : durable(consumer), ...places[ways.find(way => way.checked).value]()})
  });
}

export function deleteDurable(consumer) {
  const clients = clientsOf(consumer);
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
    run: () => remove('delete-durable', request, 'consumers'),
    force: () => remove('delete-durable', {...request, force: true}, 'consumers')
  });
}

export function purgeStream(stream) {
  const upTo = h('input', {type: 'number', min: 1, required: true, value: stream.last_sequence});
  confirm({
    title: 'Delete messages',
    content: [h('label', {}, 'Up to and including sequence', upTo),
      h('p', {}, 'This deletes these messages of the stream ', named(stream.path), ', also for consumers that have not got them yet. It cannot be undone.')],
    action: 'Delete messages',
    isDanger: true,
    run: async say => {
      const request = {...streamOf(stream), up_to: upTo.value};
      let answer;
      do {
        answer = await change('purge-stream', request);
        say(name(answer.paragraphs.join(' ')));
      } while (answer.unfinished);
      notify(name(answer.paragraphs.join(' ')));
      dispatchEvent(new Event('changed'));
    }
  });
}

/** @param list the page to go to afterwards */
export function deleteStream(stream, list) {
  confirm({
    title: 'Delete a stream',
    content: [h('p', {}, 'This deletes the stream ', named(stream.path), ' with ', h('b', {}, counted(stream.messages, 'message')), ' and ',
        h('b', {}, counted(stream.consumers, 'consumer')), ', on all nodes. It cannot be undone.')],
    action: 'Delete stream',
    isDanger: true,
    run: () => remove('delete-stream', streamOf(stream), list)
  });
}

export function deleteStreamConsumer(consumer) {
  confirm({
    title: 'Delete a consumer',
    content: [
      h('p', {}, 'This deletes the ', ...mention(consumer), ' with its position. It cannot be undone.'),
      h('p', {}, consumer.lag > 0 ? `It has not acknowledged ${counted(consumer.lag, 'message')} yet.` : 'It has acknowledged everything.'),
      h('p', {}, 'A stream with interest retention also deletes the messages that no other consumer needs.')
    ],
    action: 'Delete consumer',
    isDanger: true,
    run: () => remove('delete-consumer', streamConsumer(consumer), 'consumers')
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
