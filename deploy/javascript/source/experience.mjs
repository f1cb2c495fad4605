// How observations add up in a pattern, with the arithmetic of the C++ core.
import {compareUtf8} from './bytes.mjs';
import {COUNT_MAX, NEXT_STATES_MAX, REWARD_MAX, SHARE_MIN, SOURCES_MAX} from './entries.mjs';

export const sum = (numbers) => numbers.reduce((total, number) => total + number, 0);
const clamp = (number, low, high) => Math.min(Math.max(number, low), high);
const leastBy = (list, part) => list.reduce((a, b) => (b[part] < a[part] ? b : a));
const byState = (outcomes) => [...outcomes.values()].sort((a, b) => compareUtf8(a.state, b.state));

/** The weight of each next state. Together they are about the visits. */
export const nextWeights = ({next, visits, history: {shares}}) =>
  next.map(({count}, i) => (shares.length === 0 ? count : shares[i] * visits));

/** How far `added` observations move a mean. */
function combinedStep(visits, added, step) {
  if (added === 1) return Math.max(1 / (visits + 1), step);
  const plain = clamp(Math.floor(1 / step) - visits, 0, added);
  let kept = visits / (visits + plain);
  for (let left = added - plain, factor = 1 - step; left > 0; left >>>= 1, factor *= factor) {
    if (left % 2 === 1) kept *= factor;
  }
  return 1 - kept;
}

function addExperience(pattern, later, history, step) {
  const rate = combinedStep(pattern.visits, later.visits, step);
  const outcomes = new Map();
  for (const [from, part] of [[pattern, 1 - rate], [later, rate]]) {
    const weights = nextWeights(from);
    const total = sum(weights);
    from.next.forEach(({state, count}, i) => {
      if (outcomes.size === NEXT_STATES_MAX && !outcomes.has(state)) {
        outcomes.delete(leastBy(byState(outcomes), 'share').state);
      }
      const known = outcomes.get(state) ?? {count: 0, share: 0};
      outcomes.set(state, {state, count: Math.min(known.count + count, COUNT_MAX),
        share: known.share + part * weights[i] / total});
    });
  }
  const [next, visits] = [byState(outcomes), pattern.visits + later.visits];
  const hasShares = next.length > 1 &&
    (visits * step > 1 || pattern.history.shares.length + later.history.shares.length > 0);
  return {...pattern, time: Math.max(pattern.time, later.time), next,
    visits: Math.min(visits, COUNT_MAX),
    reward: clamp(pattern.reward + (later.reward - pattern.reward) * rate, -REWARD_MAX, REWARD_MAX),
    history:
      {...history, shares: hasShares ? next.map(({share}) => clamp(share, SHARE_MIN, 1)) : []}};
}

const sourceIn = ({history}, {incarnation}) =>
  history.sources.find((one) => one.incarnation === incarnation) ??
    {incarnation, visits: 0, rewardSum: 0, time: history.unlistedUntil};

function withSource(history, source) {
  const sources =
    [...history.sources.filter((one) => one.incarnation !== source.incarnation), source];
  if (sources.length <= SOURCES_MAX) return {...history, sources};
  const oldest = leastBy(sources, 'time');
  return {...history, sources: sources.filter((one) => one !== oldest),
    unlistedUntil: Math.max(history.unlistedUntil, oldest.time)};
}

/** Adds one observation, whose only source is this process. */
export function addObservation(pattern, observed, step) {
  if (!pattern) return observed;
  const {incarnation, visits, rewardSum} = sourceIn(pattern, observed.history.sources[0]);
  return addExperience(pattern, observed, withSource(pattern.history, {incarnation,
    visits: Math.min(visits + 1, COUNT_MAX), rewardSum: rewardSum + observed.reward,
    time: observed.time}), step);
}

const lackedSources = (pattern, other) => other.history.sources.filter((source) =>
  source.visits > sourceIn(pattern, source).visits && source.time > sourceIn(pattern, source).time);

function withSourcesOf(base, other, step) {
  const sources = lackedSources(base, other);
  if (sources.length === 0) return {...base, time: Math.max(base.time, other.time)};
  const more = (part) => sum(sources.map((one) => one[part] - sourceIn(base, one)[part]));
  const visits = Math.min(more('visits'), COUNT_MAX);
  const added = {...other, visits};
  if (visits * step <= 1) added.reward = more('rewardSum') / visits;
  if (visits < other.visits) {
    added.history = {shares: nextWeights(other)};
    added.next = other.next.map(({state, count}) =>
      ({state, count: Math.ceil(count * visits / other.visits)}));
  }
  return addExperience(base, added, sources.reduce(withSource, base.history), step);
}

/** Adds the observations of another copy of the agent that `pattern` does not include. */
export function mergeExperience(pattern, other, step) {
  const lead = pattern.history.unlistedUntil - other.history.unlistedUntil;
  if (lead >= 0 && lackedSources(pattern, other).length === 0) return pattern;
  let all = (lead || other.time - pattern.time) > 0 ? withSourcesOf(pattern, other, step)
    : withSourcesOf(other, pattern, step);
  if (all.visits === other.visits && other.time >= pattern.time) all = other;
  return all.visits > pattern.visits ? all : pattern;
}

/** Removes the visits and next states of `earlier`, which `pattern` continues. */
export function removeExperience(pattern, earlier) {
  if (!earlier) return pattern;
  const next = pattern.next.map(({state, count}) =>
    ({state, count: count - (earlier.next.find((one) => one.state === state)?.count ?? 0)}))
    .filter(({count}) => count > 0);
  return {...pattern, visits: Math.max(1, pattern.visits - earlier.visits),
    history: {shares: [], sources: [], unlistedUntil: 0},
    next: next.length > 0 ? next : pattern.next};
}
