// Runs a task in Node, as the host of a reactor module does, and prints its result.
// Usage: node run_task.mjs MODULE ITEM…
/* global WebAssembly */
import { readFileSync } from "node:fs";
import process from "node:process";

const items = process.argv.slice(3).map(Number);
const { exports } = (await WebAssembly.instantiate(readFileSync(process.argv[2]))).instance;
(exports._initialize ?? exports.__wasm_call_ctors ?? exports._start)?.();
const address = exports.alloc(4 * items.length);
new Int32Array(exports.memory.buffer, address, items.length).set(items);
process.stdout.write(`${exports.run(address, items.length)}\n`);
