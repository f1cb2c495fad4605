#include "deploy/gateway/enrolment_driver.hpp"

#include <sodium/crypto_generichash.h>

#include "actors/core/plan/plug_ins.hpp"
#include "deploy/library/state/key_file_driver.hpp"

namespace starling::deploy {

namespace {

messages::agent_key as_agent_key(std::span<const std::byte, 32> bytes) {
  messages::agent_key key;
  std::memcpy(key.data(), bytes.data(), key.size());
  return key;
}

messages::agent_key derived_link_key(const std::string& name,
                                     const messages::identity_seeds& gateway) {
  const auto purpose = "starling agent " + name;
  messages::agent_key key;
  crypto_generichash(key.data(), key.size(), reinterpret_cast<const unsigned char*>(purpose.data()),
                     purpose.size(), messages::sodium_bytes(gateway.agreement.bytes()),
                     gateway.agreement.size);
  return key;
}

std::optional<messages::agent_key> key_after(const std::string& word, const std::string& text) {
  const auto at = text.find(word);
  std::array<std::byte, 32> key{};
  if (at == std::string::npos ||
      !messages::from_hex(text.substr(at + word.size(), 2 * key.size()), key))
    return std::nullopt;
  return as_agent_key(key);
}

}  // namespace

messages::identity_seeds gateway_seeds(const radio_options& radio) {
  if (radio.key.empty())
    throw invalid_swarm(
        "radio.key",
        "agents that are not emulated need the gateway's key file, which `starling keygen` makes");
  auto seeds = read_key_file(radio.key);
  if (!seeds) throw invalid_swarm("radio.key", seeds.error());
  return *std::move(seeds);
}

messages::agent_identity identity_page(const agent_options& agent,
                                       const messages::identity_seeds& gateway,
                                       const messages::identity_seeds& own) {
  if (!agent.signs)
    return {.wired = agent.streamed, .secret = derived_link_key(agent.name, gateway)};
  return {
      .wired = agent.streamed,
      .signs = 1,
      .secret = as_agent_key(own.agreement.bytes()),
      .signing_seed = as_agent_key(own.signing.bytes()),
      .gateway = as_agent_key(messages::agreement_pair(gateway.agreement).public_key().bytes())};
}

messages::agent_credentials credentials_of(const agent_options& agent,
                                           const messages::identity_seeds& gateway,
                                           const std::string& public_text) {
  if (!agent.signs) return {derived_link_key(agent.name, gateway)};
  const auto verification = key_after("\nverification ", public_text);
  const auto theirs = key_after("\nagreement ", public_text);
  const auto link_key =
      theirs ? messages::agreed_link_key(as_agent_key(gateway.agreement.bytes()), *theirs)
             : std::nullopt;
  if (verification && link_key) return {*link_key, verification};
  throw invalid_swarm("radio.agents",
                      agent.name + ": public_key '" + agent.public_key.string() +
                          "' holds no public keys (accepted: the .pub file of `starling keygen`)");
}

}  // namespace starling::deploy
