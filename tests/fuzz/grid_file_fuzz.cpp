#include <cstddef>
#include <cstdint>
#include <string_view>

#include "deploy/experiments/attack/grid_file.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling::deploy;

/// Any text is refused with a sentence or is a grid with a cell for each of its rows and seeds.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);  // NOLINT
  const auto read = read_grid_text(text, "/nowhere/grid.yaml");
  if (read) {
    const auto rows = read->rules.size() * read->attacks.size() * read->partitions.size();
    require(read->size() == rows * read->seeds.size() && read->size() > 0);
  } else {
    require(!read.error().message.empty());
  }
  return 0;
}
