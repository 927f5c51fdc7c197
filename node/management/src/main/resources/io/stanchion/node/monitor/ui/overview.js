// The first page: nodes, consumers that need attention, charts, and the busiest streams and channels.

import {ask} from './api.js';
import {Chart} from './chart.js';
import {cluster} from './cluster.js';
import {consumerCard} from './consumers.js';
import {button, h, heading, panel, reconcile, setText} from './dom.js';
import {CHANNELS, STREAMS} from './lists.js';
import {nodeCards} from './nodes.js';
import {addPage, link, query, setQuery} from './router.js';
import {Table} from './table.js';
import {count, latency, rate, size} from './text.js';

const MINUTE = 60_000;
const RANGES = [
  {id: '10m', title: '10 minutes', millis: 10 * MINUTE},
  {id: 'hour', title: 'Hour', millis: 60 * MINUTE},
  {id: 'day', title: 'Day', millis: 1440 * MINUTE}
];
const ATTENTION_SHOWN = 3;
const URGENCY = ['stuck', 'offline', 'behind'];

const compact = new Intl.NumberFormat('en', {notation: 'compact'}).format;
const gauge = (title, field) => ({title, value: sample => sample[field]});
const perSecond = (title, field) => ({title, value: sample => sample[field] * 1000 / sample.duration_millis || sample[field]});

const CHARTS = [
  {title: 'Messages per second', format: rate, axis: compact,
    series: [perSecond('published', 'published_messages'), perSecond('delivered', 'delivered_messages')]},
  {title: 'Publish latency', format: latency, least: 1000,
    series: [gauge('median', 'latency_median_micros'), gauge('99th percentile', 'latency_p99_micros')]},
  {title: 'Consumer lag', format: count, axis: compact, series: [gauge('messages', 'lag'), gauge('in flight', 'unacknowledged')]},
  {title: 'Bytes per second', format: size, least: 1000, series: [perSecond('published', 'published_bytes'), perSecond('delivered', 'delivered_bytes')]},
  {title: 'Stored', format: size, least: 1000, series: [gauge('in streams and channels', 'stored_bytes')]},
  {title: 'Fullest disk', format: size, least: 1000, series: [gauge('used', 'disk_used_bytes'), gauge('free', 'disk_free_bytes')]}
];

/** A copy of the node's history. Only new samples are fetched. */
class History {
  constructor(day) {
    Object.assign(this, {day, samples: [], stepMillis: 0});
  }

  get until() {
    return this.samples.at(-1)?.time_millis ?? 0;
  }

  async refresh() {
    const {samples, step_millis: stepMillis} = await ask('history', {day: this.day, after_millis: this.until});
    const oldest = this.until - RANGES[this.day ? 2 : 1].millis;
    Object.assign(this, {stepMillis, samples: [...this.samples.filter(sample => sample.time_millis >= oldest), ...samples]});
  }
}

function busiest(list) {
  return new Table({...list, columns: list.columns.filter(column => !column.kind?.includes('minor') || column.sort === 'bytes'),
    sort: 'messages_per_minute', descending: true, top: 5});
}

class Overview {
  constructor() {
    this.range = RANGES.find(range => range.id === query().range) ?? RANGES[0];
    this.ranges = RANGES.map(range => button(range.title, () => {
      this.range = range;
      setQuery({range: range.id});
      this.showCharts();
    }));
    [this.hour, this.day] = [new History(false), new History(true)];
    this.charts = CHARTS.map(chart => new Chart(chart));
    this.nodes = nodeCards();
    this.cards = h('div');
    this.more = h('a', {href: link('consumers')});
    this.attention = h('section', {class: 'panel attention'}, h('h2', {}, 'Needs attention', this.more), this.cards);
    [this.streams, this.channels] = [busiest(STREAMS), busiest(CHANNELS)];
    this.streamPanel = panel('Busiest streams', this.streams.element);
    this.element = h('div', {},
        heading('Overview', {actions: [h('span', {class: 'choice', role: 'group', 'aria-label': 'Time range'}, ...this.ranges)]}),
        this.nodes, this.attention, h('div', {class: 'charts'}, ...this.charts.map(chart => chart.element)),
        h('div', {class: 'columns'}, this.streamPanel, panel('Busiest channels', this.channels.element)));
    this.showCharts();
  }

  onCluster() {
    const {attention, totals, hasStreams} = cluster;
    const shown = [...attention].sort((one, other) => URGENCY.indexOf(one.progress) - URGENCY.indexOf(other.progress)).slice(0, ATTENTION_SHOWN);
    const more = totals.stuck_consumers + totals.offline_consumers + totals.slow_consumers - shown.length;
    this.nodes.show();
    this.attention.hidden = shown.length === 0;
    reconcile(this.cards, shown, consumer => JSON.stringify([consumer.consumer_id, consumer.account, consumer.stream, consumer.name]), consumerCard,
        (card, consumer) => card.show(consumer));
    setText(this.more, more > 0 ? `${count(more)} more` : 'All consumers');
    this.streamPanel.hidden = !hasStreams && !totals.streams;
  }

  async refresh() {
    await this.hour.refresh();
    await this.day.refresh();
    this.showCharts();
    if (cluster.leader || !cluster.isAnswered) { // without a leader, each list would hold up the state of the nodes for seconds
      await Promise.all([this.streams.refresh(), this.channels.refresh()]);
    }
  }

  /** The axis begins with the first sample, so that the charts of a young node are not mostly empty. */
  showCharts() {
    const {hour, day, range} = this;
    this.ranges.forEach((each, i) => each.setAttribute('aria-pressed', RANGES[i] === range));
    const isDay = range.id === 'day' && day.samples[0]?.time_millis < hour.samples[0]?.time_millis;
    const until = hour.until || Date.now();
    const samples = (isDay ? [...day.samples, hour.samples.at(-1)] : hour.samples).filter(sample => sample.time_millis >= until - range.millis);
    const from = Math.min(samples[0]?.time_millis ?? until, until - MINUTE / 2);
    this.charts.forEach(chart => chart.show({samples, from, until, gapMillis: 4 * (isDay ? day : hour).stepMillis}));
  }
}

addPage('overview', {open: () => new Overview()});
