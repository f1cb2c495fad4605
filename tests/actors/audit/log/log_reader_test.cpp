#include "actors/audit/log/log_reader.hpp"

#include <doctest/doctest.h>

#include <vector>

#include "messages/text/base64.hpp"

using namespace starling::actors;
using namespace starling::messages;

TEST_CASE("a log gives the same leaves wherever it is cut into pieces") {
  const std::string_view log = "one\n\nthree\ntor";
  const std::vector expected = {leaf_hash(text_bytes("one")), leaf_hash({}),
                                leaf_hash(text_bytes("three"))};
  for (std::size_t cut = 0; cut <= log.size(); ++cut) {
    std::vector<merkle_hash> leaves;
    log_reader reader([&](const merkle_hash& leaf) { leaves.push_back(leaf); });
    reader.read(log.substr(0, cut));
    reader.read(log.substr(cut));
    CHECK(leaves == expected);
    CHECK(reader.torn());
    CHECK(reader.bytes() == 11);
    CHECK(reader.last_record() == "three");
  }
}

TEST_CASE("a record above the limit ends the reading") {
  std::size_t leaves = 0;
  log_reader reader([&](const merkle_hash&) { ++leaves; });
  reader.read(std::string(log_record_bytes_max, 'x'));
  CHECK(!reader.too_long());
  reader.read("x\nnext\n");
  CHECK(reader.too_long());
  CHECK(leaves == 0);
}
