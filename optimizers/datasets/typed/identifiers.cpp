#include "optimizers/datasets/typed/identifiers.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <functional>
#include <map>
#include <numeric>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "messages/types/random.hpp"
#include "optimizers/datasets/columns/cell_parser.hpp"
#include "optimizers/datasets/typed/given_names.hpp"
#include "optimizers/datasets/typed/identifier_names.hpp"

namespace starling::optimizers {

namespace {

using name_kind = name_meaning::kind;

/// With fewer values, a column called `student` or `subject` has categories.
constexpr std::size_t values_by_name_min = 10;
constexpr std::size_t values_by_content_min = 20;
constexpr std::size_t commonest_percent_max = 6;
constexpr std::size_t sampled_rows_max = 512;
constexpr double contact_number_min = 10'000;
constexpr std::uint64_t no_value = 0;

bool holds_numbers(const typed_column& column) {
  return column.numbers().size() == column.size();
}

/// The same for equal cells, in either case of ASCII letters. Different texts collide with a
/// probability of 2^-64.
std::uint64_t key_of_cell(const typed_column& column, std::uint32_t row) {
  if (holds_numbers(column)) {
    const double x = column.numbers()[row];
    return std::isnan(x) ? no_value : ~std::bit_cast<std::uint64_t>(x + 0.0);
  }
  std::string buffer;
  const auto text = column.stored(row, buffer);
  if (text.empty() || (column.is_guessed && means_missing(text))) return no_value;
  std::uint64_t key = 0xcbf29ce484222325U;  // FNV-1a
  for (const char c : text) {
    const auto small = static_cast<unsigned char>(c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c);
    key = (key ^ small) * 0x100000001b3U;
  }
  return key;
}

std::vector<std::uint32_t> rows_by_number(const value_numbers& numbers) {
  std::vector<std::uint32_t> rows(numbers.count);
  for (const auto number : numbers.by_row) ++rows[number];
  return rows;
}

/// Positions in the source, from which one sees which other columns the values of one fix.
struct repeat_sample {
  std::vector<std::pair<std::uint32_t, std::uint32_t>> alike;   ///< Rows with the same value.
  std::vector<std::pair<std::uint32_t, std::uint32_t>> unlike;  ///< As many, paired at random.
  std::vector<std::uint32_t> firsts;                            ///< Rows with different values.
};

repeat_sample sample_repeats(const value_numbers& numbers, std::span<const std::uint32_t> rows) {
  repeat_sample out;
  std::vector<std::uint32_t> first_rows;
  const auto stride = (rows.size() - numbers.count) / sampled_rows_max + 1;
  for (std::size_t i = 0, repeats = 0; i < rows.size(); ++i) {
    const auto number = numbers.by_row[i];
    if (number == first_rows.size()) {
      first_rows.push_back(rows[i]);
    } else if (repeats++ % stride == 0) {
      out.alike.emplace_back(first_rows[number], rows[i]);
      out.unlike.emplace_back(rows[messages::mix(i) % rows.size()], rows[i]);
      out.firsts.push_back(first_rows[number]);
    }
  }
  // Any first few of them then stand for all.
  std::ranges::sort(out.alike, {}, [](const auto& pair) { return messages::mix(pair.second); });
  std::ranges::sort(out.firsts);
  out.firsts.erase(std::ranges::unique(out.firsts).begin(), out.firsts.end());
  return out;
}

/// Whether `column` differs between random rows, and 20 times less often between those alike.
bool is_fixed_in(const repeat_sample& sample, const typed_column& column) {
  constexpr std::size_t contrast = 20, differences_min = 8;
  const auto differs = [&column](const auto& pair) {
    const auto a = key_of_cell(column, pair.first), b = key_of_cell(column, pair.second);
    return a != b && a != no_value && b != no_value;
  };
  std::size_t exceptions = 0;
  for (std::size_t seen = 0; seen < sample.alike.size(); ++seen) {
    exceptions += differs(sample.alike[seen]) ? 1 : 0;
    if (exceptions > 2 + seen / 8) return false;  // an unrelated column costs a few cells
  }
  const auto differences = static_cast<std::size_t>(std::ranges::count_if(sample.unlike, differs));
  return differences >=
         std::max({differences_min, exceptions * contrast, sample.unlike.size() / 10});
}

class identifier_search {
 public:
  identifier_search(const typed_table& table, std::span<const std::size_t> allowed)
      : table_(table), allowed_(allowed.begin(), allowed.end()) {
    // A cohort must not make names look like a few categories.
    const auto& all = table.source().all.rows;
    for (std::uint32_t row = 0; row < all.count; ++row) {
      if (!std::ranges::binary_search(all.not_data, row)) rows_.push_back(row);
    }
    const auto stride = rows_.size() / sampled_rows_max + 1;
    for (std::size_t i = 0; i < rows_.size(); i += stride)
      sample_.push_back(rows_[std::min(i + messages::mix(i) % stride, rows_.size() - 1)]);
    const column_index index(table.names());
    for (const auto& name : table.options().non_identifying) {
      if (const auto position = index.find(name)) allowed_.insert(*position);
    }
    if (!table.options().person.empty()) declared_ = index.find(table.options().person);
  }

