#include "actors/program/wire/packet_stream.hpp"

#include <doctest/doctest.h>

#include <array>
#include <cmath>
#include <limits>

#include "actors/program/wire/stream_items.hpp"
#include "messages/types/random.hpp"

using namespace starling;
using namespace starling::programs;
using namespace std::chrono_literals;

namespace {

messages::identity site_identity(std::size_t site) {
  std::array<std::byte, 32> seed{static_cast<std::byte>(site + 1)};
  return {messages::signing_seed(seed), messages::agreement_seed(seed)};
}

/// Three sites that have drawn their keys for one run.
struct masking_sites {
  masking_sites() {
    for (std::uint32_t site = 0; site < 3; ++site) {
      std::array<std::byte, 32> seed{std::byte{0}, static_cast<std::byte>(site + 1)};
      const auto signer = site_identity(site);
      masks.emplace_back(run_digest{}, site, messages::agreement_seed(seed), signer);
      keys.push_back(masks.back().own_key());
      signers.push_back(signer.id());
    }
  }

  /// The masked sum of one number from each site.
  double sum(const std::array<double, 3>& summands) {
    std::vector<std::uint8_t> total(masked_number_bytes);
    for (std::size_t site = 0; site < 3; ++site) {
      REQUIRE(masks[site].agree(keys, signers));
      const auto masked = masks[site].mask({}, std::span(summands).subspan(site, 1));
      REQUIRE(masked);
      CHECK(unmasked_numbers(*masked)[0] != summands[site]);
      add_masked(*masked, total);
    }
    return unmasked_numbers(total)[0];
  }

  std::vector<site_masks> masks;
  std::vector<signed_mask_key> keys;
  std::vector<messages::peer_id> signers;
};

}  // namespace

TEST_CASE("items arrive once and in order although packets are lost, repeated and reordered") {
  messages::random_source random(7);
  std::array ends{packet_stream(1s), packet_stream(1s)};
  std::vector<std::vector<std::byte>> sent;
  std::vector<std::vector<std::byte>> received;
  for (std::size_t i = 0; i < 60; ++i) {
    sent.emplace_back(i == 20 ? 2 * fragment_bytes_max + 1 : i, static_cast<std::byte>(i));
    ends[0].send(sent.back());
  }
  std::array<std::vector<messages::program_packet>, 2> under_way;
  messages::time_point now{};
  for (int step = 0; step < 5000 && (step == 0 || ends[0].next_deadline()); ++step, now += 100ms) {
    for (std::size_t from = 0; from < 2; ++from) {
      auto& packets = under_way[from];
      for (const auto& packet : ends[from].flush(now)) {
        packets.insert(packets.end(), random.below(3), packet);
      }
      if (packets.empty()) continue;
      std::swap(packets[random.below(packets.size())], packets.back());
      REQUIRE(!ends[1 - from].receive(packets.back(), now));
      packets.pop_back();
    }
    while (auto item = ends[1].take_item()) received.push_back(*std::move(item));
  }
  CHECK((received == sent));
  CHECK(ends[0].resent() > 0);
  CHECK(!ends[0].next_deadline());
}

TEST_CASE("a stream tells a malformed packet from a peer that remembers an earlier stream") {
  using fault = packet_stream::fault;
  const messages::shared_bytes no_header(std::array{std::byte{2}});
  CHECK(packet_stream(1s).receive({{}, 1, 0, no_header}, {}) == fault::malformed);
  CHECK(packet_stream(1s).receive({{}, 1, 0, {}}, {}) == fault::malformed);
  CHECK(packet_stream(1s).receive({{}, 0, 1, {}}, {}) == fault::restarted);
}

TEST_CASE("the bytes of stream items are those of docs/protocols/programs.md") {
  const auto hex = [](const auto& item) { return messages::to_hex(encode_item(item)); };
  CHECK(hex(stream_item(ready_item{})) == "9201929090");
  const stream_item with_reader = ready_item{.reader = starling::reader_version::v1};
  CHECK(hex(with_reader) == "920193909001");
  CHECK(std::get<ready_item>(*decode_item(encode_item(with_reader))).reader ==
        starling::reader_version::v1);
  const stream_item without_rows =
      ready_item{.reader = starling::reader_version::v1, .empty_slots = {"a"}};
  CHECK(hex(without_rows) == "92019490900191a161");
  const auto decoded =
      std::get<ready_item>(decode_item(encode_item(without_rows)).value_or(ready_item{}));
  CHECK(decoded.reader == starling::reader_version::v1);
  CHECK(decoded.empty_slots == std::vector<std::string>{"a"});
  CHECK(hex(stream_item(file_item{})) == "920391c400");
  CHECK(hex(stream_item(round_item{3, true})) == "92069203c3");
  CHECK(hex(stream_item(done_item{3})) == "92079103");
  CHECK(hex(stop_notice{"no", false}) == "92a26e6fc2");
  const saved_part saved{.cuts = {{{{}, 2}, messages::shared_bytes(std::array{std::byte{7}})}}};
  const auto zeros = "c420" + std::string(64, '0');
  CHECK(hex(saved) == "9301" + zeros + "919292" + zeros + "02c40107");
  CHECK(decode_saved_part(encode_item(saved)));
  CHECK(!decode_saved_part(encode_item(saved_part{.version = 2, .cuts = saved.cuts})));
}

TEST_CASE("a masked sum is the exact sum, rounded once") {
  masking_sites sites;
  CHECK(sites.sum({1e30, 0.1, -1e30}) == 0.1);
  CHECK(sites.sum({-1.5, -2.25, 0x1p-100}) == -3.75);
  CHECK(sites.sum({1, 0x1p-53, 0x1p-120}) == 1 + 0x1p-52);
  CHECK(sites.sum({0, 0, 0}) == 0);
  for (const double x : {masked_magnitude_limit, std::numeric_limits<double>::quiet_NaN()}) {
    CHECK(!sites.masks[0].mask({}, std::array{x}));
  }
  CHECK(sites.masks[0].mask(std::array{std::byte{1}}, std::array{1.0}) !=
        sites.masks[0].mask(std::array{std::byte{2}}, std::array{1.0}));
}

TEST_CASE("a site masks nothing until it has a signed key of this run from every listed host") {
  masking_sites sites;
  const std::array<std::byte, 32> seed{std::byte{9}};
  const auto with_second = [&](const run_digest& run, std::size_t signer) {
    auto keys = sites.keys;
    keys[1] = site_masks(run, 1, messages::agreement_seed(seed), site_identity(signer)).own_key();
    return sites.masks[0].agree(keys, sites.signers);
  };
  CHECK(!with_second({}, 5));
  CHECK(!with_second(run_digest{seed}, 1));
  CHECK(!sites.masks[0].agree(std::span(sites.keys).first(2), sites.signers));
  CHECK(!sites.masks[0].mask({}, std::array{1.0}));
  CHECK(with_second({}, 1));
}

TEST_CASE("the noise on a sum has the standard deviation that was asked for") {
  const std::array<std::byte, 32> seed{std::byte{3}};
  messages::key_stream entropy{messages::stream_key(seed)};
  std::vector<double> numbers(20'000, 100);
  add_sum_noise(2.5, entropy, numbers);
  double sum = 0;
  double squares = 0;
  for (const double x : numbers) {
    sum += x - 100;
    squares += (x - 100) * (x - 100);
  }
  // Four standard errors each.
  CHECK(std::abs(sum / 20'000) < 0.071);
  CHECK(std::abs(std::sqrt(squares / 20'000) - 2.5) < 0.05);
}
