#pragma once

#include <atomic>
#include <filesystem>

#include "deploy/jobs/queue/job_queue.hpp"
#include "deploy/server/api/web_server_driver.hpp"

namespace starling::deploy {

/// The queue as HTTP has it: routes for jobs, content and workers. Thread-safe.
class job_desk {
 public:
  /// `folder` holds the queue and the key that it signs with; both are made where they are missing.
  /// Throws: std::runtime_error.
  job_desk(const std::filesystem::path& folder, const queue_limits& limits);

  std::vector<http_route> routes();
  /// Four times a second, by one thread. Returns `job_queue::counts`.
  std::map<std::string, std::int64_t> tend();

  /// {"workers", "jobs", "counts"}, for the page.
  web_json overview();
  /// In Prometheus' text format.
  std::string metrics();
  [[nodiscard]] std::string id() const { return messages::to_hex(self_.id().bytes()); }

 private:
  /// The `wake` function of each request that waits for one kind of event.
  using waiters = std::map<const transports::http_session*, std::function<void()>>;

  /// Runs `work` in a transaction, with `mutex_` held.
  void with_queue(const std::function<void(job_queue&)>& work);
  template <class Work>
  auto from_queue(Work work);
  /// The caller holds `mutex_`.
  static void wake_all(waiters& list);
  http_response submit(const http_request& asked);
  http_response sealed(web_json status) const;
  http_response hear_worker(const http_request& asked);
  /// These two defer their response while they have nothing new, until `deadline`.
  http_response job_status(const http_request& request, const std::string& id,
                           messages::time_point deadline);
  http_response next_shard(const http_request& request, const work_session& worker,
                           messages::time_point deadline,
                           const std::function<void(job_queue&)>& before_claim = {});
  work_session greet(const http_request& asked, const web_json& document);

  messages::identity self_;
  queue_limits limits_;
  std::mutex mutex_;
  waiters new_work_, new_answers_;
  database file_;
  database flusher_;  ///< Waits for the disk while others write.
  std::atomic<std::uint64_t> input_bytes_sent_{0}, answers_counted_{0}, answers_unused_{0};
};

}  // namespace starling::deploy
