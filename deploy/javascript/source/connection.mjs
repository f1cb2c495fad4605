// Keeps an agent connected to its coordinator, and dials again after each loss.
import {AgentError, toHex} from './bytes.mjs';
import {invalid} from './entries.mjs';
import {KEY} from './identity.mjs';
import {Link, isPermanent} from './link.mjs';
import {decode, pack, wire} from './msgpack.mjs';
import {SAFE_INTEGER} from './records.mjs';
import {Synchronizer} from './synchronizer.mjs';

const CHANNEL_PATH = '/api/v1/knowledge';
const REDIAL_MS_MIN = 100;
const REDIAL_MS_MAX = 5000;
/** Begins the messages between an agent and its coordinator that are not about logs. */
const AGENT_MESSAGE_MARKER = 0xc1;
const PROBE_INDEX = 2;
export const SWARM_SETTINGS =
  wire.struct({dimension: SAFE_INTEGER, embedder: wire.text, byzantine: SAFE_INTEGER});
const AGENT_MESSAGE = wire.variant({settings: SWARM_SETTINGS, heartbeat: wire.struct({}),
  probe: wire.struct({}), probeReply: wire.struct({number: SAFE_INTEGER, digest: KEY})});
const AGENT_MESSAGE_KINDS = 4;

export function channelUrl(text) {
  const parts = /^(?:ws|http)(s?):\/\/([^/?#@\s]+)([^?#\s]*?)\/?$/.exec(String(text));
  if (parts) return `ws${parts[1]}://${parts[2]}${parts[3]}${CHANNEL_PATH}`;
  throw invalid(`"${text}" is not a URL of the form ws, wss, http or https://HOST:PORT[/PREFIX]`);
}

export class Connection {
  /** The present link's, once it has joined. */
  synchronizer = null;
  /** Why the last link failed or ended; null while one is up. */
  problem = null;
  /** Whether it has stopped dialing. */
  ended = false;
  #link = null;
  #redialMs = REDIAL_MS_MIN;
  #probes = 0;
  #matchedProbe = 0;
  #owner; #timer;
  #onOnline = () => this.#dial();
  #onOffline = () => this.#link?.close(new AgentError('link_closed', 'the browser is offline'));

  /**
   * `owner` has `url`, `ticket`, `WebSocket` and `replica`; `run(step)`, which runs a step between
   * the agent's others; and `onSettings(settings)`, `onWarning(error)` and `onChange()`.
   */
  constructor(owner) {
    this.#owner = owner;
    globalThis.addEventListener?.('online', this.#onOnline);
    globalThis.addEventListener?.('offline', this.#onOffline);
    this.#dial();
  }

  /** The other side's id while a link is up. */
  get peer() {
    return this.synchronizer && toHex(this.#link.peer);
  }

  /** Asks for the coordinator's digest. Returns the number to pass to `hasMatched`. */
  probe() {
    this.#probes += 1;
    this.#link?.send(Uint8Array.of(AGENT_MESSAGE_MARKER, ...pack([PROBE_INDEX, [this.#probes]])));
    return this.#probes;
  }

  /** Whether the answer to that probe, or to a later one, has equalled the replica's digest. */
  hasMatched(probe) {
    return this.#matchedProbe >= probe;
  }

  async close() {
    this.#end();
    await this.#link?.close(new AgentError('disconnected', 'the agent was closed'));
  }

  #end() {
    this.ended = true;
    clearTimeout(this.#timer);
    globalThis.removeEventListener?.('online', this.#onOnline);
    globalThis.removeEventListener?.('offline', this.#onOffline);
  }

  #dial() {
    if (this.#link || this.ended) return;
    clearTimeout(this.#timer);
    const owner = this.#owner;
    let socket;
    try {
      socket = new owner.WebSocket(owner.url);
    } catch (error) {  // such as ws: from a page of https:
      this.problem = invalid(`${owner.url} cannot be opened: ${error.message}`);
      this.#end();
      return;
    }
    const link = new Link(socket, owner.ticket, {
      joined: () => owner.run(() => link === this.#link && this.#onJoined(link)),
      message: (bytes) => owner.run(() => link === this.#link && this.#onMessage(bytes)),
      closed: (error) => this.#onClosed(error),
    });
    this.#link = link;
  }

  async #onJoined(link) {
    this.problem = null;
    this.#redialMs = REDIAL_MS_MIN;
    this.synchronizer = new Synchronizer(this.#owner.replica, (bytes) => link.send(bytes));
    await this.synchronizer.tick();
  }

  async #onMessage(bytes) {
    const {synchronizer} = this;
    if (bytes[0] !== AGENT_MESSAGE_MARKER) {
      const rejection = await synchronizer.receive(bytes);
      if (rejection && rejection.code !== 'banned') this.#owner.onWarning(rejection);
    } else if (bytes[2] < AGENT_MESSAGE_KINDS) {
      const message = decode(AGENT_MESSAGE, bytes.subarray(1));
      if (message.kind === 'settings') await this.#owner.onSettings(message);
      if (message.kind === 'probeReply' && await synchronizer.matches(message.digest)) {
        this.#matchedProbe = Math.min(message.number, this.#probes);
      }
    }
  }

  #onClosed(error) {
    this.#link = null;
    this.synchronizer = null;
    this.problem = error;
    if (isPermanent(error) || error.code === 'wrong_dimension') {
      this.#end();
      this.#owner.onWarning(error);
    } else if (!this.ended) {
      // The jitter keeps pages from dialing all at once when the coordinator returns.
      this.#timer = setTimeout(() => this.#dial(), this.#redialMs * (0.5 + Math.random() / 2));
      this.#redialMs = Math.min(2 * this.#redialMs, REDIAL_MS_MAX);
    }
    this.#owner.onChange();
  }
}
