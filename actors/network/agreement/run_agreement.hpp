#pragma once

#include <optional>
#include <vector>

#include "actors/network/agreement/evaluation_pool.hpp"
#include "actors/network/agreement/host_table.hpp"
#include "actors/network/agreement/model_transfer.hpp"
#include "actors/network/failover/root_journal.hpp"

namespace starling::actors {

/// One host's side of the agreement on when a run stops and what its result is. In a tree the
/// root's host decides. Among peers, each host applies the same choice to the reports of all.
class run_agreement final : public result_agreement {
 public:
  explicit run_agreement(std::shared_ptr<const plan> shared);

  void count_senders(const member_report& report) override {
    hosts_.count_senders(report);
    journal_.add(report, report.member.value + 1 == plan_->graph->members());
  }
  [[nodiscard]] std::vector<host_message> take_messages() override {
    return hosts_.take_messages();
  }
  void save_into(std::map<std::string, std::string>& notes) const override {
    hosts_.save_into(notes);
  }
  void hear(const host_event& event, messages::time_point now) override;
  /// After any event, and at `next_deadline`.
  void step(messages::time_point now) override;
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const override;

  /// Whether this host leaves early stopping to the root's.
  [[nodiscard]] bool follows_root() const override { return root_ && *root_ != here_; }
  void share_evaluation(std::uint64_t round, const evaluation_pool::figures& measured) override;
  /// Whether all hosts that are there have evaluated the round.
  [[nodiscard]] bool has_evaluations(std::uint64_t round) const override;
  /// `with_absent`: hosts that are gone count with their last figures.
  [[nodiscard]] evaluation_pool::figures pooled(std::uint64_t round,
                                                bool with_absent) const override;

  /// How the others have ended the run, once that binds this host.
  [[nodiscard]] std::optional<stop_reason> decided_elsewhere() const override;
  /// Whether this host has had its time to get there by itself.
  [[nodiscard]] bool must_stop() const override { return phase_ == phase::overtaken; }

  /// The run has ended here. `behind`: only because the others have ended it.
  void finish(const run_result& own, bool behind, messages::time_point now) override;
  void replicate(std::uint64_t round, const evaluated_round& best,
                 std::uint64_t without_improvement) override;
  bool change_term(std::shared_ptr<const root_term> term) override;
  void offer_node_models(std::span<const messages::tensor> models) override;
  [[nodiscard]] messages::tensor model_to_evaluate() const override;
  void share_figures(const figures& measured, messages::time_point now) override;
  /// Waits for nobody any more.
  void abort() override;
  [[nodiscard]] bool running() const override { return phase_ <= phase::overtaken; }
  [[nodiscard]] bool done() const override { return phase_ == phase::done; }
  /// Replaces the model, the ending and epsilon by the agreed ones, or makes the result a failure.
  void complete(run_result& result) const override;

 private:
  enum class phase : unsigned char {
    training,
    overtaken,
    stopping,
    reporting,
    fetching,
    signing,
    evaluating,
    pooling,
    done
  };

  void note_connection(const host_event& event, messages::time_point now);
  void find_root();
  [[nodiscard]] bool is_held() const;
  bool await_root(bool ready);
  void watch_others(messages::time_point now);
  bool await_decision(messages::time_point now);
  bool await_hosts(bool (*has_spoken)(const run_agreement&, const host_table::entry&),
                   messages::time_point now);
  void choose(messages::time_point now);
  void fetch(const std::string& hash, messages::time_point now);
  [[nodiscard]] bool takes_unvouched_model() const;
  [[nodiscard]] std::string objection_to(const messages::tensor& model) const;
  void sign(messages::time_point now);
  void review_signatures(messages::time_point now);
  void withdraw();
  [[nodiscard]] bool signs_after_restart() const;
  [[nodiscard]] std::vector<host_statement> candidates() const;
  [[nodiscard]] bool has_majority() const;

  // With `hosts.agree_on_model`: run_agreement_swarm_model.cpp.
  [[nodiscard]] bool wants_swarm_model(std::size_t host) const;
  [[nodiscard]] std::vector<std::string> hosts_without_key() const;
  [[nodiscard]] bool aims_at_one_model() const;
  [[nodiscard]] std::uint64_t model_bytes() const;
  void fetch_swarm_model(messages::time_point now);
  void fetch_bundles(messages::time_point now);
  std::deque<std::size_t> reachable_neighbours();
  void tell_progress(messages::time_point now);
  void hear_progress(const agreement_message& message, messages::time_point now);
  /// Sets the record's model. False: too few models are here.
  bool combine_bundles();
  void choose_best_point();
  [[nodiscard]] bool owes_figures(std::size_t host) const;
  void await_figures(messages::time_point now);
  void take_agreed_model(run_result& result) const;
  void add_swarm_model(run_result& result) const;
  void add_pooled_figures(agreed_model& agreed, run_result& result) const;
  void add_total_figures(agreed_model& agreed, run_result& result) const;
  [[nodiscard]] std::vector<std::string> sites_outside(const std::vector<bool>& included) const;

  // Hosts that are stopped together: run_agreement_stop.cpp.
  /// False: no others can be agreed with, so this host is to leave at once.
  bool announce_stop(messages::time_point now);
  void await_stops(messages::time_point now);
  [[nodiscard]] bool is_stopping() const { return stop_ends_at_.has_value(); }
  /// Whether a host is left out, because this one stops and that one does not.
  [[nodiscard]] bool goes_on(std::size_t host) const;

  std::shared_ptr<const plan> plan_;
  std::size_t here_;
  bool one_model_;
  std::optional<std::size_t> root_;  ///< The host that decides, if one does.
  host_table hosts_;
  evaluation_pool evaluations_;
  model_transfer models_;
  phase phase_ = phase::training;
  std::optional<messages::time_point> due_;
  run_result own_;  ///< Only its ending, model, hash and loss.
  agreed_record record_;
  std::uint64_t attempt_ = 0;
  std::string failure_;
  bool reported_ = false;                               ///< In this host's present role.
  std::map<std::size_t, unsigned> connection_changes_;  ///< By host, since training has ended.

  std::vector<std::size_t> root_candidates_;  ///< Empty without backup roots.
  std::shared_ptr<const root_term> term_;
  root_journal journal_;
  bool aborted_ = false;

  bundle_offer offer_;
  std::vector<bundle_offer> offers_;  ///< Of all hosts, in their order.
  bundle_offer combined_;             ///< The model that this host has made, and of how many.
  std::vector<bool> is_neighbour_;    ///< By host.
  bool combines_nodes_ = false;
  messages::time_point progress_told_{};
  agreed_model best_point_;                           ///< Of islands: its hash and value.
  std::optional<messages::time_point> stop_ends_at_;  ///< When a stopping host leaves at last.
};

}  // namespace starling::actors
