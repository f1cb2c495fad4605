#include "optimizers/search/shared/journal_bytes.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <cstring>
#include <utility>

#include "messages/codec/decode.hpp"
#include "messages/codec/encode.hpp"
#include "messages/codec/encoded_size.hpp"

namespace starling::optimizers {

namespace {

bool continues_journal(const journal_entry& entry, const journal& before, std::size_t constraints) {
  constexpr std::uint64_t point_number_max = std::uint64_t{1} << 32U;
  const auto& outputs = entry.result.outputs;
  if (outputs.size() != (entry.has_value() ? 1 + constraints : 0) ||
      std::ranges::any_of(outputs, [](auto x) { return std::isnan(x.value()); }) ||
      entry.number == 0 || entry.number >= point_number_max || entry.round == 0 ||
      entry.round > before.size() + 2 || entry.checks > before.size())
    return false;
  return entry.checks == 0 ||
         (before[entry.checks - 1]->has_value() && before[entry.checks - 1]->checks == 0);
}

}  // namespace

std::vector<std::byte> journal_bytes(
    std::span<const std::shared_ptr<const journal_entry>> entries) {
  std::vector<std::byte> bytes;
  for (const auto& entry : entries) {
    const auto size = static_cast<std::uint32_t>(messages::encoded_size(*entry));
    const auto at = bytes.size();
    bytes.resize(at + sizeof(size) + size);
    std::memcpy(&bytes[at], &size, sizeof(size));
    static_cast<void>(messages::encode(*entry, std::span(bytes).last(size)));
  }
  return bytes;
}

bool read_journal(std::span<const std::byte> bytes,
                  std::span<const starling::objective::variable> variables, std::size_t constraints,
                  journal& into) {
  while (!bytes.empty()) {
    std::uint32_t size = 0;
    if (bytes.size() < sizeof(size)) return false;
    std::memcpy(&size, bytes.data(), sizeof(size));
    bytes = bytes.subspan(sizeof(size));
    if (bytes.size() < size) return false;
    auto entry = messages::decode<journal_entry>(bytes.first(size));
    if (!entry || entry->point.precision() != messages::precision::float64 ||
        !accepts(variables, entry->point.doubles()) ||
        !continues_journal(*entry, into, constraints))
      return false;
    into.push_back(std::make_shared<const journal_entry>(*std::move(entry)));
    bytes = bytes.subspan(size);
  }
  return true;
}

}  // namespace starling::optimizers
