// Lessons: a question first, then the run, then the answer with its number.
// @ts-nocheck
import { courseLink } from './course.js';
import { $, h } from './dom.js';
import { format } from './link.js';
import { pack } from './packed.js';
import { answered, earn, keepAnswer } from './progress.js';

const path = (lesson, step = 0, chapter = null) => '#/lesson?' + new URLSearchParams({ lesson: lesson.title.toLowerCase(), step: step + 1, ...chapter && { chapter } });

/** linked turns the addresses in a text into links. */
const linked = text => text.split(/(https:\/\/\S+)/).map((part, i) => i % 2 ? h('a', { href: part, rel: 'noreferrer' }, new URL(part).host) : part);

export class Lesson {
  #runs = 0; #said; #chapter; // of the course, which has led here

  /** change is called with the ask of a step, before its run. */
  constructor({ catalog, player, change }) { Object.assign(this, { lessons: catalog.lessons, player, change }); }

  /** show shows the step that a link names, or all lessons. */
  show(link) {
    const lesson = this.lessons.find(l => l.title.toLowerCase() === link.get('lesson')), i = Number(link.get('step')) - 1;
    this.#runs++;
    this.#chapter = link.get('chapter');
    this.player.pause();
    $('lesson').classList.toggle('list', !lesson);
    if (lesson) this.#ask(lesson, lesson.steps[i] ? i : 0);
    else this.#list();
  }

  /** tell shows the sentence of the run that plays now. */
  tell(i) {
    const text = this.player.record?.end?.story[i]?.text;
    if (text && this.#said?.isConnected) this.#said.textContent = text;
  }

  /** leave ends the current question. */
  leave() {
    this.#runs++;
    this.player.line.hide(false);
  }

  #list() {
    $('lesson').replaceChildren(h('h1', {}, 'Guess, then see the run'), h('ol', {}, this.lessons.map(l => h('li', {}, h('a', { href: path(l) }, h('b', {}, l.title), l.about)))));
  }

  async #ask(lesson, i) {
    const mine = this.#runs, step = lesson.steps[i], { player } = this, knobs = Object.entries(step.run.knobs ?? {}).map(k => k.join(' = '));
    if (step.run.text != null) step.run.packed ??= await pack(step.run.text); // a teacher's file
    if (mine !== this.#runs) return;
    const choices = step.choices.map((text, k) => h('button', { onclick: () => choose(k) }, text));
    const answer = h('div', { class: 'answer', 'aria-live': 'polite' }), title = h('h1', { tabindex: -1 }, step.ask);
    $('lesson').replaceChildren(h('p', { class: 'lead' }, `${lesson.title}, ${i + 1} of ${lesson.steps.length}`, knobs.length > 0 && h('span', {}, `, with ${knobs.join(' and ')}`) || null), title, h('p', {}, step.story), h('div', { class: 'choices' }, step.order.map(k => choices[k])), answer);
    $('lesson').scrollTop = 0;
    title.focus({ preventScroll: true });
    this.change(step.run);
    player.line.hide(true);
    const loaded = player.load(step.run).catch(e => { answer.replaceChildren(h('p', {}, e.message)); });

    const choose = async k => {
      keepAnswer(lesson.title, i, k);
      choices.forEach(b => { b.disabled = true; });
      choices[k].classList.add('mine');
      const end = await loaded;
      if (!end || mine !== this.#runs) return;
      const last = end.story.findLast(s => s.kind !== 'end')?.to ?? player.record.to;
      let shown = false;
      const reveal = () => {
        if (shown || mine !== this.#runs) return;
        shown = true;
        player.pause();
        player.seek(last);
        player.line.hide(false);
        choices[step.right].classList.add('right');
        answer.replaceChildren(...this.#answer(lesson, i, end.lesson[i]));
        answer.scrollIntoView({ block: 'nearest', behavior: 'smooth' });
      };
      if (matchMedia('(prefers-reduced-motion: reduce)').matches) return reveal();
      const skip = h('button', { class: 'go', onclick: reveal }, 'Show the answer');
      this.#said = h('p', { class: 'said', 'aria-live': 'off' });
      answer.replaceChildren(this.#said, skip);
      this.tell(player.sentence);
      skip.focus({ preventScroll: true });
      answer.scrollIntoView({ block: 'nearest', behavior: 'smooth' });
      player.play(last, reveal);
    };
  }

  /** #answer writes what the run has shown, and the way on. */
  #answer(lesson, i, { answer, number, why }) {
    const step = lesson.steps[i], at = number ? answer.indexOf(number) : 0, last = i + 1 === lesson.steps.length;
    const parts = [h('p', { class: 'lead' }, answered(lesson.title, i) === step.right ? 'You were right.' : `The right answer is: ${step.choices[step.right]}.`), h('p', { class: 'number' }, answer.slice(0, at), h('b', {}, number), answer.slice(at + number.length))];
    if (why) parts.push(h('p', {}, why));
    if (step.published) parts.push(h('p', { class: 'lead' }, linked(step.published)));
    if (!last) return [...parts, h('a', { class: 'go', href: path(lesson, i + 1, this.#chapter) }, 'Next question')];
    const next = this.lessons[this.lessons.indexOf(lesson) + 1], said = lesson.steps.map((_, k) => answered(lesson.title, k));
    parts.push(h('p', { class: 'remember' }, lesson.remember));
    if (lesson.about !== lesson.steps[0].ask) parts.push(h('p', {}, `In a textbook's words: ${lesson.about}`));
    if (!said.includes(undefined)) {
      earn([`lesson/${lesson.title.toLowerCase()}`]);
      const right = said.filter((k, n) => k === lesson.steps[n].right).length;
      parts.push(h('p', { class: 'lead' }, `${right} of ${said.length} right. For your teacher: `, h('code', {}, [lesson.title.toLowerCase(), ...said.map(k => k + 1)].join(','))));
    }
    const [href, label] = this.#chapter ? [courseLink({ chapter: this.#chapter, step: 'predict' }), 'Back to the course'] : next ? [path(next), `Next: ${next.title}`] : ['#/lesson', 'All lessons'];
    parts.push(h('a', { class: 'go', href }, label), ' ', h('a', { class: 'go', href: format({ view: 'story', ask: step.run }) }, 'Change this run'));
    return parts;
  }
}
