#pragma once

#include "actors/edge/gateway/agent_dialogue.hpp"
#include "actors/edge/gateway/native_agent.hpp"
#include "tests/support/noise.hpp"
#include "transports/radio/bridge.hpp"
#include "transports/radio/emulated_medium.hpp"

namespace starling {

/// A gateway's side of one agent on a wire, with the same model and samples each time.
struct test_rig {
  static constexpr optimizers::small_mlp net{64, 32, 10};
  static constexpr messages::agent_identity page{.wired = 1, .secret = {9}};
  transports::bridge link;
  actors::agent_dialogue talk;
  std::function<void(std::span<std::byte>)> on_answer = [](auto) {};
  int steps = 0;
  transports::radio_time now{};

  explicit test_rig(std::unique_ptr<transports::byte_pipe> line,
                    const messages::agent_credentials& keys = {page.secret})
      : link(bridge_over(std::move(line))), talk(net, keys, {}) {}

  static transports::bridge bridge_over(std::unique_ptr<transports::byte_pipe> line) {
    const auto wire =
        std::make_shared<transports::radio>(starling::link::radio(), starling::link::lora_region());
    const auto medium = std::make_shared<transports::emulated_medium>();
    medium->add_station({}, {transports::packet_line(std::move(line)), wire, transports::air(1)});
    return transports::bridge(
        {wire, 256, std::make_shared<transports::airtime_scheduler>(1), medium});
  }

  /// All updates that come of one order, where the power fails before step `cut_at` of the bridge.
  std::vector<std::vector<messages::q20>> work(const messages::train_agent& order,
                                               int cut_at = -1) {
    messages::random_source random(1);
    std::vector<float> model(net.dimension());
    for (auto& x : model) x = static_cast<float>(random.uniform(-0.1, 0.1));
    talk.want(order, messages::tensor(std::span<const float>(model)));
    std::vector<std::vector<messages::q20>> all;
    while (const auto block = talk.next()) {
      auto sensor = random;
      for (int label = 0; talk.orders_training() && label < 10; ++label) {
        auto sample = support::noise(65, sensor);
        sample[0] = static_cast<std::byte>(label);
        link.line().feed(sample);
      }
      link.ask(*block, now);
      std::optional<std::span<std::byte>> answer;
      while (!answer) {
        if (steps++ == cut_at) link.line().power(true);
        answer = link.step(now = link.next_deadline().value());
      }
      on_answer(*answer);
      if (const auto update = talk.hear(*answer)) all.push_back(update->change);
    }
    return all;
  }
};

}  // namespace starling
