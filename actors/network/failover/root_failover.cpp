#include "actors/network/failover/root_failover.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/checkpoint/resume.hpp"
#include "actors/core/external/work_tracker.hpp"
#include "actors/core/healing/state_fetch.hpp"
#include "actors/core/reports/run_result.hpp"

namespace starling::actors {

namespace {

/// How many rounds the root may begin beyond the last agreed one.
constexpr std::uint64_t unagreed_rounds_max = 2;

messages::node_id root_of(const plan& run) {
  return {static_cast<std::uint32_t>(run.graph->members() - 1)};
}

/// A host that has lost the root still has its old state in later checkpoints.
bool resumes_root(const plan& run) {
  const auto& from = *run.resumed;
  const auto root = root_of(run).value;
  if (!from.fallback_model.empty()) return true;
  extras_head head{from.round, {}};
  if (!from.extras.empty() && !from.extras[root].empty()) {
    archive extras(from.extras[root]);
    extras(head);
  }
  return !from.states[root].empty() && head.saved_in == from.round;
}

root_election::options election_of(const plan& run) {
  const auto& hosts = run.options.hosts;
  root_election::options how{
      run.home->here(), run.home->root_candidates(hosts), {}, hosts.silence_max};
  for (std::size_t i = 0; i < hosts.list.size(); ++i) {
    if (!hosts.list[i].is_seat() && hosts.list[i].gateway.empty()) how.voters.insert(i);
  }
  how.nodes_hold_model = root_fetches_model(run);
  if (run.resumed && !how.nodes_hold_model)
    how.start.confirmed.round = 1;  // nobody may start from nothing
  if (run.resumed && resumes_root(run)) how.start.held.round = run.rounds_before();
  return how;
}

}  // namespace

root_failover::root_failover(std::shared_ptr<const plan> shared, host_environment& environment,
                             news_callback on_news)
    : plan_(std::move(shared)),
      environment_(&environment),
      on_news_(std::move(on_news)),
      election_(election_of(*plan_), environment.now()),
      had_root_at_(environment.now()) {}

void root_failover::hear(const host_posted& said) {
  const auto message = decode_root_message(said.what.content);
  if (message) election_.hear(said.host, message->status);
  if (said.host != election_.root() || !election_.follows() ||
      !election_.is_candidate(plan_->home->here()))
    return;
  if (message) names_ = message->parts;
  parts_.emplace(messages::chunk_name{said.root_part.digest()},
                 said.root_part);  // or the empty one
  std::erase_if(parts_,
                [this](const auto& one) { return std::ranges::count(names_, one.first) == 0; });
  take_state();
}

void root_failover::take_state() {
  const auto offered = election_.hosts().at(election_.root()).held;
  if (names_.empty() || offered <= election_.own().held) return;
  root_parts parts;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (!parts_.contains(names_[i])) return;
    parts[i] = parts_[names_[i]];
  }
  auto state = root_state_in(parts);
  if (!state || position_of(*state) != offered) return;
  plan_->presence->replica = held_ = std::make_shared<const root_state>(*std::move(state));
  election_.hold(offered);
}

void root_failover::replicate(std::shared_ptr<const root_state> state) {
  if (!term_ || state->term != term_->number || position_of(*state) <= election_.own().held) return;
  held_ = std::move(state);
  election_.hold(position_of(*held_));
  names_.clear();
  parts_.clear();
  for (const auto& part : parts_of(*held_))
    parts_.emplace(names_.emplace_back(messages::chunk_name{part.digest()}), part);
}

void root_failover::begin_term() {
  term_ = std::make_shared<root_term>();
  term_->number = election_.own().term;
  names_.clear();
  if (election_.own().confirmed > election_.own().held && on_news_)
    on_news_(host_name(*plan_),
             "leads from the latest state that any candidate holds; if later rounds have closed, "
             "they are repeated");
  if (!held_) return;
  auto from = *held_;
  auto news = "continues as the root from round " + std::to_string(from.round);
  if (plan_->buckets && !from.stopped_by) {
    from.round = std::min(from.round + unagreed_rounds_max, plan_->last_round());
    news += ", and skips the secure rounds up to " + std::to_string(from.round) +
            ", which may have begun";
  }
  if (from.round >= plan_->last_round() && !from.stopped_by) {
    from.stopped_by = static_cast<std::uint8_t>(stop_reason::rounds_done);
    from.model = plan_->model_in(from.model);
  }
  term_->from = std::make_shared<const root_state>(std::move(from));
  if (on_news_) on_news_(host_name(*plan_), news);
}

