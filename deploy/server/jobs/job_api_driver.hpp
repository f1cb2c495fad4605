#pragma once

#include "deploy/server/jobs/job_routes_driver.hpp"
#include "deploy/server/jobs/leader_lock_driver.hpp"

namespace starling::deploy {

/// The part of the REST API that serves jobs and workers.
///
/// Of the servers that share a state directory, the leader runs the job service. The others are
/// standbys: they forward to it, and one of them takes over when it ends. The constructor, `update`
/// and `stop` are for one thread; any thread may call the other members.
class job_api {
 public:
  /// Starts the job service with the server's key, when this server becomes the leader.
  using service_factory =
      std::function<std::unique_ptr<actors::job_service>(messages::identity_seeds)>;

  /// Creates the directory and the server's key if they are missing.
  ///
  /// Throws: std::runtime_error.
  job_api(std::filesystem::path directory, service_factory start_service);
  job_api(const job_api&) = delete;
  job_api& operator=(const job_api&) = delete;
  ~job_api() { stop(); }

  std::vector<http_route> routes();
  /// Takes over if the leader has ended, and opens the leader's port once there is a standby. Call
  /// it several times a second. Throws: std::runtime_error.
  void update();
  /// Must precede the destruction of the HTTP server that has the routes.
  void stop();

  /// Null on a standby.
  [[nodiscard]] actors::job_service* service() const { return leading_; }
  /// The peer id that results are signed with.
  [[nodiscard]] const std::string& id() const { return id_; }
  /// The key behind `id`, read from the directory. Throws: std::runtime_error.
  [[nodiscard]] std::shared_ptr<const messages::identity> identity() const;

  // These block, and throw http_error on a standby whose leader does not answer.

  /// {"workers", "jobs", "counts"}, for the page.
  web_json overview();
  /// Jobs by status, "workers", "shards_open", and whether a job "needs_another_worker".
  web_json counts();
  /// In Prometheus' text format.
  std::string metrics();
  /// Throws http_error (503) while new jobs would be rejected.
  void check_ready();

 private:
  using handler = decltype(http_route::handler);

  /// Runs `local` on the leader, and forwards on a standby.
  handler on_leader(handler local);
  http_response dispatch(const handler& local, const http_request& request, const std::string& rest,
                         std::optional<messages::time_point> deadline);
  void try_to_lead();
  void open_leader_port();

  std::filesystem::path directory_;
  service_factory start_service_;
  std::string id_;
  leader_lock lock_;
  std::unique_ptr<actors::job_service> service_;
  std::atomic<actors::job_service*> leading_ = nullptr;  ///< Publishes `service_`, once.
  background_thread background_;
  std::unique_ptr<web_server> leader_port_;
};

}  // namespace starling::deploy
