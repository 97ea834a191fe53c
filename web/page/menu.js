// The small dialog beside a server, a card or an arrow.
import { h } from './dom.js';

const MARGIN = 8, DISTANCE = 12; // pixels

export class Menu {
  #box;
  /** @type {Element | undefined} */
  #opener;

  /** @param {HTMLElement} box */
  constructor(box) {
    this.#box = box;
    addEventListener('pointerdown', event => {
      if (event.target instanceof Node && !box.contains(event.target)) this.close();
    });
  }

  /**
   * @param {string} title
   * @param {Element} opener gets the focus back
   * @param {(Node | null)[]} content
   */
  open(title, opener, content) {
    const box = this.#box, close = h('button', { class: 'close', 'aria-label': 'Close', onclick: () => this.close() }, '×');
    this.#opener = opener;
    box.replaceChildren(h('h2', {}, title), ...content.filter(part => part !== null), close);
    box.setAttribute('aria-label', title);
    box.hidden = false;
    const beside = opener.getBoundingClientRect(), right = beside.right + DISTANCE;
    const left = right + box.offsetWidth + MARGIN > innerWidth ? beside.left - DISTANCE - box.offsetWidth : right;
    box.style.setProperty('--left', `${Math.max(MARGIN, left)}px`);
    box.style.setProperty('--top', `${Math.max(MARGIN, Math.min(beside.top - 20, innerHeight - box.offsetHeight - MARGIN))}px`);
    box.scrollTop = 0;
    box.focus({ preventScroll: true });
  }

  close() {
    if (this.#box.hidden) return;
    this.#box.hidden = true;
    if (this.#opener instanceof HTMLElement || this.#opener instanceof SVGElement) this.#opener.focus({ preventScroll: true });
  }
}
