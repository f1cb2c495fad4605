#include <cstddef>
#include <cstdint>
#include <string_view>

#include "deploy/library/state/input_fingerprints.hpp"
#include "deploy/library/state/script_code.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling::deploy;

/// No import leads out of the script's folder, and no text of fingerprints differs from itself.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);  // NOLINT
  for (const auto& name : imported_names(text))
    require(!name.empty() && name.find_first_of("./") == name.npos);
  const auto stored = input_fingerprints::read("starling inputs 1\n" + std::string(text));
  require(!stored.change_since(stored));
  return 0;
}
