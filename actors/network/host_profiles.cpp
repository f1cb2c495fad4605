#include "actors/network/host_profiles.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/plan/swarm_options.hpp"
#include "optimizers/datasets/table/column_choice.hpp"
#include "optimizers/datasets/typed/reader_choice.hpp"
#include "optimizers/datasets/typed/site_differences.hpp"
#include "optimizers/datasets/typed/table_notice.hpp"

namespace starling::actors {

namespace {

schema_failure other_readers(const std::string& typed, const std::string& earlier) {
  return {typed + " reads its table with reader 3, and " + earlier +
              " with an earlier one\nhint: for a new training, upgrade all hosts, or set "
              "data.reader: 3 on those of release 0.5.0; a run that began with an earlier reader "
              "continues from each host's checkpoint (--resume)",
          {run_cause::bad_setting, "data.reader"}};
}

}  // namespace

optimizers::table_profile profile_to_tell(optimizers::table_profile own, bool with_class_counts,
                                          bool lies) {
  if (!with_class_counts) own.class_counts.clear();
  if (!lies) return own;
  for (auto& column : own.columns) column.centre = column.centre.value() * falsely_claimed_value;
  if (!own.class_counts.empty()) own.class_counts.front() = optimizers::elements_max;
  return own;
}

void hide_excluded_columns(optimizers::table_profile& own, const std::string& group) {
  std::vector<std::string> names;
  for (const auto& column : own.columns) names.push_back(column.column);
  const auto group_at = optimizers::find_column(names, group);
  for (auto i = own.columns.size(); i-- > 0;) {
    const bool is_group = !group.empty() && group_at && *group_at == i;
    if (is_group || !own.columns[i].is(optimizers::column_profile::is_excluded)) continue;
    own.columns.erase(own.columns.begin() + static_cast<std::ptrdiff_t>(i));
    if (i < own.label) --own.label;
  }
}

bool names_identifiers(const optimizers::table_schema& by_names,
                       const optimizers::table_profile& profile) {
  return std::ranges::any_of(profile.columns, [&](const auto& column) {
    const auto is_its_word = [prefix = column.column + '='](const std::string& input) {
      return input.starts_with(prefix);
    };
    return column.is(optimizers::column_profile::identifies) &&
           std::ranges::any_of(by_names.inputs, is_its_word);
  });
}

messages::result<std::optional<optimizers::data_split>, schema_failure> typed_examples_of_host(
    const messages::notices& said, std::span<const std::string> authors,
    optimizers::typed_site* own, bool has_table, const dataset::csv& options, std::uint64_t seed) {
  using examples = std::optional<optimizers::data_split>;
  std::vector<optimizers::site_profile> profiles;
  std::string typed, earlier;
  for (const auto& notice : said.all) {
    const auto host = "host " + authors[notice.host];
    auto parts = optimizers::parts_of_notice(notice.content);
    if (!parts) return messages::failure{schema_failure{host + ": " + parts.error()}};
    if (!parts->has_names && typed.empty()) typed = host;
    if (!parts->profile) earlier = host;
    if (parts->profile) profiles.push_back({authors[notice.host], *std::move(parts->profile)});
  }
  // The notices alone decide, for this host may have had no say: it may be a guest, have no nodes,
  // or return to a run that is under way.
  const bool is_required = !typed.empty() || options.schema;
  if (optimizers::needs_typed_reader(options)) typed = "this host";
  const auto untyped = [&](const std::string& who) -> messages::result<examples, schema_failure> {
    if (typed.empty()) return examples();
    return messages::failure{other_readers(typed, who)};
  };
  if (!earlier.empty()) return untyped(earlier);
  auto decided = optimizers::decide_schema(profiles, options, seed);
  if (!decided && is_required) return messages::failure{schema_failure{decided.error()}};
  if (!is_required) {
    auto why = decided ? optimizers::why_typed_reader(profiles, *decided->schema) : std::nullopt;
    if (!why) return untyped("the run");
    decided->remarks.push_back(*std::move(why));
  }
  if (has_table && own == nullptr) return messages::failure{other_readers("the run", "this host")};
  std::vector<optimizers::typed_site> sites;
  if (own != nullptr) sites.push_back(std::move(*own));
  // The profile of a guest, or of a host that returns with other rows, has had no say.
  const auto is_own = [&](const auto& one) {
    return one.table.columns == sites.front().told.table.columns;
  };
  if (options.schema) {  // each host warns of how its own table departs from an inherited schema
    std::erase_if(decided->remarks, [&](const auto& one) { return decided->causes.contains(one); });
    decided->causes.clear();
  }
  if (!sites.empty() && (options.schema || std::ranges::none_of(profiles, is_own))) {
    auto agreed = options;
    agreed.schema = decided->schema;
    optimizers::note_departures({&sites.front().told, 1}, agreed, decided->remarks,
                                decided->causes);
  }
  auto made = optimizers::make_typed_examples(std::move(sites), *std::move(decided));
  if (!made) return messages::failure{schema_failure{to_string(made.error()), made.error().why}};
  return examples(*std::move(made));
}

}  // namespace starling::actors
