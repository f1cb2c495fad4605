#include "deploy/gateway/airtime_file_driver.hpp"

#include <algorithm>
#include <fstream>
#include <iomanip>
#include <sstream>
#include <utility>

#include "deploy/report/run_directory.hpp"

namespace starling::deploy {
namespace {

transports::radio_time airtime_clock() {
  return std::chrono::ceil<transports::radio_time>(
      std::chrono::system_clock::now().time_since_epoch());
}

}  // namespace

airtime_file::airtime_file(std::filesystem::path path, std::function<void(const std::string&)> warn)
    : path_(std::move(path)), warn_(std::move(warn)) {
  using transports::radio_time;
  constexpr std::size_t turns_max = 1'000'000;
  const auto now = airtime_clock().count();
  const auto window = transports::airtime_ledger::window.count();
  std::ifstream file(path_);
  if (!file) return;
  std::string kept;
  std::size_t damaged = 0;
  for (std::string line; earlier_.size() < turns_max && std::getline(file, line);) {
    std::istringstream fields(line);
    radio_time::rep end = 0;
    radio_time::rep gateway = 0;
    radio_time::rep agent = 0;
    std::string name;
    if (!(fields >> end >> gateway >> agent >> std::quoted(name)) || std::min(gateway, agent) < 0 ||
        std::max(gateway, agent) > window) {
      ++damaged;
    } else if (end > now - window) {
      earlier_.push_back(
          {radio_time(std::min(end, now) - now), radio_time(gateway), radio_time(agent), name});
      kept.append(line) += '\n';
    }
  }
  std::ranges::stable_sort(earlier_, {}, &turn::end);
  if (damaged > 0)
    warn_(path_.string() + ": " + std::to_string(damaged) +
          " lines are damaged, and their airtime is not counted");
  if (const auto written = write_whole(path_, kept); !written) warn_(written.error());
}

void airtime_file::record(const std::string& agent_name, transports::radio_time gateway,
                          transports::radio_time agent) {
  const std::scoped_lock lock(mutex_);
  std::ofstream file(path_, std::ios::app);
  file << (airtime_clock() + gateway + agent).count() << ' ' << gateway.count() << ' '
       << agent.count() << ' ' << std::quoted(agent_name) << '\n';
  if (!file.flush() && !std::exchange(has_failed_, true))
    warn_(path_.string() +
          " cannot be written, so a run within the next hour may exceed the duty cycle");
}

}  // namespace starling::deploy
