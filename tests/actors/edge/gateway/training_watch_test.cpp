#include "actors/edge/gateway/training_watch.hpp"

#include <doctest/doctest.h>

using namespace starling::actors;
using namespace std::chrono_literals;
using verdict = training_watch::verdict;

TEST_CASE("a round waits while a board works, and for a limited time while none can") {
  training_watch watch({.wait_max = 60s});
  watch.note({0}, board_activity::unusable);
  watch.note({1}, board_activity::working);
  CHECK(watch.judge(10h, 10h) == verdict::wait);
  watch.note({1}, board_activity::idle);
  CHECK(watch.judge(59s, 59s) == verdict::retry);
  CHECK(watch.judge(60s, 60s) == verdict::pass);
  watch.note({1}, board_activity::rejected);
  CHECK(watch.judge(59s, 59s) == verdict::retry);
  CHECK(watch.judge(60s, 60s) == verdict::stop);
  watch.note({0}, board_activity::rejected);
  CHECK(watch.judge(0s, 0s) == verdict::stop);
}

TEST_CASE("the boards of other gateways count while these report, and a stranger's never") {
  training_watch watch({.wait_max = 60s, .news_lifetime = 30s, .other_gateways = {"b"}});
  watch.note({0}, board_activity::unusable);
  watch.hear("stranger", {{9}, 3}, 0s);
  CHECK(watch.judge(10s, 10s) == verdict::retry);
  watch.hear("b", {{4}, 1000}, 50s);
  watch.note_training({2});
  CHECK((watch.trained().value == 4 && watch.progress().trained.value == 2));
  CHECK(watch.judge(80s, 80s) == verdict::wait);
  CHECK(watch.judge(81s, 81s) == verdict::stop);
}

TEST_CASE("a gateway that has not reported yet is waited for, as one that has fallen silent") {
  training_watch watch({.wait_max = 60s, .news_lifetime = 30s, .other_gateways = {"b"}});
  watch.note({0}, board_activity::rejected);
  CHECK(watch.judge(59s, 59s) == verdict::retry);
  CHECK(watch.judge(60s, 60s) == verdict::stop);
  watch.note({0}, board_activity::working);
  CHECK(watch.judge(10h, 10h) == verdict::wait);
}
