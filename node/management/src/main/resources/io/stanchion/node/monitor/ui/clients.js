// The sessions of NATS Streaming, and the connections of this node.

import {disconnect} from './actions.js';
import {ask, askPage} from './api.js';
import {h, heading, panel} from './dom.js';
import {addPage} from './router.js';
import {figure, Table} from './table.js';
import {name, size} from './text.js';

const SESSIONS = {
  columns: [
    {title: 'Client ID', sort: 'client_id', text: client => name(client.client_id)},
    {title: 'Node', sort: 'node', text: client => client.node || 'not connected', mark: client => client.node ? '' : 'badge stuck'},
    figure('Subscriptions', 'subscriptions', {isMinor: true}),
    figure('Not acknowledged', 'unacknowledged', {isMinor: true}),
    figure('Heartbeats missed', 'heartbeats_missed', {isMinor: true}),
    {title: '', kind: 'number', text: () => 'Disconnect\u2026', press: client => disconnect(client.client_id, client.subscriptions)}
  ],
  key: client => client.client_id,
  empty: 'No NATS Streaming client is connected.',
  search: 'Search client IDs',
  inUrl: true,
  load: async selection => {
    const {clients, total} = await ask('clients', selection);
    return {items: clients, total};
  }
};

/** `/connz` has its own names for the orders, and only one direction for each. */
const CONNECTIONS = {
  columns: [
    {title: 'Name', text: client => name(client.name || client.mqtt_client || `connection ${client.cid}`)},
    {title: 'Address', kind: 'minor unbroken', text: client => client.ip},
    {title: 'Library', kind: 'minor', text: client => client.mqtt_client ? 'MQTT' : name(`${client.lang ?? ''} ${client.version ?? ''}`)},
    {title: 'Connected for', kind: 'number minor', text: client => client.uptime},
    {...figure('Subscriptions', 'subscriptions', {isMinor: true}), sort: 'subs'},
    {...figure('Messages in', 'in_msgs'), sort: 'msgs_from'},
    {...figure('Messages out', 'out_msgs'), sort: 'msgs_to'},
    {...figure('Backlog', 'pending_bytes', {format: size, isMinor: true}), sort: 'pending'}
  ].map(column => ({...column, isDescendingOnly: true})),
  key: client => client.cid,
  empty: 'No client is connected to this node.',
  sort: 'cid',
  load: async ({sort, offset, limit}) => {
    const {connections, total} = await askPage(`connz?${new URLSearchParams({sort, offset, limit})}`);
    return {items: connections ?? [], total};
  }
};

addPage('clients', {open: () => {
  const [sessions, connections] = [new Table(SESSIONS), new Table(CONNECTIONS)];
  return {
    element: h('div', {}, heading('Clients'), panel('NATS Streaming sessions', sessions.element), panel('Connections to this node', connections.element)),
    refresh: () => Promise.all([sessions.refresh(), connections.refresh()])
  };
}});
