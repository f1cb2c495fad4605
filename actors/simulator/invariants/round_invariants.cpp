#include "actors/simulator/invariants/round_invariants.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <utility>

#include "actors/core/plan/round_roster.hpp"
#include "actors/network/host/muster.hpp"
#include "aggregation/catalogue/rules.hpp"

namespace starling::actors {

using messages::node_id;
using messages::round_number;

namespace {

class round_checker {
 public:
  round_checker(const run_history& history, invariant_checks& checks)
      : history_(&history), rounds_(&history.options.rounds), checks_(&checks) {}

  void step(const run_history::event& event) {
    host_ = event.host;
    if (const auto* in = std::get_if<run_history::received>(&event.what)) {
      receive(in->message);
    } else if (const auto* out = std::get_if<run_history::sent>(&event.what)) {
      send(out->message);
    } else if (const auto* report = std::get_if<member_report>(&event.what)) {
      check_report(*report, event.at);
      if (has_buffer(report->member) && report->what == member_report::kind::closed)
        buffers_[report->round] = state_of(report->member);
    } else if (const auto* restart = std::get_if<run_history::restarted>(&event.what)) {
      state_of(restart->member) = {.last_report_at = event.at};
      if (has_buffer(restart->member)) restore_buffer(state_of(restart->member));
    } else if (const auto* start = std::get_if<run_history::started>(&event.what)) {
      graphs_[host_] = start->graph.get();
      resumed_[host_] = start->resumed;
    } else if (std::holds_alternative<run_history::connection_lost>(event.what)) {
      all_hosts_present_ = false;
    }
  }

  /// A step's reports are recorded before its letters, though a request may have come first.
  void note_requests(std::span<const run_history::event> rest_of_step) {
    const auto member = std::get<member_report>(rest_of_step.front().what).member;
    for (const auto& event : rest_of_step) {
      if (std::holds_alternative<member_report>(event.what)) continue;
      const auto* out = std::get_if<run_history::sent>(&event.what);
      if (out == nullptr || out->message.from != member || event.at != rest_of_step.front().at)
        return;
      if (const auto* request = std::get_if<messages::request_update>(&out->message.what))
        asked_.emplace(out->message.from, request->round, out->message.to);
    }
  }

 private:
  /// Of one member, since it last started.
  struct member_state {
    round_number closed{};
    round_number quorum_lost{};
    round_number requested{};  ///< The last round in which it asked for a missing update.
    messages::duration last_report_at{};
    std::map<node_id, std::set<round_number>> received{};  ///< The rounds of each sender's updates.
    std::map<node_id, std::int64_t> unused{};  ///< Updates of each sender that have not counted.
    std::map<round_number, messages::tensor> sent{};
    /// Senders of a non-finite update. It may stand in for one that was requested, without a
    /// record.
    std::set<node_id> non_finite{};
    std::set<node_id> silent{};  ///< Senders that it has waited for in vain.
  };

  /// A replaced root may go on for a round beside the new one, so each host's is checked by itself.
  member_state& state_of(node_id id) {
    return members_[{id, id.value < graph().nodes() ? 0 : host_ + 1}];
  }

  [[nodiscard]] bool has_buffer(node_id id) const {
    return rounds_->fedbuff && id.value >= graph().nodes();
  }

  /// A checkpoint holds the updates that FedBuff's root had received and not yet used.
  void restore_buffer(member_state& root) {
    const auto saved = buffers_.find(std::exchange(resumed_[host_], {}));
    if (saved == buffers_.end()) return;
    root.received = saved->second.received;
    root.unused = saved->second.unused;
  }

  /// It changes with the list of hosts.
  [[nodiscard]] const topology& graph() const {
    const auto found = graphs_.find(host_);
    return found == graphs_.end() ? *history_->graph : *found->second;
  }
  [[nodiscard]] bool asynchronous() const { return rounds_->mode == round_mode::asynchronous; }
  [[nodiscard]] bool tree() const { return graph().aggregators() > 0; }

  static std::string closing(const member_report& r) {
    return "member " + std::to_string(r.member.value) + " closed round " +
           std::to_string(r.round.value);
  }

  void receive(const messages::letter& message) {
    auto& state = state_of(message.to);
    if (const auto round = proposed_round(message.what)) {
      if (state.received[message.from].insert(*round).second) ++state.unused[message.from];
    }
    const auto* update = std::get_if<messages::model_update>(&message.what);
    if (update != nullptr && !tree() && !update->parameters.all_finite()) {
      state.non_finite.insert(message.from);
    }
    // This is how a root that has restarted takes its children back to an earlier round.
    if (std::holds_alternative<messages::request_update>(message.what) &&
        graph().parent(message.to) == message.from) {
      state.closed = {};
      state.sent.clear();
    }
  }

