// The MQTT sessions of the cluster, with and without a connection.

import {ask} from './api.js';
import {addList} from './lists.js';
import {figure} from './table.js';
import {duration, name} from './text.js';

addList('mqtt', 'MQTT sessions', {
  columns: [
    {title: 'Client ID', sort: 'client_id', text: session => name(`${session.account === '$G' ? '' : `${session.account}/`}${session.client_id}`)},
    {title: 'State', sort: 'online', text: session => session.online ? 'online' : 'offline', mark: session => session.online ? 'badge' : 'badge offline'},
    {title: 'Session', sort: 'persistent', kind: 'minor', text: session => session.persistent ? 'persistent' : 'clean'},
    {title: 'Topic filters', kind: 'minor', mark: () => 'mono clamped',
      text: ({filters, subscriptions}) => name(filters.join(' ')) + (subscriptions > filters.length ? ` and ${subscriptions - filters.length} more` : '')},
    figure('Offline for', 'offline_millis', {format: duration, isMinor: true}),
    figure('Queued', 'queued')
  ],
  key: session => JSON.stringify([session.account, session.client_id]),
  empty: 'There are no MQTT sessions.',
  search: 'Search client IDs and topics',
  load: async selection => {
    const {mqtt_sessions: items, total, paragraphs} = await ask('mqtt-sessions', selection);
    return {items, total, remark: paragraphs.join(' ')};
  }
});
