// The call graph: a card for each service, and arrows as thick as their traffic. Retries are orange, and errors red.
import { h, svg } from './dom.js';
import { widthOf } from './labels.js';
import { inColumns, inList } from './layout.js';
import { hitRate } from './look.js';
import { count, duration, percent } from './numbers.js';
import { DOWN } from './record.js';
/** @import { Call, Observed, Run, Service } from './types.js' */

const THICKEST = 11, PHONE = 520, LINE = 15, SIZE = 11.5, PADDING = 10; // pixels, as in picture.css
const SMALLEST = 0.78, LARGEST = 1.25; // zoom
export const CLIENTS = 'clients'; // the name of their card, which no service can have
const SCROLLBAR = 16; // pixels, at most
const NOTABLE = 3; // waiting requests
const DOTS = 80; // messages at a time

/**
 * windowAt returns the index of the numbers for a moment.
 * @param {Observed} observed
 * @param {number} t
 */
export const windowAt = (observed, t) => Math.max(0, Math.min(Math.floor(t / observed.window), observed.services[0].windows.length - 1));

/**
 * stateAt returns a word such as running or crashed.
 * @param {Service['replicas'][number]} replica
 * @param {number} t
 */
export const stateAt = (replica, t) => replica.states.findLast(state => state.at <= t)?.word ?? 'not started';

/**
 * @param {Element} element
 * @param {string} text
 */
function write(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

/** Card shows the numbers of a service. */
class Card {
  #parts = {
    up: h('span'),
    rate: h('span'),
    errors: h('span', { class: 'errors' }),
    p99: h('span'),
    cpu: h('span'),
    note: h('span', { class: 'note' }),
  };

  /**
   * @param {Service} service
   * @param {Run} run
   * @param {(element: Element) => void} onPick
   */
  constructor(service, run, onPick) {
    const { up, rate, errors, p99, cpu, note } = this.#parts;
    const caches = service.replicas.some(replica => 'hits' in run.node(replica.node, run.to / 2).fields);
    const noted = caches || service.windows.some(numbers => (numbers.queue ?? 0) >= NOTABLE);
    this.service = service;
    this.run = run;
    this.layer = service.layer;
    this.row = service.row;
    const fastest = `${count(Math.max(10, ...service.windows.map(numbers => numbers.rate)))}/s`;
    const lines = [
      widthOf(`${service.name} ${service.replicas.length}/${service.replicas.length}`, 13, true),
      widthOf(fastest, SIZE) + widthOf(' 100% errors', SIZE, true),
      widthOf(service.name === CLIENTS ? '' : 'p99 888 ms  CPU 100%', SIZE),
    ];
    this.width = Math.ceil(Math.max(...lines)) + 2 * PADDING;
    this.height = 10 + LINE * (noted ? 4 : 3);
    /** @type {HTMLButtonElement} */
    this.element = h('button', { 'aria-haspopup': 'dialog', 'data-service': service.name, onclick: () => onPick(this.element) },
      h('b', {}, service.name), ' ', up, ' ', rate, ' ', errors, ' ', p99, ' ', cpu, ' ', noted ? note : null);
  }

  /**
   * @param {number} t
   * @param {number} window
   * @param {number[]} told the nodes that the story is about
   */
  draw(t, window, told) {
    const { service, run } = this, { up, rate, errors, p99, cpu, note } = this.#parts;
    const numbers = service.windows[window], queue = numbers.queue ?? 0;
    const states = service.replicas.map(replica => stateAt(replica, t)).filter(word => word !== 'not started' && word !== 'stopped');
    const running = states.filter(word => word === 'running' || word === 'stopping').length;
    write(up, service.name === CLIENTS ? '' : running < states.length ? `${running}/${states.length}` : `×${running}`);
    up.className = running < states.length ? 'up short' : 'up';
    write(rate, `${count(numbers.rate)}/s`);
    write(errors, numbers.errors ? `${percent(numbers.errors)} errors` : 'no errors');
    write(p99, `p99 ${duration(numbers.p99)}`);
    write(cpu, service.name === CLIENTS ? '' : `CPU ${percent(numbers.cpu ?? 0)}`);
    if (note.isConnected) write(note, queue >= NOTABLE ? `${count(queue)} waiting` : hitRate(run, service.nodes, t));
    const marked = service.name !== CLIENTS && service.nodes.some(node => told.includes(node));
    this.element.className = `service ${numbers.health} ${marked ? 'told' : ''}`;
  }
}

