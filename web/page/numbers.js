// Numbers as people read them.
import { took } from './dom.js';

const grouped = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });

/**
 * count writes a number with commas. Only small ones keep a decimal.
 * @param {number} n
 */
export const count = n => n < 10 ? String(Number(n.toFixed(1))) : grouped.format(n);

/**
 * percent writes a share. It never rounds a few to 0%, or nearly all to 100%.
 * @param {number} share
 */
export function percent(share) {
  if (share > 0 && share < 0.01) return '<1%';
  return `${share < 1 ? Math.min(99, Math.round(100 * share)) : 100}%`;
}

/**
 * duration writes microseconds, or a dash for a time that was not measured.
 * @param {number | undefined} micros
 * @returns {string}
 */
export const duration = micros => micros ? took(Math.round(micros)) : '–';

/**
 * seconds writes a moment of a run.
 * @param {number} micros
 * @param {number} digits
 */
export const seconds = (micros, digits = 2) => `${Number((micros / 1e6).toFixed(digits))} s`;

/**
 * roundUp returns the next round number, for the top of a chart.
 * @param {number} value
 */
export function roundUp(value) {
  if (value <= 0) return 1;
  const power = 10 ** Math.floor(Math.log10(value));
  return power * ([1, 1.5, 2, 3, 4, 5, 6, 8].find(step => step * power >= value) ?? 10);
}

/**
 * shortened drops the last words of a text that is too long. It never cuts inside a word or a number.
 * @param {string} text
 * @param {number} most letters
 */
export function shortened(text, most) {
  if (text.length <= most) return text;
  const end = text.lastIndexOf(' ', most - 2);
  return end > 0 ? `${text.slice(0, end)} …` : '';
}
