// The text beside the picture: the scenario and its settings, what people have changed, and the story.
// @ts-nocheck
import { $, h, visible } from './dom.js';
import { Engine } from './engine.js';
import { find, format, listed, same, sound } from './link.js';

const words = name => name.replaceAll('-', ' ');
const title = name => words(name)[0].toUpperCase() + words(name).slice(1);

/** options returns the options of a select. */
const options = (list, now) => list.map(([value, text]) => h('option', { value, selected: value === now }, text));

export class Story {
  #spare = [new Engine(), new Engine()]; #tried = null;
  list = [];

  /** change is called with a new ask, and tell with the number of a sentence. */
  constructor({ catalog, alone, change, tell }) { Object.assign(this, { catalog, alone, change, tell }); }

  /** show writes everything that is known before the run. */
  show(ask) {
    this.ask = ask;
    const { system, scenario } = find(this.catalog, ask.run);
    const pick = h('select', { 'aria-label': 'Scenario', onchange: e => this.change({ run: e.target.value, seed: find(this.catalog, e.target.value).scenario.seed ?? '1' }) },
      this.catalog.systems.map(s => h('optgroup', { label: s.name }, options(listed(s, ask.run).map(x => [x.name, title(x.name.split('/')[1])]), ask.run))));
    $('title').replaceChildren(this.alone ? title(scenario.name.split('/')[1]) : pick);
    $('shows').textContent = visible(scenario.shows ?? '');
    $('settings').replaceChildren(...this.alone ? this.#fixed() : this.#settings(system, scenario));
    $('changes').replaceChildren(...(ask.faults ?? []).map((fault, i) => h('li', {}, `Your change: ${fault}. `,
      !this.alone && h('button', { onclick: () => this.change({ ...ask, faults: ask.faults.filter((_, k) => k !== i) }) }, 'Undo') || null)));
    this.#odds();
  }

  /** #fixed describes a run that cannot be changed here, because the page has no simulator. */
  #fixed() {
    const { seed, mutant, knobs = {} } = this.ask;
    return [`Seed ${seed}`, mutant && `with the injected bug ${mutant}`, ...Object.entries(knobs).map(k => k.join(' = '))].filter(Boolean).join(', ') + '.';
  }

  #settings(system, scenario) {
    const { ask } = this, set = more => this.change({ ...ask, ...more }), seed = BigInt(ask.seed);
    const parts = [h('span', { class: 'nowrap' }, 'Seed ', h('button', { 'aria-label': 'Previous seed', disabled: seed === 0n, onclick: () => set({ seed: String(seed - 1n) }) }, '−'),
      h('output', {}, ask.seed), h('button', { 'aria-label': 'Next seed', onclick: () => set({ seed: String(seed + 1n) }) }, '+'))];
    if (system.mutants.length) {
      parts.push(h('label', {}, 'Injected bug ', h('select', { onchange: e => set({ mutant: e.target.value || undefined }) },
        options([['', scenario.mutant ? words(scenario.mutant) : 'none'], ...scenario.mutant ? [['none', 'none']] : [], ...system.mutants.map(m => [m.name, words(m.name)])], ask.mutant ?? ''))));
    }
    const given = { ...scenario.knobs, ...ask.knobs };
    const turn = (name, value) => set({ knobs: { ...ask.knobs, [name]: value } });
    for (const knob of system.knobs.filter(k => k.name in given)) parts.push(this.#knob(knob, given[knob.name], value => turn(knob.name, value)));
    const others = system.knobs.filter(k => !(k.name in given));
    if (others.length) {
      parts.push(h('select', { class: 'more', 'aria-label': 'Change another setting', onchange: e => turn(e.target.value, system.knobs.find(k => k.name === e.target.value).default) },
        options([['', 'more settings'], ...others.map(k => [k.name, `${words(k.name)}: ${k.help}`])], '')));
    }
    return parts;
  }

  #knob(knob, value, turn) {
    const choices = knob.choices ?? (['true', 'false'].includes(knob.default) ? ['true', 'false'] : null);
    const input = choices ? h('select', { onchange: e => turn(e.target.value) }, options(choices.map(c => [c, c]), value))
      : h('input', { value, size: Math.max(4, value.length), onchange: e => turn(e.target.value.trim()) });
    return h('label', { title: knob.help }, words(knob.name) + ' ', input);
  }

  /** story writes the sentences of a run that is over, and where to go from there. */
  story({ story: list, report }) {
    this.list = list;
    const { system } = find(this.catalog, this.ask.run), next = !this.alone && report.outcome !== 'ok' && system.knobs.length > 0;
    $('further').replaceChildren(...next ? [h('a', { class: 'go', href: format({ view: 'compare', ask: sound(this.ask) }) }, 'What does it cost to prevent this?')] : []);
    $('sentences').replaceChildren(...list.map((s, i) => h('li', { class: s.kind },
      h('button', { onclick: () => this.tell(i) }, h('time', {}, (s.at / 1e6).toFixed(2)), h('span', {}, h('b', {}, s.text), s.why && h('i', {}, s.why))))));
  }

  /** at marks the current sentence. */
  at(now, follow) {
    [...$('sentences').children].forEach((li, i) => {
      li.classList.toggle('past', i < now);
      li.classList.toggle('now', this.list[i]?.from === this.list[now]?.from); // sentences can share a scene
      if (i === now) li.setAttribute('aria-current', 'step'); else li.removeAttribute('aria-current');
    });
    const text = $('text'), li = $('sentences').children[now];
    if (follow && li) text.scrollTo({ top: li.offsetTop - (text.clientHeight < 400 ? 10 : text.clientHeight / 2), behavior: 'smooth' });
  }

  /** #odds offers the same run with other seeds, and shows how many fail. */
  #odds() {
    const { ask } = this;
    if (this.alone) return;
    if (this.#tried && same({ ...this.#tried, seed: '0' }, { ...ask, seed: '0' })) { // only another seed: the marks stay
      for (const b of $('odds').querySelectorAll('li button')) b.toggleAttribute('aria-current', b.value === ask.seed);
      return;
    }
    this.#tried = null;
    $('odds').replaceChildren(h('button', { class: 'quiet', onclick: () => this.#try() }, 'Try 20 seeds'));
  }

  async #try() {
    const { ask } = this, todo = Array.from({ length: 20 }, (_, i) => String(i + 1));
    this.#tried = ask;
    const marks = new Map(todo.map(seed => [seed, h('button', { value: seed, 'aria-label': `Seed ${seed}`, 'aria-current': seed === ask.seed, onclick: () => this.change({ ...this.ask, seed }) })]));
    const sum = h('p', { 'aria-live': 'polite' }, 'Running …');
    $('odds').replaceChildren(h('ol', {}, ...[...marks.values()].map(b => h('li', {}, b))), sum);
    const count = {};
    await Promise.all(this.#spare.map(async engine => {
      while (todo.length && this.#tried === ask) {
        const seed = todo.shift(), result = await engine.ask({ seed: { ...ask, seed } });
        if (this.#tried !== ask) return;
        marks.get(seed).className = result.outcome === 'ok' ? 'fine' : 'broken';
        marks.get(seed).setAttribute('aria-label', `Seed ${seed}: ${result.outcome}`);
        count[result.outcome] = (count[result.outcome] ?? 0) + 1;
        const all = Object.values(count).reduce((a, b) => a + b);
        sum.textContent = `Of ${all} runs, ` + Object.entries(count).map(([outcome, n]) => `${n} ended with ${outcome}`).join(', ') + '.';
      }
    })).catch(e => { sum.textContent = e.message; });
  }
}
