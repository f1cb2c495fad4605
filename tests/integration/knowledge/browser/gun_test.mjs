// Unmodified GUN clients from npm, through the relay of `starling coordinator`.
import assert from 'node:assert/strict';
import {once} from 'node:events';
import {Coordinator, atEnd, cppAgent, eventually, exampleIn, fromNpm, openPage, requireLoopbackOnly,
  runTests, seaDecrypt, seaEncrypt, start, temporaryFolder} from './setup.mjs';

requireLoopbackOnly();
// The package's default entry multicasts and dials public relays. This one does neither.
const Gun = fromNpm('gun/gun');
const SEA = fromNpm('gun/sea');
const Socket = fromNpm('ws');
Gun.log.off = true;
const ISOLATED = {multicast: false, axe: false, localStorage: false};

const startRelay = (...flags) =>
  new Coordinator('--gun-prefix', 'app', '--sync-interval', '100ms', ...flags).start();

function client(...peers) {
  const uuid = () => `app/${crypto.randomUUID()}`;  // Names the nodes that `set` makes.
  const gun = Gun({...ISOLATED, peers, uuid, WebSocket: Socket});
  atEnd(() => Object.values(gun._.opt.peers).forEach((peer) => gun.on('bye', peer)));
  return gun;
}

const put = (chain, data) => new Promise((resolve) => chain.put(data, resolve));

/** Returns an object that follows a node's fields. */
function follow(chain) {
  const fields = {};
  chain.on((node) => {
    Object.assign(fields, node);
    delete fields._;
  });
  return fields;
}

