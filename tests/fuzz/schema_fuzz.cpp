#include <cstdint>
#include <span>

#include "optimizers/datasets/schema/agree.hpp"
#include "optimizers/datasets/schema/schema_bytes.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling::optimizers;

/// Any bytes that a host tells of its data are a schema or a refusal. A schema is read as it was
/// written, and hosts come to an agreement with it, or to a reason why not.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto told = schema_from_msgpack(std::span(data, size));
  if (!told) {
    require(!told.error().empty());
    return 0;
  }
  const auto again = schema_from_msgpack(to_msgpack(*told));
  require(again && again->inputs == told->inputs && again->classes == told->classes);
  const table_schema honest{.inputs = {"age", "smoker=yes", "smoker=no"},
                            .label = "state",
                            .classes = {"0", "1"},
                            .summary = site_summary{50, {40, 0, 0, 0}, {12, 0, 0, 0}}};
  const member_schema alike[] = {{"ant", *told}, {"bee", *told}, {"cat", *told}};
  const auto same = agree(alike, starling::dataset::scaling::standard);
  require(same || !same.error().empty());
  const member_schema members[] = {{"ant", *told}, {"bee", honest}, {"cat", *told}};
  const auto joint = agree(members, starling::dataset::scaling::standard);
  require(joint || !joint.error().empty());
  return 0;
}
