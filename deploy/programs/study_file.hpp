#pragma once

#include <filesystem>

#include "optimizers/programs/bundled/catalogue.hpp"

namespace starling::deploy {

// These throw std::invalid_argument.

bool is_study_file(const std::string& name);

/// The options of the program `study`: docs/reference/programs/studies.md. `name` stands for the
/// text in errors.
programs::bundled_options parse_study(const std::string& text, const std::string& name);

/// The bytes of a bundled program or a study file. It reads the results that the option `model`
/// names, so that the file needs nothing else.
std::string build_named_program(const std::string& name, programs::bundled_options options);

}  // namespace starling::deploy
