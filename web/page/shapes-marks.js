// How each kind of mark looks in the page. Go has laid the marks out on a grid of cells: see internal/view/shape/mark.go.
import { svg } from './dom.js';

/**
 * @typedef {object} Mark
 * @property {'band' | 'box' | 'line' | 'arc' | 'bar' | 'arrow' | 'outline' | 'pin' | 'text' | 'server'} kind
 * @property {number} x
 * @property {number} y
 * @property {number} w
 * @property {number} h
 * @property {string} [text]
 * @property {'middle' | 'right'} [align]
 * @property {string} [tone]
 * @property {'solid' | 'light' | 'open' | 'hatched' | 'hollow' | 'dotted'} [fill]
 * @property {string} [id]
 * @property {string} [node]
 * @property {'leads' | 'down' | 'paused' | 'absent' | 'client'} [state]
 * @property {boolean} [cut]
 * @property {number} [step]
 * @property {boolean} [tall]
 * @property {number} [from]
 * @property {number} [to]
 */

/** The width of a cell. */
export const COLUMN = 8;

/** The kinds of marks, from the back to the front. @type {Mark['kind'][]} */
export const KINDS = ['band', 'box', 'line', 'arc', 'bar', 'arrow', 'outline', 'pin', 'text', 'server'];

const FONT = 'Inter, system-ui, "Segoe UI", Roboto, "Helvetica Neue", Arial, sans-serif';
const ruler = document.createElement('canvas').getContext('2d');

/**
 * label returns a text that is squeezed if it is wider than its room, as capitals can be.
 * @param {string} text
 * @param {{x: number, y: number, room: number, anchor?: 'middle', bold?: boolean}} place
 * @returns {[SVGTextElement, number]} the element and its width
 */
function label(text, { x, y, room, anchor, bold }) {
  if (ruler) ruler.font = `${bold ? 600 : 400} 12px ${FONT}`;
  const needs = ruler?.measureText(text).width ?? room;
  const squeezed = needs > room ? { textLength: room, lengthAdjust: 'spacingAndGlyphs' } : {};
  return [svg('text', { x, y: y + 4.2, 'text-anchor': anchor, class: bold && 'bold', ...squeezed }, text), Math.min(needs, room)];
}

/**
 * cell returns a rectangle with the fill of a mark.
 * @param {Mark} m
 * @param {number} x
 * @param {number} y
 * @param {number} width
 * @param {number} height
 * @returns {SVGElement[]}
 */
function cell(m, x, y, width, height) {
  if (m.fill === 'dotted') return [svg('circle', { class: 'speck', cx: x + width / 2, cy: y + height / 2, r: 1 })];
  const parts = [svg('rect', { class: m.fill, x, y, width, height, rx: 2 })];
  if (m.fill !== 'hatched') return parts;
  let d = '';
  for (let k = 3; k < width + height; k += 5) { // diagonals, cut at the edges
    d += `M${x + Math.max(0, k - height)} ${y + Math.min(k, height)}L${x + Math.min(k, width)} ${y + Math.max(0, k - width)}`;
  }
  return [...parts, svg('path', { class: 'hatch', d })];
}

/**
 * paper returns a patch that hides the lines behind a text.
 * @type {(x: number, y: number, width: number, height?: number) => SVGElement}
 */
const paper = (x, y, width, height = 16) => svg('rect', { class: 'paper', x: x - 3, y: y - height / 2, width: width + 6, height });

/** @typedef {(m: Mark, w: number, h: number, row: number) => SVGElement[]} Painter gets the size of the mark and of a row. */

/** @type {Painter} */
function bar(m, w, h, row) {
  const inset = (row - (m.tall ? 26 : 14)) / 2;
  const step = (m.step ?? m.w) * COLUMN, parts = [];
  for (let x = 0; x < w; x += step) parts.push(...cell(m, x + 1, inset, step - 2, h - 2 * inset));
  if (!m.text) return parts;
  const room = Math.min(w, Math.ceil(m.text.length * COLUMN / step) * step);
  const [text] = label(m.text, { x: room / 2, y: h / 2, room, anchor: 'middle' });
  text.setAttribute('class', m.fill === 'solid' ? 'inverse' : 'haloed');
  return [...parts, text];
}

/** @type {Painter} */
function line(m, w, h, row) {
  if (m.fill && m.fill !== 'dotted') return cell(m, 1, 1, w - 2, h - 2);
  const x = COLUMN / 2, y = h - row / 2, turn = Math.min(6, w - COLUMN);
  let d = `M${x} ${row / 2}V${y - turn}q0 ${turn} ${turn} ${turn}H${w - x}`;
  if (m.w === 1) d = `M${x} 0V${h}`;
  else if (m.h === 1) d = `M${x} ${y}H${w - x}`;
  return [svg('path', { class: m.fill, d })];
}

