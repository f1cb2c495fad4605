// The agent in JavaScript, in Node.js: alone, against the C++ core, and with a coordinator.
import assert from 'node:assert/strict';
import {readFileSync} from 'node:fs';
import {noEntries} from '../../../../deploy/javascript/source/entries.mjs';
import {Identity} from '../../../../deploy/javascript/source/identity.mjs';
import {BATCH_RECORD, encodeState, signBatch}
  from '../../../../deploy/javascript/source/records.mjs';
import {Agent, Coordinator, closedAtEnd, cppAgent, eventually, runTests, seaDecrypt, seaEncrypt,
  toHex} from './setup.mjs';

const open = async (options) => closedAtEnd(await Agent.open(options));
/** The last two sort differently in UTF-8 and in UTF-16. */
const NAMES = ['a', 'b', '__proto__', 'Tür', '\uff5e', '\u{1f600}'];
const VALUES = [null, true, 0.1, -1e21, '', 'é\n"', {'#': 'b'}];
const WORDS = 'the east west door window sticks opens 42 Straße 門'.split(' ');

function seeded(seed) {
  const next = () => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647;
  return {next, pick: (list) => list[Math.floor(next() * list.length)]};
}

/** An agent in this process, with the calls of remote_agent.cpp. */
const callsOf = (agent) => async (name, ...args) => {
  if (name === 'put') return agent.graph(args[0]).put(args[1], args[2]);
  if (name === 'fields') return agent.graph(args[0]).get();
  if (name === 'export') return toHex(await agent.exportState());
  if (name !== 'merge') return agent[name](...args);
  const {added, changed, known, rejected} = await agent.merge(Buffer.from(args[0], 'hex'));
  return {added, changed, known, rejected};
};

async function writeRandomly(call, {next, pick}) {
  for (let i = 0; i < 80; ++i) {
    await call('learn', pick(NAMES), pick(NAMES.slice(3)), 2 * next() - 1, pick([...NAMES, '']));
  }
  for (let i = 0; i < 10; ++i) {
    await call('remember', [pick(WORDS), pick(WORDS), pick(WORDS)].join(' '));
    await call('put', pick(NAMES), pick(NAMES), pick(VALUES));
  }
}

/** Patterns agree to the bit. Cosines are float32 sums in another order. */
async function assertSameViews(cpp, script) {
  for (const name of NAMES) {
    assert.deepEqual(await script('best', name), await cpp('best', name));
    assert.deepEqual(await script('fields', name), await cpp('fields', name));
  }
  for (const query of [['which door sticks?', 1000], ['STRAßE 門', 1000]]) {
    const [theirs, ours] = [await cpp('recall', ...query), await script('recall', ...query)];
    assert.equal(ours.length, theirs.length);
    ours.forEach(({text, cosine, author}, rank) => {
      const same = theirs.find((one) => one.text === text);
      assert.equal(same.author, author);
      assert(Math.abs(same.cosine - cosine) < 1e-6 &&
        Math.abs(theirs[rank].cosine - cosine) < 1e-6);
    });
  }
  const [theirs, ours] = [await cpp('stats'), await script('stats')];
  for (const [name, count] of Object.entries(theirs)) assert.equal(ours[name], count, name);
}

/** An exported state, in hexadecimal, with a first batch that writes fields of the node "a". */
async function craftedState(seed, incarnation, fields) {
  const bytes = await signBatch(await Identity.from(new Uint8Array(32).fill(seed)), {...noEntries(),
    network: 'starling', invitations: [], incarnation, sequence: 1, previous: new Uint8Array(32),
    time: 0, embedder: '', replaces: [],
    fields: fields.map(([time, field, value]) => ({time, node: 'a', field, value}))});
  return toHex(encodeState([{kind: BATCH_RECORD, bytes}]));
}

