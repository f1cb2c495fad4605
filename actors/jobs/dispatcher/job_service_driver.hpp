#pragma once

#include <filesystem>
#include <future>
#include <map>
#include <memory>
#include <optional>

#include "actors/jobs/dispatcher/job_requests.hpp"
#include "actors/network/peer/peer_handles_actor.hpp"
#include "messages/security/files/key_text.hpp"
#include "transports/channel/channel.hpp"

namespace starling::actors {

struct job_service_options {
  std::filesystem::path directory;  ///< Holds `jobs.sqlite` and the ban file `bans`. It must exist.
  messages::identity_seeds seeds;   ///< The server's key.
  /// Of modules, inputs and files. Results that nobody has fetched may take half as much.
  std::uint64_t store_bytes_max = 1U << 30U;
  std::chrono::seconds keep{300};             ///< How long a job is kept after `note_fetched`.
  std::chrono::seconds expire{86'400};        ///< How long a job may wait for workers; 0: no limit.
  std::function<void(const std::string&)> log{};  ///< Takes lines for the operator, on any thread.
};

/// A job server without its HTTP routes: the store, the dispatcher and their actor system.
///
/// Every member may be called from any thread. Those that take a `job_reply` never block. The
/// others wait for the dispatcher unless they say otherwise, and must not be called from a reply.
class job_service {
 public:
  /// Throws: std::runtime_error if the store or the ban file cannot be read.
  explicit job_service(const job_service_options& options);
  job_service(const job_service&) = delete;
  job_service& operator=(const job_service&) = delete;
  /// Commits what is pending and closes all links. Requests that still wait are answered.
  ~job_service();

  /// The peer id that it signs with. Does not wait.
  [[nodiscard]] const std::string& id() const;

  // Jobs. An `id` is a job's id or a unique prefix of it.

  /// Validates and hashes the job in the calling thread, and replies with its id once committed.
  void submit(job what, job_reply<std::string> reply);
  /// Replies as soon as the job has finished, and after `wait` at the latest.
  void status(std::string id, messages::duration wait, job_reply<job_report> reply);
  /// Cancels an unfinished job, or deletes a finished one.
  void cancel(std::string id, job_reply<job_report> reply);
  /// Call it when a client is sent a report: no job is swept before. Does not wait.
  void note_fetched(const job_report& report);
  /// The status as JSON text, sealed if the job has finished. Does not wait.
  ///
  /// Cost: linear in `report.output_bytes()`, and one signature.
  [[nodiscard]] std::string status_text(const job_report& report) const;
  /// An array of the newest jobs. `status` is one of the five names, or empty for all jobs.
  ///
  /// Throws: job_error.
  json_value list(std::size_t count_max, const std::string& status = {});

  // Content.

  /// Hashes the bytes in the calling thread, and replies with the hash.
  void put_content(std::string bytes, job_reply<std::string> reply);
  void content(std::string hash, job_reply<std::string> reply);
  /// Takes a signed pointer, and replies with its name, PEER_ID/NAME.
  void put_pointer(const json_value& document, job_reply<std::string> reply);
  /// Replies with the text of the signed document.
  void pointer(std::string name, job_reply<std::string> reply);

  // Monitoring.

  /// An array with an object for each worker.
  json_value workers();
  /// Jobs by status, "workers" and "shards_open".
  std::map<std::string, std::int64_t> counts();
  /// In Prometheus' text format.
  std::string metrics();
  /// Why new jobs are rejected at the moment; nothing while the service is ready. Does not wait.
  [[nodiscard]] std::optional<job_error> problem() const;

  // Workers that connect. None of these waits for the dispatcher.

  /// Takes a worker's channel, as a `transports::accept_callback` does. A worker that is not
  /// `authorized` by the caller must show a ticket.
  transports::channel_events accept(std::unique_ptr<transports::channel> channel, bool authorized);
  /// For workers in this process, which must end before the service does.
  [[nodiscard]] caf::actor_system& system();
  [[nodiscard]] peer_link_handle peer() const;
  /// A ticket that lets workers fetch work and content, and nothing else.
  [[nodiscard]] std::string worker_ticket(std::chrono::seconds valid_for) const;
  /// Closes the links of a peer, and rejects it from now on.
  ///
  /// Throws: job_error if `peer_id` is not a peer id.
  void ban(const std::string& peer_id, const std::string& reason);
  /// Returns whether the peer was banned.
  ///
  /// Throws: job_error.
  bool lift_ban(const std::string& peer_id);
  /// An array of {"id", "reason"}.
  [[nodiscard]] json_value bans() const;

 private:
  struct parts;
  std::unique_ptr<parts> parts_;
};

/// Starts a request and waits for its reply: `wait_for<std::string>([&](auto r) { ... })`.
///
/// Throws: the reply's job_error.
template <class T = std::monostate, class Start>
T wait_for(Start start) try {
  auto promise = std::make_shared<std::promise<job_result<T>>>();
  auto future = promise->get_future();
  start(job_reply<T>(
      [own = std::move(promise)](job_result<T> result) { own->set_value(std::move(result)); }));
  if (future.wait_for(std::chrono::minutes(2)) != std::future_status::ready)
    throw job_error(job_fault::failed, "the job queue has not answered in two minutes");
  auto result = future.get();
  if (!result) throw job_error(result.error());
  return *std::move(result);
} catch (const std::future_error&) {
  throw job_error(job_fault::failed, "the job queue has ended");
}

}  // namespace starling::actors
