#include <cstdint>
#include <fstream>
#include <string_view>

#include "deploy/gateway/airtime_file_driver.hpp"
#include "tests/fuzz/require.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;

/// Whatever the file holds, each turn ended within the last hour, and lasted at most that long.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const support::scratch_folder folder;
  const auto path = folder.path() / "key.airtime";
  std::ofstream(path) << std::string_view(reinterpret_cast<const char*>(data), size);
  const deploy::airtime_file file(path, [](const std::string& text) { require(!text.empty()); });
  const auto hour = transports::airtime_ledger::window;
  for (const auto& turn : file.earlier()) {
    for (const auto span : {-turn.end, turn.gateway, turn.agent})
      require(span.count() >= 0 && span <= hour);
  }
  return 0;
}
