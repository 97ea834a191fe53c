// The player: it gets the record of a run, and moves through it. The views tell it what to show.
// @ts-nocheck
import { Charts } from './charts.js';
import { $, data, took } from './dom.js';
import { Engine, recording, warm } from './engine.js';
import { Pace } from './pace.js';
import { Picture } from './picture.js';
import { Record } from './record.js';
import { Timeline } from './timeline.js';

export class Player {
  #engine = new Engine(); #pace; #seconds = 0; #last = 0; #until = Infinity; #then; #runs = 0; #ask; #before; #whole; #loading = false;
  record = null; now = 0; playing = false; sentence = -1;

  /** onSentence is called with the number of the current sentence, and onRest with each time at which the player stands still.
   * picks has the functions for a person who picks a server, a service or a call. */
  constructor({ onSentence, onRest, picks }) {
    Object.assign(this, { onSentence, onRest });
    const seek = t => { this.pause(); this.seek(t); };
    this.picture = new Picture(picks, () => this.#draw(this.now, true));
    this.line = new Timeline($('line'), seek);
    this.charts = new Charts($('charts'), { seek, pick: t => document.body.dataset.view === 'lesson' ? seek(t) : this.trace(t, '') });
  }

  /** load gets a run, shows it, and returns its end. It returns null if another run came in between.
   * With whole, the charts have all of the run. With compared, they keep the run before as a grey line. */
  async load(ask, { at = null, play = false, whole = false, compared = false } = {}) {
    const mine = ++this.#runs, next = new Record(), before = compared ? this.record : undefined;
    this.pause();
    this.#engine.stop();
    this.#progress('Loading the simulator');
    const onPart = part => {
      next.add(part);
      if (mine !== this.#runs || !part.view) return;
      const { end, chart } = part.view;
      this.#progress(`Simulating: ${took(next.to)} of ${took(end)}`, next.to / end);
      if (!chart || document.body.dataset.view === 'lesson') return;
      this.charts.show({ chart, before: before?.end.view.observed?.chart, from: 0, to: end, faults: [], stale: [] });
      this.charts.at(next.to, next.to);
      this.line.show({ faults: [], story: [] }, 0, end);
      this.line.at(next.to);
    };
    let end;
    try {
      const kept = await recording(ask);
      if (mine !== this.#runs) return null;
      kept?.parts.forEach(part => next.add(part));
      if (kept && !data('alone')) setTimeout(warm, 500); // the picture comes first
      end = kept?.end ?? await this.#engine.ask({ run: ask }, onPart);
    } catch (e) {
      if (mine === this.#runs) this.stop();
      throw e;
    }
    if (mine !== this.#runs) return null;
    next.finish(end);
    this.#progress('');
    [this.record, this.#ask, this.#before, this.sentence, this.#until] = [next, ask, before, -2, Infinity];
    this.picture.show(next, request => this.query(request), before);
    const first = end.story[0], worst = whole || first.kind === 'end' ? end.view.observed?.worst || next.to / 2 : first.from;
    this.now = Math.min(at ?? worst, next.to);
    this.frame(whole);
    if (play) this.play();
    return end;
  }

  /** stop ends the simulation of a run, and shows the last whole one again. */
  stop() {
    this.#runs++;
    this.#engine.stop();
    this.#progress('');
    if (this.record) this.frame(this.#whole); else this.charts.show();
  }

  /** frame sets the time axis to the whole run, or to the part that its story needs. */
  frame(whole) {
    const { end, to: length } = this.record, { observed } = end.view;
    const [from, to] = whole || observed?.labelled ? [0, length] : this.#focus(end.story, length);
    this.#whole = whole;
    this.#pace = new Pace(end.story.map(s => s.kind === 'end' ? { ...s, from: to, to } : s), from);
    this.line.show(end, from, to);
    this.charts.show(observed && { chart: observed.chart, before: this.#before?.end.view.observed?.chart, from, to, faults: end.faults, stale: end.stale });
    this.seek(this.now);
  }

  /** query asks the simulator about the run on display. */
  query(request) {
    return this.#loading ? Promise.reject(new Error('Another run is on its way.')) : this.#engine.queue({ ...request, about: this.#ask });
  }

  /** trace goes to a time, and shows its worst request. */
  trace(t, service) {
    if (!this.record || this.#loading) return;
    this.pause();
    this.picture.trace(t, service);
    this.seek(t);
  }

  /** freeze shows a moment of the tray. */
  freeze(moment) {
    this.pause();
    this.record.freeze(moment);
    this.seek(this.record.frozen.at);
  }

  /** #progress says how far a run has come. An empty text ends that. */
  #progress(text, share) {
    const bar = $('progress').querySelector('progress');
    this.#loading = text !== '';
    document.body.classList.toggle('busy', this.#loading);
    $('progress').hidden = !this.#loading;
    $('progress').firstElementChild.textContent = text;
    if (share == null) bar.removeAttribute('value'); else bar.value = share;
  }

  /** #focus returns the part of the run that the story needs. The rest of a long run would only make it small. */
  #focus(story, length) {
    const told = story.filter(s => s.kind !== 'end');
    if (told.length < 2) return [0, length];
    const from = told[0].from, to = Math.max(...told.map(s => s.to)), span = Math.max(to - from, 500_000);
    return [Math.max(0, from - span * 0.6), Math.min(length, to + span * 3)];
  }

  /** seek goes to a time. */
  seek(t) {
    if (!this.#pace) return;
    this.#seconds = this.#pace.when(t);
    this.#draw(t, true);
  }

  /** go goes some sentences on or back, and plays from there. */
  go(step) {
    const story = this.record?.end?.story;
    if (!story) return;
    this.tell(Math.max(0, Math.min(story.length - 1, this.sentence + step)));
  }

  /** tell plays a sentence. */
  tell(i) {
    const s = this.record.end.story[i];
    this.seek(s.from);
    if (s.kind !== 'end') this.play();
  }

  /** play plays up to a time, and then calls a function. */
  play(until = Infinity, then = null) {
    if (!this.#pace || this.#loading) return;
    if (this.#seconds >= this.#pace.length - 0.01) this.#seconds = 0;
    [this.#until, this.#then, this.playing, this.#last] = [until, then, true, performance.now()];
    this.#mark();
    requestAnimationFrame(now => this.#frame(now));
  }

  pause() {
    const moved = this.playing;
    this.playing = false;
    this.#mark();
    if (moved && this.record?.end) this.#draw(this.now, true);
  }

  toggle() { if (this.playing) this.pause(); else this.play(); }

  /** say shows a word beside the time. */
  say(text) { $('clock').lastElementChild.textContent = text; }

  #mark() {
    document.body.classList.toggle('playing', this.playing);
    $('go').setAttribute('aria-label', this.playing ? 'Pause' : 'Play');
  }

  #frame(now) {
    if (!this.playing) return;
    this.#seconds = Math.min(this.#seconds + Math.min(0.1, (now - this.#last) / 1000), this.#pace.length);
    this.#last = now;
    const t = this.#pace.at(this.#seconds);
    this.#draw(t, false);
    if (this.#seconds < this.#pace.length && t <= this.#until) return requestAnimationFrame(now => this.#frame(now));
    this.pause();
    this.#then?.();
  }

  #draw(t, still) {
    if (!this.#pace || this.#loading) return;
    const { story } = this.record.end, i = story.findLastIndex(s => t >= s.from), inside = i >= 0 && t <= story[i].to;
    const told = inside ? story.filter(s => s.from === story[i].from).flatMap(s => s.nodes ?? []) : []; // sentences can share a scene
    this.picture.draw(t, { scene: inside || t === this.record.frozen?.at, before: this.now, told, still });
    this.now = t;
    this.line.at(t);
    this.charts.at(t, this.line.seen);
    if (still) this.onRest(t);
    $('clock').firstElementChild.textContent = `${(t / 1e6).toFixed(3)} s`;
    const rate = this.#pace.rate(this.#seconds), slower = 1e6 / rate;
    this.say(!this.playing ? 'paused' : rate < 1 ? '' : inside && slower > 1 ? `${Number(slower.toPrecision(2))} times slower` : 'fast forward');
    if (i === this.sentence) return;
    this.sentence = i;
    $('said').textContent = story[i]?.text ?? '';
    this.onSentence(i);
  }
}
