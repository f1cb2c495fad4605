#include <cstdint>

#include "actors/privacy/signed_spending.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling;

/// Any bytes give a notice or none, and what a host keeps of a notice can be read again.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto notice = actors::decode_spending({reinterpret_cast<const char*>(data), size});
  if (!notice) return 0;
  auto kept = notice->yours;
  for (const auto& claim : notice->mine) {
    static_cast<void>(actors::signer_of_spending(claim));
    actors::keep_spending(kept, claim);
  }
  require(actors::decode_spending(actors::encode_spending({{}, kept})).has_value());
  return 0;
}
