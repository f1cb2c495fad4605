// Keeps a replica equal to that of one neighbour (docs/protocols/knowledge.md, "Messages").
import {equalBytes, fromHex, toHex} from './bytes.mjs';
import {KEY, sha256} from './identity.mjs';
import {decode, encode, wire} from './msgpack.mjs';
import {RECORD, SAFE_INTEGER} from './records.mjs';
import {noCounts, recordOf} from './replica.mjs';

const LIST_MAX = 4096;
/** With 4,096 ranges that did not fit, a reply stays below 1 MiB. */
const RECORD_BYTES_MAX = 640 * 1024;
const REQUEST_MS_MAX = 10_000;
const WANTED_MAX = 65_536;

const HEX_ID = {write: fromHex, read: (value) => toHex(KEY.read(value))};
const RANGE = wire.struct({author: HEX_ID, incarnation: SAFE_INTEGER, first: SAFE_INTEGER,
  last: SAFE_INTEGER});
const HEADS = wire.struct({heads: wire.list(wire.struct({range: RANGE, hash: HEX_ID}), LIST_MAX),
  bans: wire.list(HEX_ID, LIST_MAX)});
const SYNC_MESSAGE = wire.variant({
  summary: wire.struct({digest: KEY}),
  heads: HEADS,
  request: wire.struct({ranges: wire.list(RANGE, LIST_MAX), bans: wire.list(HEX_ID, LIST_MAX)}),
  reply: wire.struct({records: wire.list(RECORD, LIST_MAX), rest: wire.list(RANGE, LIST_MAX)}),
  push: wire.struct({records: wire.list(RECORD, LIST_MAX)}),
});
const SYNC_MESSAGE_KINDS = 5;

/** Lives as long as its link. Calls must not overlap with each other or with the replica's. */
export class Synchronizer {
  #replica; #send;
  #state = {revision: -1};
  /** The digests that the last summary was compared with, and how often in a row. */
  #compared = {repeats: 0};
  #answersLeft = 2;
  #wanted = [];
  #wantedBans = [];
  #requestedAt = null;

  constructor(replica, send) {
    this.#replica = replica;
    this.#send = (message) => send(encode(SYNC_MESSAGE, message));
  }

