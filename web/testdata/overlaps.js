// Finds texts and nodes that cover each other, and texts that are cut. A test evaluates this file in the page.

/** @typedef {{ name: string, left: number, right: number, top: number, bottom: number }} Patch */

/**
 * seen returns the part of a rectangle that scrolling leaves in view, and notes if anything else cuts it.
 * @param {Element} element
 * @param {Patch} patch
 * @param {string[]} problems
 */
function seen(element, patch, problems) {
  for (let box = element.parentElement; box && box !== document.body; box = box.parentElement) {
    const { overflowX } = getComputedStyle(box), frame = box.getBoundingClientRect();
    const outside = Math.max(frame.left - patch.left, patch.right - frame.right, frame.top - patch.top, patch.bottom - frame.bottom) > 1;
    if (outside && (overflowX === 'hidden' || box.matches('.service'))) problems.push(`${patch.name} is cut`);
    if (overflowX === 'visible') continue;
    const { name } = patch, left = Math.max(patch.left, frame.left), right = Math.min(patch.right, frame.right);
    patch = { name, left, right, top: Math.max(patch.top, frame.top), bottom: Math.min(patch.bottom, frame.bottom) };
    if (patch.left >= patch.right || patch.top >= patch.bottom) return [];
  }
  return [patch];
}

/** @param {string[]} problems */
function texts(problems) {
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT), range = document.createRange();
  /** @type {Patch[]} */
  const patches = [];
  while (walker.nextNode()) {
    const text = walker.currentNode.textContent?.trim(), parent = walker.currentNode.parentElement;
    if (!text || !parent?.checkVisibility({ visibilityProperty: true }) || parent.closest('select, title, .numbered')) continue;
    if (/\d…/.test(text)) problems.push(`"${text}" cuts a number`);
    range.selectNodeContents(walker.currentNode);
    for (const { left, right, top, bottom, height } of range.getClientRects()) {
      const leading = height / 6; // letters do not fill their line
      const patch = { name: `"${text.slice(0, 40)}"`, left, right, top: top + leading, bottom: bottom - leading };
      patches.push(...seen(parent, patch, problems));
    }
  }
  return patches;
}

/** @param {string[]} problems */
function nodes(problems) {
  return [...document.querySelectorAll('.service, #stage .body')].filter(element => element.checkVisibility()).flatMap(element => {
    const { left, right, top, bottom } = element.getBoundingClientRect();
    const name = `the node ${(element.closest('g') ?? element).textContent?.slice(0, 20)}`;
    const tiny = Math.min(right - left, bottom - top) < 24;
    if (tiny && element.matches('.service, .server *')) problems.push(`${name} is too small for a finger`);
    return seen(element, { name, left, right, top, bottom }, problems);
  });
}

/** overlaps returns a line for each problem. */
export function overlaps() {
  /** @type {string[]} */
  const problems = [];
  if (document.documentElement.scrollWidth > innerWidth) problems.push('the page is wider than its window');
  for (const patches of [texts(problems), nodes(problems)]) {
    patches.forEach((a, i) => {
      for (const b of patches.slice(0, i)) {
        const across = Math.min(a.right, b.right) - Math.max(a.left, b.left), down = Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top);
        if (across > 1 && down > 1) problems.push(`${a.name} covers ${b.name}`);
      }
    });
  }
  return problems.slice(0, 5).join('\n');
}
