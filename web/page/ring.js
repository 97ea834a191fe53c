// Where servers and clients stand: in two rings, or in rows if the rings are too small for them.
import { overlap } from './labels.js';

/** @typedef {{ half: number, tall: number }} Size half of the width and height */
/** @typedef {[x: number, y: number]} Point */
/** @typedef {{ height: number, orbits: Point[], servers: Point[], clients: Point[] }} Places orbits are radii */

/**
 * arrange returns the middles of all nodes in a drawing whose middle is at 0, 0.
 * @param {Size[]} servers
 * @param {Size[]} clients
 * @param {number} width
 * @param {number} height
 * @returns {Places}
 */
export function arrange(servers, clients, width, height) {
  const sizes = [...servers, ...clients];
  for (const spread of [1, 1.2]) {
    const places = inRings(servers.length, clients.length, width, height, spread);
    const areas = [...places.servers, ...places.clients].map(([x, y], i) => ({ x, y, half: sizes[i].half + 3, tall: sizes[i].tall + 3 }));
    const fits = areas.every((a, i) => Math.abs(a.x) + a.half <= width / 2 && !areas.slice(0, i).some(b => overlap(a, b)));
    if (fits) return places;
  }
  return inRows(servers, clients, width, height);
}

/**
 * @param {number} servers
 * @param {number} clients
 * @param {number} width
 * @param {number} height
 * @param {number} spread of the inner ring
 * @returns {Places}
 */
function inRings(servers, clients, width, height, spread) {
  const small = width < 520;
  /** @type {Point} */
  const outer = [Math.min(width / 2 - (small ? 24 : 76), height * 0.8), height / 2 - (small ? 34 : 40)];
  /** @type {Point} */
  const inner = [Math.min(outer[0] * 0.56, height * 0.4) * spread, outer[1] * 0.64 * spread];
  const right = Math.ceil(clients / 2), step = (small ? 1.7 : 2) / right; // clients stand on both sides
  return {
    height,
    orbits: servers > 1 ? [inner, outer] : [outer],
    servers: Array.from({ length: servers }, (_, k) => {
      const angle = (k / servers - 0.25) * 2 * Math.PI;
      return servers === 1 ? [0, 0] : [inner[0] * Math.cos(angle), inner[1] * Math.sin(angle)];
    }),
    clients: Array.from({ length: clients }, (_, k) => {
      const angle = step * (k < right ? k - (right - 1) / 2 : clients - 1 - k - (clients - right - 1) / 2);
      return [outer[0] * Math.cos(angle) * (k < right ? 1 : -1), outer[1] * Math.sin(angle)];
    }),
  };
}

/**
 * inRows puts the clients above the servers. The drawing grows if they need more height.
 * @param {Size[]} servers
 * @param {Size[]} clients
 * @param {number} width
 * @param {number} height
 * @returns {Places}
 */
function inRows(servers, clients, width, height) {
  const caption = 44; // pixels below each row
  let bottom = 6;
  /** @type {(sizes: Size[]) => Point[]} */
  const fill = sizes => {
    if (sizes.length === 0) return [];
    const tall = sizes[0].tall, top = bottom, cell = 2 * Math.max(...sizes.map(size => size.half)) + 16;
    const rows = Math.ceil(sizes.length / Math.max(1, Math.floor(width / cell))), across = Math.ceil(sizes.length / rows);
    const pitch = 2 * tall + caption;
    bottom += rows * pitch;
    return sizes.map((_, k) => [(k % across + 0.5) * width / across - width / 2, top + tall + Math.floor(k / across) * pitch]);
  };
  const [above, below] = [fill(clients), fill(servers)];
  /** @type {(point: Point) => Point} */
  const centred = ([x, y]) => [x, y - bottom / 2];
  return { height: Math.max(height, bottom), orbits: [], servers: below.map(centred), clients: above.map(centred) };
}
