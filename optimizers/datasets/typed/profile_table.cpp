#include "optimizers/datasets/typed/profile_table.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <map>
#include <numeric>

#include "optimizers/datasets/columns/cell_parser.hpp"
#include "optimizers/datasets/columns/text_source.hpp"
#include "optimizers/datasets/schema/schema_bytes.hpp"
#include "optimizers/datasets/table/column_roles.hpp"
#include "optimizers/datasets/table/spellings.hpp"
#include "optimizers/datasets/typed/row_owners.hpp"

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
  std::size_t number = 0;  ///< In the order in which the levels first occur.
};

/// The commonest first. Single letters keep their case, and so does all of a chosen column.
/// `level_of_word` gets each word's `number`, which is beyond the levels for a missing one.
std::vector<counted_level> count_levels(const coded_cells& cells, bool is_chosen,
                                        std::vector<std::size_t>& level_of_word) {
  level_of_word.assign(cells.words.size(), cells.words.size());
  const bool are_truths = !is_chosen && are_booleans(cells.words);
  std::map<std::string, counted_level> by_key;
  for (std::size_t i = 0; i < cells.words.size(); ++i) {
    const auto& word = cells.words[i];
    if (cells.are_missing[i] && !is_chosen) continue;
    const auto truth = are_truths ? read_boolean(word) : std::nullopt;
    auto& level = by_key[truth                           ? std::string(*truth ? "1" : "0")
                         : is_chosen || word.size() == 1 ? word
                                                         : level_key(word)];
    if (level.rows == 0) level.number = by_key.size() - 1;
    level.rows += cells.counts[i];
    level_of_word[i] = level.number;
    if (std::pair(std::size_t{cells.counts[i]}, level.text) > std::pair(level.rows_of_text, word)) {
      level.text = word;
      level.rows_of_text = cells.counts[i];
    }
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
        people_min_(std::max(told_rows_min, options_.smallest_cell)),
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
    find_people();
    for (std::size_t i = 0; i < names.size(); ++i) {
      if (i == group || !choice_.columns[i].read) {
        out_.columns.push_back({names[i], column_type::category, trait::is_excluded});
      } else {
        out_.columns.push_back(describe(i));
      }
    }
    if (!out_.columns[out_.label].is(trait::has_values))
      throw text_fault({0, "a label in column " + quoted_cell(names[out_.label]), "none"});
    for (std::size_t i = 0; i < names.size(); ++i) relate(i);
    return std::move(out_);
  }

 private:
  [[nodiscard]] std::size_t position_of(const std::string& name) const {
    const auto found = find_column(table_.names(), name);
    if (!found) throw text_fault(found.error());
    return *found;
  }

  [[nodiscard]] bool is_in_federation() const { return options_.smallest_cell > 0; }

  [[nodiscard]] bool is_withheld(std::size_t column) const {
    return std::ranges::binary_search(identifiers_.columns, column);
  }

  /// In a federation the label and `data.columns` are the researcher's, so they allow nothing.
  [[nodiscard]] std::vector<std::size_t> columns_allowed_by_use() const {
    if (is_in_federation()) return {};
    std::vector<std::size_t> allowed{out_.label};
    const column_index index(table_.names());
    for (const auto& said : options_.columns) {
      const auto position = index.find(said.name);
      if (position && choice_.columns[*position].read) allowed.push_back(*position);
    }
    return allowed;
  }

  void find_people() {
    for (const auto& name : options_.non_identifying) {
      if (is_whole_) static_cast<void>(position_of(name));
    }
    identifiers_ = find_identifiers(table_, columns_allowed_by_use());
    if (is_withheld(out_.label) && !options_.schema) {
      throw text_fault({0,
                        "a label that identifies nobody; if it does not, the site lists it in "
                        "non_identifying",
                        quoted_cell(table_.names()[out_.label]),
                        {run_cause::bad_setting, "data.non_identifying"}});
    }
    if (!identifiers_.person) return;
    const auto& column = table_.cells(*identifiers_.person).source();
    auto persons = number_values(column, table_.rows());
    // A device, or a study's file, with the rows of a few people is theirs to train on.
    if (!is_in_federation() && options_.person.empty() && persons.values() < groups_min) return;
    reject_small_cohort(column, persons.count);
    persons_ = std::move(persons);
    owners_ = row_owners(persons_);
  }

  void reject_small_cohort(const typed_column& person, std::size_t people_kept) const {
    std::vector<std::uint32_t> excluded;
    for (const auto row : table_.source().all.rows.excluded)
      excluded.push_back(static_cast<std::uint32_t>(row));
    if (excluded.empty() ||
        std::min(people_kept, number_values(person, excluded).count) >= options_.smallest_cell)
      return;
    throw text_fault({0,
                      "a data.where that keeps enough people, and excludes none or enough",
                      "fewer than " + std::to_string(options_.smallest_cell),
                      {run_cause::small_cell, "data.where"}});
  }

  /// Sets the traits that compare a column with the label and with the person.
  void relate(std::size_t column) {
    auto& own = out_.columns[column];
    own.set(trait::knows_people, column == out_.label);
    own.set(trait::copies_label, column != out_.label && repeats_label(column));
    if (persons_.by_row.empty() || own.is(trait::is_excluded)) return;
    own.set(trait::is_person, column == identifiers_.person && is_withheld(column) &&
                                  (persons_.values() >= groups_min || !options_.person.empty()));
    if (!own.is(trait::is_group)) return;
    const auto groups = number_values(table_.cells(column).source(), table_.rows());
    const auto people = owners_.people_by_cell(groups.by_row.size(), groups.count,
                                               [&](std::size_t row) { return groups.by_row[row]; });
    own.set(trait::divides_people, std::reduce(people.begin(), people.end()) > persons_.count);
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
    out.set(trait::identifies, is_withheld(column));
    out.set(trait::is_chosen, said.chosen && !is_withheld(column));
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
    if (!is_date && !is_withheld(column)) reject_stray_words(column, needs_number);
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
    add_moments(numbers.values, facts, factor, out);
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

  void add_moments(std::span<const double> values, const number_facts& facts, double factor,
                   column_profile& out) const {
    using starling::dataset::scaling;
    if (out.is(trait::identifies) || options_.scale == scaling::given ||
        !owners_.have_values(values, is_whole_ ? 1 : people_min_))
      return;
    out.set(trait::has_moments);
    out.centre = factor * facts.mean;
    out.width = factor * facts.deviation;
    if (options_.scale != scaling::range) return;
    // The least value and the greatest are each one person's.
    const auto [low, high] = is_in_federation() && !is_whole_
                                 ? owners_.mean_extremes(values, people_min_)
                                 : std::pair(facts.low, facts.high);
    out.centre = factor * low;
    out.width = factor * (high - low);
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
    std::vector<std::size_t> level_of_word;
    const auto levels = count_levels(cells, keeps_texts, level_of_word);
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
    const bool is_silent =
        out.is(trait::identifies) ||
        (!is_wanted && (out.is(trait::hardly_repeats) || out.is(trait::is_group)));
    if (!is_silent) tell_levels(column, levels, level_of_word, out);
    out.set(trait::has_others, out.levels.size() < levels.size());
    return out;
  }

  void tell_levels(std::size_t column, const std::vector<counted_level>& levels,
                   const std::vector<std::size_t>& level_of_word, column_profile& out) {
    const auto& codes = table_.cells(column).coded().codes;
    const auto level_at = [&](std::size_t row) {
      return codes[row] == coded_cells::empty ? levels.size() : level_of_word[codes[row]];
    };
    const bool is_label = column == out_.label;
    const auto people_min = is_whole_ && (is_label || out.is(trait::is_chosen)) ? 1 : people_min_;
    const auto people = persons_.by_row.empty()
                            ? std::vector<std::size_t>()
                            : owners_.people_by_cell(codes.size(), levels.size(), level_at);
    std::vector<bool> are_told(level_of_word.size() + 1);
    for (const auto& level : levels) {
      if ((people.empty() ? level.rows : people[level.number]) < people_min ||
          !can_be_told(level.text) ||
          out.levels.size() == (is_label ? classes_max : levels_told_max))
        continue;
      out.levels.push_back(level.text);
      are_told[level.number] = true;
      if (is_label) out_.class_counts.push_back(level.rows);
    }
    if (!is_label || out_.class_counts.empty()) return;
    // The rows minus the counts would be a small cell, so the commonest class gets those rows.
    const auto rest = owners_.people_by_cell(
        codes.size(), 1, [&](std::size_t row) { return are_told[level_at(row)] ? 1U : 0U; });
    if (rest.front() >= options_.smallest_cell) return;
    auto& counts = out_.class_counts;
    counts.front() += out_.rows - std::reduce(counts.begin(), counts.end());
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
  std::size_t people_min_;
  bool is_whole_;
  column_choice choice_;
  table_identifiers identifiers_;
  value_numbers persons_;  ///< Empty where each row counts as a person.
  row_owners owners_;
  table_profile out_;
};

}  // namespace

messages::result<table_profile, data_error> profile_table(typed_table& table, bool is_whole) try {
  return table_profiler(table, is_whole).run();
} catch (const text_fault& error) {
  return messages::failure{table.error(error.fault)};
}

}  // namespace starling::optimizers
