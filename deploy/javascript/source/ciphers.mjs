// The two algorithms of an envelope that WebCrypto lacks.
import {concat, littleEndian, viewOf} from './bytes.mjs';

/** The four words that each step of a ChaCha20 or BLAKE2b round mixes: columns, then diagonals. */
const QUARTERS = [[0, 4, 8, 12], [1, 5, 9, 13], [2, 6, 10, 14], [3, 7, 11, 15],
  [0, 5, 10, 15], [1, 6, 11, 12], [2, 7, 8, 13], [3, 4, 9, 14]];
const BLAKE_IV = [0x6a09e667f3bcc908n, 0xbb67ae8584caa73bn, 0x3c6ef372fe94f82bn,
  0xa54ff53a5f1d36f1n, 0x510e527fade682d1n, 0x9b05688c2b3e6c1fn, 0x1f83d9abfb41bd6bn,
  0x5be0cd19137e2179n];
const BLAKE_SIGMA = ['0123456789abcdef', 'ea489fd61c02b753', 'b8c052fdae367194', '7931dcbe265a40f8',
  '905724afe1bc683d', '2c6a0b834d75fe19', 'c51fed4a0763928b', 'db7ec13950f4862a',
  '6fe9b308c2d714a5', 'a2847615fb9e3cd0'].map((row) => Array.from(row, (d) => parseInt(d, 16)));

/** BLAKE2b-256 (RFC 7693). A link hashes only its signed envelopes, about one an hour. */
export function blake2b256(data) {
  const state = BigUint64Array.from(BLAKE_IV);
  state[0] ^= 0x01010020n;
  const padded = new Uint8Array(128 * Math.max(1, Math.ceil(data.length / 128)));
  padded.set(data);
  const words = viewOf(padded);
  const v = new BigUint64Array(16);
  const mix = ([a, b, c, d], word, first, second) => {
    const rotate = (x, bits) => (x >> bits) | (x << (64n - bits));
    v[a] += v[b] + word;
    v[d] = rotate(v[d] ^ v[a], first);
    v[c] += v[d];
    v[b] = rotate(v[b] ^ v[c], second);
  };
  for (let offset = 0; offset < padded.length; offset += 128) {
    v.set([...state, ...BLAKE_IV]);
    v[12] ^= BigInt(Math.min(data.length, offset + 128));
    if (offset + 128 === padded.length) v[14] = ~v[14];
    for (let round = 0; round < 12; ++round) {
      const word = (i) => words.getBigUint64(offset + 8 * BLAKE_SIGMA[round % 10][i], true);
      QUARTERS.forEach((quarter, i) => {
        mix(quarter, word(2 * i), 32n, 24n);
        mix(quarter, word(2 * i + 1), 16n, 63n);
      });
    }
    for (let i = 0; i < 8; ++i) state[i] ^= v[i] ^ v[i + 8];
  }
  return concat(Array.from(state.subarray(0, 4), (word) => littleEndian(word, 8)));
}

const wordsOf = (bytes) =>
  Int32Array.from({length: bytes.length / 4}, (_, i) => viewOf(bytes).getInt32(4 * i, true));
const rotateLeft = (x, bits) => (x << bits) | (x >>> (32 - bits));
const CHACHA_CONSTANT = wordsOf(concat(['expand 32-byte k']));

function chachaRounds(x) {
  for (let step = 0; step < 80; ++step) {
    const quarter = QUARTERS[step & 7];
    const a = quarter[0], b = quarter[1], c = quarter[2], d = quarter[3];
    x[a] += x[b];
    x[d] = rotateLeft(x[d] ^ x[a], 16);
    x[c] += x[d];
    x[b] = rotateLeft(x[b] ^ x[c], 12);
    x[a] += x[b];
    x[d] = rotateLeft(x[d] ^ x[a], 8);
    x[c] += x[d];
    x[b] = rotateLeft(x[b] ^ x[c], 7);
  }
}

