// Patterns, memories and fields: their form, order and size (docs/protocols/knowledge.md).
import {AgentError, compareUtf8, concat, littleEndian, toHex, utf8, viewOf} from './bytes.mjs';
import {sha256} from './identity.mjs';
import {Real, malformed, wire} from './msgpack.mjs';

const NAME_BYTES_MAX = 1024;
const TEXT_BYTES_MAX = 128 * 1024;
export const COUNT_MAX = 2 ** 32 - 1;
export const NEXT_STATES_MAX = 64;
export const REWARD_MAX = 1e100;
export const DIMENSION_MAX = 8192;
export const SOURCES_MAX = 32;
export const SHARE_MIN = 1e-12;
/** Nodes of the graph that the protocol uses. Their fields are ids. */
export const RESERVED_NODES = ['$starling/forgotten', '$starling/former'];
export const [TOMBSTONES_NODE, FORMER_KEYS_NODE] = RESERVED_NODES;

export const invalid = (message) => new AgentError('invalid', message);
export const compareValues = (a, b) => Number(a > b) - Number(a < b);
const byteLength = (text) => utf8(text).length;
const isCount = (count) => Number.isInteger(count) && count >= 1 && count <= COUNT_MAX;

/** A lone surrogate has no UTF-8, and would reach other agents as another text. */
export function checkText(what, text, bytesMax = NAME_BYTES_MAX, bytesMin = 1) {
  const size = typeof text === 'string' && !/\p{Surrogate}/u.test(text) ? byteLength(text) : -1;
  if (size >= bytesMin && size <= bytesMax) return;
  throw invalid(`${what} must be valid Unicode text of ${bytesMin} to ${bytesMax} bytes`);
}

export function checkReward(reward) {
  if (typeof reward === 'number' && Math.abs(reward) <= REWARD_MAX) return;
  throw invalid('a reward must be a finite number of magnitude at most 1e100');
}

export function checkVector(vector) {
  if (!vector.every(Number.isFinite)) throw invalid('a vector must have only finite numbers');
  if (!vector.some((number) => number !== 0)) throw invalid('a vector must not be all zeros');
}

const isLink = (value) => typeof value === 'object' && value !== null;

const VECTOR = {
  write(vector) {
    const bytes = new Uint8Array(4 * vector.length);
    const view = viewOf(bytes);
    vector.forEach((number, i) => view.setFloat32(4 * i, number, true));
    return bytes;
  },
  read(value) {
    const view = viewOf(wire.binary.read(value));
    if (value.length % 4 !== 0 || value.length > 4 * DIMENSION_MAX) {
      throw malformed('a vector has a wrong size');
    }
    return new Float32Array(value.length / 4).map((_, i) => view.getFloat32(4 * i, true));
  },
};

/** In memory, a link is `{'#': node}`, as in GUN. */
const FIELD_VALUE = {
  write(value) {
    if (typeof value === 'number') return new Real(value);
    return isLink(value) ? [value['#']] : value;
  },
  read(value) {
    if (value === null || typeof value === 'boolean' || typeof value === 'string') return value;
    return Array.isArray(value) ? Object.freeze({'#': wire.text.read(value[0])})
      : wire.real.read(value);
  },
};

const isTime = (time) => time >= 0 && time <= Number.MAX_SAFE_INTEGER;
const HISTORY = wire.struct({shares: wire.list(wire.real, NEXT_STATES_MAX),
  sources: wire.list(wire.struct({incarnation: wire.unsigned, visits: wire.unsigned,
    rewardSum: wire.real, time: wire.real}), SOURCES_MAX), unlistedUntil: wire.real});

/** The history of a pattern that is encoded without one, in a batch of the incarnation `log`. */
export const impliedHistory = ({visits, reward, time}, log) => (visits === 1
  ? {shares: [], sources: [{incarnation: log, visits, rewardSum: reward, time}], unlistedUntil: 0}
  : {shares: [], sources: [], unlistedUntil: time});

function checkHistory({shares, sources, unlistedUntil}, visits, outcomes) {
  const isSource = (one) => Number.isSafeInteger(one.incarnation) && isCount(one.visits) &&
    isTime(one.time) && Math.abs(one.rewardSum) <= 1e110;
  if (isTime(unlistedUntil) && sources.every(isSource) && [0, outcomes].includes(shares.length) &&
      shares.every((share) => share >= SHARE_MIN && share <= 1) &&
      Math.min(sources.reduce((all, one) => all + one.visits, 0), COUNT_MAX) <= visits) return;
  throw invalid("a pattern's sources or shares are out of range");
}

const metadataPairs = (metadata = {}) => Object.entries(metadata)
  .map(([name, value]) => ({name, value})).sort((a, b) => compareUtf8(a.name, b.name));
const METADATA_PAIRS = wire.list(wire.struct({name: wire.text, value: FIELD_VALUE}), 512);
const METADATA = {
  write: (metadata) => METADATA_PAIRS.write(metadataPairs(metadata)),
  read: (list) => Object.fromEntries(METADATA_PAIRS.read(list).map((one) => [one.name, one.value])),
};
const metadataSize = (metadata) => metadataPairs(metadata).reduce((size, {name, value}) =>
  size + 16 + byteLength(name) + (typeof value === 'string' ? byteLength(value) : 0), 0);
const metadataJson = (metadata) => `{${metadataPairs(metadata)
  .map(({name, value}) => `${JSON.stringify(name)}:${JSON.stringify(value)}`).join()}}`;

