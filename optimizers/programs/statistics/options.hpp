#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

// The options of a bundled program are texts, as typed on the command line. Every function here
// throws std::invalid_argument with the option's name and what it accepts.

namespace starling::programs {

/// By name without dashes: {"formula", {"died ~ age"}}, {"levels", {"sex=f,m", "arm=a,b"}}.
using bundled_options = std::map<std::string, std::vector<std::string>>;

struct option_description {
  enum class use : unsigned char { optional, required, repeated, flag };

  std::string name;
  std::string placeholder;  ///< For the help: "N". A flag has none, and is "true" or "false".
  std::string help;
  std::string default_value{};
  use kind = use::optional;
};

/// Returns `given` with the defaults added. Rejects unknown, missing and repeated options.
bundled_options complete_options(const std::vector<option_description>& accepted,
                                 bundled_options given);

/// Returns the values of an option; none if it is not given.
std::vector<std::string> option_values(const bundled_options& options, const std::string& name);
/// Returns the value of an option; empty if it is not given.
std::string option_text(const bundled_options& options, const std::string& name);
std::string option_choice(const bundled_options& options, const std::string& name,
                          const std::vector<std::string>& choices);
bool option_flag(const bundled_options& options, const std::string& name);
std::size_t option_integer(const bundled_options& options, const std::string& name, std::size_t min,
                           std::size_t max);
double option_real(const bundled_options& options, const std::string& name, double min, double max);
/// Distinct names, separated by commas. A name with a comma is written in double quotes.
std::vector<std::string> option_names(const bundled_options& options, const std::string& name);

/// Finite numbers separated by commas. `option` is the name for errors.
std::vector<double> parse_numbers(const std::string& option, std::string_view text);

inline constexpr std::size_t grid_points_max = 10'000;
/// Increasing numbers: "1,2,5", or "FIRST:LAST:STEP".
std::vector<double> parse_grid(const std::string& option, std::string_view text);

/// The categories of each categorical column. The first is the reference.
using declared_levels = std::map<std::string, std::vector<std::string>>;

/// The `levels` of a whole study. An analysis takes those of the columns that it uses.
inline constexpr const char* study_levels = "study-levels";

/// Reads `--levels COLUMN=a,b`. Each column must be one of `used`. A derived column of texts needs
/// none.
declared_levels option_levels(const bundled_options& options, const std::vector<std::string>& used);
/// Reads `--breaks COLUMN=GRID`. Each column must be one of `used`.
std::map<std::string, std::vector<double>> option_breaks(const bundled_options& options,
                                                         const std::vector<std::string>& used);

/// The values of an option that reads COLUMN=TEXT, by column. A column's name may contain =.
std::map<std::string, std::string> option_by_column(const bundled_options& options,
                                                    const std::string& name,
                                                    const std::vector<std::string>& used);

}  // namespace starling::programs
