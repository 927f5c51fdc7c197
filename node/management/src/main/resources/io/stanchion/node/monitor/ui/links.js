// The links of this node to other NATS servers.

import {askPage} from './api.js';
import {figure} from './table.js';
import {name, size} from './text.js';

export const LINK_COLUMNS = [
  {title: 'Server or cluster', sort: 'name', text: link => name(link.name)},
  {title: 'Role', sort: 'kind', text: link => link.kind},
  {title: 'State', text: state, mark: link => isInTrouble(link) ? 'badge stuck' : 'badge'},
  {title: 'Account', sort: 'account', kind: 'minor', text: link => name(link.account ?? 'all')},
  {title: 'Address', sort: 'address', kind: 'minor unbroken', text: link => link.address},
  {title: 'Round trip', kind: 'number minor', text: link => link.rtt?.replace(/(\.\d)\d+/, '$1') ?? ''},
  figure('Backlog', 'backlog', {format: size, isMinor: true}),
  figure('Messages in', 'in_msgs', {isMinor: true}),
  figure('Messages out', 'out_msgs', {isMinor: true}),
  figure('Subscriptions', 'subscriptions', {isMinor: true})
];

function state(link) {
  if (link.isDown) {
    return 'not connected';
  }
  return {rival: 'same streaming cluster ID', standby: 'connected, streaming on another node'}[link.streaming] ?? 'connected';
}

export function isInTrouble(link) {
  return link.isDown || link.streaming === 'rival';
}

function established(kind, id, title, link, streaming = link.streaming) {
  return {...link, key: id, kind, name: title, streaming, backlog: link.pending_bytes ?? link.pending_size,
    address: `${link.ip.includes(':') ? `[${link.ip}]` : link.ip}:${link.port}`};
}

function missing(kind, remotes = []) {
  return remotes.filter(remote => !remote.connected).map((remote, i) => {
    const addresses = remote.urls ?? [];
    return {key: `${kind} ${i}`, kind, name: remote.name ?? addresses.join(', '), account: remote.local_account, address: addresses[0] ?? '', isDown: true};
  });
}

/** The established links, and the configured ones that are missing. Null if the node has no port for links, and dials none. */
export async function findLinks({leaf, gateway, cluster}) {
  if (!leaf.port && !leaf.remotes && !gateway.port && !cluster.cluster_port) {
    return null;
  }
  const [leafz, gatewayz, routez] = await Promise.all(['leafz', 'gatewayz', 'routez'].map(askPage));
  const ofGateway = (kind, title, {connection, streaming}) => established(kind, connection.cid, title, connection, streaming);
  return [
    ...leafz.leafs.map(link => established(link.is_spoke ? 'hub' : 'leaf node', link.id, link.name, link)),
    ...Object.entries(gatewayz.outbound_gateways).map(([title, link]) => ofGateway('outbound gateway', title, link)),
    ...Object.entries(gatewayz.inbound_gateways).flatMap(([title, links]) => links.map(link => ofGateway('inbound gateway', title, link))),
    // The other nodes of this cluster have no such field.
    ...routez.routes.filter(link => 'subscriptions' in link).map(link => established('route', link.rid, link.remote_name, link)),
    ...missing('hub', leaf.remotes),
    ...missing('outbound gateway', gateway.gateways),
    ...missing('route', cluster.remotes)
  ];
}
