#include <cstddef>
#include <cstdint>
#include <sstream>
#include <string>

#include "actors/core/topology/edge_list.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling;

/// Any bytes are refused with a sentence, or are a connected graph of four nodes.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::istringstream text(std::string(reinterpret_cast<const char*>(data), size));  // NOLINT
  const auto made = actors::read_edges(text, "fuzz", 4);
  if (!made) {
    require(made.error().why.starts_with("edge list fuzz"));
    return 0;
  }
  std::vector<messages::node_id> heard;
  for (std::uint32_t node = 0; node < 4; ++node) {
    (*made)->targets({node}, {1}, heard);
    require(!heard.empty() && heard.size() < 4);
    for (const auto other : heard) require(other.value < 4 && other.value != node);
  }
  return 0;
}
