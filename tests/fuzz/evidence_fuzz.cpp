#include <cstdint>
#include <cstdlib>
#include <span>

#include "actors/network/host/evidence/signed_update.hpp"
#include "messages/codec/decode.hpp"

/// Any bytes prove something or nothing, with a reason.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace starling;
  const auto bytes = std::as_bytes(std::span(data, size));
  const auto shown = messages::decode<actors::signed_update>(bytes);
  if (!shown) return 0;
  const auto said = actors::examine(*shown);
  if (!said && said.error().empty()) std::abort();
  return 0;
}
