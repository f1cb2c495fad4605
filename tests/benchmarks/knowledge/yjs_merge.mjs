// Times how fast Yjs merges new keys with numbers into an empty document, and prints JSON.
// Usage: node yjs_merge.mjs FOLDER [ENTRIES], where FOLDER/node_modules has yjs.

import { createRequire } from "node:module";
import { resolve } from "node:path";
import process from "node:process";

const require = createRequire(resolve(process.argv[2] ?? ".", "index.js"));
const Y = require("yjs");
const entries = Number(process.argv[3] ?? 10000);
const warmUps = 10;
const repeats = 11;

function updatesOf(perUpdate) {
  const source = new Y.Doc();
  const updates = [];
  source.on("update", (update) => updates.push(update));
  for (let first = 0; first < entries; first += perUpdate) {
    source.transact(() => {
      const end = Math.min(first + perUpdate, entries);
      for (let i = first; i < end; i++) source.getMap("map").set(`key${i}`, i + 0.1);
    });
  }
  return updates;
}

function secondsToMerge(updates) {
  const target = new Y.Doc();
  const cpuBefore = process.cpuUsage();
  const before = process.hrtime.bigint();
  for (const update of updates) Y.applyUpdate(target, update);
  const elapsed = Number(process.hrtime.bigint() - before) / 1e9;
  const { user, system } = process.cpuUsage(cpuBefore);
  if (target.getMap("map").size !== entries) throw new Error("a merge lost entries");
  // CPU time includes V8's background threads, and elapsed time includes other processes.
  return Math.min(elapsed, (user + system) / 1e6);
}

function measure(perUpdate) {
  const updates = updatesOf(perUpdate);
  const seconds = Array.from({ length: warmUps + repeats }, () => secondsToMerge(updates))
    .slice(warmUps)
    .sort((a, b) => a - b);
  return {
    entries_per_second: entries / seconds[(repeats - 1) / 2],
    bytes_per_entry: updates.reduce((sum, update) => sum + update.length, 0) / entries,
  };
}

// Starling's batches have 250 entries. Yjs gets the faster of that and a single update.
const [fastest] = [250, entries]
  .map(measure)
  .sort((a, b) => b.entries_per_second - a.entries_per_second);
const { version } = require("yjs/package.json");
process.stdout.write(`${JSON.stringify({ version, ...fastest })}\n`);
