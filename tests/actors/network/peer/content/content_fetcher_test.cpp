#include "actors/network/peer/content/content_fetcher.hpp"

#include <doctest/doctest.h>

#include "tests/actors/network/peer/peer_network.hpp"

using namespace starling;
using namespace starling::actors;
using namespace peer_testing;
using namespace std::chrono_literals;

namespace {

/// A fetcher with the sessions 1 to 3, which answer from `item` unless a test changes the answer.
struct fetcher_fixture {
  fetcher_fixture() {
    for (const std::uint64_t n : {1U, 2U, 3U}) fetcher.on_joined({n}, id_of(n), {}, out);
  }

  void answer_all(const std::function<void(session_id, messages::peer_control&)>& change) {
    while (!out.sends.empty()) {
      const auto [session, request] = out.sends.front();
      out.sends.erase(out.sends.begin());
      auto answer = answer_to(request, served.contains(session) ? served.at(session) : item.bytes);
      if (!answer) continue;
      change(session, *answer);
      if (std::holds_alternative<messages::content_chunk>(*answer)) ++chunks_from[session.value];
      fetcher.receive(session, *answer, {}, out);
    }
  }
  static std::optional<messages::peer_control> answer_to(const messages::peer_control& request,
                                                         const messages::shared_bytes& bytes) {
    if (const auto* one = std::get_if<messages::manifest_request>(&request)) {
      return messages::content_manifest{one->request, one->id, bytes.size(),
                                        chunk_digests_of(bytes)};
    }
    if (const auto* one = std::get_if<messages::content_chunk_request>(&request)) {
      return messages::content_chunk{one->request, content_chunk_of(bytes, one->index)};
    }
    return std::nullopt;
  }
  [[nodiscard]] bool has_arrived() const {
    return out.events.size() == 1 && std::get<content_arrived>(out.events[0]).bytes == item.bytes;
  }

  peer_options options;
  content_fetcher fetcher{options};
  content_effects out;
  put_content item = random_item(10 * content_chunk_size);
  std::map<session_id, messages::shared_bytes> served;  ///< Instead of `item`.
  std::map<std::uint64_t, int> chunks_from;
};

void answer_unchanged(session_id /*session*/, messages::peer_control& /*answer*/) {}

}  // namespace

TEST_CASE_FIXTURE(fetcher_fixture, "after a corrupt chunk the next peer sends only the rest") {
  fetcher.fetch({item.id}, {}, out);
  answer_all([&](session_id session, messages::peer_control& answer) {
    auto* chunk = std::get_if<messages::content_chunk>(&answer);
    if (chunk != nullptr && session.value == 1 && chunks_from[1] == 6) {
      chunk->bytes.mutate()[5] ^= std::byte{1};
    }
  });
  CHECK(has_arrived());
  CHECK(chunks_from[2] == 4);
  CHECK_FALSE(fetcher.next_deadline());
}

TEST_CASE_FIXTURE(fetcher_fixture,
                  "after a false and a malformed manifest the third peer is used") {
  served[{1}] = random_item(item.bytes.size(), 2).bytes;
  fetcher.fetch({item.id}, {}, out);
  answer_all([](session_id session, messages::peer_control& answer) {
    if (session.value == 2) std::get<messages::content_manifest>(answer).size *= 2;
  });
  CHECK(has_arrived());
  CHECK(chunks_from == std::map<std::uint64_t, int>{{1, 10}, {3, 10}});
}

TEST_CASE_FIXTURE(fetcher_fixture, "a fetch from one session that lies fails, and asks no other") {
  SUBCASE("other bytes") {
    served[{2}] = random_item(100).bytes;
  }
  SUBCASE("no bytes") {
    served[{2}] = {};
  }
  fetcher.fetch({item.id, session_id{2}}, {}, out);
  answer_all([](session_id session, messages::peer_control&) { CHECK(session.value == 2); });
  CHECK(events_in<content_failed>(out.events).at(0).error == content_error::corrupt);
}

TEST_CASE_FIXTURE(fetcher_fixture, "an item over the limit fails before any chunk is requested") {
  SUBCASE("of the peer") {
    options.content_item_max = {327'679};
    fetcher.fetch({item.id}, {}, out);
  }
  SUBCASE("of the fetch") {
    fetcher.fetch({item.id, {}, messages::byte_count{327'679}}, {}, out);
  }
  answer_all(answer_unchanged);
  const auto failure = events_in<content_failed>(out.events).at(0);
  CHECK(failure.error == content_error::too_large);
  CHECK(failure.detail == "the item has 327680 bytes; the limit is 327679");
  CHECK(chunks_from.empty());
}

TEST_CASE_FIXTURE(fetcher_fixture, "overlapping fetches end once, and a cancelled one never") {
  const auto other = random_item(1, 5).id;
  fetcher.fetch({item.id}, {}, out);
  fetcher.fetch({item.id, session_id{3}}, {}, out);
  fetcher.fetch({other}, {}, out);
  CHECK(fetcher.cancel(other, {}, out));
  answer_all(answer_unchanged);
  CHECK(has_arrived());
  CHECK(chunks_from == std::map<std::uint64_t, int>{{1, 10}});
  CHECK_FALSE(fetcher.next_deadline());
}

TEST_CASE_FIXTURE(fetcher_fixture, "the number of fetches is limited") {
  for (std::uint64_t n = 0; n <= content_fetches_max; ++n) {
    fetcher.fetch({random_item(8, n).id, session_id{1}}, {}, out);
  }
  CHECK(out.sends.size() == downloads_per_session_max);
  REQUIRE(out.events.size() == 1);
  CHECK(std::get<content_failed>(out.events[0]).error == content_error::too_many);
}
