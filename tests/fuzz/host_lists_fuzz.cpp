#include <cstdint>
#include <string_view>

#include "actors/network/membership/host_lists.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling;

/// Any text gives lists or a sentence, and the lists read the same once they are signed again.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view content(reinterpret_cast<const char*>(data), size);
  const auto read = actors::read_host_lists(content, "clinics");
  if (!read) {
    require(!read.error().empty());
    return 0;
  }
  require(read->latest().number == read->all.size() && actors::extends(*read, *read));
  const messages::signing_pair organiser{messages::signing_seed()};
  const auto again =
      actors::read_host_lists(actors::sign_host_lists(read->all, "clinics", organiser), "clinics");
  require(again && again->all == read->all);
  return 0;
}
