// The time line: answers per second, faults, sentences, and the moment on display.
// @ts-nocheck
import { svg, took } from './dom.js';

const HEIGHT = 92, BASE = 62, TOP = 14;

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
    this.box.classList.toggle('veiled', on);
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
      parts.push(svg('rect', { class: 'fault', x, y: TOP, width: w, height: BASE - TOP }), svg('line', { class: 'fault', x1: x, x2: x + w, y1: TOP, y2: TOP }));
      const room = Math.floor((width - x - 6) / 6.3);
      if (x < free || room < 8) continue;
      const text = f.text.length > Math.min(room, 44) ? f.text.slice(0, Math.min(room, 44) - 1) + '…' : f.text;
      parts.push(svg('text', { class: 'fault', x: x + 4, y: TOP - 4 }, text));
      free = x + 14 + text.length * 6.3;
    }
    const list = perSecond(end), most = Math.max(...list, 1) * 1.15;
    const points = list.map((v, i) => [this.#x((i + 0.5) * end.every), BASE - v / most * (BASE - TOP)]).filter(([x]) => x >= 0 && x <= width).map(p => p.map(v => v.toFixed(1)).join(' '));
    if (points.length) parts.push(svg('path', { class: 'area', d: `M0 ${BASE}L${points.join('L')}L${width} ${BASE}z` }), svg('path', { class: 'rate', d: 'M' + points.join('L') }));
    parts.push(svg('line', { class: 'axis', x1: 0, x2: width, y1: BASE, y2: BASE }));
    for (const t of ticks(from, to, width / 60)) if (this.#x(t) < width - 14) parts.push(svg('text', { class: 'tick', x: Math.max(8, this.#x(t)), y: HEIGHT - 6 }, took(t).replace('0 µs', '0')));
    const stale = end.stale.filter(t => t >= from && t <= to);
    if (stale.length) {
      parts.push(svg('path', { class: 'stale', d: stale.map(t => `M${this.#x(t).toFixed(1)} ${BASE - 15}v8`).join('') }));
      parts.push(svg('text', { class: 'fault', x: Math.min(this.#x(stale.at(-1)) + 6, width - 66), y: BASE - 7 }, 'stale reads'));
    }
    for (const s of end.story) {
      const x = Math.min(this.#x(s.at), width);
      parts.push(s.kind === 'fault' || s.kind === 'failure' ? svg('path', { class: 'mark ' + s.kind, d: `M${x} ${BASE - 5}l5 5l-5 5l-5 -5z` }) : svg('circle', { class: 'mark ' + s.kind, cx: x, cy: BASE, r: 4 }));
    }
    this.veil = svg('rect', { class: 'veil', y: 0, height: BASE + 7, x: -6, width: width + 12 });
    this.head = svg('g', { class: 'head' }, svg('line', { y1: 2, y2: BASE + 8 }), svg('circle', { cy: BASE, r: 6 }));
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
