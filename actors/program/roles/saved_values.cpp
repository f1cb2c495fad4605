#include "actors/program/roles/saved_values.hpp"

#include <algorithm>
#include <bit>
#include <span>

#include "optimizers/programs/graph/nodes.hpp"

namespace starling::programs {

static_assert(std::endian::native == std::endian::little,
              "messages and snapshots are little endian");

namespace {

/// Reads or writes the numbers that the shape calls for.
template <class T>
void exchange_elements(optimizers::state& saved, const sizes& shape, std::vector<T>& numbers) {
  if (saved.reading()) {
    double count = 1;
    for (const auto size : shape) count *= static_cast<double>(size);
    if (count * sizeof(T) > static_cast<double>(saved.left())) return saved.refuse();
    numbers.resize(static_cast<std::size_t>(count));
  }
  saved.exchange(numbers);
}

void exchange_small_elements(optimizers::state& saved, tensor& numbers, std::uint8_t largest) {
  std::vector<std::uint8_t> bytes(numbers.wholes.begin(), numbers.wholes.end());
  exchange_elements(saved, numbers.shape, bytes);
  if (!saved.reading()) return;
  if (std::ranges::any_of(bytes, [&](auto byte) { return byte > largest; })) saved.refuse();
  numbers.wholes.assign(bytes.begin(), bytes.end());
}

}  // namespace

std::size_t exchange_count(optimizers::state& saved, std::size_t count, std::size_t item_bytes) {
  std::uint32_t stored = saved.reading() ? 0 : static_cast<std::uint32_t>(count);
  saved.exchange(stored);
  if (!saved.reading() || stored <= saved.left() / item_bytes) return stored;
  saved.refuse();
  return 0;
}

void exchange_value(optimizers::state& saved, std::string& text) {
  text.resize(exchange_count(saved, text.size()));
  saved.exchange(std::span<char>(text));
}

void exchange_value(optimizers::state& saved, tensor& numbers) {
  auto elements = numbers.element();
  auto rank = static_cast<std::uint8_t>(numbers.shape.size());
  saved.exchange(elements);
  saved.exchange(rank);
  if (saved.reading()) {
    numbers = {.shape = sizes(rank <= rank_max ? rank : 0)};
    if (rank > rank_max) return saved.refuse();
    numbers.whole = elements != element::float32 && elements != element::float64;
    if (elements != element::float32 && elements != element::int64) numbers.exact = elements;
  }
  saved.exchange(numbers.shape);
  if (std::ranges::any_of(numbers.shape, [](auto size) { return size < 0 || size > INT32_MAX; })) {
    return saved.refuse();
  }
  switch (elements) {
    case element::float32:
      return exchange_elements(saved, numbers.shape, numbers.numbers);
    case element::float64:
      return exchange_elements(saved, numbers.shape, numbers.doubles);
    case element::int64:
      return exchange_elements(saved, numbers.shape, numbers.wholes);
    case element::uint8:
      return exchange_small_elements(saved, numbers, UINT8_MAX);
    case element::boolean:
      return exchange_small_elements(saved, numbers, 1);
  }
  saved.refuse();
}

void append_numbers(tensor& into, const tensor& from, std::size_t first, std::size_t count) {
  const auto append = [&](auto& target, const auto& source) {
    if (source.empty()) return;
    target.insert(target.end(), source.data() + first, source.data() + first + count);
  };
  append(into.numbers, from.numbers);
  append(into.doubles, from.doubles);
  append(into.wholes, from.wholes);
}

double memory_bytes(const tensor& numbers) {
  return static_cast<double>(4 * numbers.numbers.size() + 8 * numbers.doubles.size() +
                             8 * numbers.wholes.size());
}

}  // namespace starling::programs
