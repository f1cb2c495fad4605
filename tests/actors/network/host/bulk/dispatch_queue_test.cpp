#include "actors/network/host/bulk/dispatch_queue.hpp"

#include <doctest/doctest.h>

#include "actors/network/host/bulk/bulk_sender.hpp"
#include "tests/actors/network/host/bulk/bulk_letters.hpp"

namespace {

using namespace starling;
using namespace bulk_letters;

TEST_CASE("messages leave the queue in order, and the oldest make room") {
  actors::dispatch_queue queue(1000);
  CHECK(queue.push(update(large(100), 1)) == 0);
  CHECK(queue.push(update(large(100), 2)) == 0);
  CHECK(queue.push(update(large(100), 3)) == 1);
  CHECK(std::get<messages::letter>(*queue.pop()).to.value == 2);
  CHECK(queue.push(update(large(1000), 4)) == 1);
  CHECK(queue.clear() == 1);
  CHECK(queue.bytes() == 0);
  CHECK_FALSE(queue.pop());
}

TEST_CASE("waiting chunks are views, and a message is recognised until it has left") {
  const auto whole = large(messages::chunk_max / 2);
  actors::dispatch_queue queue(std::size_t{1} << 30U);
  for (auto& part : actors::bulk_sender(0).cut(update(whole))) queue.push(std::move(part));
  const auto first = queue.pop();
  CHECK((first && std::holds_alternative<messages::tensor_announcement>(*first)));
  CHECK(std::get<messages::chunk>(*queue.pop()).bytes.bytes().data() == whole.bytes().data());
  CHECK(queue.holds(update(whole)));
  CHECK_FALSE(queue.holds(update(whole, 6)));
  CHECK_FALSE(queue.holds(update(large(whole.size(), 1))));
  CHECK_FALSE(queue.holds({{2}, {5}, messages::model_snapshot{{7}, whole}}));
  queue.pop();
  queue.pop();
  CHECK_FALSE(queue.holds(update(whole)));
}

}  // namespace

TEST_CASE("an urgent message overtakes chunks, but no posting") {
  starling::actors::dispatch_queue queue(1 << 20);
  for (const std::string topic : {"urgent 1", "plain", "urgent 2"}) {
    queue.push(starling::messages::chunk{});
    starling::messages::posting one;
    one.topic = topic;
    queue.push(one, topic != "plain");
  }
  std::string order;
  while (const auto next = queue.pop()) {
    const auto* one = std::get_if<starling::messages::posting>(&*next);
    order += one != nullptr ? one->topic : "-";
  }
  CHECK(order == "urgent 1--plainurgent 2-");
}
