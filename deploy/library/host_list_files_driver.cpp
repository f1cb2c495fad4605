#include "deploy/library/host_list_files_driver.hpp"

#include <algorithm>
#include <sstream>

#include "actors/audit/manifest/directory_driver.hpp"
#include "actors/network/host_data_driver.hpp"
#include "actors/system/pending_file_driver.hpp"
#include "deploy/config/defaults.hpp"
#include "deploy/library/state/swarm_identity.hpp"

namespace starling::deploy {
namespace {

namespace fs = std::filesystem;

fs::path beside_key(const host_flags& flags, const char* name) {
  return fs::path(flags.key).parent_path() / name;
}

fs::path record_file(const host_flags& flags) {
  return beside_key(flags, "hosts.running");
}

bool has_same_shape(std::vector<actors::listed_host> a, std::vector<actors::listed_host> b) {
  for (auto* list : {&a, &b}) {
    for (auto& host : *list) host.peer.clear();
  }
  return a == b;
}

/// The setting that is bound to the numbers of the nodes, or to how many there are.
const char* fixes_nodes(const swarm_options& o) {
  if (o.has_shared_search()) return nullptr;
  if (o.secure_aggregation.enabled) return "secure_aggregation.enabled";
  if (o.privacy.enabled()) return "privacy";
  if (!o.radio.agents.empty()) return "radio.agents";
  if (o.aggregation.trusted) return "aggregation.trusted";
  if (o.evaluation.every != 1 && !o.script.enabled() && !actors::hosts_have_own_data(o))
    return "shared data and an evaluation.every other than 1";
  return std::holds_alternative<objective::none>(o.objective) ? nullptr : "objective.kind";
}

}  // namespace

messages::result<std::shared_ptr<const actors::host_lists>, std::string> own_host_lists(
    const host_flags& flags, const swarm_options& options) {
  const auto file = beside_key(flags, actors::host_lists_file);
  std::error_code missing;
  // The place of a host in the list decides its stages, so the list of a split model is fixed.
  if (!options.hosts.needs_majority() || options.split.enabled() || !flags.invitation.empty() ||
      !fs::exists(file, missing))
    return std::shared_ptr<const actors::host_lists>();
  const auto content = actors::read_bounded(file, actors::host_lists_bytes_max);
  if (!content) return messages::failure{file.string() + ": " + content.error()};
  auto lists = actors::read_host_lists(*content, options.name);
  if (!lists) return messages::failure{file.string() + ": " + lists.error()};
  if (lists->latest().hosts != actors::listed_hosts(options.hosts.list)) {
    return messages::failure{
        "it is not list " + std::to_string(lists->latest().number) + " of " + file.string() +
        "; `starling provision` writes both files, and this folder needs both"};
  }
  return std::make_shared<const actors::host_lists>(*std::move(lists));
}

std::uint64_t list_run_before(const host_flags& flags, const actors::host_lists& lists) {
  constexpr std::size_t bytes_max = 256;
  const auto text = actors::read_bounded(record_file(flags), bytes_max);
  std::string organiser;
  std::uint64_t number = 0;
  if (text) std::istringstream(*text) >> organiser >> number;
  return organiser == lists.organiser ? number : 0;
}

std::string record_running_list(const host_flags& flags, const actors::host_lists& lists) {
  if (list_run_before(flags, lists) == lists.latest().number) return {};
  return actors::pending_file(record_file(flags))
      .replace_with(lists.organiser + ' ' + std::to_string(lists.latest().number) + '\n');
}

std::string refuse_list_change(const swarm_options& running, const swarm_options& next) {
  if (!running.checkpoint.enabled() || !running.checkpoint.automatic)
    return "it needs checkpoint.automatic and a checkpoint.path";
  const auto before = trajectory_settings(running);
  const auto after = trajectory_settings(with_defaults(next, running.defaults.set));
  auto keys = actors::differing_keys(after, before);
  std::erase_if(keys, [](const auto& key) { return key == "hosts.list" || key == "swarm.nodes"; });
  if (!keys.empty())
    return "the swarm file has also changed in " +
           actors::describe_differences(keys, after, before, "in this run");
  const bool is_same = has_same_shape(actors::listed_hosts(running.hosts.list),
                                      actors::listed_hosts(next.hosts.list));
  if (const char* key = fixes_nodes(running); key != nullptr && !is_same)
    return std::string("with ") + key +
           ", hosts can get new keys, but none can be added or removed";
  return {};
}

std::function<std::shared_ptr<const actors::host_lists>()> list_watcher(const host_flags& flags,
                                                                        swarm_options running,
                                                                        news_listener on_news) {
  struct watch {
    fs::file_time_type handled{};
    unsigned polls = 0;
    unsigned mismatches = 0;
    std::string told{};
  };
  return [flags, running = std::move(running), on_news = std::move(on_news),
          state = std::make_shared<watch>()]() -> std::shared_ptr<const actors::host_lists> {
    const auto tell = [&](const std::string& why) {
      if (on_news && std::exchange(state->told, why) != why)
        on_news({run_news::kind::warning, "the new list of hosts is not taken up: " + why});
    };
    std::error_code missing;
    const auto written = fs::last_write_time(beside_key(flags, actors::host_lists_file), missing);
    // The swarm file may have come alone.
    constexpr unsigned polls_per_look = 20;
    const bool is_known = written == state->handled;
    if (missing || (is_known && state->mismatches == 0 && ++state->polls % polls_per_look != 0))
      return nullptr;
    const auto next = flags.read_swarm ? flags.read_swarm() : std::optional(running);
    if (is_known && !next) return nullptr;
    const auto lists = next ? own_host_lists(flags, *next)
                            : messages::failure{std::string("the swarm file cannot be read")};
    // The two files arrive one after the other.
    constexpr unsigned mismatches_max = 20;
    if (!lists && ++state->mismatches >= mismatches_max) {
      tell(flags.read_swarm
               ? "hosts.list: " + lists.error()
               : "a program takes it only when it starts again with the new swarm file");
    }
    if (!lists || !*lists) return nullptr;
    state->mismatches = 0;
    if ((*lists)->latest().hosts != actors::listed_hosts(running.hosts.list)) {
      if (const auto why = refuse_list_change(running, *next); !why.empty()) {
        tell(why);
        return nullptr;
      }
    }
    state->handled = written;
    return *lists;
  };
}

}  // namespace starling::deploy
