#pragma once

// Values of variable length in an `optimizers::state`. Each function writes its argument, or reads
// it back. No length is trusted beyond the bytes that are left.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "optimizers/programs/graph/tensor_type.hpp"
#include "optimizers/state.hpp"

namespace starling::programs {

/// Writes `count`, or returns the one that was written. Each item takes at least `item_bytes`.
std::size_t exchange_count(optimizers::state& saved, std::size_t count, std::size_t item_bytes = 1);
void exchange_value(optimizers::state& saved, std::string& text);
void exchange_value(optimizers::state& saved, tensor& numbers);

template <class T>
requires std::is_arithmetic_v<T>
void exchange_value(optimizers::state& saved, T& number) {
  if constexpr (std::is_same_v<T, bool>) {
    std::uint8_t byte = number ? 1 : 0;
    saved.exchange(byte);
    number = byte != 0;
  } else {
    saved.exchange(number);
  }
}

template <class T>
void exchange_value(optimizers::state& saved, std::vector<T>& items) {
  items.resize(exchange_count(saved, items.size()));
  for (auto& item : items) exchange_value(saved, item);
}

template <class Key, class T>
void exchange_value(optimizers::state& saved, std::map<Key, T>& entries) {
  const auto count = exchange_count(saved, entries.size());
  if (saved.reading()) entries.clear();
  auto next = entries.begin();
  for (std::size_t i = 0; i < count; ++i) {
    Key key = saved.reading() ? Key{} : (next++)->first;
    exchange_value(saved, key);
    exchange_value(saved, entries[key]);
  }
}

template <class... T>
void exchange_values(optimizers::state& saved, T&... all) {
  (exchange_value(saved, all), ...);
}

/// Appends `count` numbers of `from`, from `first` on. The shape stays as it is.
void append_numbers(tensor& into, const tensor& from, std::size_t first, std::size_t count);
/// The memory that the numbers of a tensor take.
double memory_bytes(const tensor& numbers);

}  // namespace starling::programs
