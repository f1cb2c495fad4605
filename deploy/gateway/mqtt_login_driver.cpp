#include "deploy/gateway/mqtt_login_driver.hpp"

#include <algorithm>
#include <cstdlib>
#include <fstream>

#include "actors/core/plan/plug_ins.hpp"
#include "transports/radio/mqtt_format.hpp"

namespace starling::deploy {

namespace {

bool has_tls_files(const link::mqtt_options& login) {
  return !login.ca_file.empty() || !login.cert_file.empty() || !login.key_file.empty();
}

void require_readable_file(const char* key, const std::filesystem::path& file) {
  if (file.empty()) return;
  std::error_code error;
  if (!std::filesystem::is_regular_file(file, error) || !std::ifstream(file))
    throw invalid_swarm(key, file.string() + " is not a readable file");
}

void check_mqtt_tls(const link::mqtt_options& login, const transports::mqtt_address& address) {
  if (has_tls_files(login) && !address.tls) {
    throw invalid_swarm("radio.mqtt", "certificates need TLS, but the broker is " +
                                          address.broker() + " (accepted: mqtts://)");
  }
  if (login.cert_file.empty() != login.key_file.empty())
    throw invalid_swarm("radio.mqtt", "a client certificate needs both cert_file and key_file");
  require_readable_file("radio.mqtt.ca_file", login.ca_file);
  require_readable_file("radio.mqtt.cert_file", login.cert_file);
  require_readable_file("radio.mqtt.key_file", login.key_file);
}

std::string read_mqtt_password(const std::filesystem::path& file) {
  using std::filesystem::perms;
  constexpr const char* key = "radio.mqtt.password_file";
  constexpr std::size_t bytes_max = 4096;
  constexpr std::string_view utf8_mark = "\xEF\xBB\xBF";
  require_readable_file(key, file);
  const auto permissions = std::filesystem::status(file).permissions();
  if ((permissions & (perms::group_all | perms::others_all)) != perms::none)
    throw invalid_swarm(key, file.string() + ": other users may read it; chmod 600 it");
  std::string text(utf8_mark.size() + bytes_max + 1, '\n');
  std::ifstream(file).read(text.data(), std::ssize(text));
  if (text.starts_with(utf8_mark)) text.erase(0, utf8_mark.size());
  text.resize(std::min(text.find_first_of("\r\n"), text.size()));
  if (text.empty() || text.size() > bytes_max || text.find('\0') != std::string::npos) {
    throw invalid_swarm(key, file.string() +
                                 ": its first line is not a password (accepted: 1 … 4096 bytes of "
                                 "UTF-8)");
  }
  return text;
}

/// Returns the address of the first agent that uses MQTT. A login must not reach a second broker.
std::optional<transports::mqtt_address> find_broker(std::span<const agent_options> agents,
                                                    bool has_login) {
  std::optional<transports::mqtt_address> first;
  for (const auto& agent : agents) {
    if (!agent.uses_mqtt()) continue;
    const auto address = transports::parse_mqtt_address(agent.port, agent.network_server);
    if (!address) throw invalid_swarm("radio.agents", agent.name + ": " + address.error());
    if (!first) first = *address;
    if (has_login && address->broker() != first->broker()) {
      throw invalid_swarm("radio.mqtt", "it applies to one broker, but this gateway's agents use " +
                                            first->broker() + " and " + address->broker());
    }
  }
  return first;
}

}  // namespace

std::string prepare_mqtt_login(const radio_options& radio,
                               std::span<const agent_options> local_agents,
                               const std::function<void(const std::string&)>& warn) {
  if (local_agents.empty()) return {};
  const auto& login = radio.mqtt;
  const bool has_login =
      !login.user.empty() || !login.password_file.empty() || has_tls_files(login);
  if (has_login && std::ranges::none_of(radio.agents, &agent_options::uses_mqtt))
    warn("radio.mqtt has no effect: no agent's port is mqtt:// or mqtts://");
  const auto address = find_broker(local_agents, has_login);
  if (!address) return {};
  check_mqtt_tls(login, *address);

  const char* const variable = std::getenv("STARLING_MQTT_PASSWORD");
  std::string password = variable != nullptr ? variable : "";
  if (!login.password_file.empty()) {
    if (!password.empty())
      warn("STARLING_MQTT_PASSWORD has no effect: radio.mqtt.password_file is set");
    password = read_mqtt_password(login.password_file);
  }
  if (password.empty()) return {};
  if (login.user.empty()) {
    throw invalid_swarm("radio.mqtt.user",
                        "it is required with password_file or STARLING_MQTT_PASSWORD");
  }
  if (!address->tls)
    warn("the password goes to " + address->broker() + " unencrypted; mqtts:// uses TLS");
  return password;
}

}  // namespace starling::deploy
