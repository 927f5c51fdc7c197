// The state of the cluster, which the frame around every page shows.

import {ask, askPage, askServer} from './api.js';
import {findLinks, isInTrouble} from './links.js';
import {counted} from './text.js';

/** The latest answers. The event `cluster` announces new ones. `links` is null if none are configured. */
export const cluster = {id: '', isAnswered: false, server: {}, nodes: [], leader: '', totals: {}, attention: [], links: null, hasMqtt: false,
  hasStreams: false, lacksOverview: false, lacksConsumers: false};

/** The messages that a channel or a stream gets; undefined if that is not known yet. */
export function perSecond(store) {
  return store.messages_per_minute === undefined ? undefined : store.messages_per_minute / 60;
}

/** A process that waits for a shared store. A follower of a cluster has the same state, but it has a role, and data. */
export function isStandby() {
  return cluster.server.state === 'FT_STANDBY' && !cluster.server.role;
}

export function isWell(node) {
  return node.reached && node.ready && !node.state;
}

/** A leader that is busy, or has an older version, refuses this. The other pages may work nevertheless. */
async function tryRefreshOverview() {
  try {
    const {totals, consumers, stream_consumers: streamConsumers, jetstream, unfinished} = await ask('overview');
    Object.assign(cluster, {totals, attention: [...streamConsumers, ...consumers], hasStreams: jetstream, lacksConsumers: unfinished});
    return true;
  } catch (refusal) {
    if (!refusal.kind) {
      throw refusal;
    }
    return false;
  }
}

export async function refreshCluster() {
  try {
    cluster.server = await askServer();
    cluster.id = cluster.server.cluster_id;
    if (isStandby()) {
      Object.assign(cluster, {nodes: [], totals: {}, attention: []});
    }
    const [{nodes, leader}, varz] = await Promise.all([ask('cluster'), askPage('varz')]);
    Object.assign(cluster, {nodes, leader, hasMqtt: Boolean(varz.mqtt?.port), links: await findLinks(varz)});
    cluster.hasStreams ||= Boolean(varz.jetstream?.config);
    cluster.lacksOverview = Boolean(leader) && !await tryRefreshOverview();
    cluster.isAnswered = true;
  } catch (refusal) {
    cluster.isAnswered = false;
    throw refusal;
  } finally {
    dispatchEvent(new Event('cluster'));
  }
}

/** What is wrong, in a few words each. */
export function findings() {
  const {nodes, totals: {stuck_consumers: stuck, offline_consumers: offline, offline_lag_max: lag, slow_consumers: slow}} = cluster;
  const waiting = nodes.filter(node => node.state.startsWith('waiting for an import')).length;
  const sick = nodes.filter(node => !isWell(node)).length - waiting;
  const badLinks = cluster.links?.filter(isInTrouble).length;
  return {
    troubles: [
      !cluster.isAnswered && !isStandby() && 'no answer',
      !cluster.leader && nodes.length > 0 && 'no leader',
      sick > 0 && `${counted(sick, 'node')} in trouble`,
      badLinks > 0 && `${counted(badLinks, 'link')} in trouble`,
      stuck > 0 && `${counted(stuck, 'consumer')} stuck`
    ].filter(Boolean),
    warnings: [
      isStandby() && 'standby',
      cluster.isAnswered && cluster.lacksOverview && 'the leader is busy or has an older version',
      cluster.isAnswered && cluster.lacksConsumers && 'not all consumers were checked',
      waiting > 0 && 'waiting for an import, no client is served',
      offline > 0 && `${counted(offline, 'offline durable')} ${offline > 1 ? 'up to ' : ''}${counted(lag, 'message')} behind`,
      slow > 0 && `${counted(slow, 'consumer')} far behind`
    ].filter(Boolean)
  };
}
