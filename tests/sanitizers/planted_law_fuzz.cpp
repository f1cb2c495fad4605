#include <cstddef>
#include <cstdint>

#include "tests/fuzz/require.hpp"

/// Has a law that every seed breaks.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* /*data*/, std::size_t size) {
  require(size == 0);
  return 0;
}
