#pragma once

#include <filesystem>
#include <functional>
#include <mutex>
#include <string>
#include <vector>

#include "transports/radio/airtime_scheduler.hpp"

namespace starling::deploy {

/// The LoRa turns of the last hour, so that a duty cycle holds across runs. The format is in
/// docs/protocols/radio.md. `record` may be called from any thread.
class airtime_file {
 public:
  struct turn {
    transports::radio_time end;  ///< Relative to now, and at most 0.
    transports::radio_time gateway;
    transports::radio_time agent;
    std::string agent_name;
  };

  airtime_file(std::filesystem::path path, std::function<void(const std::string&)> warn);

  /// In the order of their ends.
  [[nodiscard]] const std::vector<turn>& earlier() const { return earlier_; }
  /// Appends a turn that begins now.
  void record(const std::string& agent_name, transports::radio_time gateway,
              transports::radio_time agent);

 private:
  std::filesystem::path path_;
  std::function<void(const std::string&)> warn_;
  std::vector<turn> earlier_;
  std::mutex mutex_;
  bool has_failed_ = false;
};

}  // namespace starling::deploy
