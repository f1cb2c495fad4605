// The public interface; starling-agent.d.mts describes each call.
import {AgentError} from './bytes.mjs';
import {Connection, SWARM_SETTINGS, channelUrl} from './connection.mjs';
import {RESERVED_NODES, checkMetadata, checkReward, checkText, checkVector, invalid}
  from './entries.mjs';
import {checkVectorSpace, loadFolder} from './folder.mjs';
import {subtle} from './identity.mjs';
import {Sequence} from './link.mjs';
import {caseFolded, hashingEmbedding, isSupplied, searchMemories, searchedVector, storedMemory}
  from './memories.mjs';
import {encode} from './msgpack.mjs';
import {agentOptions, checkAuthorId, checkIds, checkInteger, withDefaults} from './options.mjs';
import {decodeState, encodeState} from './records.mjs';
import {noCounts} from './replica.mjs';
import {NO_STORE, openStore} from './store.mjs';

const PROBE_INTERVAL_MS = 50;
/** How long `close` waits for the coordinator to confirm the latest writes. */
const CLOSE_WAIT_MS = {withFolder: 1000, withoutFolder: 5000};
const OPENING = Symbol('opening');

export class Agent extends EventTarget {
  #steps = new Sequence();
  #watches = new Set();
  #warnings = new Set();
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
    const {folder, syncIntervalMs} = agent.#options;
    subtle();
    const store = folder === null ? NO_STORE : await openStore(folder);
    const {replica, writer} = await loadFolder(store, agent.#options).catch((error) => {
      store.close();
      throw error;
    });
    [agent.#replica, agent.#writer] = [replica, writer];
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

  #warnOnce(code, message) {
    if (!this.#warnings.has(message)) this.#options.onWarning(new AgentError(code, message));
    this.#warnings.add(message);
  }

  /** The `byzantine` in effect is stored, so that it also holds after a start offline. */
  async #takeSettings(settings) {
    checkVectorSpace(this.#options, settings, 'the swarm');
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
      if (await this.#writer.settle()) await this.#tick();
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
    if (this.#replica.unsigned.size > 0) {
      this.#warnOnce('ticket_expired',
        'the ticket has expired; writes stay in the folder, and are shared after its renewal');
    }
    for (const kind of [...this.#replica.authors.values()].flatMap((one) => [...one.evicted])) {
      this.#warnOnce('quota_exceeded',
        `an author exceeds its quota, so its oldest ${kind} are dropped`);
    }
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

  #embed(text, folds = false) {
    const {dimension, embedder} = this.#options;
    checkText('a text', text, 2 ** 20);
    if (embedder === 'hashing') return hashingEmbedding(folds ? caseFolded(text) : text, dimension);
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

  #content(text, numbers, metadata) {
    checkMetadata(metadata);
    const content = {...text !== undefined && {text}, ...metadata && {metadata: {...metadata}}};
    if (text === undefined && numbers === undefined && metadata) return content;
    return {...content, embedder: this.#options.embedder,
      vector: numbers === undefined ? this.#embed(text) : this.#vectorFrom(numbers)};
  }

  async remember(text, numbers, metadata) {
    const content = this.#content(text, numbers, metadata);
    return this.#write(() => this.#writer.remember(content));
  }

  async update(id, changes) {
    checkAuthorId(id);
    const {text, vector, metadata} =
      withDefaults(changes, {text: undefined, vector: undefined, metadata: undefined});
    const content = this.#content(text, vector, metadata);
    return this.#write(() => this.#writer.remember(content, id));
  }

  async forget(ids) {
    const all = [ids].flat();
    checkIds('ids', all);
    await this.#write(() => this.#writer.forget(all));
  }

  /** Returns `{author, entry}` for each author of each memory that passes, sorted by author. */
  #copies(authors, where) {
    this.#checkOpen();
    checkIds('authors', authors);
    checkMetadata(where);
    const wanted = Object.entries(where);
    return this.#replica.sortedAuthors().filter(({name}) => authors?.includes(name) ?? true)
      .flatMap((one) => [...one.entries('memories')].map((entry) => ({author: one.name, entry})))
      .filter(({entry}) => wanted.every(([name, value]) => entry.metadata?.[name] === value));
  }

  memories(filter = {}) {
    const {ids, authors, where, contains, since, before, offset, count} = withDefaults(filter,
      {ids: null, authors: null, where: {}, contains: '', since: 0, before: Infinity, offset: 0,
        count: 0});
    checkIds('ids', ids);
    checkInteger('offset', offset, 0, Number.MAX_SAFE_INTEGER);
    checkInteger('count', count, 0, Number.MAX_SAFE_INTEGER);
    if (isNaN(since) || isNaN(before)) throw invalid('a time is in milliseconds since 1970');
    return this.#copies(authors, where).map(storedMemory).filter(({id, text, time}) =>
      (ids?.includes(id) ?? true) && text.includes(contains) && time >= since && time < before)
      .sort((a, b) => b.time - a.time).slice(offset, offset + (count || Infinity));
  }

  recall(query, count = 5, options = {}) {
    const {authors, perAuthorMax, where} =
      withDefaults(options, {authors: null, perAuthorMax: 0, where: {}});
    checkInteger('count', count, 1, 10_000);
    checkInteger('perAuthorMax', perAuthorMax, 0, Number.MAX_SAFE_INTEGER);
    const [{settings}, isText] = [this.#replica, typeof query === 'string'];
    const copies = this.#copies(authors, where)
      .map((copy) => ({...copy, vector: searchedVector(copy.entry, settings)}));
    if (copies.some((copy) => !copy.vector)) {
      this.#warnOnce('wrong_dimension', 'memories of another embedder are listed, not recalled');
    }
    const vector = isText ? this.#embed(query, settings.folds) : this.#vectorFrom(query);
    const found = searchMemories(copies.filter((copy) => copy.vector), vector, count, perAuthorMax);
    const supplied = ({entry}) => isSupplied(entry, settings);
    if (isText && found.some(supplied)) {
      const cause = 'memories were stored with vectors of their own, which a hashed text cannot ' +
        "be compared with; pass the query's vector from the same model";
      if (copies.every(supplied)) throw new AgentError('wrong_dimension', `the ${cause}`);
      this.#warnOnce('wrong_dimension', `some ${cause}`);
    }
    return found.map((copy) => ({...storedMemory(copy), cosine: copy.cosine, precision: 32}));
  }

  graph(node) {
    checkText('a node', node);
    const put = async (field, value) => {
      checkText('a field', field);
      if (RESERVED_NODES.includes(node)) throw invalid(`the node ${node} is reserved`);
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
    const all = (kind) => [...authors.values()].flatMap((author) => [...author.entries(kind)]
      .filter(({node}) => !RESERVED_NODES.includes(node))
      .map((entry) => (kind === 'patterns' ? author.pattern(entry.key, settings.step) : entry)));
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
      await this.#writer.settle();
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
