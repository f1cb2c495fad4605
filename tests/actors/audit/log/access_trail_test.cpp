#include "actors/audit/log/access_trail.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

using namespace starling;
using namespace starling::actors;

namespace {

/// What follows the members that all records share.
std::vector<std::string> uses_in(const std::vector<log_record>& records) {
  std::vector<std::string> out;
  for (const auto& one : records) out.push_back(one.content.substr(one.content.find("\"use\"")));
  return out;
}

const data_access ada{"ada (1000)", 42, "ant", "/data/a.csv"};

}  // namespace

TEST_CASE("an access record says who has used which data for what, and counts no rows") {
  const auto records = access_trail(ada, {.loads_train = true}).started();
  REQUIRE(records.size() == 1);
  CHECK(records[0].type == "access");
  CHECK(records[0].content == R"j({"user":"ada (1000)","process":42,"host":"ant",)j"
                              R"j("source":"/data/a.csv","use":"train","purpose":"load"})j");
}

TEST_CASE("each round logs its training, and an evaluation only where there is one") {
  const access_trail trail(
      ada, {.trains = true, .evaluates = true, .evaluation_every = 2, .rounds_max = 5});
  CHECK(uses_in(trail.round_closed(1)) ==
        std::vector<std::string>{R"("use":"train","purpose":"train","round":1})"});
  CHECK(uses_in(trail.round_closed(2)).at(1) == R"("use":"test","purpose":"evaluate","round":2})");
  CHECK(trail.round_closed(5).size() == 2);
  CHECK(uses_in(access_trail(ada, {.filters = true}).round_closed(1)) ==
        std::vector<std::string>{R"("use":"test","purpose":"filter","round":1})"});
}

TEST_CASE("an interrupted run logs the round that it did not close") {
  const access_trail trail(ada, {.trains = true, .rounds_max = 5});
  run_result result;
  result.rounds = 2;
  CHECK(trail.ended(result).empty());
  result.stopped_by = stop_reason::interrupted;
  CHECK(uses_in(trail.ended(result)) ==
        std::vector<std::string>{R"("use":"train","purpose":"train","round":3})"});
}
