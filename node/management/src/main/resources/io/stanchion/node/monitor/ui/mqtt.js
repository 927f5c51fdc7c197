// The MQTT clients of this node.

import {askPage} from './api.js';
import {Table} from './dom.js';
import {count, name} from './text.js';

export const mqttTable = new Table([
  {title: 'Client ID', text: client => name(client.mqtt_client), order: client => client.mqtt_client},
  {title: 'Address', kind: 'minor unbroken', text: client => client.ip, order: client => client.ip},
  {title: 'Connected for', text: client => client.uptime, order: client => client.start},
  figure('Messages in', 'in_msgs'),
  figure('Messages out', 'out_msgs'),
  figure('Subscriptions', 'subscriptions')
], client => client.cid, 'No MQTT client is connected to this node.');

function figure(title, field) {
  return {title, kind: 'number minor', text: client => count(client[field] ?? 0), order: client => client[field] ?? 0};
}

/** Those among the 1024 connections that were active last. Null if the node has no port for MQTT. */
export async function findMqttClients() {
  const {mqtt} = await askPage('varz');
  return mqtt.port ? (await askPage('connz?sort=last&limit=1024')).connections.filter(client => client.mqtt_client) : null;
}
