// How the public messages pass through CAF's own remoting.

#include <algorithm>

#include <caf/actor_system_config.hpp>

#include "deploy/embedding/swarm_actor.hpp"

namespace starling {

caf::error deploy::write_message_bytes(caf::serializer& sink, std::vector<std::byte> bytes) {
  auto size = bytes.size();
  return caf::error::eval([&] { return sink.begin_sequence(size); },
                          [&] { return sink.apply_raw(size, bytes.data()); },
                          [&] { return sink.end_sequence(); });
}

caf::error deploy::read_message_bytes(caf::deserializer& source, std::vector<std::byte>& bytes) {
  std::size_t size = 0;
  if (auto problem = source.begin_sequence(size)) return problem;
  if (size > public_message_bytes_max) return caf::sec::end_of_stream;
  while (bytes.size() < size) {  // memory grows with what has arrived, not with what is announced
    const auto before = bytes.size();
    bytes.resize(std::min(size, 2 * before + 65536));
    if (auto problem = source.apply_raw(bytes.size() - before, &bytes[before])) return problem;
  }
  return source.end_sequence();
}

void add_message_types(caf::actor_system_config& config) {
  // NOLINTNEXTLINE(*-macro-*)
#define STARLING_ADD(Message) config.add_message_type<Message>("starling::" #Message);
  STARLING_PUBLIC_MESSAGES(STARLING_ADD)
  STARLING_ADD(swarm_request::subscribe)
  STARLING_ADD(swarm_request::unsubscribe)
#undef STARLING_ADD
}

void deploy::require_reachable(const caf::actor_addr& actor, const char* role) {
  const auto& system = actor.home_system();
  if (actor.node() == system.node() ||
      system.config().type_names_by_rtti.contains(typeid(fit_result)))
    return;
  throw std::invalid_argument(std::string("the ") + role +
                              " is remote, so the configurations of both actor systems need "
                              "starling::add_message_types");
}

}  // namespace starling
