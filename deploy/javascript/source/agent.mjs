// The public interface; starling-agent.d.mts describes each call.
import {AgentError, toHex} from './bytes.mjs';
import {Connection, SWARM_SETTINGS, channelUrl} from './connection.mjs';
import {checkReward, checkText, checkVector, invalid} from './entries.mjs';
import {Identity, parseTicket, randomBytes, subtle} from './identity.mjs';
import {Sequence} from './link.mjs';
import {hashingEmbedding, searchMemories} from './memories.mjs';
import {decode, encode} from './msgpack.mjs';
import {agentOptions, checkAuthorId, checkInteger, withDefaults} from './options.mjs';
import {decodeState, encodeState} from './records.mjs';
import {Replica, mayWrite, noCounts} from './replica.mjs';
import {NO_STORE, openStore} from './store.mjs';
import {Writer} from './writer.mjs';

const QUOTA = {patterns: 10_000, memories: 10_000, fields: 100_000, bytes: 128 * 2 ** 20};
const PROBE_INTERVAL_MS = 50;
/** How long `close` waits for the coordinator to confirm the latest writes. */
const CLOSE_WAIT_MS = {withFolder: 1000, withoutFolder: 5000};
const OPENING = Symbol('opening');

/** The identity of an agent without a ticket stays in its folder. */
async function loneTicket(store, stored) {
  const secret = stored.get('secret') ?? randomBytes(32);
  if (!stored.has('secret')) await store.commit([['secret', secret]]);
  return {identity: await Identity.from(secret)};
}

export class Agent extends EventTarget {
  #steps = new Sequence();
  #watches = new Set();
  #connection = null;
  #closing = null;
  #isDisconnecting = false;
  #confirmedWrites = 0;
  #reported = '';
  #options; #replica; #writer; #timer;

  constructor(key) {
    if (key !== OPENING) throw invalid('make an agent with Agent.open or Agent.join');
    super();
  }

