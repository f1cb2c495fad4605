// What a host says, in Node.js and nothing else: keys, registration, envelopes, messages. A second
// implementation of docs/protocols/envelope.md, hosts.md and codec.md, over AES-256-GCM alone.
import assert from 'node:assert';
import {createCipheriv, createDecipheriv, createHash, createHmac, createPrivateKey, createPublicKey,
  diffieHellman, generateKeyPairSync, sign, verify} from 'node:crypto';

const SUITE_AES = 2;
const TAG = 16;
const MASK = (1n << 64n) - 1n;
const bytes = (text) => Buffer.from(text, 'latin1');
const uint32 = (n) => { const b = Buffer.alloc(4); b.writeUInt32LE(n); return b; };
const uint64 = (n) => { const b = Buffer.alloc(8); b.writeBigUInt64LE(BigInt(n)); return b; };

// BLAKE2b-256 (RFC 7693, no key): OpenSSL has the long one only.
const IV = [0x6a09e667f3bcc908n, 0xbb67ae8584caa73bn, 0x3c6ef372fe94f82bn, 0xa54ff53a5f1d36f1n,
  0x510e527fade682d1n, 0x9b05688c2b3e6c1fn, 0x1f83d9abfb41bd6bn, 0x5be0cd19137e2179n];
const SIGMA = ['0123456789abcdef', 'ea489fd61c02b753', 'b8c052fdae367194', '7931dcbe265a40f8',
  '905724afe1bc683d', '2c6a0b834d75fe19', 'c51fed4a0763928b', 'db7ec13950f4862a',
  '6fe9b308c2d714a5', 'a2847615fb9e3cd0'];
const COLUMNS = [[0, 4, 8, 12], [1, 5, 9, 13], [2, 6, 10, 14], [3, 7, 11, 15],
  [0, 5, 10, 15], [1, 6, 11, 12], [2, 7, 8, 13], [3, 4, 9, 14]];

export function blake2b256(data) {
  const h = [...IV];
  h[0] ^= 0x01010020n;
  const blocks = Math.max(1, Math.ceil(data.length / 128));
  const padded = Buffer.alloc(blocks * 128);
  data.copy(padded);
  const turn = (x, n) => ((x >> n) | (x << (64n - n))) & MASK;
  for (let block = 0; block < blocks; ++block) {
    const m = Array.from({length: 16}, (_, i) => padded.readBigUInt64LE(block * 128 + 8 * i));
    const v = [...h, ...IV];
    v[12] ^= BigInt(Math.min(data.length, (block + 1) * 128));
    if (block + 1 === blocks) v[14] ^= MASK;
    for (let round = 0; round < 12; ++round) {
      const order = SIGMA[round % 10];
      COLUMNS.forEach(([a, b, c, d], i) => {
        v[a] = (v[a] + v[b] + m[parseInt(order[2 * i], 16)]) & MASK;
        v[d] = turn(v[d] ^ v[a], 32n);
        v[c] = (v[c] + v[d]) & MASK;
        v[b] = turn(v[b] ^ v[c], 24n);
        v[a] = (v[a] + v[b] + m[parseInt(order[2 * i + 1], 16)]) & MASK;
        v[d] = turn(v[d] ^ v[a], 16n);
        v[c] = (v[c] + v[d]) & MASK;
        v[b] = turn(v[b] ^ v[c], 63n);
      });
    }
    for (let i = 0; i < 8; ++i) h[i] ^= v[i] ^ v[i + 8];
  }
  return Buffer.concat(h.slice(0, 4).map(uint64));
}

// msgpack, in its shortest form: numbers, texts, binaries, arrays, true and false, float 64.
export class Real {
  constructor(value) { this.value = value; }
}

export function pack(what) {
  if (what === true || what === false) return Buffer.from([what ? 0xc3 : 0xc2]);
  if (what instanceof Real) {
    const b = Buffer.alloc(9, 0xcb);
    b.writeDoubleBE(what.value, 1);
    return b;
  }
  if (Buffer.isBuffer(what)) return Buffer.concat([length(what.length, [0xc4, 0xc5, 0xc6]), what]);
  if (Array.isArray(what)) {
    assert(what.length < 16);
    return Buffer.concat([Buffer.from([0x90 | what.length]), ...what.map(pack)]);
  }
  if (typeof what === 'string') {
    const head = what.length < 32 ? Buffer.from([0xa0 | what.length]) : length(what.length, [0xd9]);
    return Buffer.concat([head, bytes(what)]);
  }
  if (what < 0x80) return Buffer.from([Number(what)]);
  if (what < 0x1_0000_0000) return length(Number(what), [0xcc, 0xcd, 0xce]);
  const b = Buffer.alloc(9, 0xcf);
  b.writeBigUInt64BE(BigInt(what), 1);
  return b;
}

