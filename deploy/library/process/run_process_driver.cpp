#include "deploy/library/process/run_process_driver.hpp"

#include <poll.h>
#include <stdexcept>

namespace starling::deploy {

run_process::run_process(const std::vector<std::string>& words, actors::child::lifetime bound) {
  auto started = actors::child::start(words, bound, actors::child::output::descriptor_3);
  if (!started) throw std::runtime_error(started.error());
  process_ = *std::move(started);
  process_->end_input();
}

void run_process::wait_for_any(std::span<run_process* const> all,
                               std::chrono::milliseconds longest) {
  std::vector<pollfd> streams;
  for (const auto* one : all) {
    const auto& process = *one->process_;
    streams.insert(streams.end(), {{process.out(), POLLIN, 0}, {process.err(), POLLIN, 0}});
    if (process.out() < 0 && process.err() < 0) longest = std::chrono::milliseconds(1);
  }
  ::poll(streams.data(), streams.size(), static_cast<int>(longest.count()));
}

run_process::output run_process::read() {
  const auto status = process_->ended();
  const auto bytes = process_->read_out();
  output found{reader_.read(bytes), process_->read_err()};
  for (const auto& event : found.events) {
    if (event.what == run_event::kind::ended) ended_ = event;
  }
  // One read empties a pipe, so what the process has started cannot keep this waiting.
  status_ = status;
  return found;
}

run_event run_process::ending() const {
  const int status = status_.value();
  if (ended_ && ended_->succeeded == (status == 0)) return *ended_;
  return {.what = run_event::kind::ended,
          .why = {status == 2 ? run_cause::bad_setting : run_cause::unspecified},
          .text = status == 0 ? "" : "its process has ended with status " + std::to_string(status),
          .succeeded = status == 0};
}

}  // namespace starling::deploy
