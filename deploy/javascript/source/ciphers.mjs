// The two primitives of a link that WebCrypto lacks.
import {noble} from '../vendor/noble.mjs';

export const blake2b256 = (data) => noble.blake2b(data, {dkLen: 32});

/** XChaCha20-Poly1305: returns the ciphertext, and then its tag of 16 bytes. */
export const encrypt = (key, nonce, associated, plaintext) =>
  noble.xchacha20poly1305(key, nonce, associated).encrypt(plaintext);

/** Returns null if the tag is wrong. */
export function decrypt(key, nonce, associated, body) {
  try {
    return noble.xchacha20poly1305(key, nonce, associated).decrypt(body);
  } catch {
    return null;
  }
}
