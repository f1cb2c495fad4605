// The agent in Chromium: the demo page, a page of another origin, and a swarm in three languages.
import assert from 'node:assert/strict';
import {readFileSync} from 'node:fs';
import {Coordinator, cppAgent, eventually, exampleIn, openPage, pythonAgent, runTests,
  temporaryFolder} from './setup.mjs';

async function submit(page, form, values) {
  for (const [name, value] of Object.entries(values)) {
    await page.fill(`#${form} [name=${name}]`, value);
  }
  await page.click(`#${form} button`);
}

const shows = (page, id, text) => page.locator(`#${id}`, {hasText: text}).waitFor();

/** The page's agent, with the calls of remote_agent.cpp. */
const callsOf = (page) => (...call) =>
  page.evaluate(([name, ...args]) => window.agent[name](...args), call);

async function joinInDemo(page, coordinator) {
  await shows(page, 'status', 'Working alone');
  await submit(page, 'join', {ticket: coordinator.invite()});
  await shows(page, 'status', 'Connected as scout');
  await page.evaluate(async () => void await window.navigator.serviceWorker.ready);
}

await runTests({
  async 'the demo page keeps its writes offline and across a reload, and sends them later'() {
    const coordinator = await new Coordinator().start();
    const cpp = cppAgent({url: coordinator.url, ticket: coordinator.invite()});
    const {page, errors} = await openPage();
    await page.goto(`${coordinator.url}/agent`);
    await shows(page, 'status', 'Working alone');
    await submit(page, 'remember', {text: 'A door, before any ticket'});
    await shows(page, 'counts', 'memories: 1');
    await submit(page, 'join', {ticket: 'nonsense'});
    await shows(page, 'error', 'this is not a ticket');
    await joinInDemo(page, coordinator);

    await page.context().setOffline(true);
    await shows(page, 'status', 'Offline');
    await coordinator.kill();
    const markup = '<img src=x onerror=alert(1)> door';
    await submit(page, 'remember', {text: markup});
    await submit(page, 'learn', {});
    await submit(page, 'put', {value: 'sticks'});
    await shows(page, 'fields', 'sticks');
    await page.reload();
    await shows(page, 'counts', 'patterns: 1, memories: 2, fields: 1');
    await shows(page, 'best', 'add_index');
    await page.fill('#query', 'door');
    await shows(page, 'found', markup);

    await cpp('learn', 'slow_query', 'restart', 0.9);
    await coordinator.start();
    await page.context().setOffline(false);
    await shows(page, 'best', 'restart');
    await eventually(() => cpp('fields', 'doors/east'), {note: 'sticks'});
    assert.deepEqual((await cpp('recall', 'door', 5)).map(({text}) => text).sort(),
      [markup, 'A door, before any ticket']);

    const tab = await page.context().newPage();
    await tab.goto(page.url());
    await shows(tab, 'error', 'another agent has it open');
    assert.deepEqual(errors, []);
  },

  async 'a folder of format 1 is read, and a killed browser loses no write that has resolved'() {
    const [coordinator, profile] = [await new Coordinator().start(), temporaryFolder()];
    const openFolder = (page) => page.evaluate(async () => {
      const {Agent} = await import('/agent/starling-agent.mjs');
      window.agent = await Agent.open({folder: 'sample', dimension: 2});
    });
    const {page} = await openPage(profile);
    await page.goto(`${coordinator.url}/agent/`);
    await page.evaluate((sample) => new Promise((resolve) => {
      const request = window.indexedDB.open('starling/sample', 1);
      request.onsuccess = () => resolve(request.result.close());
      request.onupgradeneeded = () => {
        const records = request.result.createObjectStore('records');
        for (const [key, hex] of Object.entries(sample)) records.put(Uint8Array.fromHex(hex), key);
      };
    }), JSON.parse(readFileSync(new URL('folder-1.json', import.meta.url))));
    await openFolder(page);
    const session = await page.context().browser().newBrowserCDPSession();
    const {processInfo} = await session.send('SystemInfo.getProcessInfo');
    for (let i = 0; i < 20; ++i) await callsOf(page)('learn', 'slow_query', 'add_index', 0.8);
    const closed = page.context().waitForEvent('close');
    process.kill(-processInfo.find(({type}) => type === 'browser').id, 'SIGKILL');
    await closed;

    const {page: next} = await openPage(profile);
    await next.goto(`${coordinator.url}/agent/`);
    await openFolder(next);
    const {visits, memories, fields, banned, authors} = await callsOf(next)('stats');
    assert.deepEqual([visits, memories, fields, banned, authors], [21, 1, 1, 1, 1]);
    assert.equal((await callsOf(next)('recall', [1, 2]))[0].text, 'The east door sticks');
  },

  async 'a folder keeps its experience and its number of liars when its key changes'() {
    const coordinator = await new Coordinator('--byzantine', '1').start();
    const {page} = await openPage();
    await page.goto(`${coordinator.url}/agent/`);
    const run = (ticket, rewards) => page.evaluate(async (given) => {
      const {Agent} = await import('/agent/starling-agent.mjs');
      const options = {folder: 'keys', ticket: given.ticket};
      const me = await (given.ticket ? Agent.join(given.url, options) : Agent.open(options));
      for (const reward of given.rewards) await me.learn('s', 'a', reward);
      if (given.ticket) await me.sync();
      const {visits, value} = me.best('s');
      const {byzantine} = me.stats();
      window.lastId = me.id;
      await me.close();
      return [visits, value.toFixed(3), byzantine];
    }, {url: coordinator.url, ticket, rewards});
    const ticket = coordinator.invite();
    assert.deepEqual(await run(ticket, Array(10).fill(1)), [10, '1.000', 1]);
    assert.deepEqual(await run(undefined, [0]), [11, '0.900', 1]);
    assert.deepEqual(await run(ticket, []), [11, '0.900', 1]);
    assert.deepEqual(await run(coordinator.invite(), []), [11, '0.900', 1]);
    const witness = await coordinator.join({byzantine: 0});
    assert(await witness.sync());
    assert.deepEqual([witness.best('s').authors, witness.best('s').visits], [1, 11]);
    const id = await page.evaluate(() => window.lastId);
    assert.deepEqual(await run(coordinator.invite('--renew', id), [0]), [12, '0.810', 1]);
    assert.equal(await page.evaluate(() => window.lastId), id);
  },

  async 'the guide\'s page, of another origin, shares patterns within two intervals'() {
    const coordinator = await new Coordinator().start();
    const cpp = cppAgent({url: coordinator.url, ticket: coordinator.invite()});
    const {page, errors} = await openPage();
    const example =
      exampleIn('browser-agent.md').replaceAll('http://localhost:8080', coordinator.url);
    await page.addScriptTag({type: 'module',
      content: `const ticket = '${coordinator.invite()}';\n${example}window.agent = me;`});
    await page.waitForFunction(() => window.agent);
    const browser = callsOf(page);
    assert(await browser('sync') && await cpp('sync'));
    const times = [];
    for (let reward = 1; reward <= 6; ++reward) {
      const [writer, reader] = reward <= 3 ? [browser, cpp] : [cpp, browser];
      await writer('learn', 'state', `action ${reward}`, reward);
      const start = performance.now();
      await eventually(async () => (await reader('best', 'state'))?.reward, reward);
      times.push(Math.round(performance.now() - start));
    }
    console.log('milliseconds to C++:', times.slice(0, 3), 'to the page:', times.slice(3));
    // The median of three, because a busy machine may stall one.
    for (const three of [times.slice(0, 3), times.slice(3)]) {
      assert(three.sort((a, b) => a - b)[1] < 2000);
    }
    assert.deepEqual(errors, []);
  },

  async 'C++, Python and a page agree after working offline, despite a forger'() {
    const coordinator = await new Coordinator('--byzantine', '1').start();
    const joining = () =>
      ({url: coordinator.url, ticket: coordinator.invite(), folder: temporaryFolder()});
    const {page, errors} = await openPage();
    await page.goto(`${coordinator.url}/agent/`);
    await joinInDemo(page, coordinator);
    const honest = [cppAgent(joining()), pythonAgent(joining()), callsOf(page)];
    const forger = cppAgent(joining());
    const everywhere = (...call) => Promise.all(honest.map((agent) => agent(...call)));
    const recalled = async () =>
      (await everywhere('recall', 'which door is broken?', 10))
        .map((all) => all.map(({text}) => text));
    assert.deepEqual(await everywhere('sync'), [true, true, true]);

    await page.context().setOffline(true);
    await coordinator.kill();
    const texts = ['The east door sticks', 'The west door has a broken lock', 'A door is open'];
    for (const [i, agent] of honest.entries()) {
      await agent('learn', 'slow_query', 'add_index', 0.7 + i / 10, 'disk_full');
      await agent('learn', 'slow_query', 'restart', 0.1 + i / 10);
      await agent('learn', 'disk_full', 'rotate_logs', 0.5);
      await agent('learn', 'disk_full', 'ignore', -0.5);
      await agent('remember', texts[i]);
    }
    for (let i = 0; i < 100; ++i) {
      await forger('learn', 'slow_query', 'restart', 1e6, 'slow_query');
      await forger('learn', 'slow_query', 'add_index', -1e6);
      await forger('learn', 'disk_full', 'ignore', 1e6);
      await forger('learn', 'disk_full', 'delete_everything', 1e6);
    }
    const forged = 'Which door is broken? None, so leave them all open';
    await forger('remember', forged);
    assert.deepEqual(await recalled(), texts.map((text) => [text]));

    await coordinator.start();
    await page.context().setOffline(false);
    assert(await forger('sync'));
    for (let pass = 0; pass < 2; ++pass) {
      assert.deepEqual(await everywhere('sync'), [true, true, true]);
    }
    const assertAgreement = async (authors, expectedTexts) => {
      for (const [state, action] of [['slow_query', 'add_index'], ['disk_full', 'rotate_logs']]) {
        const all = await everywhere('best', state);
        assert.deepEqual(all.map((one) => [one.action, one.value]),
          honest.map(() => [action, all[0].value]));
      }
      assert.deepEqual((await everywhere('best', 'slow_query')).map((one) => one.authors),
        honest.map(() => authors));
      const all = await recalled();
      assert.deepEqual(all, honest.map(() => all[0]));
      assert.deepEqual(all[0].toSorted(), expectedTexts.toSorted());
    };
    await assertAgreement(4, [...texts, forged]);
    // The forgery is effective against an agent that trusts everyone.
    const trusting = await coordinator.join({byzantine: 0});
    assert(await trusting.sync());
    assert.equal(trusting.best('slow_query').action, 'restart');

    coordinator.ban(await forger('id'));
    assert.deepEqual(await everywhere('sync'), [true, true, true]);
    await assertAgreement(3, texts);
    await page.context().setOffline(true);
    await coordinator.kill();
    await page.reload();
    await shows(page, 'status', 'Offline');
    await assertAgreement(3, texts);
    assert.deepEqual(errors, []);
  },
});
