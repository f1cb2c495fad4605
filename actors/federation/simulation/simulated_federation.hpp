#pragma once

#include "actors/federation/hub/hub_core.hpp"
#include "actors/federation/simulation/federation_simulation.hpp"
#include "actors/federation/site/site_core.hpp"
#include "messages/types/random.hpp"

namespace starling::actors::federation {

/// The cores with stand-ins for disks, sessions and hosts. A step of privacy has an epsilon of 1,
/// and epsilons add up as squares.
class simulated_federation {
 public:
  simulated_federation(std::uint64_t seed, removed_guard removed);
  federation_outcome run();

 private:
  using key_pointer = std::shared_ptr<const messages::identity>;
  static constexpr std::uint64_t rounds = 6;
  static constexpr std::size_t smallest_cell = 5;
  static constexpr const char* secret_cell = "Jane Doe";
  static constexpr wall_time midnight = 86'400'000;  ///< The project `brief` ends then.

  struct process {
    std::uint64_t life = 0;          ///< Counts its starts and crashes.
    std::uint64_t effects_left = 0;  ///< It crashes before the last of them; 0: it does not.
    bool disk_is_full = false;
  };
  struct hub_disk {
    std::map<std::string, json> runs;
    std::map<std::string, site_offer> offers;
    std::vector<json> spending;
    roster members;
    std::set<std::pair<std::string, std::string>> denials;  ///< Heard, by site and run.
    std::map<std::string, deleted_run> deleted;
    /// By site: the numbers of the decisions after which it stayed connected for a while.
    std::map<std::string, std::set<std::uint64_t>> told;
    std::map<std::string, double> told_spent;  ///< Likewise, by site: of the project `heart`.
  };
  struct run_folder {
    std::uint64_t checkpoint = 0;
    std::optional<host_report> report;
    json result;
  };
  struct site_disk {
    std::map<std::string, std::string> files;
    std::map<std::string, run_folder> runs;
    std::uint64_t steps = 0;         ///< The ledger.
    std::set<std::string> stops;     ///< Stored, by run.
    site_history history;            ///< Of its record.
    std::set<std::string> accessed;  ///< By run, as its record says.
    std::vector<json> entries;
    std::set<std::uint64_t> decided;  ///< The numbers of its decisions, and of lost ones that its
                                      ///< steward has looked at.
    int policy = 0;                   ///< Counts the changes of site.yaml.
  };
  struct host {
    site_effects::start_host order;
    run_observer seen;
    wall_time last_round = 0;
    bool is_ending = false;
  };
  struct simulated_site : process {
    std::string name;
    key_pointer key;
    bool is_manual = false;
    bool has_file = true;
    std::uint64_t examples = 40;
    site_disk disk;
    site_disk backup;
    /// What its policy denies now: the project, the person or "" for all, and the list that lacks
    /// an entry.
    std::set<std::array<std::string, 3>> withdrawn;
    std::optional<site_core> core;
    std::optional<folder_state> folder;
    std::vector<json> unrecorded;      ///< While its disk is full.
    site_events::record_grown unread;  ///< By its core.
    std::set<std::uint64_t> ever_decided;
    std::map<std::string, host> hosts;
    std::uint64_t session = 0;
    wall_time sent_until = 0;
    wall_time heard_until = 0;
  };
  struct submitted_run {
    run_plan plan;
    json document;
    bool is_private = false;
    std::string culprit;  ///< The site whose table does not fit.
    bool stays_stopped = false;
    std::set<std::string> denied_by;
    /// When the hub has last started it: by site, the steps that each party knew of it.
    std::map<std::string, std::map<std::string, std::uint64_t>> known_steps;
  };

  void after(wall_time delay, std::function<void()> action);
  void run_until(wall_time end);
  void check(bool holds, federation_invariant invariant, const std::string& otherwise);
  void note(const std::string& text);
  /// Counts an effect. True: the process crashes before it.
  static bool crashes_now(process& one);

  void start_hub();
  void crash_hub();
  void step_hub(hub_event event);
  void carry_out(const hub_effect& effect, std::vector<hub_event>& replies);
  std::string store(const hub_effects::store_runs& changed);
  void deliver(simulated_site& from, const json& text);
  [[nodiscard]] std::optional<run_record> stored_run(const std::string& id) const;
  void connect(simulated_site& site);
  void cut(simulated_site& site);

  void start_site(simulated_site& site);
  void crash_site(simulated_site& site);
  void step_site(simulated_site& site, site_event event);
  void answer(simulated_site& site, wall_time delay, std::function<site_event()> work);
  void carry_out(simulated_site& site, const site_effect& effect, std::vector<site_event>& replies);
  void send(simulated_site& site, const site_effects::send& message);
  site_event review(const simulated_site& site, const site_effects::review& asked);
  void start_host(simulated_site& site, const site_effects::start_host& order);
  void end_host(simulated_site& site, const std::string& id, run_cause cause);
  void train(submitted_run& run);
  void close_round(submitted_run& run, const std::vector<simulated_site*>& taking_part,
                   std::uint64_t round);

  void tick();
  void submit();
  void command(const std::string& id, hub_events::run_commanded::action what);
  void act_as_steward(simulated_site& site);
  static void reconcile_ledger(simulated_site& site);
  void restore_hub();
  void roll_back_decision();
  void restore_site(simulated_site& site);
  void inject_fault();
  void change_decision();
  void check_end();

  /// `is_own`: the core has made the entry.
  void append(simulated_site& site, json entry, bool is_own);
  void write_record(simulated_site& site);
  void follow_decision(simulated_site& site);
  void decide_and_restore();
  void check_record(const simulated_site& site, const std::string& what);
  void delete_as_researcher();
  void erase(const deleted_run& run);
  hub_events::results_missed with_deletions(hub_events::results_missed missed,
                                            const hub_effects::look_up_results& listed);
  void check_deletions();

  void add_projects();
  void change_rights();
  [[nodiscard]] site_grants grants_of(const simulated_site& site) const;
  void check_access(const simulated_site& site, const run_plan& plan);

  messages::random_source random_;
  messages::random_source rights_random_;
  messages::random_source record_random_;
  std::uint64_t last_round_crash_odds_;  ///< One site in so many crashes there.
  std::uint64_t budget_steps_;
  std::uint64_t decisions_ = 0;
  std::uint64_t hub_disk_faults_ = 0;
  std::set<std::string> hindered_;  ///< The projects and runs that have lost a right at some time.
  removed_guard removed_;
  federation_outcome outcome_;
  std::multimap<wall_time, std::function<void()>> agenda_;
  wall_time now_ = midnight - 20'000;
  key_pointer authority_;
  key_pointer hub_key_;
  std::map<std::string, key_pointer> researchers_;
  process hub_process_;
  hub_disk hub_disk_;
  hub_disk hub_backup_;
  std::optional<hub_core> hub_;
  std::function<void()> on_acknowledged_;
  std::vector<simulated_site> sites_;
  std::map<std::string, submitted_run> runs_;
  std::set<std::pair<std::string, std::string>>
      held_denials_;  ///< The hub knew them when the site was restored.
  std::uint64_t sessions_ = 0;
  bool has_faults_ = true;
};

}  // namespace starling::actors::federation
