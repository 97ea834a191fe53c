// Messages by hand. Time stands still, and the pending messages lie in a tray. Each move is a fault, so a link holds it.
import { h } from './dom.js';
import { download } from './files.js';
import { duration, seconds } from './numbers.js';
/** @import { Moment, Move, Moved, Pending, Query } from './types.js' */

/**
 * Table is what a tray needs of the player.
 * @typedef {object} Table
 * @property {Query} query asks about the run on display
 * @property {() => string} name of its scenario
 * @property {(node: number) => string} node returns the name of a node
 * @property {(moment: Moment) => void} show draws a moment
 * @property {(fault: string, at: number) => Promise<void>} add runs the scenario with one more fault
 * @property {() => void} closed
 */

const MOST = 40; // messages in the list

/** @type {Record<Move, string>} */
const VERBS = { deliver: 'Deliver', hold: 'Hold', drop: 'Drop' };

/**
 * fate says what becomes of a message that nobody touches.
 * @param {Pending} message
 * @param {Moment} moment
 */
function fate({ held, lost, due }, moment) {
  if (held) return 'held';
  if (lost) return 'lost, and will be sent again';
  return due ? `due in ${duration(Math.max(1, due - moment.at_ns / 1000))}` : 'does not arrive';
}

export class Tray {
  #box;
  #table;
  #status = h('p', { class: 'lead', role: 'status', tabindex: -1 });
  #list = h('ol');
  #next = h('button', { onclick: () => this.#go(this.#moment?.next_ns) }, 'Next message');
  /** @type {Moment | undefined} */
  #moment;
  /** @type {number | undefined} the time to show when the simulator is free, in nanoseconds */
  #wanted;
  #busy = false;
  #runs = 0; // answers about an earlier run never come

  /**
   * @param {HTMLElement} box
   * @param {Table} table
   */
  constructor(box, table) {
    this.#box = box;
    this.#table = table;
    const save = h('button', { onclick: () => this.#save() }, 'Save as a scenario');
    box.append(h('h2', {}, 'Messages by hand'), this.#status, this.#list,
      h('div', { class: 'tools' }, this.#next, save, h('button', { onclick: () => this.close() }, 'Close')));
  }

  get isOpen() { return !this.#box.hidden; }

  /**
   * open stops at a moment, or at the next one with a pending message.
   * @param {number} at microseconds
   */
  async open(at) {
    this.#box.hidden = false;
    this.#status.textContent = 'Stopping the time …';
    this.#status.focus();
    this.#list.replaceChildren();
    await this.reset(at);
    if (this.#moment?.pending.length === 0) await this.#go(this.#moment.next_ns);
  }

  close() {
    if (!this.isOpen) return;
    this.#box.hidden = true;
    this.#table.closed();
  }

  /**
   * reset shows a moment of a new run.
   * @param {number} at microseconds
   */
  async reset(at) {
    this.#runs++;
    this.#busy = false;
    this.#moment = undefined;
    await this.follow(at);
  }

  /**
   * follow shows the messages of another moment.
   * @param {number} at microseconds
   */
  async follow(at) {
    const nanos = Math.round(at * 1000);
    if (this.isOpen && nanos !== this.#moment?.at_ns) await this.#go(nanos);
  }

  /** @param {number | undefined} at nanoseconds */
  async #go(at) {
    this.#wanted = at;
    if (at === undefined || this.#busy) return;
    await this.#work(async () => {
      /** @type {Moment} */
      const moment = await this.#table.query({ tray: { at_ns: at } });
      if (this.#wanted === at && this.isOpen) this.#show(moment);
    });
    if (this.#wanted !== at) await this.#go(this.#wanted);
  }

  /** @param {Moment} moment */
  #show(moment) {
    const { length } = moment.pending, focused = this.#box.contains(document.activeElement);
    const number = length === 1 ? '1 message is' : `${length || 'No'} messages are`;
    this.#moment = moment;
    this.#status.textContent = `At ${seconds(moment.at_ns / 1000, 6)}, ${number.toLowerCase()} pending.`
      + (length > MOST ? ` These are the first ${MOST}.` : '') + (moment.closed ? ` No more moves: ${moment.closed}.` : '');
    this.#list.replaceChildren(...moment.pending.slice(0, MOST).map(message => this.#row(message, moment)));
    this.#next.disabled = moment.next_ns === undefined;
    if (focused && document.activeElement !== this.#next) this.#status.focus({ preventScroll: true });
    this.#table.show(moment);
  }

  /**
   * @param {Pending} message
   * @param {Moment} moment
   */
  #row(message, moment) {
    const route = `${this.#table.node(message.from)} → ${this.#table.node(message.to)}`;
    const moves = message.moves.map(move => h('button', {
      'aria-label': `${VERBS[move]} ${message.name}, ${route}`, onclick: () => this.#move(move, message, moment),
    }, VERBS[move]));
    return h('li', { class: message.held ? 'held' : '' },
      h('p', {}, h('b', {}, route), ' ', message.name, ' ', h('span', {}, fate(message, moment))),
      h('code', {}, message.text),
      h('div', {}, moves));
  }

  /**
   * @param {Move} move
   * @param {Pending} message
   * @param {Moment} moment
   */
  async #move(move, message, moment) {
    if (this.#busy) return;
    await this.#work(async () => {
      /** @type {Moved} */
      const moved = await this.#table.query({ move: { at_ns: moment.at_ns, move, id: message.id } });
      await this.#table.add(moved.fault, moved.at_ns / 1000);
    });
  }

  async #save() {
    if (!this.#busy) await this.#work(async () => download(this.#table.name(), await this.#table.query({ save: {} })));
  }

  /** @param {() => Promise<void>} work */
  async #work(work) {
    const run = this.#runs;
    this.#busy = true;
    this.#box.setAttribute('aria-busy', 'true');
    try {
      await work();
    } catch (error) {
      this.#status.textContent = error instanceof Error ? error.message : String(error);
    }
    if (run !== this.#runs) return;
    this.#busy = false;
    this.#box.removeAttribute('aria-busy');
  }
}
