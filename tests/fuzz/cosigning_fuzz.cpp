#include <cstddef>
#include <cstdint>
#include <span>

#include "actors/audit/cosigning/cosigning.hpp"
#include "tests/actors/audit/audit_keys.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling;

/// Whatever a host sends, the heads that another keeps have valid signatures.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto message = actors::decode_cosign(std::span(data, size));
  if (!message) return 0;
  static const auto own = audit_keys::key(1);
  static const auto other = audit_keys::key(2);
  messages::merkle_tree tree;
  for (int i = 0; i < 5; ++i) tree.append(messages::leaf_hash({}));
  actors::tree_heads heads{{own->public_key(), sign_head("log", tree.head(5), *own)}};
  actors::cosigning core({1, "log", {}}, *own, tree, heads);
  core.receive(0, other->public_key(), {actors::cosign_message::known}, {});
  for (int again = 0; again < 2; ++again) {
    for (const auto& one : core.take_messages({}, true)) {
      require(actors::decode_cosign(encode_cosign(one.second)).has_value());
    }
    core.receive(0, other->public_key(), *message, {});
    core.finish();
  }
  require(static_cast<bool>(actors::parse_tree_heads(to_json(heads))));
  return 0;
}
