#pragma once

#include <filesystem>
#include <functional>
#include <vector>

#include "actors/jobs/dispatcher/dispatcher_actor.hpp"
#include "actors/jobs/simulation/simulation_options.hpp"
#include "actors/jobs/simulation/virtual_agenda_driver.hpp"
#include "actors/jobs/worker/worker_actor.hpp"
#include "actors/network/peer/memory_link_actor.hpp"
#include "messages/types/content_hash.hpp"

namespace starling::actors {

/// A job server and its workers on virtual time. What crashes comes back within a few seconds.
class simulated_cluster {
 public:
  /// `store` may be empty if the server is never restarted. The cluster counts into `result`.
  simulated_cluster(const job_simulation_options& options, std::filesystem::path store,
                    virtual_agenda& agenda, job_simulation_result& result);
  simulated_cluster(const simulated_cluster&) = delete;
  simulated_cluster& operator=(const simulated_cluster&) = delete;
  ~simulated_cluster();

  /// A request to a server that is down is lost.
  void send(dispatcher_request request) const;
  [[nodiscard]] bool server_is_up() const { return dispatcher_ != nullptr; }

  // Each returns false, and does nothing, if its victim is already down.
  bool crash_worker(std::size_t index);
  bool disconnect_worker(std::size_t index);
  bool crash_server(std::function<void()> on_restart);

  /// Adds an event to the trace, with the time.
  void trace(std::string_view event, std::uint64_t subject);
  [[nodiscard]] std::string trace_hash() const { return trace_.hex(); }

 private:
  struct machine {
    std::shared_ptr<const messages::identity> identity;
    peer_handle peer{};
    worker_handle worker{};
    memory_link_handle link{};
    session_id session{};  ///< Of `link`, at both ends.
  };

  void start_server();
  void stop_server();
  void start_worker(std::size_t index);
  void stop_worker_process(std::size_t index);
  void dial(std::size_t index);
  void link_closed(std::size_t index, session_id session);
  shard_outcome execute(std::size_t index, const shard_work& work);
  messages::duration downtime();

  job_simulation_options options_;
  std::filesystem::path store_;
  virtual_agenda& agenda_;
  job_simulation_result& result_;
  messages::random_source random_;
  messages::content_hash trace_;
  std::shared_ptr<const messages::identity> server_identity_;
  peer_handle server_peer_;
  dispatcher_handle dispatcher_;
  std::vector<machine> machines_;
  session_id last_session_{};
};

}  // namespace starling::actors
