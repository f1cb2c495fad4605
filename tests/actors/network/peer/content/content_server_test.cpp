#include "actors/network/peer/content/content_server.hpp"

#include <doctest/doctest.h>

#include "tests/actors/network/peer/peer_network.hpp"

using namespace starling;
using namespace starling::actors;
using namespace peer_testing;
using namespace std::chrono_literals;

namespace {

struct content_server_fixture {
  content_server_fixture() { options.supplies_content = true; }

  void ask(std::uint64_t session, const messages::content_id& id) {
    server.on_request({session}, messages::manifest_request{1, id}, now, out);
  }
  /// Asks for an item, and supplies it as an application would.
  messages::content_id serve(std::uint64_t session, std::uint64_t seed) {
    const auto item = random_item(100, seed);
    now += 1ms;
    ask(session, item.id);
    cache.insert_pinned(item.id, item.bytes);
    server.on_cached(item.id, now, out);
    cache.unpin(item.id);
    return item.id;
  }
  [[nodiscard]] bool last_answer_is_busy() const {
    return std::get<messages::content_missing>(out.sends.back().second).temporary;
  }

  peer_options options;
  content_cache cache{{0}};  // it keeps only what is pinned
  content_server server{options, cache};
  content_effects out;
  messages::time_point now{};
};

}  // namespace

TEST_CASE_FIXTURE(content_server_fixture, "an item in transfer is pinned until the transfer ends") {
  const auto id = serve(1, 1);
  ask(2, id);
  server.on_finished({2}, id);
  server.on_finished({2}, id);
  CHECK(cache.items() == 1);
  SUBCASE("finished") {
    server.on_finished({1}, id);
  }
  SUBCASE("left") {
    server.on_left({1});
  }
  SUBCASE("idle") {
    server.advance(server.next_deadline().value());
  }
  CHECK(cache.items() == 0);
  CHECK_FALSE(server.next_deadline());
}

TEST_CASE_FIXTURE(content_server_fixture, "one session pins only its latest items") {
  const auto first = serve(1, 0);
  for (std::uint64_t seed = 1; seed < 20; ++seed) serve(1, seed);
  CHECK(cache.items() == uploads_per_session_max);
  CHECK(cache.find(first) == nullptr);
}

TEST_CASE_FIXTURE(content_server_fixture,
                  "the application is asked once for all who want an item") {
  const auto id = random_item(1).id;
  for (const std::uint64_t session : {1U, 2U, 2U, 3U}) ask(session, id);
  server.on_left({3});
  CHECK(out.events.size() == 1);
  CHECK(out.sends.empty());
  server.on_declined(id, out);
  CHECK(out.sends.size() == 2);
  CHECK_FALSE(last_answer_is_busy());
}

TEST_CASE_FIXTURE(content_server_fixture, "a miss must wait while much is wanted or pinned") {
  SUBCASE("wanted") {
    for (std::uint64_t seed = 0; seed < wanted_items_max; ++seed) ask(1, random_item(8, seed).id);
  }
  SUBCASE("pinned") {
    options.content_cache_max = options.content_item_max = {200};
    serve(1, 1);
    serve(2, 2);
  }
  out = {};
  ask(3, random_item(9).id);
  CHECK(out.events.empty());
  CHECK(last_answer_is_busy());
}

TEST_CASE_FIXTURE(content_server_fixture, "a chunk past the end or of an evicted item is missing") {
  const auto id = serve(1, 1);
  server.on_request({1}, messages::content_chunk_request{2, id, 1}, now, out);
  CHECK_FALSE(last_answer_is_busy());
  server.on_finished({1}, id);
  server.on_request({1}, messages::content_chunk_request{3, id, 0}, now, out);
  CHECK(last_answer_is_busy());
}
