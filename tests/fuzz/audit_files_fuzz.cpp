#include <cstddef>
#include <cstdint>
#include <string_view>

#include "actors/audit/log/log_records.hpp"
#include "actors/audit/log_check.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling;

/// Any bytes, as each file of a verifiable run, give a value or an error; and what is accepted as
/// signed is written back the same.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);  // NOLINT
  if (const auto note = messages::parse_note(text)) require(to_text(*note) == text);
  if (const auto heads = actors::parse_tree_heads(text)) {
    require(*actors::parse_tree_heads(to_json(*heads)) == *heads);
  }
  const auto listed = actors::parse_manifest(text);
  require(listed || !listed.error().empty());
  static_cast<void>(actors::parse_result_line(text));
  actors::log_check check({}, {});  // no log has the root of all zeros
  check.read(text);
  run_verification found;
  check.conclude(nullptr, {}, found);
  require(!found.problems.empty());
  return 0;
}
