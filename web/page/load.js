// The slider for the load: from an eighth to eight times the load with which a scenario was opened.
import { h } from './dom.js';
import { count } from './numbers.js';
/** @import { Load } from './types.js' */

const DOUBLINGS = 3;

export class LoadSlider {
  #input = h('input', { id: 'load', type: 'range', min: -DOUBLINGS, max: DOUBLINGS, step: 0.25 });
  #value = h('span');
  #scenario = '';
  /** @type {Load} */
  #middle = { value: 1, unit: '' };
  element = h('div', { class: 'load', hidden: true }, h('label', { for: 'load' }, 'Load'), this.#input, this.#value);

  /** @param {(load: number) => void} onChange */
  constructor(onChange) {
    this.#input.oninput = () => this.#say(this.#chosen());
    this.#input.onchange = () => onChange(this.#chosen());
  }

  /**
   * @param {string} scenario its name
   * @param {Load | undefined} load
   */
  show(scenario, load) {
    this.element.hidden = !load;
    if (!load) return;
    const beyond = Math.abs(Math.log2(load.value / this.#middle.value)) > DOUBLINGS + 0.5;
    if (scenario !== this.#scenario || load.unit !== this.#middle.unit || beyond) this.#middle = load;
    this.#scenario = scenario;
    if (document.activeElement !== this.#input) this.#input.valueAsNumber = Math.log2(load.value / this.#middle.value);
    this.#say(load.value);
  }

  #chosen() {
    const value = this.#middle.value * 2 ** this.#input.valueAsNumber;
    return value < 10 && this.#middle.unit !== 'clients' ? Number(value.toPrecision(2)) : Math.max(1, Math.round(value));
  }

  /** @param {number} value */
  #say(value) {
    this.#value.textContent = `${count(value)} ${this.#middle.unit}`;
    this.#input.setAttribute('aria-valuetext', this.#value.textContent);
  }
}
