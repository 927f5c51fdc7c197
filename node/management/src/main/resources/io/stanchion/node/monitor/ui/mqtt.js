// The MQTT sessions of the cluster, with and without a connection.

import {look} from './api.js';
import {restricted} from './details.js';
import {h, heading, panel} from './dom.js';
import {addPage} from './router.js';
import {figure, Table} from './table.js';
import {duration, name} from './text.js';

const sessionTable = () => new Table({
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
  inUrl: true,
  load: async selection => {
    const {mqtt_sessions: items, total, paragraphs} = await look('mqtt-sessions', selection);
    return {items, total, remark: paragraphs.join(' ')};
  }
});

addPage('mqtt', {open: () => {
  const sessions = restricted('the sessions', sessionTable);
  return {element: h('div', {}, heading('MQTT sessions'), panel('', sessions.element)), refresh: () => sessions.refresh()};
}});
