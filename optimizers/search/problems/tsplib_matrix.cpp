#include "optimizers/search/problems/tsplib_matrix.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <iterator>
#include <optional>
#include <utility>

namespace starling::optimizers {
namespace {

using messages::failure;

/// Which distances a file lists, row by row: those beside the diagonal, and perhaps the diagonal.
struct matrix_format {
  enum class part : unsigned char { all, above, below };
  std::string_view name;
  part listed = part::all;
  bool diagonal = true;
};

// A column of the upper part is a row of the lower one.
constexpr std::array matrix_formats{
    matrix_format{"FULL_MATRIX", matrix_format::part::all, true},
    matrix_format{"UPPER_ROW", matrix_format::part::above, false},
    matrix_format{"LOWER_ROW", matrix_format::part::below, false},
    matrix_format{"UPPER_DIAG_ROW", matrix_format::part::above, true},
    matrix_format{"LOWER_DIAG_ROW", matrix_format::part::below, true},
    matrix_format{"UPPER_COL", matrix_format::part::below, false},
    matrix_format{"LOWER_COL", matrix_format::part::above, false},
    matrix_format{"UPPER_DIAG_COL", matrix_format::part::below, true},
    matrix_format{"LOWER_DIAG_COL", matrix_format::part::above, true},
};

/// As far as programs agree that compute a distance twice.
constexpr double symmetry_tolerance = 1e-9;

class matrix_reader {
 public:
  matrix_reader(tsplib_text& text, std::size_t cities, const matrix_format& format)
      : text_(text), cities_(cities), format_(format) {}

  messages::result<listed_distances, data_error> read() {
    using part = matrix_format::part;
    const std::uint64_t n = cities_;
    const std::uint64_t pairs = n * (n - 1) / 2;
    const bool all = format_.listed == part::all;
    const std::uint64_t numbers = (all ? 2 * pairs : pairs) + (format_.diagonal ? n : 0);
    if (!text_.may_hold(numbers)) {
      return failure{
          text_.error(std::to_string(numbers) + " distances", "a file too short for them")};
    }
    pairs_.resize(pairs);
    for (std::size_t i = 0; i < cities_; ++i) {
      const std::size_t beside = format_.diagonal ? 0 : 1;
      const std::size_t first = format_.listed == part::above ? i + beside : 0;
      const std::size_t last = format_.listed == part::below ? i + 1 - beside : cities_;
      for (std::size_t j = first; j < last; ++j) {
        if (auto wrong = read_distance(i, j)) return failure{*std::move(wrong)};
      }
    }
    return counted();
  }

 private:
  double& between(std::size_t i, std::size_t j) {
    const auto [low, high] = std::minmax(i, j);
    return pairs_[high * (high - 1) / 2 + low];
  }

  std::optional<data_error> read_distance(std::size_t i, std::size_t j) {
    const auto value = text_.next_real();
    if (i == j) {  // Files have all sorts of numbers here, none of which means anything.
      return value ? std::nullopt : std::optional(text_.unexpected("a number"));
    }
    if (!value || *value < 0 || *value > listed_distance_max) {
      return text_.unexpected("a distance from 0 to " + std::to_string(listed_distance_max));
    }
    double& there = between(i, j);
    const bool again = format_.listed == matrix_format::part::all && j < i;
    if (again && std::abs(there - *value) > symmetry_tolerance * there) {
      char digits[32];
      const auto end = std::to_chars(std::begin(digits), std::end(digits), there).ptr;
      return text_.unexpected(std::string(digits, end) + ", the distance of cities " +
                              std::to_string(j + 1) + " and " + std::to_string(i + 1));
    }
    there = *value;
    return std::nullopt;
  }

  [[nodiscard]] bool whole_in(std::int32_t parts) const {
    return std::ranges::all_of(pairs_, [parts](double distance) {
      const double count = distance * parts;
      return std::abs(count - std::round(count)) <= symmetry_tolerance * std::max(count, 1.0);
    });
  }

  listed_distances counted() {
    listed_distances out;
    const double longest = std::ranges::max(pairs_);
    constexpr std::int32_t parts_max = 100'000'000;
    while (out.parts < parts_max && 10.0 * out.parts * longest <= listed_distance_max &&
           !whole_in(out.parts)) {
      out.parts *= 10;
    }
    out.all.resize(cities_ * cities_);
    for (std::size_t i = 1; i < cities_; ++i) {
      for (std::size_t j = 0; j < i; ++j) {
        out.all[i * cities_ + j] = out.all[j * cities_ + i] =
            static_cast<std::int32_t>(std::lround(between(i, j) * out.parts));
      }
    }
    return out;
  }

  tsplib_text& text_;
  std::size_t cities_;
  const matrix_format& format_;
  std::vector<double> pairs_;  ///< Each two cities once, the lower part row by row.
};

}  // namespace

std::string matrix_format_names() {
  std::string out;
  for (const auto& one : matrix_formats) {
    if (!out.empty()) out += &one == &matrix_formats.back() ? " or " : ", ";
    out += one.name;
  }
  return out;
}

bool is_matrix_format(std::string_view name) {
  return std::ranges::count(matrix_formats, name, &matrix_format::name) > 0;
}

messages::result<listed_distances, data_error> read_distances(tsplib_text& text, std::size_t cities,
                                                              std::string_view format) {
  const auto* found = std::ranges::find(matrix_formats, format, &matrix_format::name);
  return matrix_reader(text, cities, *found).read();
}

}  // namespace starling::optimizers
