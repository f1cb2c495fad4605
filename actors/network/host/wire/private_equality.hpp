#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>

namespace starling::actors {

/// One side of a private equality test: two hosts learn whether they have the same value, and
/// neither gets anything against which it could test further guesses.
///
/// With the value x and the secret scalar a, a host offers a·H(x) in the group ristretto255, and
/// answers the offer B with a·B. The two answers are equal exactly if the values are.
///
/// Paper: Huberman, Franklin and Hogg, "Enhancing privacy and trust in electronic communities",
///        EC 1999.
class private_equality {
 public:
  /// Each answer lets the other side test one guess.
  static constexpr std::size_t offers_max = 8;

  /// The same value and secret give the same offer, so a restart uses up none of `offers_max`.
  private_equality(std::string_view value, std::span<const std::byte> secret);

  /// 64 hexadecimal digits, as is an answer.
  [[nodiscard]] const std::string& offer() const { return offer_; }
  /// None for what is no element of the group, and for a new offer after `offers_max` others.
  [[nodiscard]] std::optional<std::string> answer(std::string_view their_offer);

 private:
  std::array<unsigned char, 32> scalar_{};
  std::string offer_;
  std::set<std::string> answered_;
};

}  // namespace starling::actors
