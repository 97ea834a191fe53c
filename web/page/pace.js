// Time for people: slow in a scene, a pause to read, fast between two scenes.
// @ts-nocheck

const SCENE = 5, READ = 1.8, TRAVEL = 1.4, NEAR = 0.8; // seconds
const smooth = x => x * x * (3 - 2 * x);

function unsmooth(y) {
  let low = 0, high = 1;
  for (let i = 0; i < 20; i++) if (smooth((low + high) / 2) < y) low = (low + high) / 2; else high = (low + high) / 2;
  return low;
}

/** Pace divides a run into stretches that each have their own speed. */
export class Pace {
  list = []; length = 0;

  constructor(story, from) {
    let t = from;
    const push = (to, lasts, scene) => {
      this.list.push({ from: t, to, begin: this.length, end: this.length + lasts, scene });
      t = to;
      this.length += lasts;
    };
    for (const s of story) {
      if (s.from > t) push(s.from, s.from - t > 100_000 ? TRAVEL : NEAR, false);
      if (s.to > t) push(s.to, SCENE, true);
      push(t, READ, true);
    }
  }

  #stretch(match) { return this.list.find(match) ?? this.list.at(-1); }

  /** at returns the virtual time after some seconds of playing. */
  at(seconds) {
    const s = this.#stretch(s => seconds < s.end), x = Math.min(1, Math.max(0, (seconds - s.begin) / (s.end - s.begin)));
    return s.from + (s.to - s.from) * (s.scene ? x : smooth(x));
  }

  /** rate returns how many virtual microseconds pass in a second. */
  rate(seconds) {
    const s = this.#stretch(s => seconds < s.end);
    return (s.to - s.from) / (s.end - s.begin);
  }

  /** when returns how long it takes to play up to a virtual time. */
  when(t) {
    const s = this.#stretch(s => t < s.to), x = Math.min(1, Math.max(0, (t - s.from) / (s.to - s.from || 1)));
    return s.begin + (s.end - s.begin) * (s.scene ? x : unsmooth(x));
  }
}