await runTests({
  async 'GUN clients and agents see each other\'s writes, links and erasures'() {
    const relay = await startRelay();
    const [alice, bob, agent] = [client(relay.gunUrl), client(relay.gunUrl), await relay.join()];
    const seen = follow(bob.get('app').get('doors').get('east'));
    const door = {open: false, width: 0.9, note: 'Tür "2"\n\u{1f600}'};
    assert((await put(alice.get('app').get('doors').get('east'), door)).ok);
    await eventually(() => seen, door);
    await eventually(() => agent.graph('app/doors/east').get(), door);
    assert.deepEqual(agent.graph('app/doors').get(), {east: {'#': 'app/doors/east'}});
    await agent.graph('app/doors/east').put('open', true);
    await agent.graph('app/doors/east').erase('note');
    await eventually(() => seen, {open: true, width: 0.9, note: null});

    assert((await put(alice.get('app').get('list').get('one'), {n: 1})).ok);
    assert((await new Promise((resolve) => alice.get('app').get('list').set({n: 2}, resolve))).ok);
    const numbers = new Set();
    bob.get('app').get('list').map().on(({n}) => numbers.add(n));
    await eventually(() => numbers, new Set([1, 2]));
  },

  async 'clients that wrote offline converge with the agents'() {
    const relay = await startRelay();
    const [alice, bob, agent] = [client(relay.gunUrl), client(), await relay.join()];
    const views = [alice, bob].map((gun) => follow(gun.get('app/notes')));
    assert((await put(alice.get('app/notes'), {shared: 'first'})).ok);
    await relay.kill();
    await eventually(() => alice.back('opt.mesh').near, 0);
    alice.get('app/notes').put({alice: 1, shared: 'earlier'});
    alice.get('app/unread').put({alice: 4});
    await eventually(() => views[0].shared, 'earlier');
    bob.get('app/notes').put({bob: 2, shared: 'later'});
    await agent.graph('app/notes').put('agent', 3);
    await relay.start();
    // GUN stops dialing soon after it has lost a relay.
    for (const gun of [bob, alice]) gun.back('opt.mesh').hi(relay.gunUrl);
    const all = {alice: 1, bob: 2, agent: 3, shared: 'later'};
    await eventually(() => [...views, agent.graph('app/notes').get()], [all, all, all]);
    alice.get('app/unread').once(() => {});
    await eventually(() => agent.graph('app/unread').get(), {alice: 4});
  },

  async 'writes with one time are ordered as GUN orders them'() {
    const relay = await startRelay();
    const [peer, agent] = [client(relay.gunUrl), await relay.join()];
    const alone = client();
    const pairs =
      [[9, 10], [5, 'a'], ['\uff5e', '\u{1f600}'], [true, null], [1e21, 2], [false, 'z']];
    const dated = (field, value) =>
      ({app: {_: {'#': 'app', '>': {[field]: 1000.5}}, [field]: value}});
    const socket = new Socket(relay.gunUrl);
    await once(socket, 'open');
    for (const [i, pair] of [...pairs, ...pairs.map((one) => one.toReversed())].entries()) {
      for (const [j, value] of pair.entries()) {
        alone.on('out', {put: dated(`f${i}`, value)});
        socket.send(JSON.stringify({'#': `${i} ${j}`, put: dated(`f${i}`, value)}));
        assert.equal(JSON.parse((await once(socket, 'message'))[0]).ok, 1);
      }
    }
    // From its graph: without a peer, GUN gives a new reader only eight fields of a node.
    const {_: metadata, ...expected} = alone._.graph.app;
    assert.equal(Object.keys(metadata['>']).length, 2 * pairs.length);
    const seen = follow(peer.get('app'));
    assert.deepEqual([expected.f0, expected.f1, expected.f2], [9, 5, '\uff5e']);
    await eventually(() => seen, expected);
    await eventually(() => agent.graph('app').get(), expected);
  },

  async 'a kill loses no acknowledged write'() {
    const relay = await startRelay();
    const acknowledged = {};
    for (let round = 0; round < 3; ++round) {
      const writer = client(relay.gunUrl);
      let count = 0;
      await new Promise((resolve) => {
        for (let i = 0; i < 200; ++i) {
          writer.get('app/log').put({[`${round} ${i}`]: i}, ({ok}) => {
            if (ok) acknowledged[`${round} ${i}`] = i;
            if (ok && ++count === 20 + 40 * round) resolve(relay.kill());
          });
        }
      });
      // Otherwise it would give the relay its writes again.
      Object.values(writer._.opt.peers).forEach((peer) => writer.on('bye', peer));
      writer.back('opt').WebSocket = class {};
      await relay.start();
    }
    const agent = await relay.join();
    await eventually(() => {
      const stored = agent.graph('app/log').get();
      return Object.keys(acknowledged).filter((name) => stored[name] !== acknowledged[name]);
    }, []);
    console.log(Object.keys(acknowledged).length, 'of 600 writes were acknowledged');
  },

  async 'values that SEA encrypts are read by agents, and the other way round'() {
    const relay = await startRelay();
    const gun = client(relay.gunUrl);
    const cpp = cppAgent({url: relay.url, ticket: relay.invite()});
    const seen = follow(gun.get('app/vault'));
    assert((await put(gun.get('app/vault'), {gun: await SEA.encrypt('Tür 4711', 'sésame')})).ok);
    await eventually(async () => 'gun' in await cpp('fields', 'app/vault'));
    const stored = (await cpp('fields', 'app/vault')).gun;
    assert.equal(await cpp('seaDecrypt', stored, 'sésame'), 'Tür 4711');
    assert.equal(await seaDecrypt(stored, 'sésame'), 'Tür 4711');
    await cpp('put', 'app/vault', 'cpp', await cpp('seaEncrypt', 'from C++ ✓', 'sésame'));
    await eventually(() => 'cpp' in seen);
    assert.equal(await SEA.decrypt(seen.cpp, 'sésame'), 'from C++ ✓');
    assert.equal(await SEA.decrypt(await seaEncrypt('page ✓', 'sésame'), 'sésame'), 'page ✓');
  },

  async 'the relay keeps to its prefix, its origins and its limits'() {
    const relay = await startRelay('--gun-origin', 'https://allowed.example');
    const [gun, agent] = [client(relay.gunUrl), await relay.join()];
    await agent.graph('private').put('secret', 1);
    assert(await agent.sync());
    assert.equal(await new Promise((resolve) => gun.get('private').once(resolve)), undefined);
    assert.match((await put(gun.get('private'), {secret: 2})).err, /accepts only the node "app"/);
    assert.match((await put(gun.get('app'), {long: 'x'.repeat(200_000)})).err, /bytes|KiB/);
    await assert.rejects(
      once(new Socket(relay.gunUrl, {origin: 'https://other.example'}), 'open'), /403/);
    for (const frame of [Buffer.from('{}'), ' '.repeat(2 ** 20 + 1)]) {
      const socket = new Socket(relay.gunUrl, {origin: 'https://allowed.example'});
      await once(socket, 'open');
      socket.on('error', () => {}).send(frame);
      await new Promise((resolve) => socket.on('close', resolve));
    }
    assert((await put(client(relay.gunUrl).get('app'), {alive: true})).ok);
    await eventually(() => agent.graph('app').get(), {alive: true});
    assert.equal(agent.graph('private').get('secret'), 1);
    assert.deepEqual(await relay.kill('SIGTERM'), [0, null]);
  },

  async 'the guide\'s client works with the relay of `starling agent`'() {
    const coordinator = await new Coordinator().start();
    const witness = await coordinator.join();
    const {child: host} = start(process.env.PROGRAM, ['agent', '--coordinator', coordinator.url,
      '--role', 'scout', '--folder', temporaryFolder(), '--gun', '8765', '--gun-prefix', 'app'],
    ['ignore', 'ignore', 'pipe']);
    let output = '';
    const collect = (text) => { output += text; };
    host.stderr.on('data', collect);
    await eventually(() => output.includes('GUN relay at http://127.0.0.1:8765/gun'));
    start(process.execPath, ['-e', exampleIn('gun.md')], 'pipe').child.stdout.on('data', collect);
    await eventually(() => /^stored$/m.test(output));
    await eventually(() => witness.graph('app/doors/east').get(), {open: false});
    await witness.graph('app/doors/east').put('open', true);
    await eventually(() => /^true$/m.test(output));
  },

  async 'GUN in Chromium writes through the relay'() {
    const relay = await startRelay();
    const agent = await relay.join();
    const {page, errors} = await openPage();
    await page.addScriptTag({path: fromNpm.resolve('gun/gun')});
    await page.evaluate((options) => {
      const node = window.Gun(options).get('app/page');
      node.put({from: 'Chromium'});
      node.get('reply').on((reply) => { window.reply = reply; });
    }, {...ISOLATED, peers: [relay.gunUrl]});
    await eventually(() => agent.graph('app/page').get('from'), 'Chromium');
    await agent.graph('app/page').put('reply', 'received');
    await eventually(() => page.evaluate(() => window.reply), 'received');
    assert.deepEqual(errors, []);
  },
});
