// The text beside the picture: the scenario and its settings, what people have changed, and the story.
// @ts-nocheck
import { $, h, visible } from './dom.js';
import { Engine } from './engine.js';
import { find, format, same, sound } from './link.js';
import { fields, words } from './settings.js';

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
    const other = ask.run !== this.ask?.run, [system, name = ''] = ask.run.split('/');
    this.ask = ask;
    const all = '#/gallery?' + new URLSearchParams({ search: system + '/' });
    $('title').replaceChildren(this.alone ? h('span', {}, system) : h('a', { href: all, title: `All scenarios of ${system}` }, system), ' ', visible(name && title(name)));
    if (other) {
      $('shows').textContent = visible(find(this.catalog, ask.run)?.scenario.shows ?? '');
      for (const id of ['settings', 'sentences', 'further', 'whole']) $(id).replaceChildren();
    }
    $('changes').replaceChildren(...(ask.faults ?? []).map((fault, i) => this.#change(fault, { faults: ask.faults.filter((_, k) => k !== i) })),
      ...Object.entries(this.alone ? {} : ask.knobs ?? {}).map(([name, value], i, all) => this.#change(`${name} = ${value}`, { knobs: all.length > 1 ? Object.fromEntries(all.toSpliced(i, 1)) : undefined })));
    this.#odds();
  }

  /** #change lists a change. Without it, the ask has the fields of without. */
  #change(text, without) {
    return h('li', {}, `Your change: ${text}. `, this.alone ? null : h('button', { onclick: () => this.change({ ...this.ask, ...without }) }, 'Undo'));
  }

  /** #fixed describes a run that cannot be changed here, because the page has no simulator. */
  #fixed() {
    const { seed, mutant, knobs = {} } = this.ask;
    return [`Seed ${seed}`, mutant && `with the injected bug ${mutant}`, ...Object.entries(knobs).map(k => k.join(' = '))].filter(Boolean).join(', ') + '.';
  }

  #settings(scenario) {
    const { ask } = this, set = more => this.change({ ...ask, ...more }), seed = BigInt(ask.seed);
    const parts = [h('span', { class: 'nowrap' }, 'Seed ', h('button', { 'aria-label': 'Previous seed', disabled: seed === 0n, onclick: () => set({ seed: String(seed - 1n) }) }, '−'),
      h('output', {}, ask.seed), h('button', { 'aria-label': 'Next seed', onclick: () => set({ seed: String(seed + 1n) }) }, '+'))];
    if (scenario.mutants.length) {
      parts.push(h('label', {}, 'Injected bug ', h('select', { onchange: e => set({ mutant: e.target.value || undefined }) },
        options([['', scenario.mutant ? words(scenario.mutant) : 'none'], ...scenario.mutant ? [['none', 'none']] : [], ...scenario.mutants.map(name => [name, words(name)])], ask.mutant ?? ''))));
    }
    return [...parts, ...fields(scenario.settings.filter(s => !s.service), { // a service has its own on its card
      shown: s => s.stated,
      label: s => s.label,
      change: (name, value) => set({ knobs: { ...ask.knobs, [name]: value } }),
    })];
  }

  /** story writes the sentences of a run that is over, and where to go from there. */
  story({ story: list, report, text, view: { opened } }) {
    this.list = list;
    const { cure } = opened, harmed = report.outcome !== 'ok' || report.errors?.length > 0, ways = [];
    const focused = [...$('settings').querySelectorAll('button, select, input')].indexOf(document.activeElement);
    $('shows').textContent = visible(opened.shows);
    $('whole').textContent = text;
    $('settings').replaceChildren(...this.alone ? [this.#fixed()] : this.#settings(opened));
    $('settings').querySelectorAll('button, select, input')[focused]?.focus();
    if (harmed && cure) ways.push(['What does it cost to prevent this?', format({ view: 'compare', ask: sound(this.ask), more: { compare: `${cure.name}=${cure.choices.join(',')}` } })]);
    ways.push(['Edit this scenario', format({ view: 'bench', ask: this.ask })]);
    $('further').replaceChildren(...this.alone ? [] : ways.map(([text, href]) => h('a', { class: 'go', href }, text)));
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
        const seed = todo.shift();
        const result = await engine.ask({ seed: { ...ask, seed } });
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
