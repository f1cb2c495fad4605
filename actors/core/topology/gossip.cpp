#include "actors/core/topology/gossip.hpp"

#include <algorithm>
#include <string>

#include "actors/core/topology/circulant.hpp"
#include "actors/core/topology/permutation.hpp"
#include "messages/types/random.hpp"

namespace starling::actors {

namespace {

using messages::node_id;
using messages::round_number;

class random_rings final : public topology {
 public:
  random_rings(std::size_t nodes, std::size_t fanout, bool pull, std::uint64_t seed)
      : nodes_(nodes), fanout_(fanout), pull_(pull), stream_(messages::substream(seed, "gossip")) {}

  [[nodiscard]] std::string_view kind() const override { return "gossip"; }
  [[nodiscard]] std::size_t nodes() const override { return nodes_; }

  void targets(node_id member, round_number round, std::vector<node_id>& out) const override {
    neighbours(member, round, true, out);
  }

  void sources(node_id member, round_number round, std::vector<node_id>& out) const override {
    neighbours(member, round, false, out);
  }

  [[nodiscard]] std::size_t links(node_id) const override {
    return pull_ ? std::min(2 * fanout_, nodes_ - 1) : fanout_;
  }

  [[nodiscard]] double mixing_weight(node_id to, node_id from, round_number round) const override {
    const std::uint64_t ahead = to == from ? 0 : distance(from, to, round);
    const bool heard = ahead <= fanout_ || (pull_ && nodes_ - ahead <= fanout_);
    return heard ? 1.0 / (1.0 + static_cast<double>(links(to))) : 0.0;
  }

 private:
  [[nodiscard]] random_permutation order(round_number round) const {
    // The last step of substream(seed, "gossip", round).
    return {nodes_, messages::mix(stream_ ^ messages::mix(round.value))};
  }

  [[nodiscard]] std::uint64_t distance(node_id from, node_id to, round_number round) const {
    const random_permutation ring = order(round);
    return (ring.position(to.value) + nodes_ - ring.position(from.value)) % nodes_;
  }

  void neighbours(node_id member, round_number round, bool behind,
                  std::vector<node_id>& out) const {
    out.clear();
    const random_permutation ring = order(round);
    const std::uint64_t position = ring.position(member.value);
    const std::size_t count = links(member);
    const std::uint64_t first = behind && !pull_ ? position + 1 : position + nodes_ - fanout_;
    for (std::uint64_t step = 0; out.size() < count; ++step) {
      const std::uint64_t other = (first + step) % nodes_;
      if (other != position) out.push_back({static_cast<std::uint32_t>(ring.at(other))});
    }
    std::sort(out.begin(), out.end());
  }

  std::size_t nodes_;
  std::size_t fanout_;
  bool pull_;
  std::uint64_t stream_;
};

/// Gossip on a circulant graph. In a round all nodes send over the same distances, so each hears as
/// many as it tells.
class sparse_gossip final : public topology {
 public:
  sparse_gossip(std::size_t nodes, const starling::topology::gossip& options, std::uint64_t seed)
      : nodes_(nodes),
        fanout_(options.fanout),
        seed_(seed),
        steps_(circulant_distances(nodes, options.neighbours / 2)) {
    for (std::size_t i = steps_.size(); i > 0; --i) steps_.push_back(nodes - steps_[i - 1]);
  }

  [[nodiscard]] std::string_view kind() const override { return "gossip"; }
  [[nodiscard]] std::size_t nodes() const override { return nodes_; }
  [[nodiscard]] std::size_t links(node_id /*member*/) const override { return fanout_; }

  void targets(node_id member, round_number round, std::vector<node_id>& out) const override {
    neighbours(member, round, true, out);
  }
  void sources(node_id member, round_number round, std::vector<node_id>& out) const override {
    neighbours(member, round, false, out);
  }

  [[nodiscard]] double mixing_weight(node_id to, node_id from, round_number round) const override {
    std::vector<node_id> heard;
    sources(to, round, heard);
    const bool counts = to == from || std::ranges::binary_search(heard, from);
    return counts ? 1.0 / (1.0 + static_cast<double>(fanout_)) : 0.0;
  }

  [[nodiscard]] bool fixed_neighbours(node_id member, std::vector<node_id>& out) const override {
    out.clear();
    for (const auto step : steps_) out.push_back(after(member, step));
    return true;
  }

