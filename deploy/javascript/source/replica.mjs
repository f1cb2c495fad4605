// One agent's copy of all logs: what it accepts, and what it stores (docs/protocols/knowledge.md).
import {Author} from './author.mjs';
import {AgentError, equalBytes, fromUtf8, toHex, utf8} from './bytes.mjs';
import {ENTRY_KINDS, TOMBSTONES_NODE, compareValues, invalid, keyOf} from './entries.mjs';
import {decode, encode, malformed} from './msgpack.mjs';
import {estimateActions} from './patterns.mjs';
import {BAN_RECORD, BATCH_RECORD, EVIDENCE_RECORD, RECORD, conflict, evidenceOf, readBan, readBatch,
  readEvidence} from './records.mjs';
import {sha256} from './identity.mjs';

const WRITING_ROLES = ['coordinator', 'worker', 'specialist', 'scout'];
const AUTHORS_MAX = 10_000;
const BANS_MAX = 100_000;
const AUTHOR_BATCHES_MAX = 65_536;
const AUTHOR_LOGS_MAX = 256;
const AUTHOR_SNAPSHOTS_MAX = 256;

export const noCounts = () => ({added: 0, changed: 0, known: 0, rejected: 0, firstRejection: null});
export const mayWrite = (role) => WRITING_ROLES.includes(role.split(':')[0]);
export const batchKey = (batch) => `batch/${batch.hash}`;
export const recordOf = (batch) => ({kind: BATCH_RECORD, bytes: batch.bytes});

/** Asynchronous calls must not overlap. */
export class Replica {
  /** From an id in hexadecimal to an `Author`. */
  authors = new Map();
  /** From an id to `{reason, record}`. A ban without a record holds only here. */
  bans = new Map();
  /** This agent's entries that are in no batch yet, by their keys in the store. */
  unsigned = new Map();
  /** Rises whenever a view or a head may have changed. */
  revision = 0;
  rejectedRecords = 0;
  /** The ids that this agent has had before. Their experience counts as its own. */
  formerIds = [];
  redactedOwnMemories = [];
  /** The coordinator's id, if there is one. */
  coordinator;
  /** Whether a batch or an unsigned entry may hold a forgotten memory. */
  isPurgeDue = false;
  /** Stored batches that are not admitted. */
  #unused = [];
  #unsaved = new Map();
  #clock = 0;
  #estimates = {revision: -1};

  /** `settings` has `byzantine`, `discount`, `dimension`, `embedder` and `quota`. */
  constructor({identity, invitation}, settings, store) {
    Object.assign(this, {identity, invitation, settings, store});
  }

  /** Never runs backwards, nor lags behind `written`, so an agent always reads its own writes. */
  now(written = 0) {
    this.#clock = Math.max(this.#clock, Date.now(), written);
    return this.#clock;
  }

  /** An author that holds nothing is not registered. */
  author(name) {
    return this.authors.get(name) ?? new Author(name, this.settings.quota);
  }

  sortedAuthors() {
    return [...this.authors.values()].sort((a, b) => compareValues(a.name, b.name));
  }

  /**
   * Takes the records of a store. Returns the batches whose entries this agent must sign again: all
   * of the `former` key, and those of the `owners` that are not admitted.
   */
  async load(stored, former, owners) {
    if (this.invitation) this.coordinator = toHex(await sha256(this.invitation.inviter));
    const inherited = [];
    const counts = noCounts();
    const under = (prefix) => [...stored].filter(([key]) => key.startsWith(prefix));
    for (const [key, bytes] of under('local-ban/')) {
      this.bans.set(key.slice('local-ban/'.length), {reason: fromUtf8(bytes)});
    }
    for (const [, bytes] of under('ban/')) await this.accept(decode(RECORD, bytes), counts);
    for (const [, bytes] of under('batch/')) {
      const batch = await readBatch(bytes).catch(() => null);
      const admitted = batch && this.admits(batch);
      if (!batch || this.bans.has(batch.author)) {
        ++this.rejectedRecords;
      } else if (batch.author === former || (!admitted && owners.includes(batch.author))) {
        inherited.push(batch);
      } else if (!admitted) {
        ++this.rejectedRecords;
        this.#unused.push(batch);
      } else if (batch.sequence > this.author(batch.author).replacedUpTo(batch.incarnation)) {
        this.addBatch(batch, counts);
      } else {
        this.#unsaved.set(batchKey(batch), null);
      }
    }
    for (const [key, bytes] of this.#unsaved) {
      if (bytes !== null && stored.has(key)) this.#unsaved.delete(key);
    }
    await this.save();
    return inherited;
  }

