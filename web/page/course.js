// The course. The simulator makes each view, and each button has the next state: see internal/view/course.
import { h } from './dom.js';
import { Engine } from './engine.js';
import { format } from './link.js';
import { pack } from './packed.js';
import { earn, progress } from './progress.js';
/** @import { Action, Arrow, Bar, Lanes, Line, Mark, Row, State, View } from './course-types.js' */

const SLOTS = 15; // of time in a history

/** @type {Record<Mark, string>} */
const WORDS = { good: 'yes', bad: 'no', '': 'open' };

/** @param {State} state */
export const courseLink = state => '#/course' + (state.chapter ? '?' + new URLSearchParams({ state: JSON.stringify(state) }) : '');

/** @param {Mark | undefined} mark */
const sign = mark => mark ? h('span', { class: `sign ${mark}`, role: 'img', 'aria-label': WORDS[mark] }, mark === 'good' ? '✓' : '✗') : null;

/**
 * placed puts an element into some columns of its grid. The page's policy allows no attribute style.
 * @param {HTMLElement} element
 * @param {number} first from 1
 * @param {number} last
 */
function placed(element, first, last) {
  element.style.gridColumn = `${first} / ${last + 1}`;
  return element;
}

/**
 * @param {Arrow} arrow
 * @param {string[]} nodes
 */
function arrowRow({ time, from, to, text, fate }, nodes) {
  const kind = from === to ? 'dot' : `${from < to ? 'right' : 'left'} ${fate ?? ''}`;
  const said = from === to ? nodes[from] : `${nodes[from]} to ${nodes[to]}`;
  // Each lane has two columns, so that an arrow begins and ends in its middle.
  const [first, last] = from === to ? [2 * from + 1, 2 * from + 2] : [2 * Math.min(from, to) + 2, 2 * Math.max(from, to) + 1];
  return h('li', {}, h('time', {}, time),
    h('div', { class: 'lanes' }, placed(h('i', { class: kind, role: 'img', 'aria-label': said }), first, last)),
    h('span', { class: from === to ? 'own' : fate }, fate && fate !== 'pending' ? `${text}, ${fate}` : text));
}

/** @param {Lanes} lanes */
function sequence({ nodes, arrows }) {
  const names = h('div', { class: 'lanes' }, nodes.map((name, i) => placed(h('b', {}, name), 2 * i + 1, 2 * i + 2)));
  const list = h('ol', { class: 'sequence', tabindex: 0, 'aria-label': 'Messages' },
    h('li', { class: 'names' }, h('time'), names, h('span')), arrows.map(arrow => arrowRow(arrow, nodes)));
  list.style.setProperty('--lanes', String(nodes.length));
  return list;
}

/** @param {Bar[]} bars */
function timeline(bars) {
  const bar = (/** @type {Bar} */ b) => placed(h('span', { class: b.mark }, b.label), b.from + 1, b.to + 1);
  const box = h('div', { class: 'history' }, [...new Set(bars.map(b => b.client))].map(client =>
    h('p', {}, h('b', {}, client), h('span', {}, bars.filter(b => b.client === client).map(bar)))));
  box.style.setProperty('--slots', String(SLOTS));
  return box;
}

/** @param {string[][]} cells */
const table = ([heading, ...rows]) => h('table', {},
  h('tr', {}, heading.map(text => text ? h('th', { scope: 'col' }, text) : h('td'))),
  rows.map(([name, ...values]) => h('tr', {}, h('th', { scope: 'row' }, name), values.map(value => h('td', {}, value)))));

/** @param {Mark[]} marks */
const squares = marks => h('p', { class: 'squares' }, marks.map((mark, i) =>
  h('span', { class: mark, role: 'img', 'aria-label': `Seed ${i + 1} passes: ${WORDS[mark]}` }, { good: '✓', bad: '✗', '': '' }[mark])));

/** @param {Line} line */
const said = ({ text, mark }) => h('p', {}, sign(mark), text);

export class Course {
  #box;
  #engine = new Engine();
  #says = h('div', { class: 'says', role: 'status' });
  /** @type {State | undefined} on display */
  #state;

