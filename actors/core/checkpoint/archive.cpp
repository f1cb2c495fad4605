#include "actors/core/checkpoint/archive.hpp"

#include <algorithm>

namespace starling::actors {

void archive::raw(std::span<std::byte> part) {
  if (!reading_) {
    written_.insert(written_.end(), part.begin(), part.end());
    return;
  }
  if (failed_ || part.size() > unread_.size()) return reject();
  std::ranges::copy(unread_.first(part.size()), part.begin());
  unread_ = unread_.subspan(part.size());
}

std::size_t archive::length(std::size_t count) {
  std::uint64_t stored = count;
  one(stored);
  if (reading_ && stored > unread_.size()) reject();
  return failed_ ? 0 : static_cast<std::size_t>(stored);
}

bool archive::flag(bool yes) {
  std::uint8_t stored = yes ? 1 : 0;
  one(stored);
  if (stored > 1) reject();
  return stored == 1 && !failed_;
}

void archive::one(messages::node_id& x) {
  one(x.value);
  if (x.value >= members_) reject();
}

void archive::one(messages::refusal& x) {
  raw(std::as_writable_bytes(std::span(&x, 1)));
  if (static_cast<std::size_t>(x) >= messages::refusal_kinds) reject();
}

/// Its number among the tensors, from 1, or 0 if it is empty; the first time also its content.
void archive::one(messages::tensor& x) {
  std::uint64_t number = 0;
  if (!reading_ && !x.empty()) {
    const std::pair range(x.bytes().data(), x.size());
    number = tensor_numbers_.try_emplace(range, tensors_.size() + 1).first->second;
  }
  one(number);
  if (number > tensors_.size() + 1) return reject();
  if (number <= tensors_.size()) {
    if (reading_) x = number == 0 ? messages::tensor() : tensors_[number - 1];
    return;
  }
  const bool wide = flag(x.precision() == messages::precision::float64);
  const auto size = length(x.size());
  if (!reading_) {
    written_.insert(written_.end(), x.bytes().begin(), x.bytes().end());
  } else if (wide) {
    x = messages::tensor::uninitialised(size, messages::precision::float64);
    raw(std::as_writable_bytes(x.mutate_doubles()));
  } else {
    x = messages::tensor::uninitialised(size);
    raw(std::as_writable_bytes(x.mutate()));
  }
  tensors_.push_back(x);
}

void archive::one(messages::shared_bytes& x) {
  std::vector<std::byte> bytes;
  if (!reading_) bytes.assign(x.bytes().begin(), x.bytes().end());
  one(bytes);
  if (reading_) x = messages::shared_bytes(bytes);
}

void archive::one(messages::contribution& x) {
  auto& [sender, parameters, samples, weight, score, behind] = x;
  (*this)(sender, parameters, samples, weight, score, behind);
}

void archive::one(messages::combination& x) {
  auto& [parameters, samples, score, heard, judgements, weights] = x;
  (*this)(parameters, samples, score, heard, judgements, weights);
}

void archive::one(messages::judgement& x) {
  auto& [peer, why, measured, limit] = x;
  (*this)(peer, why, measured, limit);
}

void archive::one(std::string& x) {
  x.resize(length(x.size()));
  raw(std::as_writable_bytes(std::span(x)));
}

void archive::one(std::vector<std::byte>& x) {
  x.resize(length(x.size()));
  raw(x);
}

void archive::one(std::vector<bool>& x) {
  const auto count = length(x.size());
  if (!x.empty() && x.size() != count) return reject();
  x.resize(count);
  for (std::size_t i = 0; i < count; ++i) x[i] = flag(x[i]);
}

void archive::one(std::shared_ptr<const aggregation::attack>& x) {
  if (!flag(x != nullptr)) return x.reset();
  auto memory = reading_ ? std::vector<double>() : x->memory();
  one(memory);
  if (!reading_) return;
  x = attack_ && !memory.empty() ? attack_->recall(memory) : attack_;
  if (!x) reject();
}

}  // namespace starling::actors
