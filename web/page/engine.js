// The simulator, in workers, and the records of runs. They lie beside the page in scripts, since a page that was
// opened from a folder may read nothing else. These scripts call orreryEngine and orreryRun.
// @ts-nocheck
import { data } from './dom.js';
import { same } from './link.js';

const GLUE = `
let id, ended = false;
const started = new Promise(done => { self.ready = done; });
const fail = text => postMessage({ id, kind: 'ended', json: JSON.stringify(text) });
const run = async module => {
  const go = new Go();
  await go.run(await WebAssembly.instantiate(module, go.importObject));
  throw new Error('The simulator has ended. Perhaps it needs more memory than this browser has.');
};
onmessage = async ({ data }) => {
  try {
    if (data.wasm) {
      const bytes = Uint8Array.from(atob(data.wasm), c => c.charCodeAt(0));
      const unzipped = new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip')), { headers: { 'content-type': 'application/wasm' } });
      return postMessage({ module: await WebAssembly.compileStreaming(unzipped) });
    }
    if (data.module) return await run(data.module);
    id = data.id;
    if (ended) return fail(ended);
    await started;
    orrery(JSON.stringify(data.request), (kind, json) => postMessage({ id: data.id, kind, json }));
  } catch (e) {
    ended = e.message;
    fail(ended);
  }
};`;

const opening = data('opening'), { recorded = [], build } = data('catalog');

/** beside runs a script that lies beside the page. */
function beside(file) {
  return new Promise((resolve, reject) => {
    const script = document.createElement('script');
    script.src = `${file}?${build}`;
    script.onload = resolve;
    script.onerror = () => reject(new Error(`The file ${file} is not beside this page.`));
    document.head.append(script);
  });
}

/** recording returns the record of a run if it was made before, or null. */
export async function recording(ask) {
  if (opening && same(opening.ask, ask)) return opening;
  const i = recorded.findIndex(r => same(r, ask));
  if (i < 0) return null;
  let run = null;
  window.orreryRun = r => { run = r; };
  await beside(`run${i}.js`).catch(() => {}); // the simulator makes it again
  return run;
}

let loading;

/** load returns the address of the worker's script, and the compiled simulator. */
function load() {
  return loading ??= new Promise((resolve, reject) => {
    window.orreryEngine = (runtime, wasm) => {
      const script = URL.createObjectURL(new Blob([runtime, GLUE], { type: 'text/javascript' })), compiler = new Worker(script);
      compiler.onmessage = ({ data }) => {
        compiler.terminate();
        if (data.module) resolve({ script, module: data.module }); else reject(new Error(JSON.parse(data.json)));
      };
      compiler.onerror = e => reject(new Error(`The simulator does not start: ${e.message}`));
      compiler.postMessage({ wasm });
    };
    beside('engine.js').catch(reject);
  });
}

/** warm loads the simulator before it is needed. */
export const warm = () => { load().catch(() => {}); };

/** Engine answers one request at a time. A new request ends the one before. */
export class Engine {
  #worker; #busy = false; #id = 0; #last = Promise.resolve();

  /** queue is like ask, but waits for the requests that were queued before. */
  queue(request) {
    const answer = this.#last.then(() => this.ask(request));
    this.#last = answer.catch(() => {});
    return answer;
  }

  /** stop ends the current request and those in the queue. They are never answered. */
  stop() {
    this.#id++;
    this.#last = Promise.resolve();
    if (!this.#busy) return;
    this.#worker.terminate();
    [this.#worker, this.#busy] = [null, false];
  }

  /** ask resolves with the answer. onPart gets results that are there before the end. */
  async ask(request, onPart = () => {}) {
    const id = ++this.#id;
    const { script, module } = await load();
    if (id !== this.#id) return new Promise(() => {}); // replaced while the simulator was loading
    if (!this.#worker || this.#busy) { // a run cannot be stopped in any other way
      this.#worker?.terminate();
      this.#worker = new Worker(script);
      this.#worker.postMessage({ module });
    }
    this.#busy = true;
    return new Promise((resolve, reject) => {
      this.#worker.onmessage = ({ data }) => {
        if (data.id !== id) return;
        const value = JSON.parse(data.json);
        if (data.kind === 'part') return onPart(value);
        this.#busy = data.kind === 'ended'; // then the next request needs another worker
        if (data.kind === 'end') resolve(value); else reject(new Error(value));
      };
      this.#worker.onerror = e => reject(new Error(e.message));
      this.#worker.postMessage({ id, request });
    });
  }
}
