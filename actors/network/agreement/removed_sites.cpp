#include "actors/network/agreement/removed_sites.hpp"

#include <set>

#include "actors/network/membership/host_lists.hpp"

namespace starling::actors {

std::string usage_note(const std::string& host, std::size_t layer) {
  return (layer == 0 ? "" : "layer " + std::to_string(layer + 1) + ' ') + "used rounds of " + host;
}

removed_sites::removed_sites(const plan& run) : rounds_max_(run.options.rounds.max) {
  if (!run.lists) return;
  std::set<std::string> seen;
  for (const auto& host : run.lists->latest().hosts) seen.insert(host.name);
  for (const auto& list : run.lists->all) {
    for (const auto& host : list.hosts) {
      if (seen.insert(host.name).second) sites_.push_back({host.name});
    }
  }
}

void removed_sites::load(const std::map<std::string, std::string>& notes) {
  for (auto& [name, rounds] : sites_) {
    const auto found = notes.find(usage_note(name, 0));
    if (found == notes.end()) continue;
    auto counted = round_set::from_text(found->second);
    for (std::size_t layer = 1; notes.contains(usage_note(name, layer)); ++layer) {
      const auto above = round_set::from_text(notes.at(usage_note(name, layer)));
      counted = counted.without(counted.without(above));
    }
    rounds.insert(counted);
  }
}

void removed_sites::save_into(std::map<std::string, std::string>& notes) const {
  for (const auto& [name, rounds] : sites_) {
    if (!rounds.empty()) notes[usage_note(name, 0)] = rounds.to_text();
  }
}

void removed_sites::hear(std::span<const site_usage> claimed) {
  for (const auto& [number, rounds] : claimed) {
    if (number < sites_.size() && rounds.last() <= rounds_max_)
      sites_[number].rounds.insert(rounds);
  }
}

std::vector<site_usage> removed_sites::all() const {
  std::vector<site_usage> entries;
  for (std::uint32_t number = 0; number < sites_.size(); ++number) {
    if (!sites_[number].rounds.empty()) entries.push_back({number, sites_[number].rounds});
  }
  return entries;
}

std::string removed_sites::text() const {
  std::string listed;
  for (const auto& [name, rounds] : sites_) {
    if (rounds.empty()) continue;
    listed += (listed.empty() ? "" : ", ") + name + " (" + std::to_string(rounds.count()) +
              (rounds.count() == 1 ? " round)" : " rounds)");
  }
  return listed;
}

}  // namespace starling::actors
