// The envelopes of one link (docs/protocols/envelope.md).
import {compareBytes, concat, equalBytes, littleEndian, utf8, viewOf} from './bytes.mjs';
import {blake2b256, decrypt, encrypt} from './ciphers.mjs';
import {KEY, agree, expand, hmac, sha256, verify} from './identity.mjs';
import {Unpacker, encode, malformed, pack, wire} from './msgpack.mjs';

const HEADER = wire.struct({version: wire.unsigned, network: wire.text, kind: wire.unsigned,
  signed: wire.unsigned, compression: wire.unsigned, session: wire.unsigned, epoch: wire.unsigned,
  sender: KEY, recipient: KEY, sequence: wire.unsigned, time: wire.unsigned,
  deadline: wire.unsigned, correlation: wire.unsigned});
const SESSION_LABEL = 'starling/session/1';
const XCHACHA20_POLY1305 = Uint8Array.of(1);
const ENVELOPES_PER_KEY_MAX = 2 ** 20;
const HOUR_US = 3_600_000_000;

const epochKey = (root, epoch) => expand(root, 'starling/epoch/1', littleEndian(epoch, 4));
const nonceOf = ({sequence, time}) =>
  concat([littleEndian(sequence, 8), littleEndian(time, 8), new Uint8Array(8)]);
const signedBytes = (header, payload) =>
  concat(['starling/envelope/1', header, blake2b256(payload)]);

/** Calls of `seal` must not overlap, nor those of `open`. */
export class Envelopes {
  #outgoing = {epoch: -1, sequence: 0};
  #incoming = {epoch: -1, sequence: 0};

  /** Derives the link's keys from this side's ephemeral pair and the other side's hello. */
  static async agree(identity, ephemeral, hello) {
    const peer = await sha256(hello.key);
    const lowFirst = (pair) => (compareBytes(identity.id, peer) < 0 ? pair : pair.reverse());
    const secret = await hmac(utf8(SESSION_LABEL), concat(await Promise.all([
      agree(identity.agreement, hello.agreement), agree(ephemeral, hello.ephemeral),
      ...lowFirst([agree(identity.agreement, hello.ephemeral), agree(ephemeral, hello.agreement)]),
    ])));
    const tag = await expand(secret, 'starling/session tag/1',
      ...lowFirst([ephemeral.public, hello.ephemeral]));
    const root = (from, to) =>
      expand(secret, SESSION_LABEL, XCHACHA20_POLY1305, from, to, hello.network);
    const envelopes = Object.assign(new Envelopes(), {identity, peer, peerKey: hello.key,
      network: hello.network, session: viewOf(tag).getBigUint64(0) || 1n});
    envelopes.#outgoing.root = await root(identity.id, peer);
    envelopes.#incoming.root = await root(peer, identity.id);
    return envelopes;
  }

  /** `time` is the age of the link in µs. The first envelope under each key is always signed. */
  async seal(kind, payload, time, signed = false) {
    const stream = this.#outgoing;
    const hour = Math.floor(time / HOUR_US) * 256;
    if (hour > stream.epoch || stream.sealed >= ENVELOPES_PER_KEY_MAX) {
      stream.epoch = Math.max(hour, stream.epoch + 1);
      stream.key = await epochKey(stream.root, stream.epoch);
      stream.sealed = 0;
    }
    const header = {version: 1, network: this.network, kind,
      signed: Number(signed || stream.sealed === 0), compression: 0, session: this.session,
      epoch: stream.epoch, sender: this.identity.id, recipient: this.peer,
      sequence: ++stream.sequence, time, deadline: 0, correlation: 0};
    ++stream.sealed;
    const headerBytes = encode(HEADER, header);
    const plaintext = header.signed
      ? concat([await this.identity.sign(signedBytes(headerBytes, payload)), payload]) : payload;
    return concat([headerBytes,
      pack(encrypt(stream.key, nonceOf(header), headerBytes, plaintext))]);
  }

  /** Returns `{kind, signed, payload}`, or throws. A WebSocket keeps the order of its frames. */
  async open(frame) {
    const stream = this.#incoming;
    const unpacker = new Unpacker(frame);
    const header = HEADER.read(unpacker.next());
    const headerBytes = frame.subarray(0, unpacker.offset);
    const body = wire.binary.read(unpacker.next());
    if (unpacker.offset !== frame.length || header.version !== 1 || header.compression !== 0 ||
        BigInt(header.session) !== this.session || !equalBytes(header.sender, this.peer) ||
        header.sequence <= stream.sequence) {
      throw malformed('the envelope is not the next one of this link');
    }
    const key = header.epoch === stream.epoch ? stream.key
      : await epochKey(stream.root, header.epoch);
    const plaintext = decrypt(key, nonceOf(header), headerBytes, body);
    if (plaintext === null) throw malformed('the envelope does not decrypt');
    const payload = plaintext.subarray(header.signed ? 64 : 0);
    if (header.signed &&
        !await verify(this.peerKey, signedBytes(headerBytes, payload), plaintext.subarray(0, 64))) {
      throw malformed('the envelope has a bad signature');
    }
    Object.assign(stream, {key, epoch: header.epoch, sequence: header.sequence});
    return {kind: header.kind, signed: header.signed !== 0, payload};
  }
}
