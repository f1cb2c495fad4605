#include "optimizers/datasets/typed/profile_table.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <map>

#include "optimizers/datasets/columns/cell_parser.hpp"
#include "optimizers/datasets/columns/text_source.hpp"
#include "optimizers/datasets/schema/schema_bytes.hpp"
#include "optimizers/datasets/table/column_roles.hpp"
#include "optimizers/datasets/table/spellings.hpp"

namespace starling::optimizers {

namespace {

using trait = column_profile::trait;
using declared_use = starling::dataset::column::use;

constexpr std::size_t groups_min = 20;

struct number_facts {
  std::size_t filled = 0;
  std::size_t distinct = 0;  ///< At most `distinct_told_max`.
  double mean = 0, deviation = 0, low = HUGE_VAL, high = -HUGE_VAL;
  bool has_fractions = false;
};

std::size_t count_distinct(std::span<const double> values) {
  std::array<std::uint64_t, 4 * distinct_told_max> slots{};
  std::size_t count = 0;
  for (const double x : values) {
    if (std::isnan(x)) continue;
    const auto bits = ~std::bit_cast<std::uint64_t>(x + 0.0);  // never 0, since it is no NaN
    auto slot = messages::mix(bits) % slots.size();
    while (slots[slot] != 0 && slots[slot] != bits) slot = (slot + 1) % slots.size();
    if (slots[slot] == 0 && ++count == distinct_told_max) break;
    slots[slot] = bits;
  }
  return count;
}

number_facts facts_of_numbers(std::span<const double> values) {
  number_facts out{.distinct = count_distinct(values)};
  double sum = 0;
  for (const double x : values) {
    if (std::isnan(x)) continue;
    ++out.filled;
    sum += x;
    out.low = std::min(out.low, x);
    out.high = std::max(out.high, x);
    out.has_fractions = out.has_fractions || x != std::floor(x);
  }
  if (out.filled == 0) return out;
  out.mean = std::clamp(sum / static_cast<double>(out.filled), out.low, out.high);
  double squares = 0;
  for (const double x : values) squares += std::isnan(x) ? 0 : (x - out.mean) * (x - out.mean);
  out.deviation = std::sqrt(squares / static_cast<double>(out.filled));
  return out;
}

bool has_no_repeats(std::span<const double> values, const number_facts& facts) {
  if (facts.distinct < distinct_told_max) return facts.distinct == facts.filled;
  std::vector<double> sorted;
  std::ranges::copy_if(values, std::back_inserter(sorted), [](double x) { return !std::isnan(x); });
  std::ranges::sort(sorted);
  return std::ranges::adjacent_find(sorted) == sorted.end();
}

struct counted_level {
  std::string text;  ///< Its commonest spelling.
  std::size_t rows = 0;
  std::size_t rows_of_text = 0;
};

/// The commonest first. Single letters keep their case, and so does all of a chosen column.
std::vector<counted_level> count_levels(const coded_cells& cells, bool is_chosen) {
  const bool are_truths = !is_chosen && are_booleans(cells.words);
  std::map<std::string, counted_level> by_key;
  for (std::size_t i = 0; i < cells.words.size(); ++i) {
    const auto& word = cells.words[i];
    if (cells.are_missing[i] && !is_chosen) continue;
    const auto truth = are_truths ? read_boolean(word) : std::nullopt;
    auto& level = by_key[truth                           ? std::string(*truth ? "1" : "0")
                         : is_chosen || word.size() == 1 ? word
                                                         : level_key(word)];
    level.rows += cells.counts[i];
    if (std::pair(std::size_t{cells.counts[i]}, level.text) > std::pair(level.rows_of_text, word))
      level = {word, level.rows, cells.counts[i]};
  }
  std::vector<counted_level> levels;
  levels.reserve(by_key.size());
  for (auto& entry : by_key) levels.push_back(std::move(entry.second));
  std::ranges::stable_sort(levels, std::greater(), &counted_level::rows);
  return levels;
}

class table_profiler {
 public:
  table_profiler(typed_table& table, bool is_whole)
      : table_(table),
        options_(table.options()),
        rows_min_(std::max(told_rows_min, options_.smallest_cell)),
        is_whole_(is_whole) {
    auto choice = table.choice(!is_whole);
    if (!choice) throw text_fault(choice.error());
    choice_ = *std::move(choice);
    for (const auto& name : table.source().categories)
      choice_.columns[*find_column(table.names(), name)].type = declared_use::text;
  }

