#include <cstdint>
#include <span>

#include "actors/knowledge/sync/sync_messages.hpp"
#include "tests/actors/knowledge/replicas.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling::knowledge;
using namespace replica_testing;

namespace {

/// Accepts any signature, so that changed batches reach the logs and the views.
class trusting_verifier : public batch_verifier {
 public:
  starling::messages::result<shared_batch, error> verify(std::span<const std::byte> input,
                                                         const batch_hash& /*hash*/) override {
    auto decoded = decode_batch(input);
    if (!decoded) return starling::messages::failure{decoded.error()};
    return std::make_shared<const batch>(*std::move(decoded));
  }
};

replica fresh_replica() {
  static const replica_options options{.identity = identity_of(9),
                                       .dimension = 3,
                                       .quota = {.patterns = 3, .memories = 3, .fields = 8},
                                       .verifier = std::make_shared<trusting_verifier>()};
  return opened(options);
}

}  // namespace

/// Any bytes, as a message or as an exported state, give a value or an error. The replies are valid
/// messages, and what the replica then exports gives another replica the same knowledge.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto input = std::as_bytes(std::span(data, size));
  replica agent = fresh_replica();
  agent.watch_graph(true);
  synchronizer link(agent);
  link.connect(1);
  link.connect(2);
  const status wrong = link.receive(1, input, start);
  require(!wrong || !wrong->message.empty());
  static_cast<void>(agent.merge(input, start));
  static_cast<void>(decode_entries(input));
  for (const auto& message : link.take_messages()) {
    require(is_sync_message(message.bytes) && decode_sync_message(message.bytes));
  }
  if (agent.statistics().batches == 0) return 0;

  agent.advance(at(1000));
  for (const memory_change& change : agent.take_changes().memories) {
    require(must(agent.vector_of(change.id)).size() == 3);
  }
  replica copy = fresh_replica();
  require(merge(copy, agent, at(1000)).rejected == 0);
  require(copy.estimates("slow_query") == agent.estimates("slow_query"));
  require(copy.statistics().fields == agent.statistics().fields);
  return 0;
}
