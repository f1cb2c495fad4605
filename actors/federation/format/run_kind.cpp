#include "actors/federation/format/run_kind.hpp"

#include <algorithm>
#include <array>

#include "actors/federation/format/roster.hpp"
#include "messages/text/printable.hpp"

namespace starling::actors::federation {

namespace {

constexpr auto all_run_traits = std::to_array<run_traits>({
    {run_kind::training, "training", result_origin::swarm, false, "training", ""},
    {run_kind::statistics, "statistics", result_origin::first_site, false, "statistics", ""},
    {run_kind::evaluation, "evaluation", result_origin::each_site, false, "evaluation", "training"},
    {run_kind::check, "check", result_origin::each_site, false, "statistics", "training"},
    {run_kind::client, "client", result_origin::swarm, true, "code", ""},
    {run_kind::flower, "flower", result_origin::first_site, true, "code", ""},
});
static_assert(all_run_traits.size() == static_cast<std::size_t>(run_kind::flower) + 1 &&
              std::ranges::is_sorted(all_run_traits, std::less_equal(), &run_traits::kind));

}  // namespace

const run_traits& traits_of(run_kind kind) {
  return all_run_traits.at(static_cast<std::size_t>(kind));
}

std::optional<run_kind> run_kind_named(std::string_view name) {
  const auto* found = std::ranges::find(all_run_traits, name, &run_traits::name);
  return found == all_run_traits.end() ? std::nullopt : std::optional(found->kind);
}

std::string to_string(run_kind kind) {
  return std::string(traits_of(kind).name);
}

void to_json(json_value& text, run_kind kind) {
  text = to_string(kind);
}

void from_json(const json_value& text, run_kind& kind) {
  const auto name = text.get<std::string>();
  const auto found = run_kind_named(name);
  require(found.has_value(), "this release knows no run of the kind '" +
                                 messages::printable(name.substr(0, 64)) + '\'');
  kind = found.value_or(kind);
}

}  // namespace starling::actors::federation
