#include "deploy/library/state/ticket.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <exception>
#include <map>
#include <span>
#include <vector>

#include <sodium/utils.h>
#include <zlib.h>

// Unless GCC inlines the `new` of msgpack's zones, it does not see that their `delete` matches.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wmismatched-new-delete"
#include <msgpack.hpp>
#pragma GCC diagnostic pop

#include "messages/text/base64.hpp"

namespace starling::deploy {

namespace {

using messages::failure;
using octets = std::vector<std::uint8_t>;

constexpr std::string_view mark = "starling1";
constexpr int alphabet = sodium_base64_VARIANT_URLSAFE_NO_PADDING;

octets copied(std::span<const std::byte> from) {
  const auto* first = reinterpret_cast<const std::uint8_t*>(from.data());
  return {first, first + from.size()};
}

template <class Octets>
bool take(const octets& from, Octets& into) {
  const auto read = Octets::from(std::as_bytes(std::span(from)));
  if (read) into = *read;
  return read.has_value();
}

bool take_secret(const octets& from, std::span<std::byte> into) {
  if (from.size() != into.size()) return false;
  std::ranges::copy(std::as_bytes(std::span(from)), into.begin());
  return true;
}

}  // namespace

std::string to_word(const ticket& t) {
  msgpack::sbuffer bytes;
  msgpack::packer to(bytes);
  to.pack_map(t.certificate.empty() ? 7 : 10);
  const auto add = [&to](const char* key, const auto& what) {
    to.pack(key);
    to.pack(what);
  };
  add("swarm", t.swarm_file);
  add("seat", t.seat);
  add("signing", copied(t.seeds.signing.bytes()));
  add("agreement", copied(t.seeds.agreement.bytes()));
  add("by", copied(t.permission.by.bytes()));
  add("until", t.permission.until);
  add("signature", copied(t.permission.signature.bytes()));
  if (!t.certificate.empty()) {
    add("certificate", t.certificate);
    add("tls_key", t.tls_key);
    add("authority", t.authority);
  }
  uLongf size = compressBound(bytes.size());
  octets packed(size);
  compress2(packed.data(), &size, reinterpret_cast<const Bytef*>(bytes.data()), bytes.size(),
            Z_BEST_COMPRESSION);
  packed.resize(size);
  return std::string(mark) +
         messages::encode_base64(std::as_bytes(std::span(packed)), messages::base64_variant::url);
}

messages::result<ticket, std::string> ticket_from_word(std::string_view word) {
  if (!word.starts_with(mark)) {
    return failure{std::string("it is not a ticket: one begins with \"starling1\"")};
  }
  const auto broken = failure{std::string("the ticket is not whole: was all of it copied?")};
  word.remove_prefix(mark.size());
  octets packed(word.size());
  std::size_t length = 0;
  if (word.empty() || word.size() > 2 * ticket_file_max ||
      sodium_base642bin(packed.data(), packed.size(), word.data(), word.size(), " \t\r\n", &length,
                        nullptr, alphabet) != 0) {
    return broken;
  }
  constexpr std::size_t more = 65'536;  // all but the file
  octets bytes(ticket_file_max + more);
  uLongf size = bytes.size();
  if (uncompress(bytes.data(), &size, packed.data(), length) != Z_OK) return broken;
  ticket out;
  try {
    constexpr std::size_t keys = 16;
    const msgpack::unpack_limit limit(0, keys, ticket_file_max, more, 0, 2);
    const auto whole =
        msgpack::unpack(reinterpret_cast<const char*>(bytes.data()), size, nullptr, nullptr, limit);
    const auto map = whole.get().as<std::map<std::string, msgpack::object>>();
    const auto raw = [&map](const char* key) { return map.at(key).as<octets>(); };
    out.swarm_file = map.at("swarm").as<std::string>();
    out.seat = map.at("seat").as<std::string>();
    out.permission.until = map.at("until").as<std::int64_t>();
    const bool fits = take_secret(raw("signing"), out.seeds.signing.mutate()) &&
                      take_secret(raw("agreement"), out.seeds.agreement.mutate()) &&
                      take(raw("by"), out.permission.by) &&
                      take(raw("signature"), out.permission.signature);
    if (!fits) return broken;
    if (map.contains("certificate")) {
      out.certificate = map.at("certificate").as<std::string>();
      out.tls_key = map.at("tls_key").as<std::string>();
      out.authority = map.at("authority").as<std::string>();
    }
  } catch (const std::exception&) {  // of msgpack-c, or a key that is missing
    return broken;
  }
  return out;
}

}  // namespace starling::deploy
