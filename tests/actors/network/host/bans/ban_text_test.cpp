#include "actors/network/host/bans/ban_text.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <fstream>

#include "actors/network/host/bans/ban_list_driver.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
using actors::banned_from_text;

namespace {

messages::peer_id peer(char digit) {
  return *messages::octets_from_hex<messages::peer_id>(std::string(64, digit));
}

}  // namespace

TEST_CASE("bans go to a text and back, one line each whatever the reason says") {
  const actors::banned_peers all{
      {peer('1'), "it lied"}, {peer('a'), "two\nlines"}, {peer('b'), ""}};
  const auto text = actors::to_text(all);
  CHECK(std::ranges::count(text, '\n') == 3);
  const auto back = banned_from_text("# kept out\n\n" + text);
  REQUIRE(back);
  CHECK(back->size() == 3);
  CHECK(back->at(peer('1')) == "it lied");
  CHECK(back->at(peer('a')) == "two lines");
  CHECK(banned_from_text(std::string(64, 'B') + "\r\n")->contains(peer('b')));
}

TEST_CASE("a line that names no peer is refused with its number") {
  CHECK(banned_from_text("# one\nant\n").error() ==
        "line 2 does not begin with a peer id: 64 hexadecimal digits");
  CHECK_FALSE(banned_from_text(std::string(63, '1')));
  CHECK_FALSE(banned_from_text(std::string(65, '1')));
}

TEST_CASE("a list keeps what it is told in its file, and takes no other") {
  const support::scratch_folder here;
  const auto file = here.path() / "bans";
  actors::ban_list list(file);
  CHECK(list.read().empty());
  CHECK_FALSE(list.holds(peer('1')));
  CHECK(list.add(peer('1'), "it lied").empty());
  CHECK(list.holds(peer('1')));
  actors::ban_list other(file);
  CHECK(other.read().empty());
  CHECK(other.holds(peer('1')));
  std::ofstream(file) << "nonsense\n";
  CHECK(other.read().find("line 1") != std::string::npos);
  CHECK(other.holds(peer('1')));
  std::ofstream(file, std::ios::trunc).flush();  // the last ban was lifted
  CHECK(other.read().empty());
  CHECK_FALSE(other.holds(peer('1')));
  actors::ban_list folder(here.path());
  CHECK(folder.read().find("cannot be read") != std::string::npos);
}
