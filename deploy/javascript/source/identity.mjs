// Keys and tickets (docs/protocols/peers.md), through WebCrypto.
import {AgentError, concat, equalBytes, fromHex, toHex, utf8} from './bytes.mjs';
import {decode, encode, wire} from './msgpack.mjs';

const TICKET_PREFIX = 'starling-ticket-1:';
const INVITATION_TAG = 'starling/peer invitation/1';
/** What PKCS #8 puts before a private key of 32 bytes. */
const PKCS8_PREFIX = {
  Ed25519: fromHex('302e020100300506032b657004220420'),
  X25519: fromHex('302e020100300506032b656e04220420'),
};

export const KEY = wire.octets(32);
export const SIGNATURE = wire.octets(64);
export const INVITATION = wire.struct({network: wire.text, guest: KEY, role: wire.text,
  expires: wire.integer, inviter: KEY, signature: SIGNATURE});

export function subtle() {
  if (globalThis.crypto?.subtle) return globalThis.crypto.subtle;
  throw new AgentError('no_webcrypto',
    'WebCrypto is not available; serve the page over HTTPS or from localhost');
}

export const randomBytes = (size) => globalThis.crypto.getRandomValues(new Uint8Array(size));
export const sha256 = async (bytes) => new Uint8Array(await subtle().digest('SHA-256', bytes));

/** HKDF's extract step. */
export async function hmac(key, data) {
  const imported =
    await subtle().importKey('raw', key, {name: 'HMAC', hash: 'SHA-256'}, false, ['sign']);
  return new Uint8Array(await subtle().sign('HMAC', imported, data));
}

/** HKDF's expand step, for 32 bytes. */
export const expand = (key, ...info) => hmac(key, concat([...info, Uint8Array.of(1)]));

export const fromBase64 = (text) =>
  Uint8Array.from(atob(text.replaceAll('-', '+').replaceAll('_', '/')), (c) => c.charCodeAt(0));

/** Returns `{secret, public}`: a CryptoKey and 32 bytes. */
export async function keyPair(algorithm, seed) {
  const use = algorithm === 'Ed25519' ? 'sign' : 'deriveBits';
  const secret = await subtle()
    .importKey('pkcs8', concat([PKCS8_PREFIX[algorithm], seed]), algorithm, true, [use])
    .catch(() => {
      throw new AgentError('no_webcrypto', `this browser's WebCrypto has no ${algorithm}`);
    });
  return {secret, public: fromBase64((await subtle().exportKey('jwk', secret)).x)};
}

/** X25519. WebCrypto throws for a key of small order. */
export async function agree(pair, publicKey) {
  const other = await subtle().importKey('raw', publicKey, 'X25519', false, []);
  return new Uint8Array(
    await subtle().deriveBits({name: 'X25519', public: other}, pair.secret, 256));
}

export async function verify(publicKey, data, signature) {
  const key = await subtle().importKey('raw', publicKey, 'Ed25519', false, ['verify'])
    .catch(() => null);
  return key !== null && subtle().verify('Ed25519', key, signature, data);
}

/** A statement's signature covers a tag, and its encoding with a signature of zeros. */
const statementBytes = (tag, type, statement) =>
  concat([tag, encode(type, {...statement, signature: new Uint8Array(64)})]);

export const verifyStatement = (tag, type, statement, publicKey) =>
  verify(publicKey, statementBytes(tag, type, statement), statement.signature);

export const verifyInvitation = (invitation) =>
  verifyStatement(INVITATION_TAG, INVITATION, invitation, invitation.inviter);

export class Identity {
  /** Derives both key pairs from a secret of 32 bytes, as a ticket's holder does. */
  static async from(secret) {
    const root = await hmac(utf8('starling/peer identity/1'), secret);
    const identity = new Identity();
    identity.signing = await keyPair('Ed25519', await expand(root, 'signing'));
    identity.agreement = await keyPair('X25519', await expand(root, 'agreement'));
    identity.key = identity.signing.public;
    identity.id = await sha256(identity.key);
    identity.name = toHex(identity.id);
    return identity;
  }

  async sign(data) {
    return new Uint8Array(await subtle().sign('Ed25519', this.signing.secret, data));
  }

  async signStatement(tag, type, statement) {
    return {...statement, signature: await this.sign(statementBytes(tag, type, statement))};
  }
}

/** Returns `{identity, invitation, secret}`. A renewal has no secret, and takes `folderSecret`. */
export async function parseTicket(text, folderSecret) {
  const reject = (message) => new AgentError('bad_ticket', message);
  const line = typeof text === 'string' ? text.trim() : '';
  if (!line.startsWith(TICKET_PREFIX)) {
    throw reject(`this is not a ticket: it does not begin with "${TICKET_PREFIX}"`);
  }
  const bytes = fromHex(line.slice(TICKET_PREFIX.length)) ?? new Uint8Array();
  let invitation;
  try {
    invitation = decode(INVITATION, bytes.subarray(32));
  } catch {
    throw reject('the ticket is incomplete or damaged; copy the whole line, and nothing else');
  }
  const isRenewal = !bytes.subarray(0, 32).some(Boolean);
  const secret = (isRenewal && folderSecret) || bytes.subarray(0, 32);
  const identity = await Identity.from(secret);
  if (isRenewal && !equalBytes(identity.id, invitation.guest)) {
    throw reject(`the ticket renews the agent ${toHex(invitation.guest)} and holds no key; use ` +
      "it with a folder that was last opened with that agent's ticket, even an expired one");
  }
  if (!equalBytes(identity.id, invitation.guest) || !await verifyInvitation(invitation)) {
    throw reject('the ticket was altered: its signature does not match its contents');
  }
  return {identity, invitation, secret};
}

export const ticketText = ({secret, invitation}) =>
  TICKET_PREFIX + toHex(secret) + toHex(encode(INVITATION, invitation));
