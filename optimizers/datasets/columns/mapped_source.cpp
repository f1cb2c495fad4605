#include "optimizers/datasets/columns/mapped_source.hpp"

#include <map>
#include <set>
#include <stdexcept>
#include <utility>

#include "optimizers/datasets/columns/cell_parser.hpp"

namespace starling::optimizers {

namespace {

/// Converts one column. A cell that does not fit stays a text, which its reader then rejects.
class column_mapper {
 public:
  column_mapper(const mapped_variable& how, const shared_column& from) : how_(how), from_(*from) {
    if (converts()) to_.unconverted = from;
    const bool recodes = std::ranges::count(how.to, "") < std::ssize(how.to);
    keeps_cells_ = !recodes && !converts() && how.date.empty();
    gives_numbers_ = from_.what == kind::number && how.date.empty() &&
                     std::ranges::all_of(how.to, [](const std::string& to) {
                       return to.empty() || (read_float64(to, '.') && !has_leading_zero(to));
                     });
    keeps_codes_ = gives_numbers_ && std::ranges::none_of(from_.labels, [this](const auto& one) {
                     return replaces_code(one.second, one.first);
                   });
    if (keeps_cells_) to_.labels = from_.labels;
    if (keeps_cells_ || from_.what == kind::date) to_.what = from_.what;
    if (!how.date.empty() && from_.what == kind::text) to_.what = kind::date;
    to_.remark = from_.remark;
    to_.assumes_zone = from_.assumes_zone;
    to_.is_guessed = from_.is_guessed;
  }

  typed_column run() && {
    std::string buffer, other;
    for (std::size_t row = 0; row < from_.size(); ++row) {
      const auto code = from_.stored(row, buffer), label = from_.shown(row, other);
      const auto rule = rule_for(label, code);
      const bool is_typed = from_.what != kind::text && (label == code || keeps_cells_);
      if (code.empty() || (rule && how_.to[*rule].empty())) {
        to_.add(missing_cell);
      } else if (rule) {
        add_result(how_.to[*rule], label != code);
      } else if (is_typed && (from_.what != kind::truth || keeps_cells_)) {
        add_number(from_.numbers()[row]);
      } else if (label != code && gives_numbers_) {
        add_labelled(from_.numbers()[row], label);
      } else {
        add_text(keeps_cells_ ? code : label);
      }
    }
    for (const auto& note : notes_) to_.remark.append(to_.remark.empty() ? "" : "; ") += note;
    to_.finish();
    return std::move(to_);
  }

 private:
  using kind = typed_column::kind;

  [[nodiscard]] bool converts() const { return how_.factor != 1 || how_.offset != 0; }

  [[nodiscard]] std::optional<double> number_in(std::string_view label) const {
    return read_float64(converts() ? take_unit(label).number : label, '.');
  }

  /// Whether the label says more than its code: another number, a truth value, or the name by which
  /// the mapping recodes it.
  [[nodiscard]] bool replaces_code(const std::string& label, const std::string& code) const {
    if (const auto number = number_in(label)) return number != read_float64(code, '.');
    const auto rule = position_in(how_.from, label);
    return read_boolean(label) || (!converts() && rule && !how_.to[*rule].empty());
  }

  void note(std::string text) {
    constexpr std::size_t notes_max = 5;
    if (!text.empty() && notes_.size() < notes_max) notes_.insert(std::move(text));
  }

  std::optional<std::size_t> rule_for(std::string_view label, std::string_view code) {
    constexpr std::size_t cache_size_max = 100'000;
    if (how_.from.empty()) return std::nullopt;
    if (const auto known = rules_.find(code); known != rules_.end()) return known->second;
    const auto code_type = converts() ? cell_type::guessed : type_of_cells(from_);
    const auto label_type = converts() || label == code ? code_type : cell_type::text;
    auto rule = position_in(how_.from, label, from_.decimal, label_type);
    // Unless it is written so, "Yes" does not take the rule for the code 1.
    if (rule && label != code && read_float64(how_.from[*rule], '.') != read_float64(label, '.'))
      rule.reset();
    const bool is_number = read_float64(label, '.').has_value();
    if (!rule && !is_number) rule = position_in(how_.from, code, from_.decimal, code_type);
    if (!rule && is_number) note(remark_on_same_number(how_.from, label));
    if (rules_.size() < cache_size_max) rules_.emplace(code, rule);
    return rule;
  }

  void add_number(double x) {
    // At the 15 digits of a table, so that 88.4 × 0.1 meets a limit of 8.84.
    const double converted = x * how_.factor + how_.offset;
    if (converts()) x = read_float64(number_as_field(converted, '.'), '.').value_or(converted);
    to_.add(x);
  }

  /// What a rule gives. It is a number if the others are, or if that loses nothing of its text.
  void add_result(const std::string& result, bool replaces_label) {
    const auto number = read_float64(result, '.');
    const bool is_number =
        number && to_.what == kind::number && (keeps_codes_ || exact_field(*number) == result);
    if (!is_number) return to_.add_text(result);
    to_.add(*number);
    // A column whose values all had labels still has them.
    if (keeps_codes_ && replaces_label) to_.labels.emplace(exact_field(*number), result);
  }

