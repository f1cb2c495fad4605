#pragma once

#include <memory>

#include "actors/federation/format/deletion.hpp"
#include "actors/federation/format/spending.hpp"
#include "actors/federation/hub/run_queue.hpp"

namespace starling::actors::federation {

namespace hub_events {

struct site_joined {
  std::uint64_t session = 0;
  std::string peer;
  std::string worker_invitation;
};
struct site_left {
  std::uint64_t session = 0;
  std::string why;
};
struct message_heard {
  std::uint64_t session = 0;
  site_message message;
  std::optional<run_record>
      stored;  ///< With a result or a receipt: what the store has of that run.
};
struct message_malformed {
  std::uint64_t session = 0;
  std::string why;
};
/// The folder has this roster now.
struct roster_changed {
  roster members;
};
/// Gets a `hub_effects::answer`. The plans are those that the store lacks.
struct plans_submitted {
  std::vector<json> plans;
  names tags{};
};
/// Gets a `hub_effects::answer`.
struct run_commanded {
  enum class action : unsigned char { stop, resume, tag, erase };
  action what = action::stop;
  std::string by;     ///< Empty: the operator.
  run_record stored;  ///< It counts only if the queue lacks that run.
  names added{};      ///< Tags.
  names removed{};
  json deletion{};  ///< A researcher's signed request, which the sites get too.
};
/// A request for a run that the hub has deleted already. Gets a `hub_effects::answer`.
struct deletion_repeated {
  deleted_run stored;
  json request;
};
/// Answers `store_runs`, before any other event.
struct runs_stored {
  std::string problem;  ///< Empty: they are on the disk.
};
/// Answers `erase_run` if that has succeeded.
struct run_erased {
  std::string run;
  bool was_unknown = false;  ///< The store had neither the run nor its deletion.
};
/// Answers `look_up_results`: the runs whose result from this site the store lacks.
struct results_missed {
  std::string site;
  names runs;
  std::vector<json> deletions{};  ///< The requests that it has yet to follow or to confirm.
  names receipts{};  ///< The runs that it has deleted, and the store has no receipt for.
};
struct time_passed {};

}  // namespace hub_events

using hub_event =
    std::variant<hub_events::site_joined, hub_events::site_left, hub_events::message_heard,
                 hub_events::message_malformed, hub_events::roster_changed,
                 hub_events::plans_submitted, hub_events::run_commanded, hub_events::runs_stored,
                 hub_events::results_missed, hub_events::time_passed, hub_events::deletion_repeated,
                 hub_events::run_erased>;

namespace hub_effects {

struct tell {
  std::uint64_t session = 0;
  hub_message message;
};
struct disconnect {
  std::uint64_t session = 0;
  std::string why;
};
/// All or none. The pointers hold until the next step.
struct store_runs {
  std::vector<const run_record*> runs;
};
struct store_offer {
  std::string peer;
  site_offer offer;
};
struct store_spending {
  std::vector<json> documents;
};
/// Into the folder's roster; a change comes back as `roster_changed`.
struct merge_roster {
  json document;
};
struct look_up_results {
  std::string site;
  names runs;
  names others{};  ///< The site has these without a result.
  names deleted{};
};
/// With its files, if it is still there. The store adds to what it remembers of the deletion, so
/// that no site brings the run back.
struct erase_run {
  deleted_run run;
};
struct close_links {
  std::string run;
};
/// Perhaps more than once for a member.
struct ban {
  std::string peer;
};
struct answer {
  enum class outcome : unsigned char { done, invalid, wrong_state, queue_full, not_stored };
  outcome what = outcome::done;
  std::string text{};
};
struct log {
  enum class level : unsigned char { info, warning, error };
  level severity = level::info;
  std::string text;
  std::string run{};
};

}  // namespace hub_effects

using hub_effect =
    std::variant<hub_effects::tell, hub_effects::disconnect, hub_effects::store_runs,
                 hub_effects::store_offer, hub_effects::store_spending, hub_effects::merge_roster,
                 hub_effects::look_up_results, hub_effects::close_links, hub_effects::ban,
                 hub_effects::answer, hub_effects::log, hub_effects::erase_run>;

/// What a hub reads when it starts.
struct hub_folder {
  std::shared_ptr<const messages::identity> key;
  std::string authority;
  std::list<run_record> active;
  std::map<std::string, site_offer> offers;  ///< By key.
  std::vector<json> spending;
};

/// The hub's decisions. It stores a change of a run before it tells anybody.
class hub_core {
 public:
  struct session {
    std::uint64_t number = 0;
    std::string peer;
    finished_message listed{};  ///< The runs that it had when it connected.
  };

  explicit hub_core(hub_folder stored);

  /// Returns what the owner must do, in order. The first event is `roster_changed`.
  [[nodiscard]] std::vector<hub_effect> step(hub_event event, wall_time now);

  [[nodiscard]] const roster& members() const { return roster_; }
  [[nodiscard]] const run_queue& queue() const { return queue_; }
  [[nodiscard]] const std::map<std::string, session>& sessions() const { return sessions_; }
  /// Empty for a session that is no site's.
  [[nodiscard]] std::string site_at(std::uint64_t number) const;
  [[nodiscard]] const std::string& problem() const { return problem_; }  ///< Why it cannot store.
  [[nodiscard]] std::uint64_t rejected() const { return rejected_; }

 private:
  void on(const hub_events::site_joined& joined);
  void on(const hub_events::site_left& left);
  void on(hub_events::message_heard& heard);
  void on(const hub_events::message_malformed& malformed);
  void on(hub_events::roster_changed& changed);
  void on(const hub_events::plans_submitted& submitted);
  void on(hub_events::run_commanded& command);
  void on(const hub_events::deletion_repeated& repeated);
  void on(const hub_events::runs_stored& stored);
  void on(const hub_events::results_missed& missed);
  void on(const hub_events::run_erased& erased);
  void on(hub_events::time_passed tick);

  void hear(const std::string& site, const roster_message& rosters);
  void hear(const std::string& site, const spending_message& spending);
  void hear(const std::string& site, site_offer offer);
  void hear(const std::string& site, run_status status);
  void hear(const std::string& site, const finished_message& finished);
  void recover(const std::string& site, recovered_message result, std::optional<run_record> stored);
  void stop(run_record& run, const std::string& why);
  void erase(const hub_events::run_commanded& command);
  /// Also passes a request on to the sites that have not confirmed it.
  void erase(const deleted_run& run);
  void take_receipt(const std::string& site, const receipt_message& message,
                    const std::optional<run_record>& stored);

  void tell(const std::string& site, hub_message message);
  void drop(const std::string& site, const std::string& why);
  void warn(std::string text);
  /// Steps the queue, and has the changes stored.
  void commit();

  std::shared_ptr<const messages::identity> key_;
  std::string authority_;
  roster roster_;
  run_queue queue_;
  spending_book spending_;
  std::map<std::string, session> sessions_;
  std::string problem_;
  std::uint64_t rejected_ = 0;
  bool storing_ = false;
  bool owes_answer_ = false;
  std::map<std::string, deleted_run> unerased_;  ///< Until the store has taken them.
  wall_time erase_again_at_ = 0;
  names unacknowledged_;  ///< Submitted, and not stored yet.
  wall_time now_ = 0;
  std::vector<hub_effect> out_;
};

}  // namespace starling::actors::federation
