// What the menus of servers, cards and arrows show, and what people can change there.
import { CLIENTS, stateAt, windowAt } from './calls.js';
import { h } from './dom.js';
import { LEADS } from './look.js';
import { count, duration, percent, seconds } from './numbers.js';
import { DOWN } from './record.js';
import { fields } from './settings.js';
/** @import { Menu } from './menu.js' */
/** @import { Call, Observed, Run, Service } from './types.js' */

/**
 * Desk is what the menus need of the page.
 * @typedef {object} Desk
 * @property {() => { run: Run, t: number }} pause stops the player, and returns what it shows
 * @property {() => boolean} changeable
 * @property {boolean} alone the page has no simulator
 * @property {(change: { knobs?: Record<string, string>, faults?: string[] }, at: number) => void} change
 * @property {(service: string) => void} trace
 */

const REPLICAS = 24; // buttons in a menu

/** @param {[name: string, value: string | number | undefined][]} pairs */
const facts = pairs => h('dl', {}, pairs.filter(([, value]) => value !== '' && value !== undefined)
  .map(([name, value]) => h('div', {}, h('dt', {}, name), h('dd', {}, String(value)))));

/**
 * @param {Observed} observed
 * @param {number} window
 */
function during(observed, window) {
  return h('small', {}, `from ${seconds(window * observed.window)} to ${seconds((window + 1) * observed.window)}`);
}

export class Inspector {
  #menu;
  #desk;

  /**
   * @param {Menu} menu
   * @param {Desk} desk
   */
  constructor(menu, desk) {
    this.#menu = menu;
    this.#desk = desk;
  }

  /**
   * node shows the state of a server, and what can be done to it at this moment.
   * @param {number} node
   * @param {Element} opener
   */
  node(node, opener) {
    const { run, t } = this.#desk.pause(), { name } = run.nodes[node], state = run.node(node, t);
    const replica = run.end.view.observed?.services.flatMap(service => service.replicas).find(r => r.node === node);
    const word = replica ? stateAt(replica, t) : state.condition === DOWN ? 'down' : 'running';
    /** @type {[string, () => string][]} */
    const acts = [[`Crash ${name}`, () => `crash ${name}`], [`Pause ${name}`, () => `pause ${name}`]];
    if (run.nodes.filter(other => !other.client).length > 1) acts.splice(1, 0, [`Cut ${name} off`, () => `isolate ${name}`]);
    const title = word === 'running' ? name : `${name}: ${word}`;
    const shown = Object.entries(state.fields).filter(([field]) => field !== LEADS);
    this.#menu.open(title, opener, [facts(shown), ...this.#faults(run, t, acts)]);
  }

