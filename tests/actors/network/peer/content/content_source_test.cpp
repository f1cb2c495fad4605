#include "actors/network/peer/content/content_source.hpp"

#include <doctest/doctest.h>

#include "tests/actors/network/peer/peer_network.hpp"

using namespace starling;
using namespace starling::actors;
using namespace peer_testing;
using namespace std::chrono_literals;

namespace {

/// Two peers, of which the first fetches `item` from the second.
struct transfer_fixture {
  session_id start(std::size_t size, const link::emulation& emulate, std::uint64_t seed = 0) {
    add_peers(network, 2);
    item = random_item(size);
    network.command(1, item);
    const auto session = network.connect(0, 1, {.emulate = emulate, .seed = seed});
    network.command(0, fetch_content{item.id});
    return session;
  }
  bool arrives_within(messages::duration time) {
    return network.await<content_arrived>(0, time) &&
           network.events<content_arrived>(0).at(0).bytes == item.bytes;
  }
  /// Both directions, with the handshake and the heartbeats.
  [[nodiscard]] double wire_ratio() const {
    return static_cast<double>(network.wire_bytes) / static_cast<double>(item.bytes.size());
  }

  peer_network network;
  put_content item;
};

}  // namespace

TEST_CASE("content fills a line of any speed, with at most 1.02 times its bytes on the wire") {
  for (const std::uint64_t bits_per_second : {200'000U, 600'000U, 1'000'000U, 20'000'000U}) {
    CAPTURE(bits_per_second);
    transfer_fixture transfer;
    constexpr std::size_t size = 8U << 20U;
    transfer.start(size, {.latency = 40ms, .bandwidth_bits_per_second = bits_per_second});
    // The bytes at 1.02 times their number, and a second for the handshake and the window's growth.
    const auto line_time = std::chrono::milliseconds(size * 8 * 1020 / bits_per_second);
    CHECK(transfer.arrives_within(line_time + 1s));
    CHECK(transfer.wire_ratio() <= 1.02);
  }
}

TEST_CASE_FIXTURE(transfer_fixture, "at 0.6 Mbit/s a message waits for at most two chunks") {
  const auto session = start(4U << 20U, {.latency = 40ms, .bandwidth_bits_per_second = 600'000});
  network.run(5s);
  for (std::size_t count = 1; count <= 20; ++count) {
    network.command(1, send_message{session, text_frame("urgent")});
    CHECK(network.await<message_received>(0, 2 * 440ms + 40ms, count));
    network.run(130ms);
  }
  CHECK(network.events<content_arrived>(0).empty());
}

TEST_CASE("content arrives under loss, duplication and reordering") {
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    CAPTURE(seed);
    transfer_fixture transfer;
    transfer.start(1'000'000,
                   {.loss = 0.2,
                    .duplicate = 0.1,
                    .reorder = 0.1,
                    .latency = 40ms,
                    .jitter = 20ms,
                    .bandwidth_bits_per_second = seed % 2 == 0 ? 600'000U : 0U},
                   seed);
    CHECK(transfer.arrives_within(3min));
  }
}

TEST_CASE_FIXTURE(transfer_fixture, "a small item passes a large one, and a queue is served") {
  start(4U << 20U, {.bandwidth_bits_per_second = 600'000});
  network.run(5s);
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    const auto small = random_item(seed * 100, seed);
    network.command(1, small);
    network.command(0, fetch_content{small.id});
  }
  REQUIRE(network.await<content_arrived>(0, 2min, 21));
  CHECK(network.events<content_arrived>(0).back().id == item.id);
}

TEST_CASE_FIXTURE(transfer_fixture, "a peer that lives but sends no chunks stalls the fetch") {
  network.tap = [](std::size_t, const raw_frame& bytes) {
    return bytes.size() < content_chunk_size;
  };
  start(100'000, {});
  REQUIRE(network.await<content_failed>(0, 61s));
  CHECK(network.now >= 60s);
  CHECK(network.events<content_failed>(0).at(0).error == content_error::stalled);
  CHECK(network.statistics(0).sessions == 1);
}