  async #current() {
    const {revision} = this.#replica;
    if (this.#state.revision !== revision) {
      const heads = this.#replica.sortedAuthors().flatMap((author) => author.runs().map((run) =>
        ({range: {author: author.name, ...run},
          hash: author.batch(run.incarnation, run.last).hash})));
      const bans = this.#replica.sharedBans();
      this.#state = {revision, heads, bans, digest: await sha256(encode(HEADS, {heads, bans}))};
    }
    return this.#state;
  }

  /** Whether this replica holds the same logs as one with that digest. */
  async matches(digest) {
    return equalBytes(digest, (await this.#current()).digest);
  }

  /** Once per interval, and for a new link. */
  async tick() {
    this.#answersLeft = 2;
    if (this.#requestedAt !== null && performance.now() - this.#requestedAt < REQUEST_MS_MAX) {
      return;
    }
    this.#requestedAt = null;
    this.#send({kind: 'summary', digest: (await this.#current()).digest});
    this.#request();
  }

  async push(batches) {
    const bytes = batches.reduce((sum, batch) => sum + batch.bytes.length, 0);
    if (bytes > 512 * 1024 || batches.length > LIST_MAX) await this.#sendHeads();
    else if (batches.length > 0) this.#send({kind: 'push', records: batches.map(recordOf)});
  }

  /** Returns the first rejection of a record, if any. Throws if the message is malformed. */
  async receive(bytes) {
    if (bytes[0] !== 0x92 || bytes[1] >= SYNC_MESSAGE_KINDS) return null;
    const message = decode(SYNC_MESSAGE, bytes);
    const counts = noCounts();
    if (message.kind === 'summary') await this.#onSummary(message.digest);
    if (message.kind === 'heads') this.#onHeads(message);
    if (message.kind === 'request') this.#reply(message);
    if (message.records) {
      for (const record of message.records) await this.#replica.accept(record, counts);
      await this.#replica.save();
    }
    if (message.kind === 'reply' && this.#requestedAt !== null) {
      this.#requestedAt = null;
      if (message.records.length > 0) this.#wanted = [...message.rest, ...this.#wanted];
      this.#request();
    }
    return counts.firstRejection;
  }

  async #onSummary(theirs) {
    const {digest: ours} = await this.#current();
    const last = this.#compared;
    const same = last.theirs && equalBytes(last.theirs, theirs) && equalBytes(last.ours, ours);
    const repeats = same ? last.repeats + 1 : 1;
    this.#compared = {theirs, ours, repeats};
    // A difference that lasts is one that an exchange of heads does not resolve.
    const isDue = repeats <= 64 ? (repeats & (repeats - 1)) === 0 : repeats % 64 === 0;
    if (equalBytes(theirs, ours) || !isDue || this.#answersLeft === 0) return;
    --this.#answersLeft;
    await this.#sendHeads();
  }

  async #sendHeads() {
    const {heads, bans} = await this.#current();
    for (let from = 0; from < Math.max(heads.length, bans.length); from += LIST_MAX) {
      this.#send({kind: 'heads', heads: heads.slice(from, from + LIST_MAX),
        bans: bans.slice(from, from + LIST_MAX)});
    }
  }

  /** The sequence numbers of the batches that are held in a range, ascending. */
  #held({author, incarnation, first, last}) {
    const log = this.#replica.authors.get(author)?.logs.get(incarnation);
    return [...log?.keys() ?? []].filter((n) => n >= first && n <= last).sort((a, b) => a - b);
  }

  /** The parts of a range that are neither held nor replaced. */
  #missing(range) {
    if (this.#replica.bans.has(range.author)) return [];
    const replaced = this.#replica.authors.get(range.author)?.replacedUpTo(range.incarnation) ?? 0;
    const gaps = [];
    let first = Math.max(range.first, replaced + 1);
    for (const held of [...this.#held(range), range.last + 1]) {
      if (held > first) gaps.push({...range, first, last: held - 1});
      first = Math.max(first, held + 1);
    }
    return gaps;
  }

  #onHeads({heads, bans}) {
    if (this.#wanted.length + this.#wantedBans.length >= WANTED_MAX) return;
    for (const {range, hash} of heads) {
      const held = this.#replica.authors.get(range.author)?.batch(range.incarnation, range.last);
      if (held && held.hash !== hash) {
        this.#wanted.push({...range, first: range.last, differs: true});
      }
      this.#wanted.push(...this.#missing(range).slice(0, LIST_MAX));
    }
    this.#wantedBans.push(...bans.filter((name) => !this.#replica.bans.get(name)?.record));
    this.#request();
  }

  #request() {
    while (this.#requestedAt === null && this.#wanted.length + this.#wantedBans.length > 0) {
      const ranges = this.#wanted.splice(0, LIST_MAX)
        .flatMap((range) => (range.differs ? [range] : this.#missing(range)));
      this.#wanted = [...ranges.splice(LIST_MAX), ...this.#wanted];
      const bans = this.#wantedBans.splice(0, LIST_MAX);
      if (ranges.length + bans.length === 0) continue;
      this.#send({kind: 'request', ranges, bans});
      this.#requestedAt = performance.now();
    }
  }

  #reply({ranges, bans}) {
    const records = [];
    const rest = [];
    let room = RECORD_BYTES_MAX;
    const add = (record) => {
      room -= record.bytes.length + 8;
      return room >= 0 && records.length < LIST_MAX && records.push(record) > 0;
    };
    bans.map((name) => this.#replica.bans.get(name)?.record).filter(Boolean).every(add);
    for (const range of ranges) {
      const author = this.#replica.authors.get(range.author);
      const first = room < 0 ? range.first
        : this.#held(range).find((n) => !add(recordOf(author.batch(range.incarnation, n))));
      if (first !== undefined) rest.push({...range, first});
    }
    this.#send({kind: 'reply', records, rest});
  }
}
