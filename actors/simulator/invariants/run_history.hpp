#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"
#include "actors/core/reports/member_report.hpp"
#include "actors/core/reports/run_result.hpp"
#include "messages/types/time.hpp"
#include "messages/vocabulary/round_messages.hpp"
#include "optimizers/privacy/accounting/gaussian_steps.hpp"

namespace starling::actors {

class bucket_layout;

/// What happened in one run, in order. The invariants are checked against it.
struct run_history {
  struct sent {
    messages::letter message;
  };
  struct received {
    messages::letter message;
  };
  /// The member has lost its state, alone or with its host.
  struct restarted {
    messages::node_id member;
  };
  /// An envelope has reached a host, as the original or as a replayed copy.
  struct envelope {
    std::uint64_t number = 0;     ///< Copies have the number of their original.
    bool same_connection = true;  ///< It was made for the connection on which it arrived.
    bool accepted = false;
  };
  /// From here on, a round may close without the nodes of some host.
  struct connection_lost {};
  /// A process of the event's host begins, from a checkpoint of round `resumed` if that is not 0.
  struct started {
    std::shared_ptr<const topology> graph;
    messages::round_number resumed;
  };
  struct event {
    std::variant<sent, received, member_report, restarted, connection_lost, started> what;
    messages::duration at{};  ///< Since the start. Exact for reports, a lower bound for the rest.
    std::size_t host = 0;
  };
  /// What a node's strategy computed, before any mask.
  struct plain_update {
    messages::node_id node;
    messages::round_number round;
    messages::tensor parameters;
    messages::sample_count samples{};
  };
  /// The private steps that a host has taken, counted beside its ledgers.
  struct host_spending {
    std::vector<optimizers::gaussian_steps> steps{};  ///< On its last ledger.
    std::vector<optimizers::gaussian_steps> lost{};   ///< On one that it has lost …
    std::size_t events_before_loss = 0;               ///< … after so many events.
  };
  /// A strategy has used examples for this round, or has changed its model.
  struct local_work {
    std::size_t host = 0;
    messages::round_number round;
  };
  struct closed_round {
    std::size_t host = 0;  ///< 0 in one process.
    round_report report;
    messages::duration at{};        ///< On hosts.
    std::size_t events_before = 0;  ///< On hosts.
  };

  swarm_options options;
  std::shared_ptr<const topology> graph;
  std::shared_ptr<const bucket_layout> buckets{};  ///< Null without secure aggregation.
  std::vector<event> events{};                     ///< Without heartbeats.
  std::vector<closed_round> rounds{};
  /// Only in a secure mesh, or where the model must be the plain mean of the secure sums.
  std::vector<plain_update> plain_updates{};
  std::vector<run_result> results{};      ///< Of each process that reached its end.
  std::vector<std::string> exceptions{};  ///< Those that no injected fault explains.
  bool ended = true;                      ///< False: the run had to be stopped.

  bool one_model = false;  ///< See `has_one_model`.
  /// "HOST: why", for each automatic ban, proof of equivocation, or finding about an audit log.
  std::vector<std::string> accusations{};
  /// With replays. Most carry heartbeats, so a slow run has many more of these than events.
  std::vector<envelope> envelopes{};
  std::vector<local_work> work{};  ///< On hosts; once for each node and round that it is asked for.
  std::map<std::size_t, host_spending> spending{};  ///< By host, in a private run.

  [[nodiscard]] bool is_honest(messages::node_id id) const { return !is_adversary(options, id); }
};

}  // namespace starling::actors