export function checkMetadata(metadata = {}) {
  if (Object.prototype.toString.call(metadata) !== '[object Object]') {
    throw invalid('metadata must be a plain object');
  }
  for (const [name, value] of Object.entries(metadata)) {
    checkText('a name in the metadata', name);
    if (typeof value === 'boolean' || Number.isFinite(value)) continue;
    checkText(`the metadata "${name}", unless it is a boolean or a finite number,`, value, 8192, 0);
  }
  if (metadataSize(metadata) <= 8192) return;
  throw invalid('the metadata exceeds 8 KiB: its texts, and 16 bytes for each name');
}

function compareNextStates(a, b) {
  for (let i = 0; i < a.length && i < b.length; ++i) {
    const order = compareUtf8(a[i].state, b[i].state) || a[i].count - b[i].count;
    if (order !== 0) return order;
  }
  return a.length - b.length;
}

/**
 * What differs between the three kinds of entry. `names` are the parts of the key, and `compare`
 * orders entries with one key.
 */
export const ENTRY_KINDS = {
  patterns: {
    type: wire.extended({time: wire.real, state: wire.text, action: wire.text,
      visits: wire.unsigned, reward: wire.real,
      next: wire.list(wire.struct({state: wire.text, count: wire.unsigned}), NEXT_STATES_MAX)},
    'history', HISTORY),
    names: (entry) => [entry.state, entry.action],
    compare: (a, b) => a.time - b.time || a.visits - b.visits || a.reward - b.reward ||
      compareNextStates(a.next, b.next),
    size: (entry) => entry.next.reduce((size, next) => size + 12 + byteLength(next.state),
      48 + byteLength(entry.state) + byteLength(entry.action) +
      9 * entry.history.shares.length + 33 * entry.history.sources.length),
    check({state, action, visits, reward, next, history}) {
      checkText('a state', state);
      checkText('an action', action);
      checkReward(reward);
      for (const one of next) checkText('a next state', one.state, NAME_BYTES_MAX, 0);
      const inOrder = (one, i) => i === 0 || compareUtf8(next[i - 1].state, one.state) < 0;
      if (!isCount(visits) || next.length === 0 || !next.every(inOrder) ||
          !next.every((one) => isCount(one.count))) {
        throw invalid('a pattern needs visits, and counts of sorted next states');
      }
      checkHistory(history, visits, next.length);
    },
  },
  memories: {
    type: wire.extended({time: wire.real, text: wire.text, vector: VECTOR}, 'metadata', METADATA),
    names: (entry) => [entry.id, ''],
    compare: (a, b) =>
      a.time - b.time || compareUtf8(metadataJson(a.metadata), metadataJson(b.metadata)),
    size: (entry) =>
      32 + byteLength(entry.text) + 4 * entry.vector.length + metadataSize(entry.metadata),
    check({text, vector, metadata}) {
      checkMetadata(metadata);
      checkText('a memory', text, TEXT_BYTES_MAX);
      checkVector(vector);
    },
  },
  fields: {
    type: wire.struct({time: wire.real, node: wire.text, field: wire.text, value: FIELD_VALUE}),
    names: (entry) => [entry.node, entry.field],
    compare: (a, b) =>
      a.time - b.time || compareValues(JSON.stringify(a.value), JSON.stringify(b.value)),
    size({node, field, value}) {
      const text = isLink(value) ? value['#'] : value;
      return 32 + byteLength(node) + byteLength(field) +
        (typeof text === 'string' ? byteLength(text) : 0);
    },
    check({node, field, value}) {
      checkText('a node', node);
      checkText('a field', field);
      if (typeof value === 'string') {
        checkText('a value', value, TEXT_BYTES_MAX, 0);
      } else if (isLink(value) && Object.keys(value).join() === '#') {
        checkText('a link', value['#']);
      } else if (value !== null && typeof value !== 'boolean' && !Number.isFinite(value)) {
        throw invalid('a value must be null, a boolean, a finite number, a text or a link');
      }
    },
  },
};
export const KIND_NAMES = Object.keys(ENTRY_KINDS);
export const ENTRY_LISTS =
  Object.fromEntries(KIND_NAMES.map((kind) => [kind, wire.list(ENTRY_KINDS[kind].type)]));
export const noEntries = () => ({patterns: [], memories: [], fields: []});

export const keyOf = (first, second) => `${first.length}:${first}${second}`;

/** Checks an entry, and adds its `kind`, `key` and `size`, and a memory's `id`. */
export async function completeEntry(kind, entry, log = 0) {
  if (kind === 'patterns') {
    Object.assign(entry, {log, history: entry.history ?? impliedHistory(entry, log)});
  }
  const rules = ENTRY_KINDS[kind];
  if (!isTime(entry.time)) {
    throw invalid('a time must be from 0 to 2^53 - 1 milliseconds');
  }
  rules.check(entry);
  if (kind === 'memories') {
    const text = utf8(entry.text);
    entry.id =
      toHex(await sha256(concat([littleEndian(text.length, 4), text, VECTOR.write(entry.vector)])));
  }
  return Object.assign(entry, {kind, key: keyOf(...rules.names(entry)), size: rules.size(entry)});
}

/** The order in which entries make room: by time, and then by key. */
export function compareAge(a, b) {
  if (a.time !== b.time) return a.time - b.time;
  const [left, right] = [a, b].map((entry) => ENTRY_KINDS[entry.kind].names(entry));
  return compareUtf8(left[0], right[0]) || compareUtf8(left[1], right[1]);
}
