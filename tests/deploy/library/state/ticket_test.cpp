#include "deploy/library/state/ticket.hpp"

#include <doctest/doctest.h>

#include <algorithm>

#include "deploy/library/state/key_file_driver.hpp"

using namespace starling;
using deploy::ticket;

namespace {

ticket example() {
  ticket t{"swarm: {name: birds}\n", "guest", deploy::fresh_seeds(), {}};
  t.permission.until = 1'800'000'000;
  t.permission.signature.value.fill(std::byte{7});
  return t;
}

}  // namespace

TEST_CASE("a ticket is one word that a shell takes as it is, and reads back") {
  const auto t = example();
  const auto word = deploy::to_word(t);
  CHECK(std::ranges::all_of(
      word, [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_'; }));
  const auto read = deploy::ticket_from_word(word);
  REQUIRE_MESSAGE(read, read.error());
  CHECK(read->swarm_file == t.swarm_file);
  CHECK(read->seat == "guest");
  CHECK(read->permission == t.permission);
  CHECK(std::ranges::equal(read->seeds.signing.bytes(), t.seeds.signing.bytes()));
  CHECK(std::ranges::equal(read->seeds.agreement.bytes(), t.seeds.agreement.bytes()));
}

TEST_CASE("a ticket of 0.4.0 is read with its certificate") {
  const auto read =
      deploy::ticket_from_word(
          "starling1eNrrWlpcnliUu6i6dklxamLJ0vTS1OKS5cWZ6XmZeelHFBgIgJWJ6UWpqbmpeSWE1S5KqiSsaGlp"
          "XklmDsNKkAsSS0qLUo84MFAIVienFpVkpmUmJ5akIrOXl-QUx2enVi4G4pWJpSUZ-UWZJUgsAEvLN5A")
          .value();
  CHECK(read.certificate == "certificate");
  CHECK(read.tls_key == "key");
  CHECK(read.authority == "authority");
}

TEST_CASE("line breaks of a letter do no harm") {
  auto word = deploy::to_word(example());
  word.insert(40, "\n");
  CHECK(deploy::ticket_from_word(word));
}

TEST_CASE("a part of a ticket, and any other word, are refused") {
  const auto word = deploy::to_word(example());
  for (std::size_t n = 0; n < word.size(); n += 7) {
    CHECK_FALSE(deploy::ticket_from_word(std::string_view(word).substr(0, n)));
  }
  CHECK(deploy::ticket_from_word("hello").error().find("starling1") != std::string::npos);
  CHECK(deploy::ticket_from_word("starling1abc").error().find("not whole") != std::string::npos);
}
