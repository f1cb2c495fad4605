#include "actors/audit/cosigning/cosigning.hpp"

#include <deque>

#include <doctest/doctest.h>

#include "messages/text/base64.hpp"
#include "messages/types/random.hpp"
#include "tests/actors/audit/audit_keys.hpp"

using namespace starling::actors;
using namespace starling::messages;
using namespace std::chrono_literals;

namespace {

/// To each of two hosts the other is number 0.
struct cosigning_host {
  cosigning_host(unsigned char number, const std::string& log, bool is_restored = false)
      : key(audit_keys::key(number)),
        origin(log.empty() ? "" : origin_prefix(key->public_key()) + log),
        core({1, origin, 1s, is_restored}, *key, tree, heads) {}

  void append(std::string_view records) {
    for (const char c : records) tree.append(leaf_hash(text_bytes({&c, 1})));
  }

  std::shared_ptr<const signing_pair> key;
  std::string origin;
  merkle_tree tree;
  tree_heads heads;
  cosigning core;
  std::vector<std::string> findings;
};

void deliver(cosigning_host& from, cosigning_host& to, const cosign_message& message) {
  const auto [reply, finding] = to.core.receive(0, from.key->public_key(), message, wall_time(9s));
  if (!finding.empty()) to.findings.push_back(finding);
  if (reply) deliver(to, from, *reply);
}

/// Until neither has anything to send at this time. Returns how many messages that took.
std::size_t exchange(cosigning_host& author, cosigning_host& witness, duration now) {
  for (std::size_t sent = 0;;) {
    const auto requests = author.core.take_messages(time_point(now), true);
    for (const auto& one : requests) deliver(author, witness, one.second);
    const auto answers = witness.core.take_messages(time_point(now), true);
    for (const auto& one : answers) deliver(witness, author, one.second);
    if (requests.empty() && answers.empty()) return sent;
    sent += requests.size() + answers.size();
  }
}

void connect(cosigning_host& author, cosigning_host& witness) {
  witness.core.lost(0);
  CHECK(!witness.core.connected(0));
  deliver(author, witness, author.core.connected(0).value());
}

struct cosigned_pair {
  cosigning_host author{1, "log"};
  cosigning_host witness{2, ""};

  cosigned_pair() {
    author.append("abc");
    connect(author, witness);
    exchange(author, witness, 1s);
  }
};

}  // namespace

TEST_CASE_FIXTURE(cosigned_pair, "a witness cosigns once a period, and the last head at once") {
  REQUIRE(author.heads.cosigned.size() == 1);
  CHECK(cosigned_at(author.heads.cosigned[0].note, witness.key->public_key()) == 9U);
  author.append("de");
  CHECK(exchange(author, witness, 1500ms) == 0);
  CHECK(exchange(author, witness, 2s) == 2);
  author.append("f");
  author.core.finish();
  CHECK(!author.core.settled(false));
  CHECK(!witness.core.settled(true));
  exchange(author, witness, 2s);
  CHECK(author.heads.cosigned.at(0).note.head == author.tree.head(6));
  CHECK(witness.heads.witnessed.at(0).note.head == author.tree.head(6));
  CHECK(author.core.settled(true));
  CHECK(witness.core.settled(true));
  CHECK(witness.findings.empty());
}

TEST_CASE_FIXTURE(cosigned_pair, "a restarted author goes on with the history that it has signed") {
  cosigning_host again(1, "log");
  again.append("abcd");
  connect(again, witness);
  exchange(again, witness, 2s);
  CHECK(again.heads.cosigned.at(0).note.head.size == 4);
  CHECK(witness.findings.empty());
}

TEST_CASE_FIXTURE(cosigned_pair,
                  "a restored author is not accused, and has no second log cosigned") {
  cosigning_host restored(1, "other", true);
  restored.append("aX");
  connect(restored, witness);
  exchange(restored, witness, 2s);
  CHECK((restored.findings.empty() && witness.findings.empty()));
  CHECK(restored.heads.cosigned.empty());
  CHECK((restored.core.settled(true) && witness.core.settled(true)));
  deliver(restored, witness,
          {cosign_message::request, 0,
           to_text(sign_head(restored.origin, restored.tree.head(2), *restored.key))});
  CHECK(witness.findings.size() == 1);
  CHECK(witness.heads.witnessed.size() == 1);

  cosigning_host stranger(3, "");
  connect(restored, stranger);
  exchange(restored, stranger, 3s);
  CHECK(restored.heads.cosigned.at(0).note.head.size == 2);
}

