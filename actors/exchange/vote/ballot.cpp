#include "actors/exchange/vote/ballot.hpp"

#include <algorithm>
#include <set>

namespace starling::actors {

using messages::model_hash;
using messages::node_id;
using messages::term_number;
using messages::time_point;

namespace {

constexpr std::uint64_t terms_ahead_max = 64;
constexpr std::size_t terms_kept = 256;

/// Whether a pledge can be true: it tells of terms before its own.
bool plausible(const messages::pledge& p) {
  const auto before = [&p](term_number t) { return t.value > 0 && t < p.term; };
  const bool nothing = p.prepared == no_model;
  if (nothing ? p.prepared_in.value != 0 : !before(p.prepared_in)) return false;
  return p.voted.size() <= messages::pledge_votes_max &&
         std::all_of(p.voted.begin(), p.voted.end(),
                     [&](const auto& v) { return v.first != no_model && before(v.second); });
}

}  // namespace

ballot::ballot(options o, node_id self, messages::round_number round, const model_hash& own,
               bool restarted)
    : options_(o), self_(self), round_(round), own_(own), uncertain_(restarted) {
  silent_in_.value = restarted ? 1 : 0;
  fit_.emplace(own, true);
}

std::size_t ballot::quorum() const {
  return (options_.members + options_.byzantine) / 2 + 1;
}

bool ballot::speaks(node_id who) const {
  for (const auto& [term, t] : tallies_) {
    if (term.value + 1 < term_.value) continue;
    const bool led = t.candidate && leader(term) == who;
    if (led || t.votes.contains(who) || t.commits.contains(who) || t.pledges.contains(who)) {
      return true;
    }
  }
  return false;
}

node_id ballot::leader(term_number term) const {
  return {static_cast<std::uint32_t>((round_.value + term.value) % options_.members)};
}

void ballot::enter(term_number term, time_point now, effects& out) {
  term_ = term;
  step_ = step::proposing;
  arm(now);
  while (tallies_.size() > terms_kept) tallies_.erase(tallies_.begin());
  if (term.value > 1) say(messages::pledge{round_, term_, prepared_, prepared_in_, voted_}, out);
  progress(now, out);
}

ballot::reception ballot::hear(node_id from, const messages::vote_message& what, time_point now,
                               effects& out) {
  if (from == self_) return reception::useless;
  const auto became = note(from, what);
  if (became != reception::taken) return became;
  if (std::exchange(uncertain_, false)) {
    silent_in_ = std::visit([](const auto& m) { return m.term; }, what);
  }
  progress(now, out);
  return became;
}

std::optional<model_hash> ballot::wanted() const {
  const auto t = tallies_.find(term_);
  if (decided_ || step_ != step::proposing || t == tallies_.end()) return std::nullopt;
  const auto& candidate = t->second.candidate;
  if (!candidate || fit_.contains(candidate->model)) return std::nullopt;
  return candidate->model;
}

void ballot::judge(const model_hash& model, bool fit, time_point now, effects& out) {
  fit_.emplace(model, fit);
  progress(now, out);
}

void ballot::say(const messages::vote_message& mine, effects& out) {
  if (silent()) return;
  note(self_, mine);
  out.emplace_back(mine);
}

ballot::reception ballot::note(node_id from, const messages::vote_message& what) {
  const auto [round, term] =
      std::visit([](const auto& m) { return std::pair(m.round, m.term); }, what);
  const bool near =
      term.value <= term_.value + terms_ahead_max && term.value + terms_kept >= term_.value;
  if (round != round_ || term.value == 0 || !near) return reception::useless;
  const auto entered = [](const auto& entry, const auto& said) {
    if (entry.second) return reception::taken;
    return entry.first->second == said ? reception::useless : reception::contradiction;
  };
  if (const auto* candidate = std::get_if<messages::candidacy>(&what)) {
    if (from != leader(term) || candidate->model == no_model) return reception::misplaced;
    auto& known = tallies_[term].candidate;
    if (!known) {
      known = *candidate;
      return reception::taken;
    }
    return known->model == candidate->model ? reception::useless : reception::contradiction;
  }
  if (const auto* pledge = std::get_if<messages::pledge>(&what)) {
    if (!plausible(*pledge)) return reception::misplaced;
    return entered(tallies_[term].pledges.emplace(from, *pledge), *pledge);
  }
  if (const auto* vote = std::get_if<messages::vote>(&what)) {
    return entered(tallies_[term].votes.emplace(from, vote->model), vote->model);
  }
  const auto& model = std::get<messages::commit>(what).model;
  return entered(tallies_[term].commits.emplace(from, model), model);
}

void ballot::say_vote(const model_hash& model, time_point now, effects& out) {
  step_ = step::voting;
  arm(now);
  say(messages::vote{round_, term_, model}, out);
  if (model == no_model || silent()) return;
  std::erase_if(voted_, [&](const auto& v) { return v.first == model; });
  voted_.emplace_back(model, term_);
  if (voted_.size() > messages::pledge_votes_max) voted_.erase(voted_.begin());
}

void ballot::say_commit(const model_hash& model, time_point now, effects& out) {
  step_ = step::committing;
  arm(now);
  say(messages::commit{round_, term_, model}, out);
}

bool ballot::supported(const models& said, const model_hash& model) const {
  const auto count = std::count_if(said.begin(), said.end(),
                                   [&](const auto& entry) { return entry.second == model; });
  return static_cast<std::size_t>(count) >= quorum();
}

std::optional<model_hash> ballot::common(const models& said) const {
  if (said.size() < quorum()) return std::nullopt;
  for (const auto& [who, model] : said) {
    if (model != no_model && supported(said, model)) return model;
  }
  return std::nullopt;
}

bool ballot::unbound(const tally& t) const {
  const auto count = std::count_if(t.pledges.begin(), t.pledges.end(), [](const auto& entry) {
    return entry.second.prepared_in.value == 0;
  });
  return term_.value == 1 || static_cast<std::size_t>(count) >= quorum();
}

/// Had another been decided, a quorum would have prepared it: at least one honest member of any
/// quorum of pledges would say so, or f + 1 would not have voted for this one since.
bool ballot::inherited(const tally& t, const model_hash& model) const {
  for (const auto& pledge : t.pledges) {
    const auto& claim = pledge.second;
    if (claim.prepared != model) continue;
    std::size_t compatible = 0;
    std::size_t voters = 0;
    for (const auto& [other, said] : t.pledges) {
      const bool same = said.prepared_in == claim.prepared_in && said.prepared == model;
      compatible += said.prepared_in < claim.prepared_in || same ? 1 : 0;
      voters += std::any_of(said.voted.begin(), said.voted.end(),
                            [&](const auto& v) {
                              return v.first == model && v.second >= claim.prepared_in;
                            })
                    ? 1
                    : 0;
    }
    if (compatible >= quorum() && voters > options_.byzantine) return true;
  }
  return false;
}

void ballot::progress(time_point now, effects& out) {
  while (progress_once(now, out)) {
  }
}

bool ballot::progress_once(time_point now, effects& out) {
  decide();
  if (follow(now, out)) return false;
  const auto& t = tallies_[term_];
  if (step_ == step::proposing && (lead(t, out) || vote_on_candidate(t, now, out))) return true;
  if (const auto model = common(t.votes); model && prepared_in_ < term_) {
    prepared_ = *model;
    prepared_in_ = term_;
    if (step_ != step::committing) say_commit(*model, now, out);
    return true;
  }
  if (step_ != step::committing && supported(t.votes, no_model)) {
    say_commit(no_model, now, out);
    return true;
  }
  // Without a candidate nobody can decide in this term any more.
  if (step_ == step::committing && !t.candidate && supported(t.commits, no_model)) {
    enter({term_.value + 1}, now, out);
  }
  return false;
}

/// Enters a later term that more than the liars are in.
bool ballot::follow(time_point now, effects& out) {
  for (auto later = tallies_.upper_bound(term_); later != tallies_.end(); ++later) {
    std::set<node_id> heard;
    for (const auto& [who, _] : later->second.votes) heard.insert(who);
    for (const auto& [who, _] : later->second.commits) heard.insert(who);
    for (const auto& [who, _] : later->second.pledges) heard.insert(who);
    if (heard.size() <= options_.byzantine) continue;
    enter(later->first, now, out);  // it goes on from there
    return true;
  }
  return false;
}

bool ballot::lead(const tally& t, effects& out) {
  if (leader(term_) != self_ || t.candidate || silent()) return false;
  std::optional<model_hash> model;
  for (const auto& [who, pledge] : t.pledges) {
    if (pledge.prepared_in.value > 0 && inherited(t, pledge.prepared)) model = pledge.prepared;
  }
  if (!model && unbound(t)) model = own_;
  if (!model) return false;  // more pledges are needed
  say(messages::candidacy{round_, term_, *model}, out);
  return true;
}

bool ballot::vote_on_candidate(const tally& t, time_point now, effects& out) {
  if (!t.candidate) return false;
  const auto model = t.candidate->model;
  bool fit = inherited(t, model);
  if (!fit) {
    const auto judged = fit_.find(model);
    if (judged == fit_.end() || !unbound(t)) return false;  // more is needed, or the term passes
    fit = judged->second;
  }
  say_vote(fit ? model : no_model, now, out);
  return true;
}

void ballot::decide() {
  for (auto t = tallies_.begin(); t != tallies_.end() && !decided_; ++t) {
    decided_ = common(t->second.commits);
    decided_in_ = t->first;
  }
}

void ballot::wake(time_point now, effects& out) {
  if (decided_ || now < due_) return;
  switch (step_) {
    case step::proposing:
      say_vote(no_model, now, out);
      break;
    case step::voting:
      say_commit(no_model, now, out);
      break;
    case step::committing:
      return enter({term_.value + 1}, now, out);
  }
  progress(now, out);
}

std::optional<time_point> ballot::next_deadline() const {
  if (decided_ || term_.value == 0) return std::nullopt;
  return due_;
}

}  // namespace starling::actors
