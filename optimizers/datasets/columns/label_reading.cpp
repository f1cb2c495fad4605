#include "optimizers/datasets/columns/label_reading.hpp"

#include "messages/text/listed.hpp"
#include "optimizers/datasets/columns/cell_parser.hpp"

namespace starling::optimizers {

namespace {

/// Also of "2. No" and "Ja".
std::optional<bool> truth_of_label(std::string_view label) {
  label.remove_prefix(std::min(label.find_first_not_of("0123456789.:=-) "), label.size()));
  const auto word = in_small_letters(label);
  for (const auto* yes : {"yes", "true", "y", "ja", "oui", "si", "sí", "sì", "sim"}) {
    if (word == yes) return true;
  }
  for (const auto* no : {"no", "false", "n", "nein", "nee", "nej", "non", "não"}) {
    if (word == no) return false;
  }
  return std::nullopt;
}

/// Reader 1 takes the codes for numbers also where the labels mean yes and no.
bool v1_uses_labels(const typed_column& column, const std::vector<std::string>& levels) {
  int balance = 0;
  for (const auto& [code, label] : column.labels) {
    const auto number = read_float64(label, '.');
    if (levels.empty() && number && number != read_float64(code, '.')) return true;
    balance +=
        int{position_in(levels, code).has_value()} - int{position_in(levels, label).has_value()};
  }
  return !levels.empty() && balance <= 0;
}

}  // namespace

label_reading::label_reading(const typed_column& column, const column_request& request,
                             reader_version reader)
    : request_(request) {
  int balance = 0;
  for (const auto& [code, label] : column.labels) {
    const auto& absent = request.missing_codes;
    const bool is_absent =
        position_in(absent, label, '.',
                    has_leading_zero(label) ? cell_type::text : cell_type::guessed) ||
        (!read_float64(label, '.') && position_in(absent, code, '.', type_of_cells(column)));
    meanings_[code] = {is_absent ? "" : label};
    if (is_absent) continue;
    balance += int{position_in(request.levels, code).has_value()} -
               int{position_in(request.levels, label).has_value()};
  }
  const bool wants_numbers = request.read_as == column_request::form::plain;
  const auto& levels = request.levels;
  const bool wants_truths =
      levels.size() == 2 && position_in(levels, "yes") && position_in(levels, "no");
  if (reader == reader_version::v1) {
    uses_labels_ = v1_uses_labels(column, levels);
  } else {
    uses_labels_ = !request.presence_only &&
                   (!levels.empty() ? (wants_truths && labels_are_numbers()) || balance <= 0
                                    : !wants_numbers || labels_are_numbers());
  }
  for (auto& [code, one] : meanings_) {
    const bool is_absent =
        label_means_missing(one.label, reader) && !position_in(request.levels, code);
    one.text = uses_labels_ || one.label.empty() ? one.label : is_absent ? "" : code;
    if (const auto truth = uses_truth_ ? truth_of_label(one.label) : std::nullopt)
      one.text = *truth ? "yes" : "no";
  }
}

/// Whether the labels say which numbers are meant, and these are not the codes.
bool label_reading::labels_are_numbers() {
  std::set<bool> truths;
  bool has_words = false, truth_differs = false;
  for (const auto& [code, one] : meanings_) {
    if (means_missing(one.label)) continue;
    const auto number = read_float64(one.label, '.');
    if (number && number != read_float64(code, '.')) return true;
    const auto truth = truth_of_label(one.label);
    has_words = has_words || !truth;
    if (!truth) continue;
    truths.insert(*truth);
    truth_differs = truth_differs || code != (*truth ? "1" : "0");
  }
  return uses_truth_ = truth_differs && (truths.size() == 2 || !has_words);
}

std::string_view label_reading::text_of(std::string_view code) {
  const auto found = meanings_.find(code);
  if (found == meanings_.end()) {
    has_unlabelled_ = has_unlabelled_ || !code.empty();
    return code;
  }
  found->second.occurs = true;
  return found->second.text;
}

void label_reading::add_remarks(column_values& to) const {
  const auto column = "column " + quoted_cell(request_.name) + ": ";
  const auto add = [&](run_cause cause, const std::string& text) {
    to.remarks.push_back(attributed(to.causes, {cause, request_.name}, column + text));
  };
  std::vector<std::string> words;
  for (const auto& [code, one] : meanings_) {
    if (!one.occurs || one.label.empty()) continue;
    if (one.text.empty())
      to.remarks.push_back(column + quoted_cell(one.label) + " counts as missing");
    const auto truth = truth_of_label(one.label);
    const bool says_code = truth ? code == (*truth ? "1" : "0") : !!read_float64(one.label, '.');
    if (!one.text.empty() && !says_code && words.size() < 6)
      words.push_back(code + " = " + quoted_cell(one.label));
  }
  if (uses_truth_ && request_.levels.empty() && !words.empty())
    add(run_cause::labels_as_numbers,
        "yes counts as 1 and no as 0, although it stores " + messages::listed(words));
  if (uses_labels_ || !request_.levels.empty() || request_.presence_only || words.empty()) return;
  add(run_cause::codes_as_numbers,
      "the codes of its labels are taken as numbers (" + messages::listed(words) +
          (has_unlabelled_ ? "); declare such a code as missing if it is no measurement"
                           : "); declare its levels, since other tables may have other codes"));
}

}  // namespace starling::optimizers
