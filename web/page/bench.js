// The workbench: a scenario as text. Every change is a change of this text, so the file that is downloaded is what has run.
import { h, visible } from './dom.js';
import { Editor } from './editor.js';
import { Engine } from './engine.js';
import { contents, download } from './files.js';
import { keep, kept } from './kept.js';
import { LoadSlider } from './load.js';
import { pack } from './packed.js';
/** @import { Ask, Checked, Opened, Query } from './types.js' */

const TYPING = 350; // milliseconds without a key, after which the text runs

/**
 * source names the text of an ask.
 * @param {Ask} ask
 */
const source = ask => ask.packed ?? ask.run;

export class Bench {
  #engine = new Engine(); // of its own, so that checking a text does not end a run
  #editor;
  #slider = new LoadSlider(load => this.write({ load }));
  #title = h('h1');
  #status = h('p', { class: 'status', role: 'status' });
  #run;
  /** @type {Ask} the last one without mistakes */
  #ask = { run: '', seed: '1' };
  /** @type {Opened | undefined} its scenario */
  #opened;
  #timer = 0;
  #turn = 0; // counts changes, so that late answers are ignored

  /**
   * @param {HTMLElement} box
   * @param {(ask: Ask, how: { typed: boolean, at?: number }) => void} run is called with each new text that has no mistakes
   */
  constructor(box, run) {
    this.#run = run;
    const chooser = h('input', { type: 'file', multiple: true, hidden: true });
    chooser.onchange = () => {
      this.import([...chooser.files ?? []]);
      chooser.value = '';
    };
    box.append(this.#title, h('div', { class: 'tools' }, chooser,
      h('button', { onclick: () => chooser.click(), title: 'A scenario, or Compose, Kubernetes or trace files' }, 'Open files'),
      h('button', { onclick: () => this.#download() }, 'Download'),
      h('span', {}, 'or drop Compose, Kubernetes or trace files')));
    this.#editor = new Editor(box, () => this.#typed());
    box.append(this.#status, this.#slider.element);
  }

  /** @type {Query} */
  #query = request => this.#engine.queue(request);

  /**
   * show opens the scenario of an ask. If the ask has settings or faults, they become part of the text.
   * @param {Ask} ask
   */
  async show(ask) {
    const plain = !ask.knobs && !ask.faults?.length;
    const known = this.#opened && ask.run === this.#ask.run && ask.text === this.#ask.text;
    this.#ask = { ...ask, knobs: undefined, faults: undefined };
    this.#title.textContent = visible(ask.run);
    if (known && plain) return;
    const turn = ++this.#turn, draft = plain ? kept('draft', source(ask)) : undefined;
    const shown = this.#editor.text = draft ?? ask.text ?? '';
    this.#opened = undefined;
    this.#say('Loading the simulator …');
    await this.#try(async () => {
      /** @type {Checked} */
      const checked = await this.#query({ open: this.#ask });
      if (turn !== this.#turn) return;
      if (checked.opened && !shown) this.#editor.text = checked.opened.text;
      this.#accept(checked);
      if (!plain) await this.write({ knobs: ask.knobs, faults: ask.faults }, undefined, true);
      else if (draft !== undefined && draft !== checked.opened?.text) await this.#check(true);
    });
  }

  /**
   * write changes the text and runs it.
   * @param {{ knobs?: Record<string, string>, faults?: string[], load?: number }} change
   * @param {number} [at] the moment to show
   * @param {boolean} [same] it is the run on display, so there is nothing to go back to
   */
  async write({ knobs, faults, load }, at, same = false) {
    const turn = ++this.#turn;
    await this.#try(async () => {
      /** @type {string} */
      const text = await this.#query({ rewrite: { ask: { ...this.#ask, text: this.#editor.text, knobs, faults }, load } });
      if (turn === this.#turn) await this.#replace(text, 'The text has your change.', at, same);
    });
  }

