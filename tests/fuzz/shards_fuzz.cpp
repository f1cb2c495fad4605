#include <algorithm>
#include <array>
#include <cstdint>
#include <deque>
#include <limits>
#include <memory>
#include <span>
#include <vector>

#include "actors/core/node/node.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling;
using messages::node_id;
using messages::round_number;
using messages::tensor;

namespace {

constexpr std::uint32_t honest = 3;
constexpr node_id liar{honest};
const actors::shard_layout layout{64, honest + 1, 1};

tensor filled(std::size_t size, float value) {
  tensor out(size);
  std::ranges::fill(out.mutate(), value);
  return out;
}

/// Always proposes its own number, so every honest value lies between 0 and `honest` - 1.
class constant final : public optimizers::strategy {
 public:
  explicit constant(node_id id) : own_(filled(layout.elements, static_cast<float>(id.value))) {}

  optimizers::proposal propose(round_number /*round*/) override { return {own_, own_, {1}, 0}; }
  void adopt(const messages::combination& result, round_number /*round*/) override {
    require(result.parameters.size() == layout.elements);
    for (const float x : result.parameters.values()) require(x >= 0 && x <= honest - 1);
  }
  [[nodiscard]] optimizers::evaluation evaluate() const override { return {0, 0}; }
  [[nodiscard]] tensor parameters() const override { return own_; }
  [[nodiscard]] messages::sample_count worked() const override { return {}; }

 private:
  tensor own_;
};

std::shared_ptr<const actors::plan> sharded_plan() {
  auto run = std::make_shared<actors::plan>();
  auto& options = run->options;
  options.nodes = layout.hosts;
  options.rounds.max = 3;
  options.rounds.quorum = 0.75;
  options.aggregation.rule = rule::median{1};
  options.exchange.shards = shard_mode::on;
  run->graph = *actors::make_topology(topology::mesh{}, options.nodes, options.seed);
  run->strategies = [](node_id id) { return std::make_unique<constant>(id); };
  run->live.rules = std::make_shared<actors::rule_schedule>(*actors::in_force(options.aggregation));
  run->dimension = layout.elements;
  run->shards = std::make_shared<actors::shard_owners>(
      actors::shard_owners{actors::owner_nodes(options), false});
  return run;
}

/// Three honest nodes, and a fourth that sends what the bytes of an input say.
class scripted_mesh {
 public:
  explicit scripted_mesh(std::span<const std::uint8_t> script) : script_(script) {
    const auto run = sharded_plan();
    for (std::uint32_t id = 0; id < honest; ++id) nodes_.emplace_back(node_id{id}, run, 0);
    for (auto& one : nodes_) act(one, [&](auto& out) { one.start(now_, out); });
  }

  void run() {
    while (!script_.empty()) {
      const auto what = byte();
      if (what >= 160) {
        advance();
        continue;
      }
      deliver({liar, {what % honest}, lie()});
    }
    constexpr int steps_max = 100'000;
    for (int steps = 0; advance(); ++steps) require(steps < steps_max);
  }

 private:
  std::uint8_t byte() {
    if (script_.empty()) return 0;
    const auto first = script_.front();
    script_ = script_.subspan(1);
    return first;
  }
  tensor values(std::size_t size) {
    constexpr std::array numbers{1.0F, 1e9F, -1e9F, std::numeric_limits<float>::quiet_NaN()};
    const auto choice = byte();
    if (choice < 224) return filled(size, numbers[choice % numbers.size()]);
    if (choice == 255) return tensor(std::span<const double>(std::vector<double>(size)));
    return filled(choice - 224U, 1);
  }
  messages::content lie() {
    const round_number round{byte() % 5U};
    const std::uint32_t index = byte() % 6U;
    switch (byte() % 6) {
      case 0:
        return actors::list_of({round, {}, {1}, 0, filled(layout.elements, byte() % 2 ? 1e9F : 1)},
                               layout);
      case 1:
        return messages::shard_list{round, {},     {},
                                    0,     byte(), messages::shared_bytes(tensor(byte()).bytes())};
      case 2:
        return messages::update_shard{round, index, values(layout.size(0))};
      case 3:
        return messages::shard_result{round, index, values(layout.size(0))};
      case 4:
        return messages::shard_result_hash{round, index, {values(layout.size(0)).digest()}};
      default:
        return messages::shard_request{round, index, static_cast<messages::shard_part>(byte() % 4)};
    }
  }

  void act(actors::node& one, const auto& step) {
    actors::effects out;
    step(out);
    while (std::exchange(out.again, false)) one.wake(now_, out);
    for (auto& sent : out.letters) {
      require(sent.what.to <= liar && sent.what.to != one.id());
      if (sent.what.to != liar) queue_.push_back(std::move(sent.what));
    }
  }
  void deliver(const messages::letter& message) {
    auto& one = nodes_[message.to.value];
    act(one, [&](auto& out) { one.hear(message, now_, out); });
  }
  /// Delivers one message, or lets time pass. Returns false once nothing can happen.
  bool advance() {
    if (!queue_.empty()) {
      const auto next = std::move(queue_.front());
      queue_.pop_front();
      deliver(next);
      return true;
    }
    std::optional<messages::time_point> due;
    for (const auto& one : nodes_) due = messages::earlier(due, one.next_deadline());
    if (!due) return false;
    now_ = std::max(now_, *due);
    for (auto& one : nodes_) act(one, [&](auto& out) { one.wake(now_, out); });
    return true;
  }

  std::span<const std::uint8_t> script_;
  std::deque<actors::node> nodes_;
  std::deque<messages::letter> queue_;
  messages::time_point now_{};
};

}  // namespace

/// Whatever one member and owner sends, the run ends, and no honest node adopts a value outside the
/// range of the honest updates.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  scripted_mesh(std::span(data, size)).run();
  return 0;
}
