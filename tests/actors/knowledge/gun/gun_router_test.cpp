#include "actors/knowledge/gun/gun_router.hpp"

#include <map>
#include <string>
#include <utility>
#include <vector>

#include <doctest/doctest.h>

using namespace starling;
using namespace starling::knowledge;

namespace {

using frames = std::vector<std::string>;

messages::wall_time at_ms(long milliseconds) {
  return messages::wall_time(std::chrono::milliseconds(milliseconds));
}

std::string put_frame(const std::string& id, const field_entry& entry) {
  return R"({"#":")" + id + "\"," + gun_put_member({&entry, 1}) + '}';
}

std::string get_frame(const std::string& id, const std::string& node) {
  return R"({"#":")" + id + R"(","get":{"#":")" + node + "\"}}";
}

/// A router for the prefix "app" over a list of writes, at 1,000 ms.
struct gun_fixture {
  std::vector<field_entry> present(const std::string& node) const {
    std::map<std::string, field_entry> latest;
    for (const auto& entry : written) {
      if (entry.node == node) latest[entry.field] = entry;
    }
    std::vector<field_entry> fields;
    fields.reserve(latest.size());
    for (const auto& field : latest) fields.push_back(field.second);
    return fields;
  }

  status write(const std::vector<field_entry>& entries) {
    CHECK(sent[1].empty());  // Nothing is acknowledged yet.
    if (!failure) written.insert(written.end(), entries.begin(), entries.end());
    return failure;
  }

  /// The frames that a client has been sent, without their own ids.
  frames take(gun_client_id client) {
    auto taken = std::exchange(sent[client], {});
    for (auto& frame : taken) frame.erase(0, frame.find(',') + 1);
    return taken;
  }

  frames ask(const std::string& frame, gun_client_id client = 1) {
    router.receive(client, frame, at_ms(1000));
    return take(client);
  }

  bool rejects(const std::string& frame, const std::string& reason) {
    const auto answers = ask(frame);
    return answers.size() == 1 && answers[0].find("\"err\":") != std::string::npos &&
           answers[0].find(reason) != std::string::npos;
  }

  std::vector<field_entry> written;
  status failure;
  std::map<gun_client_id, frames> sent;
  gun_router router{
      {"app",
       "r",
       {[this](const std::string& node) { return present(node); },
        [this](const std::vector<field_entry>& entries) { return write(entries); }},
       [this](gun_client_id to, std::string_view frame) { sent[to].emplace_back(frame); }}};
};

}  // namespace

