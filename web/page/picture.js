// The picture of a run. Its tabs show the data, the calls, the machines or a trace, and a sentence above says what went wrong.
import { Calls, windowAt } from './calls.js';
import { $, h, visible } from './dom.js';
import { seconds } from './numbers.js';
import { Shapes } from './shapes.js';
import { Stage } from './stage.js';
import { Traces } from './trace.js';
/** @import { Call, Query, Run, Service } from './types.js' */

/** @typedef {'shape' | 'calls' | 'stage' | 'trace'} Tab the id of its panel */
/** @typedef {{ scene: boolean, before: number, told: number[], still: boolean }} Frame see Stage.draw */
/**
 * @typedef {object} Picks
 * @property {(node: number, element: Element) => void} node
 * @property {(service: Service, element: Element) => void} service
 * @property {(call: Call, element: Element) => void} call
 */

/** @type {Tab[]} */
const TABS = ['shape', 'calls', 'stage', 'trace'];
/** @type {Tab[]} */
const SHAPE_LATER = ['calls', 'stage', 'shape', 'trace'];
const FEW = 12; // servers of services that are also drawn one by one

export class Picture {
  #calls;
  #stage;
  #shapes;
  #traces = new Traces($('trace'));
  #redraw;
  /** @type {Run | undefined} */
  #run;
  /** @type {Tab} */
  #tab = 'stage';
  /** @type {Tab[]} */
  #offered = [];

  /**
   * @param {Picks} picks
   * @param {() => void} redraw draws the moment on display again
   */
  constructor(picks, redraw) {
    this.#redraw = redraw;
    this.#stage = new Stage($('stage'), picks.node);
    this.#shapes = new Shapes($('shape'), picks.node);
    this.#calls = new Calls($('calls'), picks);
    new ResizeObserver(() => this.#place()).observe($('panels'));
  }

  /**
   * show prepares for a run. After a change of the same scenario, the tab stays.
   * @param {Run} run
   * @param {Query} query
   * @param {Run} [before] the run before the change
   */
  show(run, query, before) {
    const { observed, traces } = run.end.view, services = observed?.labelled ?? false;
    /** @type {Record<Tab, string>} */
    const names = {
      shape: this.#shapes.show(run),
      calls: services ? 'Calls' : '',
      stage: !services || run.nodes.filter(node => !node.client).length <= FEW ? 'Machines' : '',
      trace: observed?.services[0].windows.some(numbers => numbers.rate > 0) ? 'Trace' : '',
    };
    this.#run = run;
    this.#offered = (this.#shapes.first ? TABS : SHAPE_LATER).filter(tab => names[tab]);
    if (observed && services) this.#calls.show(run, observed);
    this.#stage.show(names.stage ? run : null);
    this.#traces.show(traces, query);
    $('pictures').replaceChildren(...this.#offered.map(tab => h('button', { value: tab, onclick: () => this.choose(tab) }, names[tab])));
    this.#headline(run, before);
    this.#select(before && this.#tab !== 'trace' && names[this.#tab] ? this.#tab : this.#offered[0]);
  }

  /** @param {Tab} tab */
  choose(tab) {
    if (!this.#offered.includes(tab)) return;
    this.#select(tab);
    this.#place();
  }

  /** machines shows a tab in which messages can be seen. */
  machines() { this.choose(this.#offered.includes('stage') ? 'stage' : 'calls'); }

  /**
   * trace shows the worst request of a moment, at a service or at the clients.
   * @param {number} at
   * @param {string} service
   */
  trace(at, service) {
    if (!this.#offered.includes('trace')) return;
    this.#traces.open({ at, service });
    this.choose('trace');
    $('trace').focus({ preventScroll: true });
    $('pictures').scrollIntoView({ block: 'nearest' });
  }

  /**
   * @param {number} t
   * @param {Frame} frame
   */
  draw(t, frame) {
    const observed = this.#run?.end.view.observed;
    /** @type {string[] | undefined} */
    const squares = this.#tab === 'stage' ? this.#stage.legend(t) : undefined;
    $('squares').hidden = !squares;
    $('squares').querySelectorAll('span').forEach((span, i) => { span.textContent = squares?.[i] ?? ''; });
    if (this.#tab === 'shape') this.#shapes.draw(t, frame.told);
    if (this.#tab === 'stage') this.#stage.draw(t, frame);
    if (this.#tab === 'trace' && frame.still) this.#traces.follow(t);
    if (this.#tab === 'calls' && observed) {
      const from = windowAt(observed, t) * observed.window;
      this.#calls.draw(t, frame);
      $('window').textContent = `${seconds(from)} to ${seconds(from + observed.window)}`;
    }
  }

  /** @param {Tab} tab */
  #select(tab) {
    this.#tab = tab;
    for (const other of TABS) $(other).hidden = other !== tab;
    for (const button of $('pictures').querySelectorAll('button')) button.setAttribute('aria-pressed', String(button.value === tab));
    $('colours').hidden = tab !== 'calls';
    if (tab === 'stage') this.#stage.place();
    if (tab === 'calls') this.#calls.place();
  }

  #place() {
    if (!this.#run) return;
    this.#select(this.#tab);
    this.#redraw();
  }

  /**
   * @param {Run} run
   * @param {Run} [before]
   */
  #headline(run, before) {
    const { observed } = run.end.view, earlier = before?.end.view.observed?.headline;
    const aboutRequests = observed?.labelled || run.end.report.outcome === 'ok';
    $('harm').textContent = visible(observed?.headline ?? '');
    const repeats = observed && run.end.report.outcome !== 'ok'; // the headline begins with such a result
    $('verdict').textContent = repeats ? '' : visible(run.end.story.at(-1)?.text ?? '');
    $('worst').hidden = !aboutRequests || !observed?.chart.failed.some(rate => rate > 0);
    $('earlier').textContent = earlier && earlier !== observed?.headline ? visible(`Before: ${earlier}`) : '';
  }
}