  /** Stores what `accept` has changed, together with further changes. */
  async save(changes = []) {
    const all = new Map([...this.#unsaved, ...changes]);
    if (all.size > 0) await this.store.commit(all);
    this.#unsaved.clear();
  }

  /** Verifies and applies one record, and adds to `counts`. Call `save` afterwards. */
  async accept({kind, bytes}, counts) {
    try {
      if (kind === BATCH_RECORD) await this.#acceptBatch(bytes, counts);
      else if (kind === BAN_RECORD) await this.#acceptBan(bytes, counts);
      else if (kind === EVIDENCE_RECORD) await this.#acceptEvidence(bytes, counts);
      else throw malformed('a record is of an unknown kind');
    } catch (error) {
      if (!(error instanceof AgentError)) throw error;
      counts.rejected += error.entries ?? 1;
      counts.firstRejection ??= error;
      ++this.rejectedRecords;
    }
  }

  #isCoordinator(key) {
    return this.invitation !== undefined && equalBytes(key, this.invitation.inviter);
  }

  admits({network, key, author, time, isRedacted, invitations: [shown]}) {
    if (!this.invitation) return true;
    const invited = shown && this.#isCoordinator(shown.inviter) && toHex(shown.guest) === author &&
      shown.network === network && time <= Number(shown.expires) * 1000 && mayWrite(shown.role);
    return network === this.invitation.network &&
      ((invited && !isRedacted) || this.#isCoordinator(key));
  }

  #authorise(batch) {
    if (this.admits(batch) && (this.invitation || !batch.isRedacted)) return;
    throw new AgentError('not_authorised',
      `${batch.author} has no ticket that grants writing here`);
  }

  #checkAdmission(batch) {
    if (this.bans.has(batch.author)) throw new AgentError('banned', `${batch.author} is banned`);
    this.#authorise(batch);
  }

  /** The time up to which the author or the coordinator has forgotten a memory, or -1. */
  forgottenUntil(author, id) {
    return Math.max(-1, ...[author, this.coordinator]
      .map((name) => this.authors.get(name)?.entry('fields', keyOf(TOMBSTONES_NODE, id))?.value)
      .filter(Number.isFinite));
  }

  isForgotten(author, {kind, id, time}) {
    return kind === 'memories' && time <= this.forgottenUntil(author, id);
  }

  holdsForgotten({author, memories}) {
    return memories.some((entry) => this.isForgotten(author, entry));
  }

  /** Removes all that holds a forgotten memory. The coordinator sends the rest of such a batch. */
  async dropForgotten() {
    for (const [key, entry] of this.unsigned) {
      if (!this.isForgotten(this.identity.name, entry)) continue;
      this.unsigned.delete(key);
      this.#unsaved.set(key, null);
    }
    for (const author of this.authors.values()) {
      const affected = author.batches().filter((batch) => this.holdsForgotten(batch));
      for (const batch of affected) {
        author.remove(batch);
        this.#unsaved.set(batchKey(batch), null);
      }
      if (affected.length > 0 || author.name === this.identity.name) this.#rebuild(author);
    }
    const ids = new Set(this.sortedAuthors().flatMap((one) => one.fieldNames(TOMBSTONES_NODE)));
    for (const batch of this.#unused) {
      if (batch.memories.some(({id}) => ids.has(id))) this.#unsaved.set(batchKey(batch), null);
    }
    ++this.revision;
    await this.save();
    this.isPurgeDue = false;
  }

