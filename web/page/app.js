// The page: its views, its links and its keys.
// @ts-nocheck
import { Compare } from './compare.js';
import { $, data, h } from './dom.js';
import { Lesson } from './lesson.js';
import { find, format, parse, same, sound } from './link.js';
import { Player } from './player.js';
import { Story } from './story.js';

const catalog = data('catalog'), alone = data('alone'), opening = data('opening')?.ask ?? { run: catalog.systems[0].scenarios[0].name, seed: '1' };
let view = 'story', ask = opening, loaded = null;

const player = new Player({
  onSentence: i => {
    story.at(i, player.playing);
    lesson.tell(i);
  },
  onNode: openMenu,
});
const compare = new Compare({ catalog, change: (knob, values) => { location.hash = format({ view: 'compare', ask: compare.ask, more: { compare: values ? `${knob}=${values.join(',')}` : knob } }); } });
const story = new Story({ catalog, alone, change: next => open(next, { changed: true }), tell: i => player.tell(i) });
const lesson = new Lesson({ catalog, player, change: next => { [ask, loaded] = [next, null]; tabs(); } });

/** note shows a message above the story, with a way on. */
function note(...content) {
  $('note').hidden = !content.length;
  $('note').replaceChildren(...content);
}

/** open shows another run, and writes its link into the address. From a run that a person has changed, the browser
 * goes back to the one before. */
async function open(next, { at = null, play = true, hash = null, version = null, changed = false } = {}) {
  const before = ask;
  ask = next;
  story.show(ask);
  history[changed ? 'pushState' : 'replaceState'](null, '', format({ view, ask }));
  tabs();
  try {
    const end = await player.load(ask, { at, play });
    if (!end) return;
    loaded = ask;
    story.story(end);
    story.at(player.sentence, false);
    $('whole').textContent = end.text;
    if (hash && !end.report.hash.startsWith(hash)) note(`This link was made with another version of Orrery${version ? ` (${version})` : ''}, in which the run went differently. This is the run of this version (${end.version}).`);
  } catch (e) {
    player.say('');
    note(h('span', { class: 'lines' }, e.message), ' ', h('button', { onclick: () => { note(); open(loaded ?? opening); } }, loaded && !same(before, ask) ? 'Go back' : 'Show the opening run'));
  }
}

/** openMenu shows the state of a server, and what can be done to it at this moment. */
function openMenu(i, g) {
  if (!player.record?.end) return;
  player.pause();
  const t = player.now, { name } = player.record.nodes[i], { condition, fields } = player.record.node(i, t), { scenario } = find(catalog, ask.run);
  const menu = $('menu'), ms = Math.ceil(t / 1000), acts = { crash: `Crash ${name}`, isolate: `Cut ${name} off`, pause: `Pause ${name}` };
  if (player.stage.servers.length < 2) delete acts.isolate; // there is nothing to cut it off from
  const act = verb => {
    closeMenu();
    open({ ...ask, faults: [...ask.faults ?? [], `at ${ms}ms for 3s: ${verb} ${name}`] }, { at: ms * 1000 - 500, changed: true });
  };
  menu.replaceChildren(h('p', {}, h('b', {}, name), condition === 1 ? ' is down' : ''),
    h('dl', {}, ...Object.entries(fields).filter(([, value]) => value !== '').map(([k, value]) => h('div', {}, h('dt', {}, k), h('dd', {}, String(value))))));
  if (alone) menu.append(h('small', {}, 'This page has one run. To change it: '), h('code', {}, `orrery tui ${ask.run} --seed ${ask.seed}`));
  else if (view === 'story' && t < scenario.lasts) menu.append(...Object.entries(acts).map(([verb, text]) => h('button', { onclick: () => act(verb) }, text)), h('small', {}, 'for 3 s, from this moment'));
  menu.hidden = false;
  menu.setAttribute('aria-label', name);
  const box = $('picture').getBoundingClientRect(), node = g.querySelector('.body').getBoundingClientRect(), x = node.right - box.left + 12, room = box.width - menu.offsetWidth - 8;
  menu.style.left = `${Math.max(8, x > room ? Math.min(room, node.left - box.left - menu.offsetWidth - 12) : x)}px`;
  menu.style.top = `${Math.max(8, Math.min(node.top - box.top - 20, box.height - menu.offsetHeight - 8))}px`;
  menu.opener = g;
  menu.querySelector('button')?.focus({ preventScroll: true });
}

function closeMenu() {
  if ($('menu').hidden) return;
  $('menu').hidden = true;
  $('menu').opener.focus({ preventScroll: true });
}

/** follow shows what the address says. */
function follow() {
  const link = parse(location.hash, catalog, ask);
  if (link.error) {
    player.pause();
    document.body.dataset.view = view = 'story';
    note(link.error);
    return;
  }
  view = link.view;
  document.body.dataset.view = view;
  closeMenu();
  note(...link.problems.length ? [link.problems.join(' ') + ' The rest of the link is shown.'] : []);
  if (view !== 'lesson') lesson.leave();
  if (view === 'lesson') lesson.show(link.more);
  else if (view === 'compare') {
    player.pause();
    if (!loaded) ask = link.ask;
    const [knob, values] = (link.more.get('compare') ?? '').split('=');
    compare.show(link.ask, knob, values?.split(','));
  } else if (!loaded || !same(loaded, link.ask) || link.hash && !player.record?.end?.report.hash.startsWith(link.hash)) {
    open(link.ask, { at: link.at, play: link.at == null && !matchMedia('(prefers-reduced-motion: reduce)').matches, hash: link.hash, version: link.version });
  } else if (link.at != null) player.seek(link.at);
  tabs();
}

/** tabs marks the current view. The others show the same run. */
function tabs() {
  for (const a of $('tabs').children) {
    a.href = format({ view: a.dataset.view, ask: a.dataset.view === 'compare' ? sound(ask) : ask });
    if (a.dataset.view === view) a.setAttribute('aria-current', 'page'); else a.removeAttribute('aria-current');
  }
}

$('go').onclick = () => player.toggle();
$('back').onclick = () => player.go(-1);
$('next').onclick = () => player.go(1);
$('link').onclick = async () => {
  const end = player.record?.end;
  if (view === 'story' && end) history.replaceState(null, '', format({ view, ask, at: player.now, hash: end.report.hash, version: end.version }));
  await navigator.clipboard?.writeText(location.href).catch(() => {}); // the address has it too
  $('link').textContent = 'Copied';
  setTimeout(() => { $('link').textContent = 'Copy link'; }, 1500);
};
addEventListener('hashchange', follow);
addEventListener('keydown', e => {
  if (e.target.matches('select, input') || e.ctrlKey || e.metaKey || e.altKey) return;
  if (e.key === 'Escape') closeMenu();
  else if (view !== 'story') return;
  else if (e.key === ' ' && !e.target.closest('button, a, summary')) player.toggle();
  else if (e.key === 'ArrowRight') player.go(1);
  else if (e.key === 'ArrowLeft') player.go(-1);
  else if (e.key === '.' || e.key === ',') {
    player.pause();
    player.seek(player.now + (e.key === '.' ? 200 : -200));
  } else return;
  e.preventDefault();
});
document.body.classList.remove('plain');
$('tabs').hidden = alone; // a single run has nothing to compare with
follow();
