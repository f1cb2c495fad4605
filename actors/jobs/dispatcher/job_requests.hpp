#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <variant>

#include "actors/jobs/format/job.hpp"
#include "actors/jobs/scheduler/scheduler.hpp"
#include "actors/jobs/store/job_rows.hpp"
#include "actors/jobs/store/pointer_table.hpp"
#include "actors/network/host/bans/ban_text.hpp"
#include "messages/types/result.hpp"

// What a dispatcher is asked from inside its process.

namespace starling::actors {

template <class T = std::monostate>
using job_result = messages::result<T, job_error>;

/// Receives the outcome of a request, exactly once and on any thread, possibly before the request
/// returns. It must neither block nor throw.
template <class T = std::monostate>
using job_reply = std::function<void(job_result<T>)>;

/// Totals since the start.
struct dispatcher_counters {
  std::uint64_t input_bytes_sent = 0;
  std::uint64_t results_accepted = 0;
  std::uint64_t results_unused = 0;
  std::uint64_t jobs_expired = 0;
  std::map<std::string, std::uint64_t> frames_rejected{};  ///< By reason.
};

struct dispatcher_figures {
  std::map<std::string, std::int64_t> jobs{};  ///< By status.
  scheduler_counts scheduler{};
  dispatcher_counters counters{};
  std::size_t banned = 0;
};

namespace job_request {

/// `what` has been through `complete`. The reply is its id, once it is committed.
struct submit {
  job what;
  job_reply<std::string> reply;
};
/// Here and in `cancel`, `id` may be a unique prefix.
struct status {
  std::string id;
  messages::duration wait{};  ///< For the job to finish.
  job_reply<job_report> reply;
};
struct cancel {
  std::string id;
  job_reply<job_report> reply;
};
/// A client has been sent this finished job, which may be swept from now on.
struct note_fetched {
  job_number job;
};
struct list {
  std::size_t count_max = 0;
  std::optional<job_phase> phase{};
  job_reply<std::vector<job_summary>> reply;
};
/// `hash` is that of `bytes`, and is also the reply.
struct put_content {
  std::string hash;
  std::string bytes;
  job_reply<std::string> reply;
};
struct read_content {
  std::string hash;
  job_reply<std::string> reply;
};
struct put_pointer {
  pointer_row pointer;
  job_reply<std::string> reply;
};
struct read_pointer {
  std::string name;
  job_reply<std::string> reply;
};

struct workers {
  job_reply<std::vector<worker_view>> reply;
};
struct figures {
  job_reply<dispatcher_figures> reply;
};
/// The whole list of banned peers. The peer actor is told by whoever owns the list.
struct set_bans {
  banned_peers bans;
};

}  // namespace job_request

using dispatcher_request =
    std::variant<job_request::submit, job_request::status, job_request::cancel, job_request::list,
                 job_request::put_content, job_request::read_content, job_request::put_pointer,
                 job_request::read_pointer, job_request::workers, job_request::figures,
                 job_request::set_bans, job_request::note_fetched>;

}  // namespace starling::actors
