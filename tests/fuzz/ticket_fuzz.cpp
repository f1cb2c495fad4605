#include <cstdint>
#include <string_view>

#include "deploy/library/state/ticket.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling;

/// Any word is a ticket or a refusal, and a ticket makes a word that is read alike.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto read =
      deploy::ticket_from_word(std::string_view(reinterpret_cast<const char*>(data), size));
  if (!read) {
    require(!read.error().empty());
    return 0;
  }
  const auto again = deploy::ticket_from_word(deploy::to_word(*read));
  require(again && again->swarm_file == read->swarm_file && again->seat == read->seat &&
          again->permission == read->permission && again->certificate == read->certificate);
  return 0;
}
