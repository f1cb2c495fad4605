#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "actors/core/plan/bucket_layout.hpp"
#include "actors/exchange/buckets/bucket_keys.hpp"
#include "actors/exchange/buckets/bucket_peer.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling;
using messages::node_id;
using messages::tensor;

namespace {

constexpr std::uint32_t members = 4;

std::shared_ptr<const actors::plan> one_bucket() {
  auto run = std::make_shared<actors::plan>();
  run->options.nodes = members;
  run->graph = *actors::make_topology(topology::mesh{}, members, run->options.seed);
  run->buckets = std::make_shared<actors::bucket_layout>(run->options, *run->graph);
  run->secure_keys = std::make_shared<actors::bucket_keys>(
      members, [calls = 0U](std::span<std::byte> out) mutable {
        std::ranges::fill(out, static_cast<std::byte>(++calls));
      });
  return run;
}

/// Four peers, whose packets are lost, repeated, delayed and mislabelled as the input says.
class scripted_bucket {
 public:
  scripted_bucket() {
    const auto run = one_bucket();
    for (std::uint32_t id = 0; id < members; ++id) {
      const auto change = static_cast<float>(3U << id);
      auto& peer = peers_.emplace_back(node_id{id}, run);
      peer.enter({1});
      peer.submit({{1}, tensor(1), tensor(std::span(&change, 1))});
    }
    wake_all();
  }

  void follow(std::uint8_t choice, std::uint8_t value) {
    if (queue_.empty() || choice == 0) return pass_time();
    const auto at = queue_.begin() + value % static_cast<std::ptrdiff_t>(queue_.size());
    auto [from, request] = *at;
    auto& packet = request.packet;
    if (choice > 7) queue_.erase(at);  // the others deliver a copy, and keep the original
    if (choice == 1) packet.step = value;
    if (choice == 2) packet.round.value = value;
    if (choice == 3) packet.control.resize(value);
    if (choice == 4) packet.words = tensor(std::size_t{2} + value);
    if (choice == 5) request.to.value = value % members;
    if (choice == 6) from.value = members + value;
    if (choice != 8) deliver(from, request);
  }

  /// Every sum ends, and all that succeed have the same mean, of at least three updates.
  void finish() {
    constexpr int steps_max = 10'000;
    for (int steps = 0; !std::ranges::all_of(peers_, &actors::bucket_peer::finished); ++steps) {
      require(steps < steps_max);
      follow(9, 0);
    }
    std::vector<float> means;
    for (auto& peer : peers_) {
      if (const auto row = peer.take()) {
        require(row->samples.value >= 3);
        means.push_back(row->parameters.values()[0]);
      }
    }
    for (const float mean : means) require(mean == means.front() && mean >= 7 && mean <= 14);
  }

 private:
  void post(node_id from, std::vector<actors::bucket_request>& out) {
    for (auto& one : out) queue_.emplace_back(from, std::move(one));
  }
  void deliver(node_id from, const actors::bucket_request& request) {
    std::vector<actors::bucket_request> out;
    peers_[request.to.value].receive(from, request.packet, now_, out);
    post(request.to, out);
  }
  void wake_all() {
    for (std::uint32_t id = 0; id < members; ++id) {
      std::vector<actors::bucket_request> out;
      peers_[id].wake(now_, out);
      post({id}, out);
    }
  }
  void pass_time() {
    now_ += std::chrono::seconds(1);
    wake_all();
  }

  std::deque<actors::bucket_peer> peers_;
  std::deque<std::pair<node_id, actors::bucket_request>> queue_;
  messages::time_point now_{};
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  scripted_bucket bucket;
  for (std::size_t i = 0; i + 1 < size; i += 2) bucket.follow(data[i] % 16, data[i + 1]);
  bucket.finish();
  return 0;
}
