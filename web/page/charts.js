// Requests, latency and queues over time. They share the axis of the time line below them.
import { h, svg } from './dom.js';
import { count, duration, roundUp } from './numbers.js';
/** @import { Chart, Period } from './types.js' */

/** @typedef {'offered' | 'ok' | 'failed' | 'p50' | 'p99' | 'queue'} Line */
/** @typedef {{ name: string, title: string, lines: Line[], compared: Line, write: (value: number) => string }} Kind */
/** @typedef {{ chart: Chart, before?: Chart, from: number, to: number, faults: Period[], stale: number[] }} Shown */

const HEIGHT = 48, TOP = 10; // pixels
const DRAG = 4; // pixels that turn a click into a drag

/** @type {Kind[]} */
const KINDS = [
  { name: 'requests', title: 'Requests per second', lines: ['offered', 'ok', 'failed'], compared: 'ok', write: count },
  { name: 'latency', title: 'Latency', lines: ['p50', 'p99'], compared: 'p99', write: duration },
  { name: 'queue', title: 'Longest queue', lines: ['queue'], compared: 'queue', write: count },
];

/** @param {string} line */
const isArea = line => line === 'failed' || line === 'queue';

/** Row is one chart with its caption, which has the values at the moment on display. */
class Row {
  #kind;
  #values;
  #before = h('span', { class: 'key before' });
  #stale = h('span', { class: 'key stale' }, 'stale reads');
  #cursor = svg('line', { class: 'cursor', y2: HEIGHT });
  #veil = svg('rect', { class: 'veil', height: HEIGHT + 1 });
  plot = svg('svg', { height: HEIGHT, 'aria-hidden': 'true' });

