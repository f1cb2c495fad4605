#include "optimizers/core/data/table_reader.hpp"

#include <algorithm>
#include <cmath>
#include <set>

#include "messages/text/printable.hpp"

namespace starling::optimizers {

namespace {

struct value_extent {
  std::size_t count = 0;
  double low = HUGE_VAL;
  double high = -HUGE_VAL;
  double magnitude = 0;  ///< The mean absolute value.

  explicit value_extent(std::span<const double> values) {
    for (const double x : values) {
      if (std::isnan(x)) continue;
      ++count;
      low = std::min(low, x);
      high = std::max(high, x);
      magnitude += (std::abs(x) - magnitude) / static_cast<double>(count);
    }
  }
};

bool is_within_factor(double a, double b, double factor) {
  return a <= factor * b && b <= factor * a;
}

bool fits_centre_alone(const value_extent& own, const value_extent& other, double centre) {
  constexpr std::size_t values_min = 10;
  const double margin = 1e-6 * (own.high - own.low);  // for the rounding of the centre
  const bool fits = own.count >= values_min && own.low + margin < centre &&
                    centre < own.high - margin &&
                    is_within_factor(own.magnitude, std::abs(centre), 10);
  const bool is_apart = other.low >= own.high || other.high <= own.low ||
                        !is_within_factor(own.magnitude, other.magnitude, 1000);
  return fits && other.count >= values_min && is_apart;
}

}  // namespace

std::string reader_text(reader_version version) {
  return version == reader_version::unspecified ? "auto"
                                                : std::to_string(static_cast<int>(version));
}

messages::result<reader_version, std::string> parse_reader(std::string_view text) {
  for (const auto one :
       {reader_version::unspecified, reader_version::v1, reader_version::v2, reader_version::v3}) {
    if (text == reader_text(one)) return one;
  }
  return messages::failure{"unknown table reader '" +
                           messages::printable(std::string(text.substr(0, 20))) +
                           "' (accepted: 1, 2, 3); a later one needs a later release of Starling"};
}

reader_version reader_of(const starling::dataset::options& data) {
  if (const auto* table = std::get_if<starling::dataset::csv>(&data)) return table->reader;
  if (const auto* texts = std::get_if<starling::dataset::sentences>(&data)) return texts->reader;
  return reader_version::unspecified;
}

void set_reader(starling::dataset::options& data, reader_version version) {
  if (auto* table = std::get_if<starling::dataset::csv>(&data)) table->reader = version;
  if (auto* texts = std::get_if<starling::dataset::sentences>(&data)) texts->reader = version;
}

bool are_same_values(std::span<const double> a, std::span<const double> b) {
  const double tolerance = 1e-6 * value_extent(a).magnitude;
  return std::ranges::equal(a, b, [tolerance](double x, double y) {
    if (std::isnan(x) || std::isnan(y)) return std::isnan(x) && std::isnan(y);
    return x == y || std::abs(x - y) <= std::max(tolerance, 1e-6 * std::abs(x));
  });
}

reader_version infer_reader(std::span<const reader_difference> differences) {
  std::set<reader_version> shown;
  for (const auto& one : differences) {
    const value_extent first(one.v1), second(one.v2);
    if (fits_centre_alone(first, second, one.training_centre)) shown.insert(reader_version::v1);
    if (fits_centre_alone(second, first, one.training_centre)) shown.insert(reader_version::v2);
  }
  return shown.size() == 1 ? *shown.begin() : reader_version::unspecified;
}

std::string column_or_table(const std::string& column) {
  return column.empty() ? "the table" : "column '" + messages::printable(column) + "'";
}

std::string unknown_reader_error(const std::string& stored, const std::string& column) {
  return stored + " does not show which release wrote it, and releases read " +
         column_or_table(column) +
         " differently\nhint: add --set data.reader=1 if it is from 0.3.0 or earlier, and "
         "otherwise --set data.reader=2; a site gives its data set the key reader in site.yaml";
}

std::string other_reader_error(const std::string& host, reader_version theirs,
                               const std::string& column) {
  return "host " + host + " has table reader " + reader_text(theirs) +
         ", and the readers differ in " + column_or_table(column) +
         "\nhint: give all hosts the same starting model or data.reader; a site's is the key "
         "reader of its data set in site.yaml";
}

std::string inferred_reader_remark(reader_version version, const std::string& column) {
  return "read with data.reader " + reader_text(version) + ": the model records no reader, and " +
         column_or_table(column) + " fits its training data only with this one";
}

std::string ignored_reader_warning(reader_version recorded, reader_version given) {
  if (recorded == given || recorded == reader_version::unspecified ||
      given == reader_version::unspecified)
    return {};
  return "data.reader " + reader_text(given) + " is ignored: the model was trained with reader " +
         reader_text(recorded);
}

}  // namespace starling::optimizers
