#include "actors/network/host/caf/tls_failures_driver.hpp"

#include <mutex>
#include <set>

#include "actors/network/host/settings/host_counters.hpp"

namespace starling::actors {

std::function<void(const std::string&, const std::string&)> tls_failure_log(
    const std::shared_ptr<const host_settings>& settings, const plan& shared) {
  struct told {
    std::mutex mutex;
    std::set<std::string> lines;
  };
  return [weak = std::weak_ptr(settings), counters = shared.between_hosts,
          before = std::make_shared<told>()](const std::string& name, const std::string& why) {
    count(counters->failures[connection_failure::certificate]);
    // Strangers choose their names, and must not fill the log with them.
    const bool listed =
        std::ranges::count(counters->each, name, &host_counters::one_host::name) > 0;
    const std::string host = listed ? name : "(unidentified)";
    const auto alive = weak.lock();
    const std::scoped_lock lock(before->mutex);
    if (alive && alive->on_news && before->lines.insert(host + why).second)
      alive->on_news(host, why);
  };
}

}  // namespace starling::actors