  /**
   * import opens a scenario file, or drafts one from the files of other tools.
   * @param {File[]} files
   */
  async import(files) {
    if (files.length === 0) return;
    const turn = ++this.#turn, names = files.length === 1 ? files[0].name : `${files.length} files`;
    const stop = () => {
      this.#turn++;
      this.#engine.stop();
      this.#say('Stopped.');
    };
    this.#say(`Reading ${names} … `, h('button', { onclick: stop }, 'Stop'));
    await this.#try(async () => {
      /** @type {string} */
      const text = await this.#query({ import: await contents(files) });
      if (turn !== this.#turn) return;
      this.#ask = { ...this.#ask, seed: '1', mutant: undefined };
      this.#opened = undefined; // another scenario, not a change of this one
      await this.#replace(text, `The text comes from ${names}.`);
    });
  }

  /**
   * stopped notes that the run of the text was stopped, and that an earlier one is on display.
   * @param {Ask} ask of the earlier run
   */
  stopped(ask) {
    this.#ask = ask;
    this.#keep();
    this.#say('You stopped the run of this text. ', h('button', { onclick: () => this.#try(() => this.#check(false)) }, 'Run it'));
  }

  /**
   * @param {string} text
   * @param {string} news
   * @param {number} [at]
   * @param {boolean} [same]
   */
  async #replace(text, news, at, same = false) {
    const before = this.#editor.text;
    this.#editor.change(text);
    await this.#check(same, at);
    if (this.#editor.text === text && before) this.#status.append(visible(` ${news} `), this.#undo(before));
  }

  /** @param {string} text to go back to */
  #undo(text) { return h('button', { onclick: () => this.#try(() => this.#replace(text, 'The earlier text is back.')) }, 'Undo'); }

  #typed() {
    this.#turn++;
    this.#keep();
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#try(() => this.#check(true)), TYPING);
  }

  #keep() {
    if (!keep('draft', source(this.#ask), this.#editor.text)) this.#say('This browser cannot keep the text over a reload. Download it.');
  }

  /**
   * check runs the text, or shows its mistakes.
   * @param {boolean} typed
   * @param {number} [at]
   */
  async #check(typed, at) {
    clearTimeout(this.#timer);
    this.#keep();
    const turn = ++this.#turn, { text } = this.#editor;
    /** @type {[Checked, string]} */
    const [checked, packed] = await Promise.all([this.#query({ open: { run: this.#ask.run, seed: '1', text: text || '\n' } }), pack(text)]);
    const { opened } = checked;
    const next = opened && this.#askFor(opened, text, packed);
    if (turn !== this.#turn) return;
    this.#accept(checked);
    if (!opened || !next) return;
    this.#ask = next;
    this.#title.textContent = visible(opened.name);
    this.#keep();
    this.#run(this.#ask, { typed, at });
  }

  /**
   * askFor returns the run of a new text. The seed and the injected bug stay, unless the text has changed them.
   * @param {Opened} opened
   * @param {string} text
   * @param {string} packed
   * @returns {Ask}
   */
  #askFor(opened, text, packed) {
    const { seed, mutant = '' } = this.#ask, before = this.#opened;
    return {
      run: opened.name,
      seed: opened.seed && opened.seed !== before?.seed ? opened.seed : seed,
      mutant: opened.mutant === before?.mutant && ['none', ...opened.mutants].includes(mutant) ? mutant : undefined,
      text,
      packed,
    };
  }

  /** @param {Checked} checked */
  #accept({ opened, mistakes = [] }) {
    if (!opened) {
      this.#editor.mark(mistakes, 'mistake');
      this.#say('This text cannot run yet. The picture keeps the last good run.');
      return;
    }
    this.#opened = opened;
    this.#editor.mark(opened.warnings, 'warning');
    this.#slider.show(opened.name, opened.load);
    this.#say();
  }

  /** The file also gets the seed and the injected bug of the run. A text with mistakes is saved as it is. */
  async #download() {
    const { text } = this.#editor;
    /** @type {string} */
    const whole = await this.#query({ rewrite: { ask: { ...this.#ask, text }, whole: true } }).catch(() => text);
    download(this.#ask.run, whole);
  }

  /** @param {() => Promise<void>} work */
  async #try(work) {
    try {
      await work();
    } catch (error) {
      this.#say(h('span', { class: 'wrong' }, error instanceof Error ? error.message : String(error)));
    }
  }

  /** @param {(string | Node)[]} content */
  #say(...content) { this.#status.replaceChildren(...content.map(part => typeof part === 'string' ? visible(part) : part)); }
}
