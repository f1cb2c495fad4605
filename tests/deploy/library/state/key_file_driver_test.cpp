#include "deploy/library/state/key_file_driver.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>

#include "tests/support/scratch_folder.hpp"

using namespace starling;
using namespace starling::deploy;
namespace fs = std::filesystem;

namespace {

std::ptrdiff_t files_in(const support::scratch_folder& here) {
  return std::distance(fs::directory_iterator(here.path()), fs::directory_iterator());
}

std::string text_of(const fs::path& file) {
  std::ostringstream all;
  all << std::ifstream(file).rdbuf();
  return all.str();
}

std::string problem_with(const fs::path& file) {
  const auto read = read_key_file(file);
  return read ? std::string() : read.error();
}

}  // namespace

TEST_CASE("a key file that was saved on Windows holds the same keys") {
  const support::scratch_folder here;
  const auto file = here.path() / "a.key";
  const auto seeds = fresh_seeds();
  REQUIRE(write_key_files(file, seeds, false).empty());
  std::string saved = "\xEF\xBB\xBF";
  for (const char letter : text_of(file)) saved += letter == '\n' ? "\r\n" : std::string{letter};
  std::ofstream(file) << saved;
  const auto read = read_key_file(file);
  REQUIRE(read);
  CHECK(messages::secret_text(*read) == messages::secret_text(seeds));
}

TEST_CASE("keys come back from their file, which its owner alone may read") {
  const support::scratch_folder here;
  const auto file = here.path() / "a.key";
  const auto seeds = fresh_seeds();
  CHECK(write_key_files(file, seeds, false).empty());
  const auto read = read_key_file(file);
  REQUIRE(read);
  CHECK(messages::secret_text(*read) == messages::secret_text(seeds));
  CHECK((fs::status(file).permissions() & fs::perms::mask) ==
        (fs::perms::owner_read | fs::perms::owner_write));
  CHECK(text_of(public_file(file)) ==
        messages::public_text(messages::identity(seeds.signing, seeds.agreement)));
  CHECK(files_in(here) == 2);
}

TEST_CASE("no two peers get the same seeds") {
  const auto a = fresh_seeds();
  const auto b = fresh_seeds();
  CHECK(messages::secret_text(a) != messages::secret_text(b));
  CHECK(messages::to_hex(a.signing.bytes()) != messages::to_hex(a.agreement.bytes()));
}

TEST_CASE("keys that are there stay unless they are to be replaced") {
  const support::scratch_folder here;
  const auto file = here.path() / "a.key";
  REQUIRE(write_key_files(file, fresh_seeds(), false).empty());
  const auto before = text_of(file);
  CHECK(write_key_files(file, fresh_seeds(), false).find("a.key is there already") !=
        std::string::npos);
  CHECK(text_of(file) == before);
  CHECK(write_key_files(file, fresh_seeds(), true).empty());
  CHECK(text_of(file) != before);
  CHECK(files_in(here) == 2);
}

TEST_CASE("a public file or a dangling link in the way is not overwritten either") {
  const support::scratch_folder here;
  std::ofstream(here.path() / "a.key.pub") << "mine";
  CHECK(write_key_files(here.path() / "a.key", fresh_seeds(), false).find("a.key.pub is there") !=
        std::string::npos);
  CHECK(text_of(here.path() / "a.key.pub") == "mine");
  fs::create_symlink(here.path() / "elsewhere", here.path() / "b.key");
  CHECK_FALSE(write_key_files(here.path() / "b.key", fresh_seeds(), false).empty());
  CHECK_FALSE(fs::exists(here.path() / "elsewhere"));
  CHECK(files_in(here) == 2);
}

TEST_CASE("a key file that others may read, or that holds no keys, is refused by name") {
  const support::scratch_folder here;
  const auto file = here.path() / "a.key";
  CHECK(problem_with(file).find("cannot be read") != std::string::npos);
  REQUIRE(write_key_files(file, fresh_seeds(), false).empty());
  fs::permissions(file, fs::perms::group_read, fs::perm_options::add);
  CHECK(problem_with(file).find("others than its owner") != std::string::npos);
  fs::permissions(file, fs::perms::group_read, fs::perm_options::remove);
  CHECK(problem_with(file).empty());
  std::ofstream(file) << "starling-key 1\nsigning 00\n";
  CHECK(problem_with(file).find("holds no keys: malformed") != std::string::npos);
  std::ofstream(file) << std::string(5000, '#');
  CHECK(problem_with(file).find("too_long") != std::string::npos);
  CHECK(problem_with(here.path()).find("is not a file") != std::string::npos);
  CHECK_FALSE(write_key_files(here.path() / "no" / "where", fresh_seeds(), false).empty());
}
