// Room for texts in a drawing. A text that would cover another one is left out, never cut.

/** @typedef {{ x: number, y: number, half: number, tall: number }} Area a middle, and half of the width and height */

const pen = document.createElement('canvas').getContext('2d');
const family = getComputedStyle(document.documentElement).fontFamily;

/**
 * widthOf returns the width of a text in the page's font.
 * @param {string} text
 * @param {number} size in pixels
 * @param {boolean} bold
 */
export function widthOf(text, size, bold = false) {
  if (!pen) return text.length * size * 0.7;
  pen.font = `${bold ? 600 : 400} ${size}px ${family}`;
  return pen.measureText(text).width;
}

/**
 * @param {Area} a
 * @param {Area} b
 */
export const overlap = (a, b) => Math.abs(a.x - b.x) < a.half + b.half && Math.abs(a.y - b.y) < a.tall + b.tall;

/** Labels gives out the room of a drawing whose middle is at 0, 0. Texts that ask first get it. */
export class Labels {
  #half;
  #tall;
  #taken;

  /**
   * @param {number} width
   * @param {number} height
   * @param {Area[]} taken
   */
  constructor(width, height, taken) {
    this.#half = width / 2;
    this.#tall = height / 2;
    this.#taken = [...taken];
  }

  /**
   * claim reports whether an area was free, and takes it.
   * @param {Area} area
   */
  claim(area) {
    const inside = Math.abs(area.x) + area.half <= this.#half && Math.abs(area.y) + area.tall <= this.#tall;
    if (!inside || this.#taken.some(other => overlap(area, other))) return false;
    this.#taken.push(area);
    return true;
  }

  /**
   * place returns how far a text must move sideways to be seen, or null if there is no room.
   * @param {string} text
   * @param {number} x of its middle
   * @param {number} y of its middle
   * @param {boolean} bold
   */
  place(text, x, y, bold = false) {
    if (!text) return null;
    const half = widthOf(text, 12, bold) / 2 + 2, limit = Math.max(0, this.#half - half - 0.5);
    for (const shift of [0, -half / 2, half / 2]) {
      const middle = Math.max(-limit, Math.min(limit, x + shift));
      if (this.claim({ x: middle, y, half, tall: 7.2 })) return middle - x;
    }
    return null;
  }
}
