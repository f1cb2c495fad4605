// Signed batches, bans and evidence (docs/protocols/knowledge.md).
import {AgentError, concat, equalBytes, toHex, utf8} from './bytes.mjs';
import {ENTRY_LISTS, KIND_NAMES, checkText, completeEntry} from './entries.mjs';
import {INVITATION, KEY, sha256, verify, verifyInvitation} from './identity.mjs';
import {decode, encode, malformed, wire} from './msgpack.mjs';

const BATCH_TAG = 'starling/knowledge batch/1';
const BAN_TAG = 'starling/knowledge ban/1';
const BATCH_BYTES_MAX = 256 * 1024;
export const REPLACED_LOGS_MAX = 512;
export const [BATCH_RECORD, BAN_RECORD, EVIDENCE_RECORD] = [0, 1, 2];

export const SAFE_INTEGER = {
  write: (number) => number,
  read(value) {
    if (!Number.isSafeInteger(value) || value < 0) throw malformed('an integer is out of range');
    return value;
  },
};
export const RECORD = wire.struct({kind: SAFE_INTEGER, bytes: wire.binary});
const BATCH = wire.extended({version: SAFE_INTEGER, network: wire.text, key: KEY,
  invitations: wire.list(INVITATION, 1), incarnation: SAFE_INTEGER, sequence: SAFE_INTEGER,
  previous: KEY, time: SAFE_INTEGER, embedder: wire.text,
  replaces: wire.list(wire.struct({incarnation: SAFE_INTEGER, sequence: SAFE_INTEGER}),
    REPLACED_LOGS_MAX),
  ...ENTRY_LISTS}, 'original', {read: (value) => value});
const REDACTED_NETWORK = 'redacted; needs a newer release';
const ORIGINAL = wire.struct({network: wire.text, author: KEY, hash: KEY});
const BAN = wire.struct({network: wire.text, banned: KEY, reason: wire.text, key: KEY});
const EVIDENCE = wire.struct({first: wire.binary, second: wire.binary});

const badSignature = (what) => new AgentError('bad_signature', `${what} has a bad signature`);

/** Returns the batch's bytes. `content` has the fields from `network` on, apart from `key`. */
export async function signBatch(identity, content) {
  const body = encode(BATCH, {...content, version: 1, key: identity.key});
  return concat([await identity.sign(concat([BATCH_TAG, await sha256(body)])), body]);
}

async function checkBatch(batch) {
  const {sequence, replaces, incarnation, memories} = batch;
  checkText('a network', batch.network, 64, 0);
  checkText('an embedder', batch.embedder, 256, 0);
  const own = replaces.find((log) => log.incarnation === incarnation);
  if (sequence === 0 || (sequence === 1 && batch.previous.some(Boolean)) ||
      (replaces.length > 0 && !(own?.sequence < sequence)) ||
      new Set(replaces.map((log) => log.incarnation)).size !== replaces.length ||
      memories.some(({vector}) => vector.length !== memories[0].vector.length)) {
    throw new Error('a batch contradicts itself');
  }
  batch.entries = [];
  for (const kind of KIND_NAMES) {
    for (const entry of batch[kind]) {
      batch.entries.push(await completeEntry(kind, entry, incarnation));
    }
  }
  for (const entry of memories) entry.embedder = batch.embedder;
}

/** Verifies a batch. Adds `author` and `hash` in hexadecimal, its `bytes`, and all `entries`. */
export async function readBatch(bytes) {
  if (bytes.length > BATCH_BYTES_MAX) throw malformed('a batch is larger than 256 KiB');
  const body = bytes.subarray(64);
  const batch = decode(BATCH, body);
  if (batch.version !== 1) throw malformed('a batch has another version than 1');
  const hash = await sha256(body);
  if (!await verify(batch.key, concat([BATCH_TAG, hash]), bytes.subarray(0, 64))) {
    throw badSignature('a batch');
  }
  const [invitation] = batch.invitations;
  if (invitation && !await verifyInvitation(invitation)) throw badSignature('an invitation');
  await checkBatch(batch).catch((error) => {
    throw malformed(error.message);
  });
  if (batch.network === REDACTED_NETWORK && batch.original !== undefined) {
    const original = ORIGINAL.read(batch.original);
    return Object.assign(batch, {bytes, isRedacted: true, network: original.network,
      hash: toHex(original.hash), author: toHex(original.author)});
  }
  return Object.assign(batch, {bytes, hash: toHex(hash), author: toHex(await sha256(batch.key))});
}

/** Whether two batches prove that their author has written two versions of one log. */
export function conflict(a, b) {
  if (a.isRedacted || b.isRedacted) return false;
  if (a.author !== b.author || a.incarnation !== b.incarnation) return false;
  if (a.sequence === b.sequence) return a.hash !== b.hash;
  const [earlier, later] = a.sequence < b.sequence ? [a, b] : [b, a];
  return later.sequence === earlier.sequence + 1 && toHex(later.previous) !== earlier.hash;
}

export const evidenceOf = (a, b) =>
  ({kind: EVIDENCE_RECORD, bytes: encode(EVIDENCE, {first: a.bytes, second: b.bytes})});

/** Returns the two batches. */
export async function readEvidence(bytes) {
  const {first, second} = decode(EVIDENCE, bytes);
  const batches = [await readBatch(first), await readBatch(second)];
  if (!conflict(...batches)) throw malformed('the batches of the evidence do not conflict');
  return batches;
}

export async function readBan(bytes) {
  const body = bytes.subarray(64);
  const ban = decode(BAN, body);
  if (utf8(ban.reason).length > 512) throw malformed('the reason of a ban is too long');
  if (!await verify(ban.key, concat([BAN_TAG, body]), bytes.subarray(0, 64))) {
    throw badSignature('a ban');
  }
  return ban;
}

const STATE_MAGIC = utf8('starling-knowledge-1\n');

export const encodeState = (records) => concat([STATE_MAGIC, encode(wire.list(RECORD), records)]);

export function decodeState(bytes) {
  if (!(bytes instanceof Uint8Array) ||
      !equalBytes(bytes.subarray(0, STATE_MAGIC.length), STATE_MAGIC)) {
    throw malformed('an exported state is a Uint8Array that begins with "starling-knowledge-1"');
  }
  return decode(wire.list(RECORD), bytes.subarray(STATE_MAGIC.length));
}
