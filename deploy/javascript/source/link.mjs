// One session of the peer protocol over a WebSocket (docs/protocols/peers.md).
import {AgentError, concat, equalBytes} from './bytes.mjs';
import {Envelopes} from './envelopes.mjs';
import {INVITATION, KEY, SIGNATURE, keyPair, randomBytes, verifyInvitation, verifyStatement}
  from './identity.mjs';
import {decode, encode, malformed, unpack, wire} from './msgpack.mjs';

const HELLO_TAG = 'starling/peer hello/1';
const HELLO_MARKER = 0xc1;
const HELLO = wire.struct({version: wire.unsigned, network: wire.text, key: KEY, agreement: KEY,
  ephemeral: KEY, signature: SIGNATURE});
const CONTROL = wire.variant({
  credentials: wire.struct({invitations: wire.list(INVITATION, 1), clock: wire.integer,
    silenceMaxMs: wire.unsigned}),
  heartbeat: wire.struct({}),
  goodbye: wire.struct({reason: wire.unsigned, detail: wire.text}),
});
const CONTROL_KINDS = 3;
const CONTROL_ENVELOPE = 1;
const MESSAGE_ENVELOPE = 2;
const CLOSE_REASONS = ['disconnected', 'link_closed', 'silent', 'handshake_timeout',
  'protocol_error', 'wrong_version', 'wrong_network', 'unexpected_peer', 'not_admitted',
  'ticket_expired', 'ticket_foreign', 'ticket_altered', 'banned', 'too_many_sessions'];
const FRAME_BYTES_MAX = 2 ** 20 + 1024;
const BACKLOG_BYTES_MAX = 256 * 2 ** 20;
const HANDSHAKE_MS_MAX = 20_000;
const SILENCE_MS_MAX = 30_000;

/** Whether dialing again cannot help after this error. */
export const isPermanent = (error) => CLOSE_REASONS.slice(5, 13).includes(error.code);

/** Runs asynchronous steps one at a time, in the order in which they were added. */
export class Sequence {
  #last = Promise.resolve();

  add(step) {
    const result = this.#last.then(step);
    this.#last = result.catch(() => {});
    return result;
  }
}

/** Calls `events.joined()`, then `events.message(bytes)`, and at last `events.closed(error)`. */
export class Link {
  #state = 'hello';  // then 'credentials', 'admitted', 'joined' and 'closed'
  #receiving = new Sequence();
  #sending = new Sequence();
  #started = performance.now();
  #lastSent = this.#started;
  #lastReceived = this.#started;
  #heartbeatMs = SILENCE_MS_MAX / 6;
  #backlogBytes = 0;
  #socket; #ticket; #events; #timer; #ephemeral; #envelopes;

