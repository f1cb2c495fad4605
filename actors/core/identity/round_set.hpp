#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <tuple>
#include <vector>

namespace starling::actors {

/// A set of rounds. Memory: two numbers for each run of consecutive ones.
class round_set {
 public:
  /// Adds the rounds from `first` to `last`. Returns whether any was new.
  bool insert(std::uint64_t first, std::uint64_t last);
  bool insert(const round_set& other);

  [[nodiscard]] bool empty() const { return bounds_.empty(); }
  /// How many there are up to `last`.
  [[nodiscard]] std::uint64_t count(std::uint64_t last = UINT64_MAX) const;
  [[nodiscard]] std::uint64_t last() const { return empty() ? 0 : bounds_.back(); }
  /// Those that `other` lacks.
  [[nodiscard]] round_set without(const round_set& other) const;
  /// False for a decoded one whose runs overlap, are out of order, or leave 1 to `last`.
  [[nodiscard]] bool is_valid(std::uint64_t last) const;

  struct weighted {
    const round_set* rounds = nullptr;
    std::size_t weight = 0;
  };
  /// The rounds that sets of more than `doubted` weight contain.
  [[nodiscard]] static round_set backed_by(std::span<const weighted> claims, std::size_t doubted);

  /// "1 5 8 8": the first and the last round of each run.
  [[nodiscard]] std::string to_text() const;
  [[nodiscard]] static round_set from_text(const std::string& text);

  bool operator==(const round_set&) const = default;
  static constexpr auto name = "round_set";
  static constexpr auto fields(auto& self) { return std::tie(self.bounds_); }

 private:
  std::vector<std::uint64_t> bounds_;  ///< The first and the last round of each run, ascending.
};

}  // namespace starling::actors
