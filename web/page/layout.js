// Where the cards and arrows of the call graph lie. The simulator has chosen each card's column and its order there.
/** @import { Call } from './types.js' */

/** @typedef {{ layer: number, row: number, width: number, height: number }} Card */
/** @typedef {{ x: number, y: number, width: number, height: number }} Box */
/** @typedef {{ path: string, tip: [x: number, y: number], forward: boolean }} Arrow */
/** @typedef {{ width: number, height: number, boxes: Box[], arrows: Arrow[] }} Layout */

const MARGIN = 6, GAP = 10, LOOSE_GAP = 40, NARROW = 48, WIDE = 120, TIP = 6; // pixels

/** @param {number[]} numbers */
const sum = numbers => numbers.reduce((a, b) => a + b, 0);

/**
 * layers returns the indexes of the cards in each column.
 * @param {Card[]} cards
 */
function layers(cards) {
  const numbers = [...new Set(cards.map(card => card.layer))].sort((a, b) => a - b);
  return numbers.map(layer => [...cards.keys()].filter(i => cards[i].layer === layer).sort((a, b) => cards[a].row - cards[b].row));
}

/**
 * inColumns lets calls run from left to right. The result is larger than the room if the cards need more.
 * @param {Card[]} cards
 * @param {Call[]} calls
 * @param {{ width: number, height: number }} room
 * @returns {Layout}
 */
export function inColumns(cards, calls, room) {
  const columns = layers(cards);
  const widths = columns.map(column => Math.max(...column.map(i => cards[i].width)));
  const heights = columns.map(column => sum(column.map(i => cards[i].height)));
  const across = Math.max(NARROW, Math.min(WIDE, (room.width - 2 * MARGIN - sum(widths)) / Math.max(columns.length - 1, 1)));
  const height = Math.max(room.height, ...columns.map((column, k) => heights[k] + (column.length - 1) * GAP + 4 * MARGIN));
  /** @type {Box[]} */
  const boxes = [];
  let x = MARGIN;
  columns.forEach((column, k) => {
    const gap = Math.min(LOOSE_GAP, (height - 4 * MARGIN - heights[k]) / Math.max(column.length - 1, 1));
    let y = (height - heights[k] - gap * (column.length - 1)) / 2;
    for (const i of column) {
      boxes[i] = { x, y, width: widths[k], height: cards[i].height };
      y += cards[i].height + gap;
    }
    x += widths[k] + across;
  });
  const obstacles = columns.map(column => column.map(i => boxes[i]));
  const arrows = calls.map(({ from, to }) => routed(boxes[from], boxes[to], obstacles));
  const sideways = calls.some(({ from, to }) => boxes[from].x === boxes[to].x);
  return { width: x - across + (sideways ? NARROW : MARGIN), height, boxes, arrows };
}

/**
 * routed returns an arrow that passes the columns between two cards through their gaps.
 * @param {Box} from
 * @param {Box} to
 * @param {Box[][]} columns
 * @returns {Arrow}
 */
function routed(from, to, columns) {
  const forward = to.x > from.x, startY = from.y + from.height / 2, endY = to.y + to.height / 2;
  const startX = to.x >= from.x ? from.x + from.width : from.x, tipX = forward ? to.x : to.x + to.width;
  const endX = tipX + (forward ? -TIP : TIP);
  if (to.x === from.x) {
    const bend = startX + NARROW, leaves = startY - 8, arrives = endY + 8;
    return { path: `M${startX} ${leaves}C${bend} ${leaves} ${bend} ${arrives} ${endX} ${arrives}`, tip: [tipX, arrives], forward };
  }
  const between = columns.filter(([{ x }]) => x > Math.min(from.x, to.x) && x < Math.max(from.x, to.x));
  let path = `M${startX} ${startY}`, x = startX, y = startY;
  /** @type {(toX: number, toY: number) => void} */
  const curve = (toX, toY) => {
    path += `C${(x + toX) / 2} ${y} ${(x + toX) / 2} ${toY} ${toX} ${toY}`;
    [x, y] = [toX, toY];
  };
  for (const column of forward ? between : between.toReversed()) {
    const left = column[0].x, right = left + column[0].width;
    curve(forward ? left : right, passage(column, (y + endY) / 2));
    x = forward ? right : left;
    path += `H${x}`;
  }
  curve(endX, endY);
  return { path, tip: [tipX, endY], forward };
}

/**
 * passage returns the free height in a column that is nearest to a wanted one.
 * @param {Box[]} column
 * @param {number} wanted
 */
function passage(column, wanted) {
  const last = column[column.length - 1];
  const free = [Math.min(wanted, column[0].y - GAP), Math.max(wanted, last.y + last.height + GAP)];
  for (let i = 1; i < column.length; i++) free.push((column[i - 1].y + column[i - 1].height + column[i].y) / 2);
  return free.reduce((best, y) => Math.abs(y - wanted) < Math.abs(best - wanted) ? y : best);
}

/**
 * inList puts the cards below each other, for a phone. Callers come first, and the arrows are arcs beside the cards.
 * @param {Card[]} cards
 * @param {Call[]} calls
 * @param {number} width
 * @returns {Layout}
 */
export function inList(cards, calls, width) {
  const x = Math.round(width * 0.3);
  /** @type {Box[]} */
  const boxes = [];
  let y = MARGIN;
  for (const i of layers(cards).flat()) {
    boxes[i] = { x, y, width: width - x - MARGIN, height: cards[i].height };
    y += cards[i].height + GAP;
  }
  const arrows = calls.map(({ from, to }) => {
    const startY = boxes[from].y + boxes[from].height * 0.7, endY = boxes[to].y + boxes[to].height * 0.3;
    const bend = x - Math.min(x * 1.2, 4.5 * Math.sqrt(Math.abs(endY - startY)) + 12);
    /** @type {Arrow} */
    const arrow = { path: `M${x} ${startY}C${bend} ${startY} ${bend} ${endY} ${x - TIP} ${endY}`, tip: [x, endY], forward: true };
    return arrow;
  });
  return { width, height: y, boxes, arrows };
}
