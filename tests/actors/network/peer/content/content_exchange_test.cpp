#include "actors/network/peer/content/content_exchange.hpp"

#include <doctest/doctest.h>

#include "tests/actors/network/peer/peer_network.hpp"

using namespace starling;
using namespace starling::actors;
using namespace peer_testing;
using namespace std::chrono_literals;

TEST_CASE("content moves in both directions, and on from a peer that has fetched it") {
  peer_network network;
  add_peers(network, 4);
  network.connect(1, 3);  // it is asked first, and has nothing
  network.connect(0, 1);
  network.connect(1, 2);
  network.run(1s);
  const auto east = random_item(200'000, 1);
  const auto west = random_item(200'000, 2);
  network.command(0, east);
  network.command(1, west);
  network.command(1, fetch_content{east.id});
  network.command(0, fetch_content{west.id});
  network.run(1s);
  network.command(2, fetch_content{east.id});
  network.command(2, fetch_content{random_item(1).id});
  network.run(1s);
  CHECK((network.events<content_arrived>(0).at(0).bytes == west.bytes));
  CHECK((network.events<content_arrived>(2).at(0).bytes == east.bytes));
  CHECK(network.events<content_failed>(2).at(0).error == content_error::not_found);
}

TEST_CASE("a fetch resumes after a reconnect and repeats at most the chunks under way") {
  peer_network network;
  add_peers(network, 2);
  const link_setup slow{.emulate = {.latency = 40ms, .bandwidth_bits_per_second = 600'000}};
  const auto item = random_item(4U << 20U);
  network.command(1, item);
  const auto session = network.connect(0, 1, slow);
  network.run(1s);
  network.command(0, fetch_content{item.id, session});
  network.run(30s);
  SUBCASE("after the loss is noticed") {
    network.cut(session);
    network.run(59s);
    network.connect(0, 1, slow);
  }
  SUBCASE("before the loss is noticed") {
    network.connect(0, 1, slow);
    network.run(1s);
    network.cut(session);
  }
  REQUIRE(network.await<content_arrived>(0, 30s));
  CHECK((network.events<content_arrived>(0).at(0).bytes == item.bytes));
  CHECK(network.wire_bytes <= item.bytes.size() * 102 / 100 + 2 * content_chunk_size);
}

TEST_CASE("a fetch fails when its peer does not return, or when there never was one") {
  peer_network network;
  add_peers(network, 2);
  const auto session = network.connect(0, 1);
  network.run(1s);
  network.command(0, fetch_content{random_item(1).id});
  network.cut(session);
  network.command(0, fetch_content{random_item(2).id});
  CHECK_FALSE(network.await<content_failed>(0, 59s));
  network.run(1s);
  const auto failures = network.events<content_failed>(0);
  REQUIRE(failures.size() == 2);
  for (const auto& failure : failures) CHECK(failure.error == content_error::stalled);
}

TEST_CASE("on a miss the application supplies or declines, however small the cache") {
  peer_network network;
  network.add(options_of(1));
  auto owner = options_of(2);
  owner.supplies_content = true;
  owner.content_cache_max = {1000};
  network.add(owner);
  network.connect(0, 1, {.emulate = {.latency = 5ms}});
  const auto item = random_item(500'000);
  const auto unknown = random_item(1).id;
  network.command(0, fetch_content{item.id});
  network.command(0, fetch_content{unknown});
  network.run(10s);
  CHECK(network.events<content_wanted>(1).size() == 2);
  network.command(1, item);
  network.command(1, decline_content{unknown});
  network.run(1s);
  CHECK((network.events<content_arrived>(0).at(0).bytes == item.bytes));
  CHECK(network.events<content_failed>(0).at(0).id == unknown);
  CHECK(network.statistics(1).cached_bytes == 0);
}

TEST_CASE("a cached item arrives at once, a put ends a fetch, and a put has the item limit") {
  auto options = options_of(1);
  options.content_item_max = {100};
  content_exchange content(options);
  const auto item = random_item(100);
  CHECK(content.apply(fetch_content{item.id}, {}).events.empty());
  CHECK(events_in<content_arrived>(content.apply(item, {}).events).size() == 1);
  CHECK(events_in<content_arrived>(content.apply(fetch_content{item.id}, {}).events).size() == 1);
  const fetch_content too_strict{item.id, {}, messages::byte_count{99}};
  CHECK(events_in<content_failed>(content.apply(too_strict, {}).events).size() == 1);
  CHECK(events_in<peer_warning>(content.apply(unpin_content{item.id}, {}).events).size() == 1);
  const auto rejected = content.apply(random_item(101), {});
  CHECK(events_in<content_failed>(rejected.events).at(0).error == content_error::too_large);
  CHECK(content.cache().items() == 1);
  CHECK_FALSE(content.next_deadline());
}
