// An agent's own log: its writes, batches and snapshots.
import {AgentError, fromHex, viewOf} from './bytes.mjs';
import {ENTRY_KINDS, ENTRY_LISTS, FORMER_KEYS_NODE, TOMBSTONES_NODE, compareAge, completeEntry,
  impliedHistory, invalid, keyOf, noEntries} from './entries.mjs';
import {addObservation, mergeExperience} from './experience.mjs';
import {randomBytes} from './identity.mjs';
import {encode, wire} from './msgpack.mjs';
import {REPLACED_LOGS_MAX, readBatch, signBatch} from './records.mjs';
import {batchKey, noCounts} from './replica.mjs';
import {NO_STORE} from './store.mjs';

/** The sum of the entries' sizes that always fits into a batch. */
const BATCH_ENTRY_BYTES_MAX = 240 * 1024;
export const UNSIGNED_ENTRIES = wire.extended(ENTRY_LISTS, 'embedder', wire.text);

const unsignedKey = ({kind, key}) => `unsigned/${kind}/${key}`;
const unsignedRecord = (entry) => [unsignedKey(entry),
  encode(UNSIGNED_ENTRIES, {...noEntries(), [entry.kind]: [entry], embedder: entry.embedder})];
/** About a microsecond later. */
const justAfter = (time) => time + Math.max(2 ** -10, time * Number.EPSILON);

function splitIntoBatches(entries) {
  const parts = [noEntries()];
  let bytes = 0;
  for (const entry of entries) {
    const first = (entry.kind === 'memories' && parts.at(-1).memories[0]) || entry;
    if (bytes + entry.size > BATCH_ENTRY_BYTES_MAX || first.embedder !== entry.embedder ||
        first.vector?.length !== entry.vector?.length) {
      parts.push(noEntries());
      bytes = 0;
    }
    parts.at(-1)[entry.kind].push(entry);
    bytes += entry.size;
  }
  return parts;
}

/** A write is in the store and in the views when it resolves. Calls must not overlap. */
export class Writer {
  /** How many writes there have been. */
  writes = 0;
  #replica;
  #incarnation = Number(viewOf(randomBytes(8)).getBigUint64(0) >> 11n);
  #sequence = 0;
  #previous = new Uint8Array(32);
  #unsent = [];

  constructor(replica) {
    this.#replica = replica;
  }