await runTests({
  async 'an agent learns, recalls and keeps a graph alone'() {
    const me = await open();
    assert.equal(me.best('start'), null);
    await me.learn('start', 'wait', 0.5);
    await me.learn('start', 'go', 0, 'goal');
    await me.learn('goal', 'stop', 1);
    assert.deepEqual(me.best('start'),
      {action: 'go', value: 0.95, confidence: 0.5, authors: 1, reward: 0, visits: 1});
    assert.equal(me.best('start', []), null);
    assert.equal(me.best('start', ['wait', 'unknown']).action, 'wait');
    assert.equal(await me.remember('The east door sticks'),
      await me.remember('The east door sticks'));
    await me.remember('Lunch is at noon');
    assert.equal(me.recall('which door is broken?')[0].text, 'The east door sticks');
    assert.equal(me.recall('door', 5, {perAuthorMax: 1}).length, 1);
    assert.deepEqual(me.recall('door', 5, {authors: ['0'.repeat(64)]}), []);
    assert.deepEqual(me.recall('door', 5, {authors: []}), []);
    const [node, seen] = [me.graph('doors/east'), []];
    const stop = node.watch((...change) => seen.push(change));
    await node.put('open', false);
    await node.link('next', 'doors/west');
    await node.erase('open');
    stop();
    await node.put('open', true);
    assert.deepEqual(seen, [['open', false], ['next', {'#': 'doors/west'}], ['open', null]]);
    assert.deepEqual(node.get(), {next: {'#': 'doors/west'}, open: true});
  },

  async 'bad input is an error, and changes nothing'() {
    const me = await open({dimension: 2});
    const before = me.stats();
    for (const [code, call] of [
      ['invalid', () => me.learn('s', 'a', NaN)], ['invalid', () => me.learn('', 'a', 1)],
      ['invalid', () => me.learn('\ud800', 'a', 1)], ['invalid', () => me.learn('s', 'a', '1')],
      ['wrong_dimension', () => me.remember('t', [1])], ['invalid', () => me.remember('t', [0, 0])],
      ['invalid', () => me.remember('t', [1, 1e39])], ['invalid', () => me.remember('?!')],
      ['invalid', () => me.remember('x'.repeat(2 ** 17 + 1), [1, 0])],
      ['invalid', () => me.recall([1, 0], 0)], ['invalid', () => me.recall([1, 0], 1, {k: 1})],
      ['invalid', () => me.graph('n').put('f', Infinity)],
      ['invalid', () => me.graph('n').put('f')],
      ['invalid', () => me.graph('n').put('f', {a: 1})], ['invalid', () => me.ban(me.id)],
      ['malformed', () => me.merge('text')], ['invalid', () => me.sync()],
      ['invalid', () => Agent.open({dimensions: 2})], ['storage', () => Agent.open({folder: 'f'})],
      ['bad_ticket', () => Agent.open({ticket: 'starling-ticket-1:00'})],
      ['invalid', () => Agent.join('127.0.0.1', {ticket: 't'})],
    ]) await assert.rejects(async () => call(), {code}, String(call));
    assert.deepEqual(me.stats(), before);
    await me.close();
    await assert.rejects(me.learn('s', 'a', 1), /closed/);
  },

  async 'no altered or truncated byte of an exported state is merged'() {
    const [author, reader] = [await open(), await open()];
    await author.learn('s', 'a', 1);
    const state = await author.exportState();
    for (let i = 0; i < state.length; ++i) {
      await assert.rejects(reader.merge(state.subarray(0, i)), {code: 'malformed'});
      const counts = await reader.merge(state.with(i, state[i] ^ 1)).catch(({code}) => code);
      assert(counts === 'malformed' || counts.rejected > 0);
    }
    assert.equal(reader.stats().authors, 0);
    assert.equal((await reader.merge(state)).added, 1);
    await reader.ban(author.id);
    assert.equal(reader.best('s'), null);
    assert.equal((await reader.merge(state)).firstRejection.code, 'banned');
  },

  async 'C++ and JavaScript derive the same views from each other\'s logs, in any order'() {
    const random = seeded(1);
    const states = [];
    for (let i = 0; i < 5; ++i) {
      const author = i % 2 === 0 ? callsOf(await open()) : cppAgent();
      for (let round = 0; round < 2; ++round) {
        await writeRandomly(author, random);
        states.push(await author('export'));
      }
    }
    for (const byzantine of [0, 1, 2]) {
      const [cpp, script] = [cppAgent({byzantine}), callsOf(await open({byzantine}))];
      const reversed = callsOf(await open({byzantine}));
      for (const state of states) {
        assert.deepEqual(await script('merge', state), await cpp('merge', state));
      }
      for (const state of states.toReversed()) await reversed('merge', state);
      assert.notEqual(await cpp('best', 'a'), null);
      await assertSameViews(cpp, script);
      await assertSameViews(cpp, reversed);
    }
  },

  async 'both languages break ties, hold back the future and convict an equivocator alike'() {
    const [cpp, script] = [cppAgent(), callsOf(await open())];
    const mergeAndExpect = async (states, fields) => {
      for (const state of states) {
        assert.deepEqual(await script('merge', state), await cpp('merge', state));
      }
      assert.deepEqual(await script('fields', 'a'), fields);
      await assertSameViews(cpp, script);
    };
    await mergeAndExpect([
      await craftedState(1, 1,
        [[5, 'number', 9], [5, 'text', '\u{1f600}'], [9e15, 'late', 'future']]),
      await craftedState(1, 2, [[5, 'late', 'due']]),
      await craftedState(2, 1, [[5, 'number', 10], [5, 'text', '\uff5e']]),
    ], {number: 9, text: '\uff5e', late: 'due'});
    await mergeAndExpect([await craftedState(1, 1, [])], {number: 10, text: '\uff5e'});
    for (const [from, to] of [[cpp, callsOf(await open())], [script, cppAgent()]]) {
      await to('merge', await from('export'));
      assert.equal((await to('stats')).banned, 1);
    }
  },

  async 'the sample of an exported state is read, and exported with the same bytes'() {
    const sample =
      readFileSync(new URL('../../../actors/knowledge/samples/state-1.bin', import.meta.url));
    const me = await open({dimension: 3});
    assert.equal((await me.merge(sample)).added, 8);
    assert.equal(me.best('slow_query').value, 0.8 + 0.95);
    assert.equal(me.recall([1, 2, 3])[0].text, 'The east door sticks');
    assert.equal(toHex(await me.exportState()), toHex(sample));
  },

  async 'both languages embed a text to the same bits, and read each other\'s secrets'() {
    const [cpp, me] = [cppAgent(), await open()];
    for (const text of ['a', 'The EAST door, 42 times!', 'Straße 門 \u{1f600}\0x']) {
      assert.equal(await me.remember(text), await cpp('remember', text));
      assert.equal(await seaDecrypt(await cpp('seaEncrypt', text, 'clé'), 'clé'), text);
      assert.equal(await cpp('seaDecrypt', await seaEncrypt(text, 'clé'), 'clé'), text);
    }
    await assert.rejects(seaDecrypt(await seaEncrypt('a', 'b'), 'c'), {code: 'undecryptable'});
  },

  async 'each language applies the other\'s snapshots'() {
    const [cpp, script] = [cppAgent(), callsOf(await open())];
    for (let i = 0; i < 12; ++i) {
      for (const [author, reader, node] of [[cpp, script, 'a'], [script, cpp, 'b']]) {
        await author('put', node, `field ${i % 3}`, String(i % 10).repeat(100_000));
        assert.equal((await reader('merge', await author('export'))).rejected, 0);
      }
      await assertSameViews(cpp, script);
    }
    assert((await cpp('stats')).batches < 16);
  },

  async 'agents catch up on megabytes, also after the coordinator is killed'() {
    const coordinator = await new Coordinator('--sync-interval', '100ms').start();
    const me = await coordinator.join({syncIntervalMs: 100});
    const cpp = cppAgent({url: coordinator.url, ticket: coordinator.invite()});
    await writeRandomly(callsOf(me), seeded(2));
    assert(await me.sync());
    await coordinator.kill();
    await eventually(() => me.stats().connected, 0);
    await writeRandomly(cpp, seeded(3));
    for (let i = 0; i < 15; ++i) {
      await me.graph('a').put(`field ${i}`, 'x'.repeat(100_000));
      await cpp('put', 'b', `field ${i}`, 'y'.repeat(100_000));
    }
    assert.equal(await me.sync(100), false);
    await coordinator.start();
    assert(await me.sync() && await cpp('sync') && await me.sync());
    assert.equal(Object.keys(me.graph('b').get()).filter((name) => /^field/.test(name)).length, 15);
    await assertSameViews(cpp, callsOf(me));
  },

  async 'a ban, a foreign ticket and another dimension end the connection with a reason'() {
    const [coordinator, other] = [await new Coordinator().start(), await new Coordinator().start()];
    const onWarning = () => {};
    const narrow = await coordinator.join({dimension: 8, onWarning});
    await assert.rejects(narrow.sync(), {code: 'wrong_dimension'});
    const foreign = await coordinator.join({ticket: other.invite(), onWarning});
    await assert.rejects(foreign.sync(), ({code}) => /not_admitted|ticket_foreign/.test(code));
    const [banned, witness] = [await coordinator.join({onWarning}), await coordinator.join()];
    await banned.learn('s', 'a', 1);
    assert(await banned.sync() && await witness.sync());
    assert.equal(witness.best('s').action, 'a');
    coordinator.ban(banned.id);
    await eventually(() => witness.best('s'), null);
    await eventually(() => banned.stats().connected, 0);
    await assert.rejects(banned.sync(), {code: 'banned'});
    await assert.rejects(banned.remember('late'), {code: 'banned'});
  },

  async 'short programs with one ticket deliver their writes and add up their visits'() {
    const coordinator = await new Coordinator().start();
    const [ticket, warnings] = [coordinator.invite(), []];
    const onWarning = ({message}) => warnings.push(message);
    for (const rewards of [Array(10).fill(1), [0]]) {
      const me = await coordinator.join({ticket, onWarning});
      for (const reward of rewards) await me.learn('s', 'a', reward);
      await me.close();
    }
    assert.deepEqual(warnings, []);
    const witness = await coordinator.join();
    assert(await witness.sync());
    assert.equal(witness.best('s').visits, 11);
    assert(Math.abs(witness.best('s').value - 0.9) < 1e-12);
    const narrow = await coordinator.join({dimension: 8, onWarning});
    await narrow.learn('s', 'a', 1);
    await narrow.close();
    assert.match(warnings.at(-1), /may be lost/);
  },

  async 'both languages add up the copies of an agent, and fold case, alike'() {
    const ticket = (await new Coordinator().start()).invite();
    const copies = [callsOf(await open({ticket})), cppAgent({ticket}), cppAgent({ticket})];
    const [cpp, script, random] = [cppAgent(), callsOf(await open()), seeded(4)];
    for (let round = 0; round < 9; ++round) {
      await writeRandomly(copies[round % 3], random);
      const state = await copies[round % 3]('export');
      for (const reader of [cpp, script, random.pick(copies)]) await reader('merge', state);
      await assertSameViews(cpp, script);
    }
    assert.equal((await cpp('stats')).visits, 9 * 80);
    for (const reader of [cpp, script]) {
      await reader('remember', 'ΟΔΌΣ ｅｒｒｏｒ ẞ ı ꭰ so\u00adft');
      assert((await reader('recall', 'οδός ERROR ss ı Ꭰ soft', 1))[0].cosine > 0.99999);
    }
  },

  async 'what its author or the coordinator forgets is gone in both languages'() {
    const coordinator = await new Coordinator('--sync-interval', '100ms').start();
    const [me, witness] = [await coordinator.join(), await coordinator.join()];
    const cpp = cppAgent({url: coordinator.url, ticket: coordinator.invite()});
    const ids = [await cpp('remember', 'secret one'), await me.remember('secret two'),
      await me.remember('secret three', undefined, {floor: 3}), await me.remember('secret four')];
    assert(await cpp('sync') && await me.sync() && await witness.sync());
    const before = await witness.exportState();
    await assert.rejects(me.forget(ids[0]), {code: 'not_authorised'});
    await cpp('forget', ids[0]);
    await me.forget(ids[1]);
    const id = await me.update(ids[2], {text: 'the door'});
    await me.close();
    await fetch(`${coordinator.url.replace(/^ws/, 'http')}/api/v1/agents/memories/${ids[3]}`,
      {method: 'DELETE', headers: coordinator.authorization()});
    assert(await cpp('sync') && await witness.sync());
    await witness.merge(before);
    assert.deepEqual(witness.memories().map((one) => [one.id, one.author, one.metadata]),
      [[id, me.id, {floor: 3}]]);
    assert(!Buffer.from(await witness.exportState()).includes('secret'));
    await assertSameViews(cpp, callsOf(witness));
  },

  async 'the patterns of a former id count as an agent\'s own'() {
    const before = await open({byzantine: 1});
    await before.learn('s', 'a', 1);
    const me = await open({byzantine: 1, formerIds: [before.id]});
    await me.merge(await before.exportState());
    await me.learn('s', 'a', 0);
    assert.deepEqual([me.best('s').visits, me.best('s').value], [2, 0.5]);
  },
});
