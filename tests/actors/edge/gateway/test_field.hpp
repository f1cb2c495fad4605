#pragma once

#include <cmath>

#include "actors/edge/agent/agent_device.hpp"
#include "actors/edge/gateway/channel_layout.hpp"
#include "tests/support/noise.hpp"

namespace starling {

/// A gateway's channel with boards on one emulated LoRa medium, which a test can look into.
template <std::size_t Parameters>
struct test_field_of {
  static constexpr optimizers::small_mlp net{64, 32, 10};
  using device_type = actors::agent_device<messages::embedded_min, Parameters>;

  struct board final : transports::byte_pipe {
    messages::agent_key key;
    unsigned char starts = 0;
    actors::agent_memory<Parameters> memory{};
    std::optional<device_type> device;
    std::vector<std::byte> said;
    bool is_deaf = false;
    std::function<void()> after_packet = [] {};

    explicit board(unsigned char number) : key{number, 1} { power(true); }
    void power(bool /*on*/) override {
      device.emplace(key, key, messages::agent_nonce{++starts}, memory);
      messages::random_source random(1);
      for (int label = 0; label < 10; ++label) {
        auto sample = support::noise(65, random);
        sample[0] = static_cast<std::byte>(label);
        member().observe(sample);
      }
    }
    void write(std::span<const std::byte> bytes) override {
      if (is_deaf) return;
      for (const auto b : bytes)
        device.value().hear(b, false, [this](std::byte out) { said.push_back(out); });
      after_packet();
    }
    std::vector<std::byte> read() override { return std::exchange(said, {}); }
    actors::agent& member() { return device.value().member; }
    std::vector<messages::q20> model() {
      return {member().whole_model().begin(), member().whole_model().end()};
    }
  };
  /// Lets a board outlive a gateway.
  struct cable final : transports::byte_pipe {
    board* end;
    explicit cable(board* to) : end(to) {}
    void write(std::span<const std::byte> bytes) override { end->write(bytes); }
    std::vector<std::byte> read() override { return end->read(); }
  };

  swarm_options swarm;
  std::vector<std::unique_ptr<board>> boards;
  std::vector<actors::radio_channel> channels;
  messages::duration now{};
  std::uint32_t round = 0;
  unsigned char gateways = 0;

  explicit test_field_of(unsigned char count, double loss = 0,
                         messages::change_coding coding = messages::change_coding::int8) {
    swarm.radio.shared_medium = true;
    swarm.radio.megahertz = 869.525;
    for (unsigned char i = 0; i < count; ++i) {
      auto& agent = swarm.radio.agents.emplace_back();
      agent.kind = link::radio_class::lora;
      agent.data_rate = 5;
      agent.loss = loss;
      agent.coding = coding;
      boards.push_back(std::make_unique<board>(i));
    }
    start_gateway();
  }

  void start_gateway() {
    actors::gateway_lines lines{.entropy = {++gateways}};
    for (std::uint32_t i = 0; i < boards.size(); ++i) {
      lines.agents.push_back({.board = {i},
                              .pipe = std::make_unique<cable>(boards[i].get()),
                              .keys = {boards[i]->key},
                              .entropy = {0, gateways}});
    }
    channels = actors::lay_out_channels(swarm, net, std::move(lines));
  }

  static messages::tensor model_of(std::uint64_t seed) {
    messages::random_source random(seed);
    std::vector<float> values(net.dimension());
    for (auto& x : values) x = static_cast<float>(random.uniform(-0.1, 0.1));
    return messages::tensor(std::span<const float>(values));
  }

  /// Gives all boards this model for an hour at most. Returns how many updates have come.
  std::size_t train(const messages::tensor& model) {
    auto& channel = channels.at(0);
    std::vector<actors::board_report> reports;
    const auto coding = static_cast<std::uint32_t>(swarm.radio.agents[0].coding);
    const messages::train_agent order{++round, 20, 5000, 1, coding, 100};
    for (std::uint32_t i = 0; i < boards.size(); ++i)
      channel.take({{i}, {round}, order, model}, now, reports);
    const auto end = now + std::chrono::hours(1);
    while (channel.next_deadline().value_or(end) < end)
      channel.step(now = channel.next_deadline().value(), reports);
    return std::ranges::count_if(reports, [](const auto& one) { return one.update.has_value(); });
  }

  /// Ends a run that has succeeded.
  void deliver(const messages::tensor& model) {
    auto& channel = channels.at(0);
    std::vector<actors::board_report> reports;
    channel.deliver(model, now);
    const auto end = now + std::chrono::hours(1);
    while (channel.next_deadline().value_or(end) < end)
      channel.step(now = channel.next_deadline().value_or(end), reports);
  }

  std::uint64_t count(const std::string& name, std::optional<std::size_t> of = {}) const {
    std::uint64_t sum = 0;
    for (auto& one : channels.at(0).reports()) {
      if (!of || one.board.value == *of) sum += one.counts[name];
    }
    return sum;
  }

  /// The largest difference between a board's model and this one.
  float error(std::size_t of, const messages::tensor& model) {
    const auto held = boards[of]->model();
    float most = held.empty() ? INFINITY : 0;
    for (std::size_t i = 0; i < held.size(); ++i)
      most = std::max(most, std::abs(messages::from_q20(held[i]) - model.values()[i]));
    return most;
  }
};

/// Its boards have no room for a second model.
using test_field = test_field_of<2560>;

}  // namespace starling