function length(n, [one, two, four]) {
  if (n < 0x100) return Buffer.from([one, n]);
  if (n < 0x10000) return Buffer.from([two, n >> 8, n & 255]);
  const b = Buffer.alloc(5, four);
  b.writeUInt32BE(n, 1);
  return b;
}

/// Reads one value at `at.offset` and moves on; integers of 64 bits are BigInts.
export function unpack(b, at = {offset: 0}) {
  const take = (n) => { at.offset += n; return at.offset - n; };
  const lead = b[take(1)];
  const slice = (n) => { const from = take(n); return b.subarray(from, from + n); };
  const array = (n) => Array.from({length: n}, () => unpack(b, at));
  if (lead < 0x80) return lead;
  if (lead >= 0x90 && lead < 0xa0) return array(lead & 15);
  if (lead >= 0xa0 && lead < 0xc0) return slice(lead & 31).toString('latin1');
  switch (lead) {
    case 0xc2: case 0xc3: return lead === 0xc3;
    case 0xc4: return slice(b[take(1)]);
    case 0xc5: return slice(b.readUInt16BE(take(2)));
    case 0xc6: return slice(b.readUInt32BE(take(4)));
    case 0xcb: return new Real(b.readDoubleBE(take(8)));
    case 0xcc: return b[take(1)];
    case 0xcd: return b.readUInt16BE(take(2));
    case 0xce: return b.readUInt32BE(take(4));
    case 0xcf: return b.readBigUInt64BE(take(8));
    case 0xd9: return slice(b[take(1)]).toString('latin1');
    case 0xdc: return array(b.readUInt16BE(take(2)));
    default: throw new Error(`msgpack ${lead.toString(16)}`);
  }
}

const der = (prefix, key) => Buffer.concat([Buffer.from(prefix, 'hex'), key]);
const secret = (prefix, key) =>
  createPrivateKey({key: der(prefix, key), format: 'der', type: 'pkcs8'});
const open = (prefix, key) => createPublicKey({key: der(prefix, key), format: 'der', type: 'spki'});
const raw = (key) => createPublicKey(key).export({format: 'der', type: 'spki'}).subarray(-32);
const hmac = (key, data) => createHmac('sha256', key).update(data).digest();
const expand = (prk, info) => hmac(prk, Buffer.concat([info, Buffer.from([1])]));
const ED = '302a300506032b6570032100';
const X = '302a300506032b656e032100';

/// Of a key file of `starling keygen`.
export class Identity {
  constructor(file) {
    const [, signing, agreement] = file.match(/signing ([0-9a-f]{64})\nagreement ([0-9a-f]{64})/);
    this.signing = secret('302e020100300506032b657004220420', Buffer.from(signing, 'hex'));
    this.agreement = secret('302e020100300506032b656e04220420', Buffer.from(agreement, 'hex'));
    this.verification = raw(this.signing);
    this.id = createHash('sha256').update(this.verification).digest();
    this.agreementPublic = raw(this.agreement);
  }

  registration(swarm, roles, joined) {
    const fields = [this.id, this.verification, this.agreementPublic, Buffer.from([roles]),
      Buffer.from([2]), bytes('aes-256-gcm'), bytes('protocol.2'), uint64(joined), bytes(swarm)];
    const said = Buffer.concat([bytes('starling/registration/1'),
      ...fields.flatMap((f) => [uint32(f.length), f])]);
    return Buffer.concat([said, sign(null, said, this.signing)]);
  }
}

/// A peer as it registered; throws where that does not hold.
export function readRegistration(said, swarm) {
  const at = {offset: bytes('starling/registration/1').length};
  const field = () => {
    const size = said.readUInt32LE(at.offset);
    at.offset += 4 + size;
    return said.subarray(at.offset - size, at.offset);
  };
  const [id, verification, agreement, roles, [count]] = Array.from({length: 5}, field);
  const capabilities = Array.from({length: count}, () => field().toString('latin1'));
  field();
  assert.equal(field().toString('latin1'), swarm);
  const key = open(ED, verification);
  assert(verify(null, said.subarray(0, at.offset), key, said.subarray(at.offset)), 'signed');
  assert(createHash('sha256').update(verification).digest().equals(id), 'the id is of the key');
  return {id, key, agreement: open(X, agreement), roles: roles[0], capabilities};
}

