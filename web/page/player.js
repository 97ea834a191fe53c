// The player: it gets the record of a run, and moves through it. The views tell it what to show.
// @ts-nocheck
import { $, data, took } from './dom.js';
import { Engine, recording, warm } from './engine.js';
import { Pace } from './pace.js';
import { Record } from './record.js';
import { Stage } from './stage.js';
import { Timeline } from './timeline.js';

export class Player {
  #engine = new Engine(); #pace; #seconds = 0; #last = 0; #until = Infinity; #then; #runs = 0;
  record = null; now = 0; playing = false; sentence = -1;

  /** onSentence is called with the number of the current sentence, and onNode when a person picks a server. */
  constructor({ onSentence, onNode }) {
    this.onSentence = onSentence;
    this.stage = new Stage($('stage'), onNode);
    this.stage.redraw = () => { if (this.record) this.#draw(this.now, true); };
    this.line = new Timeline($('line'), t => { this.pause(); this.seek(t); });
  }

  /** load shows a run while the simulator makes it, and returns its end. It returns null if another run came in between. */
  async load(ask, { at = null, play = false } = {}) {
    const mine = ++this.#runs, next = new Record();
    this.pause();
    document.body.classList.add('busy');
    const onPart = part => {
      next.add(part);
      if (mine !== this.#runs) return;
      this.record ??= next;
      if (this.record !== next) return this.say(`simulating: ${took(next.to)}`);
      if (!this.stage.record) this.stage.show(next);
      this.#draw(next.to, true);
      this.say('simulating');
    };
    let end;
    try {
      const kept = await recording(ask);
      if (kept) {
        kept.parts.forEach(part => next.add(part));
        end = kept.end;
        if (!data('alone')) setTimeout(warm, 500); // the picture comes first
      } else {
        this.say('loading the simulator');
        end = await this.#engine.ask({ run: ask }, onPart);
      }
    } finally {
      if (mine === this.#runs) document.body.classList.remove('busy');
    }
    if (mine !== this.#runs) return null;
    next.finish(end);
    this.record = next;
    const first = end.story[0], [from, to] = this.#focus(end.story, next.to);
    this.#pace = new Pace(end.story.map(s => s.kind === 'end' ? { ...s, from: to, to } : s), from);
    this.sentence = -2;
    this.stage.show(next);
    this.line.show(end, from, to);
    this.#until = Infinity;
    this.seek(at ?? (first.kind === 'end' ? next.to / 2 : first.from));
    if (play) this.play();
    return end;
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
    if (!this.#pace) return;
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
    const story = this.record.end?.story ?? [], i = story.findLastIndex(s => t >= s.from), inside = i >= 0 && t <= story[i].to;
    const told = inside ? story.filter(s => s.from === story[i].from).flatMap(s => s.nodes ?? []) : []; // sentences can share a scene
    this.stage.draw(t, { scene: inside, before: this.now, told, still });
    this.now = t;
    this.line.at(t);
    $('clock').firstElementChild.textContent = `${(t / 1e6).toFixed(3)} s`;
    if (!this.record.end) return;
    const rate = this.#pace.rate(this.#seconds), slower = 1e6 / rate;
    this.say(!this.playing ? 'paused' : rate < 1 ? '' : inside && slower > 1 ? `${Number(slower.toPrecision(2))} times slower` : 'fast forward');
    const words = this.stage.legend(t);
    $('legend').hidden = !words;
    words?.forEach((text, k) => { $('legend').querySelectorAll('span')[k].textContent = text; });
    if (i === this.sentence) return;
    this.sentence = i;
    this.onSentence(i);
  }
}
