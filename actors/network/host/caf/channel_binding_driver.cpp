#include "actors/network/host/caf/channel_binding_driver.hpp"

#include <sys/socket.h>
#include <algorithm>
#include <array>
#include <caf/io/basp_broker.hpp>
#include <caf/io/middleman.hpp>
#include <filesystem>
#include <fstream>
#include <map>
#include <mutex>

#include "messages/types/blake3.hpp"
#include "messages/types/octets.hpp"

namespace starling::actors {

namespace {

std::mutex bindings_mutex;
std::map<std::int64_t, std::string> bindings;

}  // namespace

std::string tls_channel_binding(SSL* connection) {
  constexpr std::string_view label = "EXPORTER-Channel-Binding";
  std::array<unsigned char, 32> value{};
  const bool unique =
      SSL_version(connection) >= TLS1_3_VERSION || SSL_get_extms_support(connection) == 1;
  if (!unique || SSL_export_keying_material(connection, value.data(), value.size(), label.data(),
                                            label.size(), nullptr, 0, 1) != 1)
    return {};
  return messages::to_hex(std::as_bytes(std::span(value)));
}

std::string local_channel_binding(int socket) {
  std::array<std::string, 2> ends;
  for (std::size_t i = 0; i < ends.size(); ++i) {
    sockaddr_storage at{};
    socklen_t size = sizeof at;
    if ((i == 0 ? ::getsockname : ::getpeername)(socket, reinterpret_cast<sockaddr*>(&at), &size) !=
        0)
      return {};
    ends[i].assign(reinterpret_cast<const char*>(&at), size);
  }
  std::ranges::sort(ends);
  std::string boot;
  std::ifstream("/proc/sys/kernel/random/boot_id") >> boot;
  std::error_code error;
  const auto all =
      boot + std::filesystem::read_symlink("/proc/self/ns/net", error).string() + ends[0] + ends[1];
  return boot.empty() || error ? std::string()
                               : messages::to_hex(messages::blake3(std::as_bytes(std::span(all))));
}

void set_channel_binding(int socket, std::string binding) {
  const std::scoped_lock lock(bindings_mutex);
  bindings.erase(socket);
  if (!binding.empty()) bindings.emplace(socket, std::move(binding));
}

std::string channel_binding_to(caf::actor_system& system, const caf::node_id& process) {
  const auto handle = system.middleman().named_broker<caf::io::basp_broker>(caf::atom("BASP"));
  auto& broker =
      dynamic_cast<caf::io::basp_broker&>(*caf::actor_cast<caf::abstract_actor*>(handle));
  const std::scoped_lock lock(bindings_mutex);
  const auto connection = broker.instance.tbl().lookup_direct(process);  // the table has a lock
  const auto found = connection ? bindings.find(connection->id()) : bindings.end();
  return found == bindings.end() ? std::string() : found->second;
}

}  // namespace starling::actors
