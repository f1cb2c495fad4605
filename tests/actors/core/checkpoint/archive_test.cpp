#include "actors/core/checkpoint/archive.hpp"

#include <doctest/doctest.h>

#include "messages/vocabulary/round_messages.hpp"

using namespace starling;
using actors::archive;
using messages::node_id;
using messages::tensor;

namespace {

struct archived_sample {
  std::vector<messages::letter> letters;
  std::map<node_id, std::optional<double>> scores;
  std::unique_ptr<messages::hand_over> particle;
  std::vector<bool> seen;
  std::string why;

  static auto saved_fields(auto& self) {
    return std::tie(self.letters, self.scores, self.particle, self.seen, self.why);
  }
};

template <class T>
std::vector<std::byte> archived_bytes(T value) {
  archive a;
  a(value);
  return a.take();
}

std::vector<std::byte> archived_sample_bytes() {
  const std::vector<float> numbers(100, 1.5F);
  const tensor model{std::span<const float>(numbers)};
  archived_sample s;
  s.letters = {{{0}, {2}, messages::start_round{{4}, model}},
               {{1}, {2}, messages::model_snapshot{{3}, model}}};
  s.scores = {{node_id{1}, 0.25}, {node_id{2}, std::nullopt}};
  s.particle = std::make_unique<messages::hand_over>(messages::hand_over{{7}, {1, 2}});
  s.seen = {true, false};
  s.why = "late";
  return archived_bytes(std::move(s));
}

bool reads_as_sample(std::span<const std::byte> bytes, std::size_t members = 3) {
  archive a(bytes, members);
  archived_sample s;
  a(s);
  return a.complete();
}

}  // namespace

TEST_CASE("archive: values read back as they were, and a shared tensor is written once") {
  const auto bytes = archived_sample_bytes();
  CHECK(bytes.size() < 2 * 100 * sizeof(float));
  archive a(bytes, 3);
  archived_sample s;
  a(s);
  REQUIRE(a.complete());
  const auto& first = std::get<messages::start_round>(s.letters.at(0).what);
  const auto& second = std::get<messages::model_snapshot>(s.letters.at(1).what);
  CHECK(first.round.value == 4);
  CHECK(first.model.values()[99] == 1.5F);
  CHECK(first.model.same_storage(second.model));
  CHECK(s.scores.at({1}) == 0.25);
  CHECK_FALSE(s.scores.at({2}));
  CHECK(s.particle->state == std::vector<std::uint8_t>{1, 2});
  CHECK(s.seen == std::vector{true, false});
  CHECK(s.why == "late");
}

TEST_CASE("archive: cut or added bytes, unknown nodes and impossible lengths are rejected") {
  auto bytes = archived_sample_bytes();
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    CHECK_FALSE(reads_as_sample(std::span(bytes).first(size)));
  }
  CHECK_FALSE(reads_as_sample(bytes, 2));
  CHECK_FALSE(reads_as_sample(archived_bytes(std::uint64_t{1} << 60U)));
  bytes.emplace_back();
  CHECK_FALSE(reads_as_sample(bytes));
}

TEST_CASE("archive: a vector that is indexed by member keeps its length") {
  const auto bytes = archived_bytes(std::vector<int>{1, 2});
  std::vector<int> by_member(3);
  archive a(bytes);
  a(by_member);
  CHECK(a.failed());
  CHECK(by_member.size() == 3);
}
