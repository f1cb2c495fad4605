// Canonical msgpack, as docs/protocols/codec.md specifies it.
import {AgentError, concat, fromUtf8, utf8, viewOf} from './bytes.mjs';

const NESTING_MAX = 32;

/** A float 64. A plain number or BigInt is encoded as an integer. */
export class Real {
  constructor(value) {
    this.value = value;
  }
}

export const malformed = (what) => new AgentError('malformed', `the data is malformed: ${what}`);

/** The lead byte, and then the number in `size` bytes, big-endian. */
function prefixed(lead, number, size) {
  const bytes = new Uint8Array(9);
  viewOf(bytes).setBigUint64(1, BigInt.asUintN(64, BigInt(number)));
  bytes[8 - size] = lead;
  return bytes.subarray(8 - size);
}

function packLength(length, [one, two, four]) {
  if (one && length < 0x100) return prefixed(one, length, 1);
  return length < 0x10000 ? prefixed(two, length, 2) : prefixed(four, length, 4);
}

function packInteger(number) {
  if (number >= -32 && number < 0x80) return Uint8Array.of(Number(number));
  const fits = (size) => (number < 0 ? number >= -(2 ** (8 * size - 1)) : number < 2 ** (8 * size));
  const form = [1, 2, 4, 8].findIndex(fits);
  return prefixed((number < 0 ? 0xd0 : 0xcc) + form, number, 2 ** form);
}

function packInto(parts, value) {
  if (value === null) {
    parts.push(Uint8Array.of(0xc0));
  } else if (typeof value === 'boolean') {
    parts.push(Uint8Array.of(value ? 0xc3 : 0xc2));
  } else if (value instanceof Real) {
    const bytes = new Uint8Array(9).fill(0xcb);
    viewOf(bytes).setFloat64(1, value.value);
    parts.push(bytes);
  } else if (value instanceof Uint8Array) {
    parts.push(packLength(value.length, [0xc4, 0xc5, 0xc6]), value);
  } else if (typeof value === 'string') {
    const text = utf8(value);
    parts.push(text.length < 32 ? Uint8Array.of(0xa0 | text.length)
      : packLength(text.length, [0xd9, 0xda, 0xdb]), text);
  } else if (Array.isArray(value)) {
    parts.push(value.length < 16 ? Uint8Array.of(0x90 | value.length)
      : packLength(value.length, [0, 0xdc, 0xdd]));
    for (const element of value) packInto(parts, element);
  } else {
    parts.push(packInteger(value));
  }
}

export function pack(value) {
  const parts = [];
  packInto(parts, value);
  return concat(parts);
}

/** Reads values one after the other. An integer beyond 2^53 is a BigInt. */
export class Unpacker {
  constructor(bytes) {
    this.bytes = bytes;
    this.offset = 0;
  }

  take(size) {
    if (size > this.bytes.length - this.offset) throw malformed('it ends too early');
    this.offset += size;
    return this.bytes.subarray(this.offset - size, this.offset);
  }

