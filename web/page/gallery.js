// The gallery: all systems with their scenarios, and a search.
import { h, svg } from './dom.js';
import { find, format, listed } from './link.js';
/** @import { Ask, Catalog, Scenario, System } from './types.js' */

const FEW = 5; // scenarios on the card of a system

/** @param {string} text */
const searchable = text => text.toLowerCase().replaceAll(/[-/]/g, ' ');

/**
 * matches reports whether all words of a search occur, as in orrery list. A search that ends with a slash names a system.
 * @param {System} system
 * @param {Scenario} scenario
 * @param {string} search
 */
function matches(system, scenario, search) {
  if (search.endsWith('/')) return scenario.name.startsWith(search.toLowerCase());
  const text = searchable([scenario.name, ...scenario.tags ?? [], scenario.shows, system.claim].join(' '));
  return searchable(search).split(/\s+/).every(word => text.includes(word.replace(/s$/, '')));
}

/** @param {Scenario} scenario */
const href = scenario => format({ view: 'story', ask: { run: scenario.name, seed: scenario.seed ?? '1' } });

/** @param {Scenario} scenario */
const short = scenario => scenario.name.slice(scenario.name.indexOf('/') + 1).replaceAll('-', ' ');

/**
 * sketch draws a system that has no picture of its own: services that call each other, or servers in a ring.
 * @param {System} system
 */
function sketch(system) {
  const root = svg('svg', { viewBox: '0 0 120 64', class: 'sketch', 'aria-hidden': 'true' });
  if (system.described) {
    root.append(svg('path', { d: 'M30 32C40 32 38 16 48 16M30 32C40 32 38 48 48 48M72 16C82 16 80 32 90 32M72 48C82 48 80 32 90 32' }));
    for (const [x, y] of [[6, 25], [48, 9], [48, 41], [90, 25]]) root.append(svg('rect', { x, y, width: 24, height: 14, rx: 3 }));
    return root;
  }
  root.append(svg('ellipse', { cx: 60, cy: 35, rx: 32, ry: 21 }));
  for (const [cx, cy] of [[60, 14], [88, 45], [32, 45]]) root.append(svg('circle', { cx, cy, r: 8 }));
  return root;
}

export class Gallery {
  #catalog;
  #thumbnail;
  #input = h('input', { type: 'search', 'aria-label': 'Search the scenarios', placeholder: 'Search: stale read, retry, kubernetes …' });
  #found = h('p', { class: 'lead', role: 'status' });
  #list = h('div');
  #starts;

  /**
   * @param {HTMLElement} box
   * @param {object} options
   * @param {Catalog} options.catalog
   * @param {Ask} options.opening the run that the page carries
   * @param {(system: System) => Element | null} options.thumbnail
   */
  constructor(box, { catalog, opening, thumbnail }) {
    this.#catalog = catalog;
    this.#thumbnail = thumbnail;
    this.#starts = this.#firstSteps(opening);
    this.#input.oninput = () => this.#search(this.#input.value);
    this.#input.onkeydown = event => {
      if (event.key === 'Enter' && this.#input.value.trim()) this.#list.querySelector('a')?.click();
    };
    box.append(h('h1', {}, 'Watch a distributed system break'), this.#input, this.#starts, this.#found, this.#list);
  }

  /**
   * show lists the scenarios that a search finds, or all systems.
   * @param {string} search
   */
  show(search) {
    this.#input.value = search;
    this.#fill(search.trim());
    if (matchMedia('(hover: hover)').matches) this.#input.focus({ preventScroll: true }); // a phone would open its keyboard
  }

  /** @param {string} search */
  #search(search) {
    history.replaceState(null, '', `#/gallery?${new URLSearchParams({ search })}`);
    this.#fill(search.trim());
  }

  /** @param {Ask} opening */
  #firstSteps(opening) {
    /** @type {[view: string, ask: Ask, title: string, text: string][]} */
    const steps = [
      ['story', opening, 'Follow a story', find(this.#catalog, opening.run)?.scenario.shows ?? ''],
      ['bench', { run: 'app/shop', seed: '1' }, 'Cure an outage', 'A shop turns users away during a sale. Find the cause, and change it.'],
      ['bench', { run: 'app/calm', seed: '1' }, 'Bring your own', 'Drop a Compose, Kubernetes or trace file. It stays in your browser.'],
    ];
    const links = steps.filter(([, ask]) => find(this.#catalog, ask.run))
      .map(([view, ask, title, text]) => h('a', { href: format({ view, ask }) }, h('b', {}, title), ' ', text));
    return h('div', { class: 'starts' }, links);
  }

  /** @param {string} search */
  #fill(search) {
    const groups = this.#catalog.systems.map(system => {
      /** @type {Scenario[]} */
      const all = listed(system);
      return { system, scenarios: all.filter(scenario => matches(system, scenario, search)) };
    }).filter(group => group.scenarios.length > 0);
    const number = groups.reduce((sum, group) => sum + group.scenarios.length, 0);
    this.#found.textContent = number === 0 ? 'No scenario has all these words. Try fewer.'
      : `${number} ${number === 1 ? 'scenario' : 'scenarios'} of ${groups.length} ${groups.length === 1 ? 'system' : 'systems'}`;
    this.#starts.hidden = search !== '';
    this.#list.className = search ? 'results' : 'systems';
    this.#list.replaceChildren(...groups.map(({ system, scenarios }) => h('article', {},
      this.#head(system), search ? this.#described(scenarios) : this.#named(system, scenarios))));
  }

  /** @param {System} system */
  #head(system) {
    const picture = h('div', { class: 'thumbnail' }, (system.described ? null : this.#thumbnail(system)) ?? sketch(system));
    return h('div', { class: 'system' }, picture, h('div', {}, h('h2', {}, system.name), h('p', {}, system.claim)));
  }

  /** @param {Scenario[]} scenarios */
  #described(scenarios) {
    return h('ul', {}, scenarios.map(s => h('li', {}, h('a', { href: href(s) }, h('b', {}, s.name), ' ', s.shows))));
  }

  /**
   * @param {System} system
   * @param {Scenario[]} scenarios
   */
  #named(system, scenarios) {
    const taught = new Set(this.#catalog.lessons.map(lesson => lesson.steps[0].run.run));
    /** @type {(scenario: Scenario) => number} */
    const rank = ({ name }) => taught.has(name) ? 0 : /\/(calm|storm)/.test(name) ? 2 : 1; // every system has these two
    const first = scenarios.toSorted((a, b) => rank(a) - rank(b)).slice(0, FEW);
    const items = first.map(s => h('li', {}, h('a', { href: href(s), title: s.shows }, short(s))));
    if (scenarios.length > FEW) {
      const all = `#/gallery?${new URLSearchParams({ search: `${system.name}/` })}`;
      items.push(h('li', {}, h('a', { class: 'all', href: all }, `all ${scenarios.length}`)));
    }
    return h('ul', {}, items);
  }
}
