#include "transports/http/gzip.hpp"

#include <doctest/doctest.h>
#include <zlib.h>

#include <string>

using namespace starling::transports;

namespace {

std::string unpacked(std::string packed, std::size_t size) {
  std::string out(size + 1, '\0');
  z_stream reader{};
  REQUIRE(inflateInit2(&reader, 15 + 16) == Z_OK);  // gzip's own header and sum, and nothing else
  reader.next_in = reinterpret_cast<Bytef*>(packed.data());
  reader.avail_in = static_cast<uInt>(packed.size());
  reader.next_out = reinterpret_cast<Bytef*>(out.data());
  reader.avail_out = static_cast<uInt>(out.size());
  CHECK(inflate(&reader, Z_FINISH) == Z_STREAM_END);
  out.resize(reader.total_out);
  inflateEnd(&reader);
  return out;
}

}  // namespace

TEST_CASE("what is packed comes out again, and repetitions take little room") {
  std::string all;
  for (int i = 0; i < 1000; ++i) all += static_cast<char>(i * i % 256);
  for (const std::string& text : {std::string(), std::string("starling"), all}) {
    CHECK(unpacked(gzip(text), text.size()) == text);
  }
  CHECK(gzip(std::string(100'000, 'a')).size() < 1'000);
}
