// The text of a scenario as a link holds it: gzip, whose checksum reveals damage, in URL-safe base64.

const LONGEST_PACKED = 32_000; // letters; chat programs and mail cut longer links
const LONGEST_TEXT = 1_000_000; // bytes

/** TOO_LARGE stands in a link in place of a text that does not fit. */
export const TOO_LARGE = 'too-large';

/**
 * pack returns a text for a link, or TOO_LARGE.
 * @param {string} text
 */
export async function pack(text) {
  const plain = new Blob([text]);
  const zipped = new Uint8Array(await new Response(plain.stream().pipeThrough(new CompressionStream('gzip'))).arrayBuffer());
  if (plain.size > LONGEST_TEXT || zipped.length * 4 / 3 > LONGEST_PACKED) return TOO_LARGE;
  return btoa(String.fromCharCode(...zipped)).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
}

/**
 * unpack returns the text of a link. Its errors are for the person who followed the link.
 * @param {string} packed
 */
export async function unpack(packed) {
  const tooLarge = new Error('The scenario of this link is too large for a link. Ask its sender for the file.');
  if (packed === TOO_LARGE || packed.length > LONGEST_PACKED) throw tooLarge;
  let size = 0;
  const limit = new TransformStream({
    transform(chunk, out) {
      size += chunk.length;
      if (size > LONGEST_TEXT) throw tooLarge;
      out.enqueue(chunk);
    },
  });
  try {
    const bytes = Uint8Array.from(atob(packed.replaceAll('-', '+').replaceAll('_', '/')), letter => letter.charCodeAt(0));
    return await new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip')).pipeThrough(limit)).text();
  } catch (cause) {
    if (size > LONGEST_TEXT) throw tooLarge;
    throw new Error('This link is damaged, perhaps cut off: its scenario cannot be read. Ask its sender for the file.', { cause });
  }
}
