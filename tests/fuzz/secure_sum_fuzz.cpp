#include <cstdint>
#include <span>
#include <vector>

#include "tests/aggregation/secure/test_bucket.hpp"
#include "tests/fuzz/require.hpp"

using namespace secure_test;

namespace {

/// Whatever member 0 is sent, it answers at most once, and a rejection changes nothing.
void to_member(test_sum& sum, const secure_packet& packet) {
  auto& member = sum.members[0];
  const std::size_t before = member.sent().size();
  const auto answer = member.receive(packet);
  require(member.sent().size() == before + (answer && *answer ? 1 : 0));
  require(!member.receive(packet));
}

/// Whatever member 1 sends, a sum without its input is exact.
void to_combiner(const test_bucket& bucket, test_sum& sum, const secure_packet& packet) {
  auto requests = sum.leader.receive(1, packet);
  if (requests && !requests->empty()) sum.pending = std::move(*requests);
  sum.run_until(secure_step::finished);
  const auto& total = sum.leader.sum();
  if (!total) return;
  require(total->survivors.size() >= bucket.session.terms.threshold);
  const bool has_its_input = total->survivors[0] == 1 || total->survivors[1] == 1;
  require(has_its_input || total->sum == bucket.plain_sum(total->survivors));
}

}  // namespace

/// The first byte chooses a step of an honest sum, and whether the packet has words. The rest is
/// the packet's control bytes.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const test_bucket bucket;
  if (size == 0) return 0;
  using starling::messages::shared_bytes;
  const std::vector<std::byte> words(data[0] < 128 ? 0 : 4 * bucket.session.dimension);
  const secure_packet packet{shared_bytes(std::as_bytes(std::span(data, size)).subspan(1)),
                             shared_bytes(words)};
  const auto body = decode_packet(packet, bucket.session, bucket.digest);
  if (!body) return 0;
  require(inspect_packet(packet).has_value());
  test_sum sum(bucket);
  sum.run_until(static_cast<secure_step>(data[0] % 128 % 5));
  to_member(sum, packet);
  to_combiner(bucket, sum, packet);
  return 0;
}
