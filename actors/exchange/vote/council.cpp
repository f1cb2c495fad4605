#include "actors/exchange/vote/council.hpp"

#include <algorithm>
#include <utility>

namespace starling::actors {

using messages::model_hash;
using messages::node_id;
using messages::round_number;
using messages::tensor;
using messages::time_point;

namespace {

constexpr std::size_t early_max = 16;      // messages of one node for rounds to come
constexpr std::uint64_t rounds_ahead = 2;  // further ahead, nothing is kept
constexpr std::size_t committed_max = 2;
constexpr std::size_t shown_max = 8;
round_number round_of_vote(const messages::vote_message& what) {
  return std::visit([](const auto& m) { return m.round; }, what);
}

}  // namespace

void council_effects::say(std::optional<node_id> to, const messages::content& what) {
  said.push_back({to, what});
}

void council::open(motion own, time_point now, council_effects& out) {
  own_ = std::move(own);
  own_hash_ = hash_of(own_.model);
  shown_.clear();
  fetch_.reset();
  ballot_.emplace(options_, self_, own_.round, own_hash_, std::exchange(restarted_, false));
  if (self_.value >= options_.members && !sought_) {
    sought_ = own_.round;  // nobody hears that it misses something: it asks
    seek_due_ = now + options_.wait;
  }
  ballot::effects said;
  ballot_->start(now, said);
  say(said, out);
  for (auto& [from, messages] : std::exchange(early_, {})) {
    for (const auto& m : messages) {
      if (round_of_vote(m) == own_.round) hear_vote(from, m, now, out);
      if (round_of_vote(m) > own_.round) keep_early(from, m);
    }
  }
  progress(now, out);
}

void council::hear(node_id from, const messages::content& what, time_point now,
                   council_effects& out) {
  if (from == self_) return;
  if (from.value >= at_.size()) return hear_listener(from, what, now, out);
  auto& at = at_[from.value];
  at = std::max(at, std::visit([](const auto& m) { return m.round; }, what));
  if (const auto* candidate = std::get_if<messages::candidacy>(&what)) {
    hear_vote(from, *candidate, now, out);
  } else if (const auto* vote = std::get_if<messages::vote>(&what)) {
    hear_vote(from, *vote, now, out);
  } else if (const auto* pledge = std::get_if<messages::pledge>(&what)) {
    hear_vote(from, *pledge, now, out);
  } else if (const auto* commit = std::get_if<messages::commit>(&what)) {
    if (commit->term.value > 0) {
      hear_vote(from, *commit, now, out);
    } else {
      hear_claim(from, *commit, out);
    }
  } else if (const auto* request = std::get_if<messages::model_request>(&what)) {
    hear_request(from, *request, now, out);
  } else if (const auto* model = std::get_if<messages::model_snapshot>(&what)) {
    hear_model(from, *model, now, out);
  }
  progress(now, out);
}

void council::hear_listener(node_id from, const messages::content& what, time_point now,
                            council_effects& out) {
  if (const auto* request = std::get_if<messages::model_request>(&what)) {
    hear_request(from, *request, now, out);
  } else if (std::holds_alternative<messages::candidacy>(what) ||
             std::holds_alternative<messages::vote>(what) ||
             std::holds_alternative<messages::pledge>(what) ||
             std::holds_alternative<messages::commit>(what)) {
    out.refused.push_back({from, messages::refusal::unknown_sender});
  }
}

void council::wake(time_point now, council_effects& out) {
  if (ballot_) {
    ballot::effects said;
    ballot_->wake(now, said);
    say(said, out);
  }
  progress(now, out);
  if (fetch_ && now >= fetch_->due) ask(now, out);
  if (sought_ && now >= seek_due_) seek(*sought_, now, out);
}

void council::seek(round_number r, time_point now, council_effects& out) {
  if (sought_ && now < seek_due_) {
    sought_ = std::max(*sought_, r);
    return;
  }
  sought_ = r;
  seek_due_ = now + options_.wait;
  out.say(std::nullopt, messages::model_request{r, no_model});
  progress(now, out);
}

void council::widen(double reach, time_point now, council_effects& out) {
  if (!ballot_ || ballot_->term().value < 3 || reach <= own_.reach) return;
  own_.reach = reach;
  ballot_->forget_rejections();
  progress(now, out);
}

void council::restore(round_number round, const tensor& model) {
  if (round.value == 0 || model.empty()) return;
  committed_.push_front({round, {hash_of(model), {}}, model});
}

std::optional<time_point> council::next_deadline() const {
  std::optional<time_point> first;
  const auto consider = [&first](time_point t) { first = first ? std::min(*first, t) : t; };
  if (ballot_) {
    if (const auto t = ballot_->next_deadline()) consider(*t);
  }
  if (fetch_) consider(fetch_->due);
  if (sought_) consider(seek_due_);
  return first;
}

round_number council::reached() const {
  auto sorted = at_;
  const auto place = std::min(options_.byzantine, sorted.size() - 1);
  const auto nth = sorted.begin() + static_cast<std::ptrdiff_t>(place);
  std::nth_element(sorted.begin(), nth, sorted.end(), std::greater<>());
  return *nth;
}

std::vector<node_id> council::silent(round_number r) const {
  std::vector<node_id> all;
  for (std::uint32_t i = 0; i < at_.size(); ++i) {
    const bool gone = ballot_ && at_[i] == own_.round && !ballot_->speaks({i});
    if (node_id{i} != self_ && (at_[i] < r || gone)) all.push_back({i});
  }
  return all;
}

void council::hear_vote(node_id from, const messages::vote_message& what, time_point now,
                        council_effects& out) {
  const auto round = round_of_vote(what);
  if (ballot_ && round == own_.round) {
    ballot::effects said;
    const auto became = ballot_->hear(from, what, now, said);
    say(said, out);
    if (became == ballot::reception::contradiction) {
      out.refused.push_back({from, messages::refusal::double_vote});
    } else if (became == ballot::reception::misplaced) {
      out.refused.push_back({from, messages::refusal::unknown_sender});
    }
    return;
  }
  if (round > current()) return keep_early(from, what);
  const auto held = std::find_if(committed_.begin(), committed_.end(),
                                 [&](const auto& c) { return c.round == round; });
  if (held == committed_.end()) return;
  if (former_ && held == committed_.begin()) {
    ballot::effects said;
    former_->hear(from, what, now, said);
    say(said, out);
  }
  // Whoever commits to it in the same term is about to find out.
  const auto* commit = std::get_if<messages::commit>(&what);
  const bool agrees =
      commit != nullptr && commit->term == held->what.term && commit->model == held->what.model;
  if (!agrees) tell_decided(from, round, out);
}

void council::keep_early(node_id from, const messages::vote_message& what) {
  if (round_of_vote(what).value > current().value + rounds_ahead) return;
  auto& kept = early_[from];
  if (kept.size() < early_max) kept.push_back(what);
}

void council::hear_claim(node_id from, const messages::commit& what, council_effects& out) {
  if (what.model == no_model || what.round.value == 0) return;
  const auto its = [&](const claim& c) { return c.from == from; };
  const auto before = std::find_if(claims_.begin(), claims_.end(),
                                   [&](const claim& c) { return its(c) && c.round == what.round; });
  if (before != claims_.end()) {
    if (before->model != what.model) out.refused.push_back({from, messages::refusal::double_vote});
    return;
  }
  claims_.push_back({from, what.round, what.model});
  if (std::count_if(claims_.begin(), claims_.end(), its) <= 2) return;
  auto oldest = claims_.end();
  for (auto c = claims_.begin(); c != claims_.end(); ++c) {
    if (its(*c) && (oldest == claims_.end() || c->round < oldest->round)) oldest = c;
  }
  claims_.erase(oldest);
}

void council::hear_request(node_id from, const messages::model_request& what, time_point now,
                           council_effects& out) {
  if (what.model == no_model) return tell_decided(from, what.round, out);
  const auto* model = what.round <= current() ? find(what.model) : nullptr;
  if (model == nullptr) return;
  std::erase_if(answers_, [&](const answer& a) { return now - a.when >= options_.wait / 2; });
  const bool answered = std::any_of(answers_.begin(), answers_.end(), [&](const answer& a) {
    return a.to == from && a.model == what.model;
  });
  if (answered) return;
  answers_.push_back({from, what.model, now});
  out.say(from, messages::model_snapshot{what.round, *model});
}

void council::hear_model(node_id from, const messages::model_snapshot& what, time_point now,
                         council_effects& out) {
  if (!fetch_ || fetch_->round != what.round) return;
  if (std::find(fetch_->asked.begin(), fetch_->asked.end(), from) == fetch_->asked.end()) return;
  if (hash_of(what.model) != fetch_->model) {
    out.refused.push_back({from, messages::refusal::wrong_model});
    return ask(now, out);
  }
  const auto hash = std::exchange(fetch_, std::nullopt)->model;
  if (shown_.size() < shown_max) shown_.emplace(hash, what.model);
  if (pending_ && pending_->what.model == hash) return settle(what.model);
  judge(hash, what.model, now, out);
}

void council::judge(const model_hash& hash, const tensor& model, time_point now,
                    council_effects& out) {
  if (!ballot_) return;
  const double away = distance(model, own_.model);
  const bool fit = away <= own_.reach;
  if (!fit) {
    out.refused.push_back(
        {ballot_->leader(ballot_->term()), messages::refusal::not_credible, away, own_.reach});
  }
  ballot::effects said;
  ballot_->judge(hash, fit, now, said);
  say(said, out);
}

void council::progress(time_point now, council_effects& out) {
  if (ballot_ && ballot_->decided() && !pending_) {
    pending_ = known{own_.round, {*ballot_->decided(), ballot_->decided_in()}, {}};
  }
  const auto needed = sought_.value_or(ballot_ ? own_.round : round_number{~std::uint64_t{0}});
  for (const auto& c : claims_) {
    if (c.round < needed || (pending_ && pending_->round >= c.round)) continue;
    const auto same = std::count_if(claims_.begin(), claims_.end(), [&](const claim& other) {
      return other.round == c.round && other.model == c.model;
    });
    if (static_cast<std::size_t>(same) <= options_.byzantine) continue;
    pending_ = known{c.round, {c.model, {}}, {}};
    fetch_.reset();
  }
  if (pending_) {
    if (const auto* model = find(pending_->what.model)) return settle(tensor(*model));
    if (fetch_ && fetch_->model == pending_->what.model) return;
    const auto teller = std::find_if(claims_.begin(), claims_.end(), [&](const claim& c) {
      return c.round == pending_->round && c.model == pending_->what.model;
    });
    const auto leader = ballot_ ? ballot_->leader(ballot_->term()) : self_;
    fetch_ = fetch{pending_->round,
                   pending_->what.model,
                   teller != claims_.end() ? teller->from : leader,
                   0,
                   {},
                   now};
    return ask(now, out);
  }
  if (!ballot_) return;
  const auto wanted = ballot_->wanted();
  if (!wanted || (fetch_ && fetch_->model == *wanted)) return;
  if (const auto* model = find(*wanted)) return judge(*wanted, tensor(*model), now, out);
  fetch_ = fetch{own_.round, *wanted, ballot_->leader(ballot_->term()), 0, {}, now};
  ask(now, out);
}

/// Turn by turn who should have it, and the others.
void council::ask(time_point now, council_effects& out) {
  const auto members = static_cast<std::uint32_t>(options_.members);
  const auto turn = fetch_->attempts++;
  node_id from = fetch_->likely;
  if (turn % 2 == 1 || from == self_) from = {(self_.value + 1 + turn / 2) % members};
  if (from == self_) from = {(self_.value + 1) % members};
  fetch_->due = now + options_.wait;
  if (std::find(fetch_->asked.begin(), fetch_->asked.end(), from) == fetch_->asked.end()) {
    fetch_->asked.push_back(from);
  }
  out.say(from, messages::model_request{fetch_->round, fetch_->model});
}

void council::settle(const tensor& model) {
  const bool balloted = ballot_ && pending_->round == own_.round;
  const bool own = balloted && pending_->what.model == own_hash_;
  pending_->model = model;
  decided_ = decision{pending_->round, pending_->what, model, own};
  committed_.push_front(*std::exchange(pending_, std::nullopt));
  if (committed_.size() > committed_max) committed_.pop_back();
  former_ = balloted ? std::move(ballot_) : std::nullopt;
  ballot_.reset();
  fetch_.reset();
  sought_.reset();
  shown_.clear();
  std::erase_if(claims_, [&](const claim& c) { return c.round <= decided_->round; });
  for (auto& [from, kept] : early_) {
    std::erase_if(kept, [&](const auto& m) { return round_of_vote(m) <= decided_->round; });
  }
}

void council::tell_decided(node_id to, round_number from, council_effects& out) const {
  if (self_.value >= at_.size()) return;  // who has no vote is no witness
  for (const auto& c : committed_) {
    if (c.round >= from) out.say(to, messages::commit{c.round, {0}, c.what.model});
  }
}

void council::say(ballot::effects& all, council_effects& out) const {
  for (auto& m : all) {
    std::visit([&](const auto& one) { out.say(std::nullopt, one); }, m);
  }
  all.clear();
}

const tensor* council::find(const model_hash& model) const {
  if (ballot_ && model == own_hash_) return &own_.model;
  if (const auto shown = shown_.find(model); shown != shown_.end()) return &shown->second;
  for (const auto& c : committed_) {
    if (c.what.model == model) return &c.model;
  }
  return nullptr;
}

round_number council::current() const {
  if (ballot_) return own_.round;
  return committed_.empty() ? round_number{} : committed_.front().round;
}

}  // namespace starling::actors
