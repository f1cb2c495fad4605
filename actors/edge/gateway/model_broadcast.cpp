#include "actors/edge/gateway/model_broadcast.hpp"

#include <algorithm>

#include "messages/assertion.hpp"

namespace starling::actors {

using messages::broadcast_head;
using messages::chunk_head;
using messages::q20;

std::optional<model_broadcast> model_broadcast::make(const messages::tensor& model,
                                                     std::span<const q20> base,
                                                     const options& how) {
  constexpr std::size_t change_head_bytes_max = 16;
  const auto dimension = model.size();
  model_broadcast made;
  made.number_ = how.number;
  made.model_ = model;
  made.base_.assign(base.begin(), base.end());
  made.result_ = base.empty() ? std::vector<q20>(dimension) : made.base_;

  std::vector<q20> change(dimension);
  messages::add_difference(change, model.values().data(), made.result_.data());
  const auto coding =
      base.empty() ? std::max(how.coding, messages::change_coding::int8) : how.coding;
  messages::change_packer packer(change, coding, dimension);
  made.bytes_.resize(sizeof(broadcast_head) + change_head_bytes_max + 2 * dimension);
  const auto packed = packer.pack(std::span(made.bytes_).subspan(sizeof(broadcast_head)));
  const bool is_valid = messages::add_change(packed, made.result_).has_value();
  STARLING_ASSERT(packer.done() && is_valid, "a broadcast's change is not whole");
  const broadcast_head head{.checksum = messages::model_checksum(made.result_),
                            .change_bytes = static_cast<std::uint16_t>(packed.size()),
                            .from_zeros = base.empty()};
  std::memcpy(made.bytes_.data(), &head, sizeof head);

  const auto size = sizeof head + packed.size();
  const auto chunk_bytes_max = how.packet_bytes_max - sizeof(chunk_head);
  const auto chunks = (size + chunk_bytes_max - 1) / chunk_bytes_max;
  made.chunk_bytes_ = (size + chunks - 1) / chunks;
  made.bytes_.resize(chunks * made.chunk_bytes_);
  if (chunks > messages::broadcast_chunks_max || made.bytes_.size() > dimension * sizeof(q20))
    return std::nullopt;
  messages::apply_broadcast_cipher(made.bytes_, how.group.key, how.number);
  return made;
}

std::vector<std::byte> model_broadcast::packet(std::size_t chunk) const {
  const chunk_head head{static_cast<std::uint8_t>(number_), static_cast<std::uint16_t>(chunk)};
  std::vector<std::byte> out(sizeof head + chunk_bytes_);
  std::memcpy(out.data(), &head, sizeof head);
  std::memcpy(&out[sizeof head], &bytes_[chunk * chunk_bytes_], chunk_bytes_);
  return out;
}

bool model_broadcast::serves(const messages::tensor& model, std::span<const q20> held) const {
  return model == model_ && !std::ranges::equal(held, result_) &&
         (base_.empty() || std::ranges::equal(held, base_));
}

}  // namespace starling::actors
