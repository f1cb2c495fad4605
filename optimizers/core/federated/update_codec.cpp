#include "optimizers/core/federated/update_codec.hpp"

#include <algorithm>
#include <functional>

#include "messages/compression/combine.hpp"
#include "messages/compression/compress.hpp"
#include "optimizers/core/federated/wrapping_strategy.hpp"
#include "optimizers/core/gradient/update_rule.hpp"

namespace starling::optimizers {

namespace {

using messages::tensor;

class feedback_learner final : public wrapping_strategy<> {
 public:
  feedback_learner(std::unique_ptr<strategy> inner, const update_codec& codec, fragments parts,
                   messages::node_id self)
      : wrapping_strategy(std::move(inner)), codec_(codec), parts_(parts), self_(self) {}

  proposal propose(messages::round_number round) override {
    proposal out = inner_->propose(round);
    residual_.resize(parts_.dimension);
    const auto owed = std::span(residual_).subspan(parts_.begin(round), parts_.size(round));
    const auto own = out.parameters.mutate().subspan(parts_.begin(round), owed.size());
    messages::combine(own, owed, own, std::plus<>());
    const auto wanted = parts_.of(out.parameters, round);
    if (!wanted.all_finite()) return out;
    const auto base = parts_.of(out.base, round);
    out.packed = codec_.pack(wanted, base, self_, round);
    out.packed_from = out.parameters;
    const auto heard = update_codec::unpack(out.packed, base);
    messages::combine(wanted.values(), heard.values(), owed, std::minus<>());
    return out;
  }
  bool exchange(state& s) override {
    optimizers::exchange(s, residual_, parts_.dimension);
    return inner_->exchange(s);
  }

 private:
  update_codec codec_;
  fragments parts_;
  messages::node_id self_;
  std::vector<float> residual_;
};

}  // namespace

tensor tensor_of_bytes(std::span<const std::byte> bytes) {
  auto out = tensor::uninitialised(1 + (bytes.size() + sizeof(double) - 1) / sizeof(double),
                                   messages::precision::float64);
  const auto words = out.mutate_doubles();
  words.back() = 0;
  words.front() = static_cast<double>(bytes.size());
  std::ranges::copy(bytes, std::as_writable_bytes(words.subspan(1)).begin());
  return out;
}

std::optional<std::span<const std::byte>> bytes_in_tensor(const tensor& packed) {
  if (packed.precision() != messages::precision::float64) return std::nullopt;
  const auto bytes = packed.bytes().subspan(sizeof(double));
  const double size = packed.doubles().front();
  if (!(size >= 0 && size <= static_cast<double>(bytes.size()))) return std::nullopt;
  return bytes.first(static_cast<std::size_t>(size));
}

update_codec::update_codec(messages::compression_chain chain, std::uint64_t seed)
    : chain_(chain.for_error_feedback()), seed_(seed) {}

tensor update_codec::pack(const tensor& proposed, const tensor& base, messages::node_id sender,
                          messages::round_number round) const {
  if (proposed.size() != base.size() || proposed.precision() != base.precision()) return proposed;
  auto change = tensor::uninitialised(base.size());
  messages::combine(proposed.values(), base.values(), change.mutate(), std::minus<>());
  const auto bytes =
      messages::compress(change, proposed == base ? messages::one_element : chain_,
                         {.seed = messages::substream(seed_, "update", sender.value, round.value)});
  if (!bytes) return proposed;
  return tensor_of_bytes(*bytes);
}

tensor update_codec::unpack(const tensor& told, const tensor& base) {
  const auto bytes = bytes_in_tensor(told);
  if (!bytes) return told;
  auto change = messages::decompress(*bytes, {told.bytes().size() - sizeof(double), base.size()});
  if (!change || change->size() != base.size() || change->precision() != base.precision())
    return told;
  const auto sum = change->mutate();
  messages::combine(sum, base.values(), sum, std::plus<>());
  return *std::move(change);
}

std::unique_ptr<strategy> with_error_feedback(std::unique_ptr<strategy> inner,
                                              const update_codec& codec, fragments parts,
                                              messages::node_id self) {
  return std::make_unique<feedback_learner>(std::move(inner), codec, parts, self);
}

}  // namespace starling::optimizers
