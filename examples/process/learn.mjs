// The same member as learn.py, in JavaScript for Node.
//
// starling run examples/process/swarm.yaml --set "strategy.command=[node, examples/process/learn.mjs]"
import { readSync, writeSync } from 'node:fs';

/** What this member alone knows: y = 2 x + 1, each with an error of its own. */
function points(node) {
  const xs = Array.from({ length: 100 }, (_, i) => i / 50 - 1);
  return xs.map((x) => [x, 2 * x + 1 + Math.sin(1000 * x + node) / 20]);
}

const loss = (line, known) =>
  known.reduce((sum, [x, y]) => sum + (line[0] * x + line[1] - y) ** 2, 0) / known.length;

function learn(line, known, epochs) {
  const rate = 0.1 / (1 + epochs);
  for (const [x, y] of known) {
    const error = line[0] * x + line[1] - y;
    line[0] -= rate * error * x;
    line[1] -= rate * error;
  }
}

/** So many bytes of standard input; fewer at its end. */
function read(count) {
  const bytes = Buffer.alloc(count);
  let have = 0;
  while (have < count) {
    const got = readSync(0, bytes, have, count - have, null);
    if (got === 0) break;
    have += got;
  }
  return bytes.subarray(0, have);
}

function readLine() {
  const bytes = [];
  for (let one = read(1); one.length > 0 && one[0] !== 10; one = read(1)) bytes.push(one[0]);
  return Buffer.from(bytes).toString();
}

function answer(said, data) {
  writeSync(1, `${JSON.stringify(said)}\n`);
  if (data) writeSync(1, Buffer.from(data));
}

let known = [];
let epochs = 0; // the state that a checkpoint needs besides the parameters
for (let text = readLine(); text !== ''; text = readLine()) {
  const asked = JSON.parse(text);
  const bytes = read(4 * (asked.parameters ?? 0));
  const line = new Float32Array(new Uint8Array(bytes).buffer);
  if (asked.do === 'begin') {
    known = points(asked.node);
    answer({ parameters: 2, saves: true }, new Float32Array(2).buffer);
  } else if (asked.do === 'learn') {
    learn(line, known, epochs);
    epochs += 1;
    answer({ parameters: 2, examples: known.length, loss: loss(line, known) }, line.buffer);
  } else if (asked.do === 'judge') {
    answer({ loss: loss(line, known) });
  } else if (asked.do === 'save') {
    answer({ bytes: String(epochs).length }, String(epochs));
  } else if (asked.do === 'restore') {
    epochs = Number(read(asked.bytes).toString());
    answer({});
  }
}