/// A backup may hold the run for as long as a node may hold a round.
void root_failover::watch_backups(messages::time_point now) {
  const auto& options = plan_->options;
  const auto patience = std::max<messages::duration>(
      3 * options.hosts.silence_max,
      options.rounds.deadline * static_cast<std::int64_t>(options.rounds.deadlines_missed_max));
  const bool waits = any_working(*plan_) || options.rounds.deadline.count() == 0;
  std::set<std::size_t> lagging;
  for (auto& [host, one] : peers_) {
    if (!election_.is_candidate(host) || !election_.hosts().contains(host)) continue;
    const auto held = election_.hosts().at(host).held;
    const bool progresses = std::exchange(one.held, held) != held;
    const bool behind = term_ && held < election_.own().held;
    if (!one.stuck_since || progresses || !behind || (waits && !one.lags)) one.stuck_since = now;
    const bool lags = now - *one.stuck_since >= patience;
    if (lags) lagging.insert(host);
    if (std::exchange(one.lags, lags) || !lags || !on_news_) continue;
    on_news_(options.hosts.list[host].name,
             "is too slow for a backup root; it cannot take over until it has caught up");
  }
  election_.set_lagging(std::move(lagging));
}

root_failover::outcome root_failover::step(bool running) {
  const auto now = environment_->now();
  watch_backups(now);
  election_.step(now, running);
  const auto& own = election_.own();
  const auto& hosts = plan_->options.hosts;
  const bool moved = plan_->home->root() != election_.root();
  outcome out{.new_term = moved || (own.leads ? own.term : 0) != (term_ ? term_->number : 0)};
  if (out.new_term) {
    if (moved && on_news_) on_news_(hosts.list[election_.root()].name, "has taken over the root");
    term_.reset();
    if (own.leads) begin_term();
    plan_->home->move_root(election_.root());
    plan_->presence->term = term_;
  }
  if (const auto round = election_.agreed();
      round && *round + unagreed_rounds_max > term_->opens_until) {
    term_->opens_until = *round + unagreed_rounds_max;
    term_->result_agreed = *round == result_round;
    out.agreed = true;
  }
  for (auto& [host, to] : peers_) tell(host, to);
  if (own.has_root || !running || !hosts.list[plan_->home->here()].gateway.empty())
    had_root_at_ = now;
  const auto why = now - had_root_at_ >= 4 * hosts.silence_max ? why_no_root() : std::string();
  if (std::exchange(told_why_, why) != why && !why.empty() && on_news_)
    on_news_(host_name(*plan_),
             why + "; unless missing hosts return, stop all hosts and resume them");
  if (now - had_root_at_ >= hosts.return_within + hosts.silence_max) out.given_up = why_no_root();
  return out;
}

std::string root_failover::why_no_root() const {
  if (!election_.reaches_majority())
    return "hosts.backup_roots needs a majority of the hosts, and too many are gone or have "
           "restarted";
  return "cannot continue without the root: no backup root that is reachable has its last agreed "
         "state";
}

void root_failover::tell(std::size_t host, peer& to) {
  root_message message{election_.own(), term_ ? names_ : std::vector<messages::chunk_name>()};
  // While there is a root, only it needs to hear of each round.
  const auto heard = election_.hosts().find(host);
  const bool is_known = heard != election_.hosts().end();
  if (to.told && !term_ && host != election_.root() && is_known && heard->second.recovered &&
      message.status.has_root) {
    to.told->status.confirmed = message.status.confirmed;
    to.told->status.held = message.status.held;
  }
  const auto before = std::exchange(to.told, message);
  if (before != message) {
    messages::posting posted;
    posted.topic = root_topic;
    posted.content = encode_root_message(message);
    environment_->to_courier(host, std::move(posted));
  }
  if (!term_ || !election_.is_candidate(host) ||
      (is_known && heard->second.held == message.status.held))
    return;
  const auto now = environment_->now();
  if (!before || before->parts != names_) {
    send_parts(host, before.value_or(root_message{}).parts);
    to.resent = 0;
  } else if (now >= to.resend_at && !any_working(*plan_)) {
    send_parts(host, {});
    to.resent = std::min(to.resent + 1, 8U);
  } else {
    return;
  }
  to.resend_at = now + plan_->options.hosts.silence_max * (1U << to.resent);
}

void root_failover::send_parts(std::size_t host, const std::vector<messages::chunk_name>& known) {
  const auto root = root_of(*plan_);
  for (const auto& [name, part] : parts_) {
    if (part.empty() || std::ranges::count(known, name) > 0) continue;
    environment_->to_courier(host,
                             messages::letter{root, root, messages::model_snapshot{{}, part}});
  }
}

messages::time_point root_failover::next_deadline() const {
  return environment_->now() + plan_->options.hosts.silence_max / 10;
}

}  // namespace starling::actors
