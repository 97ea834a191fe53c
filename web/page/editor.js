// A text area with line numbers, and with marks at the lines that have mistakes.
import { h } from './dom.js';
/** @import { Mistake } from './types.js' */

export class Editor {
  #area = h('textarea', {
    'aria-label': 'The scenario, as YAML', 'aria-describedby': 'mistakes', spellcheck: 'false', autocapitalize: 'off', autocomplete: 'off',
  });
  // The lines lie invisibly behind the text area and give it its size. So both scroll together.
  #lines = h('div', { class: 'numbered', 'aria-hidden': 'true' });
  #list = h('ul');

  /**
   * @param {HTMLElement} box
   * @param {() => void} onInput
   */
  constructor(box, onInput) {
    this.#area.oninput = () => {
      this.#number();
      onInput();
    };
    const sheet = h('div', { class: 'sheet' }, h('div', {}, this.#lines, this.#area));
    box.append(sheet, h('div', { id: 'mistakes', role: 'status' }, this.#list));
  }

  get text() { return this.#area.value; }

  set text(text) {
    this.#area.value = text;
    this.#number();
  }

  /**
   * change replaces the text, and marks the first line that differs.
   * @param {string} text
   */
  change(text) {
    const before = this.text.split('\n');
    this.text = text;
    const line = this.#lines.children[text.split('\n').findIndex((content, i) => content !== before[i])];
    line?.classList.add('changed');
    if (line instanceof HTMLElement) this.#lines.closest('.sheet')?.scrollTo({ top: line.offsetTop - 120 });
  }

  /**
   * mark shows mistakes or warnings at their lines, and lists them below the text.
   * @param {Mistake[]} list
   * @param {'mistake' | 'warning'} kind
   */
  mark(list, kind) {
    for (const line of this.#lines.querySelectorAll('.mistake, .warning')) line.classList.remove('mistake', 'warning');
    for (const { line } of list) this.#lines.children[line - 1]?.classList.add(kind);
    this.#area.setAttribute('aria-invalid', String(kind === 'mistake' && list.length > 0));
    this.#list.replaceChildren(...list.map(found => {
      const place = found.line > 0 ? h('button', { onclick: () => this.#go(found) }, `Line ${found.line}`) : null;
      return h('li', { class: kind }, place, ' ', kind === 'warning' ? 'Warning: ' : '', found.text);
    }));
  }

  /** @param {Mistake} mistake */
  #go({ line, column }) {
    const before = this.text.split('\n').slice(0, line - 1).reduce((sum, text) => sum + text.length + 1, 0);
    const at = before + Math.max(column - 1, 0);
    this.#area.focus({ preventScroll: true });
    this.#area.setSelectionRange(at, at);
    this.#lines.children[line - 1]?.scrollIntoView({ block: 'nearest', inline: 'start' });
  }

  #number() {
    const texts = this.text.split('\n'), { children } = this.#lines;
    this.#lines.querySelector('.changed')?.classList.remove('changed');
    while (children.length > texts.length) this.#lines.lastElementChild?.remove();
    texts.forEach((text, i) => {
      const line = children[i] ?? this.#lines.appendChild(h('div'));
      if (line.textContent !== text) line.textContent = text;
    });
  }
}