  void add_labelled(double code, std::string_view label) {
    const bool says_zero = code == 0 && is_missing(label) && !means_missing(label);  // "None"
    if (!keeps_codes_) return says_zero ? add_number(code) : add_text(label);
    if (label_means_missing(label)) return add_missing_word(label);
    add_number(code);
    std::string buffer;
    if (!number_in(label)) to_.labels[std::string(to_.stored(to_.size() - 1, buffer))] = label;
  }

  void add_missing_word(std::string_view word) {
    note(quoted_cell(word) + " counts as missing");
    to_.add(missing_cell);
  }

  void add_text(std::string_view cell) {
    using form = column_request::form;
    const bool needs_value = converts() || !how_.date.empty();
    if (needs_value && !from_.is_guessed && is_missing(cell)) return add_missing_word(cell);
    if (!how_.date.empty()) {
      const auto day = read_date(cell, how_.date == "dmy" ? form::day_first : form::month_first);
      if (day && to_.what == kind::date) return to_.add(*day);
      typed_column one;
      one.what = kind::date;
      one.add(day.value_or(0));
      std::string buffer;
      return to_.add_text(day ? one.stored(0, buffer) : cell);
    }
    auto parts = converts() ? take_unit(cell) : measured{cell, {}};
    if (read_float64(cell, from_.decimal)) parts = {cell, {}};
    const auto number = read_float64(parts.number, from_.decimal);
    if (number && !unit_) unit_ = parts.unit;
    if (!number || unit_ != parts.unit || (!converts() && from_.decimal == '.'))
      return to_.add_text(number && converts() && parts.unit.empty()
                              ? std::string(cell) + " without a unit"
                              : std::string(cell));
    add_number(parts.minus ? -*number : *number);
  }

  const mapped_variable& how_;
  const typed_column& from_;
  typed_column to_;
  bool keeps_cells_ = false;
  bool gives_numbers_ = false;  ///< Its cells are numbers, and so are the results of all rules.
  bool keeps_codes_ = false;    ///< A labelled number stays a number with a label.
  std::set<std::string> notes_;
  std::map<std::string, std::optional<std::size_t>, std::less<>> rules_;  ///< By code.
  std::optional<std::string> unit_;  ///< That of the first number; all must have it.
};

class mapped_source final : public typed_source {
 public:
  mapped_source(shared_source source, table_mapping mapping)
      : source_(std::move(source)), mapping_(std::move(mapping)) {
    static_cast<typed_source&>(*this) = *source_;
    units.resize(names.size());
    for (std::size_t i = 0; i < names.size(); ++i) origins_.push_back({i, nullptr});
    for (const auto& one : mapping_) place(one);
    for (auto i = names.size(); i-- > 0;) {  // a variable hides the table's column of its name
      const auto has_name = [&](const mapped_variable& one) {
        return in_small_letters(one.name) == in_small_letters(names[i]);
      };
      if (origins_[i].how == nullptr && std::ranges::any_of(mapping_, has_name))
        names[i] += " (unmapped)";
    }
  }

  [[nodiscard]] source_columns read(const std::vector<std::size_t>& positions) const override {
    std::vector<std::size_t> stored;
    for (const auto position : positions) {
      const auto from = origins_[position].position;
      if (from && std::ranges::count(stored, *from) == 0) stored.push_back(*from);
    }
    auto out = source_->read(stored);
    const auto columns = std::exchange(out.columns, {});
    for (const auto position : positions) {
      const auto& [from, how] = origins_[position];
      typed_column absent;
      while (!from && absent.size() < out.rows.count) absent.add(missing_cell);
      auto column = from ? columns.begin()[std::ranges::find(stored, *from) - stored.begin()]
                         : std::make_shared<const typed_column>(std::move(absent));
      if (from && how != nullptr &&
          (!how->from.empty() || how->factor != 1 || how->offset != 0 || !how->date.empty()))
        column = std::make_shared<const typed_column>(column_mapper(*how, column).run());
      out.columns.push_back(std::move(column));
    }
    return out;
  }

 private:
  struct origin {
    std::optional<std::size_t> position;  ///< In the source.
    const mapped_variable* how;
  };

  void place(const mapped_variable& one) {
    origin found{std::nullopt, &one};
    if (!one.column.empty()) {
      const auto at = find_column(source_->names, one.column);
      const auto lacks = "the mapping takes '" + one.name + "' from the column '" + one.column +
                         "', which the table lacks";
      if (!at && find_column(source_->names, one.name)) throw std::invalid_argument(lacks);
      if (!at) return remarks.push_back(lacks);
      found.position = *at;
    }
    const bool is_free = found.position && origins_[*found.position].how == nullptr;
    const auto at = is_free ? *found.position : names.size();
    if (!is_free) {
      names.emplace_back();
      units.emplace_back();
      origins_.emplace_back();
    }
    names[at] = one.name;
    origins_[at] = found;
    if (one.factor != 1 || one.offset != 0 || !one.unit.empty()) units[at].clear();
    if (!one.unit.empty()) mapped_units[one.name] = one.unit;
  }

  shared_source source_;
  table_mapping mapping_;
  std::vector<origin> origins_;  ///< Of `names`.
};

}  // namespace

shared_source mapped(shared_source source, table_mapping mapping) {
  return std::make_shared<mapped_source>(std::move(source), std::move(mapping));
}

}  // namespace starling::optimizers