  void send(const messages::letter& message) {
    auto& state = state_of(message.from);
    if (const auto* request = std::get_if<messages::request_update>(&message.what)) {
      state.requested = request->round;
      asked_.emplace(message.from, request->round, message.to);
    } else if (const auto* part = std::get_if<messages::shard_request>(&message.what)) {
      state.requested = std::max(state.requested, part->round);
    }
    const auto* update = std::get_if<messages::model_update>(&message.what);
    if (update == nullptr || !history_->is_honest(message.from)) return;
    const auto [first, is_new] = state.sent.emplace(update->round, update->parameters);
    if (is_new) return;
    const bool same = std::ranges::equal(first->second.bytes(), update->parameters.bytes());
    checks_->check(invariant::no_equivocation, same, [&] {
      return "member " + std::to_string(message.from.value) +
             " sent two different updates for round " + std::to_string(update->round.value);
    });
  }

  void check_report(const member_report& report, messages::duration at) {
    auto& state = state_of(report.member);
    if (report.what == member_report::kind::quorum_lost) state.quorum_lost = report.round;
    if (report.what != member_report::kind::closed || !history_->is_honest(report.member)) return;
    checks_->check(invariant::rounds_increase, report.round > state.closed, [&] {
      return closing(report) + " after round " + std::to_string(state.closed.value);
    });
    // With the default deadline, a host spares a peer that is transferring the request that was
    // due.
    if (!history_->options.hosts.list.empty() && !rounds_->deadline_given &&
        at - state.last_report_at >= rounds_->deadline / 4)
      state.requested = std::max(state.requested, report.round);
    check_silent(report, state, at);
    // A secure sum has other members than senders, and its quorum counts buckets.
    if (report.accepted > 0 && !history_->buckets) {
      const auto expected = expected_senders(report.member, report.round);
      check_senders(report, expected, state);
      if (!asynchronous() && all_hosts_present_) check_quorum(report, expected.size(), state, at);
    }
    state.closed = report.round;
    state.last_report_at = at;
  }

  /// Only a node that has lost a host takes substitutes, and only those that it has asked. One that
  /// skips rounds has asked in one of them, and has got the latest update.
  [[nodiscard]] bool has_asked(const member_report& report, node_id peer,
                               const member_state& state) const {
    for (auto round = report.round; round > state.closed; --round.value) {
      if (asked_.contains({report.member, round, peer})) return true;
    }
    return false;
  }

  /// The neighbours of a missing node may be each other's substitutes. One that asks again sends
  /// its own update along, so the other need not ask.
  [[nodiscard]] bool is_mutual_substitute(const member_report& report, node_id peer,
                                          const std::vector<node_id>& expected) const {
    if (!asked_.contains({peer, report.round, report.member})) return false;
    return std::ranges::any_of(expected, [&](node_id neighbour) {
      const auto is_it = [&](const auto& counted) { return counted.peer == neighbour; };
      return std::ranges::none_of(report.counted, is_it) &&
             std::ranges::count(expected_senders(neighbour, report.round), peer) > 0;
    });
  }

  void check_senders(const member_report& report, const std::vector<node_id>& expected,
                     member_state& state) {
    std::set<node_id> seen;
    for (const auto& counted : report.counted) {
      const node_id peer = counted.peer;
      const auto with = [&](const char* what) {
        return [&report, peer, what] {
          return closing(report) + " with an update of member " + std::to_string(peer.value) + what;
        };
      };
      checks_->check(invariant::one_update_per_sender, seen.insert(peer).second,
                     with(" that counted twice"));
      if (tree() || !asynchronous()) {
        const bool is_substitute =
            !tree() && !all_hosts_present_ &&
            (has_asked(report, peer, state) || is_mutual_substitute(report, peer, expected));
        checks_->check(invariant::only_expected_senders,
                       is_substitute || std::ranges::count(expected, peer) > 0,
                       with(", which does not send to it in that round"));
      }
      if (peer == report.member) continue;
      const auto& received = state.received[peer];
      checks_->check(invariant::no_stale_update, has_usable(received, report.round, state),
                     with(", from which it had received none for that round"));
      if (!asynchronous()) continue;
      checks_->check(invariant::update_counts_once, --state.unused[peer] >= 0,
                     with(" that had counted in an earlier round"));
    }
    const auto senders = state.received.size() + 1;
    checks_->check(invariant::one_update_per_sender, report.accepted <= senders,
                   [&] { return closing(report) + " with more updates than it had senders"; });
  }

