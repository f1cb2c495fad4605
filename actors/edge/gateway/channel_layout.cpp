#include "actors/edge/gateway/channel_layout.hpp"

#include <algorithm>
#include <set>

#include "actors/core/plan/plug_ins.hpp"

namespace starling::actors {

using messages::agent_address;
using transports::addressing;

bool is_on_air_with_address(const agent_options& agent) {
  return agent.modem == link::modem_kind::kiss ||
         (agent.kind == link::radio_class::lora && !agent.emulated() &&
          agent.network_server == link::network_server::none);
}

double duty_cycle_of(const agent_options& agent, const radio_options& radio) {
  if (agent.kind != link::radio_class::lora) return 1;
  const double usual =
      std::array{868.3, 915.0, 923.2, 916.8}.at(static_cast<std::size_t>(radio.region));
  const int width = transports::data_rates(radio.region)[agent.data_rate].modulation.bandwidth_khz;
  if (const auto duty = transports::duty_cycle(
          radio.region, radio.megahertz > 0 ? radio.megahertz : usual, width))
    return *duty;
  throw invalid_swarm("radio.megahertz",
                      "a channel of " + std::to_string(width) +
                          " kHz lies in no sub-band there (accepted: in eu868 "
                          "such as 868.3 or 869.525; in us915 903 … 927; elsewhere 916 … 927)");
}

namespace {

bool is_lora(const agent_options& one) {
  return one.kind == link::radio_class::lora;
}

bool share_modem(const agent_options& a, const agent_options& b, const radio_options& radio) {
  if (a.emulated() || b.emulated())
    return radio.shared_medium && a.is_emulated_lora() && b.is_emulated_lora();
  return a.port == b.port;
}

bool share_channel(const agent_options& a, const agent_options& b, const radio_options& radio) {
  return share_modem(a, b, radio) || (is_lora(a) && is_lora(b) && a.emulated() == b.emulated());
}

addressing addressing_of(const agent_options& one, std::size_t stations) {
  return stations > 1 || is_on_air_with_address(one) ? addressing::on : addressing::off;
}

/// Divides lines into the classes of an equivalence, in their order.
template <class Same>
std::vector<std::vector<agent_line>> classes_of(std::vector<agent_line> lines,
                                                const radio_options& radio, Same same) {
  std::vector<std::vector<agent_line>> classes;
  for (auto& line : lines) {
    const auto found = std::ranges::find_if(classes, [&](const auto& members) {
      return same(radio.agents[members.front().board.value], radio.agents[line.board.value], radio);
    });
    auto& members = found != classes.end() ? *found : classes.emplace_back();
    members.push_back(std::move(line));
  }
  return classes;
}

/// Two unrelated keys for each modem; the second gives the address.
messages::agent_group group_of_modem(const messages::agent_key& entropy, messages::node_id first) {
  const auto derive = [&](unsigned char purpose) {
    messages::agent_nonce input{purpose};
    std::memcpy(&input[1], &first.value, sizeof first.value);
    messages::agent_key key;
    crypto_core_hchacha20(key.data(), input.data(), entropy.data(), nullptr);
    return key;
  };
  return {.address = agent_address::downlink(derive(1).data()), .key = derive(0)};
}

struct channel_builder {
  const swarm_options& swarm;
  const optimizers::small_mlp& net;
  const gateway_lines& shared;
  std::shared_ptr<transports::airtime_scheduler> scheduler;
  radio_channel channel;

  void add_modem(std::vector<agent_line> lines) {
    const auto& first = swarm.radio.agents[lines.front().board.value];
    const auto medium =
        first.emulated() ? std::make_shared<transports::emulated_medium>(shared.on_air) : nullptr;
    const auto real = medium
                          ? nullptr
                          : std::make_shared<transports::line_modem>(transports::packet_line(
                                std::move(lines.front().pipe), first.modem, lines.front().on_log));
    const auto modem = medium ? std::shared_ptr<transports::modem>(medium) : real;
    const auto group = channel.add_group(
        lines.size() > 1 ? std::optional(group_of_modem(shared.entropy, lines.front().board))
                         : std::nullopt);
    std::set<std::uint32_t> addresses;
    for (auto& line : lines) {
      const auto& agent = swarm.radio.agents[line.board.value];
      const auto seed = messages::substream(swarm.seed, "agent", line.board.value);
      const auto link = std::make_shared<transports::radio>(agent, swarm.radio.region);
      const auto address = agent_address::of_agent(line.keys.link_key);
      if (!addresses.insert(address.value).second) {
        throw invalid_swarm("radio.agents",
                            agent.name +
                                ": another agent of its modem has the same address\nhint: " +
                                (agent.signs ? "give it other keys" : "give it another name"));
      }
      const auto station =
          real ? real->add_station(address)
               : medium->add_station(address, {transports::packet_line(std::move(line.pipe),
                                                                       agent.modem, line.on_log),
                                               link, transports::air(seed)});
      transports::bridge bridge({.link = link,
                                 .packet_bytes_max = profile_of(agent).packet_bytes_max,
                                 .channel = scheduler,
                                 .modem = modem,
                                 .station = station,
                                 .addressing = addressing_of(agent, lines.size()),
                                 .on_turn = line.on_turn});
      for (const auto& turn : line.earlier) bridge.restore_airtime(turn.airtime, turn.end);
      channel.add_board({.node = line.board,
                         .options = agent,
                         .seed = seed,
                         .link = std::move(bridge),
                         .dialogue = agent_dialogue(net, line.keys, line.entropy),
                         .group = group});
    }
  }
};

}  // namespace

std::vector<radio_channel> lay_out_channels(const swarm_options& swarm,
                                            const optimizers::small_mlp& net, gateway_lines lines) {
  constexpr messages::duration gather_max = std::chrono::milliseconds(50);
  const auto gather = std::min<messages::duration>(gather_max, swarm.rounds.deadline / 100);
  std::vector<radio_channel> channels;
  for (auto& members : classes_of(std::move(lines.agents), swarm.radio, share_channel)) {
    const auto& first = swarm.radio.agents[members.front().board.value];
    channel_builder builder{
        swarm, net, lines,
        std::make_shared<transports::airtime_scheduler>(duty_cycle_of(first, swarm.radio)),
        radio_channel(net, {.speed = first.emulated() ? swarm.radio.speed : 1, .gather = gather})};
    if (is_lora(first) && !first.emulated()) {
      for (const auto& turn : lines.earlier) builder.scheduler->restore(turn.airtime, turn.end);
    }
    for (auto& stations : classes_of(std::move(members), swarm.radio, share_modem))
      builder.add_modem(std::move(stations));
    channels.push_back(std::move(builder.channel));
  }
  return channels;
}

}  // namespace starling::actors
