// Links. A link holds all that a run depends on, and the moment to show.
// @ts-nocheck
import { kept } from './kept.js';
import { TOO_LARGE, unpack } from './packed.js';

const VIEWS = ['gallery', 'story', 'bench', 'compare', 'lesson', 'course'];
const FORMAT = 2; // see docs/reference/formats.md; a link without a text still has format 1
const FORMER = '-0.2'; // ends the name of a scenario as it was when links had no format
const RELEASES = { '89b856ea508f': '0.1', '35ea56257719': '0.2', '8471c957c97d': '0.3' }; // their links have a commit as the version

/** listed returns the scenarios of a system that the gallery offers. */
export const listed = system => system.scenarios.filter(s => !system.scenarios.some(now => now.name + FORMER === s.name));

/** find returns a scenario with its system, or undefined. */
export function find(catalog, name) {
  for (const system of catalog.systems) {
    const scenario = system.scenarios.find(s => s.name === name);
    if (scenario) return { system, scenario };
  }
}

/** same reports whether two asks are for the same run. */
export const same = (a, b) => a.text === b.text && format({ view: 'story', ask: a }) === format({ view: 'story', ask: b });

/** sound returns an ask without its injected bug: a comparison of settings is about the system as it should be. */
export const sound = ask => ({ ...ask, mutant: undefined });

/**
 * format writes a link. The text comes last, so that its checksum reveals a link that was cut off.
 * @param {{ view: string, ask: import('./types.js').Ask, at?: number, hash?: string, version?: string, more?: Record<string, string> }} link
 */
export function format({ view, ask, at, hash, version, more = {} }) {
  const q = new URLSearchParams({ run: ask.run, seed: ask.seed });
  if (ask.mutant) q.set('mutant', ask.mutant);
  for (const [name, value] of Object.entries(ask.knobs ?? {}).sort()) q.append('knob', name + '=' + value);
  for (const fault of ask.faults ?? []) q.append('fault', fault);
  for (const [name, value] of Object.entries(more)) q.set(name, value);
  if (at != null) q.set('at', (at / 1e6).toFixed(6));
  if (hash) q.set('hash', hash.slice(0, 8));
  if (version) q.set('version', version);
  q.set('format', ask.packed ? FORMAT : 1);
  if (ask.packed) q.set('text', ask.packed);
  return `#/${view}?${q.toString().replaceAll('%2F', '/').replaceAll('%3A', ':').replaceAll('%3D', '=')}`;
}

/** parse reads a link. What it cannot use is named in problems, and left out. A newer format gives only an error. */
export function parse(text, catalog, opening) {
  const [path, query = ''] = text.replace(/^#\/?/, '').split('?'), q = new URLSearchParams(query), problems = [];
  const link = { view: VIEWS.includes(path) ? path : q.has('run') ? 'story' : 'gallery', ask: opening, at: null, problems, more: q };
  if (Number(q.get('format')) > FORMAT) {
    return { error: `This link has format ${q.get('format')}, and this Orrery reads up to format ${FORMAT}. Use a newer Orrery.` };
  }
  if (path && !VIEWS.includes(path)) problems.push(`There is no view ${path}.`);
  let run = q.get('run')?.replace(/-35ea562$/, FORMER);
  if (!run) return link;
  if (!q.has('format') && find(catalog, run + FORMER)) run += FORMER;
  const own = q.get('format') === '2', known = own ? null : find(catalog, run);
  if (!own && !known) {
    problems.push(`There is no scenario ${run} here.`);
    return link;
  }
  link.ask = { run, seed: q.get('seed') ?? known?.scenario.seed ?? '1' };
  if (own) link.ask.packed = q.get('text') ?? '';
  if (!/^\d{1,20}$/.test(link.ask.seed) || BigInt(link.ask.seed) >= 1n << 64n) {
    problems.push(`The seed ${link.ask.seed} is not a number.`);
    link.ask.seed = '1';
  }
  const mutant = q.get('mutant');
  if (mutant && mutant !== 'none' && known && !known.system.mutants.some(m => m.name === mutant)) problems.push(`${known.system.name} has no mutant ${mutant}.`);
  else if (mutant) link.ask.mutant = mutant;
  for (const knob of q.getAll('knob')) {
    const [, name, value] = knob.match(/^([^=]*)=(.*)$/) ?? [null, knob];
    const unknown = known && !known.system.described && !known.system.knobs.some(k => k.name === name); // else the simulator knows
    if (value == null || unknown) problems.push(`${known?.system.name ?? run} has no setting ${name}.`);
    else (link.ask.knobs ??= {})[name] = value;
  }
  if (q.has('fault')) link.ask.faults = q.getAll('fault');
  if (q.has('at')) {
    link.at = Number(q.get('at')) * 1e6;
    if (!(link.at >= 0)) {
      problems.push(`${q.get('at')} is not a time in seconds.`);
      link.at = null;
    }
  }
  link.hash = q.get('hash');
  link.version = RELEASES[q.get('version')?.match(/-([0-9a-f]{12})$/)?.[1]] ?? q.get('version');
  return link;
}

/** withText unpacks the scenario that a parsed link holds. Of one that is too large, only the tab that made the link has a copy. */
export async function withText(link) {
  const { packed, text, run } = link.ask ?? {};
  if (packed == null || text != null) return link;
  try {
    link.ask.text = (packed === TOO_LARGE ? kept('large', run) : null) ?? await unpack(packed);
    return link;
  } catch (e) {
    return { error: e.message };
  }
}
