// The time line: faults, sentences, and the moment on display. It is the axis of the charts.
// @ts-nocheck
import { svg, took } from './dom.js';
import { widthOf } from './labels.js';
import { shortened } from './numbers.js';

const HEIGHT = 50, BASE = 24, TOP = 16;

/** perSecond returns the answers per second around each interval of a run. */
export const perSecond = end => end.answers.map((_, i) => {
  const near = end.answers.slice(Math.max(0, i - 1), i + 2);
  return near.reduce((a, b) => a + b) / near.length * 1e6 / end.every;
});

/** ticks returns round times between two times, in microseconds. */
export function ticks(from, to, most) {
  const step = [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 60, 120, 300, 600, 1800, 3600].find(s => (to - from) / 1e6 / s <= most) ?? 36000;
  return Array.from({ length: Math.floor(to / 1e6 / step) + 1 }, (_, i) => Math.round(i * step * 1e6)).filter(t => t >= from);
}

export class Timeline {
  /** onSeek is called with a time when a person picks one. */
  constructor(box, onSeek) {
    this.box = box;
    this.root = box.appendChild(svg('svg', { height: HEIGHT, 'aria-hidden': 'true' }));
    const move = e => { if (e.buttons && this.end) onSeek(this.#time(e.clientX)); };
    box.addEventListener('pointerdown', e => { box.setPointerCapture(e.pointerId); move(e); });
    box.addEventListener('pointermove', move);
    box.addEventListener('keydown', e => {
      const step = (this.to - this.from) / 100;
      const t = { ArrowRight: this.now + step, ArrowLeft: this.now - step, PageUp: this.now + 10 * step, PageDown: this.now - 10 * step, Home: this.from, End: this.to }[e.key];
      if (t == null || !this.end || e.altKey || e.metaKey) return;
      e.preventDefault();
      e.stopPropagation();
      onSeek(Math.min(this.to, Math.max(this.from, t)));
    });
    new ResizeObserver(() => this.show()).observe(box);
  }

  #time(clientX) {
    const { left, width } = this.box.getBoundingClientRect();
    return this.from + (this.to - this.from) * Math.min(1, Math.max(0, (clientX - left) / width));
  }

  #x(t) { return (t - this.from) / (this.to - this.from) * this.box.clientWidth; }

  /** hide veils what has not been seen yet. */
  hide(on) {
    this.seen = 0;
    this.box.parentElement.classList.toggle('veiled', on);
  }

  /** show draws a run that is over. */
  show(end = this.end, from = this.from, to = this.to) {
    if (end !== this.end) [this.seen, this.now] = [0, from];
    Object.assign(this, { end, from, to });
    const width = this.box.clientWidth;
    if (!end || !width) return;
    this.root.setAttribute('viewBox', `0 0 ${width} ${HEIGHT}`);
    const parts = [];
    let free = 0; // the texts end here
    for (const f of end.faults) {
      if (f.to < from || f.from > to) continue;
      const x = this.#x(Math.max(f.from, from)), w = Math.max(2, this.#x(Math.min(f.to, to)) - x);
      parts.push(svg('line', { class: 'fault', x1: x, x2: x + w, y1: TOP, y2: TOP }));
      const text = shortened(f.text, Math.min(44, Math.floor(width / 8))), long = widthOf(text, 12), left = Math.min(x, width - long);
      if (left < free) continue;
      parts.push(svg('text', { class: 'fault', x: left, y: TOP - 4 }, text));
      free = left + long + 12;
    }
    parts.push(svg('line', { class: 'axis', x1: 0, x2: width, y1: BASE, y2: BASE }));
    for (const t of ticks(from, to, width / 64)) if (this.#x(t) < width - 20) parts.push(svg('text', { class: 'tick', x: this.#x(t), y: HEIGHT - 6 }, t < 1e6 ? took(t).replace('0 µs', '0') : `${t / 1e6} s`));
    for (const s of end.story) {
      const x = Math.min(this.#x(s.at), width);
      parts.push(s.kind === 'fault' || s.kind === 'failure' ? svg('path', { class: 'mark ' + s.kind, d: `M${x} ${BASE - 5}l5 5l-5 5l-5 -5z` }) : svg('circle', { class: 'mark ' + s.kind, cx: x, cy: BASE, r: 4 }));
    }
    this.veil = svg('rect', { class: 'veil', y: 0, height: BASE + 7, x: -6, width: width + 12 });
    this.head = svg('g', { class: 'head' }, svg('line', { y1: TOP, y2: BASE + 8 }), svg('circle', { cy: BASE, r: 6 }));
    this.root.replaceChildren(...parts, this.veil, this.head);
    this.at(this.now ?? from);
  }

  /** at moves the pointer. */
  at(t) {
    this.now = t;
    this.seen = Math.max(this.seen ?? 0, t);
    if (!this.end) return;
    this.veil?.setAttribute('transform', `translate(${this.#x(this.seen).toFixed(1)} 0)`);
    this.head?.setAttribute('transform', `translate(${this.#x(t).toFixed(1)} 0)`);
    for (const [name, value] of [['min', this.from], ['max', this.to], ['now', t]]) this.box.setAttribute('aria-value' + name, Math.round(value / 1000));
    this.box.setAttribute('aria-valuetext', `${(t / 1e6).toFixed(2)} seconds`);
  }
}
