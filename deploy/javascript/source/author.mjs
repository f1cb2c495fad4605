// One author's logs, and the live entries that follow from them.
import {ENTRY_KINDS, KIND_NAMES, compareAge} from './entries.mjs';
import {mergeExperience} from './experience.mjs';

const EARLIER_VALUES_MAX = 8;

export class Author {
  /** From an incarnation to its log, a map from sequence numbers to batches. */
  logs = new Map();
  /** From an incarnation to the sequence number up to which snapshots have replaced it. */
  replaced = new Map();
  /** The last batches of the snapshots that are held. */
  snapshots = new Set();
  batchCount = 0;
  batchBytes = 0;
  liveBytes = 0;
  latestPatternTime = 0;
  /** The kinds of which entries were dropped, beyond the quota. */
  evicted = new Set();
  #quota; #live;
  /** From a pattern's key to the latest entry of each log. */
  #patternsByLog;
  /** For a field that is dated in the future: its earlier values, the latest first. */
  #earlier;
  /** From a node to the names of its fields. */
  #nodes;

  constructor(name, quota) {
    this.name = name;
    this.#quota = quota;
    this.#clear();
  }

  #clear() {
    this.#live = Object.fromEntries(KIND_NAMES.map((kind) => [kind, new Map()]));
    this.#earlier = new Map();
    this.#nodes = new Map();
    this.#patternsByLog = new Map();
    this.liveBytes = 0;
  }

  entry(kind, key) {
    return this.#live[kind].get(key);
  }

  entries(kind) {
    return this.#live[kind].values();
  }

  /** A live pattern, with what the author's other logs add. */
  pattern(key, step) {
    return this.entry('patterns', key) && [...this.#patternsByLog.get(key).values()]
      .sort((a, b) => ENTRY_KINDS.patterns.compare(b, a) || a.log - b.log)
      .reduce((all, entry) => mergeExperience(all, entry, step));
  }

  count(kind) {
    return this.#live[kind].size;
  }

  allEntries() {
    return KIND_NAMES.flatMap((kind) => [...this.entries(kind)]);
  }

  fieldNames(node) {
    return [...this.#nodes.get(node) ?? []];
  }

  /** The latest value of a field that is not dated after `now`. */
  dueField(key, now) {
    const latest = this.entry('fields', key);
    return latest?.time <= now ? latest : this.#earlier.get(key)?.find(({time}) => time <= now);
  }

  batch(incarnation, sequence) {
    return this.logs.get(incarnation)?.get(sequence);
  }

  batches() {
    return [...this.logs.values()].flatMap((log) => [...log.values()]);
  }

  replacedUpTo(incarnation) {
    return this.replaced.get(incarnation) ?? 0;
  }

  /** Returns `{incarnation, first, last}` for each run of consecutive batches, in order. */
  runs() {
    const runs = [];
    const batches =
      this.batches().sort((a, b) => a.incarnation - b.incarnation || a.sequence - b.sequence);
    for (const {incarnation, sequence} of batches) {
      const run = runs.at(-1);
      if (run?.incarnation === incarnation && run.last + 1 === sequence) run.last = sequence;
      else runs.push({incarnation, first: sequence, last: sequence});
    }
    return runs;
  }

  /** Merges entries, adds to `counts`, and drops the oldest beyond the quota. */
  apply(entries, now, counts = {added: 0, changed: 0, known: 0}) {
    for (const entry of entries) {
      const held = this.entry(entry.kind, entry.key);
      const order = held ? ENTRY_KINDS[entry.kind].compare(entry, held) : 1;
      ++counts[order <= 0 ? 'known' : held ? 'changed' : 'added'];
      if (order > 0) {
        this.#live[entry.kind].set(entry.key, entry);
        this.liveBytes += entry.size - (held?.size ?? 0);
      }
      if (entry.kind === 'patterns') {
        this.latestPatternTime = Math.max(this.latestPatternTime, entry.time);
        const logs = this.#patternsByLog.get(entry.key) ?? new Map();
        if (ENTRY_KINDS.patterns.compare(entry, logs.get(entry.log) ?? entry) >= 0) {
          this.#patternsByLog.set(entry.key, logs.set(entry.log, entry));
        }
      } else if (entry.kind === 'fields' && !held) {
        this.#nodes.set(entry.node, (this.#nodes.get(entry.node) ?? new Set()).add(entry.field));
      } else if (entry.kind === 'fields' && order !== 0) {
        this.#keepEarlier(order > 0 ? held : entry, now);
      }
    }
    for (const kind of KIND_NAMES) {
      // Copies of an agent can each fill the quota of memories before they meet.
      const excess = this.count(kind) - this.#quota[kind] * (kind === 'memories' ? 4 : 1);
      if (excess <= 0) continue;
      this.evicted.add(kind);
      for (const entry of [...this.entries(kind)].sort(compareAge).slice(0, excess)) {
        this.#live[kind].delete(entry.key);
        this.liveBytes -= entry.size;
        if (kind !== 'fields') continue;
        this.#earlier.delete(entry.key);
        this.#nodes.get(entry.node).delete(entry.field);
      }
    }
  }

  #keepEarlier(entry, now) {
    if (this.entry('fields', entry.key).time <= now) {
      this.#earlier.delete(entry.key);
      return;
    }
    const values = [entry, ...this.#earlier.get(entry.key) ?? []]
      .sort((a, b) => ENTRY_KINDS.fields.compare(b, a));
    const due = values.findIndex(({time}) => time <= now);
    this.#earlier.set(entry.key,
      values.slice(0, due < 0 ? values.length : due + 1).slice(-EARLIER_VALUES_MAX));
  }

  /** Derives the live entries again, from the batches and the `unsigned` entries. */
  rebuild(unsigned, now) {
    this.#clear();
    this.apply([...this.batches().flatMap((batch) => batch.entries), ...unsigned], now);
  }

  add(batch) {
    if (!this.logs.has(batch.incarnation)) this.logs.set(batch.incarnation, new Map());
    this.logs.get(batch.incarnation).set(batch.sequence, batch);
    if (batch.replaces.length > 0) this.snapshots.add(batch);
    this.batchCount += 1;
    this.batchBytes += batch.bytes.length;
  }

  #isComplete({incarnation, sequence, replaces}) {
    const before = replaces.find((log) => log.incarnation === incarnation).sequence;
    const others = [...this.snapshots].flatMap((snapshot) => snapshot.replaces)
      .filter((log) => log.incarnation === incarnation).map((log) => log.sequence);
    const start = Math.max(before, this.replacedUpTo(incarnation), ...others);
    for (let number = sequence - 1; number > start; --number) {
      if (!this.batch(incarnation, number)) return false;
    }
    return true;
  }

  /** Lets the complete snapshots take effect. Returns the batches that they have replaced. */
  applySnapshots() {
    let advanced = false;
    for (const snapshot of [...this.snapshots].filter((one) => this.#isComplete(one))) {
      for (const {incarnation, sequence} of snapshot.replaces) {
        if (sequence <= this.replacedUpTo(incarnation)) continue;
        this.replaced.set(incarnation, sequence);
        advanced = true;
      }
    }
    if (!advanced) return [];
    const removed =
      this.batches().filter((one) => one.sequence <= this.replacedUpTo(one.incarnation));
    for (const batch of removed) this.remove(batch);
    return removed;
  }

  /** Call `rebuild` afterwards. */
  remove(batch) {
    const log = this.logs.get(batch.incarnation);
    log.delete(batch.sequence);
    if (log.size === 0) this.logs.delete(batch.incarnation);
    this.snapshots.delete(batch);
    this.batchCount -= 1;
    this.batchBytes -= batch.bytes.length;
  }
}
