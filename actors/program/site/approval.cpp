#include "actors/program/site/approval.hpp"

#include <bit>

#include "messages/codec/decode.hpp"
#include "messages/security/signed_statement.hpp"
#include "messages/types/content_hash.hpp"
#include "messages/types/text_bytes.hpp"

namespace starling::programs {

namespace {

constexpr std::string_view approval_tag = "starling/program-approval/1";

}  // namespace

program_digest digest_of_program(std::string_view file) {
  messages::content_hash hash;
  hash.add(messages::bytes_of(file));
  return {hash.digest()};
}

swarm_digest digest_of_swarm(const swarm_options& options) {
  messages::content_hash hash;
  const auto add_text = [&hash](const std::string& text) {
    hash.add(text.size());
    hash.add(messages::bytes_of(text));
  };
  add_text(options.name);
  hash.add(options.hosts.list.size());
  for (const auto& host : options.hosts.list) {
    add_text(host.name);
    hash.add(messages::octets_from_hex<messages::peer_id>(host.peer)
                 .value_or(messages::peer_id{})
                 .bytes());
    hash.add(host.nodes);
    hash.add(static_cast<std::uint64_t>(host.role));
  }
  hash.add(std::uint64_t{options.secure_aggregation.enabled});
  hash.add(std::bit_cast<std::uint64_t>(options.program.noise));
  return {hash.digest()};
}

std::vector<std::byte> sign_approval(approval terms, const messages::identity& site) {
  messages::sign(approval_tag, terms, site);
  return *messages::encode(terms);
}

messages::result<approval, std::string> check_approval(std::span<const std::byte> bytes,
                                                       const messages::verification_key& site,
                                                       const program_digest& program,
                                                       const swarm_digest& swarm) {
  const auto rejected = [](const char* why) { return messages::failure{std::string(why)}; };
  auto read = messages::decode<approval>(bytes, {.bytes_max = approval_bytes_max});
  if (!read) return rejected("the approval is damaged");
  if (read->version != approval_version) return rejected("the approval has another format version");
  if (!messages::is_signed(approval_tag, *read, site)) {
    return rejected("the approval is not signed with this host's key");
  }
  if (read->program != program) return rejected("the approval is for another program");
  if (read->swarm != swarm) {
    return rejected(
        "the approval is for another swarm: its name, its hosts, secure_aggregation.enabled or "
        "program.noise has changed");
  }
  if (read->runs > approval_runs_max) return rejected("the approval has too many runs");
  return *std::move(read);
}

}  // namespace starling::programs
