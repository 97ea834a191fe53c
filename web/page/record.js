// The record of a run, and what was true in it at any moment. Times are in microseconds. The rows are
// described in web/record.go.
// @ts-nocheck

/** after returns the index of the first row whose column is greater than t. */
function after(rows, t, column = 0) {
  let low = 0, high = rows.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (rows[middle][column] > t) high = middle; else low = middle + 1;
  }
  return low;
}

export const DOWN = 1, LIMPING = 2; // conditions of nodes and links

export class Record {
  to = 0; nodes = []; end = null; parts = [];
  shapes = []; states = []; links = []; traffic = []; messages = []; ops = [];

  /** add takes the next part of the record. */
  add(part) {
    this.parts.push(part);
    for (const n of part.nodes ?? []) {
      this.nodes.push(n);
      this.states.push([]);
    }
    this.shapes.push(...part.shapes ?? []);
    for (const row of part.states ?? []) this.states[row[1]].push(row);
    for (const list of ['links', 'traffic', 'messages', 'ops']) for (const row of part[list] ?? []) this[list].push(row);
    this.to = Math.max(this.to, part.to);
  }

  /** finish sorts in the scenes, which come last. */
  finish(end) {
    this.end = end;
    for (const rows of [...this.states, this.links, this.messages, this.ops]) rows.sort((a, b) => a[0] - b[0]);
    this.stale = new Set(end.stale);
  }

  /** freeze sets what is exactly true at one moment, which need not lie in a scene: see tray.js. */
  freeze({ at_ns, states, pending }) {
    const at = at_ns / 1000;
    const way = m => m.held || m.lost || !m.due ? 0.5 : Math.min(0.8, Math.max(0.2, (at - m.sent) / (m.due - m.sent)));
    this.frozen = { at, states, flying: pending.map(m => [at - way(m) * 1000, at + (1 - way(m)) * 1000, m.from, m.to, true, m.held ? 'held' : m.lost ? 'lost' : m.name]) };
  }

  /** node returns what a server showed at a time: its condition and its fields. */
  node(i, t) {
    if (t === this.frozen?.at && this.frozen.states[i]) return this.frozen.states[i];
    const rows = this.states[i], row = rows[after(rows, t) - 1];
    if (!row) return { condition: 0, fields: {} };
    return row.state ??= { condition: row[2], fields: Object.fromEntries(this.shapes[row[3]].map((name, k) => [name, row[4 + k]])) };
  }

  /** broken returns the conditions of the links that faults affect at a time, by "from,to". */
  broken(t) {
    const now = new Map();
    for (const [at, from, to, condition] of this.links) {
      if (at > t) break;
      if (condition) now.set(from + ',' + to, condition); else now.delete(from + ',' + to);
    }
    return now;
  }

  /** flying returns the messages of a scene that can be seen at a time. Lost ones stay for a moment. */
  flying(t, linger) {
    if (t === this.frozen?.at) return this.frozen.flying;
    return this.messages.filter(([sent, ended, , , arrived]) => sent <= t && (ended < 0 || ended + (arrived ? 0 : linger) >= t));
  }

  /** passing returns some of the messages that were sent between two times. */
  passing(from, to) { return this.traffic.slice(after(this.traffic, from), after(this.traffic, to)); }

  /** operation returns the last operation that a client had called at a time. */
  operation(client, t) {
    for (let i = after(this.ops, t) - 1; i >= 0; i--) if (this.ops[i][2] === client) return this.ops[i];
  }
}
