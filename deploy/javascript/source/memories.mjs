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

function dot(a, b) {
  let total = 0;
  for (let i = 0; i < a.length; ++i) total += a[i] * b[i];
  return total;
}

/**
 * Returns the `count` memories of the greatest cosine, equal ones by ascending id. Each goes to the
 * first of its authors that is still below `perAuthorMax`. `authors` are sorted.
 */
export function searchMemories(authors, query, count, perAuthorMax) {
  const queryLength = Math.sqrt(dot(query, query));
  const candidates = new Map();
  for (const author of authors) {
    for (const {id, text, vector} of author.entries('memories')) {
      if (!candidates.has(id)) {
        const cosine = dot(query, vector) / queryLength / Math.sqrt(dot(vector, vector));
        candidates.set(id, {id, text, cosine: Math.fround(cosine), holders: []});
      }
      candidates.get(id).holders.push(author.name);
    }
  }
  const ranked =
    [...candidates.values()].sort((a, b) => b.cosine - a.cosine || compareValues(a.id, b.id));
  const attributed = new Map(authors.map((author) => [author.name, 0]));
  const matches = [];
  for (const {id, text, cosine, holders} of ranked) {
    if (matches.length === count) break;
    const author =
      holders.find((name) => perAuthorMax === 0 || attributed.get(name) < perAuthorMax);
    if (author === undefined) continue;
    attributed.set(author, attributed.get(author) + 1);
    matches.push({id, text, cosine, author, precision: 32});
  }
  return matches;
}
