// The picture of the machines: servers stand in a ring, with the clients around them.
// @ts-nocheck
import { svg } from './dom.js';
import { Labels, widthOf } from './labels.js';
import { CELLS, legend, look, recent } from './look.js';
import { shortened } from './numbers.js';
import { DOWN } from './record.js';
import { arrange } from './ring.js';

const LINGER = 2500; // microseconds for which a lost message can be seen

const cells = () => svg('g', { class: 'cells' }, ...Array.from({ length: CELLS }, (_, k) => svg('rect', { x: (k - CELLS / 2) * 8 + 1, width: 6, height: 6, rx: 1 })));

const fill = (group, classes) => classes.forEach((c, k) => group.children[k].setAttribute('class', c));

/** tie returns the name of a pair, whatever its order. */
const tie = (a, b) => a < b ? `${a} ${b}` : `${b} ${a}`;

export class Stage {
  /** onNode is called when a person picks a server. */
  constructor(box, onNode) {
    Object.assign(this, { box, onNode, shift: [] });
    this.root = box.appendChild(svg('svg'));
  }

  /** show prepares the picture for a record, or for none. */
  show(record) {
    Object.assign(this, { record, shift: [], home: null });
    this.root.replaceChildren();
    if (!record) return;
    const { nodes, end } = record, told = new Set(end.story.flatMap(s => s.nodes ?? []));
    this.servers = nodes.flatMap((n, i) => n.client ? [] : [i]);
    const clients = nodes.flatMap((n, i) => n.client ? [i] : []), most = 8;
    this.clients = [...clients.filter(i => told.has(i)), ...clients.filter(i => !told.has(i))].slice(0, most).sort((a, b) => a - b);
    this.nodes = nodes.map((n, i) => n.client ? this.#client(n) : this.#server(n, i));
    this.pairs = this.#pairs();
    this.orbits = svg('g', { class: 'orbits' });
    this.air = svg('g');
    this.root.append(this.orbits, svg('g', { class: 'links' }, this.pairs.map(p => p.line)), this.air, svg('g', {}, [...this.clients, ...this.servers].map(i => this.nodes[i])));
  }

  /** #pairs returns a line for each two servers that talk to each other, or whose link has a fault. */
  #pairs() {
    const { nodes, traffic, links } = this.record, found = new Map();
    for (const [, a, b] of [...traffic, ...links]) {
      if (a !== b && !nodes[a].client && !nodes[b].client && !found.has(tie(a, b))) found.set(tie(a, b), { a, b, line: svg('path') });
    }
    return [...found.values()];
  }

