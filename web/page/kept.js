// Texts that survive a reload. They stay in this tab of the browser, and end with it.

/** @typedef {'draft' | 'large'} Slot the text in the editor, or a scenario that is too large for its link */

/**
 * keep stores a text for an owner, such as a link. It returns false if the browser refuses.
 * @param {Slot} slot
 * @param {string} owner
 * @param {string} text
 */
export function keep(slot, owner, text) {
  try {
    sessionStorage.setItem(`orrery-${slot}`, JSON.stringify({ owner, text }));
    return true;
  } catch {
    return false;
  }
}

/**
 * kept returns the text in a slot if it belongs to this owner.
 * @param {Slot} slot
 * @param {string} owner
 * @returns {string | undefined}
 */
export function kept(slot, owner) {
  try {
    const stored = JSON.parse(sessionStorage.getItem(`orrery-${slot}`) ?? '{}');
    return stored.owner === owner ? stored.text : undefined;
  } catch {
    return undefined;
  }
}
