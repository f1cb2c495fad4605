#pragma once

#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "actors/core/reports/host_presence.hpp"
#include "actors/core/reports/member_report.hpp"
#include "actors/core/reports/run_result.hpp"
#include "messages/types/time.hpp"

namespace starling::actors {

struct evaluated_round;

/// The connections of a running swarm to its other processes.
class host_connections {
 public:
  virtual ~host_connections() = default;
  /// Listens, and starts the swarm when the others are ready. Throws: runtime_error.
  virtual void open() = 0;
  virtual void closed(messages::round_number round) = 0;
  virtual void send(host_message message) = 0;
  virtual void refused(const member_report& by) = 0;
  /// Waits until the other hosts are done too, and records what passed between them.
  virtual void leave(run_result& result) = 0;
  virtual void await_cosignatures(bool patient) = 0;
  virtual void dismiss() = 0;
};

/// Decides with the other processes when a run stops, and with which result.
/// See docs/protocols/agreement.md.
class result_agreement {
 public:
  struct figures {
    double loss = 0;
    double accuracy = 0;
    std::uint64_t examples = 0;  ///< 0: there are no figures.
    bool is_stale = false;  ///< Of pooled ones: some host counts with those of an earlier round.
  };

  virtual ~result_agreement() = default;
  virtual void hear(const host_event& event, messages::time_point now) = 0;
  virtual void count_senders(const member_report& report) = 0;
  virtual void step(messages::time_point now) = 0;
  [[nodiscard]] virtual std::vector<host_message> take_messages() = 0;
  [[nodiscard]] virtual std::optional<messages::time_point> next_deadline() const = 0;
  virtual void save_into(std::map<std::string, std::string>& notes) const = 0;

  [[nodiscard]] virtual bool follows_root() const = 0;
  virtual void share_evaluation(std::uint64_t round, const figures& measured) = 0;
  [[nodiscard]] virtual bool has_evaluations(std::uint64_t round) const = 0;
  [[nodiscard]] virtual figures pooled(std::uint64_t round, bool with_absent) const = 0;

  [[nodiscard]] virtual std::optional<stop_reason> decided_elsewhere() const = 0;
  [[nodiscard]] virtual bool must_stop() const = 0;
  virtual void finish(const run_result& own, bool behind, messages::time_point now) = 0;
  /// With backup roots: the root has closed `round`, and the run goes on.
  virtual void replicate(std::uint64_t round, const evaluated_round& best,
                         std::uint64_t without_improvement) = 0;
  /// This host begins a term as the root, or with null ends one. False: its result is settled.
  virtual bool change_term(std::shared_ptr<const root_term> term) = 0;
  /// With `hosts.agree_on_model` among peers, before `finish`: the models of the nodes here.
  virtual void offer_node_models(std::span<const messages::tensor> models) = 0;
  /// The agreed model, for as long as the hosts wait for `share_figures`; else empty.
  [[nodiscard]] virtual messages::tensor model_to_evaluate() const = 0;
  virtual void share_figures(const figures& measured, messages::time_point now) = 0;
  virtual void abort() = 0;
  [[nodiscard]] virtual bool running() const = 0;
  [[nodiscard]] virtual bool done() const = 0;
  virtual void complete(run_result& result) const = 0;
};

}  // namespace starling::actors
