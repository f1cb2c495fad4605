#include "optimizers/privacy/ledger/ledger_text.hpp"

#include <cstddef>
#include <string>
#include <string_view>

#include <doctest/doctest.h>

using namespace starling::optimizers;

namespace {

/// Every later release must read this.
constexpr std::string_view version_1 =
    "starling-privacy-ledger 1\n"
    "unit example\n"
    "limit 8 1e-05\n"
    "gaussian 1.261 0.03333333333333333 450\n"
    "gaussian 20 1 1\n"
    "checksum 168866fba638a21571b111d98eb7528dc6febfe93edeaed02118d51b2286f573\n";

std::string error_in(const std::string& lines) {
  return ledger_from_text(with_ledger_checksum("starling-privacy-ledger 1\n" + lines)).error();
}

}  // namespace

TEST_CASE("a ledger of version 1 is read and written exactly") {
  const privacy_ledger expected{.limit = privacy_budget{8, 1e-5},
                                .entries = {{1.261, 1.0 / 30, 450}, {20, 1, 1}}};
  CHECK(*ledger_from_text(version_1) == expected);
  CHECK(ledger_to_text(expected) == version_1);
}

TEST_CASE("the largest ledger fits in the limit on its file") {
  privacy_ledger ledger;
  ledger.unit = ledger_unit::member;
  ledger.entries.assign(ledger_entries_max,
                        {1.2345678901234567e-300, 1.2345678901234567e-300, privacy_steps_max});
  CHECK(*ledger_from_text(ledger_to_text(ledger)) == ledger);
  ledger.entries.push_back({1, 1, 1});
  CHECK(!ledger_from_text(ledger_to_text(ledger)));
}

TEST_CASE("a ledger that is cut off or has any changed bit is rejected") {
  for (std::size_t i = 0; i < version_1.size(); ++i) {
    REQUIRE(!ledger_from_text(version_1.substr(0, i)));
    for (int bit = 0; bit < 8; ++bit) {
      std::string changed(version_1);
      changed[i] = static_cast<char>(changed[i] ^ (1 << bit));
      REQUIRE(!ledger_from_text(changed));
    }
  }
  CHECK(!ledger_from_text(std::string(version_1) + "gaussian 1 1 1\n"));
}

TEST_CASE("an invalid ledger's error names the version or the line") {
  CHECK(ledger_from_text("starling-privacy-ledger 2\n").error() ==
        "the ledger has version 2, and this release reads version 1");
  CHECK(ledger_from_text("swarm: {}").error().starts_with("not a privacy ledger"));
  CHECK(error_in("").starts_with("line 2: "));
  CHECK(error_in("unit row\n").starts_with("line 2: "));
  CHECK(error_in("unit example\ngaussian 1 1 -1\n").starts_with("line 3: expected"));
  CHECK(error_in("unit example\ngaussian nan 1 1\n").starts_with("line 3: noise"));
  CHECK(error_in("unit example\nlimit 1 1\n").starts_with("line 3: delta"));
  CHECK(error_in("unit example\nlimit 1 0.1\nlimit 9 0.1\n").starts_with("line 4: "));
}
