#include "optimizers/backends/devices/training/pass_table.hpp"

#include <algorithm>
#include <utility>

#include "messages/assertion.hpp"

namespace starling::optimizers::devices {

std::size_t pass_table::sizes::bytes() const {
  return ((nodes + 1 + passes) * sizeof(pass_entry)) + ((results + rows) * sizeof(float));
}

pass_table::pass_table(address first, const sizes& counts)
    : first_(first),
      masked_(first + (counts.nodes * sizeof(pass_entry))),
      next_entry_(masked_ + sizeof(pass_entry)),
      results_(next_entry_ + (counts.passes * sizeof(pass_entry))),
      next_row_(result(counts.results)),
      bytes_(counts.bytes()) {
  const pass_entry masked{.next = masked_};
  for (address at = first; at <= masked_; at += sizeof(pass_entry)) {
    write(at, std::as_bytes(std::span(&masked, 1)));
    if (at < masked_) last_entries_.push_back(at);
  }
}

void pass_table::append(std::size_t node, pass_entry entry) {
  STARLING_ASSERT(next_entry_ < results_, "a table has too many passes");
  const address own = std::exchange(next_entry_, next_entry_ + sizeof(pass_entry));
  entry.next = masked_;
  write(own, std::as_bytes(std::span(&entry, 1)));
  const address before = std::exchange(last_entries_.at(node), own);
  write(before + offsetof(pass_entry, next), std::as_bytes(std::span(&own, 1)));
}

address pass_table::add_rows(std::span<const std::uint32_t> rows) {
  write(next_row_, std::as_bytes(rows));
  return std::exchange(next_row_, next_row_ + rows.size_bytes());
}

address pass_table::result(std::size_t index) const {
  return results_ + (index * sizeof(float));
}

void pass_table::write(address to, std::span<const std::byte> from) {
  STARLING_ASSERT(to - first_ + from.size() <= bytes_.size(), "a table is too small");
  std::ranges::copy(from, bytes_.data() + (to - first_));
}

}  // namespace starling::optimizers::devices
