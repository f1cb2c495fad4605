// Byte arrays, text, and the error type.

/** A rejected call or input. `code` is stable, and the message says what is accepted. */
export class AgentError extends Error {
  constructor(code, message) {
    super(message);
    this.name = 'AgentError';
    this.code = code;
  }
}

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', {fatal: true, ignoreBOM: true});

export const utf8 = (text) => encoder.encode(text);
/** Throws if the bytes are not UTF-8. */
export const fromUtf8 = (bytes) => decoder.decode(bytes);

const HEX_DIGITS = Array.from({length: 256}, (_, byte) => byte.toString(16).padStart(2, '0'));

export function toHex(bytes) {
  let text = '';
  for (const byte of bytes) text += HEX_DIGITS[byte];
  return text;
}

/** Returns null if the text is not hexadecimal. */
export function fromHex(text) {
  if (text.length % 2 !== 0 || /[^0-9a-f]/i.test(text)) return null;
  return Uint8Array.from({length: text.length / 2},
    (_, i) => parseInt(text.slice(2 * i, 2 * i + 2), 16));
}

/** Joins byte arrays and texts, the latter as UTF-8. */
export function concat(parts) {
  const arrays = parts.map((part) => (typeof part === 'string' ? utf8(part) : part));
  const joined = new Uint8Array(arrays.reduce((size, part) => size + part.length, 0));
  let offset = 0;
  for (const part of arrays) {
    joined.set(part, offset);
    offset += part.length;
  }
  return joined;
}

/** Lexicographic order: negative, zero or positive. */
export function compareBytes(a, b) {
  for (let i = 0; i < a.length && i < b.length; ++i) {
    if (a[i] !== b[i]) return a[i] - b[i];
  }
  return a.length - b.length;
}

export const equalBytes = (a, b) => compareBytes(a, b) === 0;
/** The order of `std::string`. JavaScript's own order differs beyond U+FFFF. */
export const compareUtf8 = (a, b) => compareBytes(utf8(a), utf8(b));
export const viewOf = (bytes) => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);

export function littleEndian(number, size) {
  const bytes = new Uint8Array(8);
  viewOf(bytes).setBigUint64(0, BigInt(number), true);
  return bytes.subarray(0, size);
}
