#pragma once

#include <span>
#include <string>

#include "actors/core/identity/setting_lines.hpp"
#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"

// Examples that a program has in memory are final: hosts cannot agree on how to read them, only
// check that they mean the same.

namespace starling::actors {

/// What a host tells the others of its examples: their size, names and scaling, and with
/// `counts_classes` how many it has of each class.
std::string example_form(const optimizers::data_split& examples, bool counts_classes);

struct told_example_form {
  std::string host;
  std::string form;  ///< Any text.
};

/// `own` with as many classes as any host has, and with their counts if all have told them.
///
/// Errors: one sentence that names the host and what differs.
messages::result<optimizers::data_split, std::string> fit_to_forms(
    optimizers::data_split own, std::span<const told_example_form> forms);

}  // namespace starling::actors