  /**
   * service shows the numbers, settings, calls and replicas of a service.
   * @param {Service} service
   * @param {Element} opener
   */
  service(service, opener) {
    const { run, t } = this.#desk.pause(), { observed, opened } = run.end.view;
    if (!observed) return;
    const window = windowAt(observed, t), numbers = service.windows[window], clients = service.name === CLIENTS;
    const worst = numbers.errors ? 'a failed request' : 'the slowest request';
    const which = this.#desk.alone ? 'a request near this moment' : worst; // such a page carries only a few
    const trace = () => {
      this.#menu.close();
      this.#desk.trace(clients || this.#desk.alone ? '' : service.name);
    };
    const settings = !this.#desk.changeable() ? [] : fields(opened.settings.filter(setting => setting.service === service.name), {
      shown: setting => Boolean(setting.common || setting.stated),
      label: setting => setting.label,
      change: (name, value) => this.#change({ knobs: { [name]: value } }, t),
    });
    const calls = observed.calls.filter(call => observed.services[call.from] === service)
      .map(call => h('button', { onclick: () => this.call(call, opener) }, `→ ${observed.services[call.to].name}`));
    const replicas = service.replicas.filter(replica => stateAt(replica, t) !== 'not started').slice(0, REPLICAS).map(replica => {
      const word = stateAt(replica, t), { name } = run.nodes[replica.node];
      return h('button', { onclick: () => this.node(replica.node, opener) }, word === 'running' ? name : `${name}, ${word}`);
    });
    this.#menu.open(service.name, opener, [
      during(observed, window),
      facts([
        ['rate', `${count(numbers.rate)}/s`], ['errors', percent(numbers.errors ?? 0)], ['p99', duration(numbers.p99)],
        ['CPU', clients ? '' : percent(numbers.cpu ?? 0)], ['waiting', numbers.queue && count(numbers.queue)],
      ]),
      numbers.error ? h('p', { class: 'wrong' }, `Most errors: ${numbers.error}`) : null,
      h('button', { class: 'act', onclick: trace }, `Trace ${which}`),
      settings.length > 0 ? h('div', { class: 'settings' }, settings) : null,
      calls.length > 0 ? h('div', { class: 'chips', role: 'group', 'aria-label': 'Calls' }, calls) : null,
      replicas.length > 0 ? h('div', { class: 'chips', role: 'group', 'aria-label': 'Replicas' }, replicas) : null,
      ...this.#desk.alone ? this.#command(run) : [],
    ]);
  }

  /**
   * call shows the numbers of an arrow, and cuts or delays it.
   * @param {Call} call
   * @param {Element} opener
   */
  call(call, opener) {
    const { run, t } = this.#desk.pause(), { observed } = run.end.view;
    if (!observed) return;
    const window = windowAt(observed, t), from = observed.services[call.from], to = observed.services[call.to];
    /** @type {(list: number[]) => string} */
    const rate = list => `${count(list[window] * 1e6 / observed.window)}/s`;
    const links = `${from.selector} -> ${to.selector}`, delay = h('input', { value: '200ms', name: 'delay' });
    /** @type {[string, () => string][]} */
    const acts = [['Cut the arrow', () => `cut ${links}`], ['Delay the arrow', () => `delay ${delay.value} ${links}`]];
    this.#menu.open(`${from.name} → ${to.name}`, opener, [
      during(observed, window),
      facts([['calls', rate(call.calls)], ['retries', rate(call.retries)], ['errors', rate(call.errors)]]),
      ...this.#faults(run, t, acts, h('label', { class: 'setting' }, h('span', {}, 'delay by'), ' ', delay)),
    ]);
  }

  /**
   * faults returns buttons that begin a fault at this moment.
   * @param {Run} run
   * @param {number} t
   * @param {[text: string, action: () => string][]} acts
   * @param {HTMLElement} [setting]
   * @returns {HTMLElement[]}
   */
  #faults(run, t, acts, setting) {
    const ms = Math.ceil(t / 1000), { lasts } = run.end.view.opened, length = h('input', { value: '3s', name: 'for' });
    if (this.#desk.alone) return this.#command(run);
    if (!this.#desk.changeable()) return [];
    if (ms * 1000 >= lasts) return [h('small', {}, `Faults end at ${seconds(lasts)}. Go to an earlier moment to add one.`)];
    const buttons = acts.map(([text, action]) => h('button', {
      class: 'act',
      onclick: () => this.#change({ faults: [`at ${ms}ms for ${length.value.trim()}: ${action()}`] }, Math.max(0, ms * 1000 - 500)),
    }, text));
    const lasting = h('label', { class: 'setting' }, h('span', {}, `from ${seconds(t)}, for`), ' ', length);
    return [...buttons, h('div', { class: 'settings' }, lasting, setting)];
  }

  /** @param {Run} run */
  #command(run) { return [h('small', {}, 'This page has one run. This command repeats it: '), h('code', {}, run.end.report.reproduce)]; }

  /** @type {Desk['change']} */
  #change(change, at) {
    this.#menu.close();
    this.#desk.change(change, at);
  }
}
