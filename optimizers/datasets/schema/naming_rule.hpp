#pragma once

#include <cstddef>
#include <set>
#include <span>
#include <string>
#include <utility>

namespace starling::optimizers {

/// The inputs and classes of a model that the sites already share.
struct shared_names {
  std::span<const std::string> inputs{};
  std::span<const std::string> classes{};
};

/// Decides which categories and classes a site names to the others. `smallest_cell` does not apply
/// to those in `shared`, however the site spells them; `told_rows_min` applies to all.
class naming_rule {
 public:
  naming_rule(std::size_t smallest_cell, const shared_names& shared);

  /// `input` is a name such as "sex=f".
  [[nodiscard]] bool is_shared(const std::string& input) const;
  [[nodiscard]] bool allows_category(const std::string& input, std::size_t rows) const;
  [[nodiscard]] bool allows_class(const std::string& name, std::size_t rows) const;

 private:
  std::size_t smallest_cell_;
  std::set<std::pair<std::string, std::string>> categories_;
  std::set<std::string> classes_;
};

}  // namespace starling::optimizers
