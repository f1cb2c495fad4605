#include "deploy/fleet/cluster/follow_driver.hpp"

#include <algorithm>
#include <thread>

#include <nlohmann/json.hpp>

#include "deploy/fleet/cluster/tool_driver.hpp"

namespace starling::deploy {

namespace {

std::string progress_text(const host_progress& host) {
  auto text = std::string(host.stage_name());
  if (!host.place.empty() && host.now != host_progress::stage::queued) text += " on " + host.place;
  if (host.now == host_progress::stage::failed && host.status)
    text += " with status " + std::to_string(*host.status);
  return host.reason.empty() ? text : text + ": " + host.reason;
}

/// Hosts with the same news share a line.
void show_changes(const cluster_run& run, const std::vector<host_progress>& hosts,
                  std::vector<std::string>& last, std::ostream& shown) {
  std::vector<std::pair<std::string, std::string>> news;
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    auto text = progress_text(hosts[i]);
    if (std::exchange(last[i], text) == text) continue;
    if (!news.empty() && news.back().second == text) {
      news.back().first += ", " + run.hosts[i];
    } else {
      news.emplace_back(run.hosts[i], std::move(text));
    }
  }
  for (const auto& [names, text] : news) shown << names << ": " << text << '\n';
}

}  // namespace

std::vector<logged_line> read_logged_lines(std::string log) {
  using json = nlohmann::ordered_json;
  const auto is_flat = [](int depth, json::parse_event_t, const json&) { return depth < 2; };
  std::vector<logged_line> all;
  for (auto& line : take_lines(log)) {
    const auto entry = json::parse(line, is_flat, false);
    auto& one = all.emplace_back(logged_line{std::move(line)});
    if (!entry.contains("level") || !entry.contains("message") || !entry["message"].is_string())
      continue;
    const auto& level = entry["level"];
    one.text = (level == "warning" ? "warning: "
                : level == "error" ? "error: "
                                   : "") +
               entry["message"].get<std::string>();
    if (entry.contains("round") && entry["round"].is_number_unsigned())
      one.round = entry["round"].get<std::uint64_t>();
  }
  return all;
}

std::optional<std::vector<host_progress>> follow_run(const cluster_run& run, engine& cluster,
                                                     std::ostream* shown,
                                                     const std::atomic<bool>& leave) {
  using namespace std::chrono_literals;
  const auto began = std::chrono::steady_clock::now();
  auto answered = began;
  bool is_silent = false;
  run_watch watch;
  std::vector<std::string> last(run.hosts.size());
  while (!leave) {
    const auto now = std::chrono::steady_clock::now();
    try {
      auto hosts = cluster.look();
      answered = now;
      is_silent = false;
      if (shown != nullptr) {
        for (const auto& line : read_logged_lines(cluster.read_log(0)))
          *shown << run.hosts.front() << " | " << line.text << '\n';
        show_changes(run, hosts, last, *shown);
      }
      if (watch.is_over(hosts, now)) return hosts;
    } catch (const std::runtime_error& error) {
      if (answered == began || now - answered > 5min) throw;
      if (!std::exchange(is_silent, true) && shown != nullptr)
        *shown << "warning: " << error.what() << "; trying again\n";
    }
    // A scheduler is shared, so a long run asks it less often.
    const auto next = now + std::clamp<messages::duration>((now - began) / 20, 1s, 15s);
    while (!leave && std::chrono::steady_clock::now() < next) std::this_thread::sleep_for(50ms);
  }
  return std::nullopt;
}

}  // namespace starling::deploy
