#include <algorithm>
#include <cstdint>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "actors/network/host/bans/rejection.hpp"
#include "actors/network/host/bulk/bulk_receiver.hpp"
#include "actors/network/host/bulk/bulk_sender.hpp"
#include "actors/network/host/bulk/bulk_tensor.hpp"
#include "actors/network/host/evidence/list_witness.hpp"
#include "actors/network/host/postings/posting_board.hpp"
#include "actors/network/host/wire/notice_board.hpp"
#include "messages/codec/decode.hpp"
#include "tests/fuzz/require.hpp"
#include "tests/messages/codec/decode_law.hpp"

using namespace starling;

namespace {

/// An outline is refused, or its letter comes when the last of its chunks does, or it asks for
/// them.
void gather(const messages::dispatch& said) {
  actors::bulk_receiver receiver(std::size_t{4} << 20U);
  if (const auto* piece = std::get_if<messages::chunk>(&said)) {
    const bool sound = !piece->bytes.empty() && piece->bytes.size() <= messages::chunk_max;
    require(!receiver.take(*piece).refused == sound);
  }
  if (const auto* next = std::get_if<messages::tensor_announcement>(&said)) {
    require(receiver.expect(*next).letters.empty() && receiver.missing().chunks.empty());
  }
  const auto* outline = std::get_if<messages::outline>(&said);
  if (outline == nullptr) return;
  const auto taken = receiver.take(*outline);
  if (taken.refused) return require(receiver.missing().chunks.empty());
  require(taken.letters.empty() && !taken.missing.chunks.empty());
  for (const auto& name : taken.missing.chunks) {
    require(std::ranges::count(outline->chunks, name) > 0);
  }
}

/// Of what was never sent, nothing is answered.
void answer(const messages::dispatch& said) {
  const auto* wanted = std::get_if<messages::chunk_request>(&said);
  if (wanted == nullptr) return;
  require(actors::bulk_sender(1U << 20U).answer(*wanted).empty());
}

/// What no host has signed makes no notice known, and is no posting.
void hear(const messages::dispatch& said) {
  const std::vector<std::string> peers = {std::string(64, '0')};
  if (const auto* posting = std::get_if<messages::posting>(&said)) {
    require(actors::posting_board({"swallows", peers}).hear(*posting).has_value());
    if (const auto why = actors::rejection_in(*posting)) {
      require(why->detail.size() <= actors::rejection::detail_max && !to_string(*why).empty());
    }
  }
  if (const auto* list = std::get_if<messages::forwarded_list>(&said)) {
    actors::list_witness seen;
    if (auto own = actors::list_in(*list)) {
      ++std::get<messages::shard_list>(own->what).elements;
      seen.receive(*own, {});
    }
    require(!seen.compare(*list));
  }
  const auto* notices = std::get_if<messages::notices>(&said);
  if (notices == nullptr) return;
  actors::notice_board board({"swallows", peers, {true}});
  const auto heard = board.hear(*notices);
  require(!heard.changed && heard.refused.size() == notices->all.size());
}

}  // namespace

/// Any bytes under a host's seal are a dispatch or a refusal, and a dispatch is taken or refused.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto bytes = std::as_bytes(std::span(data, size));
  require(messages::testing::value_or_refusal<messages::dispatch>(bytes));
  const auto said = messages::decode<messages::dispatch>(bytes);
  if (!said) return 0;
  gather(*said);
  answer(*said);
  hear(*said);
  return 0;
}