/** XChaCha20: returns the Poly1305 key from block 0, and the data encrypted from block 1 on. */
function xchacha20(key, nonce, data) {
  const x = Int32Array.of(...CHACHA_CONSTANT, ...wordsOf(key), ...wordsOf(nonce.subarray(0, 16)));
  chachaRounds(x);
  const state = Int32Array.of(...CHACHA_CONSTANT, ...x.subarray(0, 4), ...x.subarray(12), 0, 0,
    ...wordsOf(nonce.subarray(16)));
  const output = new Uint8Array(64 + 64 * Math.ceil(data.length / 64));
  output.set(data, 64);
  const words = viewOf(output);
  for (let offset = 0; offset < output.length; offset += 64, ++state[12]) {
    x.set(state);
    chachaRounds(x);
    for (let i = 0, at = offset; i < 16; ++i, at += 4) {
      words.setInt32(at, words.getInt32(at, true) ^ (x[i] + state[i]), true);
    }
  }
  return {macKey: output.subarray(0, 32), output: output.subarray(64, 64 + data.length)};
}

/**
 * The Poly1305 tag of RFC 8439's AEAD, in 17 limbs of 8 bits. No sum reaches 2^31, and no branch
 * depends on a secret, which BigInt could not promise.
 */
function poly1305(key, associated, ciphertext) {
  const padding = (bytes) => new Uint8Array(-bytes.length & 15);
  const data = concat([associated, padding(associated), ciphertext, padding(ciphertext),
    littleEndian(associated.length, 8), littleEndian(ciphertext.length, 8)]);
  // factors[16 + i - j] multiplies limb j into limb i; 2^136 is 320 modulo 2^130 - 5.
  const factors = new Int32Array(33);
  for (let i = 0; i < 16; ++i) {
    factors[16 + i] = key[i] & (i % 4 === 3 ? 15 : i % 4 === 0 && i > 0 ? 252 : 255);
    if (i > 0) factors[i - 1] = 320 * factors[16 + i];
  }
  const sum = new Int32Array(17);
  const product = new Int32Array(17);
  const addAndCarry = (to, from, carry) => {
    for (let i = 0; i < 16; ++i, carry >>>= 8) to[i] = (carry += from[i]) & 255;
    to[16] = from[16] + carry;
  };
  for (let offset = 0; offset < data.length; offset += 16) {
    for (let i = 0; i < 16; ++i) sum[i] += data[offset + i];
    sum[16] += 1;
    addAndCarry(sum, sum, 0);
    for (let i = 0; i < 17; ++i) {
      let limb = 0;
      for (let j = 0; j < 17; ++j) limb += sum[j] * factors[16 + i - j];
      product[i] = limb;
    }
    addAndCarry(sum, product, 0);
    const overflow = sum[16] >>> 2;
    sum[16] &= 3;
    addAndCarry(sum, sum, 5 * overflow);
  }
  // The sum is at least 2^130 - 5 exactly if adding 5 reaches 2^130.
  addAndCarry(product, sum, 5);
  for (let i = 0; i < 16; ++i) sum[i] += key[16 + i];
  addAndCarry(sum, sum, 5 * (product[16] >>> 2));
  return Uint8Array.from(sum.subarray(0, 16));
}

/** XChaCha20-Poly1305: returns the ciphertext, and then its tag of 16 bytes. */
export function encrypt(key, nonce, associated, plaintext) {
  const {macKey, output} = xchacha20(key, nonce, plaintext);
  return concat([output, poly1305(macKey, associated, output)]);
}

/** Returns null if the tag is wrong. */
export function decrypt(key, nonce, associated, body) {
  if (body.length < 16) return null;
  const ciphertext = body.subarray(0, -16);
  const {macKey, output} = xchacha20(key, nonce, ciphertext);
  const difference = poly1305(macKey, associated, ciphertext)
    .reduce((bits, byte, i) => bits | (byte ^ body[ciphertext.length + i]), 0);
  return difference === 0 ? output : null;
}
