#include "optimizers/core/federated/update_codec.hpp"

#include <algorithm>
#include <bit>
#include <functional>
#include <vector>

#include "messages/compression/combine.hpp"
#include "messages/compression/compress.hpp"
#include "optimizers/core/federated/wrapping_strategy.hpp"
#include "optimizers/core/gradient/update_rule.hpp"

namespace starling::optimizers {

namespace {

using messages::tensor;

/// A word after the compressed bytes of an update.
struct exact_value {
  std::uint32_t position;
  float value;
};

tensor with_exact_values(tensor packed, std::span<const exact_value> exact) {
  if (exact.empty()) return packed;
  auto out = tensor::uninitialised(packed.size() + exact.size(), messages::precision::float64);
  const auto bytes = std::as_writable_bytes(out.mutate_doubles());
  std::ranges::copy(std::as_bytes(exact), std::ranges::copy(packed.bytes(), bytes.begin()).out);
  return out;
}

class feedback_learner final : public wrapping_strategy<> {
 public:
  feedback_learner(std::unique_ptr<strategy> inner, const update_codec& codec, fragments parts,
                   messages::node_id self)
      : wrapping_strategy(std::move(inner)), codec_(codec), parts_(parts), self_(self) {}

  proposal propose(messages::round_number round) override {
    proposal out = inner_->propose(round);
    if (out.withheld) return out;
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

void update_codec::keep_exact(std::vector<std::size_t> positions, fragments parts) {
  exact_ = std::make_shared<const std::vector<std::size_t>>(std::move(positions));
  parts_ = parts;
}

tensor update_codec::pack(const tensor& proposed, const tensor& base, messages::node_id sender,
                          messages::round_number round) const {
  if (proposed.size() != base.size() || proposed.precision() != base.precision()) return proposed;
  auto change = tensor::uninitialised(base.size());
  messages::combine(proposed.values(), base.values(), change.mutate(), std::minus<>());
  std::vector<exact_value> exact;
  for (const auto position : exact_ ? *exact_ : std::span<const std::size_t>()) {
    const auto i = position - parts_.begin(round);
    if (position < parts_.begin(round) || i >= base.size()) continue;
    exact.push_back({static_cast<std::uint32_t>(i), proposed.values()[i]});
    change.mutate()[i] = 0;
  }
  const auto bytes =
      messages::compress(change, proposed == base ? messages::one_element : chain_,
                         {.seed = messages::substream(seed_, "update", sender.value, round.value)});
  if (!bytes) return proposed;
  return with_exact_values(tensor_of_bytes(*bytes), exact);
}

tensor update_codec::unpack(const tensor& told, const tensor& base) {
  const auto bytes = bytes_in_tensor(told);
  if (!bytes) return told;
  auto change = messages::decompress(*bytes, {told.bytes().size() - sizeof(double), base.size()});
  if (!change || change->size() != base.size() || change->precision() != base.precision())
    return told;
  const auto sum = change->mutate();
  messages::combine(sum, base.values(), sum, std::plus<>());
  const auto words = (bytes->size() + sizeof(double) - 1) / sizeof(double);
  for (const double& word : told.doubles().subspan(1 + words)) {
    const auto exact = std::bit_cast<exact_value>(word);
    if (exact.position >= sum.size()) return told;
    sum[exact.position] = exact.value;
  }
  return *std::move(change);
}

std::unique_ptr<strategy> with_error_feedback(std::unique_ptr<strategy> inner,
                                              const update_codec& codec, fragments parts,
                                              messages::node_id self) {
  return std::make_unique<feedback_learner>(std::move(inner), codec, parts, self);
}

}  // namespace starling::optimizers
