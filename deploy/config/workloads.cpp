#include "deploy/config/workloads.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include <nlohmann/json.hpp>

#include "actors/core/plan/swarm_options.hpp"
#include "deploy/config/key.hpp"
#include "messages/assertion.hpp"
#include "optimizers/options.hpp"

namespace starling::deploy {
namespace {

// The first two are in the order of their enumerations.
constexpr std::array workload_names{"native",  "script",        "member", "trainer_actor",
                                    "process", "flower",        "split",  "program",
                                    "search",  "reinforcement", "boards"};
constexpr std::array guarantee_names{"read", "start", "majority", "counts",
                                     "save", "agree", "publish",  "end"};
constexpr std::array protection_names{"none",           "robust_rule", "row_privacy",
                                      "member_privacy", "secure_sums", "personal_layers"};
constexpr std::array place_names{"one_process", "hosts", "cluster", "federation"};
static_assert(workload_names.size() == std::size_t{std::to_underlying(workload_kind::boards)} + 1);
static_assert(guarantee_names.size() == std::size_t{std::to_underlying(life_guarantee::end)} + 1);

constexpr std::string_view name_of_workload(workload_kind workload) {
  return workload_names.at(std::to_underlying(workload));
}

struct declared_exception {
  std::string_view of;  ///< A workload or a place.
  life_guarantee guarantee;
  std::string_view reason;
};

constexpr std::string_view reads_itself = "Your code reads its data, and holds rows out itself.";
constexpr std::string_view has_no_rows = "It has no rows.";
constexpr std::string_view saves_by_rounds =
    "All hosts must save the same round, so they save only by `checkpoint.every`.";

constexpr auto declared_exceptions = std::to_array<declared_exception>({
    {"script", life_guarantee::read, reads_itself},
    {"member", life_guarantee::read, reads_itself},
    {"trainer_actor", life_guarantee::read, reads_itself},
    {"process", life_guarantee::read, reads_itself},
    {"flower", life_guarantee::read, reads_itself},
    {"search", life_guarantee::read, has_no_rows},
    {"reinforcement", life_guarantee::read, has_no_rows},
    {"program", life_guarantee::read, "A statistic is of all rows."},
    {"program", life_guarantee::start,
     "It goes on only with `--resume`. With secure sums, or in a federation, it begins again."},
    {"program", life_guarantee::majority, "A statistic needs all its sites, so the others wait."},
    {"split", life_guarantee::majority,
     "A pipeline needs all its stages. If it is the only one, the others wait."},
    {"one_process", life_guarantee::majority, "No site can fail alone."},
    {"cluster", life_guarantee::majority,
     "The scheduler starts a lost host again, so the others wait. See `hosts.minimum`."},
    {"program", life_guarantee::counts, "Every site is in every round, so none are counted."},
    {"program", life_guarantee::save, saves_by_rounds},
    {"split", life_guarantee::save, saves_by_rounds},
    {"federation", life_guarantee::save,
     "A stop ends the hosts at once, so that nothing more leaves a site. The run goes on from its "
     "last checkpoints."},
    {"program", life_guarantee::agree, "Only the centre gets the results."},
    {"split", life_guarantee::agree, "No host holds the whole model. `export` joins its parts."},
});

}  // namespace

workload_kind workload_kind_of(const swarm_options& options) {
  if (options.program.enabled()) return workload_kind::program;
  if (options.split.enabled()) return workload_kind::split;
  if (options.script.enabled()) return workload_kind::script;
  if (!options.radio.agents.empty()) return workload_kind::boards;
  if (std::holds_alternative<strategy::process>(options.strategy)) return workload_kind::process;
  if (strategy::as<strategy::reinforcement>(options.strategy)) return workload_kind::reinforcement;
  return std::holds_alternative<objective::none>(options.objective) ? workload_kind::native
                                                                    : workload_kind::search;
}

bool is_excepted(workload_kind workload, life_guarantee guarantee) {
  return std::ranges::any_of(declared_exceptions, [&](const declared_exception& one) {
    return one.of == name_of_workload(workload) && one.guarantee == guarantee;
  });
}

std::string life_cycle_json() {
  nlohmann::ordered_json all{{"workloads", workload_names},
                             {"protections", protection_names},
                             {"places", place_names},
                             {"guarantees", guarantee_names}};
  const key* topologies = find_key("topology.kind");
  STARLING_ASSERT(topologies != nullptr, "the key of the topology is missing");
  for (const auto& one : topologies->alternatives) all["topologies"].push_back(one.name);
  for (const auto& one : declared_exceptions) {
    all["exceptions"].push_back(
        {{"of", std::string(one.of)},
         {"guarantee", guarantee_names.at(std::to_underlying(one.guarantee))},
         {"reason", std::string(one.reason)}});
  }
  return all.dump(2) + '\n';
}

}  // namespace starling::deploy
