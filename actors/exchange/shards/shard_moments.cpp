#include "actors/exchange/shards/shard_moments.hpp"

#include <tuple>

#include "actors/core/checkpoint/archive.hpp"

namespace starling::actors {

using messages::tensor;

void shard_moments::split(std::size_t fragment, const optimizers::server_memory& whole,
                          const shard_layout& layout, std::span<const std::uint32_t> owned) {
  for (const auto shard : owned) {
    // A view would keep the whole storage alive.
    const auto copy = [&](const tensor& all) {
      return all.size() == layout.elements ? tensor(layout.slice(all, shard).values()) : tensor();
    };
    of(fragment, shard) = {copy(whole.first), copy(whole.second), whole.steps};
  }
}

void shard_moments::retain(std::size_t fragment, const std::function<bool(std::uint32_t)>& kept) {
  std::erase_if(held_, [&](const auto& entry) {
    return entry.first.first == fragment && !kept(entry.first.second);
  });
}

std::size_t shard_moments::bytes() const {
  std::size_t total = 0;
  for (const auto& [key, one] : held_)
    total += one.first.bytes().size() + one.second.bytes().size();
  return total;
}

void shard_moments::exchange(archive& a) {
  std::map<std::pair<std::uint64_t, std::uint32_t>, std::tuple<tensor, tensor, std::uint64_t>> all;
  for (const auto& [key, one] : held_) all[key] = {one.first, one.second, one.steps};
  a(all);
  if (!a.reading()) return;
  held_.clear();
  for (const auto& [key, one] : all) {
    const auto& [first, second, steps] = one;
    if (first.precision() != messages::precision::float32 ||
        second.precision() != messages::precision::float32) {
      return a.reject();
    }
    held_[key] = {first, second, steps};
  }
}

}  // namespace starling::actors