 private:
  [[nodiscard]] node_id after(node_id member, std::size_t step) const {
    return {static_cast<std::uint32_t>((member.value + step) % nodes_)};
  }

  void neighbours(node_id member, round_number round, bool forward,
                  std::vector<node_id>& out) const {
    out.clear();
    const random_permutation order(steps_.size(),
                                   messages::substream(seed_, "sparse gossip", round.value));
    for (std::size_t i = 0; i < fanout_; ++i) {
      const auto step = steps_[order.at(i)];
      out.push_back(after(member, forward ? step : nodes_ - step));
    }
    std::ranges::sort(out);
  }

  std::size_t nodes_;
  std::size_t fanout_;
  std::uint64_t seed_;
  std::vector<std::size_t> steps_;  ///< Each distance in both directions.
};

topology_result make_sparse_gossip(const starling::topology::gossip& options, std::size_t nodes,
                                   std::uint64_t seed) {
  const auto count = options.neighbours;
  if (options.pull || options.adaptive) {
    return messages::failure{
        topology_error{"topology.neighbours works without topology.pull and topology.adaptive"}};
  }
  if (count % 2 != 0 || count < options.fanout || options.fanout == 0 || count >= nodes) {
    return messages::failure{topology_error{
        "topology.neighbours is " + std::to_string(count) +
        " (accepted: 0, or an even number from " + "the fanout, " + std::to_string(options.fanout) +
        ", to below swarm.nodes, " + std::to_string(nodes) + ")"}};
  }
  return std::unique_ptr<const topology>(std::make_unique<sparse_gossip>(nodes, options, seed));
}

class random_pairs final : public topology {
 public:
  random_pairs(std::size_t nodes, std::uint64_t seed) : nodes_(nodes), seed_(seed) {}

  [[nodiscard]] std::string_view kind() const override { return "pairs"; }
  [[nodiscard]] std::size_t nodes() const override { return nodes_; }
  void targets(node_id member, round_number round, std::vector<node_id>& out) const override {
    out.clear();
    if (const node_id other = partner(member, round); other != member) out.push_back(other);
  }
  void sources(node_id member, round_number round, std::vector<node_id>& out) const override {
    targets(member, round, out);
  }
  [[nodiscard]] std::size_t links(node_id) const override { return 1; }
  [[nodiscard]] double mixing_weight(node_id to, node_id from, round_number round) const override {
    return (from == to ? 0.5 : 0) + (from == partner(to, round) ? 0.5 : 0);
  }

 private:
  /// Of the one that is left over: itself.
  [[nodiscard]] node_id partner(node_id member, round_number round) const {
    const random_permutation order(nodes_, messages::substream(seed_, "pairs", round.value));
    const std::uint64_t beside = order.position(member.value) ^ 1U;
    return beside < nodes_ ? node_id{static_cast<std::uint32_t>(order.at(beside))} : member;
  }

  std::size_t nodes_;
  std::uint64_t seed_;
};

}  // namespace

topology_result make_pairs(std::size_t nodes, std::uint64_t seed) {
  if (nodes < 2) return messages::failure{topology_error{"pairs need at least 2 nodes"}};
  return std::unique_ptr<const topology>(std::make_unique<random_pairs>(nodes, seed));
}

topology_result make_gossip(const starling::topology::gossip& options, std::size_t nodes,
                            std::uint64_t seed) {
  if (options.neighbours > 0) return make_sparse_gossip(options, nodes, seed);
  // The default suits any swarm: one or two nodes have fewer others than that.
  if (nodes > 0 && options.fanout == starling::topology::gossip{}.fanout) {
    const auto fanout = std::min(options.fanout, nodes - 1);
    return std::unique_ptr<const topology>(
        std::make_unique<random_rings>(nodes, fanout, options.pull, seed));
  }
  const std::string asked = "gossip with fanout " + std::to_string(options.fanout) +
                            " was asked for among " + std::to_string(nodes) +
                            (nodes == 1 ? " node" : " nodes");
  if (nodes < 2) return messages::failure{topology_error{asked + ": it needs at least 2 nodes"}};
  if (options.fanout == 0 || options.fanout >= nodes) {
    return messages::failure{
        topology_error{asked + ": the fanout may be 1 to " + std::to_string(nodes - 1)}};
  }
  return std::unique_ptr<const topology>(
      std::make_unique<random_rings>(nodes, options.fanout, options.pull, seed));
}

}  // namespace starling::actors
