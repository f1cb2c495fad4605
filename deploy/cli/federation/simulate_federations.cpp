#include "actors/federation/simulation/federation_simulation.hpp"
#include "deploy/cli/federation/federation_commands.hpp"

namespace starling::deploy::federation {

int simulate_federations(std::uint64_t first, std::uint64_t count,
                         const std::function<bool()>& stop, bool as_json, bool with_trace) {
  std::map<std::string, std::uint64_t> counts;
  auto failures = json::array();
  std::uint64_t seeds = 0;
  std::uint64_t failed = 0;
  for (; seeds < count && !stop(); ++seeds) {
    const auto outcome = simulate_federation(first + seeds);
    if (with_trace && !as_json) print(outcome.trace);
    for (const auto& [name, times] : outcome.counts) counts[name] += times;
    failed += outcome.violations.empty() ? 0 : 1;
    for (const auto& [invariant, text] : outcome.violations) {
      failures.push_back(
          {{"seed", first + seeds}, {"invariant", to_string(invariant)}, {"text", text}});
      if (!as_json)
        print(("seed " + std::to_string(first + seeds) + ": ")
                  .append(to_string(invariant))
                  .append(": ")
                  .append(text) +
              '\n');
    }
  }
  auto text = std::to_string(seeds) + " federations, " + std::to_string(failed) + " failed\n";
  for (const auto& [name, times] : counts)
    text += "  " + name + ": " + std::to_string(times) + '\n';
  print(as_json ? as_text({{"first_seed", first},
                           {"seeds", seeds},
                           {"failed", failed},
                           {"failures", failures},
                           {"counts", counts}}) +
                      '\n'
                : text);
  return failed == 0 && seeds > 0 ? exit_success : exit_failed;
}

}  // namespace starling::deploy::federation
