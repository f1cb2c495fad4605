#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "optimizers/datasets/typed/profile.hpp"

namespace starling::optimizers {

/// What the sites say of one column. Its answers withstand `liars` false claims.
class column_claims {
 public:
  struct claim {
    const site_profile* site;
    const column_profile* column;
  };
  struct scale {
    double centre = 0;
    double width = 0;  ///< 0: it is constant, or nobody has told.
  };

  column_claims(std::string name, std::size_t liars) : name_(std::move(name)), liars_(liars) {}

  void add(const site_profile& site, const column_profile& column);

  [[nodiscard]] const std::string& name() const { return name_; }
  /// Of the sites that use the column.
  [[nodiscard]] std::span<const claim> all() const { return claims_; }

  [[nodiscard]] std::size_t count(column_profile::trait one) const;
  /// Whether all honest sites that have values say so, except those with too few rows to tell.
  [[nodiscard]] bool all_say(column_profile::trait one) const;
  [[nodiscard]] column_type type() const;
  /// That of most sites.
  [[nodiscard]] std::string unit() const;
  /// Of all rows together. `is_range`: the claims are least values and ranges.
  [[nodiscard]] scale pooled(bool is_range) const;
  /// By site, its levels in the spelling of most sites.
  [[nodiscard]] std::vector<std::vector<std::string>> spelled_levels() const;

 private:
  [[nodiscard]] bool has_several_units() const;

  std::string name_;
  std::size_t liars_;
  std::vector<claim> claims_;
};

/// The columns of all sites, in the order in which they first occur. The pointers are into `sites`.
std::vector<column_claims> claims_by_column(std::span<const site_profile> sites, std::size_t liars);

/// Takes each site's first level, then each site's second, up to `most`, and sorts them.
std::vector<std::string> merge_levels(const std::vector<std::vector<std::string>>& by_site,
                                      std::size_t most);

/// Moves the `liars` highest and lowest values to the nearest of the others.
void winsorise(std::vector<double>& values, std::size_t liars);

}  // namespace starling::optimizers
