// Encrypted graph values in the format of GUN's SEA (docs/protocols/gun.md).
import {AgentError, fromUtf8, utf8} from './bytes.mjs';
import {fromBase64, randomBytes, sha256, subtle} from './identity.mjs';

const latin1 = (bytes) => Array.from(bytes, (byte) => String.fromCharCode(byte)).join('');
const toBase64 = (bytes) => btoa(latin1(bytes));

function checkSecret(secret) {
  if (typeof secret === 'string' && secret !== '') return;
  throw new AgentError('invalid', 'the secret must be a text that is not empty');
}

async function seaKey(secret, salt) {
  const key = await sha256(utf8(secret + latin1(salt)));
  return subtle().importKey('raw', key, 'AES-GCM', false, ['encrypt', 'decrypt']);
}

export async function seaEncrypt(text, secret) {
  checkSecret(secret);
  if (typeof text !== 'string') throw new AgentError('invalid', 'only a text is encrypted');
  const [salt, iv] = [randomBytes(9), randomBytes(15)];
  const sealed =
    await subtle().encrypt({name: 'AES-GCM', iv}, await seaKey(secret, salt), utf8(text));
  return 'SEA' +
    JSON.stringify({ct: toBase64(new Uint8Array(sealed)), iv: toBase64(iv), s: toBase64(salt)});
}

export async function seaDecrypt(value, secret) {
  checkSecret(secret);
  try {
    const {ct, iv, s} = JSON.parse(value.startsWith('SEA') ? value.slice(3) : '');
    const key = await seaKey(secret, fromBase64(s));
    return fromUtf8(
      await subtle().decrypt({name: 'AES-GCM', iv: fromBase64(iv)}, key, fromBase64(ct)));
  } catch {
    throw new AgentError('undecryptable',
      'the secret is wrong, or the value is not encrypted by SEA');
  }
}
