// The page: its views, its links and its keys.
// @ts-nocheck
import { Bench } from './bench.js';
import { Compare } from './compare.js';
import { Course } from './course.js';
import { $, data, h } from './dom.js';
import { onDrop } from './files.js';
import { Gallery } from './gallery.js';
import { Inspector } from './inspect.js';
import { keep } from './kept.js';
import { Lesson } from './lesson.js';
import { format, parse, same, sound, withText } from './link.js';
import { Menu } from './menu.js';
import { TOO_LARGE } from './packed.js';
import { Player } from './player.js';
import { thumbnail } from './shapes.js';
import { Story } from './story.js';
import { Tray } from './tray.js';

const catalog = data('catalog'), alone = data('alone'), opening = data('opening').ask;
let view = 'story', ask = opening, loaded = null, followed = 0;

const menu = new Menu($('menu'));
const inspector = new Inspector(menu, {
  alone,
  changeable: () => !alone && view !== 'lesson',
  pause() {
    player.pause();
    return { run: player.record, t: player.now };
  },
  change,
  trace: service => player.trace(player.now, service),
});
const player = new Player({
  onSentence: i => {
    story.at(i, player.playing);
    lesson.tell(i);
  },
  onRest: t => tray.follow(t),
  picks: {
    node: (node, element) => inspector.node(node, element),
    service: (service, element) => inspector.service(service, element),
    call: (call, element) => inspector.call(call, element),
  },
});
const compare = new Compare({ change: (knob, values) => { location.hash = format({ view: 'compare', ask: compare.ask, more: { compare: values ? `${knob}=${values.join(',')}` : knob } }); } });
const story = new Story({
  catalog,
  alone,
  change: next => alter(next, tray.isOpen ? { at: player.now, play: false } : {}),
  tell: i => player.tell(i),
});
const lesson = new Lesson({ catalog, player, change: next => { [ask, loaded] = [next, null]; tabs(); } });
const course = new Course($('course'));
const gallery = new Gallery($('gallery'), { catalog, opening, thumbnail });
const bench = new Bench($('bench'), (next, { typed, at }) => {
  if (view === 'bench' || view === 'story' && typed && ask.run === next.run) open(next, { at: at ?? (loaded?.run === next.run ? player.now : null), play: false, changed: true, replace: typed });
});
const tray = new Tray($('tray'), {
  query: request => player.query(request),
  name: () => loaded.run,
  node: i => player.record.nodes[i].name,
  show: moment => player.freeze(moment),
  add: (fault, at) => alter(changed({ faults: [fault] }), { at, play: false }),
  closed: () => $('hand').focus(),
});

/** note shows a message above the views, with a way on. */
function note(...content) {
  $('note').hidden = !content.length;
  $('note').replaceChildren(...content.length ? [h('span', {}, ...content), h('button', { class: 'close', 'aria-label': 'Close', onclick: () => note() }, '×')] : []);
}

/** changed returns the ask with other settings and more faults. */
const changed = ({ knobs, faults = [] }) => ({ ...ask, knobs: knobs ? { ...ask.knobs, ...knobs } : ask.knobs, faults: [...ask.faults ?? [], ...faults] });

/** change runs the scenario with other settings and more faults. The workbench writes them into its text. */
function change(more, at) {
  if (view === 'bench') bench.write(more, at);
  else alter(changed(more), { at, play: Boolean(more.faults) && !tray.isOpen });
}

/** alter opens a changed run. */
function alter(next, how) { return open(next, { ...how, changed: true }); }

/** address writes the link of the ask into the address. */
function address(how = 'replaceState') {
  if (ask.packed === TOO_LARGE) keep('large', ask.run, ask.text);
  history[how](null, '', format({ view, ask }));
  tabs();
}

/** open shows another run, and writes its link into the address. From a run that a person has changed, the browser
 * goes back to the one before, and the charts keep that one as a grey line. */
async function open(next, { at = null, play = true, hash = null, version = null, changed = false, replace = !changed } = {}) {
  ask = next;
  story.show(ask);
  address(replace ? 'replaceState' : 'pushState');
  if (changed) note();
  try {
    const end = await player.load(ask, { at, play, whole: view === 'bench', compared: changed && loaded?.run === ask.run });
    if (!end) return;
    loaded = ask;
    document.title = `Orrery: ${ask.run}`;
    story.story(end);
    story.at(player.sentence, false);
    if (hash && !end.report.hash.startsWith(hash)) note(`This link was made with another version of Orrery${version ? ` (${version})` : ''}, in which the run went differently. This is the run of this version (${end.version}).`);
    else if (end.moves) note(h('span', { class: 'lines' }, end.moves.join('\n')));
    await tray.reset(player.now);
  } catch (e) {
    if (view === 'bench' && !loaded && ask.text != null && /\.yaml:\d/.test(e.message)) return; // the editor has the mistakes
    note(h('span', { class: 'lines' }, e.message), ' ', h('button', { onclick: back }, loaded && !same(loaded, ask) ? 'Go back' : 'Show the opening run'));
  }
}

