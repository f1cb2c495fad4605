// Checks what a caller passes.
import {DIMENSION_MAX, checkText, invalid} from './entries.mjs';

export function checkInteger(what, value, minimum, maximum) {
  if (Number.isInteger(value) && value >= minimum && value <= maximum) return;
  throw invalid(`${what} must be an integer from ${minimum} to ${maximum}`);
}

export function checkAuthorId(id) {
  if (typeof id === 'string' && /^[0-9a-f]{64}$/.test(id)) return;
  throw invalid('an id is 64 hexadecimal digits in lower case');
}

/** Null stands for all. */
export function checkIds(what, ids) {
  if (!Array.isArray(ids ?? [])) throw invalid(`${what} must be an array of ids`);
  ids?.forEach(checkAuthorId);
}

/** Returns `given` with the defaults filled in. An unknown key is an error. */
export function withDefaults(given, defaults) {
  if (typeof given !== 'object' || given === null) throw invalid('options must be an object');
  const merged = {...defaults};
  for (const [key, value] of Object.entries(given)) {
    if (!Object.hasOwn(defaults, key)) {
      throw invalid(`"${key}" is not an option (accepted: ${Object.keys(defaults).join(', ')})`);
    }
    if (value !== undefined) merged[key] = value;
  }
  return merged;
}

export function agentOptions(given) {
  const options = withDefaults(given, {ticket: null, folder: null, byzantine: null, discount: 0.95,
    dimension: 384, embedder: 'hashing', syncIntervalMs: 1000, WebSocket: globalThis.WebSocket,
    formerIds: [], step: 0.1, reembed: false,
    onWarning: (error) => console.warn(`starling: ${error.message}`)});
  if (options.folder !== null) checkText('folder', options.folder);
  if (options.byzantine !== null) checkInteger('byzantine', options.byzantine, 0, 1000);
  if (typeof options.discount !== 'number' ||
    !(options.discount >= 0 && options.discount <= 0.999)) {
    throw invalid('discount must be a number from 0 to 0.999');
  }
  if (typeof options.step !== 'number' || !(options.step >= 0 && options.step <= 1)) {
    throw invalid('step must be a number from 0 to 1');
  }
  if (!Array.isArray(options.formerIds)) throw invalid('formerIds must be an array of ids');
  options.formerIds.forEach(checkAuthorId);
  checkInteger('dimension', options.dimension, 1, DIMENSION_MAX);
  checkText('embedder', options.embedder, 256);
  if (options.syncIntervalMs !== 0) {
    checkInteger('syncIntervalMs, unless it is 0,', options.syncIntervalMs, 10, 3_600_000);
  }
  if (typeof options.onWarning !== 'function') throw invalid('onWarning must be a function');
  return options;
}
