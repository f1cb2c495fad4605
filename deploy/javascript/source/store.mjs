// Where an agent keeps its records: one object store of IndexedDB, from texts to bytes.
import {AgentError} from './bytes.mjs';

const DATABASE_VERSION = 1;
/** A page that reloads may open the folder just before the old page has released it. */
const LOCK_WAIT_MS = 2000;

const storageError = (folder, cause) =>
  new AgentError('storage', `the folder "${folder}" cannot be used: ${cause?.message ?? cause}`);

const settled = (request) => new Promise((resolve, reject) => {
  request.onsuccess = () => resolve(request.result);
  request.onerror = () => reject(request.error);
});

/** Resolves to a function that releases the lock. */
const lock = (name) => new Promise((resolve, reject) => {
  globalThis.navigator.locks
    .request(name, {signal: AbortSignal.timeout(LOCK_WAIT_MS)}, () => new Promise(resolve))
    .catch(() => reject(new Error('another agent has it open, possibly in another tab')));
});

/** The store of an agent without a folder. */
export const NO_STORE = {load: async () => new Map(), async commit() {}, close() {}};

export async function openStore(folder) {
  if (!globalThis.indexedDB) {
    throw storageError(folder, 'there is no IndexedDB here; leave `folder` out, and save what ' +
      '`exportState` returns');
  }
  const name = `starling/${folder}`;
  let release;
  let database;
  try {
    release = await lock(name);
    const request = globalThis.indexedDB.open(name, DATABASE_VERSION);
    request.onupgradeneeded = () => request.result.createObjectStore('records');
    database = await settled(request);
  } catch (error) {
    release?.();
    throw storageError(folder, error);
  }
  return {
    async load() {
      const records = database.transaction('records').objectStore('records');
      const [keys, values] =
        await Promise.all([records.getAllKeys(), records.getAll()].map(settled))
        .catch((error) => Promise.reject(storageError(folder, error)));
      return new Map(keys.map((key, i) => [key, values[i]]));
    },
    /** Writes all pairs of a key and bytes, or none. Null deletes. */
    commit: (changes) => new Promise((resolve, reject) => {
      const transaction = database.transaction('records', 'readwrite', {durability: 'strict'});
      const records = transaction.objectStore('records');
      // A view would be stored with its whole buffer.
      for (const [key, bytes] of changes) {
        if (bytes === null) records.delete(key);
        else records.put(bytes.slice(), key);
      }
      transaction.oncomplete = () => resolve();
      transaction.onabort = () => reject(transaction.error);
    }).catch((error) => Promise.reject(storageError(folder, error))),
    close() {
      database.close();
      release();
    },
  };
}