  /** @param {HTMLElement} box */
  constructor(box) { this.#box = box; }

  /** @param {URLSearchParams} link */
  show(link) {
    let state = {};
    try {
      state = { ...JSON.parse(link.get('state') ?? '{}') };
    } catch { /* a damaged link leads to the chapters */ }
    if (!this.#state) this.#box.replaceChildren(h('p', { class: 'lead', role: 'status' }, 'Loading the simulator …'));
    this.#state = undefined;
    this.#go(state);
  }

  /**
   * @param {State} state
   * @param {string} [from] the key of the button that has led here
   */
  async #go(state, from) {
    const stays = this.#state !== undefined && state.chapter === this.#state.chapter && state.step === this.#state.step;
    if (this.#state) history[stays ? 'replaceState' : 'pushState'](null, '', courseLink(state));
    this.#box.setAttribute('aria-busy', 'true');
    try {
      /** @type {View} */
      const view = await this.#engine.ask({ course: { state, done: progress().done } }, this.#showSeeds);
      earn(view.earns ?? []);
      this.#state = state;
      this.#draw(view);
      this.#focus(view, stays ? from : undefined);
    } catch (error) {
      const text = error instanceof Error ? error.message : String(error);
      this.#box.replaceChildren(h('p', { class: 'wrong', role: 'alert' }, text), h('a', { class: 'go', href: '#/course' }, 'All chapters'));
    }
    this.#box.removeAttribute('aria-busy');
  }

  #showSeeds = (/** @type {View | undefined} */ view = undefined) => {
    this.#box.querySelector('.squares')?.replaceWith(squares(view?.seeds ?? []));
  };

  /** @param {View} view */
  #draw(view) {
    const isMenu = !view.lanes && !view.history && !view.seeds;
    const lanes = view.lanes && sequence(view.lanes);
    this.#says.replaceChildren(...(view.says ?? []).map(said));
    this.#box.replaceChildren(
      h('div', { class: 'about' }, h('p', { class: 'lead' }, view.lead), h('h1', { tabindex: -1 }, view.title),
        view.text.map(text => h('p', {}, text)), lanes, view.history && timeline(view.history), view.table && table(view.table)),
      h('div', { class: isMenu ? 'work menu' : 'work' }, view.seeds && squares(view.seeds), this.#says,
        h('ul', {}, view.rows.map((row, i) => this.#row(row, i))),
        this.#state?.chapter ? null : h('a', { class: 'go', href: '#/lesson' }, 'All lessons in one list')));
    if (lanes) lanes.scrollTop = lanes.scrollHeight;
  }

  /**
   * @param {Row} row
   * @param {number} i
   */
  #row({ text, note, mark, actions }, i) {
    const isChoice = actions.some(action => action.chosen);
    const buttons = actions.map(action => h('button', {
      'data-key': `${i} ${action.label}`, 'aria-pressed': isChoice ? String(Boolean(action.chosen)) : null,
      'aria-label': text && actions.length > 1 ? `${action.label}: ${text}` : null,
      onclick: () => this.#act(action, `${i} ${action.label}`),
    }, action.label));
    const about = text ? h('p', {}, sign(mark), text, note ? h('small', {}, ` ${note}`) : null) : null;
    return h('li', { class: text ? 'told' : '' }, about, h('div', {}, buttons));
  }

  /**
   * #focus stays on a button within a step, and goes to the title of a new one.
   * @param {View} view
   * @param {string | undefined} from
   */
  #focus(view, from) {
    const buttons = [...this.#box.querySelectorAll('button')];
    const same = view.first === 0 ? buttons.find(button => button.dataset.key === from) : undefined;
    const first = buttons.find(button => button.dataset.key?.startsWith(`${view.first} `));
    if (!from) scrollTo(0, 0);
    (from ? same ?? first : this.#box.querySelector('h1'))?.focus({ preventScroll: true });
  }

  /**
   * @param {Action} action
   * @param {string} key
   */
  async #act({ go, lesson, play }, key) {
    if (go) await this.#go(go, key);
    else if (play) location.hash = format({ view: 'story', ask: { ...play, packed: await pack(play.text) } });
    else if (lesson) location.hash = '#/lesson?' + new URLSearchParams({ lesson: lesson.toLowerCase(), chapter: this.#state?.chapter ?? '' });
  }
}
