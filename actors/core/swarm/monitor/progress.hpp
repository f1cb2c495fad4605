#pragma once

#include <cstdint>
#include <deque>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "actors/core/checkpoint/root_state.hpp"
#include "actors/core/checkpoint/saved_progress.hpp"
#include "actors/core/checkpoint/saved_states.hpp"
#include "actors/core/plan/plan.hpp"
#include "actors/core/reports/member_report.hpp"
#include "actors/core/reports/run_result.hpp"
#include "actors/core/swarm/monitor/counted_shares.hpp"
#include "messages/types/time.hpp"

namespace starling::actors {

class result_agreement;

/// Where nothing was measured.
inline constexpr double unknown_figure = std::numeric_limits<double>::quiet_NaN();

/// Turns members' reports into closed rounds of the whole swarm and knows when the run is over.
///
/// A tree's round is closed by its root. A peer swarm's round is closed when every live member has
/// got past it, but for those that it went on without; with a quorum below 1, when that fraction
/// has. Rounds close in order.
class progress {
 public:
  progress(std::shared_ptr<const plan> shared, messages::time_point now);

  /// Returns the rounds that this report closed, in order.
  std::vector<round_report> add(const member_report& report, messages::time_point now);
  /// A member crashed for the last time.
  std::vector<round_report> gone(messages::node_id member, const std::string& why,
                                 messages::time_point now);
  void interrupt();
  /// When all that is still missing is given up; none while most are at work.
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;
  std::vector<round_report> wake(messages::time_point now);

  /// The next checkpoint that has become due, oldest first; null: there is none.
  [[nodiscard]] std::shared_ptr<const checkpoint> take_checkpoint();
  /// The run resumes from the snapshot of `from`, which may be older than its round: the rounds up
  /// to that one close again, but are not reported and do not end the run.
  void resume_snapshot(const checkpoint& from, archive& a, messages::time_point now);
  /// For a snapshot.
  void exchange(archive& a);
  /// On a host: news of another host.
  void hear(const host_event& event, messages::time_point now);
  /// On a host, after every event: goes on with the agreement. Adds the rounds that now have the
  /// evaluations of all hosts to `closed`, and returns what to send.
  std::vector<host_message> settle(messages::time_point now, std::vector<round_report>& closed);

  /// The model that the hosts have agreed on, while they wait for `evaluate_agreed_model`.
  [[nodiscard]] messages::tensor model_to_evaluate() const;
  void evaluate_agreed_model(messages::time_point now);

  /// Whether the first report will have the starting model evaluated.
  [[nodiscard]] bool is_about_to_evaluate_start() const;
  /// Makes those of the result's round the personal models that are saved.
  void choose_personal_models() const;

  [[nodiscard]] bool over() const;
  /// How the run has ended, and with which model; `result` describes it further.
  [[nodiscard]] run_result outcome() const;
  /// Everything but the figures that only the shell knows (times of day, memory, hashes of traces).
  [[nodiscard]] run_result result(messages::time_point now) const;

  /// Once it is over: what a larger swarm continues from; null if the run ends here.
  [[nodiscard]] std::shared_ptr<const progress> unfinished() const;
  /// Of the last round that had one.
  [[nodiscard]] const messages::tensor& model() const { return result_.model; }
  [[nodiscard]] messages::duration elapsed() const { return last_closed_ - started_; }

 private:
  struct verdict {
    messages::node_id node;
    double loss;
    double accuracy;
    messages::tensor model;
    std::vector<double> positions{};

    static auto saved_fields(auto& self) {
      return std::tie(self.node, self.loss, self.accuracy, self.model, self.positions);
    }
  };
  struct open_round {
    std::size_t passed = 0;  ///< Live members that have closed it or a later one.
    std::size_t away = 0;
    std::size_t reports = 0;
    std::size_t lost = 0;  ///< Members that missed their quorum in it.
    std::uint64_t accepted = 0;
    std::uint64_t bytes = 0;
    std::uint64_t worked = 0;
    double train_score = 0;
    std::size_t trained = 0;
    std::size_t failed = 0;   ///< Members whose rule combined nothing …
    std::string failure;      ///< … and why the last of them did not.
    std::size_t overrun = 0;  ///< Members that hold more peers for liars than is withstood …
    std::pair<messages::node_id, std::size_t> overrun_last{};  ///< … one of them, and how many.
    std::optional<std::pair<messages::node_id, commitment>> committed{};  ///< By whom first.
    round_shares shares{};
    std::vector<verdict> verdicts;
    // A snapshot has these after all `saved_fields`.
    std::uint64_t used = 0;                   ///< Updates that a rule used, at any level.
    std::vector<messages::node_id> silent{};  ///< Whom any member did without, ascending.
    std::optional<process_totals> totals{};   ///< When the root closed it. Not in snapshots.

