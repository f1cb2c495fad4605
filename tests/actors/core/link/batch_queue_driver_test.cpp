#include "actors/core/link/batch_queue_driver.hpp"

#include <numeric>
#include <vector>

#include <doctest/doctest.h>

namespace {

using number_queue = starling::actors::batch_queue<int>;

TEST_CASE("only the first item of a batch asks to wake the consumer") {
  number_queue queue(starling::actors::actor_kind::link);
  CHECK(queue.take().empty());
  CHECK(queue.push(1));
  CHECK_FALSE(queue.push(2));
  CHECK(queue.take() == std::vector<number_queue::block>{{1, 2}});
  CHECK(queue.push(3));
}

TEST_CASE("a batch keeps its order across blocks of bounded size") {
  std::vector<int> pushed(3 * number_queue::block_items_max + 1);
  std::iota(pushed.begin(), pushed.end(), 0);
  number_queue queue(starling::actors::actor_kind::link);
  for (const int number : pushed) CHECK(queue.push(int{number}) == (number == 0));
  std::vector<int> taken;
  for (const auto& block : queue.take()) {
    CHECK(block.size() <= number_queue::block_items_max);
    taken.insert(taken.end(), block.begin(), block.end());
  }
  CHECK(taken == pushed);
  CHECK(queue.take().empty());
}

}  // namespace
