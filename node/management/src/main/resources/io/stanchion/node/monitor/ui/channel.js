// The page of one channel.

import {deleteChannel, limitChannel, purge} from './actions.js';
import {ask, Refusal} from './api.js';
import {publish} from './compose.js';
import {consumerTable} from './consumers.js';
import {DetailPage, restricted} from './details.js';
import {FIGURES, MessageBrowser} from './messages.js';
import {addPage, link} from './router.js';
import {count} from './text.js';

async function findChannel(channel) {
  const found = (await ask('channels', {channel, limit: 1})).channels.find(each => each.name === channel);
  if (!found) {
    throw Refusal.of(`there is no channel "${channel}"`, 404);
  }
  return found;
}

addPage('channel', {section: 'channels', open: channel => new DetailPage({
  title: channel,
  parent: ['Channels', link('channels')],
  load: () => findChannel(channel),
  id: found => found.channel_id,
  actions: {'Publish': () => publish(channel), 'Limits': limitChannel, 'Delete messages': purge, 'Delete channel': deleteChannel},
  figures: {...FIGURES, Subscriptions: ({online, subscriptions}) => [count(online), subscriptions > online ? `and ${count(subscriptions - online)} offline` : '']},
  tabs: {
    Messages: () => restricted('the messages', () => new MessageBrowser({channel}, message => publish(channel, message))),
    Consumers: () => consumerTable({channel})
  }
})});