  table_identifiers run() && {
    for (std::size_t i = 0; i < table_.names().size(); ++i) {
      if (!allowed_.contains(i)) judge(i);
    }
    add_aliases();
    table_identifiers out{.columns = {}, .person = choose_person()};
    for (const auto& entry : found_) out.columns.push_back(entry.first);
    return out;
  }

 private:
  struct found_column {
    name_kind what;
    value_numbers numbers;
    bool is_of_others = false;  ///< Such as a doctor or a next of kin: it is never the person.
  };

  [[nodiscard]] const typed_column& column(std::size_t position) const {
    return *table_.source().all.columns[position];
  }

  void judge(std::size_t position) {
    const auto meaning = meaning_of_name(table_.names()[position]);
    const bool is_named = meaning.what != name_kind::unknown && meaning.what != name_kind::ordinary;
    const bool is_declared = position == declared_;
    column_cells sample(table_.source().all.columns[position], sample_);
    const bool is_certain = is_declared || (!holds_numbers(column(position)) &&
                                            are_mostly(sample, looks_like_email_address));
    const bool may_fit_name = is_named && can_be_identifiers(sample, meaning);
    const bool has_names = meaning.what != name_kind::ordinary &&
                           !holds_numbers(column(position)) && are_names_of_people(sample);
    if (!is_certain && !may_fit_name && !has_names &&
        (meaning.what == name_kind::ordinary || !are_texts_or_codes(sample) ||
         has_few_values(sample)))
      return;
    auto numbers = number_values(column(position), rows_);
    if (may_fit_name && (meaning.is_explicit || numbers.values() >= values_by_name_min)) {
      found_.emplace(position, found_column{meaning.what, std::move(numbers)});
    } else if (is_certain || describes_people(position, numbers, sample)) {
      found_.emplace(position, found_column{name_kind::person, std::move(numbers)});
    } else if (numbers.repeats() && numbers.values() >= values_by_name_min) {
      possible_aliases_.emplace(numbers.count, position);
    }
    if (has_names && !found_.contains(position))
      found_.emplace(position,
                     found_column{name_kind::person, number_values(column(position), rows_), true});
  }

  /// No list has all given names, so a quarter of them suffice.
  static bool are_names_of_people(column_cells& sample) {
    const auto& words = sample.coded().words;
    return !words.empty() &&
           4 * std::ranges::count_if(words, names_a_person) >= std::ssize(words) &&
           are_mostly(sample, looks_like_full_name);
  }

  static bool are_mostly(column_cells& sample, bool (*holds)(std::string_view)) {
    const auto& words = sample.coded().words;
    return 3 * std::ranges::count_if(words, holds) > 2 * std::ssize(words);
  }

  /// It spares most columns of categories a pass over all rows.
  static bool has_few_values(column_cells& sample) {
    constexpr std::size_t few = 5, rows_min = 200;
    const auto& cells = sample.coded();
    std::size_t filled = 0;
    for (std::size_t i = 0; i < cells.words.size(); ++i)
      filled += cells.are_missing[i] ? 0 : cells.counts[i];
    return cells.words.size() <= few && filled >= rows_min;
  }

  static bool are_dates(column_cells& sample) {
    return sample.source().what == typed_column::kind::date ||
           (sample.numbers().misfits > 0 &&
            (sample.dates().misfits == 0 || sample.resembles_dates()));
  }

  static bool are_texts_or_codes(column_cells& sample) {
    if (sample.is_labelled()) return true;
    if (holds_numbers(sample.source())) return sample.has_padded_numbers();
    return (sample.numbers().misfits > 0 || sample.has_padded_numbers()) && !are_dates(sample);
  }

  /// Dates, yes and no, fractions and small counts identify nobody, whatever they are called.
  static bool can_be_identifiers(column_cells& sample, const name_meaning& meaning) {
    if (are_dates(sample)) return false;
    if (sample.numbers().misfits > 0) return true;
    double highest = 0;
    bool has_values = false;
    for (const double x : sample.numbers().values) {
      if (std::isnan(x)) continue;
      if (x != std::floor(x)) return false;
      highest = std::max(highest, std::abs(x));
      has_values = true;
    }
    if (!has_values) return !holds_numbers(sample.source());  // texts in rows beside the sample
    return meaning.what == name_kind::contact ? highest >= contact_number_min : highest > 1;
  }

