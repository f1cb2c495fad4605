#include "actors/knowledge/agent/agent_messages.hpp"

#include "messages/codec/decode.hpp"
#include "messages/types/text_bytes.hpp"

namespace starling::knowledge {

namespace {

/// No msgpack value begins with it, so no message of the synchronizer does.
constexpr std::byte agent_message_mark{0xc1};

struct heartbeat_statement {
  const agent_heartbeat* of;

  static constexpr auto name = "heartbeat_statement";
  static constexpr auto fields(auto& self) {
    return std::tie(self.of->agent_name, self.of->cpu_percent, self.of->free_mb);
  }
};

template <class Message>
std::vector<std::byte> encode_after(std::span<const std::byte> prefix, const Message& message) {
  auto bytes = messages::encode(message).value();
  bytes.insert(bytes.begin(), prefix.begin(), prefix.end());
  return bytes;
}

std::vector<std::byte> signed_heartbeat_bytes(const agent_heartbeat& heartbeat) {
  return encode_after(messages::bytes_of("starling/agent heartbeat/1"),
                      heartbeat_statement{&heartbeat});
}

bool is_in_range(const agent_message& message) {
  if (const auto* settings = std::get_if<swarm_settings>(&message)) {
    return settings->dimension >= 1 && settings->dimension <= dimension_max &&
           settings->embedder.size() <= embedder_name_max &&
           settings->byzantine <= byzantine_authors_max;
  }
  const auto* heartbeat = std::get_if<agent_heartbeat>(&message);
  return heartbeat == nullptr ||
         (heartbeat->agent_name.size() <= agent_name_max && heartbeat->cpu_percent <= 100 &&
          heartbeat->free_mb <= integer_max);
}

}  // namespace

std::vector<std::byte> encode_agent_message(const agent_message& message) {
  return encode_after({&agent_message_mark, 1}, message);
}

bool is_known_agent_message(std::span<const std::byte> payload) {
  return payload.size() >= 3 && payload[0] == agent_message_mark &&
         std::to_integer<std::size_t>(payload[2]) < std::variant_size_v<agent_message>;
}

std::optional<agent_message> decode_agent_message(std::span<const std::byte> payload) {
  if (!is_known_agent_message(payload)) return std::nullopt;
  auto message = messages::decode<agent_message>(
      payload.subspan(1), {agent_message_bytes_max - 1, agent_message_bytes_max});
  if (!message || !is_in_range(*message)) return std::nullopt;
  return *std::move(message);
}

agent_heartbeat signed_heartbeat(const std::string& name, const agent_load& load,
                                 const messages::identity& sender) {
  agent_heartbeat heartbeat{name, load.cpu_percent, load.free_mb};
  heartbeat.signature = sender.signing().sign(signed_heartbeat_bytes(heartbeat));
  return heartbeat;
}

bool is_signed_by(const agent_heartbeat& heartbeat, const messages::verification_key& key) {
  return messages::verify(key, signed_heartbeat_bytes(heartbeat), heartbeat.signature);
}

}  // namespace starling::knowledge
