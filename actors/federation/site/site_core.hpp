#pragma once

#include <memory>

#include "actors/federation/site/site_events.hpp"
#include "actors/federation/site/site_history.hpp"

namespace starling::actors::federation {

/// What a site reads when it starts.
struct site_folder {
  std::string name;
  std::shared_ptr<const messages::identity> key;
  std::string authority;
  std::string url;
  std::string direct;
  roster members;
  std::vector<json> spending;
  std::map<std::string, run_decisions> decisions;
  std::set<std::string> finished;  ///< The runs with a signed result.
  site_history history{};
  std::string version{};  ///< Of the program.
};

/// Rejects a run that the ledger would cut short. `others`: the epsilon spent, and that of each
/// run under way. It is an estimate; the ledger keeps the limit.
void review_budget(double epsilon, const std::vector<double>& others, double budget);

/// Keeps a site's runs in step with the hub's orders, its policy and the decisions in its record.
class site_core {
 public:
  explicit site_core(site_folder stored) : self_(std::move(stored)), spending_(self_.spending) {}

  /// Returns what the owner must do, in order. The first events are `folder_read` and
  /// `record_grown`.
  [[nodiscard]] std::vector<site_effect> step(site_event event, wall_time now);

  /// Its offer and its latest runs.
  [[nodiscard]] json view() const;
  [[nodiscard]] const roster& members() const { return self_.members; }

 private:
  /// What the site waits for. `stopping` ends with the host's last word.
  enum class work : unsigned char {
    none,
    recording,
    hosting,
    stopping,
    reading,
    signing,
    uploading
  };

  struct local_run {
    run_order order;
    run_plan plan;
    bool is_ordered = true;  ///< False: it is kept only until its work has ended.
    std::optional<site_events::reviewed> known;
    std::uint64_t reviewing = 0;  ///< The task; 0: none.
    work doing = work::none;
    std::uint64_t task = 0;
    run_status status;
    bool is_reported = false;
    bool was_ready = false;  ///< In this session, before the hub has started this attempt.
    bool began_again = false;
    bool has_waited = false;  ///< For the steward or for other sites, since its review.
    /// This and the next two are of its latest review, which a host may outlast.
    names exchanged;
    std::size_t smallest_cell = 0;
    std::size_t figure_rows = 0;
    wall_time retry_at = 0;  ///< 0: nothing is to be repeated.
    double logged_round = 0;
    std::size_t logged_notes = 0;
  };

  void on(site_events::connected joined);
  void on(site_events::disconnected left);
  void on(site_events::message_heard& heard);
  void on(const site_events::message_malformed& malformed);
  void on(site_events::folder_read& read);
  void on(const site_events::record_grown& grown);
  void on(const site_events::run_erased& erased);
  void on(const site_events::file_stored& stored);
  void on(const site_events::task_failed& failed);
  void on(site_events::reviewed& reviewed);
  void on(const site_events::host_progressed& progress);
  void on(const site_events::host_ended& ended);
  void on(const site_events::result_stored& stored);
  void on(const site_events::result_uploaded& uploaded);
  void on(site_events::time_passed tick);

  void hear(const roster_message& rosters);
  void hear(const spending_message& spending);
  void hear(const welcome_message& welcome);
  void hear(const run_order& order);
  void hear(const link_message& link);
  void hear(const wanted_message& wanted);
  void hear(const deletion_message& deletion);

  /// Takes the next step of a run, whatever has changed.
  void reconcile(local_run& run);
  void reconcile_all(bool review_again);
  bool is_still_stopped(local_run& run);
  bool is_denied(local_run& run);
  /// Why a run that the policy accepts must wait for the steward; empty if it need not.
  [[nodiscard]] std::string obstacle_to(const local_run& run) const;
  [[nodiscard]] bool awaits_approval(const local_run& run) const;
  /// What a start takes from its project's share of privacy.
  [[nodiscard]] double charge_of(const local_run& run) const;
  void mask_scores(const local_run& run, site_result& result) const;
  void request_review(local_run& run);
  /// The only way from an order to the site's data, or to a word about it.
  void follow_approved(local_run& run);
  /// Whether a run that has not begun would now disclose something else than its steward approved.
  [[nodiscard]] bool differs_from_approval(const std::string& id,
                                           const site_events::reviewed& known) const;
  void follow_order(local_run& run);
  void start(local_run& run);
  void launch_host(local_run& run);
  void halt(local_run& run);
  void forget(local_run& run);
  void fail(local_run& run, const attribution& why, int status = 0);
  void report(local_run& run, site_state state, const std::string& reason = {});
  task_id assign(local_run& run, work next);
  /// Null unless that run waits for this task.
  local_run* waiting_for(const task_id& task);
  [[nodiscard]] json approval_of(const std::string& run) const;
  /// Its own, but with the largest `minimum_sites` of the sites if it releases for all of them.
  [[nodiscard]] static release_terms final_terms(const local_run& run);
  [[nodiscard]] json row_of(const local_run& run) const;

  void record(json entry);
  void record(const char* type, const local_run& run, json fields);
  void record_status(local_run& run);
  void record_projects();
  /// Of the runs that the record takes for active, and the hub does not.
  void record_missed_ends();
  /// Stops it, and has its files erased once nothing writes them.
  void delete_run(const std::string& id, json fields);
  void follow_deletion(const std::string& id, const std::string& by);
  /// Has the run erased, perhaps again, and then confirms that to the hub.
  void confirm_deletion(const std::string& id, const json& request);
  void record_gap(const json& signed_head);
  /// The other sites can show a restore that the hub has forgotten too.
  void record_gap_of_ledgers();
  [[nodiscard]] bool has_gap() const { return self_.history.decisions().has_gap; }
  void apply_retention();
  void erase_deleted();

  /// Tells the hub which runs the site has.
  void list_runs();
  void send(site_message message);
  void store(std::string path, std::string content);
  void store_decisions(const std::string& run);
  void log(site_effects::log::level severity, std::string text);
  /// Signs what the ledgers have gained, and tells the hub of a change of the offer.
  void update_offer();
  [[nodiscard]] bool is_behind(const std::string& dataset) const;
  void publish();

  site_folder self_;
  spending_book spending_;
  folder_state folder_;
  site_offer offer_;
  std::map<std::string, local_run> runs_;
  std::set<std::string> unerased_;           ///< Deleted runs that may have files.
  std::map<std::string, json> unconfirmed_;  ///< The requests to delete them, by run.
  messages::merkle_tree tree_;               ///< Of the record on the disk.
  std::uint64_t decided_ = 0;                ///< Its length up to the latest decision.
  std::string invitation_;                   ///< For the hub's jobs.
  names announced_;                          ///< Active when the hub last greeted.
  json pending_;
  std::map<std::string, std::string> unstored_;  ///< Files to write, by path.
  std::string store_problem_;
  std::map<std::string, wall_time> unreturned_;  ///< When to try again to return a result, by run.
  wall_time resend_rosters_at_ = 0;              ///< 0: the hub has all that this site knows.
  std::optional<std::uint64_t> session_;
  enum class greeting : unsigned char { awaited, accepted, outdated };
  greeting greeting_ = greeting::awaited;  ///< The hub's, in this session.
  [[nodiscard]] bool is_greeted() const { return greeting_ == greeting::accepted; }
  std::uint64_t tasks_ = 0;
  std::uint64_t rejected_ = 0;
  wall_time erase_again_at_ = 0;
  wall_time now_ = 0;
  std::vector<site_effect> out_;
};

}  // namespace starling::actors::federation