  /// A diagnosis may fix the label. A person fixes the sex and the year of birth too.
  bool describes_people(std::size_t position, const value_numbers& numbers,
                        column_cells& sample) const {
    const auto filled = rows_.size() - numbers.missing;
    if (numbers.values() < values_by_content_min ||
        filled < numbers.values() + values_by_content_min ||
        std::size_t{100} * std::ranges::max(rows_by_number(numbers)) >
            commonest_percent_max * filled)
      return false;
    const std::size_t needed = are_mostly(sample, looks_like_full_name) ? 1 : 2;
    const auto repeats = sample_repeats(numbers, rows_);
    std::set<std::vector<std::uint32_t>> attributes;  // copies of each other count once
    for (std::size_t other = 0; other < table_.names().size(); ++other) {
      if (other == position || !is_fixed_in(repeats, column(other))) continue;
      auto own = number_values(column(other), repeats.firsts);
      if (own.repeats()) attributes.insert(std::move(own.by_row));
      if (attributes.size() == needed) return true;
    }
    return false;
  }

  /// Columns that are one-to-one with an identifier number their rows in the same way.
  void add_aliases() {
    std::map<std::size_t, found_column> aliases;
    for (const auto& [position, known] : found_) {
      const auto [first, last] = possible_aliases_.equal_range(known.numbers.count);
      for (const auto& [count, other] : std::ranges::subrange(first, last)) {
        if (!aliases.contains(other) &&
            number_values(column(other), rows_).by_row == known.numbers.by_row)
          aliases.emplace(other, known);
      }
    }
    found_.merge(aliases);
  }

  [[nodiscard]] std::optional<std::size_t> choose_person() const {
    if (declared_)
      return number_values(column(*declared_), rows_).repeats() ? declared_ : std::nullopt;
    // Where each row has a patient's number of its own, equal first names are different people.
    const bool has_whole = std::ranges::any_of(found_, [](const auto& one) {
      return one.second.what == name_kind::person && one.second.numbers.missing == 0 &&
             !one.second.is_of_others;
    });
    std::optional<std::tuple<bool, std::size_t, std::size_t>> best;
    for (const auto& [position, one] : found_) {
      const bool is_part = one.what == name_kind::name_part;
      if (one.is_of_others || !one.numbers.repeats() || (is_part && has_whole)) continue;
      const std::tuple rank(is_part, one.numbers.count, position);
      if (!best || rank < *best) best = rank;
    }
    return best ? std::optional(std::get<2>(*best)) : std::nullopt;
  }

  const typed_table& table_;
  std::set<std::size_t> allowed_;
  std::optional<std::size_t> declared_;
  std::vector<std::uint32_t> rows_, sample_;  ///< Ascending positions in the source.
  std::map<std::size_t, found_column> found_;
  std::multimap<std::size_t, std::size_t> possible_aliases_;  ///< By `value_numbers::count`.
};

}  // namespace

value_numbers number_values(const typed_column& column, std::span<const std::uint32_t> rows) {
  struct slot {
    std::uint64_t key = no_value;
    std::uint32_t number = 0;
  };
  std::vector<slot> slots(64);
  const auto slot_of = [&slots](std::uint64_t key) -> slot& {
    const auto mask = slots.size() - 1;
    auto at = messages::mix(key) & mask;
    while (slots[at].key != no_value && slots[at].key != key) at = (at + 1) & mask;
    return slots[at];
  };
  value_numbers out;
  out.by_row.reserve(rows.size());
  for (const auto row : rows) {
    if (2 * out.values() >= slots.size()) {
      for (const auto& one : std::exchange(slots, std::vector<slot>(4 * slots.size()))) {
        if (one.key != no_value) slot_of(one.key) = one;
      }
    }
    const auto key = key_of_cell(column, row);
    auto& known = slot_of(key);
    if (known.key == no_value) known = {key, static_cast<std::uint32_t>(out.count++)};
    out.missing += key == no_value ? 1 : 0;
    out.by_row.push_back(known.number);
  }
  return out;
}

table_identifiers find_identifiers(typed_table& table, std::span<const std::size_t> allowed) {
  return identifier_search(table, allowed).run();
}

std::size_t rows_covering_people(typed_table& table, const table_identifiers& identifiers,
                                 std::size_t people) {
  if (!identifiers.person || people <= 1) return people;
  auto rows =
      rows_by_number(number_values(table.cells(*identifiers.person).source(), table.rows()));
  std::ranges::sort(rows, std::greater());
  rows.resize(std::min(rows.size(), people - 1));
  return std::max(people, std::accumulate(rows.begin(), rows.end(), std::size_t{1}));
}

}  // namespace starling::optimizers
