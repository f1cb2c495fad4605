#include "optimizers/core/data/table_records.hpp"

#include <algorithm>
#include <utility>

namespace starling::optimizers {

using messages::failure;

table_records::table_records(std::string_view text, char separator, table_place from,
                             std::size_t empty_columns_min)
    : text_(text),
      separator_(separator),
      empty_columns_min_(empty_columns_min),
      filled_end_(text.find_last_not_of(" \t\r\n") + 1),
      place_(from),
      at_(from.offset),
      line_(from.line) {
  const auto ends = [this](char c) { ends_field_[static_cast<unsigned char>(c)] = true; };
  ends('\n');
  ends('\r');
  ends(separator);
  if (separator == ' ') ends('\t');
}

messages::result<bool, table_fault> table_records::next() {
  while (at_ < text_.size()) {
    if (auto wrong = read_record()) return failure{*std::move(wrong)};
    if (std::ranges::any_of(fields_, [](std::string_view f) { return !f.empty(); })) return true;
    if (empty_columns_min_ > 1 && fields_.size() >= empty_columns_min_) return true;
    if (empty_columns_min_ != 1) continue;
    const bool is_gap = place_.offset > 0 && text_[place_.offset - 1] == '\n' && at_ < filled_end_;
    if (is_gap || text_[place_.offset] == '"') return true;
  }
  return false;
}

std::optional<table_fault> table_records::read_record() {
  fields_.clear();
  unquoted_.clear();
  place_ = {at_, line_};
  for (;;) {
    skip_blanks();
    if (at_ < text_.size() && text_[at_] == '"') {
      if (auto wrong = read_quoted()) return wrong;
    } else {
      read_plain();
    }
    if (fields_.size() > table_columns_max) {
      return fault("at most " + std::to_string(table_columns_max) + " columns", "more");
    }
    if (at_ - place_.offset > table_record_bytes_max) {
      return fault("a record of at most " + std::to_string(table_record_bytes_max) + " bytes",
                   "a longer one");
    }
    if (separator_ == ' ') skip_blanks();
    if (end_line()) return std::nullopt;
    if (separator_ != ' ') ++at_;
  }
}

/// Steps over a line end, or finds the end of the text.
bool table_records::end_line() {
  if (at_ >= text_.size()) return true;
  const char c = text_[at_];
  if (c != '\n' && c != '\r') return false;
  ++at_;
  ++line_;
  if (c == '\r' && at_ < text_.size() && text_[at_] == '\n') ++at_;
  return true;
}

void table_records::skip_blanks() {
  while (at_ < text_.size() && blank(text_[at_])) ++at_;
}

void table_records::read_plain() {
  const std::size_t begin = at_;
  while (at_ < text_.size() && !ends_field_[static_cast<unsigned char>(text_[at_])]) ++at_;
  std::size_t end = at_;
  while (end > begin && blank(text_[end - 1])) --end;
  fields_.push_back(text_.substr(begin, end - begin));
}

std::optional<table_fault> table_records::read_quoted() {
  const std::size_t begin = ++at_;
  std::string* unquoted = nullptr;
  std::size_t copied = begin;
  for (;; ++at_) {
    if (at_ >= text_.size()) return fault("a closing quote", "the end of the file");
    if (at_ - place_.offset > table_record_bytes_max) return std::nullopt;  // the caller's to say
    const char c = text_[at_];
    if (c == '\n' || (c == '\r' && text_.substr(at_ + 1, 1) != "\n")) ++line_;
    if (c != '"') continue;
    if (text_.substr(at_ + 1, 1) != "\"") break;
    if (unquoted == nullptr) unquoted = &unquoted_.emplace_back();
    *unquoted += text_.substr(copied, ++at_ - copied);
    copied = at_ + 1;
  }
  if (unquoted != nullptr) *unquoted += text_.substr(copied, at_ - copied);
  std::string_view field =
      unquoted != nullptr ? std::string_view(*unquoted) : text_.substr(begin, at_ - begin);
  while (!field.empty() && blank(field.front())) field.remove_prefix(1);
  while (!field.empty() && blank(field.back())) field.remove_suffix(1);
  fields_.push_back(field);
  const std::size_t after = ++at_;
  skip_blanks();
  if (at_ >= text_.size() || ends_field_[static_cast<unsigned char>(text_[at_])]) return {};
  if (separator_ == ' ' && at_ > after) return {};
  return fault("a separator or the end of the line after a closing quote",
               "'" + std::string(text_.substr(at_, 1)) + "'");
}

table_fault table_records::fault(std::string expected, std::string found) const {
  return {place_.line, std::move(expected), std::move(found)};
}

}  // namespace starling::optimizers
