#include <cstdint>
#include <span>

#include "optimizers/datasets/typed/decide_schema.hpp"
#include "optimizers/datasets/typed/reader_choice.hpp"
#include "optimizers/datasets/typed/table_notice.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling::optimizers;

namespace {

void require_round_trip(const typed_schema& schema) {
  const auto again = typed_schema_from_json(to_json(schema));
  require(again && *again == schema);
  require(inputs_of_schema(schema).inputs.size() == schema.inputs());
}

}  // namespace

/// Any bytes are a host's notice, a stored schema, or neither. From any profile the sites come to a
/// schema that can be stored, or to a reason why not.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (const auto stored = typed_schema_from_json({reinterpret_cast<const char*>(data), size}))
    require_round_trip(*stored);
  const auto told = parts_of_notice(std::span(data, size));
  require(told || !told.error().empty());
  if (!told || !told->profile) return 0;
  using enum column_profile::trait;
  const table_profile honest{
      50,
      {{"age", column_type::number, has_values | has_moments, 30, 40, 12},
       {"state", column_type::category, has_values, 2, 0, 0, "", {"ill", "well"}}},
      1};
  for (const std::size_t liars : {0U, 1U}) {
    const site_profile sites[] = {
        {"a", *told->profile}, {"b", honest}, {"c", liars > 0 ? honest : *told->profile}};
    const auto decided = decide_schema(sites, {.detect_regression = true, .liars = liars}, 7);
    require(decided || (liars == 0 && !decided.error().empty()) ||
            told->profile->columns.size() > 99'000);
    if (!decided) continue;
    require_round_trip(*decided->schema);
    static_cast<void>(why_typed_reader(sites, *decided->schema));
    require(static_cast<bool>(decide_schema(sites, {.schema = decided->schema}, 7)));
  }
  return 0;
}
