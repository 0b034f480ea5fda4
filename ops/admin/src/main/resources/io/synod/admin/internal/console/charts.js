// The charts of throughput and latency, drawn by uPlot. Dashed lines mark changes of leader.
import {STALE_MS} from './cluster.js';
import {byId, element, setText} from './dom.js';
import {clock, compact, integer, nanos} from './format.js';

const HEIGHT = 168;

/** Resolves a colour of the style sheet for the current theme, because a canvas cannot. */
function colour(name, opacity = 1) {
  const probe = document.head;
  probe.style.outlineColor = `var(--${name})`;
  return getComputedStyle(probe).outlineColor.replace('rgb(', 'rgba(').replace(')', `, ${opacity})`);
}

/** Returns the times at which the samples show a new leader. */
export function leaderChanges(samples) {
  const changes = [];
  let known;
  for (const {timeMs, states} of samples) {
    const id = Object.keys(states).find((each) => states[each] === 'leader');
    if (id && known && id !== known) {
      changes.push(timeMs);
    }
    known = id ?? known;
  }
  return changes;
}

class Chart {
  #plot;
  #series;
  #values;
  #time = element('li', 'time');
  #changes = [];
  #range = [0, 1];

  /** @param series each has a `label`, a `colour`, a `format` and the `value` of a sample. */
  constructor(id, series, scale, axis) {
    const container = byId(id);
    this.#series = series;
    this.#values = series.map(() => element('b'));
    byId(`${id}-legend`).append(this.#time, ...series.map((each, i) => {
      const item = element('li', 'key', `${each.label} `, this.#values[i]);
      item.style.setProperty('--key', `var(--${each.colour})`);
      return item;
    }));
    const style = {
      stroke: () => colour('muted'),
      font: `11px ${getComputedStyle(container).fontFamily}`,
      ticks: {show: false},
      grid: {stroke: () => colour('grid'), width: 1},
    };
    this.#plot = new uPlot({
      width: container.clientWidth,
      height: HEIGHT,
      ms: 1,
      padding: [10, 14, 0, 0],
      legend: {show: false},
      cursor: {y: false, drag: {x: false, y: false}, sync: {key: 'time'}},
      scales: {x: {range: () => this.#range}, y: scale},
      axes: [
        {...style, size: 28, space: 76, grid: {show: false}, values: (plot, times) => times.map(clock)},
        {...style, size: 54, ...axis},
      ],
      series: [{}, ...series.map((each) => ({
        stroke: () => colour(each.colour),
        fill: each.isFilled ? () => colour(each.colour, 0.1) : undefined,
        width: 1.5,
        points: {show: false},
      }))],
      hooks: {draw: [() => this.#drawChanges()], setCursor: [() => this.#showValues()]},
    }, [[], ...series.map(() => [])], container);
    new ResizeObserver(() => this.#plot.setSize({width: container.clientWidth, height: HEIGHT})).observe(container);
  }

  render(samples, range, changes) {
    this.#range = range;
    this.#changes = changes;
    this.#plot.setData([
      samples.map((sample) => sample.timeMs),
      ...this.#series.map((each) => samples.map((sample) => each.value(sample) ?? null)),
    ]);
    this.#showValues();
  }

  /** The legend shows the sample under the pointer, or else the newest one unless it is stale. */
  #showValues() {
    if (this.#plot) {
      const {data, cursor} = this.#plot;
      const isCurrent = data[0].at(-1) > this.#range[1] - STALE_MS;
      const index = cursor.idx ?? (isCurrent ? data[0].length - 1 : -1);
      setText(this.#time, Number.isInteger(cursor.idx) && data[0][index] ? clock(data[0][index]) : '');
      this.#series.forEach((each, i) => setText(this.#values[i], each.format(data[i + 1][index])));
    }
  }

  #drawChanges() {
    if (this.#changes.length === 0) {
      return;
    }
    const {ctx, bbox} = this.#plot;
    ctx.save();
    ctx.strokeStyle = colour('muted');
    ctx.lineWidth = devicePixelRatio;
    ctx.setLineDash([3 * devicePixelRatio, 3 * devicePixelRatio]);
    ctx.beginPath();
    for (const timeMs of this.#changes) {
      const x = Math.round(this.#plot.valToPos(timeMs, 'x', true)) + 0.5;
      ctx.moveTo(x, bbox.top);
      ctx.lineTo(x, bbox.top + bbox.height);
    }
    ctx.stroke();
    ctx.restore();
  }
}

/** Creates both charts. Their containers must be visible. */
export function createCharts() {
  const percentile = (label, field, name) =>
    ({label, colour: name, format: nanos, value: (sample) => sample.commit && Math.max(1, sample.commit[field])});
  const decade = (round, ns) => 10 ** round(Math.log10(ns));
  return {
    throughput: new Chart('throughput', [
      {label: 'Commands/s', colour: 'accent', format: integer, isFilled: true, value: (sample) => sample.rates?.commands},
      {label: 'Commits/s', colour: 'teal', format: integer, value: (sample) => sample.rates?.instances},
    ], {range: (plot, min, max) => [0, Math.max(4, max * 1.15)]}, {space: 28, values: (plot, ticks) => ticks.map(compact)}),
    latency: new Chart('latency', [
      percentile('p50', 'p50Ns', 'teal'),
      percentile('p99', 'p99Ns', 'accent'),
      percentile('p99.9', 'p999Ns', 'pink'),
    ], {
      distr: 3,
      range: (plot, min, max) => (min > 0 ? [decade(Math.floor, min), decade(Math.ceil, max * 1.01)] : [1e4, 1e7]),
    }, {
      splits: (plot, axis, min, max) =>
        Array.from({length: Math.round(Math.log10(max / min)) + 1}, (unused, i) => min * 10 ** i),
      filter: (plot, ticks) => ticks,
      values: (plot, ticks) => ticks.map(nanos),
    }),
  };
}
