// The nodes of the cluster, and the links of this node.

import {cluster, isWell} from './cluster.js';
import {h, heading, panel, reconcile, setClass, setText} from './dom.js';
import {LINK_COLUMNS} from './links.js';
import {addPage} from './router.js';
import {figure, inMemory, Table} from './table.js';
import {count, counted, duration, size} from './text.js';

function role(node) {
  const plain = (node.role || 'single node').toLowerCase();
  if (!cluster.server.state?.startsWith('FT_')) {
    return plain;
  }
  return cluster.server.role ? `${plain}, ${node.role === 'Leader' ? 'active' : 'standby'}` : 'active';
}

/** A follower that is cut off does not know what it lacks, so it is also compared with the leader. */
function lag(node) {
  const leader = cluster.nodes.find(each => each.node_id === cluster.leader);
  const entries = Math.max(node.entries_behind, (leader?.applied_index ?? 0) - node.applied_index);
  return `${count(entries)} ${entries === 1 ? 'entry' : 'entries'}`;
}

function newCard() {
  return h('article', {class: 'node'}, h('b'), h('span'), h('small'), h('meter', {'aria-label': 'Disk in use', low: 0.8, high: 0.93, optimum: 0}), h('small'));
}

function showCard(card, node) {
  const [title, badge, facts, disk, free] = card.children;
  setText(title, node.node_id);
  setText(badge, node.reached ? role(node) : 'unreachable');
  setClass(badge, `badge ${!isWell(node) ? 'stuck' : node.node_id === cluster.leader ? '' : 'offline'}`);
  setText(facts, isWell(node) ? `${counted(node.connections, 'connection')} \u00b7 lag ${lag(node)}` : node.state || 'not ready');
  setClass(facts, isWell(node) ? '' : 'bad');
  disk.hidden = free.hidden = node.disk_total_bytes === 0;
  disk.value = disk.hidden ? 0 : 1 - node.disk_free_bytes / node.disk_total_bytes;
  setText(free, `${size(node.disk_free_bytes)} of ${size(node.disk_total_bytes)} free`);
}

export function nodeCards() {
  const cards = h('section', {class: 'nodes', 'aria-label': 'Nodes'});
  cards.show = () => reconcile(cards, cluster.nodes, node => node.node_id, newCard, showCard);
  return cards;
}

const COLUMNS = [
  {title: 'Node', sort: 'node_id', text: node => node.node_id},
  {title: 'Address', kind: 'minor unbroken', text: node => node.address},
  ...[
    {title: 'Version', sort: 'version', text: node => node.version},
    figure('Up for', 'uptime_millis', {format: duration}),
    figure('Applied entry', 'applied_index'),
    figure('Published', 'published_messages', {isMinor: true}),
    figure('Delivered', 'delivered_messages', {isMinor: true})
  ].map(column => ({...column, text: node => node.reached ? column.text(node) : ''}))
];

addPage('nodes', {open: () => {
  const cards = nodeCards();
  const nodes = new Table({columns: COLUMNS, key: node => node.node_id, empty: 'No node has answered yet.',
    load: selection => inMemory(cluster.nodes, selection)});
  const links = new Table({columns: LINK_COLUMNS, key: link => link.key, search: 'Search links', inUrl: true,
    empty: 'This node has no leaf node, gateway or route to another NATS server.', load: selection => inMemory(cluster.links ?? [], selection)});
  return {
    element: h('div', {}, heading('Nodes and links'), cards, panel('Nodes', nodes.element), panel('Links of this node', links.element)),
    onCluster: () => {
      cards.show();
      nodes.refresh();
      links.refresh();
    }
  };
}});
