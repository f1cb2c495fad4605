#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <vector>

#include "optimizers/journal.hpp"
#include "optimizers/variables.hpp"

namespace starling::optimizers {

/// Each entry as its length in four bytes, little-endian, and its msgpack.
std::vector<std::byte> journal_bytes(std::span<const std::shared_ptr<const journal_entry>> entries);

/// Appends the entries in `bytes`. For any bytes it returns either true, or false where they are no
/// continuation of `into` for these variables and so many constraints.
[[nodiscard]] bool read_journal(std::span<const std::byte> bytes,
                                std::span<const starling::objective::variable> variables,
                                std::size_t constraints, journal& into);

}  // namespace starling::optimizers
