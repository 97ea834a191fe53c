// The shapes that a system publishes: logs, placement, lanes, a tree, groups. The record has them as films, see web/shape.go.
import { h, svg, visible } from './dom.js';
import { COLUMN, KINDS, paint } from './shapes-marks.js';

/** @typedef {import('./shapes-marks.js').Mark} Mark */
/** @typedef {{marks: Mark[]}} Sheet */
/**
 * @typedef {object} Film
 * @property {number} columns
 * @property {number} rows
 * @property {Mark[]} looks
 * @property {[look: number, x: number, y: number][]} marks
 * @property {{at: number, add?: number[], drop?: number[]}[]} frames
 */
/** @typedef {{name: string, wide: Film, narrow: Film}} View */
/** @typedef {{nodes: {name: string}[], end?: {pictures?: {first: boolean, views: View[], error?: string}} | null}} Recorded */

const WIDE = 680; // pixels from which the wide film is shown
const ROW = 22, FINGER = 24; // the height of a cell in the wide and in the narrow film

/**
 * marksAt returns the indexes of the marks of a film at a time.
 * @param {Film} film
 * @param {number} t in microseconds
 * @returns {Set<number>}
 */
function marksAt(film, t) {
  const shown = new Set();
  for (const [i, { at, add = [], drop = [] }] of film.frames.entries()) {
    if (at > t && i > 0) break;
    for (const k of drop) shown.delete(k);
    for (const k of add) shown.add(k);
  }
  return shown;
}

/**
 * describe returns what a screen reader says about a server.
 * @param {Mark} m
 */
const describe = m => visible([m.node, m.state, m.cut && 'cut off'].filter(Boolean).join(', '));

export class Shapes {
  /** Whether the shapes of the run tell more than its network. */
  first = false;
  /** @type {Recorded | null} */ #record = null;
  /** @type {View[]} */ #views = [];
  /** @type {Film | null} */ #film = null;
  /** @type {Map<number | string, {g: SVGGElement, index: number}>} by ID or name, or else by the index of the mark */ #drawn = new Map();
  #layers = new Map(KINDS.map(kind => [kind, svg('g')]));
  #root = svg('svg', { class: 'shape', role: 'group' }, ...this.#layers.values());
  #buttons = h('div', { class: 'shape-views' });
  #chosen = '';
  #time = 0;
  /** @type {HTMLElement} */ #box;
  /** @type {(node: number, element: SVGGElement) => void} */ #onNode;

  /**
   * @param {HTMLElement} box
   * @param {(node: number, element: SVGGElement) => void} [onNode] is called when a person picks a server
   */
  constructor(box, onNode = () => {}) {
    [this.#box, this.#onNode] = [box, onNode];
    box.classList.add('shapes');
  }

  /**
   * show prepares the pictures of a finished run.
   * @param {Recorded} record
   * @returns {string} their name, or '' if there are none
   */
  show(record) {
    const { first = false, views = [], error } = record.end?.pictures ?? {};
    [this.#record, this.#views, this.first, this.#film] = [record, views, first, null];
    this.#buttons.replaceChildren(...views.map(({ name }) => h('button', { onclick: () => this.#choose(name) }, name)));
    this.#box.replaceChildren(...error ? [h('p', {}, error)] : views.length > 1 ? [this.#buttons, this.#root] : [this.#root]);
    return error || views.length > 1 ? 'Data' : views[0]?.name ?? '';
  }

  /** @param {string} name */
  #choose(name) {
    this.#chosen = name;
    this.draw(this.#time);
  }

  /**
   * draw shows a moment.
   * @param {number} t in microseconds
   * @param {number[]} [told] the nodes to emphasize
   */
  draw(t, told = []) {
    const view = this.#views.find(v => v.name === this.#chosen) ?? this.#views[0];
    if (!view) return;
    const film = this.#box.clientWidth >= WIDE ? view.wide : view.narrow, row = film === view.wide ? ROW : FINGER;
    if (film !== this.#film) this.#begin(view, film, row);
    this.#time = t;
    const names = told.map(i => this.#record?.nodes[i]?.name), before = this.#drawn;
    this.#drawn = new Map();
    for (const index of marksAt(film, t)) {
      const [look, x, y] = film.marks[index], mark = { ...film.looks[look], x, y };
      const name = mark.id ?? mark.node ?? '', key = name && !this.#drawn.has(name) ? name : index;
      const item = before.get(key) ?? { g: svg('g'), index: -1 };
      if (item.index < 0) this.#layers.get(mark.kind)?.append(item.g);
      if (item.index !== index) this.#paint(item.g, mark, row);
      if (mark.node) item.g.classList.toggle('is-told', names.includes(mark.node));
      item.index = index;
      before.delete(key);
      this.#drawn.set(key, item);
    }
    for (const { g } of before.values()) g.remove();
  }

  /**
   * #begin empties the picture for another film.
   * @param {View} view
   * @param {Film} film
   * @param {number} row
   */
  #begin(view, film, row) {
    const margin = 4;
    this.#film = film;
    this.#drawn.clear();
    for (const layer of this.#layers.values()) layer.replaceChildren();
    for (const b of this.#buttons.children) b.setAttribute('aria-pressed', String(b.textContent === view.name));
    this.#root.setAttribute('viewBox', `${-margin} ${-margin} ${film.columns * COLUMN + 2 * margin} ${film.rows * row + 2 * margin}`);
    this.#root.setAttribute('aria-label', view.name);
    this.#root.classList.toggle('narrow', film === view.narrow);
  }

  /**
   * @param {SVGGElement} g
   * @param {Mark} mark
   * @param {number} row
   */
  #paint(g, mark, row) {
    paint(g, mark, row);
    const node = this.#record?.nodes.findIndex(n => n.name === mark.node) ?? -1;
    if (mark.kind !== 'server' || mark.state === 'client' || node < 0) return;
    const attributes = { tabindex: '0', role: 'button', 'aria-haspopup': 'dialog', 'aria-label': describe(mark) };
    for (const [name, value] of Object.entries(attributes)) g.setAttribute(name, value);
    g.onclick = () => this.#onNode(node, g);
    g.onkeydown = e => {
      if (e.key !== 'Enter' && e.key !== ' ') return;
      e.stopPropagation();
      e.preventDefault();
      this.#onNode(node, g);
    };
  }
}

/**
 * thumbnail returns a small picture of a system without text, or null if it publishes no shape.
 * @param {{thumbnail?: Sheet}} system of the catalog
 * @returns {SVGElement | null}
 */
export function thumbnail({ thumbnail: sheet }) {
  if (!sheet) return null;
  const marks = sheet.marks.map(mark => {
    const g = svg('g');
    paint(g, mark, ROW);
    return g;
  });
  const margin = 6;
  const left = Math.min(...sheet.marks.map(m => m.x)) * COLUMN - margin;
  const right = Math.max(...sheet.marks.map(m => m.x + m.w)) * COLUMN + margin;
  const top = Math.min(...sheet.marks.map(m => m.y)) * ROW;
  const bottom = Math.max(...sheet.marks.map(m => m.y + m.h)) * ROW;
  const viewBox = `${left} ${top} ${right - left} ${bottom - top}`;
  return svg('svg', { class: 'shape thumbnail', viewBox, 'aria-hidden': 'true' }, ...marks);
}
