// The picture of the cluster. Servers of one kind stand in a ring, with the clients around them. If there are
// services that call each other, each is a card with its servers, and requests run from left to right.
// @ts-nocheck
import { svg } from './dom.js';
import { CELLS, legend, look, recent, together } from './look.js';
import { DOWN } from './record.js';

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
    new ResizeObserver(() => { this.place(); this.redraw?.(); }).observe(box);
  }

  /** show prepares the picture for a record. */
  show(record) {
    this.record = record;
    this.shift = [];
    this.nodes = [];
    this.orbits = svg('g', { class: 'orbits' });
    this.links = svg('g', { class: 'links' });
    this.air = svg('g');
    this.people = svg('g');
    this.root.replaceChildren(this.orbits, this.links, this.air, this.people);
    this.grow();
  }

  /** grow adds the nodes that are new in the record. */
  grow() {
    const { nodes, end } = this.record;
    if (nodes.length === this.nodes.length && this.complete === !!end) return;
    this.complete = !!end;
    const told = new Set(end?.story.flatMap(s => s.nodes ?? []));
    this.servers = nodes.flatMap((n, i) => n.client ? [] : [i]);
    const clients = nodes.flatMap((n, i) => n.client ? [i] : []), most = 8;
    this.clients = [...clients.filter(i => told.has(i)), ...clients.filter(i => !told.has(i))].slice(0, most).sort((a, b) => a - b);
    this.nodes = nodes.map((n, i) => n.client ? this.#client(n) : this.#server(n, i));
    this.people.replaceChildren(...[...this.clients, ...this.servers].map(i => this.nodes[i]));
    this.cards = this.#cards();
    this.pairs = this.cards ? [] : this.servers.flatMap((a, k) => this.servers.slice(k + 1).map(b => ({ a, b, line: svg('path') })));
    this.links.replaceChildren(...this.pairs.map(p => p.line));
    this.place();
  }

  /** #cards returns the services, or null if the servers are all of one kind. */
  #cards() {
    const { nodes } = this.record, names = [...new Set(this.servers.map(i => nodes[i].service ?? ''))];
    if (names.length < 2) return null;
    return names.map(name => {
      const servers = this.servers.filter(i => (nodes[i].service ?? '') === name), title = name || nodes[servers[0]].name;
      const card = svg('g', { class: 'card' }), parts = { body: svg('rect', { class: 'body', rx: 8 }), title: svg('text', { class: 'name' }, title), cells: cells(), text: svg('text', { class: 'value' }) };
      card.append(...Object.values(parts));
      return Object.assign(card, parts, { servers, label: title, depth: Math.max(...servers.map(i => nodes[i].depth ?? 1)) });
    });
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
    let { clientWidth: w, clientHeight: h } = this.box;
    if (!this.record || !w || !h) return;
    this.small = w < 520;
    if (this.cards && !this.small && this.cards.length < 9) [w, h] = [w / 1.25, h / 1.25]; // there is room for larger cards
    this.root.setAttribute('viewBox', `${-w / 2} ${-h / 2} ${w} ${h}`);
    this.root.setAttribute('class', `${this.small ? 'small' : ''} ${this.cards ? 'services' : this.servers.length > 8 ? 'crowded' : ''}`);
    this.home = [];
    this.size = [];
    if (this.cards) this.#inCards(w, h); else this.#inRing(w, h);
    for (const i of [...this.servers, ...this.clients]) {
      const g = this.nodes[i], client = this.record.nodes[i].client, r = client ? (this.small ? 11 : 12) : this.size?.[i] ?? this.r;
      const half = g.half = !client && this.cards ? r : Math.max(r, g.title.textContent.length * (client ? 3.7 : 4.4) + (client ? 6 : 9));
      for (const [box, d] of [[g.ring, client || this.cards ? 4 : 6], [g.body, 0]]) {
        for (const [k, v] of Object.entries({ x: -half - d, y: -r - d, width: 2 * (half + d), height: 2 * (r + d), rx: client ? 4 + d : r + d })) box.setAttribute(k, v);
      }
      g.tall = r;
      if (client) [g.text, g.wrong].forEach((text, line) => {
        text.setAttribute('y', r + 14 * (line + 1));
        text.setAttribute('x', this.cards ? -half : 0);
      });
      else g.below.setAttribute('y', r * 0.45);
    }
  }

  #inRing(w, h) {
    const n = this.servers.length, { small } = this, crowded = n > 8;
    this.r = (small ? 21 : 27) * (crowded ? Math.max(0.4, 8 / n) : 1);
    const outer = [Math.min(w / 2 - (small ? 40 : 76), h * 0.72), h / 2 - (small ? 34 : 44)], wide = crowded ? 1.2 : 1, inner = [Math.min(outer[0] * 0.56, h * 0.36) * wide, outer[1] * 0.6 * wide];
    this.orbits.replaceChildren(...n > 1 ? [svg('ellipse', { rx: inner[0], ry: inner[1] })] : [], svg('ellipse', { rx: outer[0], ry: outer[1] }));
    this.servers.forEach((i, k) => {
      const angle = (k / n - 0.25) * 2 * Math.PI;
      this.home[i] = n === 1 ? [0, 0] : [inner[0] * Math.cos(angle), inner[1] * Math.sin(angle)];
    });
    const m = this.clients.length, half = Math.ceil(m / 2), spread = (small ? 1.7 : 2) / half; // clients stand on both sides
    this.clients.forEach((i, k) => {
      const right = k < half, angle = ((right ? k : m - 1 - k) - (right ? half - 1 : m - half - 1) / 2) * spread;
      this.home[i] = [outer[0] * Math.cos(angle) * (right ? 1 : -1), outer[1] * Math.sin(angle)];
    });
  }

  #inCards(w, h) {
    const high = this.small ? 46 : 56, gap = this.small ? 8 : 14, most = Math.max(1, Math.floor((h + gap) / (high + gap))), columns = [];
    for (const depth of [...new Set(this.cards.map(c => c.depth))].sort((a, b) => a - b)) {
      const list = this.cards.filter(c => c.depth === depth), parts = Math.ceil(list.length / most), size = Math.ceil(list.length / parts);
      for (let i = 0; i < list.length; i += size) columns.push(list.slice(i, i + size));
    }
    const left = this.small ? 44 : columns.length > 3 ? 84 : 120, wide = (w - left) / columns.length, card = Math.min(this.small ? 100 : 130, wide - (this.small ? 8 : 26));
    this.r = this.small ? 5.5 : 7;
    this.clients.forEach((i, k) => { this.home[i] = [-w / 2 + 18, (k - (this.clients.length - 1) / 2) * Math.min(80, h / this.clients.length)]; });
    columns.forEach((list, x) => list.forEach((c, y) => {
      const cx = -w / 2 + left + (x + 0.5) * wide, cy = (y - (list.length - 1) / 2) * Math.min(high * 2, h / list.length), [across, step] = this.#grid(c.servers.length, card - 12);
      Object.assign(c, { at: [cx, cy], half: card / 2, tall: high / 2 });
      c.setAttribute('transform', `translate(${cx.toFixed(1)} ${cy.toFixed(1)})`);
      for (const [k, v] of Object.entries({ x: -card / 2, y: -high / 2, width: card, height: high })) c.body.setAttribute(k, v);
      const letters = Math.floor(card / (this.small ? 6.2 : 7.4));
      c.title.textContent = c.label.length > letters ? c.label.slice(0, letters - 1) + '…' : c.label;
      c.title.setAttribute('y', -high / 2 + (this.small ? 13 : 16));
      c.cells.setAttribute('transform', `translate(0 ${high / 2 - 11})`);
      c.text.setAttribute('y', high / 2 + 12);
      c.servers.forEach((i, k) => {
        const row = Math.floor(k / across), rows = Math.ceil(c.servers.length / across), inRow = Math.min(across, c.servers.length - row * across);
        this.size[i] = Math.min(this.r, step * 0.42);
        this.home[i] = [cx + (k % across - (inRow - 1) / 2) * step, cy + (this.small ? 0 : 2) + (row - (rows - 1) / 2) * step];
      });
    }));
    const people = { at: [-w / 2 + 18, 0] }, seen = new Map();
    this.card = this.record.nodes.map((n, i) => n.client ? people : this.cards.find(c => c.servers.includes(i)));
    for (const [, a, b] of this.record.traffic) {
      const [p, q] = [this.card[a], this.card[b]];
      if (p !== q) seen.set(tie(this.cards.indexOf(p), this.cards.indexOf(q)), [p, q]);
    }
    this.orbits.replaceChildren(...[...seen.values()].map(([p, q]) => svg('line', { x1: p.at[0], y1: p.at[1], x2: q.at[0], y2: q.at[1] })), ...this.cards);
  }

  /** #grid returns the number of servers in a row of a card, and their distance. Many servers get smaller. */
  #grid(servers, width) {
    const step = this.r * 2 + (this.small ? 3 : 6), across = Math.floor(width / step);
    if (servers <= across) return [servers, step];
    const rows = Math.ceil(Math.sqrt(servers * 18 / width)); // there are 18 pixels for them
    return [Math.ceil(servers / rows), Math.min(step, 18 / Math.max(rows - 0.5, 1), width / Math.ceil(servers / rows))];
  }

  /** draw shows the moment t. In a scene, single messages can be followed, and the nodes in told are marked.
   * Before is the moment drawn last. */
  draw(t, { scene, before = t, told, still }) {
    this.grow();
    if (!this.home) return;
    const broken = this.broken = this.record.broken(t), states = this.servers.map(i => recent(this.record.node(i, t), this.record.node(i, t - 1e6)));
    this.at = this.home.map((p, i) => p && this.#moved(p, i, broken, still));
    this.servers.forEach((i, k) => this.#drawServer(i, look(states[k], states), told));
    for (const i of this.clients) this.#drawClient(i, t, scene, told.includes(i));
    for (const c of this.cards ?? []) {
      const s = together(c.servers.map(i => states[this.servers.indexOf(i)]));
      fill(c.cells, s.cells);
      c.text.textContent = s.text;
    }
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
    if (this.cards) return legend({ busy: 0 });
    for (const i of this.servers) {
      const found = legend(this.record.node(i, t).fields);
      if (found) return found;
    }
  }

  /** #moved moves a server outwards while it is cut off from all others. */
  #moved([x, y], i, broken, still) {
    if (this.cards || this.record.nodes[i].client || this.servers.length < 2) return [x, y];
    const alone = this.servers.every(j => j === i || broken.get(i + ',' + j) === DOWN);
    const shift = this.shift[i] = (this.shift[i] ?? 0) + ((alone ? 0.2 : 0) - (this.shift[i] ?? 0)) * (still ? 1 : 0.12);
    return [x * (1 + shift), y * (1 + shift)];
  }

  #drawServer(i, s, told) {
    const g = this.nodes[i], [x, y] = this.at[i];
    g.setAttribute('transform', `translate(${x.toFixed(1)} ${y.toFixed(1)})`);
    g.setAttribute('class', `server ${s.kind} ${s.quiet ? 'quiet' : ''} ${told.includes(i) ? 'told' : ''}`);
    if (this.cards) return g.setAttribute('aria-label', [this.record.nodes[i].name, s.says, s.text].filter(Boolean).join(', ')); // the card has the texts
    const { below } = s;
    g.title.setAttribute('y', below ? -1 : 5);
    g.below.textContent = below && below + ' '; // a screen reader reads all texts as one
    g.says.textContent = s.says && s.says + ' ';
    g.text.textContent = s.text;
    g.cells.setAttribute('visibility', s.cells ? 'visible' : 'hidden');
    if (s.cells) fill(g.cells, s.cells);
    // Texts about a server stand outside of the ring, since messages fly inside.
    const up = this.home[i][1] < 0 ? -1 : 1;
    let at = g.tall + 8;
    for (const [part, height] of [[g.says, s.says ? 15 : 0], [g.cells, s.cells ? 12 : 0], [g.text, s.text ? 15 : 0]]) {
      if (!height) continue;
      const middle = up * (at + height / 2 - 2);
      if (part === g.cells) part.setAttribute('transform', `translate(0 ${middle - 3})`); else part.setAttribute('y', middle + 4);
      at += height;
    }
  }

  #drawClient(i, t, scene, told) {
    const g = this.nodes[i], [x, y] = this.at[i];
    const op = scene && (!this.small || told) ? this.record.operation(i, t) : null;
    const [, ended, , text, outcome, output, stale] = op ?? [], over = op && ended >= 0 && ended <= t, recent = op && (!over || t - ended < 4000);
    const wrong = !recent || !over ? '' : outcome !== 'ok' ? '✕ no answer' : stale ? '✕ stale' : '';
    const words = !recent ? '' : text + (!over ? ' …' : outcome !== 'ok' ? '' : output && output !== 'nil' ? ` = ${output}` : ' ✓'), most = this.cards ? 20 : 34;
    g.setAttribute('transform', `translate(${x.toFixed(1)} ${y.toFixed(1)})`);
    g.setAttribute('class', `client ${told ? 'told' : ''} ${wrong ? 'bad' : ''}`);
    g.text.textContent = words.length > most ? words.slice(0, most - 1) + '…' : words;
    g.wrong.textContent = wrong;
  }

  /** #edge returns the point on the rim of one node towards another. */
  #edge(a, b) {
    const [x, y] = this.at[a], [u, v] = this.at[b], d = Math.hypot(u - x, v - y) || 1, g = this.nodes[a];
    const r = Math.min(g.half * d / (Math.abs(u - x) || 0.01), g.tall * d / (Math.abs(v - y) || 0.01), Math.hypot(g.half, g.tall)) + 3;
    return [x + (u - x) * r / d, y + (v - y) * r / d];
  }

  /** #seen reports whether a message can be seen: not if a client has no place, or inside of a service. */
  #seen(a, b) { return this.at[a] && this.at[b] && !(this.cards && this.card[a] === this.card[b]); }

  #messages(t) {
    const list = [], labels = [];
    const free = (x, y, text) => {
      const half = text.length * 3.3, clear = labels.every(l => Math.abs(l.y - y) > 13 || Math.abs(l.x - x) > l.half + half);
      if (clear) labels.push({ x, y, half });
      return clear;
    };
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
      if (!(this.small && inner) && free(cx, cy, text)) g.append(svg('text', { x: cx, y: cy - 9 }, text));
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
