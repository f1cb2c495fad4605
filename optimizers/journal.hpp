#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <tuple>
#include <vector>

#include "messages/vocabulary/search_messages.hpp"

namespace starling::optimizers {

/// What the repetitions of a point have shown about a value that another party has claimed.
enum class claim_verdict : std::uint8_t {
  open,         ///< More are needed.
  confirmed,    ///< Within the noise that was measured.
  doubtful,     ///< Beyond that noise.
  disproved,    ///< The objective repeats its values exactly, and this is not one.
  unconfirmed,  ///< Too many have failed, or rare noise could explain it.
};
constexpr std::size_t enumerators(claim_verdict /*unused*/) {
  return 5;
}

/// One call of the objective. docs/reference/checkpoint.md has the stored form.
struct journal_entry {
  std::uint64_t number = 0;  ///< Of its point, from 1, in the order in which they were asked for.
  std::uint64_t round = 0;
  std::uint64_t asked = 0;  ///< How many points the population had asked for, with repeats.
  messages::tensor point{};
  messages::evaluation_result result{};
  std::uint32_t node = 0;
  std::string party{};       ///< Who answers for it: a host, or a simulated adversary.
  bool needs_check = false;  ///< It cannot be the result until a check confirms it.
  std::uint64_t checks = 0;  ///< The entry, from 1, whose point it repeats; 0: it is no check.
  claim_verdict verdict = claim_verdict::open;  ///< On that entry, after this one.

  static constexpr auto name = "journal_entry";
  static constexpr auto fields(auto& self) {
    return std::tie(self.number, self.round, self.asked, self.point, self.result, self.node,
                    self.party, self.needs_check, self.checks, self.verdict);
  }
  [[nodiscard]] bool has_value() const { return result.status == messages::evaluation_status::ok; }
};

/// All calls of a search, in the order in which they have ended.
using journal = std::vector<std::shared_ptr<const journal_entry>>;

/// About how much memory a search needs for an entry with so many variables and constraints.
constexpr std::uint64_t journal_entry_bytes(std::size_t numbers) {
  return 600 + sizeof(double) * numbers;
}

/// The sum of the constraints that are above 0; `outputs` begins with the value.
inline double violation_of(std::span<const messages::real> outputs) {
  double sum = 0;
  for (std::size_t i = 1; i < outputs.size(); ++i)
    sum += outputs[i].value() > 0 ? outputs[i].value() : 0;
  return sum;
}

}  // namespace starling::optimizers
