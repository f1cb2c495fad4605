#include <cstdint>

#include "actors/network/membership/host_report.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling;

/// Any bytes give a report or none, and a report reads the same once it is encoded again.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  constexpr std::size_t hosts = 5;
  const auto report = actors::decode_host_report({data, size}, hosts);
  require(!report || actors::decode_host_report(encode_host_report(*report), hosts) == report);
  return 0;
}