TEST_CASE_FIXTURE(gun_fixture, "a GUN write is acknowledged once, after it is stored") {
  const std::string put = R"({"#":"a","put":{"app":{"_":{"#":"app",">":{"l":5.25,"n":5}},)"
                          R"("l":{"#":"app/x"},"n":null}}})";
  CHECK(ask(put) == frames{R"("@":"a","ok":1})"});
  REQUIRE(written.size() == 2);
  CHECK(written[0].time == 5.25);
  CHECK(ask(put).empty());
  CHECK(ask(get_frame("b", "app")) ==
        frames{R"("@":"b",)" + put.substr(9), R"("get":{"#":"app"}})"});
  CHECK(ask(R"([{"#":"c","dam":"hi"},{"#":"d","get":{"#":"app",".":"absent"}}])") ==
        frames{R"("@":"d"})"});
  failure = error{fault::storage, "the disk is full"};
  CHECK(rejects(put_frame("e", {6, "app", "n", true}), "the disk is full"));
}

TEST_CASE_FIXTURE(gun_fixture, "the GUN relay signs only what supersedes the graph's value") {
  ask(put_frame("a", {5, "app", "n", 9.0}));
  CHECK(ask(put_frame("b", {5, "app", "n", 10.0})) == frames{R"("@":"b","ok":1})"});
  ask(put_frame("c", {4, "app", "n", true}));
  ask(put_frame("d", {5, "app", "n", 9.0}));
  CHECK(written.size() == 1);
  // A client's answer to the relay's own request is stored, and needs no acknowledgement.
  CHECK(ask(R"({"@":"r1",)" + put_frame("e", {6, "app", "n", 1.0}).substr(1)).empty());
  CHECK(written.size() == 2);
}

TEST_CASE_FIXTURE(gun_fixture, "GUN clients neither read nor write outside the prefix") {
  written.push_back({1, "apple", "secret", true});
  CHECK(ask(get_frame("a", "apple")) == frames{R"("@":"a"})"});
  router.changed(written[0]);
  CHECK(take(1).empty());
  CHECK(rejects(R"({"#":"b","put":{"app":{"_":{"#":"app",">":{"n":1}},"n":1},)"
                R"("apple":{"_":{"#":"apple",">":{"n":1}},"n":1}}})",
                "accepts only the node"));
  CHECK(written.size() == 1);
}

TEST_CASE_FIXTURE(gun_fixture, "a change reaches the connected GUN clients that follow its node") {
  ask(get_frame("a", "app/x"), 1);
  ask(get_frame("a", "app/y"), 2);
  ask(get_frame("a", "app/x"), 3);
  router.disconnect(3);
  router.changed({7, "app/x", "open", false});
  router.changed({7, "app/x", "_", false});
  CHECK(take(1) == frames{R"("put":{"app/x":{"_":{"#":"app/x",">":{"open":7}},"open":false}}})"});
  CHECK(take(2).empty());
  CHECK(take(3).empty());
}

TEST_CASE_FIXTURE(gun_fixture, "a GUN write that is dated in the future waits, within limits") {
  CHECK(ask(put_frame("a", {1500.5, "app", "n", true})).empty());
  CHECK(router.next_deadline() == at_ms(1501));
  router.advance(at_ms(1500));
  CHECK(written.empty());
  router.advance(at_ms(1501));
  CHECK(take(1) == frames{R"("@":"a","ok":1})"});
  CHECK_FALSE(router.next_deadline());
  CHECK(rejects(put_frame("b", {3'601'001, "app", "n", true}), "more than an hour"));
  const field_entry large{2000, "app", "n", std::string(128 * 1024UL, 'x')};
  for (int i = 0; i < 63; ++i) REQUIRE(ask(put_frame(std::to_string(i), large)).empty());
  CHECK(rejects(put_frame("c", large), "too many writes"));
}

TEST_CASE_FIXTURE(gun_fixture, "a large node is sent to a GUN client in several messages") {
  for (const char* name : {"a", "b", "c"})
    written.push_back({1, "app", name, std::string(40'000, 'x')});
  const auto answers = ask(get_frame("a", "app"));
  REQUIRE(answers.size() == 3);
  CHECK(answers[1].find(R"(">":{"c":1})") != std::string::npos);
}

TEST_CASE_FIXTURE(gun_fixture, "malformed GUN messages are rejected with a reason") {
  CHECK(rejects("hello", "JSON object or array"));
  CHECK(rejects(R"({"#":"\ud800"})", "valid Unicode"));
  CHECK(rejects(R"([{"get":{"#":"app"}}])", "needs an id"));
  CHECK(rejects(std::string(gun_frame_bytes_max + 1, ' '), "1 MiB"));
  CHECK(rejects(R"({"#":"a","get":{"#":{"*":"app"}}})", "ranges of nodes"));
  CHECK(rejects(R"({"#":"b","put":{"app":{"n":1}}})", "repeat its name"));
  CHECK(rejects(R"({"#":"c","put":{"app":{"_":{"#":"app"},"n":1}}})", "no time"));
  CHECK(rejects(R"({"#":"d","put":{"app":{"_":{"#":"app",">":{"n":1}},"n":[]}}})", "a value must"));
  CHECK(rejects(put_frame("e", {-1, "app", "n", true}), "time"));
  CHECK(written.empty());
}
