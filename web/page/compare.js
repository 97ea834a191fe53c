// What a setting costs: the same scenario and seeds with several values, side by side.
// @ts-nocheck
import { $, h, svg, took } from './dom.js';
import { Engine } from './engine.js';
import { format } from './link.js';
import { perSecond, ticks } from './timeline.js';

const SEEDS = 5, HEIGHT = 136, FLOOR = HEIGHT - 22;

export class Compare {
  #engine = new Engine(); #shown = '';

  /** change is called with the knob and the values to compare. */
  constructor({ change }) {
    this.change = change;
    new ResizeObserver(() => { if (this.result) this.#charts(); }).observe($('compare'));
  }

  /** show compares the values of a knob. Without one, it takes the setting that matters most to the scenario. */
  async show(ask, knob, values) {
    const key = JSON.stringify([ask, knob, values]);
    this.ask = ask;
    if (key === this.#shown) return;
    this.#shown = key;
    this.result = null;
    if (!$('compare').hasChildNodes()) $('compare').append(h('h1', {}, 'Loading the simulator …'));
    const { opened: scenario, mistakes } = await this.#engine.ask({ open: ask }).catch(e => ({ mistakes: [{ text: e.message }] }));
    const setting = scenario?.settings.find(s => s.name === knob) ?? scenario?.cure ?? scenario?.settings[0];
    if (!setting) return $('compare').replaceChildren(h('h1', {}, 'Nothing to compare'), h('p', {}, mistakes?.[0].text ?? `${ask.run} has no settings.`));
    if (!values && setting.choices?.length > 1) values = (setting.name === scenario.cure?.name ? scenario.cure : setting).choices;
    const offered = scenario.settings.filter(s => !s.service || s.stated || s.common || s.name === setting.name);
    const pick = h('select', { 'aria-label': 'Setting', onchange: e => this.change(e.target.value, null) }, offered.map(k => h('option', { value: k.name, selected: k.name === setting.name }, k.name.replaceAll('-', ' '))));
    const list = h('input', { 'aria-label': 'Values, separated by commas', value: values?.join(', ') ?? '', placeholder: 'values', onchange: e => this.change(setting.name, e.target.value.split(',').map(v => v.trim()).filter(Boolean)) });
    this.sum = h('p', { class: 'sum', 'aria-live': 'polite' }, 'Running the first seed …');
    this.table = h('div', { class: 'table' });
    this.curves = h('div', { class: 'charts' });
    $('compare').replaceChildren(h('h1', {}, 'What does ', pick, ' cost?'), h('p', { class: 'lead' }, `${setting.help[0].toUpperCase()}${setting.help.slice(1)}. `, 'Values: ', list),
      this.sum, this.table, this.curves, h('p', { class: 'lead' }, `${scenario.shows} Every value runs with the same seeds.`));
    try {
      const draw = result => {
        if (key !== this.#shown) return;
        this.result = result;
        if (!values) list.value = result.columns.map(c => c.value).join(', ');
        this.#draw(setting.name);
      };
      draw(await this.#engine.ask({ compare: { ask, knob: setting.name, values: values ?? undefined, seeds: SEEDS } }, draw));
    } catch (e) {
      if (key === this.#shown) this.sum.textContent = e.message;
    }
  }

  #draw(knob) {
    const { runs, total, summary, columns, rows } = this.result, share = list => Math.max(...list.map(Math.abs), 1e-12);
    this.sum.textContent = summary + (runs < total ? ` (${runs} of ${total} runs)` : '');
    const watch = c => format({ view: 'story', ask: { ...this.ask, seed: c.seed, knobs: { ...this.ask.knobs, [knob]: c.value } } });
    const verdict = c => {
      const all = Object.values(c.outcomes).reduce((a, b) => a + b), ok = c.outcomes.ok ?? 0;
      return h('td', { class: ok === all ? 'good' : 'bad' }, ok === all ? '✓ ok' : `✕ ${all - ok} of ${all} runs`, ' ', h('a', { href: watch(c), 'aria-label': `watch ${knob} = ${c.value}` }, 'watch'));
    };
    this.table.replaceChildren(h('table', {},
      h('thead', {}, h('tr', {}, h('td'), ...columns.map((c, i) => h('th', { scope: 'col' }, svg('svg', { width: 34, height: 8, 'aria-hidden': 'true' }, svg('path', { class: 'curve' + i, d: 'M0 4H34' })), h('b', {}, c.value))))),
      h('tbody', {}, h('tr', {}, h('th', { scope: 'row' }, 'verdict'), ...columns.map(verdict)),
        ...rows.filter(r => r.Name !== 'verdict').map(r => h('tr', {}, h('th', { scope: 'row' }, r.Name), ...r.Texts.map((text, i) => {
          const bar = h('i', { class: 'bar' + i });
          bar.style.width = `${100 * Math.abs(r.Values[i]) / share(r.Values)}%`;
          return h('td', {}, text, bar);
        }))))));
    this.#charts();
  }

  #charts() {
    const { columns } = this.result, chart = (title, note, label, draw) => {
      const box = h('div'), figure = h('figure', {}, h('figcaption', {}, h('b', {}, title), ' ', h('span', {}, note)), box);
      return [figure, () => box.replaceChildren(draw(box.clientWidth, svg('svg', { viewBox: `0 0 ${box.clientWidth} ${HEIGHT}`, height: HEIGHT, role: 'img', 'aria-label': label })))];
    };
    const parts = [
      chart('Answers per second', `seed ${this.ask.seed}`, 'Answers per second over time, for each value', (w, root) => this.#answers(columns, w, root)),
      chart('Latency', 'share of the operations that took at most …', 'Distribution of the latency, for each value', (w, root) => this.#latency(columns, w, root)),
    ];
    this.curves.replaceChildren(...parts.map(p => p[0]));
    for (const [, draw] of parts) draw();
  }

  #answers(columns, width, root) {
    const end = Math.max(...columns.map(c => c.answers.length * c.every)), lists = columns.map(perSecond), most = Math.max(...lists.flat(), 1) * 1.1;
    const x = t => t / end * width, y = v => FLOOR - v / most * (FLOOR - 8), half = Number((most / 2).toPrecision(1));
    for (const f of columns[0].faults ?? []) root.append(svg('rect', { class: 'fault', x: x(f.from), y: 0, width: Math.max(2, x(f.to - f.from)), height: FLOOR }));
    root.append(svg('line', { class: 'axis', x1: 0, x2: width, y1: FLOOR, y2: FLOOR }), svg('line', { class: 'axis', x1: 0, x2: width, y1: y(half), y2: y(half) }), svg('text', { class: 'tick left', x: 0, y: y(half) - 4 }, String(half)));
    for (const t of ticks(0, end, width / 60)) if (t > 0 && x(t) < width - 14) root.append(svg('text', { class: 'tick', x: x(t), y: HEIGHT - 4 }, took(t)));
    lists.forEach((list, i) => root.append(svg('path', { class: 'curve' + i, d: 'M' + list.map((v, k) => `${x((k + 0.5) * columns[i].every).toFixed(1)} ${y(v).toFixed(1)}`).join('L') })));
    return root;
  }

  #latency(columns, width, root) {
    const all = columns.flatMap(c => c.latency).filter(t => t > 0);
    if (!all.length) return root;
    const low = Math.floor(Math.log10(Math.min(...all))), high = Math.max(low + 1, Math.log10(Math.max(...all)));
    const x = t => (Math.log10(Math.max(t, 1)) - low) / (high - low) * width, y = share => FLOOR - share * (FLOOR - 8);
    root.append(svg('line', { class: 'axis', x1: 0, x2: width, y1: FLOOR, y2: FLOOR }), svg('line', { class: 'axis', x1: 0, x2: width, y1: y(0.5), y2: y(0.5) }), svg('text', { class: 'tick left', x: 0, y: y(0.5) - 4 }, 'half'));
    for (let p = low; p <= high; p++) if (x(10 ** p) < width - 14) root.append(svg('text', { class: 'tick', x: Math.max(14, x(10 ** p)), y: HEIGHT - 4 }, took(10 ** p)));
    columns.forEach((c, i) => root.append(svg('path', { class: 'curve' + i, d: 'M' + c.latency.map((t, q) => `${x(t).toFixed(1)} ${y(q / 50).toFixed(1)}`).join('L') })));
    return root;
  }
}
