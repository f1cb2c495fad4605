#pragma once

#include <doctest/doctest.h>

#include <filesystem>
#include <string>

#include "tests/support/places.hpp"
#include "tests/support/scratch_folder.hpp"

namespace support {

inline std::filesystem::path gpt2_vectors() {
  return source_folder() / "tests/conformance/gpt2";
}

/// A copy of the tiny GPT-2 that a test may damage.
class tiny_gpt2 : public scratch_folder {
 public:
  tiny_gpt2() { std::filesystem::copy(gpt2_vectors() / "model", path()); }

  void replace(const std::string& name, const std::string& before, const std::string& after) const {
    auto bytes = text(name);
    REQUIRE(bytes.find(before) != std::string::npos);
    write(name, bytes.replace(bytes.find(before), before.size(), after));
  }
  void remove(const std::string& name) const { std::filesystem::remove(path() / name); }
};

/// The result is an error that has these words.
template <class Result>
void check_error(const Result& result, const std::string& words) {
  INFO(words);
  REQUIRE_FALSE(result);
  CHECK_MESSAGE(result.error().find(words) != std::string::npos, result.error());
}

}  // namespace support