  #rebuild(author) {
    author.rebuild(author.name === this.identity.name ? this.unsigned.values() : [], this.now());
  }

  /** Throws if the author would hold too much with these batches, which are of one log. */
  checkRoom(author, batches) {
    const bytes = batches.reduce((sum, batch) => sum + batch.bytes.length, author.batchBytes);
    const snapshots = batches.filter((batch) => batch.replaces.length > 0).length;
    if ((!this.authors.has(author.name) && this.authors.size >= AUTHORS_MAX) ||
        author.batchCount + batches.length > AUTHOR_BATCHES_MAX ||
        (!author.logs.has(batches[0].incarnation) && author.logs.size >= AUTHOR_LOGS_MAX) ||
        author.snapshots.size + snapshots > AUTHOR_SNAPSHOTS_MAX ||
        bytes > 4 * this.settings.quota.bytes + 2 ** 20) {
      throw new AgentError('quota_exceeded', `there is no room for more batches of ${author.name}`);
    }
  }

  async #acceptBatch(bytes, counts) {
    const batch = await readBatch(bytes);
    const {incarnation, sequence, entries} = batch;
    const author = this.author(batch.author);
    try {
      this.#checkAdmission(batch);
      const other = [0, -1, 1].map((step) => author.batch(incarnation, sequence + step))
        .find((held) => held && conflict(held, batch));
      if (other) {
        this.#convict(other, batch);
        throw new AgentError('banned', `${batch.author} has signed two conflicting batches`);
      }
      const held = author.batch(incarnation, sequence);
      const redacts =
        batch.isRedacted && held?.hash === batch.hash && entries.length < held.entries.length;
      if ((held && !redacts) || sequence <= author.replacedUpTo(incarnation)) {
        counts.known += entries.length;
        return;
      }
      this.checkRoom(author, [batch]);
      if (batch.author !== this.identity.name && this.holdsForgotten(batch)) {
        throw invalid(`${batch.author} has a batch with a forgotten memory`);
      }
    } catch (error) {
      throw Object.assign(error, {entries: entries.length});
    }
    this.#unsaved.set(batchKey(batch), bytes);
    this.addBatch(batch, counts);
  }

  /** Applies a batch that has passed all checks. */
  addBatch(batch, counts) {
    const author = this.author(batch.author);
    this.authors.set(author.name, author);
    const original = author.batch(batch.incarnation, batch.sequence);
    if (original) author.remove(original);
    if (original && author.name === this.identity.name) {
      const kept = new Set(batch.memories.map(({id}) => id));
      this.redactedOwnMemories.push(...original.memories.filter(({id}) => !kept.has(id)));
      this.isPurgeDue = true;
    }
    author.add(batch);
    author.apply(batch.entries, this.now(), counts);
    const replaced = author.applySnapshots();
    for (const old of replaced) this.#unsaved.set(batchKey(old), null);
    if (original || replaced.length > 0) this.#rebuild(author);
    this.isPurgeDue ||=
      this.holdsForgotten(batch) || batch.fields.some(({node}) => node === TOMBSTONES_NODE);
    ++this.revision;
  }

  async #acceptBan(bytes, counts) {
    const {network, banned, reason, key} = await readBan(bytes);
    if (!this.#isCoordinator(key) || network !== this.invitation.network ||
        equalBytes(banned, await sha256(key))) {
      throw new AgentError('not_authorised', 'a ban is not from the coordinator of this network');
    }
    ++counts[this.#ban(toHex(banned), reason, {kind: BAN_RECORD, bytes}) ? 'added' : 'known'];
  }

  async #acceptEvidence(bytes, counts) {
    const batches = await readEvidence(bytes);
    for (const batch of batches) this.#authorise(batch);
    ++counts[this.#convict(...batches) ? 'added' : 'known'];
  }

  #convict(a, b) {
    return this.#ban(a.author, 'it signed two conflicting batches', evidenceOf(a, b));
  }

  /** Returns whether the ban is new. */
  #ban(name, reason, record) {
    if (this.bans.get(name)?.record) return false;
    if (!this.bans.has(name) && this.bans.size >= BANS_MAX) {
      throw new AgentError('quota_exceeded', `at most ${BANS_MAX} authors can be banned`);
    }
    this.bans.set(name, {reason, record});
    if (record) this.#unsaved.set(`ban/${name}`, encode(RECORD, record));
    else this.#unsaved.set(`local-ban/${name}`, utf8(reason));
    for (const batch of this.author(name).batches()) this.#unsaved.set(batchKey(batch), null);
    if (name === this.identity.name) {
      for (const key of this.unsigned.keys()) this.#unsaved.set(key, null);
      this.unsigned.clear();
    }
    this.authors.delete(name);
    ++this.revision;
    return true;
  }

  async banLocally(name, reason) {
    if (name === this.identity.name ||
        (this.invitation && name === toHex(await sha256(this.invitation.inviter)))) {
      throw invalid('an agent can ban neither itself nor its coordinator');
    }
    this.#ban(name, reason);
    await this.save();
  }

  /** The ids of the bans that other agents accept, sorted. */
  sharedBans() {
    return [...this.bans].filter(([, {record}]) => record).map(([name]) => name).sort();
  }

  records() {
    return [...this.sharedBans().map((name) => this.bans.get(name).record),
      ...this.sortedAuthors().flatMap((author) => author.batches().map(recordOf))];
  }

  estimates(state) {
    if (this.#estimates.revision !== this.revision) {
      this.#estimates = {revision: this.revision,
        states: estimateActions(this.sortedAuthors(), [this.identity.name, ...this.formerIds],
          this.settings)};
    }
    return this.#estimates.states.get(state) ?? [];
  }

  /** The entry that gives a field its present value. */
  field(node, name) {
    const [key, now] = [keyOf(node, name), this.now()];
    let winner;
    for (const author of this.authors.values()) {
      const entry = author.dueField(key, now);
      if (entry && (!winner || ENTRY_KINDS.fields.compare(entry, winner) > 0)) winner = entry;
    }
    return winner;
  }

  /** The same for all fields of a node. */
  fields(node) {
    const names = new Set([...this.authors.values()].flatMap((author) => author.fieldNames(node)));
    return [...names].sort().map((name) => this.field(node, name)).filter(Boolean);
  }
}
