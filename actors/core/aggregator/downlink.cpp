#include "actors/core/aggregator/downlink.hpp"

#include <algorithm>
#include <functional>
#include <span>
#include <utility>

#include "messages/codec/encoded_size.hpp"
#include "messages/compression/combine.hpp"
#include "messages/compression/compress.hpp"
#include "messages/types/random.hpp"

namespace starling::actors {

downlink::downlink(const options& how, const messages::tensor& initial)
    : how_(how), oldest_{initial.digest()}, held_(how.children, version_), sent_(held_) {}

messages::tensor downlink::advance(const messages::tensor& present, messages::tensor wanted,
                                   messages::round_number round) {
  if (residual_.size() != wanted.size()) residual_ = messages::tensor(wanted.size());
  const auto first = how_.parts.begin(round);
  const auto size = how_.parts.size(round);
  const auto before = present.values().subspan(first, size);
  const auto owed = residual_.mutate().subspan(first, size);
  auto change = messages::tensor::uninitialised(size);
  const auto sum = change.mutate();
  messages::combine(wanted.values().subspan(first, size), before, sum, std::minus<>());
  messages::combine(sum, owed, sum, std::plus<>());
  const std::span exact(std::ranges::lower_bound(how_.exact, first),
                        std::ranges::lower_bound(how_.exact, first + size));
  for (const auto i : exact) sum[i - first] = 0;
  auto next = compress(change, present, round, how_.chain);
  if (next && !exact.empty()) {
    messages::tensor exact_change(size);
    for (const auto i : exact)
      exact_change.mutate()[i - first] = wanted.values()[i] - next->values()[i];
    const double kept =
        std::min(1.0, static_cast<double>(exact.size() + 1) / static_cast<double>(size));
    next =
        compress(exact_change, *next, round, {.sparse = messages::sparsifier::top_k, .kept = kept});
  }
  if (!next) {
    residual_ = {};
    replace(wanted);
    return wanted;
  }
  messages::combine(next->values().subspan(first, size), before, owed, std::minus<>());
  messages::combine(change.values(), owed, owed, std::minus<>());
  for (const auto i : exact) owed[i - first] = 0;
  return *std::move(next);
}

/// Logs the compressed change and returns the model that it leads to; none if that is not finite.
std::optional<messages::tensor> downlink::compress(const messages::tensor& change,
                                                   const messages::tensor& present,
                                                   messages::round_number round,
                                                   const messages::compression_chain& chain) {
  const auto bytes = messages::compress(change, chain.for_error_feedback(),
                                        {messages::substream(how_.seed, "downlink", round.value)});
  if (!bytes) return std::nullopt;
  const auto* begin = reinterpret_cast<const std::uint8_t*>(bytes->data());
  optimizers::model_change step{how_.parts.begin(round), {begin, begin + bytes->size()}, {}};
  auto next = optimizers::apply_change(step, present);
  if (!next || !next->all_finite()) return std::nullopt;
  step.result = {next->digest()};
  record(std::move(step));
  return next;
}

void downlink::append(const optimizers::model_changes& changes) {
  const auto known = optimizers::steps_before(changes, digest_before(log_.size()));
  if (!known) return;
  for (const auto& step : std::span(changes.steps).subspan(*known)) record(step);
}

void downlink::replace(const messages::tensor& model) {
  const optimizers::model_digest digest{model.digest()};
  if (digest == digest_before(log_.size())) return;
  oldest_ = digest;
  log_.clear();
  packed_.clear();
  ++version_;
}

/// Drops the oldest changes until all together are smaller than the model.
void downlink::record(optimizers::model_change change) {
  log_.push_back(std::move(change));
  packed_.clear();
  ++version_;
  std::size_t bytes = 0;
  for (const auto& step : log_) bytes += messages::encoded_size(step);
  while (log_.size() > optimizers::model_changes_max ||
         (!log_.empty() && bytes >= how_.parts.dimension * sizeof(float))) {
    bytes -= messages::encoded_size(log_.front());
    oldest_ = log_.front().result;
    log_.pop_front();
  }
}

std::optional<messages::tensor> downlink::changes_for(std::size_t child) {
  sent_.at(child) = version_;
  const auto held = held_.at(child);
  if (held == no_version || version_ - held > log_.size()) return std::nullopt;
  const std::size_t lacking = version_ - held;
  auto& packed = packed_[lacking];
  if (packed.empty()) {
    packed =
        optimizers::pack_changes({digest_before(log_.size() - lacking),
                                  {log_.end() - static_cast<std::ptrdiff_t>(lacking), log_.end()}});
  }
  if (packed.bytes().size() >= how_.parts.dimension * sizeof(float)) return std::nullopt;
  return packed;
}

void downlink::correct(std::size_t child, const optimizers::model_digest& held) {
  auto& version = held_.at(child);
  version = no_version;
  for (std::size_t index = 0; index <= log_.size(); ++index) {
    if (digest_before(index) == held) version = version_ - (log_.size() - index);
  }
}

const optimizers::model_digest& downlink::digest_before(std::size_t index) const {
  return index == 0 ? oldest_ : log_[index - 1].result;
}

}  // namespace starling::actors
