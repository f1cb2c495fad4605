#include "actors/network/host/bans/ban_list_driver.hpp"

#include <doctest/doctest.h>

#include <vector>

#include "tests/support/scratch_folder.hpp"

using namespace starling;
using actors::banned_peers;

namespace {

const std::string digits_a(64, 'a');
const std::string digits_b(64, 'b');
const auto peer_a = *messages::octets_from_hex<messages::peer_id>(digits_a);
const auto peer_b = *messages::octets_from_hex<messages::peer_id>(digits_b);

struct watched_bans {
  banned_peers bans;
  std::vector<std::string> warnings;
  actors::ban_list file;

  explicit watched_bans(const std::filesystem::path& path) : file(path) {
    REQUIRE(file.read().empty());
    file.watch({[this](const banned_peers& all) { bans = all; },
                [this](const std::string& text) { warnings.push_back(text); }});
  }
};

}  // namespace

TEST_CASE("adding and lifting a ban keep the other lines of a file that was edited by hand") {
  const support::scratch_folder folder;
  watched_bans watched(folder.write("bans", "\xEF\xBB\xBF# ours\r\n" + digits_a + " spam"));
  CHECK(watched.bans == banned_peers{{peer_a, "spam"}});
  for (int i = 0; i < 2; ++i) watched.file.add(peer_b, "lies");
  CHECK(watched.bans == banned_peers{{peer_a, "spam"}, {peer_b, "lies"}});
  CHECK(watched.file.remove(peer_a));
  CHECK_FALSE(watched.file.remove(peer_a));
  CHECK(watched.bans == banned_peers{{peer_b, "lies"}});
  CHECK(folder.text("bans") == "# ours\r\n" + digits_b + " lies\n");
}

TEST_CASE("a changed ban file is read again, and a broken one changes nothing and is reported") {
  const support::scratch_folder folder;
  watched_bans watched(folder.path() / "bans");
  CHECK(watched.bans.empty());
  folder.write("bans", digits_a + '\n');
  watched.file.refresh();
  CHECK(watched.bans.contains(peer_a));
  const auto path = folder.write("bans", "nonsense\n");
  for (int i = 0; i < 2; ++i) watched.file.refresh();
  CHECK(watched.bans.contains(peer_a));
  REQUIRE(watched.warnings.size() == 1);
  CHECK(watched.warnings[0].find("line 1") != std::string::npos);
  CHECK(actors::ban_list(path).read().find("line 1") != std::string::npos);
  CHECK(actors::ban_list(folder.path()).read().find("is not a file") != std::string::npos);
  std::filesystem::remove(path);
  watched.file.refresh();
  CHECK(watched.bans.empty());
}

TEST_CASE("a ban that cannot be written still holds") {
  const support::scratch_folder folder;
  for (const auto& path : {folder.path() / "missing" / "bans", std::filesystem::path()}) {
    watched_bans watched(path);
    watched.file.add(peer_a, "spam");
    watched.file.refresh();
    CHECK(watched.bans.contains(peer_a));
    CHECK(watched.warnings.size() == (path.empty() ? 0 : 1));
    CHECK(watched.file.remove(peer_a));
  }
}

TEST_CASE(
    "a ban that follows a line without a newline holds after a restart, with its last reason") {
  const support::scratch_folder folder;
  const auto path = folder.write("bans", digits_a + " edited");
  for (const auto* reason : {"proof", "more proof"}) {
    CHECK(actors::ban_list(path).add(peer_b, reason).empty());
    CHECK(watched_bans(path).bans == banned_peers{{peer_a, "edited"}, {peer_b, reason}});
  }
}
