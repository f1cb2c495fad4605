// The pattern view: the authors' observations, combined, and value iteration over them.
import {compareUtf8} from './bytes.mjs';
import {nextWeights, sum} from './experience.mjs';

const ascending = (numbers) => numbers.sort((a, b) => a - b);

function append(lists, key, value) {
  if (!lists.has(key)) lists.set(key, []);
  lists.get(key).push(value);
}

/** Returns pairs of a next state and its weight, with the `byzantine` largest claims dropped. */
function nextStateWeights(entries, byzantine) {
  const claims = new Map();
  for (const entry of entries) {
    const weights = nextWeights(entry);
    const total = byzantine === 0 ? 1 : sum(weights);
    entry.next.forEach(({state}, i) => append(claims, state, weights[i] / total));
  }
  return [...claims].filter(([, claimed]) => claimed.length > byzantine)
    .sort(([a], [b]) => compareUtf8(a, b))
    .map(([state, claimed]) =>
      [state, sum(byzantine === 0 ? claimed : ascending(claimed).slice(0, -byzantine))]);
}

function weighByVisits(entries) {
  const visits = sum(entries.map((entry) => entry.visits));
  return {visits, reward: sum(entries.map((entry) => entry.visits * entry.reward)) / visits};
}

/** `entries` are sorted by author. Returns null if too few authors know the action. */
function combine(entries, own, byzantine) {
  let weights = nextStateWeights(entries, byzantine);
  if (weights.length === 0) weights = nextStateWeights(own, 0);
  const total = sum(weights.map(([, weight]) => weight));
  const next = weights.map(([state, weight]) => ({state, probability: weight / total}));
  const authors = entries.length;
  if (byzantine === 0) return {...weighByVisits(entries), authors, next};
  if (authors <= 2 * byzantine) {
    if (own.length === 0) return null;
    const {reward, visits} = own.length === 1 ? own[0] : weighByVisits(own);
    return {reward, visits, authors: 1, next};
  }
  const rewards = ascending(entries.map((entry) => entry.reward));
  const middle = (authors - 1) >> 1;
  return {reward: authors % 2 === 1 ? rewards[middle] : (rewards[middle] + rewards[middle + 1]) / 2,
    visits: ascending(entries.map((entry) => entry.visits))[middle], authors, next};
}

/**
 * Returns a map from each state to its estimates, sorted by action. `authors` are sorted, and
 * `selves` names those whose experience holds where too few others have any.
 */
export function estimateActions(authors, selves, {byzantine, discount, step}) {
  const byKey = new Map();
  for (const author of authors) {
    for (const {key} of author.entries('patterns')) append(byKey, key, author.pattern(key, step));
  }
  const own = authors.filter((author) => selves.includes(author.name));
  const states = new Map();
  for (const [key, entries] of byKey) {
    const ownEntries = own.flatMap((author) => author.pattern(key, step) ?? []);
    const model = combine(entries, ownEntries, byzantine);
    if (!model) continue;
    const evidence =
      sum((byzantine === 0 ? entries : [model]).map(({visits}) => Math.min(visits, 2 / step - 1)));
    append(states, entries[0].state, {action: entries[0].action, evidence, ...model});
  }
  const models = [...states.values()];
  const indexes = new Map([...states.keys()].map((state, index) => [state, index]));
  for (const next of models.flat().flatMap((model) => model.next)) {
    next.index = indexes.get(next.state) ?? models.length;
  }
  let values = new Float64Array(models.length + 1);  // The last is that of all unknown states.
  const q = ({reward, next}) =>
    reward + discount * next.reduce((mean, one) => mean + one.probability * values[one.index], 0);
  const updated = (_, index) =>
    models[index]?.reduce((best, model) => Math.max(best, q(model)), -Infinity) ?? 0;
  for (let power = 1; power > 1e-9; power *= discount) {
    const before = values;
    values = values.map(updated);
    if (values.every((value, index) => value === before[index])) break;
  }
  const estimate = (model) => Object.freeze({action: model.action, value: q(model),
    confidence: model.evidence / (model.evidence + 1), authors: model.authors, reward: model.reward,
    visits: model.visits});
  return new Map([...states].map(([state, actions]) =>
    [state, actions.map(estimate).sort((a, b) => compareUtf8(a.action, b.action))]));
}