  table_profile run() && {
    const auto& names = table_.names();
    if (names.size() < 2) {
      throw text_fault({0,
                        "a label column and at least one more; data.separator says what parts them",
                        "one column"});
    }
    if (table_.rows().empty()) throw text_fault({0, "at least one row", "none"});
    if (!options_.derive.empty() && options_.label.empty()) {
      throw text_fault({0,
                        "data.label, since data.derive adds columns after the last",
                        "none",
                        {run_cause::bad_setting}});
    }
    const auto group = options_.group.empty() ? names.size() : position_of(options_.group);
    out_.rows = table_.rows().size();
    out_.label = static_cast<std::uint32_t>(choice_.label ? *choice_.label : usual_label());
    if (group == out_.label)
      throw text_fault({0,
                        "a data.group other than the label",
                        quoted_cell(names[group]),
                        {run_cause::bad_setting, "data.group"}});
    for (std::size_t i = 0; i < names.size(); ++i) {
      if (i == group || !choice_.columns[i].read) {
        out_.columns.push_back({names[i], column_type::category, trait::is_excluded});
      } else {
        out_.columns.push_back(describe(i));
      }
    }
    if (!out_.columns[out_.label].is(trait::has_values))
      throw text_fault({0, "a label in column " + quoted_cell(names[out_.label]), "none"});
    for (std::size_t i = 0; i < names.size(); ++i)
      out_.columns[i].set(trait::copies_label, i != out_.label && repeats_label(i));
    return std::move(out_);
  }

 private:
  [[nodiscard]] std::size_t position_of(const std::string& name) const {
    const auto found = find_column(table_.names(), name);
    if (!found) throw text_fault(found.error());
    return *found;
  }

  /// The last column but for remarks, which most rows lack.
  std::size_t usual_label() {
    auto last = table_.names().size() - 1;
    for (; last > 0; --last) {
      const auto& codes = table_.cells(last).coded().codes;
      const auto empty = static_cast<std::size_t>(std::ranges::count(codes, coded_cells::empty));
      if (choice_.columns[last].read && 4 * (codes.size() - empty) >= codes.size()) break;
    }
    return last;
  }

  bool repeats_label(std::size_t column) {
    const auto &own = out_.columns[column], &label = out_.columns[out_.label];
    if (!own.is(trait::has_values) || own.distinct != label.distinct) return false;
    for (std::size_t row = 0; row < table_.rows().size(); ++row) {
      if (table_.cells(column).text_at(row) != table_.cells(out_.label).text_at(row)) return false;
    }
    return true;
  }

  column_profile describe(std::size_t column) {
    const auto& said = choice_.columns[column];
    auto& cells = table_.cells(column);
    column_profile out{table_.names()[column], column_type::category};
    out.set(trait::is_chosen, said.chosen);
    const bool is_label = column == out_.label;
    const bool needs_number =
        said.type == declared_use::number || (is_label && options_.regression);
    const bool is_date = cells.source().what == typed_column::kind::date;
    if (!needs_number && (said.type == declared_use::text || cells.is_labelled()))
      return with_levels(column, std::move(out));
    if (const auto& numbers = cells.numbers(); numbers.misfits == 0 && !is_date) {
      out.type = column_type::number;
      out.set(trait::is_code, !needs_number && cells.has_padded_numbers());
      return with_numbers(column, numbers, std::move(out));
    }
    if (!is_label && (is_date || !needs_number) && cells.dates().misfits == 0) {
      out.type = column_type::date;
      out.set(trait::is_day_first, cells.dates().order == date_order::day_first);
      out.set(trait::is_month_first, cells.dates().order == date_order::month_first);
      return with_numbers(column, cells.dates(), std::move(out));
    }
    if (!is_date) reject_stray_words(column, needs_number);
    out.set(trait::resembles_dates, !is_label && cells.resembles_dates());
    return with_levels(column, std::move(out));
  }

  /// Among many different numbers, a few words are typing errors.
  void reject_stray_words(std::size_t column, bool needs_number) {
    auto& cells = table_.cells(column);
    const auto& numbers = cells.numbers();
    const auto facts = facts_of_numbers(numbers.values);
    const bool are_stray = numbers.misfits * 10 <= facts.filled &&
                           facts.distinct > rows_to_judge_min && !choice_.columns[column].chosen;
    if (!needs_number && !are_stray) return;
    const auto& name = table_.names()[column];
    throw text_fault({table_.line(numbers.first_misfit),
                      "a number in column " + quoted_cell(name) +
                          (needs_number ? "" : " (or data.columns: [\"" + name + "\": text])"),
                      quoted_cell(cells.text_at(numbers.first_misfit)),
                      {run_cause::not_a_number, name}});
  }

