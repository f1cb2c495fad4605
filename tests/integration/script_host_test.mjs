// A script in Node.js is one host of a swarm: it joins over WebSocket, learns nothing but tells
// what it heard, and what it does that no host may do is refused by name. So it is in a mesh, and as
// a leaf that speaks with its gateway alone.
//
// Usage: node script_host_test.mjs STARLING
import assert from 'node:assert';
import {execFileSync, spawn} from 'node:child_process';
import {mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import net from 'node:net';
import {tmpdir} from 'node:os';
import path from 'node:path';
import {ConnectionKey, greeting, Identity, pack, posting, readRegistration, Real, Session, unpack}
  from './script_host.mjs';


const [READY, RUNNING, FINISHED] = [0, 1, 2];
const [GREETING, PARCEL, CREDIT] = [0, 1, 2];
const [LETTER, STATUS, POSTING, FORWARDED_LIST] = [0, 1, 6, 10];
const [MODEL_UPDATE, START_ROUND, MODEL_SNAPSHOT, MODEL_REQUEST, SHARD_LIST] = [1, 2, 4, 10, 14];
const PARAMETERS = 784 * 10 + 10;  // of a softmax
const ROUNDS = 5;
const starling = path.resolve(process.argv[2]);

async function freePort() {
  const server = net.createServer().listen(0, '127.0.0.1');
  await new Promise((resolve) => server.once('listening', resolve));
  const {port} = server.address();
  await new Promise((resolve) => server.close(resolve));
  return port;
}

/// The frames of a channel, as they come.
class Channel {
  constructor(address) {
    this.socket = new WebSocket(address);
    this.socket.binaryType = 'arraybuffer';
    this.arrived = [];
    this.socket.addEventListener('message', ({data}) => {
      this.arrived.push(Buffer.from(data));
      this.wake?.();
    });
    this.socket.addEventListener('close', () => {
      this.closed = true;
      this.wake?.();
    });
    this.opened = new Promise((resolve) => {
      this.socket.addEventListener('open', () => resolve(true));
      this.socket.addEventListener('error', () => resolve(false));
    });
  }
  say(index, ...fields) { this.socket.send(pack([index, fields])); }
  send(frame) { this.say(PARCEL, frame.length, 0, frame, false); }
  /// The next greeting or whole frame; null at the end.
  async hear() {
    let frame = Buffer.alloc(0);
    for (;;) {
      while (this.arrived.length === 0) {
        if (this.closed) return null;
        await new Promise((resolve) => (this.wake = resolve));
      }
      const [index, fields] = unpack(this.arrived.shift());
      if (index === GREETING) return {greeted: fields};
      if (index !== PARCEL) continue;
      const [size, offset, piece, bare] = fields;
      this.say(CREDIT, piece.length);
      assert(offset === frame.length && !bare, 'the pieces of an envelope come in order');
      frame = Buffer.concat([frame, piece]);
      if (frame.length === size) return {frame};
    }
  }
}

async function connect(address) {
  for (let left = 200; left > 0; --left) {
    const channel = new Channel(address);
    if (await channel.opened) return channel;
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  throw new Error('nobody listens');
}

/// Node 2's part: each round it tells both others what node 0 has told it, or its aggregator the
/// model that it is to start from.
async function takePart(channel, self, peer, swarm, topology) {
  const own = new ConnectionKey();
  const now = BigInt(Date.now()) * 1000n;
  channel.say(GREETING, ...greeting(self, 'b', swarm, 1 | 2, own.bytes, peer, now));
  const [host, said, theirs] = (await channel.hear()).greeted;
  assert.equal(host, 'a');
  const other = readRegistration(said, swarm);
  if (!other.capabilities.includes('aes-256-gcm')) process.exit(77);
  const session = new Session(self, other, swarm, own, theirs);
  const tell = (phase, round) =>
    channel.send(session.seal(1, pack([STATUS, [phase, false, round]])));
  const settings = `swarm.name: ${swarm}\nswarm.nodes: 3\nmodel.kind: softmax\n` +
    `topology.kind: ${topology}\nhealing 1: yes\nprotocol 4: yes\ncontinue with: majority\n`;
  channel.send(session.seal(POSTING, pack(
    [POSTING, posting(self, 1, swarm, 'starling/settings/1', Buffer.from(settings), now)])));
  const first = session.seal(1, pack([STATUS, [READY, false, 0]]));
  channel.send(first);
  const rounds = new Map();
  for (;;) {
    const {frame} = (await channel.hear()) ?? {};
    if (!frame) return rounds;
    const {kind, payload} = session.open(frame);
    const [what, fields] = unpack(payload);
    if (what === POSTING) continue;  // it takes no part in agreeing on the result
    if (what === STATUS) {
      assert.equal(kind, 1);
      if (fields[0] === RUNNING) tell(RUNNING, 0);
      if (fields[0] === FINISHED) tell(FINISHED, ROUNDS);
      continue;
    }
    const [from, to, [content, update]] = fields;
    if (content === MODEL_SNAPSHOT) continue;
    if (content === MODEL_REQUEST) {  // from a root that begins; this node holds no model
      channel.send(session.seal(16 + MODEL_SNAPSHOT,
        pack([LETTER, [2, from, [MODEL_SNAPSHOT, [0, Buffer.alloc(0)]]]])));
      continue;
    }
    if (content === START_ROUND) {
      const [round, model] = update;
      const parameters = model.length > 0 ? model : Buffer.alloc(PARAMETERS * 4);
      rounds.set(round, parameters.length);
      channel.send(session.seal(16 + MODEL_UPDATE, pack([LETTER,
        [2, from, [MODEL_UPDATE, [round, round - 1, 7, new Real(0.5), parameters]]]])));
      continue;
    }
    assert.deepEqual([what, kind, content, to], [LETTER, 16 + MODEL_UPDATE, MODEL_UPDATE, 2]);
    if (from !== 0) continue;
    const [round, base, , , parameters] = update;
    rounds.set(round, parameters.length);
    if (round === 3) misbehave(channel, session, first);
    for (const node of [0, 1]) {
      channel.send(session.seal(kind, pack(
        [LETTER, [2, node, [MODEL_UPDATE, [round, base, 7, new Real(0.5), parameters]]]])));
    }
  }
}

function misbehave(channel, session, first) {
  channel.send(first);  // once more
  const changed = session.seal(1, pack([STATUS, [RUNNING, false, 1]]));
  changed[changed.length - 1] ^= 1;
  channel.send(changed);
  channel.send(Buffer.from('no envelope'));
  channel.send(session.seal(16, pack([LETTER, [0, 1, [0, [3]]]])));  // in the name of node 0
  channel.send(session.seal(1, Buffer.from([0x99])));
  equivocate(channel, session);
}

/// Two shard lists for round 1, and two for round 2, of which one comes as a host forwards it.
function equivocate(channel, session) {
  const kind = 16 + SHARD_LIST;
  const list = (round, to, fill) => pack([LETTER,
    [2, to, [SHARD_LIST,
      [round, round - 1, 7, new Real(0.5), PARAMETERS, Buffer.alloc(64, fill)]]]]);
  for (const one of [list(1, 0, 1), list(1, 1, 2), list(2, 0, 1)]) {
    channel.send(session.seal(kind, one));
  }
  const {header, by} = session.sign(kind, list(2, 1, 2));
  channel.send(session.seal(FORWARDED_LIST, pack([FORWARDED_LIST, [header, by, list(2, 1, 2)]])));
}

function checkEvidence(folder) {
  const files = readdirSync(path.join(folder, 'evidence')).map((name) => `evidence/${name}`);
  const [first, second] =
    [1, 2].map((round) => files.filter((name) => name.includes(`-round-${round}-list-`)));
  const verify = (...names) => execFileSync(starling,
    ['evidence', ...names, '--swarm', 'swarm.yaml'],
    {cwd: folder, encoding: 'utf8', stdio: 'pipe'});
  assert.match(verify(...first), /host b[^]*two different shard lists of node 2 for round 1/);
  assert.match(verify(...second), /two different shard lists of node 2 for round 2/);
  assert.throws(() => verify(first[0]), /name the file that contradicts it/);
  assert.throws(() => verify(first[0], second[0]), /not two different lists/);
}

/// The host's result, and the refusals among it.
async function swarm(folder, topology, role, gateway, accepted) {
  const file = (name) => path.join(folder, name);
  const [a, b] = ['a', 'b'].map((name) =>
    execFileSync(starling, ['keygen', '-o', file(`${name}.key`)], {encoding: 'utf8'}).trim());
  const address = `ws://127.0.0.1:${await freePort()}/swarm`;
  writeFileSync(file('swarm.yaml'), `
swarm: {name: scripted, nodes: 3, seed: 7}
topology: {kind: ${topology}}
rounds: {max: ${ROUNDS}, deadline: 20s}
model: {kind: softmax}
strategy: {kind: sgd, learning_rate: 0.1, batch: 16, local_steps: 5}
data: {kind: digits, samples: 600}
hosts:
  finish_within: 1s
  list:
    - {name: a, address: "${address}", nodes: 2, peer: ${a}, role: ${role}}
    - {name: b, address: "${address}-b", nodes: 1, peer: ${b}, gateway: "${gateway}"}
`);
  const host = spawn(starling,
    ['node', 'swarm.yaml', '--as', 'a', '--key', 'a.key', '--json', 'a.json',
      '--evidence', 'evidence'],
    {cwd: folder, stdio: ['ignore', 'ignore', 'inherit'], timeout: 60_000});
  try {
    const ended = new Promise((resolve) => host.once('exit', resolve));
    const heard = await takePart(await connect(address),
      new Identity(readFileSync(file('b.key'), 'utf8')), Buffer.from(a, 'hex'), 'scripted',
      topology);
    assert.deepEqual([...heard.keys()], [1, 2, 3, 4, 5]);
    assert.equal(heard.get(1), PARAMETERS * 4);
    assert.equal(await ended, 0);
  } finally {
    host.kill('SIGKILL');
  }
  const result = JSON.parse(readFileSync(file('a.json'), 'utf8'));
  assert.equal(result.rounds, ROUNDS);
  assert(result.per_round.every((r) => r.accepted === accepted), 'all proposals were taken');
  assert(result.accuracy > 0.3);
  return Object.fromEntries(Object.entries(result.between_hosts)
    .filter(([name, count]) => count > 0 && /refused|strangers/.test(name)));
}

const folders = [0, 1].map(() => mkdtempSync(path.join(tmpdir(), 'starling-script-')));
try {
  assert.deepEqual(await swarm(folders[0], 'mesh', 'contributor', '', 6),
    {'refused malformed': 1, 'refused misaddressed': 1, 'refused payload_truncated': 1,
      'refused replayed': 1, 'refused undecryptable': 1});
  checkEvidence(folders[0]);
  assert.deepEqual(await swarm(folders[1], 'star', 'gateway', 'a', 3), {});
} finally {
  folders.forEach((folder) => rmSync(folder, {recursive: true}));
}