  #server(n, i) {
    const g = svg('g', { class: 'server', tabindex: 0, role: 'button', 'aria-haspopup': 'dialog' });
    Object.assign(g, {
      ring: svg('rect', { class: 'ring' }), body: svg('rect', { class: 'body' }), title: svg('text', { class: 'name' }, n.name + ' '),
      below: svg('text', { class: 'below' }), says: svg('text', { class: 'says' }), text: svg('text', { class: 'value' }),
      cells: cells(),
    });
    g.append(g.ring, g.body, g.title, g.below, g.says, g.cells, g.text);
    g.onclick = () => this.onNode(i, g);
    g.onkeydown = e => {
      if (e.key !== 'Enter' && e.key !== ' ') return;
      e.stopPropagation();
      e.preventDefault();
      this.onNode(i, g);
    };
    return g;
  }

  #client(n) {
    const g = svg('g', { class: 'client' });
    Object.assign(g, { ring: svg('rect', { class: 'ring' }), body: svg('rect', { class: 'body' }), title: svg('text', { class: 'name' }, n.name), text: svg('text', { class: 'value' }), wrong: svg('text', { class: 'value' }) });
    g.append(g.ring, g.body, g.title, g.text, g.wrong);
    return g;
  }

  /** place puts every node where it belongs. */
  place() {
    this.root.style.height = '';
    const { clientWidth: w, clientHeight: h } = this.box;
    if (!this.record || !w || !h) return;
    this.small = w < 520;
    const crowded = this.servers.length > 8, all = [...this.servers, ...this.clients];
    for (const i of all) {
      const g = this.nodes[i], { client, name } = this.record.nodes[i];
      g.tall = client ? 12 : crowded ? 16 : this.small ? 22 : 27;
      g.half = Math.max(g.tall, widthOf(name, client || crowded ? 12 : this.small ? 13 : 15, true) / 2 + (client ? 4 : 8));
      for (const [box, d] of [[g.ring, client ? 4 : 6], [g.body, 0]]) {
        for (const [k, v] of Object.entries({ x: -g.half - d, y: -g.tall - d, width: 2 * (g.half + d), height: 2 * (g.tall + d), rx: client ? 4 + d : g.tall + d })) box.setAttribute(k, v);
      }
      g.below?.setAttribute('y', g.tall * 0.45 + 1);
    }
    const places = arrange(this.servers.map(i => this.nodes[i]), this.clients.map(i => this.nodes[i]), w, h);
    Object.assign(this, { width: w, height: places.height, inRing: places.orbits.length > 0, crowded, home: [] });
    [...places.servers, ...places.clients].forEach((point, k) => { this.home[all[k]] = point; });
    this.root.setAttribute('viewBox', `${-w / 2} ${-this.height / 2} ${w} ${this.height}`);
    this.root.setAttribute('class', `${this.small ? 'small' : ''} ${crowded ? 'crowded' : ''} ${this.inRing ? '' : 'rows'}`);
    this.root.style.height = `${this.height}px`;
    this.orbits.replaceChildren(...places.orbits.map(([rx, ry]) => svg('ellipse', { rx, ry })));
  }

  /** draw shows the moment t. In a scene, single messages can be followed, and the nodes in told are marked.
   * Before is the moment drawn last. */
  draw(t, { scene, before = t, told, still }) {
    if (!this.home) return;
    const broken = this.broken = this.record.broken(t), states = this.servers.map(i => recent(this.record.node(i, t), this.record.node(i, t - 1e6)));
    this.at = this.home.map((p, i) => p && this.#moved(p, i, broken, still));
    this.labels = new Labels(this.width, this.height, this.at.flatMap(([x, y], i) => [{ x, y, half: this.nodes[i].half, tall: this.nodes[i].tall }]));
    for (const i of this.clients) if (told.includes(i)) this.#drawClient(i, t, scene, true); // their texts get room first
    this.servers.forEach((i, k) => this.#drawServer(i, look(states[k], states), told));
    for (const i of this.clients) if (!told.includes(i)) this.#drawClient(i, t, scene, false);
    for (const { a, b, line } of this.pairs) {
      const cut = Math.max(broken.get(a + ',' + b) ?? 0, broken.get(b + ',' + a) ?? 0), [p, q] = [this.at[a], this.at[b]];
      const mix = x => `${(p[0] + (q[0] - p[0]) * x).toFixed(1)} ${(p[1] + (q[1] - p[1]) * x).toFixed(1)}`;
      line.setAttribute('d', cut === DOWN ? `M${mix(0)}L${mix(0.42)}M${mix(0.58)}L${mix(1)}` : `M${mix(0)}L${mix(1)}`);
      line.setAttribute('class', ['', 'cut', 'limping'][cut]);
    }
    this.air.replaceChildren(...scene ? this.#messages(t) : this.#traffic(before, t));
  }

  /** legend returns the meaning of the squares at a time. */
  legend(t) {
    for (const i of this.servers) {
      const found = legend(this.record.node(i, t).fields);
      if (found) return found;
    }
  }

  /** #moved moves a server outwards while it is cut off from all others. */
  #moved([x, y], i, broken, still) {
    if (!this.inRing || this.crowded || this.record.nodes[i].client || this.servers.length < 2) return [x, y];
    const alone = this.servers.every(j => j === i || broken.get(i + ',' + j) === DOWN);
    const shift = this.shift[i] = (this.shift[i] ?? 0) + ((alone ? this.small ? 0.08 : 0.16 : 0) - (this.shift[i] ?? 0)) * (still ? 1 : 0.12);
    return [x * (1 + shift), y * (1 + shift)];
  }

  #drawServer(i, s, told) {
    const g = this.nodes[i], [x, y] = this.at[i];
    g.setAttribute('transform', `translate(${x.toFixed(1)} ${y.toFixed(1)})`);
    g.setAttribute('class', `server ${s.kind} ${s.quiet ? 'quiet' : ''} ${told.includes(i) ? 'told' : ''}`);
    const below = this.crowded || widthOf(s.below, this.small ? 9 : 10.5) > 2 * g.half - 4 ? '' : s.below;
    g.title.setAttribute('y', below ? -2 : 5);
    g.below.textContent = below && below + ' '; // a screen reader reads all texts as one
    // Texts about a server stand outside of the ring, since messages fly inside.
    const up = this.inRing && this.home[i][1] < 0 ? -1 : 1;
    let at = g.tall + 6;
    if (this.#label(g.says, s.says, i, up * (at + 7.5), true)) at += 15;
    const squares = s.cells && this.labels.claim({ x, y: y + up * (at + 6), half: CELLS * 4, tall: 4 });
    g.cells.setAttribute('visibility', squares ? 'visible' : 'hidden');
    if (squares) {
      fill(g.cells, s.cells);
      g.cells.setAttribute('transform', `translate(0 ${up * (at + 6) - 3})`);
      at += 12;
    }
    const room = [s.text, s.text.split(', ')[0]];
    room.some(text => this.#label(g.text, text, i, up * (at + 7.5)));
  }

  /** #label writes a text above or below a node, and reports whether there was room for it. */
  #label(element, text, i, down, bold = false) {
    const [x, y] = this.at[i], shift = this.labels.place(text, x, y + down, bold);
    element.textContent = shift == null ? '' : text + ' ';
    element.setAttribute('x', shift ?? 0);
    element.setAttribute('y', down + 4);
    return shift != null;
  }

  #drawClient(i, t, scene, told) {
    const g = this.nodes[i], [x, y] = this.at[i];
    const op = scene && (!this.small || told) ? this.record.operation(i, t) : null;
    const [, ended, , text, outcome, output, stale] = op ?? [], over = op && ended >= 0 && ended <= t, recent = op && (!over || t - ended < 4000);
    const wrong = !recent || !over ? '' : outcome !== 'ok' ? '✕ no answer' : stale ? '✕ stale' : '';
    const words = !recent ? '' : text + (!over ? ' …' : outcome !== 'ok' ? '' : output && output !== 'nil' ? ` = ${output}` : ' ✓');
    g.setAttribute('transform', `translate(${x.toFixed(1)} ${y.toFixed(1)})`);
    g.setAttribute('class', `client ${told ? 'told' : ''} ${wrong ? 'bad' : ''}`);
    const down = [1, -1].find(side => this.#label(g.text, shortened(words, 34), i, side * (g.tall + 12), Boolean(wrong)));
    this.#label(g.wrong, wrong, i, down ? down * (g.tall + 27) : g.tall + 12, true);
  }

  /** #edge returns the point on the rim of one node towards another. */
  #edge(a, b) {
    const [x, y] = this.at[a], [u, v] = this.at[b], d = Math.hypot(u - x, v - y) || 1, g = this.nodes[a];
    const r = Math.min(g.half * d / (Math.abs(u - x) || 0.01), g.tall * d / (Math.abs(v - y) || 0.01), Math.hypot(g.half, g.tall)) + 3;
    return [x + (u - x) * r / d, y + (v - y) * r / d];
  }

  /** #seen reports whether a message can be seen: not if a client has no place. */
  #seen(a, b) { return this.at[a] && this.at[b]; }

  #messages(t) {
    const list = [];
    for (const [sent, ended, from, to, arrived, label] of this.record.flying(t, LINGER)) {
      if (!this.#seen(from, to)) continue;
      const p = this.#edge(from, to), q = this.#edge(to, from), lasts = Math.max(ended < 0 ? 1000 : ended - sent, arrived ? 1 : 900);
      const stuck = ended < 0 && this.broken.get(from + ',' + to) === DOWN; // it would be lost, but the run has ended
      const way = Math.min(1, (t - sent) / lasts) * (arrived && !stuck ? 1 : 0.5), lost = !arrived && way >= 0.5;
      const fade = lost ? Math.max(0, 1 - (t - sent - lasts) / LINGER) : 1;
      if (!fade) continue;
      const [cx, cy] = [p[0] + (q[0] - p[0]) * way, p[1] + (q[1] - p[1]) * way];
      const inner = !this.record.nodes[from].client && !this.record.nodes[to].client;
      const g = svg('g', { class: `message ${inner ? 'inner' : 'outer'} ${lost ? 'lost' : ''}`, opacity: fade.toFixed(2) }, svg('line', { x1: p[0], y1: p[1], x2: cx, y2: cy }));
      g.append(lost ? svg('path', { d: `M${cx - 4} ${cy - 4}l8 8m0 -8l-8 8` }) : svg('circle', { cx, cy, r: inner ? 3.5 : 4.5 }));
      const text = lost ? 'lost' : label;
      const shift = this.small && inner && t !== this.record.frozen?.at ? null : this.labels.place(text, cx, cy - 13);
      if (shift != null) g.append(svg('text', { x: cx + shift, y: cy - 9 }, text));
      list.push(g);
    }
    return list;
  }

  /** #traffic draws a stroke for some of the messages since the last picture. */
  #traffic(from, to) {
    if (to <= from) return [];
    return this.record.passing(Math.max(from, to - 150_000), to).slice(-40).filter(([, a, b]) => this.#seen(a, b)).map(([, a, b]) => {
      const p = this.#edge(a, b), q = this.#edge(b, a);
      return svg('line', { class: 'stroke', x1: p[0], y1: p[1], x2: q[0], y2: q[1] });
    });
  }
}