  static async open(options = {}) {
    const agent = new Agent(OPENING);
    agent.#options = agentOptions(options);
    const {ticket: text, folder, syncIntervalMs} = agent.#options;
    subtle();
    const ticket = text === null ? null : await parseTicket(text);
    if (ticket && !mayWrite(ticket.invitation.role)) {
      throw new AgentError('not_authorised', `the ticket's role "${ticket.invitation.role}" is ` +
        'not that of an agent (accepted: worker, specialist, scout)');
    }
    const store = folder === null ? NO_STORE : await openStore(folder);
    await agent.#load(store, ticket).catch((error) => {
      store.close();
      throw error;
    });
    const tick = () => agent.#run(() => agent.#tick()).catch(agent.#options.onWarning);
    agent.#timer = setInterval(tick, syncIntervalMs || 1000);
    agent.#timer.unref?.();
    return agent;
  }

  static async join(url, options = {}) {
    const address = channelUrl(url);
    const {ticket, WebSocket, onWarning} = agentOptions(options);
    if (ticket === null) {
      throw invalid('joining needs a ticket; `starling agent invite` prints one');
    }
    if (typeof WebSocket !== 'function') {
      throw invalid('there is no global WebSocket; pass a class as the option WebSocket');
    }
    const agent = await Agent.open(options);
    const replica = agent.#replica;
    agent.#connection = new Connection({url: address, WebSocket, replica, onWarning,
      ticket: {identity: replica.identity, invitation: replica.invitation},
      run: (step) => agent.#runForLink(step),
      onSettings: (settings) => agent.#takeSettings(settings),
      onChange: () => agent.#report()});
    return agent;
  }

  async #load(store, ticket) {
    const {byzantine, discount, dimension, embedder} = this.#options;
    const stored = await store.load();
    const last = stored.has('settings') ? decode(SWARM_SETTINGS, stored.get('settings')) : null;
    const settings =
      {byzantine: byzantine ?? last?.byzantine ?? 0, discount, dimension, embedder, quota: QUOTA};
    const replica = new Replica(ticket ?? await loneTicket(store, stored), settings, store);
    this.#replica = replica;
    this.#writer = new Writer(replica);
    if (last && stored.has('has-memories')) this.#checkVectorSpace(last, 'the folder');
    await replica.save([['settings',
      encode(SWARM_SETTINGS, {dimension, embedder, byzantine: settings.byzantine})]]);
    await replica.load(stored);
    const lastOwner = stored.has('owner') ? toHex(stored.get('owner')) : this.id;
    const former = [...stored.keys()].filter((key) => key.startsWith('former/'));
    replica.formerIds =
      [lastOwner, ...former.map((key) => key.slice('former/'.length)), ...this.#options.formerIds];
    if (lastOwner !== this.id) await replica.save([[`former/${lastOwner}`, new Uint8Array()]]);
    const hadNoTicket = ticket && stored.has('secret');
    await this.#writer.load(stored,
      hadNoTicket ? (await loneTicket(store, stored)).identity.name : null, lastOwner);
  }

  #checkVectorSpace({dimension, embedder}, whose) {
    const own = this.#options;
    if (dimension === own.dimension && embedder === own.embedder) return;
    throw new AgentError('wrong_dimension', `${whose} has vectors of ${dimension} numbers from ` +
      `"${embedder}", and this agent of ${own.dimension} from "${own.embedder}"; set the options ` +
      'dimension and embedder');
  }

  /** The `byzantine` in effect is stored, so that it also holds after a start offline. */
  async #takeSettings(settings) {
    this.#checkVectorSpace(settings, 'the swarm');
    const byzantine = this.#options.byzantine ?? settings.byzantine;
    await this.#replica.save([['settings', encode(SWARM_SETTINGS, {...settings, byzantine})]]);
    this.#replica.settings.byzantine = byzantine;
    ++this.#replica.revision;
  }

  #checkOpen() {
    if (this.#closing) throw invalid('the agent is closed');
  }

  /** Runs a step after all earlier ones, and then reports what it has changed. */
  #run(step) {
    this.#checkOpen();
    return this.#steps.add(step).finally(() => this.#report());
  }

  /** The link's steps go on while `close` waits for the coordinator. */
  #runForLink(step) {
    if (this.#isDisconnecting) return null;
    return this.#steps.add(async () => {
      await step();
      // At once, so that the logs do not look complete to `sync` before they are.
      if (await this.#writer.continuePatterns()) await this.#flush();
    }).finally(() => this.#report());
  }

  #write(step) {
    return this.#run(async () => {
      // A coordinator disconnects a banned agent, so the record of the ban may never arrive.
      if (this.#connection?.problem?.code === 'banned') throw this.#connection.problem;
      const result = await step();
      if (this.#options.syncIntervalMs === 0) await this.#flush();
      return result;
    });
  }

  async #flush() {
    await this.#writer.seal();
    const batches = this.#writer.takeUnsent();
    await this.#connection?.synchronizer?.push(batches);
  }

  async #tick() {
    await this.#flush();
    await this.#connection?.synchronizer?.tick();
  }

  #report() {
    if (this.#closing) return;
    for (const check of this.#watches) queueMicrotask(check);
    const state = `${this.#replica.revision} ${this.#connection?.problem?.message} ` +
      Boolean(this.#connection?.synchronizer);
    if (state === this.#reported) return;
    this.#reported = state;
    this.dispatchEvent(new Event('change'));
  }

  get id() {
    return this.#replica.identity.name;
  }

  get role() {
    return this.#replica.invitation?.role ?? '';
  }

  async learn(state, action, reward, nextState = '') {
    checkText('a state', state);
    checkText('an action', action);
    checkReward(reward);
    checkText('a next state', nextState, 1024, 0);
    await this.#write(() => this.#writer.learn(state, action, reward, nextState));
  }

  best(state, actions = null) {
    this.#checkOpen();
    checkText('a state', state);
    if (!Array.isArray(actions ?? [])) throw invalid('actions must be an array of texts');
    const known = this.#replica.estimates(state);
    const offered = actions === null ? known
      : actions.flatMap((action) => known.filter((estimate) => estimate.action === action));
    return offered.reduce((best, one) =>
      (best === null || one.value > best.value ? one : best), null);
  }

  #embed(text) {
    const {dimension, embedder} = this.#options;
    checkText('a text', text, 2 ** 20);
    if (embedder === 'hashing') return hashingEmbedding(text, dimension);
    throw invalid(`this module cannot run the embedder "${embedder}"; pass a vector`);
  }

  #vectorFrom(numbers) {
    const isList = Array.isArray(numbers) || ArrayBuffer.isView(numbers);
    if (!isList || !numbers.every?.((number) => typeof number === 'number')) {
      throw invalid('a vector must be an array of numbers');
    }
    if (numbers.length !== this.#options.dimension) {
      throw new AgentError('wrong_dimension',
        `the vector has ${numbers.length} numbers; the dimension is ${this.#options.dimension}`);
    }
    const vector = Float32Array.from(numbers);
    checkVector(vector);
    return vector;
  }

  async remember(text, numbers) {
    const vector = numbers === undefined ? this.#embed(text) : this.#vectorFrom(numbers);
    return this.#write(() => this.#writer.remember(text, vector));
  }

  recall(query, count = 5, options = {}) {
    this.#checkOpen();
    const {authors, perAuthorMax} = withDefaults(options, {authors: null, perAuthorMax: 0});
    checkInteger('count', count, 1, 10_000);
    checkInteger('perAuthorMax', perAuthorMax, 0, Number.MAX_SAFE_INTEGER);
    if (!Array.isArray(authors ?? [])) throw invalid('authors must be an array of ids');
    authors?.forEach(checkAuthorId);
    const admitted = this.#replica.sortedAuthors()
      .filter(({name}) => authors === null || authors.includes(name));
    const vector = typeof query === 'string' ? this.#embed(query) : this.#vectorFrom(query);
    return searchMemories(admitted, vector, count, perAuthorMax);
  }

  graph(node) {
    checkText('a node', node);
    const put = async (field, value) => {
      checkText('a field', field);
      const isObject = typeof value === 'object' && value !== null;
      const copy = isObject ? Object.freeze({...value}) : value;
      await this.#write(() => this.#writer.put(node, field, copy));
    };
    const get = (field) => {
      this.#checkOpen();
      if (field === undefined) return Object.fromEntries(this.#values(node));
      checkText('a field', field);
      return this.#replica.field(node, field)?.value ?? null;
    };
    return {name: node, put, get, link: (field, target) => put(field, {'#': target}),
      erase: (field) => put(field, null), watch: (callback) => this.#watch(node, callback)};
  }

  #values(node) {
    return new Map(this.#replica.fields(node).filter(({value}) => value !== null)
      .map(({field, value}) => [field, value]));
  }

  #watch(node, callback) {
    this.#checkOpen();
    if (typeof callback !== 'function') throw invalid('watch takes a function');
    let seen = this.#values(node);
    const check = () => {
      if (!this.#watches.has(check)) return;
      const before = seen;
      seen = this.#values(node);
      for (const field of new Set([...before.keys(), ...seen.keys()])) {
        const value = seen.get(field) ?? null;
        if (JSON.stringify(value) !== JSON.stringify(before.get(field) ?? null)) {
          callback(field, value);
        }
      }
    };
    this.#watches.add(check);
    return () => void this.#watches.delete(check);
  }

  stats() {
    this.#checkOpen();
    const {authors, bans, unsigned, rejectedRecords, settings} = this.#replica;
    const all = (kind) => [...authors.values()].flatMap((author) => [...author.entries(kind)]);
    const [patterns, memories, fields] = ['patterns', 'memories', 'fields'].map(all);
    const distinct = (entries, part = 'key') => new Set(entries.map((entry) => entry[part])).size;
    const total = (list, part) => [...list].reduce((sum, one) => sum + one[part], 0);
    const coordinator = this.#connection?.peer;
    return {agents: new Set([this.id, coordinator ?? this.id, ...authors.keys()]).size,
      authors: authors.size, patterns: distinct(patterns), visits: total(patterns, 'visits'),
      memories: distinct(memories), nodes: distinct(fields, 'node'), fields: distinct(fields),
      batches: total(authors.values(), 'batchCount'),
      logBytes: total(authors.values(), 'batchBytes'),
      unsignedEntries: unsigned.size, banned: bans.size, rejectedRecords,
      connected: coordinator ? 1 : 0, byzantine: settings.byzantine, dimension: settings.dimension,
      embedder: settings.embedder, problem: this.#connection?.problem?.message ?? ''};
  }

  async exportState() {
    return this.#run(async () => {
      await this.#flush();
      return encodeState(this.#replica.records());
    });
  }

  export_state() {
    return this.exportState();
  }

  async merge(exported) {
    const bytes = exported instanceof ArrayBuffer ? new Uint8Array(exported) : exported;
    // The records are views, so they must not share the caller's bytes.
    const records = decodeState(bytes instanceof Uint8Array ? new Uint8Array(bytes) : null);
    return this.#run(async () => {
      const counts = noCounts();
      for (const record of records) await this.#replica.accept(record, counts);
      await this.#replica.save();
      await this.#writer.continuePatterns();
      return counts;
    });
  }

  async ban(author, reason = 'by hand') {
    checkAuthorId(author);
    checkText('a reason', reason, 512, 0);
    await this.#run(() => this.#replica.banLocally(author, reason));
  }

  async sync(timeoutMs = 30_000) {
    if (!this.#connection) throw invalid('only an agent that has joined a swarm can sync');
    checkInteger('timeoutMs', timeoutMs, 0, Number.MAX_SAFE_INTEGER);
    await this.#run(() => this.#tick());
    return this.#confirm(timeoutMs);
  }

  /** Waits until the coordinator holds the same logs. */
  async #confirm(timeoutMs) {
    const connection = this.#connection;
    const deadline = performance.now() + timeoutMs;
    const signedWrites = this.#replica.unsigned.size === 0 ? this.#writer.writes : 0;
    const first = connection.probe();
    do {
      if (connection.ended) throw connection.problem;
      await new Promise((resolve) => setTimeout(resolve, PROBE_INTERVAL_MS));
      if (connection.hasMatched(first)) {
        this.#confirmedWrites = Math.max(this.#confirmedWrites, signedWrites);
        return true;
      }
      connection.probe();
    } while (performance.now() < deadline);
    return false;
  }

  async #deliverLastWrites() {
    await this.#steps.add(() => this.#flush());
    if (!this.#connection || this.#confirmedWrites === this.#writer.writes) return;
    const hasFolder = this.#options.folder !== null;
    const waitMs = hasFolder ? CLOSE_WAIT_MS.withFolder : CLOSE_WAIT_MS.withoutFolder;
    if (await this.#confirm(waitMs).catch(() => false) || hasFolder) return;
    const {problem} = this.#connection;
    this.#options.onWarning(new AgentError('disconnected', 'the coordinator has not confirmed ' +
      'the latest writes, and without a folder they may be lost' +
      (problem ? `: ${problem.message}` : '')));
  }

  close() {
    clearInterval(this.#timer);
    this.#watches.clear();
    this.#closing ??= this.#deliverLastWrites().finally(async () => {
      this.#isDisconnecting = true;
      await this.#steps.add(() => {});
      await this.#connection?.close();
      this.#replica.store.close();
    });
    return this.#closing;
  }
}
