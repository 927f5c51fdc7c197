// A line chart over time. Its legend has the latest values, or those under the pointer.

import {h, setText, svg} from './dom.js';
import {time} from './text.js';

const HEIGHT = 128;
const [TOP, BOTTOM, LEFT, RIGHT] = [8, HEIGHT - 20, 52, 6];
const LABEL_WIDTH = 64;
const TICK_SECONDS = [15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10_800, 21_600, 43_200];

/** The next value whose half is a round number too. */
function ceiling(value) {
  const power = 10 ** Math.floor(Math.log10(value));
  return power * [1, 2, 3, 4, 6, 8, 10].find(factor => factor * power >= value);
}

/** Splits the samples where values are missing, so that no line pretends to know them. */
function segments(samples, value, gapMillis) {
  const all = [[]];
  samples.forEach((sample, i) => {
    if (value(sample) === undefined || sample.time_millis - samples[i - 1]?.time_millis > gapMillis) {
      all.push([]);
    }
    if (value(sample) !== undefined) {
      all.at(-1).push(sample);
    }
  });
  return all.filter(segment => segment.length > 0);
}

export class Chart {
  /**
   * @param series each with a `title` and the `value` of a sample
   * @param format writes a value in the legend, and `axis` on the axis
   * @param least the axis reaches at least this value
   */
  constructor({title, series, format, axis = format, least = 4}) {
    Object.assign(this, {series, format, axis, least, samples: []});
    this.values = series.map(() => h('b'));
    this.moment = h('small');
    this.cursor = svg('path', {class: 'cursor'});
    this.picture = svg('svg', {height: HEIGHT, 'aria-hidden': true});
    this.element = h('figure', {class: 'chart', tabindex: 0, pointermove: event => this.onPointer(event), pointerleave: () => this.point(),
      keydown: event => this.onKey(event), blur: () => this.point()},
    h('figcaption', {}, h('h2', {}, title), this.moment,
        h('p', {}, ...series.map((each, i) => h('span', {class: `series${i}`}, this.values[i], ` ${each.title}`)))), this.picture);
    new ResizeObserver(() => this.draw()).observe(this.element);
  }

  /** @param gapMillis samples that are further apart are not joined */
  show({samples, from, until, gapMillis}) {
    Object.assign(this, {samples, from, until, gapMillis});
    this.draw();
  }

  x(millis) {
    return LEFT + (this.width - LEFT - RIGHT) * (millis - this.from) / (this.until - this.from);
  }

  y(value) {
    return BOTTOM - (BOTTOM - TOP) * value / this.highest;
  }

  draw() {
    this.width = this.picture.getBoundingClientRect().width;
    if (this.width > LEFT + LABEL_WIDTH && this.until !== undefined) {
      this.highest = ceiling(Math.max(this.least, ...this.series.flatMap(({value}) => this.samples.map(sample => value(sample) ?? 0))));
      this.picture.replaceChildren(...this.grid(), ...this.times(), ...this.series.map((each, i) => this.line(each, i)).reverse(), this.cursor);
    }
    this.point(this.samples.includes(this.pointed) ? this.pointed : undefined);
  }

  grid() {
    return [0, this.highest / 2, this.highest].flatMap(value => [
      svg('path', {class: 'grid', d: `M${LEFT} ${this.y(value) + 0.5}H${this.width - RIGHT}`}),
      svg('text', {x: LEFT - 7, y: this.y(value) + 4, 'text-anchor': 'end'}, value === 0 ? '0' : this.axis(value).replace('.0 ', ' '))]);
  }

  times() {
    const step = 1000 * (TICK_SECONDS.find(seconds => this.x(this.from + 1000 * seconds) - LEFT >= LABEL_WIDTH) ?? TICK_SECONDS.at(-1));
    const zone = new Date(this.until).getTimezoneOffset() * 60_000;
    const labels = [];
    for (let millis = Math.ceil((this.from - zone) / step) * step + zone; this.x(millis) < this.width - LABEL_WIDTH / 3; millis += step) {
      labels.push(svg('text', {x: this.x(millis), y: HEIGHT - 4, 'text-anchor': 'middle'}, time(millis).slice(11, step < 60_000 ? 19 : 16)));
    }
    return labels;
  }

  line({value}, number) {
    return svg('g', {class: `series${number}`}, ...segments(this.samples, value, this.gapMillis).flatMap(segment => {
      const path = `M${segment.map(sample => `${this.x(sample.time_millis).toFixed(1)} ${this.y(value(sample)).toFixed(1)}`).join('L')}`;
      return [svg('path', {class: 'area', d: `${path}V${BOTTOM}H${this.x(segment[0].time_millis)}z`}),
        svg('path', {class: segment.length > 1 ? 'line' : 'line dot', d: `${path}h0`})];
    }));
  }

  /** @param sample undefined for the latest one */
  point(sample) {
    this.pointed = sample;
    this.cursor.setAttribute('d', sample ? `M${this.x(sample.time_millis)} ${TOP}V${BOTTOM}` : '');
    setText(this.moment, sample ? time(sample.time_millis).slice(11) : '');
    this.series.forEach((each, i) => {
      const value = each.value(sample ?? this.samples.at(-1) ?? {});
      setText(this.values[i], value === undefined ? '\u2013' : this.format(value));
    });
  }

  onPointer({clientX}) {
    const wanted = clientX - this.picture.getBoundingClientRect().left;
    const distance = sample => Math.abs(this.x(sample.time_millis) - wanted);
    this.point(this.samples.reduce((best, sample) => distance(sample) < distance(best) ? sample : best, this.samples[0]));
  }

  onKey({key}) {
    const step = {ArrowLeft: -1, ArrowRight: 1}[key];
    if (step) {
      this.point(this.samples[Math.max(0, (this.pointed ? this.samples.indexOf(this.pointed) : this.samples.length) + step)]);
    }
  }
}
