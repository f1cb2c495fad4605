#include "deploy/library/state/checkpoint_file.hpp"
#include "optimizers/core/model_files/checkpoint_files.hpp"

#include <doctest/doctest.h>

using namespace starling;
using deploy::checkpoint_bytes;
using deploy::read_checkpoint;

namespace {

actors::checkpoint three() {
  actors::checkpoint c;
  c.round = {12};
  c.states = {{std::byte{1}, std::byte{10}}, {}, {std::byte{0}, std::byte{255}, std::byte{7}}};
  return c;
}

const deploy::swarm_names me{"me", "me of version 1"};

}  // namespace

TEST_CASE("a checkpoint reads back as it was") {
  const auto read = read_checkpoint(checkpoint_bytes(three(), "me"), me);
  REQUIRE_MESSAGE(read, read.error());
  CHECK(read->round == three().round);
  CHECK(read->states == three().states);
}

TEST_CASE("a checkpoint ends with its files, which resuming skips") {
  const deploy::checkpoint_files files{{"model.safetensors", "model"}, {"run.json", "{}"}};
  const auto bytes = checkpoint_bytes(three(), "me", {}, files);
  const auto read = read_checkpoint(bytes, me);
  REQUIRE_MESSAGE(read, read.error());
  CHECK(read->states == three().states);
  const auto found = optimizers::parse_embedded_files(bytes, bytes.size());
  REQUIRE_MESSAGE(found, found.error());
  REQUIRE(found->size() == files.size());
  for (const auto& entry : *found)
    CHECK(bytes.substr(entry.second.offset, entry.second.size) == files.at(entry.first));
  CHECK_FALSE(optimizers::parse_embedded_files(bytes, bytes.size() - 6));
}

TEST_CASE("the parts of version 3 read back as they were") {
  auto all = three();
  all.memories = {{}, {std::byte{2}}, {}};
  all.extras = {{std::byte{3}}, {}, {std::byte{4}, std::byte{5}}};
  all.progress = {std::byte{6}};
  all.snapshot = {std::byte{7}, std::byte{8}};
  all.host = "ant";
  const auto bytes = checkpoint_bytes(all, "me");
  CHECK(bytes.starts_with("starling checkpoint 3\n"));
  const auto read = read_checkpoint(bytes, me);
  REQUIRE_MESSAGE(read, read.error());
  CHECK(read->version == 3);
  CHECK(read->states == all.states);
  CHECK(read->memories == all.memories);
  CHECK(read->extras == all.extras);
  CHECK(read->progress == all.progress);
  CHECK(read->snapshot == all.snapshot);
  CHECK(read->host == "ant");
  CHECK(read_checkpoint("starling checkpoint 4\n", me).error().find("later version") !=
        std::string::npos);
}

TEST_CASE("a checkpoint of another swarm, cut anywhere or changed in any bit, is refused") {
  const auto whole = checkpoint_bytes(three(), "me");
  CHECK(read_checkpoint(whole, {"you", "me"}).error().starts_with("it belongs to another swarm"));
  for (std::size_t length = 0; length < whole.size(); ++length) {
    CHECK_FALSE(read_checkpoint(std::string_view(whole).substr(0, length), me));
  }
  CHECK_FALSE(read_checkpoint(whole + '\0', me));
  for (std::size_t i = 0; i < whole.size(); ++i) {
    for (int bit = 0; bit < 8; ++bit) {
      auto changed = whole;
      changed[i] = static_cast<char>(changed[i] ^ (1 << bit));
      CHECK_FALSE(read_checkpoint(changed, me));
    }
  }
}

TEST_CASE("a checkpoint of version 1 reads as it did") {
  const std::string body("\1\n\0\xff\7", 5);
  const std::string head =
      R"({"format":"starling checkpoint 1",)"
      R"("hash":"04ac7a1eac86c3a59968dd15a21b3fe064add410475e44fb235ba372c8bb4948",)"
      R"("round":12,"sizes":[2,0,3],"swarm":"me of version 1"})"
      "\n";
  const auto read = read_checkpoint(head + body, me);
  REQUIRE_MESSAGE(read, read.error());
  CHECK(read->round == three().round);
  CHECK(read->states == three().states);
  CHECK_FALSE(read_checkpoint(head + body.substr(1), me));
  CHECK_FALSE(read_checkpoint(head + body, {"me of version 1", "me"}));
  CHECK_FALSE(read_checkpoint("{\"format\":\"starling checkpoint 1\"}\n", me));
  CHECK_FALSE(read_checkpoint("{\"format\":7}\n", me));
}

TEST_CASE("a head that is nested a million deep is refused like any other") {
  const std::string deep = std::string(1'000'000, '[') + std::string(1'000'000, ']');
  for (const char* key : {"format", "other"}) {
    CHECK_FALSE(read_checkpoint("{\"" + std::string(key) + "\":" + deep + "}\n", me));
  }
}
