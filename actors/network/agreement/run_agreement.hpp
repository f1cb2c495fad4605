#pragma once

#include <optional>
#include <vector>

#include "actors/network/agreement/evaluation_pool.hpp"
#include "actors/network/agreement/host_table.hpp"
#include "actors/network/agreement/model_transfer.hpp"

namespace starling::actors {

/// One host's side of the agreement on when a run stops and what its result is. In a tree the
/// root's host decides. Among peers, each host applies the same choice to the reports of all.
class run_agreement {
 public:
  explicit run_agreement(std::shared_ptr<const plan> shared);

  host_table& hosts() { return hosts_; }
  void hear(const host_event& event, messages::time_point now);
  /// After any event, and at `next_deadline`.
  void step(messages::time_point now);
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;

  /// Whether this host leaves early stopping to the root's.
  [[nodiscard]] bool follows_root() const {
    return root_ && *root_ != here_ && hosts_.is_upgraded(*root_);
  }
  void share_evaluation(std::uint64_t round, const evaluation_pool::figures& measured);
  /// Whether all hosts that are there have evaluated the round.
  [[nodiscard]] bool has_evaluations(std::uint64_t round) const;
  /// `with_absent`: hosts that are gone count with their last figures.
  [[nodiscard]] evaluation_pool::figures pooled(std::uint64_t round, bool with_absent) const;

  /// How the others have ended the run, once that binds this host.
  [[nodiscard]] std::optional<stop_reason> decided_elsewhere() const;
  /// Whether this host has had its time to get there by itself.
  [[nodiscard]] bool must_stop() const { return phase_ == phase::overtaken; }

  /// The run has ended here. `behind`: only because the others have ended it.
  void finish(const run_result& own, bool behind, messages::time_point now);
  /// Waits for nobody any more.
  void abort();
  [[nodiscard]] bool running() const { return phase_ <= phase::overtaken; }
  [[nodiscard]] bool done() const { return phase_ == phase::done; }
  /// Replaces the model, the ending and epsilon by the agreed ones, or makes the result a failure.
  void complete(run_result& result) const;

 private:
  enum class phase : unsigned char { training, overtaken, reporting, fetching, signing, done };

  void watch_others(messages::time_point now);
  bool await_decision(messages::time_point now);
  bool await_hosts(bool (*has_spoken)(const run_agreement&, const host_table::entry&),
                   messages::time_point now);
  void choose(messages::time_point now);
  void fetch(const std::string& hash, messages::time_point now);
  void sign(messages::time_point now);
  void review_signatures(messages::time_point now);
  void withdraw();
  [[nodiscard]] std::vector<host_statement> candidates() const;
  [[nodiscard]] bool has_majority() const;

  std::shared_ptr<const plan> plan_;
  std::size_t here_;
  bool one_model_;
  std::optional<std::size_t> root_;  ///< The host that decides, if one does.
  host_table hosts_;
  evaluation_pool evaluations_;
  model_transfer models_;
  phase phase_ = phase::training;
  std::optional<messages::time_point> due_;
  run_result own_;  ///< Only its ending, model and hash.
  agreed_record record_;
  std::uint64_t attempt_ = 0;
  std::string failure_;
};

}  // namespace starling::actors