  /// A peer that has asked for a missing update may use a later one of the same sender instead.
  [[nodiscard]] bool has_usable(const std::set<round_number>& received, round_number round,
                                const member_state& state) const {
    if (received.empty()) return false;
    const auto latest = *received.rbegin();
    if (rounds_->fedbuff) return true;  // it counts staleness in server steps, which no report has
    if (asynchronous()) return latest.value + rounds_->staleness_max >= round.value;
    return received.contains(round) || (!tree() && state.requested >= round && latest > round);
  }

  /// Without a quorum of the user's, a round may do without up to f senders. The first time, it
  /// has waited for each.
  void check_silent(const member_report& report, member_state& state, messages::duration at) {
    if (report.missing.empty()) return;
    const auto& how = history_->options.aggregation;
    auto f = aggregation::byzantine_max(how, graph().nodes());
    for (const auto& change : how.changes) f = std::max(f, change.byzantine.value_or(0));
    const bool waited = at - state.last_report_at >= rounds_->deadline;
    const bool known = std::ranges::includes(state.silent, report.missing);
    const bool allowed = rounds_->spares_silent_senders() && report.missing.size() <= f;
    checks_->check(invariant::quorum_to_close, allowed && (waited || known), [&] {
      return closing(report) + " without " + std::to_string(report.missing.size()) +
             " senders, which it had to wait for";
    });
    state.silent.insert(report.missing.begin(), report.missing.end());
  }

  /// A peer may do without its quorum once a deadline has passed; an aggregator must report that.
  void check_quorum(const member_report& report, std::size_t expected, const member_state& state,
                    messages::duration at) {
    auto unusable = state.requested >= report.round ? state.non_finite : std::set<node_id>();
    // With shards, the model of a node that is not sampled does not count.
    const auto listed = options_of_new_list();
    if (!tree() &&
        !round_roster(listed ? *listed : history_->options).drawn(report.member, report.round)) {
      unusable.insert(report.member);
    }
    for (const auto& one : report.refused) {
      if (one.why == messages::refusal::non_finite || one.why == messages::refusal::wrong_shape ||
          (tree() && one.why == messages::refusal::wrong_model)) {
        unusable.insert(one.peer);
      }
    }
    if (report.accepted + unusable.size() > 2 * report.missing.size())
      unusable.insert(report.missing.begin(), report.missing.end());
    const auto possible = static_cast<double>(expected - std::min(expected, unusable.size()));
    const bool quorum = static_cast<double>(report.accepted) >= rounds_->quorum * possible - 1e-9;
    const bool excused =
        tree() ? state.quorum_lost == report.round : at - state.last_report_at >= rounds_->deadline;
    checks_->check(invariant::quorum_to_close, quorum || excused, [&] {
      return closing(report) + " with " + std::to_string(report.accepted) + " of " +
             std::to_string(expected) + " updates, below its quorum";
    });
  }

  /// Samples are drawn from the nodes of the list that a host runs. None: it is the first.
  [[nodiscard]] std::optional<swarm_options> options_of_new_list() const {
    if (graph().nodes() == history_->options.nodes) return std::nullopt;
    auto options = history_->options;
    options.nodes = graph().nodes();
    return options;
  }

  [[nodiscard]] std::vector<node_id> expected_senders(node_id member, round_number round) const {
    const auto options = options_of_new_list();
    const round_roster roster(options ? *options : history_->options);
    std::vector<node_id> senders;
    graph().sources(member, round, senders);
    std::erase_if(senders, [&](node_id sender) {
      if (sender == graph().parent(member)) return true;
      if (sender.value >= graph().nodes()) return expected_senders(sender, round).empty();
      return !asynchronous() && !roster.drawn(sender, round);
    });
    if (!tree() && roster.active(member, round)) senders.push_back(member);
    return senders;
  }

  const run_history* history_;
  const round_options* rounds_;
  invariant_checks* checks_;
  std::map<std::pair<node_id, std::size_t>, member_state> members_;
  std::map<std::size_t, const topology*> graphs_;
  std::set<std::tuple<node_id, round_number, node_id>> asked_;  ///< Who, for which update.
  std::size_t host_ = 0;
  std::map<round_number, member_state> buffers_;  ///< FedBuff's root, after each round.
  std::map<std::size_t, round_number> resumed_;   ///< By host, until its root has started.
  bool all_hosts_present_ = true;
};

}  // namespace

void check_rounds(const run_history& history, invariant_checks& checks) {
  round_checker checker(history, checks);
  bool follows_report = false;
  for (std::span rest(history.events); !rest.empty(); rest = rest.subspan(1)) {
    const bool is_report = std::holds_alternative<member_report>(rest.front().what);
    if (!std::exchange(follows_report, is_report) && is_report) checker.note_requests(rest);
    checker.step(rest.front());
  }
}

}  // namespace starling::actors
