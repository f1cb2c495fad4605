#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "optimizers/options.hpp"

namespace starling::objective {

variable real(std::string name, double low, double high);
variable logarithmic(std::string name, double low, double high);
variable integer(std::string name, std::int64_t low, std::int64_t high);
variable categorical(std::string name, const std::vector<std::string>& values);
variable fixed(std::string name, double value);

}  // namespace starling::objective

namespace starling::optimizers {

using variable_value = std::variant<double, std::int64_t, std::string>;

/// The shortest text that reads back as the same number.
std::string shortest_text(double number);
bool is_json_number(std::string_view text);

/// What is wrong with one variable, or with the names of all; empty: nothing.
std::string fault_of(const starling::objective::variable& one);
std::string fault_of_names(std::span<const starling::objective::variable> variables,
                           std::span<const std::string> constraints);

/// Whether the variable can have this coordinate. The functions below need that.
bool accepts(const starling::objective::variable& one, double coordinate);
bool accepts(std::span<const starling::objective::variable> variables,
             std::span<const double> point);

variable_value value_of(const starling::objective::variable& one, double coordinate);
/// A level as it was written, and a number with all its digits.
std::string text_of(const starling::objective::variable& one, double coordinate);
/// "1 to 8, whole".
std::string range_text(const starling::objective::variable& one);

/// The one coordinate of a fixed variable: its number, or 0 for a text.
double fixed_coordinate(const starling::objective::variable& one);

}  // namespace starling::optimizers