/** @type {Painter} */
function arc(m, w, h) {
  const outer = Math.min(w, h) / 2 - 2, inner = outer - 16, gap = 2;
  /** @type {(thousandths: number, r: number) => string} */
  const point = (thousandths, r) => {
    const angle = thousandths / 500 * Math.PI;
    return `${(w / 2 + r * Math.sin(angle)).toFixed(1)} ${(h / 2 - r * Math.cos(angle)).toFixed(1)}`;
  };
  const from = (m.from ?? 0) + gap, to = Math.max((m.to ?? 0) - gap, from + 1), large = Number(to - from > 500);
  const d = `M${point(from, outer)}A${outer} ${outer} 0 ${large} 1 ${point(to, outer)}`
    + `L${point(to, inner)}A${inner} ${inner} 0 ${large} 0 ${point(from, inner)}Z`;
  return [svg('path', { class: m.fill, d })];
}

/** An arrow runs below its own text, or close to the text in the row above. A reader's arrow runs in the middle. @type {Painter} */
function arrow(m, w, h) {
  const y = m.step ? h / 2 : m.text ? h - 3 : 4, way = m.align === 'right' ? 1 : -1, [tail, tip] = way > 0 ? [0, w] : [w, 0];
  const end = m.cut ? tip - way * 8 : tip;
  const head = m.cut ? `M${end - 4} ${y - 4}l8 8m0 -8l-8 8` : `M${tip - way * 6} ${y - 3.5}L${tip} ${y}L${tip - way * 6} ${y + 3.5}`;
  const parts = [svg('path', { class: `shaft ${m.fill ?? ''}`, d: `M${tail} ${y}H${end}` }), svg('path', { class: 'tip', d: head })];
  if (!m.text) return parts;
  const from = (m.from ?? 0) * COLUMN, to = (m.to ?? 0) * COLUMN, x = (from + to) / 2;
  const [element, width] = label(m.text, { x, y: y - 9, room: to - from - 12, anchor: 'middle' });
  return [paper(x - width / 2, y - 9, width), ...parts, element];
}

/** @type {Painter} */
function text(m, w, h) {
  const place = { x: m.align ? w / 2 : 0, y: h / 2, room: w, bold: m.tone === 'strong' };
  const [element, width] = label(m.text ?? '', m.align ? { ...place, anchor: 'middle' } : place);
  return m.fill ? [m.align ? paper((w - width) / 2, h / 2, width, h - 1) : paper(0, h / 2, width), element] : [element];
}

/** The signs of servers, around the origin. */
const SIGNS = {
  down: 'M-3 -3l6 6m0 -6l-6 6', paused: 'M-2 -3.5v7m4 0v-7', cut: 'M-4 0a4 4 0 1 0 8 0a4 4 0 1 0 -8 0M-2.8 2.8l5.6 -5.6',
};

/** @type {Painter} */
function server(m, w, h) {
  const sign = m.state === 'down' || m.state === 'paused' ? SIGNS[m.state] : m.cut ? SIGNS.cut : '';
  const x = sign ? -3 : 0, left = sign ? 12 : 3;
  return [
    svg('rect', { class: 'target', width: w, height: h }),
    svg('rect', { class: 'pill', x: x + 0.5, y: h / 2 - 9, width: w - 1 - x, height: 18, rx: m.state === 'client' ? 4 : 9 }),
    ...sign ? [svg('path', { class: 'sign', d: sign, transform: `translate(6 ${h / 2})` })] : [],
    label(m.text ?? '', { x: (left + w - 3) / 2, y: h / 2, room: w - left - 4, anchor: 'middle', bold: true })[0],
  ];
}

/**
 * inner returns the rectangle through the middles of the outer cells.
 * @type {(w: number, h: number, row: number) => Record<string, number>}
 */
const inner = (w, h, row) => ({ x: COLUMN / 2, y: row / 2, width: w - COLUMN, height: h - row, rx: 8 });

/** @type {Record<Mark['kind'], Painter>} */
const PAINTERS = {
  band: (_, w, h, row) => [svg('rect', h > row ? inner(w, h, row) : { width: w, height: h, rx: 9 })],
  box: (m, w, h, row) => [svg('rect', { class: m.fill, ...inner(w, h, row) })],
  outline: (m, w, h) => [svg('rect', { x: -2, y: m.h > 1 ? 0 : -5, width: w + 4, height: h + (m.h > 1 ? 5 : 10), rx: 4 })],
  pin: (_, w, h) => [svg('path', { d: `M${w / 2} ${h / 2 - 7}l7 7l-7 7l-7 -7z` })],
  line, arc, bar, arrow, text, server,
};

/**
 * paint replaces the content of a group by a mark.
 * @param {SVGGElement} g
 * @param {Mark} m
 * @param {number} row the height of a cell
 */
export function paint(g, m, row) {
  const classes = ['m-' + m.kind, m.tone && 't-' + m.tone, m.state && 'is-' + m.state, m.cut && 'is-cut'];
  g.setAttribute('class', classes.filter(Boolean).join(' '));
  g.style.transform = `translate(${m.x * COLUMN}px, ${m.y * row}px)`;
  g.replaceChildren(...PAINTERS[m.kind](m, m.w * COLUMN, m.h * row, row));
}