  /** @param {Kind} kind */
  constructor(kind) {
    this.#kind = kind;
    this.#values = kind.lines.map(line => h('span', { class: `key ${line}` }));
    const title = h('span', { class: 'title' }, h('b', {}, kind.title), ' ', this.#before, kind.name === 'requests' ? this.#stale : null);
    const caption = h('p', {}, title, h('span', { class: 'values' }, this.#values));
    this.element = h('div', { class: 'row', 'data-chart': kind.name, hidden: true }, caption, this.plot);
  }

  /**
   * @param {Shown} shown
   * @param {number} width
   */
  draw({ chart, before, from, to, faults, stale }, width) {
    const { name, lines, compared, write } = this.#kind;
    /** @type {(t: number) => number} */
    const x = t => Math.max(0, Math.min(width, (t - from) / (to - from) * width));
    /** @type {(chart: Chart, line: Line) => [t: number, value: number][]} */
    const points = (chart, line) => chart[line].flatMap((value, i) => {
      const t = (i + 0.5) * chart.every;
      return t > from - chart.every && t < to + chart.every ? [[t, value]] : [];
    });
    const series = lines.map(line => ({ line: String(line), points: points(chart, line) }));
    if (before) series.unshift({ line: 'before', points: points(before, compared) });
    const most = Math.max(0, ...series.flatMap(s => s.points.map(([, value]) => value))), top = roundUp(most);
    this.element.hidden = name === 'queue' && most < 2;
    this.#stale.hidden = stale.length === 0 || before !== undefined;
    const paths = series.toSorted((a, b) => Number(isArea(b.line)) - Number(isArea(a.line))).map(({ line, points }) => {
      let d = '', pen = 'M';
      for (const [t, value] of points) {
        const measured = value > 0 || name !== 'latency';
        if (measured) d += `${pen}${x(t).toFixed(1)} ${(HEIGHT - 1 - value / top * (HEIGHT - 1 - TOP)).toFixed(1)}h0`;
        pen = measured ? 'L' : 'M';
      }
      const filled = d && isArea(line);
      return svg('path', { class: `line ${line}`, d: filled ? `${d}V${HEIGHT - 1}H${x(points[0][0]).toFixed(1)}z` : d });
    });
    const ticks = name === 'requests' ? stale.filter(t => t >= from && t <= to).map(t => `M${x(t).toFixed(1)} ${HEIGHT - 9}v8`) : [];
    this.plot.replaceChildren(svg('g', {},
      faults.map(fault => svg('rect', {
        class: 'fault', x: x(fault.from), width: x(fault.to) - x(fault.from), y: TOP, height: HEIGHT - TOP,
      })),
      svg('path', { class: 'grid', d: `M0 ${TOP}H${width}M0 ${HEIGHT - 0.5}H${width}` }), paths,
      svg('path', { class: 'stale', d: ticks.join('') }),
      svg('text', { class: 'scale', x: -6, y: TOP + 8 }, most > 0 ? write(top) : '')), this.#veil, this.#cursor);
  }

  /**
   * @param {Shown} shown
   * @param {number} t
   * @param {{ now: number, seen: number, end: number }} x
   */
  at({ chart, before }, t, x) {
    const { lines, compared, write } = this.#kind;
    /** @type {(chart: Chart, line: Line) => string} */
    const value = (chart, line) => write(chart[line][Math.min(Math.floor(t / chart.every), chart[line].length - 1)] ?? 0);
    lines.forEach((line, i) => { this.#values[i].textContent = `${line === 'queue' ? 'waiting' : line} ${value(chart, line)}`; });
    this.#before.hidden = !before;
    if (before) this.#before.textContent = `before ${value(before, compared)}`;
    this.#cursor.setAttribute('transform', `translate(${x.now.toFixed(1)} 0)`);
    this.#veil.setAttribute('x', x.seen.toFixed(1));
    this.#veil.setAttribute('width', (x.end - x.seen + 1).toFixed(1));
  }
}

export class Charts {
  #rows = KINDS.map(kind => new Row(kind));
  /** @type {Shown | undefined} */
  #shown;
  #width = 0;
  #now = 0;
  #seen = 0;

  /**
   * @param {HTMLElement} box
   * @param {{ seek: (t: number) => void, pick: (t: number) => void }} on dragging seeks, and a click also picks
   */
  constructor(box, { seek, pick }) {
    box.append(...this.#rows.map(row => row.element));
    for (const { plot } of this.#rows) {
      let pressed = 0;
      plot.onpointerdown = event => {
        pressed = event.clientX;
        plot.setPointerCapture(event.pointerId);
      };
      plot.onpointermove = event => {
        if (event.buttons) seek(this.#time(event.clientX));
      };
      plot.onclick = event => {
        if (Math.abs(event.clientX - pressed) < DRAG) pick(this.#time(event.clientX));
      };
    }
    new ResizeObserver(() => this.#draw()).observe(box);
  }

  /** @param {Shown | undefined} shown */
  show(shown) {
    this.#shown = shown;
    for (const row of this.#rows) row.element.hidden = !shown;
    this.#draw();
  }

  /**
   * at moves the cursor. A lesson veils the charts after the time that was seen.
   * @param {number} now
   * @param {number} seen
   */
  at(now, seen) {
    [this.#now, this.#seen] = [now, seen];
    if (!this.#shown) return;
    const { from, to } = this.#shown;
    /** @type {(t: number) => number} */
    const x = t => Math.max(0, Math.min(1, (t - from) / (to - from))) * this.#width;
    for (const row of this.#rows) row.at(this.#shown, now, { now: x(now), seen: x(seen), end: this.#width });
  }

  #draw() {
    this.#width = this.#rows[0].plot.getBoundingClientRect().width;
    if (!this.#shown || !this.#width) return;
    for (const row of this.#rows) row.draw(this.#shown, this.#width);
    this.at(this.#now, this.#seen);
  }

  /** @param {number} clientX */
  #time(clientX) {
    const { left, width } = this.#rows[0].plot.getBoundingClientRect(), { from = 0, to = 0 } = this.#shown ?? {};
    return from + (to - from) * Math.max(0, Math.min(1, (clientX - left) / width));
  }
}