    static auto saved_fields(auto& self) {
      return std::tie(self.passed, self.away, self.reports, self.lost, self.accepted, self.bytes,
                      self.worked, self.train_score, self.trained, self.failed, self.failure,
                      self.overrun, self.overrun_last, self.committed, self.shares, self.verdicts);
    }
  };

  /// A round that has closed here. On a host it may wait for the evaluations of the others.
  struct judged_round {
    round_report report;
    open_round round;
    evaluated_round figures;  ///< Of the last round so far that had a model.
    messages::time_point due{};
  };

  [[nodiscard]] bool stopped() const { return stopped_by_.has_value(); }
  [[nodiscard]] bool pools_evaluations() const;
  /// Reports the round, and decides whether the run ends with it.
  void conclude(judged_round judged, std::vector<round_report>& closed);
  void share_evaluation(judged_round judged, messages::time_point now);
  /// Decides by the figures of all hosts, and adds them to the report.
  void decide_on_pooled(round_report& report);
  /// At the first report: lets a trained starting model compete, or ends a run that was finished.
  void begin(messages::time_point now);
  /// Has the data or the members in this process evaluate any model; NaN where they cannot.
  evaluated_round evaluate_model(const messages::tensor& model, std::uint64_t round) const;
  [[nodiscard]] evaluated_round latest_figures() const;
  /// Makes them the latest.
  void take_round(const evaluated_round& figures);
  /// The weight of this host's figures; 0 where it has measured nothing.
  [[nodiscard]] std::uint64_t examples_to_share(double loss, double accuracy) const;
  /// Whether hosts make the swarm's model of their nodes' models.
  [[nodiscard]] bool shares_node_models() const;
  void offer_node_models(const messages::tensor& own);
  [[nodiscard]] run_result own_result() const;
  void describe_model(run_result& into) const;
  void warn_of_shapes(const member_report& report);
  /// Leaves the finite models of the commonest size.
  static void drop_unusable(std::vector<verdict>& verdicts);
  void count_refusals(const member_report& report);
  /// Counts each update's verdict once. Returns how many a rule has rejected.
  std::uint64_t count_updates(const member_report& report);
  void note_silent(const member_report& report, open_round* r);
  /// How many silent nodes the run can go on without.
  [[nodiscard]] std::size_t silent_max() const;
  /// The live nodes here that have got past the first open round, or are not waited for in it.
  [[nodiscard]] std::size_t passed_or_silent() const;
  void count_verdict(const member_report& report, open_round& r);
  void count_overrun(const member_report& report, open_round& r);
  void count_commitment(const member_report& report, open_round& r);
  void judge_guarantee(round_report& report, const open_round& r);
  void pass(messages::node_id member, std::uint64_t until);
  std::vector<round_report> close_ready(messages::time_point now);
  /// Closes the first open round, and adds it to `closed` if it is to be reported.
  void close_front(messages::time_point now, std::vector<round_report>& closed);
  void judge(round_report& report, open_round& r);
  void judge_models(round_report& report, open_round& r);
  /// Of a split model: takes the pipelines' own figures, and keeps the parts.
  void judge_parts(round_report& report, open_round& r);
  void judge_personal_models(round_report& report, bool is_evaluated);
  /// Takes over what Python clients or programs have measured.
  void add_external_metrics(round_report& report, const open_round& r);
  void note_positions(round_report& report, const open_round& r);
  /// The best of them, where particles look for the least value.
  void judge_points(round_report& report, open_round& r);
  void resume(const checkpoint& from);
  /// With backup roots: notices that this host has gained or lost the root.
  void follow_term();
  void continue_after(const progress& earlier);
  void assemble_checkpoint(messages::round_number number);
  /// Makes a checkpoint of the last kept round due, unless there is one.
  void save_last_round();
  /// Makes the checkpoint of a round that has just closed due, if `checkpoint.every` or the pace
  /// asks for it.
  void save_if_due(messages::round_number closed);
  /// Makes the models of the last round the result, if no round has been evaluated since.
  void take_unevaluated_models();
  void note_recovery(const member_report& report);
  std::vector<round_report> add_search_step(const member_report& report, messages::time_point now);
  void save_ended_search();
  void check_goal(const round_report& report);
  /// Keeps the best model, where that is asked for, and ends the run where none better comes.
  void check_patience(const round_report& report);
  void take_best(run_result& into) const;
  [[nodiscard]] std::uint64_t examples_behind_figures() const;
  void check_failures(const open_round& r);
  void note(audit_record record);
  void note_rule(std::uint64_t round);
  void lose_quorum(const member_report& report);
  void fail(messages::node_id member, const std::string& why);
  open_round* find(std::uint64_t number);
  [[nodiscard]] std::size_t live() const { return members_live_; }
  [[nodiscard]] std::size_t enough() const;
  [[nodiscard]] bool decided() const;
  /// Whether a root closes the rounds, not the nodes.
  [[nodiscard]] bool tree() const {
    if (plan_->has_backup_roots()) return term_ != nullptr;
    return plan_->graph->aggregators() > 0 && !plan_->root_elsewhere();
  }
  [[nodiscard]] bool is_root(messages::node_id member) const;

