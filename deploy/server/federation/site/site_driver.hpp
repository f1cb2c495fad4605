#pragma once

#include <atomic>
#include <mutex>
#include <thread>

#include "actors/federation/links/run_links_driver.hpp"
#include "actors/federation/site/site_actor.hpp"
#include "actors/network/peer/host/peer_listener_driver.hpp"
#include "deploy/server/federation/site/run_task_driver.hpp"
#include "deploy/server/federation/site/site_folder_driver.hpp"

namespace starling::deploy::federation {

/// A site: its actor, and the folder, processes and connections that its effects need.
class site final : site_environment {
 public:
  site(member self, log_function log);
  ~site() override;

  /// Keeps the connection to the hub and the worker for jobs, until `stop` returns true.
  void serve(const std::function<bool()>& stop);

  /// Its offer and its latest runs. Any thread may call this.
  json view();
  /// Likewise. While the record cannot be read, they are the last that are known.
  site_decisions decisions();

 private:
  struct hosted_run {
    run_task task;
    std::shared_ptr<run_links> links;
    std::atomic<bool> stop = false;
    /// The others may still need what the host has sent last.
    std::atomic<messages::time_point> links_needed_until = messages::time_point::max();
  };

  std::optional<site_events::record_grown> changed_record() override;
  std::optional<folder_state> changed_folder(const roster& members, bool at_once) override;
  std::optional<site_event> carry_out(const site_effect& effect, const roster& members) override;
  void show(json view) override;
  void confirm_folder() override;
  site_event perform(const site_effect& task,
                     const std::function<void(site_event)>& on_progress) override;

  void prepare(const site_effects::start_host& order);
  std::shared_ptr<hosted_run> hosted(const std::string& run);
  site_events::reviewed review(const site_effects::review& asked);
  std::optional<table_facts> facts_of(const site_dataset& data, const site_rules& rules);
  run_files files_of(const std::string& run);
  /// Returns whether all entries so far are on the disk.
  bool write_record();
  void connect();
  void run_worker();

  const member self_;
  const log_function log_;
  site_record record_;
  folder_watch watch_;  ///< This and the next three are for the actor's thread.
  std::vector<json> unrecorded_;
  std::string record_problem_;
  std::vector<fs::path> unconfirmed_;

  std::mutex mutex_;  ///< For the next seven.
  json view_;
  std::shared_ptr<const site_view> known_;
  std::map<std::string, std::shared_ptr<hosted_run>> hosted_;
  run_key cipher_;
  std::string worker_invitation_;
  std::string connection_problem_;
  /// By file: when it was changed, and its facts then.
  std::map<fs::path, std::pair<std::string, std::optional<table_facts>>> tables_;

  std::atomic<bool> is_ending_ = false;
  std::atomic<messages::time_point> redial_at_ = messages::time_point::min();
  std::atomic<bool> worker_is_due_ = false;
  std::atomic<bool> worker_ends_ = true;
  std::jthread worker_;
  link_acceptor acceptor_;
  std::optional<actors::peer_listener> direct_;
  peer_sessions sessions_;
  std::optional<site_service> service_;
};

}  // namespace starling::deploy::federation