TEST_CASE_FIXTURE(cosigned_pair, "a rewritten history leaves the witness a proof of the fork") {
  cosigning_host forger(1, "log");
  forger.append("aXcd");
  for (int attempt = 0; attempt < 2; ++attempt) {
    connect(forger, witness);
    exchange(forger, witness, 2s);
  }
  REQUIRE(witness.heads.forks.size() == 1);
  const auto& fork = witness.heads.forks[0];
  CHECK(proves_fork(fork.first, fork.second, author.key->public_key()));
  CHECK(witness.findings.size() == 1);
  CHECK(forger.findings.size() == 1);
  CHECK(forger.heads.cosigned.empty());
  CHECK(forger.core.settled(true));
}

TEST_CASE_FIXTURE(cosigned_pair, "a witness rejects every head that does not extend the last") {
  cosigning_host forger(1, "log");
  forger.append("aXcd");
  cosign_message request{cosign_message::request, 3, "", forger.tree.consistency_proof(3, 4)};
  std::string expected;
  SUBCASE("a proof for another history") {
    request.text = to_text(sign_head(author.origin, forger.tree.head(4), *author.key));
    expected = "its audit log does not extend the 3 records that it has signed";
  }
  SUBCASE("a shorter log") {
    request.text = to_text(sign_head(author.origin, author.tree.head(2), *author.key));
    expected = "its audit log is shorter than the 3 records that it has signed";
  }
  SUBCASE("a new log") {
    request = {cosign_message::request, 0,
               to_text(sign_head(author.origin + "2", forger.tree.head(4), *author.key))};
    expected = "it has started another audit log during the run";
  }
  SUBCASE("another's signature") {
    request.text = to_text(sign_head(author.origin, author.tree.head(3), *witness.key));
    expected = "it has sent an invalid tree head";
  }
  deliver(author, witness, request);
  CHECK(witness.findings == std::vector{expected});
  CHECK(witness.core.take_messages(time_point(2s), true).empty());
  CHECK(witness.heads.witnessed.at(0).note.head == author.tree.head(3));
}

TEST_CASE_FIXTURE(cosigned_pair, "a lost request is made again, and a false answer is ignored") {
  author.append("d");
  const auto lost = author.core.take_messages(time_point(2s), true);
  auto note = parse_note(lost.at(0).second.text).value();
  note.signatures.push_back(cosign(note, 9, *audit_keys::key(3)));
  deliver(witness, author, {cosign_message::cosigned, 0, to_text(note)});
  CHECK(exchange(author, witness, 3s) == 0);
  CHECK(author.heads.cosigned.at(0).note.head.size == 3);
  exchange(author, witness, 2s + cosigning::answer_within);
  CHECK(author.heads.cosigned.at(0).note.head.size == 4);
}

TEST_CASE("a host that never answers gets one message, and nobody waits for it") {
  cosigning_host author(1, "log");
  author.append("abc");
  CHECK(author.core.connected(0));
  author.core.finish();
  CHECK(author.core.take_messages(time_point(1h), true).empty());
  CHECK(author.core.settled(true));
}

TEST_CASE("no delay makes honest hosts accuse each other, and the last head is cosigned") {
  for (std::uint64_t seed = 0; seed < 40; ++seed) {
    CAPTURE(seed);
    cosigning_host author(1, "log");
    cosigning_host witness(2, "");
    const std::array hosts{&author, &witness};
    std::array<std::deque<cosign_message>, 2> inbox;
    inbox[1].push_back(author.core.connected(0).value());
    for (std::uint64_t second = 1; second < 150; ++second) {
      if (second < 100) author.append("a");
      if (second == 100) author.core.finish();
      for (std::size_t i = 0; i < 2; ++i) {
        // The link stalls most of the time, and keeps the order.
        auto arriving = second >= 100 ? 9 : substream(seed, "link", second, i) % 8 / 6;
        for (; arriving > 0 && !inbox[i].empty(); --arriving, inbox[i].pop_front()) {
          const auto heard = hosts[i]->core.receive(0, hosts[1 - i]->key->public_key(),
                                                    inbox[i].front(), wall_time(9s));
          REQUIRE(heard.finding == "");
          if (heard.reply) inbox[1 - i].push_back(*heard.reply);
        }
        for (const auto& one : hosts[i]->core.take_messages(time_point(second * 1s), true))
          inbox[1 - i].push_back(one.second);
      }
    }
    CHECK(author.heads.cosigned.at(0).note.head.size == 99);
    CHECK(author.core.settled(true));
    CHECK(witness.core.settled(true));
  }
}
