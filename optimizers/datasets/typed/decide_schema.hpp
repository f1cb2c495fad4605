#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "messages/types/run_cause.hpp"
#include "optimizers/datasets/typed/profile.hpp"

namespace starling::optimizers {

struct decided_schema {
  std::shared_ptr<const typed_schema> schema;
  /// Shape: classes, over all sites; empty unless all have told theirs.
  std::vector<std::uint64_t> class_counts{};
  std::vector<std::string> remarks{};
  attributions causes{};  ///< Of `remarks`.
};

/// A pure function of the profiles, and of the options that all sites share. With `options.schema`
/// it keeps that one, and says what the sites have beyond it.
///
/// Errors: the sites have different labels; there is one class, or no input.
messages::result<decided_schema, std::string> decide_schema(std::span<const site_profile> sites,
                                                            const starling::dataset::csv& options,
                                                            std::uint64_t seed);

}  // namespace starling::optimizers
