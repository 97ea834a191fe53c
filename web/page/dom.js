// Elements are made here, and nowhere from text: what comes from a link or a file is never read as HTML.
// @ts-nocheck

/** visible escapes control characters, and those that would turn the direction of the text behind them. */
export const visible = text => text.replace(/(?![\n\t])[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu,
  c => '\\u' + c.charCodeAt(0).toString(16).padStart(4, '0'));

function make(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (value === false || value == null) continue;
    if (name.startsWith('on')) element[name] = value;
    else element.setAttribute(name, value === true ? '' : value);
  }
  element.append(...children.flat().filter(c => c != null).map(c => typeof c === 'string' ? visible(c) : c));
  return element;
}

/** @typedef {Node | string | null | undefined} Child */
/** @typedef {Record<string, string | number | boolean | null | undefined | ((event: never) => unknown)>} Attributes */

/**
 * h makes an HTML element. Functions in the attributes are event handlers.
 * @type {<K extends keyof HTMLElementTagNameMap>(tag: K, attributes?: Attributes, ...children: (Child | Child[])[]) =>
 *   HTMLElementTagNameMap[K]}
 */
export const h = (tag, attributes = {}, ...children) => make(document.createElement(tag), attributes, children);

/**
 * svg makes an SVG element.
 * @type {<K extends keyof SVGElementTagNameMap>(tag: K, attributes?: Attributes, ...children: (Child | Child[])[]) =>
 *   SVGElementTagNameMap[K]}
 */
export const svg = (tag, attributes = {}, ...children) => make(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);

/** @type {(id: string) => HTMLElement} */
export const $ = id => document.getElementById(id);

/** data reads what the page carries, or null. */
export function data(id) {
  const text = $(id)?.textContent.trim();
  return text ? JSON.parse(text) : null;
}

/** took writes a duration with two or three digits. */
export function took(micros) {
  if (micros < 1000) return `${micros} µs`;
  if (micros < 1e6) return `${Number((micros / 1000).toPrecision(2))} ms`;
  return `${Number((micros / 1e6).toPrecision(3))} s`;
}
