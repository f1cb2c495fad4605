/** An author's id: the SHA-256 of its key, as 64 hexadecimal digits. */
export type AuthorId = string;
export type Link = {readonly '#': string};
export type FieldValue = null | boolean | number | string | Link;
export type Metadata = Record<string, boolean | number | string>;
export type Vector = readonly number[] | Float32Array | Float64Array;

/** A rejected call or input. */
export class AgentError extends Error {
  private constructor();
  /**
   * `invalid`, `wrong_dimension`, `quota_exceeded`, `not_authorised`, `banned`, `malformed`,
   * `bad_signature`, `storage`, `bad_ticket`, `no_webcrypto`, `undecryptable`, or the reason for
   * which a link ended, such as `ticket_expired`.
   */
  readonly code: string;
}

export interface AgentOptions {
  /** The line that `starling agent invite` prints. It holds the agent's key and role. */
  ticket?: string;
  /** Names the IndexedDB database that keeps what the agent knows. Without it, nothing is kept. */
  folder?: string;
  /** Ids that this agent has had before, whose patterns count as its own. A folder keeps them. */
  formerIds?: readonly AuthorId[];
  /** How many authors may lie about patterns. Default: the coordinator's, the folder's, or 0. */
  byzantine?: number;
  /** From 0 to 0.999. Default: 0.95. */
  discount?: number;
  /** The least weight of a new observation, up to 1. 0 gives plain means. Default: 0.1. */
  step?: number;
  /** Lets the folder change its embedder or dimension. With `hashing`, texts are embedded again. */
  reembed?: boolean;
  /** The swarm's dimension of vectors. Default: 384. */
  dimension?: number;
  /** The name of the swarm's embedder. With any but `hashing`, the default, pass vectors. */
  embedder?: string;
  /** How often writes are sent: 10 to 3,600,000, or 0 to send each at once. Default: 1,000. */
  syncIntervalMs?: number;
  /** For runtimes without a global WebSocket, such as the class of the package `ws`. */
  WebSocket?: new (url: string) => unknown;
  /** Takes errors that no call can report, such as a rejected ticket. Default: `console.warn`. */
  onWarning?: (error: AgentError) => void;
}

export interface Estimate {
  readonly action: string;
  /** The reward, plus the discounted value of what follows. */
  readonly value: number;
  /** n / (n + 1), for the n observations that have not faded. */
  readonly confidence: number;
  readonly authors: number;
  readonly reward: number;
  readonly visits: number;
}

export interface RecallOptions {
  /** Only these authors' memories, so none if it is empty. Default: everyone's. */
  authors?: readonly AuthorId[];
  /** At most so many matches of one author. Default: 0, which is no limit. */
  perAuthorMax?: number;
  /** Only memories whose metadata has all these values. */
  where?: Metadata;
}

export interface MemoryFilter extends Pick<RecallOptions, 'authors' | 'where'> {
  ids?: readonly string[];
  /** A part of the text. */
  contains?: string;
  /** The earliest time. */
  since?: number;
  before?: number;
  /** How many of the newest matches to skip. */
  offset?: number;
  /** Default: 0, which is no limit. */
  count?: number;
}

export interface Memory {
  id: string;
  text: string;
  author: AuthorId;
  /** When it was last stored, in milliseconds since 1970. */
  time: number;
  metadata: Metadata;
  cosine: number;
  /** Bits per number. This module keeps every vector as float32. */
  precision: 32;
}

export type StoredMemory = Omit<Memory, 'cosine' | 'precision'>;

export interface GraphNode {
  readonly name: string;
  put(field: string, value: FieldValue): Promise<void>;
  link(field: string, node: string): Promise<void>;
  erase(field: string): Promise<void>;
  /** Null if the field is unknown or erased. */
  get(field: string): FieldValue;
  /** The fields that are not null. */
  get(): Record<string, FieldValue>;
  /** Reports later changes, by whichever author. Returns a function that ends the watch. */
  watch(callback: (field: string, value: FieldValue) => void): () => void;
}

