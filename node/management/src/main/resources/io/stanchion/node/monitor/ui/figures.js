// Rates and latencies, from the counters of the nodes at different times.

import {h, setText} from './dom.js';
import {count, latency, rate, size} from './text.js';

const KEPT = 150;

/** Rates are means over this time, so that they can be read. */
const WINDOW_MILLIS = 8_000;

/** More entries than that are not made within this time. */
const RECENT = 10;

/** What the nodes, channels (by name) and streams (by ID) have counted, the latest last. */
const history = [];

/** Notes what was counted now. */
export function note(nodes, channels, streams) {
  history.push({
    millis: performance.now(),
    nodes: new Map(nodes.filter(node => node.reached).map(node => [node.node_id, node])),
    sequences: new Map([...channels.map(channel => [channel.name, channel.last_sequence]),
      ...streams.map(stream => [stream.stream_id, stream.last_sequence])])
  });
  if (history.length > KEPT) {
    history.shift();
  }
  history.at(-RECENT)?.sequences.clear(); // there can be thousands of channels
}

/** The entry with which the one at that place is compared. */
function earlier(place) {
  let from = place - 1;
  while (from > 0 && history[place].millis - history[from].millis < WINDOW_MILLIS) {
    from--;
  }
  return history[from];
}

/** Messages per second that were published to a channel. */
export function channelRate(name) {
  return sequenceRate(name);
}

export function streamRate(stream) {
  return sequenceRate(stream.stream_id);
}

function sequenceRate(key) {
  const now = history.at(-1);
  const before = earlier(history.length - 1);
  const first = before?.sequences.get(key);
  return first === undefined ? undefined : Math.max(0, (now.sequences.get(key) - first) * 1000 / (now.millis - before.millis));
}

/** The growth of a counter, over all nodes that have not restarted meanwhile. */
function growth(now, before, counter) {
  let sum = 0;
  for (const [id, node] of now.nodes) {
    const old = before.nodes.get(id);
    sum += old && counter(node) >= counter(old) ? counter(node) - counter(old) : 0;
  }
  return sum;
}

function perSecond(place, counter) {
  const before = earlier(place);
  return before && growth(history[place], before, counter) * 1000 / (history[place].millis - before.millis);
}

/** The time in microseconds within which this part of the publishes was acknowledged. */
function quantile(place, part) {
  const before = earlier(place);
  const bounds = [...history[place].nodes.values()][0]?.publish_latency ?? [];
  if (!before || bounds.length === 0) {
    return undefined;
  }
  const counts = bounds.map((_, i) => growth(history[place], before, node => node.publish_latency[i]?.publishes ?? 0));
  let wanted = counts.reduce((sum, each) => sum + each, 0) * part;
  if (wanted === 0) {
    return undefined;
  }
  for (let i = 0; i < counts.length; i++) {
    if (counts[i] >= wanted) {
      const from = i === 0 ? 0 : bounds[i - 1].up_to_micros;
      return from + ((bounds[i].up_to_micros || 2 * from) - from) * wanted / counts[i];
    }
    wanted -= counts[i];
  }
  return undefined;
}

const FIGURES = [
  {title: 'Published', unit: 'per second', text: rate, value: place => perSecond(place, node => node.published_messages)},
  {title: 'Delivered', unit: 'per second', text: rate, value: place => perSecond(place, node => node.delivered_messages)},
  {title: 'Publish latency, median', unit: '', text: latency, value: place => quantile(place, 0.5)},
  {title: 'Publish latency, 99 %', unit: '', text: latency, value: place => quantile(place, 0.99)}
];

/** @param stores channels and streams */
export function showFigures(parent, stores) {
  if (!parent.firstChild) {
    parent.append(...[...FIGURES, {title: 'Stored messages', unit: ''}].map(figure => h('div', {class: 'figure'},
        h('span', {class: 'title'}, figure.title), h('b', {}, '\u2013'), h('span', {class: 'unit'}, figure.unit), line())));
  }
  FIGURES.forEach((figure, i) => {
    const values = history.map((_, place) => figure.value(place));
    const box = parent.children[i];
    setText(box.children[1], figure.text(values.at(-1)) || '\u2013');
    draw(box.lastChild, values);
  });
  const stored = parent.lastChild;
  setText(stored.children[1], count(stores.reduce((sum, store) => sum + store.messages, 0)));
  setText(stored.children[2], `${size(stores.reduce((sum, store) => sum + store.bytes, 0))}`);
}

function line() {
  const picture = document.createElementNS('http://www.w3.org/2000/svg', 'svg');
  picture.setAttribute('viewBox', `0 0 ${KEPT - 1} 20`);
  picture.setAttribute('preserveAspectRatio', 'none');
  picture.setAttribute('aria-hidden', 'true');
  picture.append(document.createElementNS('http://www.w3.org/2000/svg', 'path'));
  return picture;
}

/** The latest value is on the right. */
function draw(picture, values) {
  const highest = Math.max(1e-9, ...values.map(value => value ?? 0));
  const from = KEPT - values.length;
  const points = values.map((value, i) => value === undefined ? '' : `${from + i} ${(19 - 17 * value / highest).toFixed(1)}`)
      .filter(point => point !== '');
  picture.firstChild.setAttribute('d', points.length > 1 ? `M${points.join('L')}` : '');
}
