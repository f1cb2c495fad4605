// Opens what a folder holds: its key, its embedder and its entries.
import {Author} from './author.mjs';
import {AgentError, equalBytes, fromHex, fromUtf8, toHex, utf8} from './bytes.mjs';
import {SWARM_SETTINGS} from './connection.mjs';
import {KIND_NAMES, completeEntry} from './entries.mjs';
import {removeExperience} from './experience.mjs';
import {Identity, parseTicket, randomBytes, ticketText} from './identity.mjs';
import {decode, encode} from './msgpack.mjs';
import {Replica, batchKey, mayWrite} from './replica.mjs';
import {UNSIGNED_ENTRIES, Writer} from './writer.mjs';

const QUOTA = {patterns: 10_000, memories: 10_000, fields: 100_000, bytes: 128 * 2 ** 20};

export function checkVectorSpace(own, {dimension, embedder}, whose, remedy = '') {
  if (dimension === own.dimension && embedder === own.embedder) return;
  throw new AgentError('wrong_dimension', `${whose} has vectors of ${dimension} numbers from ` +
    `"${embedder}", and this agent of ${own.dimension} from "${own.embedder}"; set the options ` +
    `dimension and embedder${remedy}`);
}

/** Returns the `ticket` to sign with, and the folder's `former` one if that has another key. */
async function chooseTicket(text, store, stored) {
  const kept = stored.has('ticket') ? await parseTicket(fromUtf8(stored.get('ticket'))) : null;
  const known = kept?.secret ?? stored.get('secret');
  if (text === null) {
    const secret = known ?? randomBytes(32);
    if (!known) await store.commit([['secret', secret]]);
    return {ticket: {identity: await Identity.from(secret)}};
  }
  const ticket = await parseTicket(text, known);
  const {role, inviter, expires} = ticket.invitation;
  if (!mayWrite(role)) {
    throw new AgentError('not_authorised',
      `the ticket's role "${role}" is not that of an agent (accepted: worker, specialist, scout)`);
  }
  if (kept?.identity.name !== ticket.identity.name) return {ticket, former: kept};
  const last = kept.invitation;
  const isLater = last.role === role && equalBytes(last.inviter, inviter) && last.expires > expires;
  return {ticket: isLater ? kept : ticket};
}

/** A pattern without sources gets its author as one, so that it adds to those of another key. */
function asOneSource(entry, author) {
  if (entry.kind !== 'patterns' || entry.history.sources.length > 0) return entry;
  const {visits, reward, time} = entry;
  const incarnation = parseInt(author.slice(0, 13), 16);
  return {...entry, history: {shares: [], unlistedUntil: 0,
    sources: [{incarnation, visits, rewardSum: visits * reward, time}]}};
}

async function readUnsigned(bytes, embedder) {
  const lists = decode(UNSIGNED_ENTRIES, bytes);
  const kind = KIND_NAMES.find((name) => lists[name].length > 0);
  if (kind === 'memories') lists.memories[0].embedder = lists.embedder ?? embedder;
  return completeEntry(kind, lists[kind][0]);
}

/** Returns `{replica, writer}`. Each step can be repeated after a crash. */
export async function loadFolder(store, options) {
  const {discount, dimension, embedder, step, reembed} = options;
  const stored = await store.load();
  const keysUnder = (prefix) => [...stored.keys()].filter((key) => key.startsWith(prefix));
  const last = stored.has('settings') ? decode(SWARM_SETTINGS, stored.get('settings')) : null;
  if (last && stored.has('has-memories') && !reembed) {
    checkVectorSpace(options, last, 'the folder', ', or reembed');
  }
  const {ticket, former} = await chooseTicket(options.ticket, store, stored);
  const settings = {byzantine: options.byzantine ?? last?.byzantine ?? 0, discount, dimension,
    embedder, step, folds: !last || reembed || stored.has('folds'), quota: QUOTA};
  const replica = new Replica(ticket, settings, store);
  const writer = new Writer(replica);
  const [id, formerId] = [ticket.identity.name, former?.identity.name];
  const owner = stored.has('owner') ? toHex(stored.get('owner')) : id;
  const inherited = await replica.load(stored, formerId, [owner, id]);
  replica.formerIds =
    [owner, ...keysUnder('former/').map((key) => key.slice(-64)), ...options.formerIds];
  if (replica.bans.has(id)) return {replica, writer};
  if (former || (owner !== id && ticket.invitation && replica.authors.has(owner))) {
    options.onWarning(new AgentError('new_key', `the ticket has another key than ${owner}, ` +
      `${former ? 'whose entries move to it' : 'which stays an author'}; a renewal keeps the id`));
  }

  const asOwn = (entry, author) =>
    ([id, formerId].includes(author) ? entry : asOneSource(entry, author));
  const entries = inherited.flatMap((one) => one.entries.map((entry) => asOwn(entry, one.author)));
  for (const key of keysUnder('unsigned/')) {
    const entry = await readUnsigned(stored.get(key), last?.embedder ?? embedder);
    // What another owner has signed stays its own, and must not count twice.
    const signed = owner !== id && entry.kind === 'patterns' &&
      replica.author(owner).entry('patterns', entry.key);
    entries.push(asOwn(removeExperience(entry, signed), owner));
  }
  const marks = [settings.folds && 'folds', owner !== id && `former/${owner}`].filter(Boolean);
  await writer.adopt(entries, [...keysUnder('unsigned/').map((key) => [key, null]),
    ...marks.map((key) => [key, new Uint8Array()]),
    ['settings', encode(SWARM_SETTINGS, settings)]]);
  await writer.settle();
  const retired = new Author(formerId, QUOTA);
  for (const batch of inherited) if (batch.author === formerId) retired.add(batch);
  retired.applySnapshots();
  if (retired.batchCount > 0) await writer.retire(former, retired);
  await replica.save([...inherited.map((batch) => [batchKey(batch), null]), ['owner', fromHex(id)],
    ...ticket.invitation ? [['ticket', utf8(ticketText(ticket))]] : []]);
  return {replica, writer};
}