export interface Stats {
  /** This one, its coordinator while connected, and those that have written. */
  agents: number;
  authors: number;
  patterns: number;
  visits: number;
  memories: number;
  nodes: number;
  fields: number;
  batches: number;
  logBytes: number;
  unsignedEntries: number;
  banned: number;
  rejectedRecords: number;
  /** 1 while the link to the coordinator is up, and otherwise 0. */
  connected: number;
  /** The number in effect. */
  byzantine: number;
  dimension: number;
  embedder: string;
  /** Why the last connection failed or ended; empty while one is up. */
  problem: string;
}

/** Entries, by what a merge did with them. */
export interface MergeCounts {
  added: number;
  changed: number;
  known: number;
  rejected: number;
  firstRejection: AgentError | null;
}

/**
 * Learns patterns, remembers texts and writes a graph, alone or in a swarm.
 *
 * Only `sync` waits for the network. A write is in the folder and visible to reads once its promise
 * resolves. The event `change` follows each change of the logs or of the connection.
 */
export class Agent extends EventTarget {
  private constructor();
  /** An agent without a connection. Without a ticket it merges what any author has signed. */
  static open(options?: AgentOptions): Promise<Agent>;
  /** Resolves once the folder is read, and keeps a connection to the ticket's coordinator. */
  static join(url: string, options: AgentOptions & {ticket: string}): Promise<Agent>;

  readonly id: AuthorId;
  /** The ticket's role; empty without a ticket. */
  readonly role: string;

  /** Records one observation. Without `nextState`, the episode has ended. */
  learn(state: string, action: string, reward: number, nextState?: string): Promise<void>;
  /** The action of greatest value among `actions`, or among all. Null if none of them is known. */
  best(state: string, actions?: readonly string[]): Estimate | null;

  /** Resolves to the memory's id. */
  remember(text: string, vector?: Vector): Promise<string>;
  remember(text: string, vector: Vector | undefined, metadata: Metadata): Promise<string>;
  /** Replaces parts of an own memory. Resolves to its id, which a text or a vector changes. */
  update(id: string, changes: {text?: string, vector?: Vector, metadata?: Metadata}):
    Promise<string>;
  /** Removes own memories from all agents that sync. Each call signs all own entries again. */
  forget(ids: string | readonly string[]): Promise<void>;
  /** Newest first. */
  memories(filter?: MemoryFilter): StoredMemory[];
  /** The memories with the greatest cosine, best first; by default 5. The search is exact. */
  recall(query: string | Vector, count?: number, options?: RecallOptions): Memory[];

  graph(node: string): GraphNode;
  stats(): Stats;

  /** All logs and shared bans, for `merge` in any language. It contains no secret key. */
  exportState(): Promise<Uint8Array>;
  /** `exportState`, under its name in C++ and Python. */
  export_state(): Promise<Uint8Array>;
  merge(exported: Uint8Array | ArrayBuffer): Promise<MergeCounts>;
  /** Removes all that an author wrote, for good, from this agent only. */
  ban(author: AuthorId, reason?: string): Promise<void>;

  /**
   * Sends pending writes, and waits until this agent and its coordinator hold the same logs.
   * Resolves to false after `timeoutMs` (30,000), and rejects if the connection has ended for good.
   */
  sync(timeoutMs?: number): Promise<boolean>;
  /**
   * Signs pending writes, waits up to 5 s (1 s with a folder) for the coordinator to confirm them,
   * disconnects, and releases the folder. Unconfirmed writes without a folder cause a warning.
   */
  close(): Promise<void>;
}

/** Encrypts a text for a field of the graph, as GUN's `SEA.encrypt` does. */
export function seaEncrypt(text: string, secret: string): Promise<string>;
export function seaDecrypt(value: string, secret: string): Promise<string>;
