// How a server looks follows from the fields that it shows (sim.Proc.Show), whatever the system is:
//   role                      its colour, if it leads or is a candidate
//   term, epoch or ballot     who leads now, and who only believes it
//   log, commit or applied    the end of its log, one square for each entry
//   running and waiting       its requests, one square for each
//   hits and misses           the share of reads that a cache answers
// Of other fields, it shows the first two as text.
// @ts-nocheck
import { DOWN, LIMPING } from './record.js';

export const CELLS = 7;
export const LEADS = 'leads as'; // the field that the simulator adds if a server leads

const EPOCHS = ['term', 'epoch', 'ballot'];

const number = text => Number(String(text ?? '').split('-').at(-1));
const epoch = f => number(f.term ?? f.epoch ?? f.ballot);
const log = f => ({ last: number(f.log ?? f.chosen), sure: number(f.commit ?? f.applied ?? f.chosen) });

/** reached returns the highest number that a majority of the servers has. */
function reached(all, value) {
  const list = all.filter(s => s.fields.role !== 'monitor').map(s => value(s.fields) || 0).sort((a, b) => b - a);
  return list[list.length >> 1];
}

const GAUGES = [{
  fits: f => 'log' in f || 'chosen' in f,
  legend: ['committed', 'in the log only'],
  cells(f, all) {
    const { last, sure } = log(f), newest = reached(all, f => log(f).sure);
    return Array.from({ length: CELLS }, (_, k) => {
      const index = newest - CELLS + 3 + k; // two more than a majority has committed
      return index > last || index < 1 ? '' : index <= sure ? 'full' : 'open';
    });
  },
}, {
  fits: f => 'hits' in f,
  legend: ['hits', 'misses'],
  cells(f) {
    const hits = Number(f.hits), all = hits + Number(f.misses);
    return Array.from({ length: CELLS }, (_, k) => !all ? '' : k < Math.round(hits / all * CELLS) ? 'full' : 'open');
  },
  text: f => Number(f.hits) ? `${Math.round(100 * f.hits / (Number(f.hits) + Number(f.misses)))}% hits` : '',
}, {
  fits: f => 'waiting' in f || 'busy' in f,
  legend: ['running', 'waiting'],
  cells(f) {
    const running = Number(f.running ?? f.busy), waiting = Number(f.waiting ?? f.queue);
    return Array.from({ length: CELLS }, (_, k) => k < Math.min(running, waiting ? CELLS - 2 : CELLS) ? 'full' : k < running + waiting ? 'open' : '');
  },
  text: f => Number(f.waiting ?? f.queue) > 2 ? `${f.waiting ?? f.queue} waiting` : '',
}];

const gauge = fields => GAUGES.find(g => g.fits(fields));

/** legend returns the meaning of full and open squares, or undefined if no server has any. */
export const legend = fields => gauge(fields)?.legend;

/** hitRate returns the share of reads that some caches have answered in the second before a time, as a text. */
export function hitRate(record, nodes, t) {
  const list = nodes.map(i => recent(record.node(i, t), record.node(i, t - 1e6))).filter(s => s.condition !== DOWN && 'hits' in s.fields);
  const sum = name => list.reduce((n, s) => n + Number(s.fields[name]), 0), all = { hits: sum('hits'), misses: sum('misses') };
  return gauge(all).text(all);
}

/** plain writes the first fields that have no picture. A field that is true stands alone, and one that is false is left out. */
const plain = fields => Object.entries(fields)
  .filter(([name, value]) => !['role', LEADS, fields[LEADS], ...EPOCHS].includes(name) && value !== 'false' && value !== '')
  .slice(0, 2).map(([name, value]) => value === 'true' ? name : `${name} ${value}`).join(', ');

/** recent returns a state with the hits and misses since an earlier one. */
export function recent(state, before) {
  const { hits, misses } = state.fields, old = before.fields;
  if (hits === undefined || !(Number(old.hits) <= hits)) return state; // it has just started
  return { ...state, fields: { ...state.fields, hits: hits - old.hits, misses: misses - old.misses } };
}

/** look returns how a server looks beside all others. */
export function look(state, all) {
  const { condition, fields: f } = state, g = gauge(f), role = f.role ?? '';
  const kind = condition === DOWN ? 'down' : condition === LIMPING ? 'paused'
    : LEADS in f ? (epoch(f) < reached(all, epoch) ? 'deposed' : 'leader') : role.includes('candidate') ? 'candidate' : '';
  const name = EPOCHS.find(name => name in f);
  return {
    kind,
    quiet: role === 'monitor',
    below: condition === DOWN || !name ? '' : `${name} ${f[name]}`,
    says: { down: 'crashed', paused: 'paused', deposed: 'believes it leads', candidate: 'candidate', leader: f[LEADS] }[kind] ?? '',
    cells: condition === DOWN ? all.some(s => gauge(s.fields)) && Array(CELLS).fill('') : g?.cells(f, all),
    text: condition === DOWN ? '' : g ? g.text?.(f) ?? '' : plain(f),
  };
}
