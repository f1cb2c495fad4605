#include "actors/network/peer/topics/topic_table.hpp"

#include <doctest/doctest.h>

#include "tests/actors/network/peer/peer_network.hpp"

using namespace starling;
using namespace starling::actors;
using namespace peer_testing;
using namespace std::chrono_literals;

namespace {

struct topic_fixture {
  publication_verdict accept(const messages::peer_publication& publication,
                             std::int64_t now = 1000) {
    return reader.accept(publication, bans, now);
  }

  peer_options author_options = options_of(1);
  peer_options reader_options = options_of(2);
  topic_table author{author_options, 1};
  topic_table reader{reader_options, 1};
  banned_peers bans;
  messages::peer_publication first = author.publish("news", text_payload("one"), 1000);
};

}  // namespace

TEST_CASE_FIXTURE(topic_fixture, "a publication is accepted once, and a restart is no replay") {
  const auto second = author.publish("news", text_payload("two"), 1000);
  CHECK(accept(second) == publication_verdict::fresh);
  CHECK(accept(first) == publication_verdict::fresh);
  CHECK(accept(first) == publication_verdict::duplicate);
  CHECK(author.accept(first, bans, 1000) == publication_verdict::duplicate);
  topic_table restarted(author_options, 2);
  CHECK(accept(restarted.publish("news", text_payload("one"), 1000)) == publication_verdict::fresh);
}

TEST_CASE_FIXTURE(topic_fixture, "a forged publication does not displace the genuine one") {
  auto forged = first;
  SUBCASE("payload") {
    forged.payload = text_payload("lie");
  }
  SUBCASE("topic") {
    forged.topic = "other";
  }
  SUBCASE("sequence") {
    forged.sequence = 1'000'000;
  }
  SUBCASE("time") {
    ++forged.time_seconds;
  }
  CHECK(accept(forged) == publication_verdict::bad_signature);
  CHECK(accept(first) == publication_verdict::fresh);
}

TEST_CASE_FIXTURE(topic_fixture,
                  "publications that are old, malformed, banned or foreign are dropped") {
  CHECK(accept(first, 1601) == publication_verdict::out_of_time);
  CHECK(accept(first, 399) == publication_verdict::out_of_time);
  CHECK(accept(author.publish("", {}, 1000)) == publication_verdict::malformed);
  bans[id_of(1)] = "";
  CHECK(accept(first) == publication_verdict::banned_author);
  reader_options.network = "north";
  CHECK(accept(first) == publication_verdict::malformed);
}

TEST_CASE_FIXTURE(topic_fixture, "a full topic table forgets only authors that are too old") {
  const auto from_new_author = [&](std::uint64_t incarnation, std::int64_t now) {
    return accept(topic_table(author_options, incarnation).publish("news", {}, now), now);
  };
  std::size_t accepted = 0;
  while (from_new_author(accepted + 1, 1000) == publication_verdict::fresh) ++accepted;
  CHECK(accepted == publication_authors_max);
  CHECK(from_new_author(0, 1600) == publication_verdict::too_many_authors);
  CHECK(accept(first, 1600) == publication_verdict::duplicate);
  CHECK(from_new_author(0, 1601) == publication_verdict::fresh);
  CHECK(accept(first, 1601) == publication_verdict::out_of_time);
}
