// Files on their way into the page and out of it. None of them leaves the browser.
import { h } from './dom.js';

const LARGEST = 50e6; // bytes of all files; the simulator needs several times as much memory

/**
 * download offers a scenario as a file.
 * @param {string} name such as app/shop
 * @param {string} text
 */
export function download(name, text) {
  const href = URL.createObjectURL(new Blob([text], { type: 'application/yaml' }));
  h('a', { href, download: `${name.split('/').at(-1)}.yaml` }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

/**
 * contents returns the content of each file in base64, by its name.
 * @param {File[]} files
 * @returns {Promise<Record<string, string>>}
 */
export async function contents(files) {
  const size = files.reduce((sum, file) => sum + file.size, 0);
  if (size > LARGEST) {
    throw new Error(`The files have ${Math.ceil(size / 1e6)} MB, and the page reads up to ${LARGEST / 1e6} MB. Use orrery import.`);
  }
  const twice = files.find((file, i) => files.findIndex(other => other.name === file.name) < i);
  if (twice) throw new Error(`Two files have the name ${twice.name}. Rename one of them.`);
  return Object.fromEntries(await Promise.all(files.map(async file => [file.name, await base64(file)])));
}

/**
 * @param {File} file
 * @returns {Promise<string>}
 */
function base64(file) {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(String(reader.result).split(';base64,')[1] ?? '');
    reader.onerror = () => reject(new Error(`${file.name} cannot be read. If it is a folder, choose the files in it.`));
    reader.readAsDataURL(file);
  });
}

/**
 * onDrop calls a function with the files that are dropped anywhere on the page.
 * @param {(files: File[]) => void} take
 */
export function onDrop(take) {
  const { classList } = document.body;
  addEventListener('dragover', event => {
    if (!event.dataTransfer?.types.includes('Files')) return;
    event.preventDefault();
    classList.add('dropping');
  });
  addEventListener('dragleave', event => {
    if (!event.relatedTarget) classList.remove('dropping');
  });
  addEventListener('drop', event => {
    classList.remove('dropping');
    if (!event.dataTransfer?.files.length) return;
    event.preventDefault();
    take([...event.dataTransfer.files]);
  });
}
