#include "actors/network/host/bulk/incoming_tensor.hpp"

#include <doctest/doctest.h>

#include <algorithm>

#include "actors/network/host/bulk/bulk_receiver.hpp"
#include "actors/network/host/bulk/bulk_sender.hpp"
#include "actors/network/host/bulk/bulk_tensor.hpp"
#include "messages/types/random.hpp"
#include "tests/actors/network/host/bulk/bulk_letters.hpp"

namespace {

using namespace starling;
using namespace bulk_letters;
using messages::chunk;
using messages::tensor;

constexpr std::size_t chunk_elements = messages::chunk_max / sizeof(float);
constexpr std::size_t elements = 2 * chunk_elements + 5;

/// Both ends of a connection.
struct connection {
  explicit connection(actors::cache_limits limits = {}, actors::packing how = {}) : sender(0, how) {
    sender.limit_cache(limits);
    receiver.limit_cache(limits);
  }
  void carry(const std::vector<messages::dispatch>& parts) {
    for (const auto& part : parts) {
      actors::bulk_receiver::outcome out;
      if (const auto* next = std::get_if<messages::tensor_announcement>(&part)) {
        out = receiver.expect(*next);
      } else if (const auto* piece = std::get_if<chunk>(&part)) {
        ++chunks;
        out = receiver.take(*piece);
      } else {
        out = receiver.take(std::get<messages::outline>(part));
      }
      CHECK_FALSE(out.refused);
      requested += out.missing.chunks.size();
      for (auto& one : out.letters) arrived.push_back(*actors::tensor_of(one.what));
    }
  }

  actors::bulk_sender sender;
  actors::bulk_receiver receiver{std::size_t{1} << 26U};
  std::vector<tensor> arrived;
  std::size_t chunks = 0;
  std::size_t requested = 0;
};

TEST_CASE("a chunk fills each place that has its name and its length") {
  const tensor zeros(elements);
  const auto names = actors::chunk_names(zeros);
  const messages::outline described{update({}), false, elements, 0, names};
  actors::incoming_tensor incoming({false, elements, names});
  CHECK_FALSE(incoming.fill(names[0], actors::chunk_of(zeros.bytes(), 2)));
  CHECK(incoming.fill(names[0], actors::chunk_of(zeros.bytes(), 0)));
  CHECK_FALSE(incoming.completes(described));
  CHECK(incoming.chunk(names[2]).empty());
  CHECK(incoming.fill(names[2], actors::chunk_of(zeros.bytes(), 2)));
  CHECK(incoming.completes(described));
  CHECK(incoming.whole() == zeros);
}

TEST_CASE("an announced tensor is received in place, and only the last one is kept") {
  connection line;
  for (int round = 0; round < 3; ++round) {
    const auto whole = large(elements, static_cast<float>(round));
    auto parts = line.sender.cut(update(whole));
    const std::vector last{parts.back()};
    parts.pop_back();
    line.carry(parts);
    CHECK(line.receiver.bytes_held() == 0);
    line.carry(last);
    CHECK(line.arrived.at(line.arrived.size() - 1) == whole);
    CHECK(line.arrived.back().chunk_hashes() == whole.chunk_hashes());
    CHECK(line.receiver.bytes_held() == whole.bytes().size());
  }
}

TEST_CASE("a transfer that is cut off goes on where it ended, also after another tensor") {
  for (const bool another : {false, true}) {
    connection line({.tensors_min = 2});
    const auto whole = large(elements);
    auto parts = line.sender.cut(update(whole));
    parts.resize(2);  // the announcement and one chunk
    line.carry(parts);
    if (another) line.carry(line.sender.cut(update(large(elements, 9))));
    line.carry(line.sender.cut(update(whole)));
    CHECK(line.requested == 2);
    line.carry(line.sender.answer(line.receiver.missing()));
    CHECK(line.arrived.at(another ? 1 : 0) == whole);
  }
}

TEST_CASE("the sender leaves out only chunks that the receiver still has") {
  const std::vector<tensor> pieces{large(chunk_elements, 1), large(chunk_elements, 2),
                                   large(chunk_elements, 3), large(chunk_elements, 4)};
  messages::random_source random(7);
  for (const auto limits : {actors::cache_limits{}, {5 * messages::chunk_max, 1}, {0, 3}}) {
    connection line(limits);
    std::size_t total = 0;
    for (int i = 0; i < 30; ++i) {
      const std::size_t count = 1 + random() % 2;
      auto whole = tensor::uninitialised(count * chunk_elements);
      for (std::size_t k = 0; k < count; ++k) {
        std::ranges::copy(pieces[random() % pieces.size()].values(),
                          whole.mutate().subspan(k * chunk_elements).begin());
      }
      total += count;
      line.carry(line.sender.cut(update(whole)));
      REQUIRE(line.arrived.size() == 1);
      CHECK(line.arrived.back() == whole);
      line.arrived.clear();
    }
    CHECK(line.requested == 0);
    CHECK(line.chunks < total);
  }
}

TEST_CASE("an announcement that cannot be right takes no memory") {
  actors::bulk_receiver receiver(messages::chunk_max);
  CHECK(receiver.expect({false, elements, {{}, {}, {}}}).refused ==
        actors::bulk_refusal::outline_too_large);
  CHECK(receiver.expect({false, 5, {}}).refused == actors::bulk_refusal::bad_outline);
  CHECK(receiver.expect({true, 0, {}}).refused == actors::bulk_refusal::bad_outline);
}

TEST_CASE("a shard arrives exactly under any compression, even after a rounded copy of it") {
  auto whole = large(chunk_elements / 8);
  for (auto& value : whole.mutate()) value /= 1e4F;
  for (const char* chain : {"fp16", "delta+int8", "zstd"}) {
    CAPTURE(chain);
    connection line({.tensors_min = 2}, actors::parse_packing(chain).value());
    line.carry(line.sender.cut(update(whole)));
    line.carry(line.sender.cut({{2}, {5}, messages::update_shard{{7}, 0, whole}}));
    CHECK(line.arrived.at(1) == whole);
  }
}

}  // namespace
