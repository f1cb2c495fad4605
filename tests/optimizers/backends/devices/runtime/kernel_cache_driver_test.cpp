#include "optimizers/backends/devices/runtime/kernel_cache_driver.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <string>

#include "tests/support/scratch_folder.hpp"

using starling::optimizers::devices::kernel_cache;

TEST_CASE("a cached kernel is found by its text and compiler, unless it is damaged") {
  const support::scratch_folder folder;
  const kernel_cache cache(folder.path(), "sm_90");
  const std::string binary("a\0b", 3);
  cache.store("text", binary);
  CHECK(kernel_cache(folder.path(), "sm_90").find("text") == binary);
  CHECK_FALSE(cache.find("other"));
  CHECK_FALSE(kernel_cache(folder.path(), "sm_80").find("text"));

  const auto name = std::filesystem::directory_iterator(folder.path())->path().filename().string();
  const auto entry = folder.text(name);
  for (std::size_t i = 0; i < entry.size(); ++i) {
    auto changed = entry;
    changed[i] ^= 1;
    folder.write(name, changed);
    CHECK_FALSE(cache.find("text"));
    folder.write(name, entry.substr(0, i));
    CHECK_FALSE(cache.find("text"));
  }
  cache.store("text", binary);
  CHECK(cache.find("text") == binary);
}

TEST_CASE("a kernel cache that cannot be written is empty") {
  const support::scratch_folder folder;
  const kernel_cache cache(folder.write("file", "") / "below", "sm_90");
  cache.store("text", "binary");
  CHECK_FALSE(cache.find("text"));
}
