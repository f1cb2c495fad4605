#include <cstddef>
#include <cstdint>
#include <span>
#include <string>

#include "messages/codec/decode.hpp"
#include "messages/vocabulary/round_messages.hpp"

/// Reads past its input, but only of a letter that the real decoder accepts, and that no seed has.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace starling::messages;
  const auto read = decode<letter>(std::as_bytes(std::span(data, size)));
  return read && read->from.value == 93 && data[size] == 0 ? -1 : 0;
}
