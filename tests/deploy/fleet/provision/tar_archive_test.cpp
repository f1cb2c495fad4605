#include "deploy/fleet/provision/tar_archive.hpp"

#include <doctest/doctest.h>

#include <cstdlib>
#include <stdexcept>
#include <string>

#include "tests/support/scratch_folder.hpp"

using namespace starling::deploy;

namespace {

constexpr auto when = std::chrono::sys_seconds(std::chrono::seconds(1'000'000'000));

}  // namespace

TEST_CASE("an archive is blocks of 512 bytes, each header with its sum, and two empty ones") {
  const auto bytes = tar_archive({{"ant/node.key", "secret", 0600}}, when);
  REQUIRE(bytes.size() == 4 * 512);
  CHECK(bytes.starts_with(std::string("ant/node.key\0", 13)));
  CHECK(bytes.substr(100, 8) == std::string("0000600\0", 8));
  CHECK(bytes.substr(124, 12) == std::string("00000000006\0", 12));
  CHECK(bytes.substr(136, 12) == std::string("07346545000\0", 12));  // 10⁹ in octal digits
  CHECK(bytes.substr(257, 8) == std::string("ustar\00000", 8));
  std::uint64_t sum = 8 * ' ';
  for (std::size_t i = 0; i < 512; ++i) {
    if (i < 148 || i >= 156) sum += static_cast<unsigned char>(bytes[i]);
  }
  CHECK(std::stoull(bytes.substr(148, 6), nullptr, 8) == sum);
  CHECK(bytes.substr(512, 6) == "secret");
  CHECK(bytes.find_first_not_of('\0', 518) == std::string::npos);
}

TEST_CASE("tar takes out what was put in") {
  const support::scratch_folder here;
  const std::string full(512, 'x');
  here.write("a.tar", tar_archive({{"empty", ""}, {"full", full}, {"run.sh", "true", 0755}}, when));
  const auto command = "tar -C " + here.path().string() + " -xf " + here.path().string() + "/a.tar";
  REQUIRE(std::system(command.c_str()) == 0);
  CHECK(here.text("empty").empty());
  CHECK(here.text("full") == full);
  CHECK((std::filesystem::status(here.path() / "run.sh").permissions() &
         std::filesystem::perms::owner_exec) != std::filesystem::perms::none);
}

TEST_CASE("a name that has no room in a header is refused") {
  CHECK_THROWS_AS(tar_archive({{std::string(101, 'a'), ""}}, when), std::invalid_argument);
}