  /** A big-endian number. One below `minimum` has a shorter form, and is rejected. */
  #unsigned(size, minimum) {
    const bytes = this.take(size);
    const number = size === 8 ? viewOf(bytes).getBigUint64(0)
      : bytes.reduce((sum, byte) => sum * 256 + byte, 0);
    if (number < minimum) throw malformed('a number is not in its shortest form');
    return number <= Number.MAX_SAFE_INTEGER ? Number(number) : number;
  }

  #negative(size) {
    const number = BigInt.asIntN(8 * size, BigInt(this.#unsigned(size, 0)));
    if (number >= (size === 1 ? -32 : -(2 ** (4 * size - 1)))) {
      throw malformed('a number is not in its shortest form');
    }
    return number >= Number.MIN_SAFE_INTEGER ? Number(number) : number;
  }

  #text(size) {
    const bytes = this.take(size);
    try {
      return fromUtf8(bytes);
    } catch {
      throw malformed('a text is not UTF-8');
    }
  }

  #array(length, depth) {
    if (depth >= NESTING_MAX) throw malformed('it is nested too deeply');
    if (length > this.bytes.length - this.offset) throw malformed('it ends too early');
    return Array.from({length}, () => this.next(depth + 1));
  }

  next(depth = 0) {
    const [lead] = this.take(1);
    if (lead < 0x80) return lead;
    if (lead >= 0xe0) return lead - 0x100;
    if (lead >= 0x90 && lead < 0xa0) return this.#array(lead & 15, depth);
    if (lead >= 0xa0 && lead < 0xc0) return this.#text(lead & 31);
    switch (lead) {
      case 0xc0: return null;
      case 0xc2: case 0xc3: return lead === 0xc3;
      case 0xc4: return this.take(this.#unsigned(1, 0));
      case 0xc5: return this.take(this.#unsigned(2, 0x100));
      case 0xc6: return this.take(this.#unsigned(4, 0x10000));
      case 0xcb: return new Real(viewOf(this.take(8)).getFloat64(0));
      case 0xcc: return this.#unsigned(1, 0x80);
      case 0xcd: return this.#unsigned(2, 0x100);
      case 0xce: return this.#unsigned(4, 0x10000);
      case 0xcf: return this.#unsigned(8, 2 ** 32);
      case 0xd0: case 0xd1: case 0xd2: case 0xd3: return this.#negative(2 ** (lead - 0xd0));
      case 0xd9: return this.#text(this.#unsigned(1, 32));
      case 0xda: return this.#text(this.#unsigned(2, 0x100));
      case 0xdb: return this.#text(this.#unsigned(4, 0x10000));
      case 0xdc: return this.#array(this.#unsigned(2, 16), depth);
      case 0xdd: return this.#array(this.#unsigned(4, 0x10000), depth);
      default: throw malformed(`it has a value of the type 0x${lead.toString(16)}`);
    }
  }
}

/** Reads one value that fills the bytes. */
export function unpack(bytes) {
  const unpacker = new Unpacker(bytes);
  const value = unpacker.next();
  if (unpacker.offset !== bytes.length) throw malformed('bytes follow its end');
  return value;
}

const wireType = (name, accepts, write = (value) => value, read = (value) => value) => ({
  write,
  read(value) {
    if (!accepts(value)) throw malformed(`${name} was expected`);
    return read(value);
  },
});
const isInteger = (value) => typeof value === 'number' || typeof value === 'bigint';

/** The types of a message's fields. `read` checks an unpacked value, and `write` prepares one. */
export const wire = {
  boolean: wireType('a boolean', (value) => typeof value === 'boolean'),
  integer: wireType('an integer', isInteger),
  unsigned: wireType('an unsigned integer', (value) => isInteger(value) && value >= 0),
  real: wireType('a float', (value) => value instanceof Real, (value) => new Real(value),
    (real) => real.value),
  text: wireType('a text', (value) => typeof value === 'string'),
  binary: wireType('a binary', (value) => value instanceof Uint8Array),
  octets: (size) => wireType(`a binary of ${size} bytes`,
    (value) => value instanceof Uint8Array && value.length === size),
  list: (type, lengthMax = Infinity) => wireType('a list within its limit',
    (value) => Array.isArray(value) && value.length <= lengthMax,
    (list) => list.map((element) => type.write(element)),
    (list) => list.map((element) => type.read(element))),
  /** An object, as the array of its fields. Further fields are skipped. */
  struct(types) {
    const fields = Object.entries(types);
    return wireType(`an array of ${fields.length} fields`,
      (value) => Array.isArray(value) && value.length >= fields.length,
      (object) => fields.map(([name, type]) => type.write(object[name])),
      (array) => Object.fromEntries(fields.map(([name, type], i) => [name, type.read(array[i])])));
  },
  /** A struct with one more field, which earlier releases lack and which may be undefined. */
  extended(types, name, type) {
    const [short, long] = [wire.struct(types), wire.struct({...types, [name]: type})];
    return {write: (object) => (object[name] === undefined ? short : long).write(object),
      read: (array) => (array?.length > Object.keys(types).length ? long : short).read(array)};
  },
  /** One of several structs. The object's `kind` is the name of its alternative. */
  variant(types) {
    const kinds = Object.keys(types);
    return wireType('a known kind of message',
      (value) => Array.isArray(value) && value.length === 2 && isInteger(value[0]) &&
        value[0] in kinds,
      (object) => [kinds.indexOf(object.kind), types[object.kind].write(object)],
      ([index, fields]) => ({kind: kinds[index], ...types[kinds[index]].read(fields)}));
  },
};

export const encode = (type, value) => pack(type.write(value));
export const decode = (type, bytes) => type.read(unpack(bytes));