/// What a host says first on a connection for which `session` was made.
export function greeting(self, host, swarm, roles, session, to, now) {
  const fields = [host, self.registration(swarm, roles, now), session, to, now];
  const said = Buffer.concat([bytes('starling/greeting/1'), pack([...fields, Buffer.alloc(64)])]);
  return [...fields, sign(null, said, self.signing)];
}

/// A posting of host number `host` that nobody passes on.
export function posting(self, host, swarm, topic, content, now) {
  const fields = [host, now, 0, topic, content, self.verification];
  const said = Buffer.concat([bytes(`starling/posting/1/${swarm}`),
    pack([...fields, Buffer.alloc(64)])]);
  return [...fields, sign(null, said, self.signing)];
}

/// A key pair for one connection.
export class ConnectionKey {
  constructor() {
    this.secret = generateKeyPairSync('x25519').privateKey;
    this.bytes = raw(this.secret);
  }
}

/// What two peers seal for each other on one connection: `own` a ConnectionKey, `theirs` 32 bytes.
export class Session {
  constructor(self, other, swarm, own, theirs) {
    this.self = self;
    this.other = other;
    this.swarm = swarm;
    const made = open(X, theirs);
    const agree = (privateKey, publicKey) => diffieHellman({privateKey, publicKey});
    const low = Buffer.compare(self.id, other.id) < 0;
    const mixed = [agree(self.agreement, made), agree(own.secret, other.agreement)];
    const ends = [own.bytes, theirs];
    if (!low) [mixed, ends].forEach((pair) => pair.reverse());
    const prk = hmac(bytes('starling/session/1'), Buffer.concat([
      agree(self.agreement, other.agreement), agree(own.secret, made), ...mixed]));
    this.tag = expand(prk, Buffer.concat([bytes('starling/session tag/1'), ...ends]))
      .readBigUInt64BE(0) || 1n;
    const root = (from, to) => expand(prk, Buffer.concat([bytes('starling/session/1'),
      Buffer.from([SUITE_AES]), from, to, bytes(swarm)]));
    this.out = root(self.id, other.id);
    this.in = root(other.id, self.id);
    this.sequence = BigInt(Date.now()) * 1000n;
  }

  static key(root, epoch) {
    return expand(root, Buffer.concat([bytes('starling/epoch/1'), uint32(epoch)]));
  }
  static nonce(sequence, time) {
    return Buffer.concat([uint64(sequence), uint64(time)]).subarray(0, 12);
  }
  static signed(header, payload) {
    return Buffer.concat([bytes('starling/envelope/1'), header, blake2b256(payload)]);
  }

  /// The header of the next envelope, and its signature of the payload.
  sign(kind, payload) {
    const now = BigInt(Date.now()) * 1000n;
    const epoch = Number(now / 3_600_000_000n) * 256;
    this.sequence += 1n;
    const header = Buffer.concat([Buffer.from([0x9d]),
      ...[1, this.swarm, kind, 1, 0, this.tag, epoch, this.self.id, this.other.id, this.sequence,
        now, 0, 0].map(pack)]);
    const by = sign(null, Session.signed(header, payload), this.self.signing);
    return {header, by, now, epoch};
  }

  seal(kind, payload) {
    const {header, by, now, epoch} = this.sign(kind, payload);
    const cipher = createCipheriv('aes-256-gcm', Session.key(this.out, epoch),
      Session.nonce(this.sequence, now));
    cipher.setAAD(header);
    const body = Buffer.concat([cipher.update(by), cipher.update(payload), cipher.final(),
      cipher.getAuthTag()]);
    return Buffer.concat([header, pack(body)]);
  }

  /// The kind and payload of a frame; throws where it does not hold.
  open(frame) {
    const at = {offset: 0};
    const [version, swarm, kind, by, compression, session, epoch, sender, recipient, sequence,
      time] = unpack(frame, at);
    const header = frame.subarray(0, at.offset);
    assert.deepEqual([version, swarm, compression], [1, this.swarm, 0]);
    assert.equal(BigInt(session), this.tag);
    assert(sender.equals(this.other.id) && recipient.equals(this.self.id), 'from whom, to whom');
    const body = unpack(frame, at);
    assert.equal(at.offset, frame.length);
    const cipher = createDecipheriv('aes-256-gcm', Session.key(this.in, epoch),
      Session.nonce(sequence, time));
    cipher.setAAD(header);
    cipher.setAuthTag(body.subarray(-TAG));
    const plain = Buffer.concat([cipher.update(body.subarray(0, -TAG)), cipher.final()]);
    if (by === 0) return {kind, payload: plain};
    const payload = plain.subarray(64);
    assert(verify(null, Session.signed(header, payload), this.other.key, plain.subarray(0, 64)));
    return {kind, payload};
  }
}