/** Arrow shows the calls from one service to another. */
class Arrow {
  #retries = svg('path', { class: 'retries' });
  #errors = svg('path', { class: 'errors' });
  #tip = svg('path', { class: 'tip' });
  #target = svg('path', { class: 'target' });
  line = svg('path', { class: 'first' });

  /**
   * @param {Call} call
   * @param {string} name
   * @param {(element: Element) => void} onPick
   */
  constructor(call, name, onPick) {
    this.call = call;
    /** @type {SVGGElement} */
    this.element = svg('g', { 'data-call': name, onclick: () => onPick(this.element) },
      svg('title', {}, name), this.#target, this.#retries, this.line, this.#errors, this.#tip);
  }

  /** @param {import('./layout.js').Arrow} arrow */
  place({ path, tip: [x, y], forward }) {
    for (const part of [this.#target, this.#retries, this.line, this.#errors]) part.setAttribute('d', path);
    this.#tip.setAttribute('d', `M${x} ${y}l${forward ? -8 : 8} -5v10z`);
  }

  /**
   * Retries are a border around the first tries, and errors a core inside them. Small shares stay visible.
   * @param {number} window
   * @param {number} busiest the calls of the thickest arrow
   * @param {number} broken the condition of its links
   */
  draw(window, busiest, broken) {
    const calls = this.call.calls[window], errors = this.call.errors[window], retries = this.call.retries[window];
    const first = 1 + (THICKEST - 1) * (calls - retries) / busiest;
    this.line.setAttribute('stroke-width', first.toFixed(1));
    this.#retries.setAttribute('stroke-width', retries ? (first + Math.max(2, THICKEST * retries / busiest)).toFixed(1) : '0');
    this.#errors.setAttribute('stroke-width', errors ? Math.max(1.2, first * errors / calls).toFixed(1) : '0');
    const classes = ['arrow', calls ? '' : 'idle', errors > calls / 2 ? 'failing' : '', ['', 'cut', 'limping'][broken]];
    this.element.setAttribute('class', classes.join(' '));
  }
}

export class Calls {
  #box;
  #pick;
  #canvas = h('div', { class: 'canvas' });
  #air = svg('g');
  /** @type {Card[]} */
  #cards = [];
  /** @type {Arrow[]} */
  #arrows = [];
  /** @type {Map<number, number>} the service of each node */
  #serviceOf = new Map();
  /** @type {{ run: Run, observed: Observed, busiest: number } | undefined} */
  #shown;
  #room = '';
  #unseen = false; // another scenario, which has not been placed yet

  /**
   * @param {HTMLElement} box
   * @param {{ service: (service: Service, element: Element) => void, call: (call: Call, element: Element) => void }} pick
   */
  constructor(box, pick) {
    this.#box = box;
    this.#pick = pick;
    box.append(this.#canvas);
  }

  /**
   * @param {Run} run
   * @param {Observed} observed
   */
  show(run, observed) {
    const { services, calls } = observed, focused = document.activeElement?.getAttribute('data-service');
    this.#unseen ||= this.#shown?.run.end.view.opened.name !== run.end.view.opened.name;
    this.#shown = { run, observed, busiest: Math.max(1, ...calls.map(call => Math.max(...call.calls))) };
    this.#serviceOf = new Map(services.flatMap((service, i) => service.nodes.map(node => [node, i])));
    this.#cards = services.map(service => new Card(service, run, element => this.#pick.service(service, element)));
    this.#arrows = calls.map(call => {
      const name = `${services[call.from].name} → ${services[call.to].name}`;
      return new Arrow(call, name, element => this.#pick.call(call, element));
    });
    const inOrder = this.#cards.toSorted((a, b) => a.layer - b.layer || a.row - b.row);
    const arrows = svg('svg', { 'aria-hidden': 'true' }, this.#arrows.map(arrow => arrow.element), this.#air); // cards list their calls
    this.#canvas.replaceChildren(arrows, ...inOrder.map(card => card.element));
    this.#room = '';
    this.#cards.find(card => card.service.name === focused)?.element.focus({ preventScroll: true });
  }

  /** place arranges the cards if the room has changed. */
  place() {
    const { offsetWidth: width, offsetHeight: height } = this.#box, phone = width < PHONE, room = phone ? `${width}` : `${width} ${height}`;
    if (!this.#shown || !width || room === this.#room) return;
    this.#room = room;
    const { calls } = this.#shown.observed, least = inColumns(this.#cards, calls, { width: 0, height: 0 });
    const zoom = phone ? 1 : Math.max(SMALLEST, Math.min(LARGEST, (width - 2) / least.width, (height - 2) / least.height));
    const bar = zoom === SMALLEST ? SCROLLBAR : 2; // one scroll bar must not make the other one necessary
    const layout = phone ? inList(this.#cards, calls, width)
      : inColumns(this.#cards, calls, { width: (width - bar) / zoom, height: (height - bar) / zoom });
    Object.assign(this.#canvas.style, { zoom, width: `${layout.width}px`, height: `${layout.height}px` });
    layout.boxes.forEach(({ x, y, width, height }, i) => {
      Object.assign(this.#cards[i].element.style, { left: `${x}px`, top: `${y}px`, width: `${width}px`, height: `${height}px` });
    });
    layout.arrows.forEach((arrow, i) => this.#arrows[i].place(arrow));
    if (this.#unseen && !phone) { // a graph that is larger than its room opens at the worst service, which follows the clients
      const worst = layout.boxes[1] ?? layout.boxes[0];
      this.#box.scrollTo((worst.x + worst.width) * zoom - width + 2 * bar, (worst.y + worst.height / 2) * zoom - height / 2);
    }
    this.#unseen = false;
  }

  /**
   * draw shows a moment. In a scene, single messages travel along the arrows.
   * @param {number} t
   * @param {{ scene: boolean, told: number[] }} story
   */
  draw(t, { scene, told }) {
    if (!this.#shown) return;
    const { run, observed, busiest } = this.#shown, window = windowAt(observed, t);
    /** @type {Map<string, number>} */
    const broken = new Map();
    for (const [link, condition] of run.broken(t)) {
      const pair = link.split(',').map(node => this.#serviceOf.get(Number(node))).join();
      if (broken.get(pair) !== DOWN) broken.set(pair, condition);
    }
    for (const card of this.#cards) card.draw(t, window, told);
    for (const arrow of this.#arrows) arrow.draw(window, busiest, broken.get(`${arrow.call.from},${arrow.call.to}`) ?? 0);
    this.#air.replaceChildren(...scene && this.#room ? this.#messages(run, t) : []);
  }

  /**
   * @param {Run} run
   * @param {number} t
   */
  #messages(run, t) {
    return run.flying(t, 0).slice(0, DOTS).flatMap(([sent, ended, sender, receiver, arrived]) => {
      const from = this.#serviceOf.get(sender), to = this.#serviceOf.get(receiver);
      const arrow = this.#arrows.find(({ call }) => call.from === from && call.to === to || call.from === to && call.to === from);
      if (!arrow || from === to || ended <= sent) return [];
      const way = (t - sent) / (ended - sent) * (arrived ? 1 : 0.5);
      const { x, y } = arrow.line.getPointAtLength(arrow.line.getTotalLength() * (arrow.call.from === from ? way : 1 - way));
      return [svg('circle', { class: arrived ? 'dot' : 'dot lost', cx: x, cy: y, r: 3.5 })];
    });
  }
}
