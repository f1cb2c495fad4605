#include "optimizers/datasets/table/separator.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "optimizers/core/data/typed_number.hpp"

namespace starling::optimizers {
namespace {

/// How well a separator fits, by the fields of the records that are as wide as most.
struct fit {
  char separator;
  double numbers;   ///< Their share.
  double measured;  ///< The same, those with a unit among them.
  bool parts_all;   ///< Every record has that width, also the first.
};

bool is_number(std::string_view field) {
  return read_number(field, '.') || read_number(field, ',');
}

/// Blanks that stand before units, not between columns, leave "kg;ash".
bool holds_separator(std::string_view field) {
  return field.find_first_of(",;|") != field.npos && !is_number(field);
}

/// Nothing where it does not part most records alike.
std::optional<fit> try_separator(std::string_view text, table_place from, char separator) {
  const auto sample = look_at(text, separator, from);
  std::size_t alike = 0;
  std::size_t numbers = 0;
  std::size_t measured = 0;
  std::size_t unparted = 0;
  std::size_t judged = 0;
  for (const auto& record : sample.records) {
    if (record.fields.size() != sample.width) continue;
    ++alike;
    // The first may be a header, which has no numbers.
    if (&record == &sample.records.front() && sample.records.size() > 1) continue;
    ++judged;
    for (const auto& field : record.fields) {
      const bool plain = is_number(field);
      numbers += plain ? 1 : 0;
      measured += plain || is_number(take_unit(field).number) ? 1 : 0;
    }
    unparted += separator == ' ' && std::ranges::any_of(record.fields, holds_separator) ? 1 : 0;
  }
  if (sample.width < 2 || alike * 2 < sample.records.size()) return std::nullopt;
  if (unparted * 2 > alike) return std::nullopt;
  const auto all = static_cast<double>(judged * sample.width);
  return fit{separator, static_cast<double>(numbers) / all, static_cast<double>(measured) / all,
             alike == sample.records.size()};
}

/// Whether each line has the same number of tabs, and no field between them has several numbers.
bool is_parted_by_tabs(std::string_view text, table_place from) {
  const auto sample = look_at(text, '\t', from);
  const auto has_numbers = [](const std::string& field) {
    const auto blank = field.find(' ');
    return blank != field.npos && !is_number(field) && is_number(field.substr(0, blank)) &&
           is_number(field.substr(field.rfind(' ') + 1));
  };
  return sample.width > 1 && std::ranges::all_of(sample.records, [&](const auto& record) {
           const bool lacks_index_name =
               &record == sample.records.data() && record.fields.size() + 1 == sample.width;
           return (record.fields.size() == sample.width || record.fields.size() == 1 ||
                   lacks_index_name) &&
                  std::ranges::none_of(record.fields, has_numbers);
         });
}

}  // namespace

std::size_t table_sample::record::filled() const {
  return fields.size() - static_cast<std::size_t>(std::ranges::count(fields, std::string()));
}

table_sample look_at(std::string_view text, char separator, table_place from) {
  constexpr std::size_t records_max = 100;
  constexpr std::size_t bytes_max = std::size_t{1} << 20U;
  table_sample out;
  table_records records(text, separator, from);
  std::map<std::size_t, std::size_t> widths;
  while (out.records.size() < records_max && records.place().offset - from.offset < bytes_max) {
    const auto more = records.next();
    if (!more || !*more) break;
    auto& record = out.records.emplace_back();
    record.place = records.place();
    for (std::size_t i = 0; i < records.columns(); ++i)
      record.fields.emplace_back(records.field(i));
    const std::size_t count = ++widths[records.columns()];
    if (count >= widths[out.width]) out.width = records.columns();
  }
  return out;
}

messages::result<char, table_fault> find_separator(std::string_view text, table_place from,
                                                   reader_version reader) {
  std::vector<fit> fits;
  for (const char separator : {',', ';', '\t', '|'}) {
    if (const auto one = try_separator(text, from, separator)) fits.push_back(*one);
  }
  const bool by_numbers_alone = reader == reader_version::v1;
  // Decimal commas leave more numbers than a sign that has empty cells or words between it.
  if (!by_numbers_alone && fits.size() > 1 && fits[0].separator == ',' && !fits[0].parts_all &&
      std::ranges::any_of(fits, &fit::parts_all))
    fits.erase(fits.begin());
  const auto better = [](const fit& a, const fit& b) {
    return std::pair(a.measured, a.numbers) > std::pair(b.measured, b.numbers);
  };
  std::ranges::stable_sort(fits, better);
  if (const auto blanks = try_separator(text, from, ' ');
      blanks && (fits.empty() || (blanks->numbers > fits[0].numbers &&
                                  (by_numbers_alone || !is_parted_by_tabs(text, from))))) {
    return ' ';
  }
  if (fits.empty()) return ',';
  if (fits.size() == 1 || better(fits[0], fits[1])) return fits[0].separator;
  return messages::failure{table_fault{
      from.line, "one sign between the columns; data.separator says which",
      std::string("'") + fits[0].separator + "' and '" + fits[1].separator + "', which fit alike"}};
}

}  // namespace starling::optimizers
