#include "deploy/gateway/agent_lines_driver.hpp"

#include <cmath>
#include <fstream>
#include <set>

#include <sodium/randombytes.h>
#include <thread>

#include "actors/core/plan/plug_ins.hpp"
#include "actors/edge/gateway/native_agent.hpp"
#include "actors/edge/gateway/stand_in.hpp"
#include "deploy/gateway/airtime_file_driver.hpp"
#include "deploy/gateway/emulator_driver.hpp"
#include "deploy/gateway/enrolment_driver.hpp"
#include "deploy/gateway/mqtt_login_driver.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "transports/radio/mqtt_driver.hpp"
#include "transports/radio/serial_driver.hpp"

namespace starling::deploy {

namespace {

/// With keys that last for this run.
actors::agent_line emulated_line(const agent_options& agent, const radio_options& radio) {
  const auto gateway = fresh_seeds();
  const auto own = fresh_seeds();
  const auto page = identity_page(agent, gateway, own);
  const auto keys =
      credentials_of(agent, gateway, messages::public_text({own.signing, own.agreement}));
  if (agent.port == "native") return {.pipe = actors::make_native_agent(page), .keys = keys};
  const auto board = agent.port.substr(agent.port.find(':') + 1);
  const auto image =
      find_image(radio.images, board, actors::profile_of(agent).name, "radio.images");
  return {.pipe = emulate_board(image, page), .keys = keys};
}

/// An @ after the host may be part of a topic.
bool has_credentials(std::string_view port) {
  const auto scheme_end = port.find("://");
  if (scheme_end == std::string_view::npos) return false;
  port.remove_prefix(scheme_end + 3);
  return port.find('@') < port.find('/') || port.find("password=") != std::string_view::npos;
}

std::unique_ptr<transports::byte_pipe> open_port(const agent_options& agent,
                                                 const transports::mqtt_line_options& mqtt) {
  if (has_credentials(agent.port)) {  // the message must not repeat them
    throw invalid_swarm(
        "radio.agents",
        agent.name + ": port must not hold a login; a user and a password belong in radio.mqtt");
  }
  const auto on_problem = [port = agent.port, say = mqtt.on_problem,
                           left = 100](const std::string& why) mutable {
    if (left == 0) return;
    --left;
    say(port + ": " + why + "; trying again");
  };
  auto pipe = agent.uses_mqtt() ? transports::open_mqtt(agent.port, mqtt)
                                : transports::open_serial(agent.port, agent.baud, on_problem);
  if (!pipe) {
    const bool kind_is_known = agent.uses_mqtt() || agent.port.starts_with('/');
    const char* const accepted =
        " (accepted: /dev/TTY, tcp://HOST:PORT, unix:PATH, "
        "mqtt[s]://HOST:PORT/TOPIC, qemu:BOARD, native)";
    throw invalid_swarm("radio.agents",
                        agent.name + ": " + pipe.error() + (kind_is_known ? "" : accepted));
  }
  return *std::move(pipe);
}

messages::agent_credentials enrolled_keys(const agent_options& agent, const radio_options& radio) {
  std::string public_text(messages::key_text_max, ' ');
  std::ifstream(agent.public_key).read(public_text.data(), messages::key_text_max);
  return credentials_of(agent, gateway_seeds(radio), public_text);
}

/// Charges the channel, which all real LoRa agents share, with the gateway's earlier airtime.
std::shared_ptr<airtime_file> open_airtime_file(
    const radio_options& radio, std::vector<actors::earlier_airtime>& earlier,
    const std::function<void(const std::string&, bool)>& say) {
  auto file = std::make_shared<airtime_file>(radio.key.string() + ".airtime",
                                             [say](const auto& text) { say(": " + text, true); });
  transports::radio_time total{};
  for (const auto& turn : file->earlier()) {
    earlier.push_back({turn.gateway, turn.end});
    total += turn.gateway;
  }
  if (total.count() > 0)
    say(": its gateway was on air for " +
            std::to_string(std::chrono::ceil<std::chrono::seconds>(total).count()) +
            " s in the last hour, which counts towards the duty cycle",
        false);
  return file;
}

std::vector<agent_options> agents_of_this_process(const actors::plan& run) {
  std::vector<agent_options> agents;
  for (std::uint32_t i = 0; i < run.agents.size(); ++i) {
    if (run.lives_here({i})) agents.push_back(run.options.radio.agents[i]);
  }
  return agents;
}

actors::stand_in::listeners agent_listeners(
    const actors::plan& run, const agent_options& agent,
    const std::shared_ptr<actors::agent_metrics>& metrics,
    const std::function<void(const std::string&, bool)>& say) {
  return {
      .on_problem = [say](const std::string& text) { say(' ' + text, true); },
      .on_counts = [metrics, name = agent.name](const auto& all) { metrics->update(name, all); },
      .on_model_replaced =
          [say, is_untrained = !run.starts_trained && !run.resumed] {
            if (!is_untrained) return;
            say(" cannot keep its model during this run, and predicts with the untrained one; "
                "flash an image of this release with room for a third more parameters than the "
                "model has",
                true);
          }};
}

}  // namespace

std::shared_ptr<actors::agent_metrics> attach_agents(
    const actors::plan& run, const std::function<void(const std::string&, bool problem)>& tell) {
  constexpr int log_lines_max = 100;  // of each agent: nothing vouches for them
  const auto& radio = run.options.radio;
  auto metrics = std::make_shared<actors::agent_metrics>();
  if (run.agents.empty()) return metrics;  // the quick start does not link what follows
  const auto telling = std::make_shared<std::mutex>();
  const auto password = prepare_mqtt_login(radio, agents_of_this_process(run),
                                           [&](const std::string& text) { tell(text, true); });
  // All agents share this wait, so a silent broker delays the start only once.
  const auto connect_by = std::chrono::steady_clock::now() + std::chrono::seconds(10);
  bool emulates = false;
  std::shared_ptr<airtime_file> airtime;
  std::set<std::string> open_ports;
  actors::gateway_lines lines;
  randombytes_buf(lines.entropy.data(), lines.entropy.size());
  for (std::uint32_t i = 0; i < run.agents.size(); ++i) {
    if (!run.lives_here({i})) continue;
    const auto& agent = radio.agents[i];
    emulates = emulates || agent.emulated();
    const auto say = [tell, telling, who = "agent " + agent.name](const std::string& text,
                                                                  bool problem) {
      const std::scoped_lock lock(*telling);
      tell(who + text, problem);
    };
    const transports::mqtt_line_options mqtt{
        .radio = agent,
        .login = radio.mqtt,
        .password = password,
        .wait = std::chrono::ceil<std::chrono::milliseconds>(connect_by -
                                                             std::chrono::steady_clock::now()),
        .on_problem = [say](const std::string& text) { say(": " + text, true); }};
    auto line = agent.emulated() ? emulated_line(agent, radio) : actors::agent_line();
    if (!agent.emulated() && open_ports.insert(agent.port).second) {
      line.pipe = open_port(agent, mqtt);
      if (agent.modem == link::modem_kind::kiss && agent.kind != link::radio_class::lora)
        say(": no duty cycle is kept; behind a LoRa modem, set link: lora and data_rate", true);
    }
    if (!agent.emulated()) line.keys = enrolled_keys(agent, radio);
    line.board = {i};
    randombytes_buf(line.entropy.data(), line.entropy.size());
    line.on_log = [say, logged = 0](const std::string& text) mutable {
      if (logged == log_lines_max) return;
      ++logged;
      say(": " + text, false);
    };
    run.agents[i]->listen(agent_listeners(run, agent, metrics, say));
    if (!agent.emulated() && actors::duty_cycle_of(agent, radio) < 1) {
      if (!airtime) airtime = open_airtime_file(radio, lines.earlier, say);
      line.on_turn = std::bind_front(&airtime_file::record, airtime, agent.name);
      for (const auto& turn : airtime->earlier()) {
        if (turn.agent_name == agent.name) line.earlier.push_back({turn.agent, turn.end});
      }
    }
    lines.agents.push_back(std::move(line));
  }
  actors::gateway_of(run)->attach(std::move(lines));
  if (emulates && radio.speed > 1)
    tell("the clock of emulated agents and their radios runs " +
             std::to_string(std::lround(radio.speed)) + " times as fast",
         false);
  return metrics;
}

void deliver_final_model(actors::gateway& boards, const messages::tensor& model,
                         messages::duration time_max, const std::atomic<bool>* interrupt) {
  messages::duration now{};
  for (const auto& channel : boards.channels()) now = std::max(now, channel.clock());
  for (auto& channel : boards.channels()) channel.deliver(model, now);
  const auto end = now + time_max;
  while (interrupt == nullptr || !*interrupt) {
    auto next = end;
    bool is_real = false;
    for (auto& channel : boards.channels()) {
      std::vector<actors::board_report> unused;
      channel.step(now, unused);
      if (!channel.is_delivering()) continue;
      next = std::min(next, std::max(now, channel.next_deadline().value()));
      is_real = is_real || !channel.is_emulated();
    }
    if (next >= end) break;
    if (is_real) {
      next = std::min(next, now + std::chrono::milliseconds(100));
      std::this_thread::sleep_for(next - now);
    }
    now = next;
  }
}

}  // namespace starling::deploy
