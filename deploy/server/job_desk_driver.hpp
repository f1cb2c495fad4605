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

  std::vector<web_route> routes();
  /// Four times a second, by one thread. Returns `job_queue::counts`.
  std::map<std::string, std::int64_t> tend();
  /// From now on no request waits.
  void close();

  /// {"workers", "jobs", "counts"}, for the page.
  web_json overview();
  /// In Prometheus' text format.
  std::string metrics();
  [[nodiscard]] std::string id() const { return messages::to_hex(self_.id().bytes()); }

 private:
  /// A transaction; with `bell`, again whenever that rings, until it is true or two seconds are
  /// over.
  void with_queue(const std::function<bool(job_queue&)>& work,
                  std::condition_variable* bell = nullptr);
  template <class Work>
  auto from_queue(Work work);
  web_answer submit(const web_request& asked);
  web_answer sealed(web_json status) const;
  web_answer hear_worker(const web_request& asked);
  work_session greet(const web_request& asked, const web_json& document);

  messages::identity self_;
  queue_limits limits_;
  std::mutex mutex_;
  std::condition_variable new_work_, new_answers_;
  database file_;
  database flusher_;  ///< Waits for the disk while others write.
  bool closed_ = false;
  std::atomic<std::uint64_t> input_bytes_sent_{0}, answers_counted_{0}, answers_unused_{0};
};

}  // namespace starling::deploy
