#pragma once

#include <cstdint>
#include <span>
#include <utility>

// Unless GCC inlines the `new` of msgpack's zones, it does not see that their `delete` matches.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wmismatched-new-delete"
#include <msgpack.hpp>
#pragma GCC diagnostic pop

#include "deploy/embedding/swarm_actor.hpp"
#include "messages/codec/msgpack_writer.hpp"

// With these adaptors, `msgpack::pack` and `msgpack::object::as` take the public messages.

namespace starling::deploy {

/// msgpack-c would pack −0 as the integer 0.
struct exact_repacker : msgpack::object_pack_visitor<msgpack::sbuffer> {
  explicit exact_repacker(msgpack::packer<msgpack::sbuffer>& to)
      : object_pack_visitor(to), out(to) {}
  bool visit_float32(float x) { return visit_float64(x); }
  bool visit_float64(double x) {
    std::array<std::byte, 9> bytes{};
    messages::msgpack_writer(bytes).real(x);
    out.pack_bin_body(reinterpret_cast<const char*>(bytes.data()), bytes.size());
    return true;
  }
  msgpack::packer<msgpack::sbuffer>& out;
};

}  // namespace starling::deploy

namespace msgpack {
MSGPACK_API_VERSION_NAMESPACE(MSGPACK_DEFAULT_API_NS) {
  namespace adaptor {

  template <class Message>
  struct pack<Message, std::enable_if_t<starling::is_public_message<Message>>> {
    template <class Stream>
    packer<Stream>& operator()(packer<Stream>& out, const Message& message) const {
      const auto bytes = starling::encode_message(message);
      return out.pack_bin_body(reinterpret_cast<const char*>(bytes.data()),
                               static_cast<std::uint32_t>(bytes.size()));
    }
  };

  /// Throws: msgpack::type_error where `decode_message` rejects it.
  template <class Message>
  struct convert<Message, std::enable_if_t<starling::is_public_message<Message>>> {
    const msgpack::object& operator()(const msgpack::object& from, Message& message) const {
      msgpack::sbuffer bytes;
      msgpack::packer<msgpack::sbuffer> out(bytes);
      starling::deploy::exact_repacker repacker(out);
      msgpack::object_parser(from).parse(repacker);
      auto read =
          starling::decode_message<Message>(std::as_bytes(std::span(bytes.data(), bytes.size())));
      if (!read) throw msgpack::type_error();
      message = *std::move(read);
      return from;
    }
  };

  }  // namespace adaptor
}
}  // namespace msgpack
