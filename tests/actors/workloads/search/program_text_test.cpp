#include "actors/workloads/search/program_text.hpp"

#include <doctest/doctest.h>

using namespace starling;
using namespace starling::actors;

namespace {

const std::vector<std::string> one_constraint{"stress"};
const std::vector<objective::variable> beam_variables{
    objective::real("width", 0, 1), objective::integer("ribs", 0, 9),
    objective::categorical("name", {"7075", "a \"b\" {width}"})};

}  // namespace

TEST_CASE("a program gets its point as JSON and in its arguments, and text stays text") {
  const std::array point{0.1, 3.0, 1.0};
  const optimizers::trial at{beam_variables, point, 12, 2};
  CHECK(point_json(at) == R"({"width": 0.1, "ribs": 3, "name": "a \"b\" {width}"})"
                          "\n");
  const std::vector<std::string> command{"--ribs={ribs}", "{name}", "{point_number}-{worker}",
                                         "{print $1}"};
  CHECK(command_for(command, at) ==
        std::vector<std::string>{"--ribs=3", "a \"b\" {width}", "12-2", "{print $1}"});
  CHECK(unknown_placeholder(command, beam_variables).empty());
  CHECK_FALSE(unknown_placeholder(std::vector<std::string>{"--w={widht}"}, beam_variables).empty());
}

TEST_CASE("a program's last line has its outputs") {
  for (const char* printed : {"1.5 -2", "step 1\n\n1.5\t-2\r\n\n", "1.5, -2\n", "+1.5e0 -2.",
                              R"({"stress": -2, "value": 1.5, "note": "x"})"}) {
    CAPTURE(std::string(printed));
    const auto read = outputs_in(printed, one_constraint);
    REQUIRE(read);
    CHECK(read->value == 1.5);
    CHECK(read->constraints == std::vector{-2.0});
  }
  for (const char* printed : {"", "1.5", "1.5 -2 3", "1.5 -2\ndone", "1.5x -2", R"({"value": 1})",
                              R"({"value": "1", "stress": 0})", "{"}) {
    CHECK_MESSAGE(!outputs_in(printed, one_constraint), std::string(printed));
  }
  CHECK_FALSE(outputs_in("1,5", {}));
  CHECK_FALSE(outputs_in("1,5 -2,5", one_constraint));
}