/** back leaves a run that cannot be shown. */
function back() {
  const next = loaded && !same(loaded, ask) ? loaded : opening;
  note();
  if (view === 'bench') bench.show(next);
  open(next, { play: view === 'story' });
}

/** stop ends the run that is being simulated. The last whole one stays. */
function stop() {
  player.stop();
  if (!loaded) return note('You stopped the run. ', h('button', { onclick: follow }, 'Run it again'));
  ask = loaded;
  address();
  story.show(ask);
  story.story(player.record.end);
  if (view === 'bench') bench.stopped(ask);
  tray.reset(player.now);
}

/** follow shows what the address says. */
async function follow() {
  const mine = ++followed, link = await withText(parse(location.hash, catalog, ask));
  if (mine !== followed) return;
  menu.close();
  tray.close();
  document.body.dataset.view = view = alone ? 'story' : link.error ? 'gallery' : link.view;
  note(...link.error ? [link.error] : link.problems.length ? [link.problems.join(' ') + ' The rest of the link is shown.'] : []);
  if (view !== 'lesson') lesson.leave();
  if (view !== 'story') player.pause();
  if (view === 'gallery') gallery.show(link.more?.get('search') ?? '');
  else if (view === 'course') course.show(link.more);
  else if (view === 'lesson') lesson.show(link.more);
  else if (view === 'compare') {
    if (!loaded) ask = link.ask;
    const [knob, values] = (link.more.get('compare') ?? '').split('=');
    compare.show(link.ask, knob, values?.split(','));
  } else if (!link.error) watch(link);
  tabs();
}

/** watch shows the run of a link, in the story or in the workbench. */
function watch(link) {
  if (view === 'bench') bench.show(link.ask);
  const shown = loaded && same(loaded, link.ask) && same(loaded, ask);
  if (!shown || link.hash && !player.record.end.report.hash.startsWith(link.hash)) {
    const play = view === 'story' && link.at == null && !matchMedia('(prefers-reduced-motion: reduce)').matches;
    if (loaded?.run !== link.ask.run) scrollTo(0, 0);
    open(link.ask, { at: link.at, play, hash: link.hash, version: link.version });
    return;
  }
  player.frame(view === 'bench');
  if (link.at != null) player.seek(link.at);
}

/** tabs marks the current view. The others show the same run. */
function tabs() {
  for (const a of $('tabs').children) {
    a.href = ['gallery', 'course'].includes(a.dataset.view) ? `#/${a.dataset.view}` : format({ view: a.dataset.view, ask: a.dataset.view === 'compare' ? sound(ask) : ask });
    a.hidden = a.dataset.view === (catalog.course ? 'lesson' : 'course');
    if (a.dataset.view === view || a.dataset.view === 'course' && view === 'lesson') a.setAttribute('aria-current', 'page'); else a.removeAttribute('aria-current');
  }
}

async function copyLink() {
  const end = player.record?.end, runs = view === 'story' || view === 'bench';
  if (view !== 'gallery' && ask.packed === TOO_LARGE) return note('This scenario is too large for a link. Download it in the workbench, and send the file.');
  if (runs && loaded === ask) history.replaceState(null, '', format({ view, ask, at: player.now, hash: end.report.hash, version: end.version }));
  const copied = await navigator.clipboard?.writeText(location.href).then(() => true, () => false);
  $('link').textContent = copied ? 'Copied' : 'Copy the address';
  setTimeout(() => { $('link').textContent = 'Copy link'; }, 1500);
}

function onKey(e) {
  if (e.key === 'Escape') return $('menu').hidden ? tray.close() : menu.close();
  if (e.target.matches('select, input, textarea') || e.ctrlKey || e.metaKey || e.altKey) return;
  if (e.key === '/' && !alone) location.hash = '#/gallery';
  else if (view !== 'story' && view !== 'bench') return;
  else if (e.key === ' ' && !e.target.closest('button, a, summary')) player.toggle();
  else if (e.key === 'ArrowRight') player.go(1);
  else if (e.key === 'ArrowLeft') player.go(-1);
  else if (e.key === 't') player.trace(player.now, '');
  else if (e.key === '.' || e.key === ',') {
    player.pause();
    player.seek(player.now + (e.key === '.' ? 200 : -200));
  } else return;
  e.preventDefault();
}

$('go').onclick = () => player.toggle();
$('back').onclick = () => player.go(-1);
$('next').onclick = () => player.go(1);
$('link').onclick = copyLink;
$('worst').onclick = () => player.trace(player.record.end.view.observed.worst, '');
$('progress').querySelector('button').onclick = stop;
$('hand').onclick = () => {
  if (!player.record) return;
  player.pause();
  player.picture.machines();
  tray.open(player.now);
};
addEventListener('hashchange', follow);
addEventListener('keydown', onKey);
if (!alone) {
  onDrop(async files => {
    if (view !== 'bench') {
      history.pushState(null, '', format({ view: 'bench', ask: { ...ask, knobs: undefined, faults: undefined } }));
      await follow();
      await bench.show(ask); // its text stays if the files are refused
    }
    bench.import(files);
  });
}
document.body.classList.remove('plain');
$('tabs').hidden = $('hand').hidden = alone; // a single run cannot be changed
follow();
