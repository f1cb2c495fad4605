#include "transports/framing/kiss.hpp"

#include <doctest/doctest.h>

#include "tests/support/noise.hpp"

using namespace starling::transports;

namespace {

using bytes = std::vector<std::byte>;

bytes of(std::initializer_list<int> numbers) {
  bytes all;
  for (const int one : numbers) all.push_back(static_cast<std::byte>(one));
  return all;
}

std::vector<bytes> packets_in(const bytes& stream, kiss_reader& reader) {
  std::vector<bytes> all;
  for (const auto next : stream) {
    if (reader.take(next)) all.emplace_back(reader.packet().begin(), reader.packet().end());
  }
  return all;
}

}  // namespace

TEST_CASE("a KISS frame escapes its two special bytes, and any packet comes back") {
  CHECK(kiss_frame(of({1, 0xc0, 0xdb, 0xdc})) ==
        of({0xc0, 0, 1, 0xdb, 0xdc, 0xdb, 0xdd, 0xdc, 0xc0}));
  starling::messages::random_source random(1);
  kiss_reader reader;
  for (std::size_t size = 1; size <= kiss_reader::packet_bytes_max; ++size) {
    const auto packet = support::noise(size, random);
    REQUIRE(packets_in(kiss_frame(packet), reader) == std::vector<bytes>{packet});
  }
  CHECK(reader.damaged() == 0);
}

TEST_CASE("a KISS reader skips a banner, reports and other ports, and frames may share a bound") {
  kiss_reader reader;
  const auto stream = of(
      {0, 'h', 'i', 0xc0, 0xc0, 0x23, 0x9d, 0xc0, 0x10, 7, 0xc0, 0, 0xc0, 0, 8, 0xc0, 0, 9, 0xc0});
  CHECK(packets_in(stream, reader) == std::vector<bytes>{of({8}), of({9})});
  CHECK(reader.damaged() == 0);
}

TEST_CASE("a KISS reader drops a frame that is too long or wrongly escaped, and reads the next") {
  kiss_reader reader;
  CHECK(packets_in(kiss_frame(bytes(kiss_reader::packet_bytes_max + 1)), reader).empty());
  CHECK(packets_in(of({0, 0xdb, 5, 6, 0xc0, 0, 1, 0xdb, 0xc0, 0, 2, 0xc0}), reader) ==
        std::vector<bytes>{of({2})});
  CHECK(reader.damaged() == 3);
}
