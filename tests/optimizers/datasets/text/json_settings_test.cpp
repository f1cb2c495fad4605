#include "optimizers/datasets/text/json_settings.hpp"

#include <doctest/doctest.h>

#include <nlohmann/json.hpp>
#include <tuple>
#include <vector>

#include "tests/support/scratch_folder.hpp"

using namespace starling::optimizers;

TEST_CASE("a setting is absent, accepted, or named with the accepted values") {
  const auto all = parse_settings("\xEF\xBB\xBF{\"a\": 1.0, \"b\": null}\r\n", "f");
  CHECK_NOTHROW(require_setting(all, "f: ", "a", {"2", "1"}));
  CHECK_NOTHROW(require_setting(all, "f: ", "b", {"2"}));
  CHECK(setting(setting(all, "a"), "c").is_null());
  CHECK_THROWS_WITH(require_setting(all, "f: ", "a", {"2", "true"}),
                    "f: a is 1.0, which is not supported (accepted: 2, true)");
}

TEST_CASE("settings that are cut, deep, huge or no object are rejected") {
  const auto deep = "{\"a\":" + std::string(5'000, '[') + std::string(5'000, ']') + "}";
  for (const std::string& text : std::vector<std::string>{"{\"a\"", "[]", "{\"a\":1e999}", deep}) {
    CHECK_THROWS_AS(std::ignore = parse_settings(text, "f"), bad_settings);
  }
}

TEST_CASE("a settings file may be absent, but not empty, a pointer or a broken link") {
  const support::scratch_folder folder;
  CHECK(read_settings_file(folder.path() / "none").empty());
  CHECK_THROWS_AS(read_settings_file(folder.write("empty", "")), bad_settings);
  CHECK_THROWS_AS(read_settings_file(folder.write("lfs", "version https://git-lfs.github.com/")),
                  bad_settings);
  std::filesystem::create_symlink("none", folder.path() / "link");
  CHECK_THROWS_AS(read_settings_file(folder.path() / "link"), bad_settings);
}
