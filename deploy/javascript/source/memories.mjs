// The hashing embedder (docs/reference/embeddings.md), and exact search.
import {utf8} from './bytes.mjs';
import {compareValues, invalid} from './entries.mjs';

function splitMix(seed) {
  let x = BigInt.asUintN(64, seed + 0x9e3779b97f4a7c15n);
  x = BigInt.asUintN(64, (x ^ (x >> 30n)) * 0xbf58476d1ce4e5b9n);
  x = BigInt.asUintN(64, (x ^ (x >> 27n)) * 0x94d049bb133111ebn);
  return x ^ (x >> 31n);
}

/** 0 for a byte that separates words. */
function wordByte(byte) {
  if (byte >= 65 && byte <= 90) return byte + 32;
  return (byte >= 48 && byte <= 57) || (byte >= 97 && byte <= 122) || byte >= 128 ? byte : 0;
}

export function hashingEmbedding(text, dimension) {
  const counts = new Float32Array(dimension);
  const count = (feature) => {
    const hash = splitMix(feature);
    counts[Number((hash >> 1n) % BigInt(dimension))] += (hash & 1n) === 0n ? 1 : -1;
  };
  let [word, previous, lastThree] = [0n, 0n, 0];
  for (const byte of utf8(`${text}\0`).map(wordByte)) {
    lastThree = ((lastThree << 8) | byte) & 0xffffff;
    if (word !== 0n) count(BigInt(lastThree));
    if (byte !== 0) {
      word = splitMix(word + BigInt(byte));
    } else if (word !== 0n) {
      count(word);
      if (previous !== 0n) count(splitMix(previous) + word);
      [previous, word] = [word, 0n];
    }
  }
  const squares = counts.reduce((total, one) => Math.fround(total + Math.fround(one * one)), 0);
  if (squares === 0) throw invalid('the text has no letters or digits to embed');
  const factor = Math.fround(1 / Math.fround(Math.sqrt(squares)));
  return counts.map((one) => one * factor);
}

/** Unicode's NFKC_Casefold, from the runtime's tables. Cherokee folds to upper case. */
export const caseFolded = (text) => text.normalize('NFKD').replace(/\p{DI}/gu, '')
  .replace(/\p{CWCF}/gu, (letter) => {
    const lower = letter.toLowerCase().toUpperCase().toLowerCase();
    return /\p{CWCF}/u.test(lower) ? letter.toUpperCase() : lower;
  }).normalize('NFC');

function hashedOrNull(text, dimension) {
  try {
    return hashingEmbedding(text, dimension);
  } catch {
    return null;
  }
}

const isEmbeddedAs = (entry, {embedder, dimension}) =>
  entry.embedder === embedder && entry.vector.length === dimension;

/** Whether a user has supplied the vector, so that a hashed text cannot be compared with it. */
export const isSupplied = (entry, settings) => isEmbeddedAs(entry, settings) &&
  ![entry.text, caseFolded(entry.text)].some((text) =>
    hashedOrNull(text, settings.dimension)?.every((number, i) => number === entry.vector[i]));

const searchedVectors = new WeakMap();

/** The vector that queries are compared with; null if this agent cannot make one. */
export function searchedVector(entry, settings) {
  const fits = isEmbeddedAs(entry, settings);
  if (settings.embedder !== 'hashing') return fits ? entry.vector : null;
  if (!searchedVectors.has(entry)) {
    const folds = settings.folds && /\P{ASCII}/u.test(entry.text);
    searchedVectors.set(entry, fits && (!folds || isSupplied(entry, settings)) ? entry.vector
      : hashedOrNull(folds ? caseFolded(entry.text) : entry.text, settings.dimension));
  }
  return searchedVectors.get(entry);
}

export const storedMemory = ({author, entry: {id, text, time, metadata}}) =>
  ({id, text, author, time, metadata: {...metadata}});

function dot(a, b) {
  let total = 0;
  for (let i = 0; i < a.length; ++i) total += a[i] * b[i];
  return total;
}

/**
 * Returns the `count` memories of the greatest cosine, equal ones by ascending id. Each goes to the
 * first of its authors that is still below `perAuthorMax`. `copies` are sorted by author.
 */
export function searchMemories(copies, query, count, perAuthorMax) {
  const queryLength = Math.sqrt(dot(query, query));
  const cosineOf = (vector) => dot(query, vector) / queryLength / Math.sqrt(dot(vector, vector));
  const ranked = copies.map((copy) => ({...copy, cosine: Math.fround(cosineOf(copy.vector))}))
    .sort((a, b) => b.cosine - a.cosine || compareValues(a.entry.id, b.entry.id));
  const [attributed, matches] = [new Map(), new Map()];
  for (const copy of ranked) {
    if (matches.size === count) break;
    const before = attributed.get(copy.author) ?? 0;
    if (matches.has(copy.entry.id) || (perAuthorMax > 0 && before >= perAuthorMax)) continue;
    attributed.set(copy.author, before + 1);
    matches.set(copy.entry.id, copy);
  }
  return [...matches.values()];
}
