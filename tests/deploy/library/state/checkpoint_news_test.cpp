#include "deploy/library/state/checkpoint_news.hpp"

#include <doctest/doctest.h>

using starling::deploy::checkpoint_news;
using starling::messages::round_number;

TEST_CASE("a disk that is full is told once, and once that it no longer is") {
  checkpoint_news news;
  CHECK(news.tried(round_number{10}, "") == "");
  CHECK(news.tried(round_number{20}, "x: no room") ==
        "checkpoint of round 20: x: no room; the run continues without");
  for (std::uint64_t r = 30; r < 1000; r += 10)
    CHECK(news.tried(round_number{r}, "x: no room") == "");
  CHECK(news.at_the_end() == "98 checkpoints could not be written; the last one is from round 10");
  CHECK(news.tried(round_number{1000}, "") == "checkpoint of round 1000: written, as before");
  CHECK(news.tried(round_number{1010}, "") == "");
}

TEST_CASE("where all were written there is nothing to say") {
  checkpoint_news news;
  CHECK(news.tried(round_number{1}, "") == "");
  CHECK(news.at_the_end() == "");
}

TEST_CASE("a disk that is full every other time does not fill the terminal") {
  checkpoint_news news;
  std::size_t lines = 0;
  for (std::uint64_t r = 1; r < 1000; ++r) {
    lines += news.tried(round_number{r}, r % 2 == 0 ? "x: no room" : "").empty() ? 0 : 1;
  }
  CHECK(lines == 20);
}
