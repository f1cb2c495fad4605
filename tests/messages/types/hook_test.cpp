#include "messages/types/hook.hpp"

#include <doctest/doctest.h>

TEST_CASE("a hook names its module until it is filled") {
  starling::module_hook<int(int)> twice{"programs"};
  CHECK_THROWS_AS(twice(1), starling::missing_module);
  CHECK(twice.why_missing().ends_with("-DSTARLING_ONNX=ON && deploy/build.sh"));
  twice = [](int x) { return 2 * x; };
  CHECK(twice(4) == 8);
  CHECK(twice.why_missing().empty());
}

TEST_CASE("steps run in the order in which they were added") {
  starling::module_steps<std::string&> all;
  all.add([](std::string& text) { text += 'a'; });
  all.add([](std::string& text) { text += 'b'; });
  std::string text;
  all(text);
  CHECK(text == "ab");
}
