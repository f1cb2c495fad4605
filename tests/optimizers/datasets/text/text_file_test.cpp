#include "optimizers/datasets/text/text_file.hpp"

#include <doctest/doctest.h>

#include <fstream>

#include "tests/support/scratch_folder.hpp"

using namespace starling;

TEST_CASE("a text is cut into pieces, with the byte behind each") {
  const support::scratch_folder folder;
  const auto path = folder.path() / "a.txt";
  std::ofstream(path) << "abcdefghij!";
  const auto data = optimizers::load_text({.path = path, .length = 2, .test_fraction = 0.4}, 7);
  REQUIRE_MESSAGE(data, optimizers::to_string(data.error()));
  CHECK(data->train->size() == 3);
  CHECK(data->train->inputs == std::vector<float>{'a', 'b', 'c', 'd', 'e', 'f'});
  CHECK(data->train->targets == std::vector<float>{'c', 'e', 'g'});
  CHECK(data->test->inputs == std::vector<float>{'g', 'h', 'i', 'j'});
  CHECK(data->test->targets == std::vector<float>{'i', '!'});
  CHECK(data->train->classes == 256);
}

TEST_CASE("a text that is too short is refused") {
  const support::scratch_folder folder;
  const auto path = folder.path() / "b.txt";
  std::ofstream(path) << "abc";
  const auto data = optimizers::load_text({.path = path, .length = 2}, 7);
  REQUIRE_FALSE(data);
  CHECK(optimizers::to_string(data.error()).find("more than 4 bytes") != std::string::npos);
  CHECK_FALSE(optimizers::load_text({.path = path / "nothing"}, 7));
}