  constructor(socket, ticket, events) {
    this.#socket = socket;
    this.#ticket = ticket;
    this.#events = events;
    const step = (work) => this.#receiving.add(() => this.#state === 'closed' || work())
      .catch((error) => this.close(error));
    const lost = () =>
      step(() => this.close(new AgentError('link_closed', 'the connection ended')));
    socket.binaryType = 'arraybuffer';
    socket.onopen = () => step(() => this.#sendHello());
    socket.onclose = lost;
    socket.onerror = lost;
    socket.onmessage = ({data}) => {
      const frame = new Uint8Array(typeof data === 'string' ? 0 : data);
      this.#backlogBytes += frame.length;
      if (frame.length > FRAME_BYTES_MAX || this.#backlogBytes > BACKLOG_BYTES_MAX) {
        this.close(new AgentError('protocol_error', 'the other side sent more than the limit'));
      }
      step(() => this.#receive(frame));
    };
    this.#timer = setInterval(() => this.#keepAlive(), 1000);
  }

  /** The other side's peer id. */
  get peer() {
    return this.#envelopes.peer;
  }

  send(payload) {
    if (this.#state === 'joined') this.#seal(MESSAGE_ENVELOPE, payload);
  }

  /** Resolves when what was sent before has been handed to the socket. */
  close(error, byPeer = false) {
    if (this.#state === 'closed') return this.#sending.add(() => {});
    this.#state = 'closed';
    clearInterval(this.#timer);
    if (this.#envelopes && !byPeer) {
      const reason = CLOSE_REASONS.indexOf(error.code);
      this.#sendControl({kind: 'goodbye', detail: error.message.slice(0, 128),
        reason: reason < 0 ? CLOSE_REASONS.indexOf('protocol_error') : reason});
    }
    this.#events.closed(error);
    return this.#sending.add(() => this.#socket.close());
  }

  #seal(kind, payload, signed = false) {
    this.#lastSent = performance.now();
    const age = Math.floor(1000 * (this.#lastSent - this.#started));
    this.#sending.add(async () => {
      const frame = await this.#envelopes.seal(kind, payload, age, signed);
      if (this.#socket.readyState === 1) this.#socket.send(frame);
    }).catch((error) => this.close(error));
  }

  #sendControl(control) {
    this.#seal(CONTROL_ENVELOPE, encode(CONTROL, control), control.kind === 'credentials');
  }

  #keepAlive() {
    const now = performance.now();
    if (this.#state !== 'joined') {
      if (now - this.#started < HANDSHAKE_MS_MAX) return;
      this.close(new AgentError('handshake_timeout', 'the handshake took longer than 20 s'));
    } else if (now - this.#lastReceived >= SILENCE_MS_MAX) {
      this.close(new AgentError('silent', 'nothing arrived for 30 s'));
    } else if (now - this.#lastSent >= this.#heartbeatMs) {
      this.#sendControl({kind: 'heartbeat'});
    }
  }

  async #sendHello() {
    const {identity, invitation} = this.#ticket;
    this.#ephemeral = await keyPair('X25519', randomBytes(32));
    const hello = await identity.signStatement(HELLO_TAG, HELLO, {version: 1,
      network: invitation.network, key: identity.key, agreement: identity.agreement.public,
      ephemeral: this.#ephemeral.public});
    this.#socket.send(concat([Uint8Array.of(HELLO_MARKER), encode(HELLO, hello)]));
  }

  async #receiveHello(bytes) {
    const {identity, invitation} = this.#ticket;
    const fields = unpack(bytes);
    if (fields?.[0] !== 1) {
      throw new AgentError('wrong_version', 'the other side speaks another version than 1');
    }
    const hello = HELLO.read(fields);
    if (!await verifyStatement(HELLO_TAG, HELLO, hello, hello.key)) {
      throw malformed('the hello has a bad signature');
    }
    if (hello.network !== invitation.network) {
      throw new AgentError('wrong_network', `the other side belongs to the network ` +
        `"${hello.network}", and the ticket to "${invitation.network}"`);
    }
    if (equalBytes(hello.key, identity.key)) {
      throw new AgentError('unexpected_peer', 'both ends use the same ticket; give each its own');
    }
    this.#envelopes = await Envelopes.agree(identity, this.#ephemeral, hello);
    this.#ephemeral = null;
    if (this.#state === 'closed') return;
    this.#state = 'credentials';
    this.#sendControl({kind: 'credentials', invitations: [invitation],
      clock: Math.floor(Date.now() / 1000), silenceMaxMs: SILENCE_MS_MAX});
  }

  /** Accepts the ticket's inviter, and its guests. */
  async #admit({invitations: [shown], silenceMaxMs}) {
    const {inviter, network} = this.#ticket.invitation;
    const isGuest = shown && equalBytes(shown.inviter, inviter) && shown.network === network &&
      equalBytes(shown.guest, this.peer) && shown.expires > Date.now() / 1000 &&
      await verifyInvitation(shown);
    if (!isGuest && !equalBytes(this.#envelopes.peerKey, inviter)) {
      throw new AgentError('not_admitted', 'the other side did not issue this ticket, and has no ' +
        'valid ticket from the same coordinator');
    }
    if (this.#state === 'closed') return;
    this.#heartbeatMs = Math.min(Number(silenceMaxMs) / 6, 15_000);
    this.#state = 'admitted';
    this.#sendControl({kind: 'heartbeat'});
  }

  async #receive(frame) {
    this.#backlogBytes -= frame.length;
    if (frame[0] === HELLO_MARKER) {
      if (this.#state === 'hello') await this.#receiveHello(frame.subarray(1));
      return;
    }
    if (this.#state === 'hello') throw malformed('the other side sent no hello');
    const {kind, signed, payload} = await this.#envelopes.open(frame);
    this.#lastReceived = performance.now();
    // Topics and content have higher indexes, and a page uses neither.
    const control =
      kind === CONTROL_ENVELOPE && payload[1] < CONTROL_KINDS ? decode(CONTROL, payload) : {};
    if (control.kind === 'goodbye') {
      const code = CLOSE_REASONS[control.reason] ?? 'disconnected';
      this.close(new AgentError(code, control.detail || 'the other side ended the session'), true);
    } else if (control.kind === 'credentials') {
      if (signed && this.#state === 'credentials') await this.#admit(control);
    } else {
      if (this.#state === 'admitted') {
        this.#state = 'joined';
        await this.#events.joined();
      }
      if (this.#state !== 'joined') return;
      // A hidden page's timers run about once a minute, but its socket's events are not delayed.
      this.#keepAlive();
      if (kind === MESSAGE_ENVELOPE) await this.#events.message(payload);
    }
  }
}
