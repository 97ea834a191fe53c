// What a learner has done. It stays in this browser.

const KEY = 'orrery-course', FORMAT = 1; // see docs/reference/formats.md

/** @typedef {{ format: number, done: string[], answers: Record<string, number> }} Progress answers are by lesson and question */

/** @type {Progress} for a browser that stores nothing, and beside the progress of a newer Orrery */
let unstored = { format: FORMAT, done: [], answers: {} };

/** @returns {Progress | undefined} */
function stored() {
  try {
    const { format, done, answers } = JSON.parse(localStorage.getItem(KEY) ?? '');
    return { format, done: [...done].filter(key => typeof key === 'string'), answers: { ...answers } };
  } catch {
    return undefined;
  }
}

/** progress reads the storage each time, because another tab can add to it. */
export function progress() {
  const found = stored();
  return found?.format === FORMAT ? found : unstored;
}

/** @param {(now: Progress) => void} change */
function update(change) {
  unstored = progress();
  change(unstored);
  try {
    if (!((stored()?.format ?? 0) > FORMAT)) localStorage.setItem(KEY, JSON.stringify(unstored));
  } catch { /* it lasts as long as this page */ }
}

/** @param {string[]} keys */
export function earn(keys) {
  update(now => { now.done = [...new Set([...now.done, ...keys])]; });
}

/**
 * answered returns the index of the choice that the learner took.
 * @param {string} title
 * @param {number} question
 * @returns {number | undefined}
 */
export const answered = (title, question) => progress().answers[`${title}/${question}`];

/**
 * @param {string} title
 * @param {number} question
 * @param {number} choice
 */
export function keepAnswer(title, question, choice) {
  update(now => { now.answers[`${title}/${question}`] = choice; });
}
