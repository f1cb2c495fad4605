#include "actors/network/host/wire/file_marks.hpp"

#include <vector>

#include <doctest/doctest.h>

namespace {

using namespace starling::actors;

TEST_CASE("two files are compared by section, as far as both hosts say what they have") {
  const std::vector<std::string> own = {"aes-256-gcm", file_mark("data", "samples=1"),
                                        file_mark("model", "kind=mlp"),
                                        file_mark("rounds", "max=3")};
  CHECK(own[2].size() == std::string("file.model.").size() + 8);
  CHECK(differing_sections(own, own).empty());
  CHECK(differing_sections(own, std::vector<std::string>{"xchacha20-poly1305"}).empty());
  const std::vector<std::string> theirs = {
      file_mark("data", "samples=2"), file_mark("model", "kind=mlp"), file_mark("rounds", "max=4")};
  CHECK(differing_sections(own, theirs) == "data, rounds");
  CHECK(differing_sections(theirs, own) == "data, rounds");
  CHECK(differing_sections(own, std::vector<std::string>{"file.", "file..", "file.12345678"})
            .empty());
}

TEST_CASE("the mark of a starting model is no section") {
  const std::vector<std::string> none = {file_mark("model", "kind=mlp")};
  const std::vector<std::string> one = {none[0], start_mark("one")};
  const std::vector<std::string> other = {start_mark("other"), none[0]};
  CHECK(differing_sections(one, other).empty());
}

}  // namespace
