// What the tests in this folder share. CMakeLists.txt sets the variables that name the programs.
import assert from 'node:assert/strict';
import {execFileSync, spawn} from 'node:child_process';
import {once} from 'node:events';
import {mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {createServer} from 'node:http';
import {createRequire} from 'node:module';
import {networkInterfaces, tmpdir} from 'node:os';
import {join} from 'node:path';
import {createInterface} from 'node:readline';
import {isDeepStrictEqual} from 'node:util';

const {PROGRAM, REMOTE_AGENT, AGENT_MODULE, ONLY = ''} = process.env;
const WAIT_MS_MAX = 60_000;
const TEST_MS_MAX = 180_000;

export const {Agent, AgentError, seaDecrypt, seaEncrypt} = await import(AGENT_MODULE);
export const fromNpm = createRequire(import.meta.url);
export const toHex = (bytes) => Buffer.from(bytes).toString('hex');

/** GUN and Chromium are started only where they can reach nothing but this test's servers. */
export function requireLoopbackOnly() {
  assert.deepEqual(Object.keys(networkInterfaces()), ['lo'], 'run this through loopback_only.sh');
}

let cleanups = [];
export const atEnd = (cleanup) => cleanups.push(cleanup);

/** Runs the tests whose names contain $ONLY one after the other, and ends the process. */
export async function runTests(tests) {
  let failed = 0;
  for (const [name, test] of Object.entries(tests).filter(([one]) => one.includes(ONLY))) {
    const late =
      new Promise((_, reject) => setTimeout(reject, TEST_MS_MAX, new Error('timed out')));
    const error = await Promise.race([test(), late]).then(() => null, (thrown) => thrown);
    console.log(error ? 'FAILED' : 'ok', name, error ?? '');
    if (error) ++failed;
    for (const cleanup of cleanups.reverse()) await cleanup();
    cleanups = [];
  }
  process.exit(failed > 0 ? 1 : 0);
}

/** Waits until `read()` gives `expected`. */
export async function eventually(read, expected = true) {
  const deadline = performance.now() + WAIT_MS_MAX;
  while (!isDeepStrictEqual(await read(), expected)) {
    if (performance.now() > deadline) return assert.deepEqual(await read(), expected);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

export function temporaryFolder() {
  const folder = mkdtempSync(join(tmpdir(), 'starling-'));
  atEnd(() => rmSync(folder, {recursive: true, maxRetries: 10}));
  return folder;
}

/** The first block of JavaScript in a guide. */
export const exampleIn = (guide) => /```js\n([^]*?)```/
  .exec(readFileSync(new URL(`../../../../docs/guides/${guide}`, import.meta.url), 'utf8'))[1];

export function start(command, args, stdio) {
  const child = spawn(command, args, {stdio});
  const exited = once(child, 'exit');
  const kill = (signal = 'SIGKILL') => child.kill(signal) && exited;
  atEnd(kill);
  return {child, kill};
}

/** `starling coordinator`, which keeps its state and its ports across a restart. */
export class Coordinator {
  url = 'http://127.0.0.1:0';
  gunUrl = 'http://127.0.0.1:0/gun';
  state = temporaryFolder();

  constructor(...flags) {
    this.flags = flags;
  }

  async start() {
    const gun = this.flags.includes('--gun-prefix') ? ['--gun', new URL(this.gunUrl).port] : [];
    const {child, kill} = start(PROGRAM, ['coordinator', '--state', this.state, '--listen',
      new URL(this.url).host, ...gun, ...this.flags], ['ignore', 'inherit', 'pipe']);
    this.kill = kill;
    let log = '';
    child.stderr.on('data', (text) => { log += text; });
    await eventually(() => /page at \S+\n/.test(log) || child.exitCode !== null);
    assert.equal(child.exitCode, null, log);
    this.url = /page at (\S+)/.exec(log)[1];
    this.gunUrl = /GUN relay at (\S+)/.exec(log)?.[1];
    return this;
  }

  authorization() {
    return {Authorization: `Bearer ${readFileSync(join(this.state, 'token'), 'utf8').trim()}`};
  }

  #command(...words) {
    return execFileSync(PROGRAM, ['agent', ...words, '--coordinator', this.url],
      {encoding: 'utf8', stdio: 'pipe'}).trim();
  }

  invite(...flags) {
    return this.#command('invite', '--role', 'scout', ...flags);
  }

  ban(id) {
    this.#command('ban', id);
  }

  /** An agent in this process. */
  async join(options = {}) {
    return closedAtEnd(await Agent.join(this.url, {ticket: this.invite(), ...options}));
  }
}

export function closedAtEnd(agent) {
  atEnd(() => agent.close());
  return agent;
}

/** Returns a function that makes one call. */
function remoteAgent(command, ...args) {
  const {child} = start(command, args, ['pipe', 'pipe', 'inherit']);
  const lines = createInterface({input: child.stdout})[Symbol.asyncIterator]();
  return async (...call) => {
    child.stdin.write(`${JSON.stringify(call)}\n`);
    const {value, done} = await lines.next();
    assert(!done, `the agent has ended in ${call[0]}`);
    return JSON.parse(value);
  };
}

export const cppAgent = (options = {}) => remoteAgent(REMOTE_AGENT, JSON.stringify(options));
export const pythonAgent = (options) => remoteAgent('python3',
  join(import.meta.dirname, 'remote_agent.py'), JSON.stringify(options));

/** An empty page of its own origin in a new Chromium, and the list of its uncaught errors. */
export async function openPage(profile = temporaryFolder()) {
  requireLoopbackOnly();
  const context = await fromNpm('playwright-core').chromium
    .launchPersistentContext(profile, {executablePath: '/usr/bin/chromium'});
  atEnd(() => context.close());
  const page = await context.newPage();
  page.setDefaultTimeout(WAIT_MS_MAX);
  const errors = [];
  page.on('pageerror', (error) => errors.push(error.message));
  const site = createServer((_, reply) => reply.end('<!doctype html>')).listen(0, '127.0.0.1');
  await once(site, 'listening');
  atEnd(() => site.close());
  await page.goto(`http://localhost:${site.address().port}/`);
  return {page, errors};
}
