// Inputs for the settings of the open scenario.
import { h } from './dom.js';
/** @import { Setting } from './types.js' */

/** @param {string} name */
export const words = name => name.replaceAll('-', ' ');

let lists = 0;

/**
 * field returns a labelled input. It suggests values, and takes any other unless the setting is closed.
 * @param {Setting} setting
 * @param {string} label
 * @param {(name: string, value: string) => void} change
 */
function field({ name, value, help, choices = [], closed }, label, change) {
  const options = choices.map(choice => h('option', { value: choice, selected: closed && choice === value }, choice));
  const list = `choices-${++lists}`;
  const input = closed ? h('select', { name }, options) : h('input', { name, value, list, autocomplete: 'off', spellcheck: 'false' });
  input.onchange = () => {
    if (input.value.trim() !== value) change(name, input.value.trim());
  };
  const suggested = closed ? null : h('datalist', { id: list }, options);
  return h('label', { class: 'setting', title: help }, h('span', {}, words(label)), ' ', input, suggested);
}

/**
 * fields returns inputs for some settings, and a menu of the others. Picking one from the menu shows it, and changes nothing.
 * @param {Setting[]} settings
 * @param {object} options
 * @param {(setting: Setting) => boolean} options.shown
 * @param {(setting: Setting) => string} options.label
 * @param {(name: string, value: string) => void} options.change
 * @returns {HTMLElement[]}
 */
export function fields(settings, { shown, label, change }) {
  const inputs = settings.filter(shown).map(setting => field(setting, label(setting), change));
  const others = settings.filter(setting => !shown(setting));
  if (others.length === 0) return inputs;
  const more = h('select', { class: 'more', 'aria-label': 'Show another setting' }, h('option', { value: '' }, 'more settings'),
    others.map(setting => h('option', { value: setting.name }, `${words(label(setting))}: ${setting.help}`)));
  /** @type {HTMLElement | undefined} */
  let picked;
  more.onchange = () => {
    const setting = others.find(other => other.name === more.value);
    picked?.remove();
    picked = setting && field(setting, label(setting), change);
    if (picked) more.after(picked);
  };
  return [...inputs, more];
}
