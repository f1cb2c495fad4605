// An agent's own log: its writes, batches and snapshots.
import {AgentError, fromHex, viewOf} from './bytes.mjs';
import {ENTRY_KINDS, ENTRY_LISTS, KIND_NAMES, addExperience, compareAge, completeEntry, keyOf,
  noEntries, removeExperience} from './entries.mjs';
import {randomBytes} from './identity.mjs';
import {decode, encode, wire} from './msgpack.mjs';
import {REPLACED_LOGS_MAX, readBatch, signBatch} from './records.mjs';
import {batchKey, noCounts} from './replica.mjs';

/** The sum of the entries' sizes that always fits into a batch. */
const BATCH_ENTRY_BYTES_MAX = 240 * 1024;
const UNSIGNED_ENTRIES = wire.struct(ENTRY_LISTS);

const unsignedKey = ({kind, key}) => `unsigned/${kind}/${key}`;
const unsignedRecord = (entry) =>
  [unsignedKey(entry), encode(UNSIGNED_ENTRIES, {...noEntries(), [entry.kind]: [entry]})];
/** About a microsecond later. */
const justAfter = (time) => time + Math.max(2 ** -10, time * Number.EPSILON);

function splitIntoBatches(entries) {
  const parts = [noEntries()];
  let bytes = 0;
  for (const entry of entries) {
    if (bytes + entry.size > BATCH_ENTRY_BYTES_MAX) {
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
  /**
   * What this process has added to each own pattern: `{added, since, baseTime}`. `added` has the
   * time of the live entry, nothing from before `since` includes it, and `baseTime` is the time of
   * the entry that it was added to.
   */
  #recent = new Map();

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
      replica.now(entry.kind === 'fields' ? entry.time : 0);
    }
    replica.authors.set(own.name, own);
    own.apply(entries, replica.now());
    ++replica.revision;
  }

  /** Takes the store's unsigned entries, and what its owner has signed without a ticket. */
  async load(stored, loneOwner, lastOwner) {
    const replica = this.#replica;
    const found = [];
    const adopted = [];
    const inherited = [];
    const isNewOwner = lastOwner !== replica.identity.name;
    const signed = replica.author(lastOwner);
    for (const [key, bytes] of stored) {
      if (key.startsWith('unsigned/')) {
        const lists = decode(UNSIGNED_ENTRIES, bytes);
        const kind = KIND_NAMES.find((name) => lists[name].length > 0);
        const entry = await completeEntry(kind, lists[kind][0]);
        if (kind !== 'patterns' || !isNewOwner) found.push(entry);
        // What the last owner has signed stays its own, and must not count twice.
        else inherited.push(removeExperience(entry, signed.entry(kind, entry.key)));
      } else if (loneOwner && key.startsWith('batch/')) {
        const batch = await readBatch(bytes);
        if (batch.author !== loneOwner) continue;
        adopted.push([key, null]);
        for (const entry of batch.entries) {
          (entry.kind === 'patterns' ? inherited : found).push(entry);
        }
      }
    }
    if (replica.bans.has(replica.identity.name)) return;
    inherited.sort(ENTRY_KINDS.patterns.compare);
    for (const added of new Map(inherited.map((entry) => [entry.key, entry])).values()) {
      const live = this.#own.entry('patterns', added.key);
      if (live?.time >= added.time) continue;
      const {time, state, action, visits, reward, next} = addExperience(live, added);
      found.push(await completeEntry('patterns', {time, state, action, visits, reward, next}));
      this.#noteExperience(added, live);
    }
    // Of those with one key, the last remains.
    found.sort((a, b) => a.kind.localeCompare(b.kind) || ENTRY_KINDS[a.kind].compare(a, b));
    const owner = ['owner', fromHex(replica.identity.name)];
    await replica.save([...adopted, ...found.map(unsignedRecord), owner]);
    if (found.length > 0) this.#take(found);
  }

  #nextPatternTime() {
    return Math.max(this.#replica.now(), justAfter(this.#own.latestPatternTime));
  }

  #noteExperience(added, base) {
    const key = keyOf(added.state, added.action);
    const known = this.#recent.get(key);
    if (known && known.added.time === base?.time) known.added = addExperience(known.added, added);
    else this.#recent.set(key, {added, since: added.time, baseTime: base?.time ?? -1});
  }

  async learn(state, action, reward, nextState) {
    const live = this.#own.entry('patterns', keyOf(state, action));
    const added = {time: this.#nextPatternTime(), state, action, visits: 1, reward: reward + 0,
      next: [{state: nextState, count: 1}]};
    await this.#write('patterns', {...addExperience(live, added)});
    this.#noteExperience(added, live);
    if (this.#recent.size <= 2 * this.#replica.settings.quota.patterns) return;
    for (const key of this.#recent.keys()) {
      if (!this.#own.entry('patterns', key)) this.#recent.delete(key);
    }
  }

  /**
   * Repeats recent experience on top of the own patterns that have arrived from an earlier process.
   * Returns whether it has written.
   */
  async continuePatterns() {
    let changed = false;
    for (const old of this.#replica.arrivedOwnPatterns.splice(0)) {
      const known = this.#recent.get(old.key);
      if (!known || this.#own.entry('patterns', old.key)?.time !== known.added.time ||
          old.time <= known.baseTime || old.time >= known.since) continue;
      const added = {...known.added, time: this.#nextPatternTime()};
      await this.#write('patterns', addExperience(old, added));
      Object.assign(known, {added, baseTime: old.time});
      changed = true;
    }
    return changed;
  }

  async remember(text, vector) {
    const time = this.#replica.now(justAfter(this.#replica.now()));
    return (await this.#write('memories', {time, text, vector})).id;
  }

  async put(node, field, value) {
    const held = this.#own.entry('fields', keyOf(node, field));
    const {quota} = this.#replica.settings;
    if (!held && this.#own.count('fields') >= quota.fields) {
      throw new AgentError('quota_exceeded', `an author has at most ${quota.fields} fields`);
    }
    const latest = Math.max(held?.time ?? 0, this.#replica.field(node, field)?.time ?? 0);
    const time = Math.max(this.#replica.now(), justAfter(latest));
    await this.#write('fields', {time, node, field, value});
  }

  async #write(kind, content) {
    const replica = this.#replica;
    const {identity, invitation, bans} = replica;
    if (bans.has(identity.name)) {
      throw new AgentError('banned', `this agent is banned: ${bans.get(identity.name).reason}`);
    }
    if (invitation && Date.now() > Number(invitation.expires) * 1000) {
      throw new AgentError('not_authorised', 'the ticket has expired; join with a new one');
    }
    const entry = await completeEntry(kind, content);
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
    for (const old of [...own.entries('patterns'), ...own.entries('memories')].sort(compareAge)) {
      if (bytes <= limit * 7 / 8) break;
      if (old.kind === entry.kind && old.key === entry.key) continue;
      dropped.add(old);
      bytes -= old.size;
    }
    if (bytes > limit) {
      throw new AgentError('quota_exceeded', `an author's entries have at most ${limit} bytes`);
    }
    await this.#sign(own.allEntries().filter((one) => !dropped.has(one)), this.#replaceable());
    own.rebuild([], this.#replica.now());
  }

  /** Each log as far as it is held without a gap: the present one, the held ones, then the rest. */
  #replaceable() {
    const own = this.#own;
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
    const replaces = this.#replaceable();
    if (this.#isSnapshotDue(replaces)) await this.#sign(this.#own.allEntries(), replaces);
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
        embedder: part.memories.length > 0 ? replica.settings.embedder : '',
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