  column_profile with_numbers(std::size_t column, const numeric_cells& numbers,
                              column_profile out) {
    const auto facts = facts_of_numbers(numbers.values);
    const double factor = widened(choice_.columns[column].factor);
    if (facts.filled > 0 && !(std::max(-facts.low, facts.high) * factor <= 1e38)) {
      throw text_fault({0,
                        "numbers of at most 1e38 in column " + quoted_cell(out.column),
                        "a larger one",
                        {run_cause::not_finite, out.column}});
    }
    const bool is_label = column == out_.label;
    const bool may_be_classes = is_label && !options_.regression &&
                                (!options_.detect_regression ||
                                 facts.distinct <= classes_without_doubt || out.is(trait::is_code));
    out.distinct = static_cast<std::uint32_t>(facts.distinct);
    out.set(trait::has_fractions, facts.has_fractions);
    const bool is_alone = is_whole_ && !out.is(trait::is_code);
    if (is_label ? may_be_classes : out.may_be_categories() && !is_alone) {
      out = with_levels(column, std::move(out));
    } else {
      out.set(trait::has_others, facts.filled > 0);
    }
    out.set(trait::has_values, facts.filled > 0);
    out.set(trait::has_missing, facts.filled < numbers.values.size());
    out.set(trait::is_binary, !facts.has_fractions && facts.low >= 0 && facts.high <= 1 &&
                                  factor == 1 && numbers.unit.empty());
    if (factor == 1) out.unit = numbers.unit;
    add_moments(facts, factor, out);
    if (facts.filled < rows_to_judge_min || facts.has_fractions || out.type == column_type::date)
      return out;
    const bool is_key = is_named_like_key(table_.source().names[column]);
    const bool fills_range = facts.high - facts.low + 1 == static_cast<double>(facts.filled);
    const bool is_unique = (is_key || fills_range) && has_no_repeats(numbers.values, facts);
    out.set(trait::is_consecutive, is_unique && fills_range);
    out.set(trait::starts_count, is_unique && fills_range && (facts.low == 0 || facts.low == 1));
    note_key(column, is_unique, facts.distinct, out);
    return out;
  }

  void add_moments(const number_facts& facts, double factor, column_profile& out) const {
    using starling::dataset::scaling;
    if (facts.filled < (is_whole_ ? 1 : rows_min_) || options_.scale == scaling::given) return;
    const bool is_range = options_.scale == scaling::range;
    out.set(trait::has_moments);
    out.centre = factor * (is_range ? facts.low : facts.mean);
    out.width = factor * (is_range ? facts.high - facts.low : facts.deviation);
  }

  void note_key(std::size_t column, bool is_unique, std::size_t distinct,
                column_profile& out) const {
    const auto& name = table_.source().names[column];
    out.set(trait::is_identifier, is_unique && is_named_like_key(name));
    out.set(trait::is_group, !is_unique && distinct >= groups_min && is_named_like_group(name));
  }

  column_profile with_levels(std::size_t column, column_profile out) {
    const auto& cells = table_.cells(column).coded();
    const bool is_label = column == out_.label;
    const bool keeps_texts = choice_.columns[column].type == declared_use::text;
    const auto levels = count_levels(cells, keeps_texts);
    std::size_t filled = 0;
    for (const auto& level : levels) filled += level.rows;
    out.distinct = static_cast<std::uint32_t>(std::min(levels.size(), distinct_told_max));
    out.set(trait::has_values, filled > 0);
    out.set(trait::has_missing, filled < cells.codes.size());
    out.set(trait::hardly_repeats, 2 * levels.size() > filled);
    const bool has_words =
        out.type == column_type::category || table_.cells(column).numbers().has_truth_words;
    out.set(trait::has_missing_words,
            has_words && !keeps_texts && std::ranges::count(cells.are_missing, true) > 0);
    if (out.type == column_type::category && filled >= rows_to_judge_min)
      note_key(column, levels.size() == filled, levels.size(), out);
    if (is_label) reject_many_classes(out.column, levels.size(), filled);
    const bool is_wanted = is_label || out.is(trait::is_chosen);
    const bool is_silent = !is_wanted && (out.is(trait::hardly_repeats) || out.is(trait::is_group));
    const auto rows_min = is_whole_ && is_wanted ? 1 : rows_min_;
    for (const auto& level : levels) {
      if (is_silent || level.rows < rows_min || !can_be_told(level.text) ||
          out.levels.size() == (is_label ? classes_max : levels_told_max))
        continue;
      out.levels.push_back(level.text);
      if (is_label) out_.class_counts.push_back(level.rows);
    }
    out.set(trait::has_others, out.levels.size() < levels.size());
    return out;
  }

  void reject_many_classes(const std::string& name, std::size_t classes, std::size_t rows) const {
    const bool are_rare = is_whole_ && classes > classes_without_doubt && 2 * classes > rows;
    if (!are_rare && classes <= classes_max) return;
    throw text_fault(
        {0,
         "at most " + std::to_string(classes_max) + " classes with some rows each in column " +
             quoted_cell(name) +
             ", which was taken for the label; data.label names another, "
             "data.regression: true learns numbers",
         std::to_string(classes) + " different values in " + std::to_string(rows) + " rows",
         {run_cause::too_many_classes}});
  }

  typed_table& table_;
  const starling::dataset::csv& options_;
  std::size_t rows_min_;
  bool is_whole_;
  column_choice choice_;
  table_profile out_;
};

}  // namespace

messages::result<table_profile, data_error> profile_table(typed_table& table, bool is_whole) try {
  return table_profiler(table, is_whole).run();
} catch (const text_fault& error) {
  return messages::failure{table.error(error.fault)};
}

}  // namespace starling::optimizers