  get #own() {
    return this.#replica.author(this.#replica.identity.name);
  }

  #take(entries) {
    const [replica, own] = [this.#replica, this.#own];
    for (const entry of entries) {
      replica.unsigned.set(unsignedKey(entry), entry);
      replica.isPurgeDue ||= entry.node === TOMBSTONES_NODE;
      replica.now(entry.kind === 'fields' ? entry.time : 0);
    }
    replica.authors.set(own.name, own);
    own.apply(entries, replica.now());
    ++replica.revision;
  }

  get hasExpired() {
    return Date.now() > Number(this.#replica.invitation?.expires ?? Infinity) * 1000;
  }

  #pattern(key) {
    return this.#own.pattern(key, this.#replica.settings.step);
  }

  /** Merges entries into the own ones, and stores those that are not outdated, with `changes`. */
  async adopt(entries, changes = []) {
    const taken = new Map();
    for (let entry of entries) {
      const {kind, key} = entry;
      const live = taken.get(unsignedKey(entry)) ??
        (kind === 'patterns' ? this.#pattern(key) : this.#own.entry(kind, key));
      if (live && kind === 'patterns') {
        entry = mergeExperience(live, entry, this.#replica.settings.step);
      }
      if (live && ENTRY_KINDS[kind].compare(entry, live) < 0) continue;
      taken.set(unsignedKey(entry), await completeEntry(kind, {...entry}, this.#incarnation));
    }
    await this.#replica.save([...changes, ...[...taken.values()].map(unsignedRecord)]);
    if (taken.size > 0) this.#take([...taken.values()]);
  }

  /** Signs an empty snapshot with the former ticket, whose batches `logs` holds. */
  async retire({identity, invitation}, logs) {
    const batch = await readBatch(await signBatch(identity, {...noEntries(), time: 0, embedder: '',
      network: invitation.network, invitations: [invitation], incarnation: this.#incarnation,
      sequence: 1, previous: new Uint8Array(32), replaces: this.#replaceable(logs)}));
    if (!this.#replica.admits(batch)) return;  // Another coordinator has invited it.
    await this.put(FORMER_KEYS_NODE, identity.name, true);
    await this.seal();
    await this.#replica.save([[batchKey(batch), batch.bytes]]);
    this.#replica.addBatch(batch, noCounts());
  }

  async learn(state, action, reward, nextState) {
    const time = Math.max(this.#replica.now(), justAfter(this.#own.latestPatternTime));
    const observed =
      {time, state, action, visits: 1, reward: reward + 0, next: [{state: nextState, count: 1}]};
    observed.history = impliedHistory(observed, this.#incarnation);
    await this.#write('patterns',
      addObservation(this.#pattern(keyOf(state, action)), observed, this.#replica.settings.step));
  }

  /** Call after records have arrived. Removes forgotten memories, and returns whether it did. */
  async settle() {
    const replica = this.#replica;
    if (!replica.isPurgeDue) return false;
    const {name} = replica.identity;
    const affected = () => this.#own.batches().filter((batch) => replica.holdsForgotten(batch))
      .flatMap((batch) => batch.entries);
    const forgotten = affected().filter((entry) => replica.isForgotten(name, entry));
    // The author repeats a coordinator's tombstone, so that it outlasts that coordinator.
    for (const {id, time} of [...forgotten, ...replica.redactedOwnMemories.splice(0)]) {
      await this.#writeTombstone(id, Math.max(time, replica.forgottenUntil(name, id)));
    }
    if (forgotten.length > 0 && !this.hasExpired) await this.#signSnapshot();
    await this.adopt(affected().filter((entry) => !replica.isForgotten(name, entry)));
    await replica.dropForgotten();
    return true;
  }

  async #writeTombstone(id, until) {
    const held = this.#own.entry('fields', keyOf(TOMBSTONES_NODE, id));
    if (held?.value === until) return;
    this.#checkCount('fields', held);
    const time = Math.max(this.#replica.now(), justAfter(held?.time ?? 0));
    await this.adopt(
      [await completeEntry('fields', {time, node: TOMBSTONES_NODE, field: id, value: until})]);
    ++this.writes;
  }

  #checkCount(kind, replaced) {
    const limit = this.#replica.settings.quota[kind];
    if (replaced || this.#own.count(kind) < limit) return;
    throw new AgentError('quota_exceeded', `an author has at most ${limit} ${kind}`);
  }

  #ownMemory(id) {
    this.#checkWriter();
    const copyOf = (author) => author.entry('memories', keyOf(id, ''));
    if (copyOf(this.#own)) return copyOf(this.#own);
    if (!this.#replica.sortedAuthors().some(copyOf)) throw invalid(`there is no memory ${id}`);
    throw new AgentError('not_authorised',
      `only its author or the coordinator may change or forget the memory ${id}`);
  }

  /** `content` has `text`, `vector`, `embedder` and `metadata`, or takes them from `replacedId`. */
  async remember(content, replacedId) {
    const replica = this.#replica;
    const replaced = replacedId && this.#ownMemory(replacedId);
    const entry = await completeEntry('memories', {...replaced, ...content, time: 0});
    const held = this.#own.entry('memories', entry.key);
    this.#checkCount('memories', replaced ?? held);
    if (replaced && held && held !== replaced && !content.metadata &&
        ![{}, replaced.metadata].map((one) => JSON.stringify(one))
          .includes(JSON.stringify(held.metadata ?? {}))) {
      throw invalid(
        `the memory ${held.id} has this text and other metadata; say which metadata to keep`);
    }
    // With a new time, a change of metadata would outlive a tombstone that has not arrived yet.
    const now = entry.id === replacedId ? 0 : replica.now();
    const until = Math.max(now, replaced?.time ?? 0, held?.time ?? 0);
    const forgotten = replica.forgottenUntil(replica.identity.name, entry.id);
    if (forgotten > Math.max(until, replica.now()) + 86_400_000) {
      throw invalid('this memory is forgotten for good');
    }
    replica.now(justAfter(replica.now()));
    await this.#write('memories',
      {metadata: held?.metadata, ...entry, time: justAfter(Math.max(until, forgotten))});
    if (replaced) await this.#writeTombstone(replacedId, until);
    await this.settle();
    return entry.id;
  }

  async forget(ids) {
    for (const {id, time} of ids.map((one) => this.#ownMemory(one))) {
      await this.#writeTombstone(id, Math.max(this.#replica.now(), time));
    }
    await this.settle();
  }

  async put(node, field, value) {
    const held = this.#own.entry('fields', keyOf(node, field));
    this.#checkCount('fields', held);
    const latest = Math.max(held?.time ?? 0, this.#replica.field(node, field)?.time ?? 0);
    const time = Math.max(this.#replica.now(), justAfter(latest));
    await this.#write('fields', {time, node, field, value});
  }

  #checkWriter() {
    const {identity, bans, store} = this.#replica;
    if (bans.has(identity.name)) {
      throw new AgentError('banned', `this agent is banned: ${bans.get(identity.name).reason}`);
    }
    if (this.hasExpired && store === NO_STORE) {
      throw new AgentError('not_authorised',
        'the ticket has expired, and there is no folder to keep writes in; join with a new one');
    }
  }

  async #write(kind, content) {
    const replica = this.#replica;
    this.#checkWriter();
    const entry = await completeEntry(kind, content, this.#incarnation);
    await this.#makeRoom(entry);
    const mark = kind === 'memories' ? [['has-memories', new Uint8Array()]] : [];
    await replica.save([unsignedRecord(entry), ...mark]);
    this.#take([entry]);
    ++this.writes;
    return entry;
  }

  /** Frees an eighth of the quota more than is needed, because each time takes a snapshot. */
  async #makeRoom(entry) {
    const own = this.#own;
    const limit = this.#replica.settings.quota.bytes;
    let bytes = own.liveBytes + entry.size - (own.entry(entry.kind, entry.key)?.size ?? 0);
    if (bytes <= limit) return;
    const dropped = new Set();
    for (const old of [...own.entries('patterns')].sort(compareAge)) {
      if (this.hasExpired || bytes <= limit * 7 / 8) break;
      if (old.kind === entry.kind && old.key === entry.key) continue;
      dropped.add(old);
      bytes -= old.size;
    }
    if (bytes > limit) {
      throw new AgentError('quota_exceeded', `an author's entries have at most ${limit} bytes`);
    }
    await this.#signSnapshot(dropped);
    own.evicted.add('patterns');
  }

  async #signSnapshot(dropped = new Set()) {
    const [own, entries] = [this.#own, []];
    // Oldest first: a new tombstone then arrives together with the end of the snapshot.
    for (const one of own.allEntries().sort((a, b) => a.time - b.time)) {
      if (dropped.has(one) || this.#replica.isForgotten(own.name, one)) continue;
      entries.push(one.kind === 'patterns'
        ? await completeEntry(one.kind, {...this.#pattern(one.key)}) : one);
    }
    await this.#sign(entries, this.#replaceable());
    own.rebuild([], this.#replica.now());
  }

  /** Each log as far as it is held without a gap: the present one, the held ones, then the rest. */
  #replaceable(own = this.#own) {
    const logs = new Set([this.#incarnation, ...own.logs.keys(), ...own.replaced.keys()]);
    return [...logs].slice(0, REPLACED_LOGS_MAX).map((incarnation) => {
      let sequence = own.replacedUpTo(incarnation);
      while (own.batch(incarnation, sequence + 1)) ++sequence;
      return {incarnation, sequence};
    }).filter(({incarnation, sequence}) => sequence > 0 || incarnation === this.#incarnation);
  }

  #isSnapshotDue(replaces) {
    const own = this.#own;
    const upTo = new Map(replaces.map((log) => [log.incarnation, log.sequence]));
    const batches = own.batches().filter((batch) => batch.sequence <= upTo.get(batch.incarnation));
    return batches.length > 16_384 ||
      new Set(batches.map((batch) => batch.incarnation)).size > 32 ||
      batches.reduce((sum, batch) => sum + batch.bytes.length, 0) > 2 * own.liveBytes + 64 * 1024;
  }

  /** Signs and stores the writes since the last call, or a snapshot if one is due. */
  async seal() {
    if (this.#replica.unsigned.size === 0) return;
    if (this.hasExpired && this.#replica.store !== NO_STORE) return;
    if (this.#isSnapshotDue(this.#replaceable())) await this.#signSnapshot();
    else await this.#sign(this.#replica.unsigned.values(), []);
  }

  /** Returns the batches that were signed since the last call and are still held. */
  takeUnsent() {
    return this.#unsent.splice(0).filter((one) => this.#own.batch(one.incarnation, one.sequence));
  }

  async #sign(entries, replaces) {
    const replica = this.#replica;
    const {identity, invitation} = replica;
    const parts = splitIntoBatches(entries);
    const batches = [];
    let previous = this.#previous;
    for (const part of parts) {
      const batch = await readBatch(await signBatch(identity, {...part, previous,
        network: invitation?.network ?? 'starling', invitations: invitation ? [invitation] : [],
        incarnation: this.#incarnation, sequence: this.#sequence + batches.length + 1,
        time: Math.min(Date.now(), Number(invitation?.expires ?? Infinity) * 1000),
        embedder: part.memories[0]?.embedder ?? '',
        replaces: part === parts.at(-1) ? replaces : []}));
      batches.push(batch);
      previous = fromHex(batch.hash);
    }
    replica.checkRoom(this.#own, batches);
    await replica.save([...batches.map((batch) => [batchKey(batch), batch.bytes]),
      ...[...replica.unsigned.keys()].map((key) => [key, null])]);
    this.#sequence += batches.length;
    this.#previous = previous;
    replica.unsigned.clear();
    for (const batch of batches) {
      replica.addBatch(batch, noCounts());
      this.#unsent.push(batch);
    }
    await replica.save();
  }
}
