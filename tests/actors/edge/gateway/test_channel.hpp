#pragma once

#include <list>

#include "actors/edge/agent/agent_device.hpp"
#include "actors/edge/gateway/channel_layout.hpp"
#include "tests/support/noise.hpp"

namespace starling {

/// One LoRa channel in virtual time, with gateways behind KISS modems that do not know of each
/// other. All radios hear all others, and packets that overlap are lost.
struct test_channel {
  static constexpr optimizers::small_mlp net{2, 64, 2};

  struct radio {
    virtual ~radio() = default;
    virtual void receive(std::span<const std::byte> packet) = 0;
    messages::duration busy_until{};
  };

  struct board final : radio {
    test_channel* channel;
    messages::agent_key key;
    actors::agent_memory<2560> memory{};
    actors::agent_device<messages::embedded_min, 2560> device;
    bool is_off = false;

    board(test_channel* on, messages::agent_key given)
        : channel(on), key(given), device(key, key, messages::agent_nonce{1}, memory) {
      for (int i = 0; i < 20; ++i) {
        auto sample = support::noise(3, channel->random);
        sample[0] = static_cast<std::byte>(i % 2);
        device.member.observe(sample);
      }
    }
    void receive(std::span<const std::byte> packet) override {
      if (is_off) return;
      device.hear_packet(packet, true, [this](auto answer) {
        channel->transmit(*this, answer, std::chrono::milliseconds(20));
      });
    }
  };

  struct modem final : radio, transports::byte_pipe {
    test_channel* channel;
    transports::kiss_reader frames;
    std::vector<std::byte> heard;

    explicit modem(test_channel* on) : channel(on) {}
    void write(std::span<const std::byte> bytes) override {
      for (const auto next : bytes) {
        if (frames.take(next)) channel->transmit(*this, frames.packet(), {});
      }
    }
    std::vector<std::byte> read() override { return std::exchange(heard, {}); }
    void receive(std::span<const std::byte> packet) override {
      heard.append_range(transports::kiss_frame(packet));
    }
  };

  struct gateway {
    std::vector<board*> boards;
    std::vector<actors::radio_channel> channels;
    std::uint32_t round = 0;
    /// When each board's update of this round has come.
    std::vector<std::optional<messages::duration>> updated;

    [[nodiscard]] bool has_all_updates() const {
      return std::ranges::all_of(updated, [](const auto& at) { return at.has_value(); });
    }
    void note(const std::vector<actors::board_report>& reports, messages::duration now) {
      for (const auto& one : reports) {
        if (one.update && one.update->round == round) updated[one.board.value] = now;
      }
    }
  };

  struct packet_on_air {
    const radio* sender;
    messages::duration start, end;
    std::vector<std::byte> bytes;
    bool has_collided = false;
  };

  messages::random_source random;
  double loss = 0;
  messages::duration now{}, dead_until{};
  std::list<board> boards;
  std::list<gateway> gateways;
  std::vector<radio*> radios;
  std::list<packet_on_air> on_air;

  explicit test_channel(std::uint64_t seed) : random(seed) {}

  gateway& add_gateway(unsigned char board_count) {
    auto& added = gateways.emplace_back();
    const auto number = static_cast<unsigned char>(gateways.size());
    auto pipe = std::make_unique<modem>(this);
    radios.push_back(pipe.get());
    swarm_options swarm;
    swarm.radio.megahertz = 869.525;
    actors::gateway_lines lines{.entropy = fresh_key()};
    for (unsigned char i = 0; i < board_count; ++i) {
      auto& agent = swarm.radio.agents.emplace_back();
      agent.kind = link::radio_class::lora;
      agent.data_rate = 5;
      agent.modem = link::modem_kind::kiss;
      agent.port = "/dev/ttyUSB0";
      added.boards.push_back(&boards.emplace_back(this, fresh_key()));
      radios.push_back(added.boards.back());
      lines.agents.push_back({.board = {i}, .keys = {boards.back().key}, .entropy = {number, i}});
    }
    lines.agents.front().pipe = std::move(pipe);
    added.channels = actors::lay_out_channels(swarm, net, std::move(lines));
    return added;
  }

  /// Orders all boards of that gateway to train a new model.
  void begin_round(gateway& one) {
    std::vector<float> values(net.dimension());
    for (auto& x : values) x = static_cast<float>(random.uniform(-0.1, 0.1));
    const messages::tensor model{std::span<const float>(values)};
    const messages::train_agent order{++one.round, 20, 5000, 1, 1, 1000};
    one.updated.assign(one.boards.size(), std::nullopt);
    std::vector<actors::board_report> reports;
    for (std::uint32_t i = 0; i < one.boards.size(); ++i)
      one.channels.at(0).take({{i}, {one.round}, order, model}, now, reports);
  }

  /// Goes on to the next end of a packet or deadline of a gateway, or to `end` if that is earlier.
  void step(messages::duration end) {
    for (const auto& packet : on_air) end = std::min(end, packet.end);
    for (const auto& one : gateways)
      end = std::min(end, one.channels.at(0).next_deadline().value_or(end));
    now = std::max(now, end);
    for (auto packet = on_air.begin(); packet != on_air.end();) {
      const bool has_ended = packet->end <= now;
      if (has_ended) deliver(*packet);
      packet = has_ended ? on_air.erase(packet) : std::next(packet);
    }
    for (auto& one : gateways) {
      std::vector<actors::board_report> reports;
      one.channels.at(0).step(now, reports);
      one.note(reports, now);
    }
  }

 private:
  messages::agent_key fresh_key() {
    messages::agent_key key;
    for (auto& byte : key) byte = static_cast<unsigned char>(random.below(256));
    return key;
  }

  /// A radio sends its packets one after the other, each with a modem's header of one byte.
  void transmit(radio& sender, std::span<const std::byte> bytes, messages::duration delay) {
    auto modulation = transports::data_rates(link::lora_region::eu868)[5].modulation;
    modulation.preamble_symbols = 24;
    const auto start = std::max(now, sender.busy_until) + delay;
    sender.busy_until = start + modulation.time_on_air(bytes.size() + 1);
    packet_on_air sent{&sender, start, sender.busy_until, {bytes.begin(), bytes.end()}};
    for (auto& other : on_air) {
      if (other.start < sent.end && sent.start < other.end)
        other.has_collided = sent.has_collided = true;
    }
    on_air.push_back(std::move(sent));
  }

  void deliver(const packet_on_air& packet) {
    if (packet.has_collided || packet.start < dead_until) return;
    for (auto* one : radios) {
      if (one != packet.sender && random.uniform() >= loss) one->receive(packet.bytes);
    }
  }
};

}  // namespace starling