  std::shared_ptr<const plan> plan_;
  bool has_saved_search_ = false;
  messages::time_point started_;
  messages::time_point last_closed_;
  std::uint64_t first_open_ = 1;
  std::deque<open_round> open_;
  std::uint64_t committed_until_ = 0;  ///< The last round that a member here knows to be decided.
  std::vector<std::uint64_t> passed_;  ///< Last round each node has got past.
  std::vector<bool> down_;
  std::size_t members_live_;
  refusal_counts refused_since_{};
  refusal_counts verdicts_since_{};
  run_shares shares_;
  std::uint64_t bytes_before_ = 0;
  std::uint64_t worked_before_ = 0;
  saved_states saved_;
  std::deque<std::shared_ptr<const checkpoint>> due_;  ///< Until they are taken.
  std::uint64_t reported_before_ = 0;  ///< The last round of the run that this one resumes.
  std::size_t positions_kept_ = 0;
  std::uint64_t failed_in_a_row_ = 0;
  std::shared_ptr<const rule_in_force> rule_;  ///< Of the last round closed.
  std::optional<messages::time_point> give_up_at_;
  std::optional<stop_reason> stopped_by_;
  std::size_t usual_noted_ = 0;  ///< Records of what is usual in some runs: stale, late, repeated.
  run_result result_;
  evaluated_round best_;       ///< The best round so far, where `rounds.patience` asks for it.
  std::uint64_t in_vain_ = 0;  ///< Evaluations since then.
  /// Those two after the last evaluation by all hosts, while the later ones lack a host.
  std::optional<complete_evaluation> before_absence_;
  bool begun_ = false;
  std::uint64_t saved_round_ = 0;    ///< Of the last checkpoint.
  std::uint64_t repeats_until_ = 0;  ///< As last warned of.
  std::string saved_nonce_;          ///< In the last checkpoint; hosts may agree on another later.
  bool owes_last_checkpoint_ = false;
  std::uint64_t kept_round_ = 0;  ///< The last one whose states can still be written.
  /// Each member's latest model, from a round that was not evaluated. Not in snapshots.
  std::map<messages::node_id, messages::tensor> unevaluated_;
  bool has_fetched_ = false;  ///< The root has taken a trained model from the nodes.
  /// The last round in which the hosts were too few, or a host left a secure sum.
  std::uint64_t disturbed_in_ = 0;
  bool models_differed_ = false;  ///< Among the nodes here, in some evaluated round.
  std::uint64_t last_evaluated_ = 0;
  mutable std::uint64_t examples_evaluated_ = 0;  ///< By the last evaluation of external members.
  std::set<messages::node_id> wrongly_shaped_;
  std::set<messages::node_id> ever_silent_;
  std::set<messages::node_id> away_;             ///< On hosts: the nodes whose last report said so.
  std::shared_ptr<result_agreement> agreement_;  ///< Null in one process.
  std::deque<judged_round> undecided_;
  std::shared_ptr<const root_term> term_;
  std::vector<messages::tensor> node_models_;      ///< See `evaluated_round::node_models`.
  std::vector<messages::tensor> personal_models_;  ///< Of the round in `result_`, by node.

  static auto saved_fields(auto& self) {
    return std::tie(self.last_closed_, self.first_open_, self.open_, self.committed_until_,
                    self.passed_, self.down_, self.members_live_, self.refused_since_, self.saved_,
                    self.failed_in_a_row_, self.give_up_at_, self.result_.loss,
                    self.result_.accuracy, self.result_.accuracy_min, self.result_.model,
                    self.result_.metrics, self.best_, self.in_vain_);
  }
};

}  // namespace starling::actors
