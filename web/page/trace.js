// The trace of one request: a waterfall of its calls, and its log lines.
import { h } from './dom.js';
import { duration, seconds } from './numbers.js';
/** @import { Query, Span, Trace, Traced } from './types.js' */

const DEEPEST = 12; // levels of indentation
const UNFINISHED = 'unfinished'; // the error of a span whose end the trace does not have
const SCREENFUL = 12; // spans

/**
 * @param {Trace} trace
 * @param {Span} span
 * @param {number} length of the axis
 * @param {boolean} focus
 */
function spanRow(trace, span, length, focus) {
  const open = span.error === UNFINISHED, from = Math.min(1, (span.start - trace.start) / length), share = span.took / length;
  const bar = h('i', { class: `${span.kind} ${open || from + share > 1.001 ? 'beyond' : ''}` });
  const remark = span.error ? h('em', {}, open ? ' (still open where the trace ends)' : ` ✕ ${span.error}`) : null;
  const name = h('span', { class: 'what' }, h('b', {}, span.node), ' ', span.title, remark);
  bar.style.left = `${100 * from}%`;
  bar.style.width = `${100 * Math.min(share, 1 - from)}%`;
  name.style.paddingLeft = `${Math.min(span.depth, DEEPEST) * 9}px`;
  return h('li', { class: `${open ? 'open' : span.error ? 'failed' : ''} ${focus ? 'focus' : ''}` },
    name, h('span', { class: 'track' }, bar), h('span', { class: 'took' }, open ? '–' : span.took ? duration(span.took) : '0'));
}

/** @param {Trace} trace */
function waterfall(trace) {
  // Servers can work on a request long after its client has left. That must not shrink the rest to nothing.
  const length = Math.max(1, Math.min(3 * trace.took, Math.max(...trace.spans.map(span => span.start + span.took - trace.start))));
  const heading = h('h3', { tabindex: -1 }, 'Logs');
  const jump = trace.spans.length > SCREENFUL ? h('button', { onclick: () => heading.focus() }, 'Go to its logs') : null;
  const when = trace.took ? `after ${duration(trace.took)}` : 'at once';
  const outcome = trace.error ? `failed ${when}: ${trace.error}` : `took ${duration(trace.took)}`;
  const logs = trace.logs.map(log => h('li', { class: log.error ? 'failed' : '' },
    h('time', {}, log.at > trace.start ? `+${duration(log.at - trace.start)}` : '0'), ' ',
    h('b', {}, log.node), ' ', h('span', {}, log.text)));
  return [
    h('h2', { class: trace.error ? 'failed' : '' }, `${trace.client}: ${trace.text} ${outcome} `, jump),
    h('p', { class: 'scale' }, h('span', {}, h('span', {}, `from ${seconds(trace.start, 3)}`), h('span', {}, `+${duration(length)}`))),
    h('ol', { class: 'spans' }, trace.spans.map((span, i) => spanRow(trace, span, length, trace.error !== '' && i === trace.focus))),
    h('p', { class: 'lead', hidden: !trace.omitted }, `${trace.omitted} more spans are left out.`),
    heading,
    logs.length > 0 ? h('ol', { class: 'logs' }, logs) : h('p', { class: 'lead' }, 'This request has no log lines.'),
  ];
}

/** @typedef {{ at: number, service: string, event?: number }} Wish the service "" stands for the clients */

export class Traces {
  #box;
  /** @type {((wish: Wish) => Promise<Traced | undefined>) | undefined} */
  #source;
  /** @type {Wish | undefined} */
  #wish;
  #busy = false;

  /** @param {HTMLElement} box */
  constructor(box) { this.#box = box; }

  /**
   * show prepares for a run. A page without a simulator carries some traces, and shows the nearest of these.
   * @param {Traced[] | undefined} carried
   * @param {Query} query
   */
  show(carried, query) {
    this.#source = async wish => carried ? carried.toSorted((a, b) => Math.abs(a.at - wish.at) - Math.abs(b.at - wish.at))[0]
      : query({ trace: { ...wish, at: Math.round(wish.at) } });
    this.#wish = undefined;
    this.#busy = false;
    this.#box.replaceChildren();
  }

  /**
   * follow shows a request of another moment, at the same service.
   * @param {number} at
   */
  follow(at) {
    if (at !== this.#wish?.at) this.open({ at, service: this.#wish?.service ?? '' });
  }

  /**
   * open shows the request that fared worst at a moment. While one is on its way, only the last wish waits.
   * @param {Wish} wish
   */
  async open(wish) {
    const source = this.#source;
    this.#wish = wish;
    if (this.#busy || !source) return;
    this.#busy = true;
    this.#box.setAttribute('aria-busy', 'true');
    if (!this.#box.hasChildNodes()) this.#box.append(h('p', { class: 'lead' }, 'Looking for a request …'));
    const content = await source(wish).then(traced => this.#content(wish, traced), error => [h('p', { class: 'lead' }, error.message)]);
    if (source !== this.#source) return;
    const focused = this.#box.contains(document.activeElement);
    this.#busy = false;
    this.#box.removeAttribute('aria-busy');
    this.#box.replaceChildren(...content);
    if (focused) (this.#box.querySelector(/** @type {'button'} */ ('[aria-pressed=true]')) ?? this.#box).focus({ preventScroll: true });
    if (this.#wish !== wish) await this.open(this.#wish);
  }

  /**
   * @param {Wish} wish
   * @param {Traced | undefined} traced
   */
  #content(wish, traced) {
    const where = `${wish.service ? ` at ${wish.service}` : ''} around ${seconds(traced?.at ?? wish.at)}`;
    if (!traced?.trace) return [h('p', { class: 'lead' }, `No request of a client ended${where}. Click another moment in the charts.`)];
    const choices = traced.requests.map(({ event, text, took, failed }) => h('button', {
      class: failed ? 'failed' : '', 'aria-pressed': String(event === traced.event), onclick: () => this.open({ ...wish, event }),
    }, `${failed ? '✕ ' : ''}${text}, ${took ? duration(took) : 'at once'}`));
    const heading = choices.length > 1 ? `The worst requests${where}:` : `The worst request${where}.`;
    return [h('div', { class: 'requests' }, h('span', {}, heading), choices.length > 1 ? choices : []), ...waterfall(traced.trace)];
  }
}
