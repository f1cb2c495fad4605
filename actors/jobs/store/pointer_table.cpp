#include "actors/jobs/store/pointer_table.hpp"

#include <algorithm>
#include <cctype>

#include "actors/jobs/format/signed_document.hpp"

namespace starling::actors {

namespace {

bool is_pointer_name(const json_value& name) {
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '.' || c == '-' || c == '_';
  };
  if (!name.is_string()) return false;
  const auto& text = name.get_ref<const std::string&>();
  return !text.empty() && std::ranges::all_of(text, is_plain);
}

}  // namespace

pointer_row verified_pointer(const json_value& document) {
  auto statement = verified_json("pointer", document);
  auto text = as_text(document);
  if (!is_pointer_name(statement["name"]) || text.size() > pointer_bytes_max) {
    throw job_error(job_fault::invalid,
                    "a pointer has a short name of letters, digits, ., - and _");
  }
  const auto& sequence = statement["sequence"];
  if (!statement["hash"].is_string() || !sequence.is_number_integer() ||
      (sequence.is_number_unsigned() && sequence.get<std::uint64_t>() > INT64_MAX)) {
    throw job_error(job_fault::invalid,
                    "a pointer has a hash, and a whole number below 2^63 as its sequence");
  }
  return {
      .name = statement["signer"].get<std::string>() + '/' + statement["name"].get<std::string>(),
      .hash = statement["hash"].get<std::string>(),
      .sequence = sequence.get<std::int64_t>(),
      .document = std::move(text)};
}

void pointer_table::put(const pointer_row& pointer) {
  if (!content_.contains(pointer.hash)) throw nothing_stored_under(pointer.hash);
  const auto stored =
      sql_.row<std::int64_t>("SELECT sequence FROM pointers WHERE name = ?", pointer.name);
  if (stored && *stored >= pointer.sequence)
    throw job_error(job_fault::outdated, "the pointer has that sequence already, or a higher one");
  if (!stored && sql_.number("SELECT count(*) FROM pointers") >= pointers_max)
    throw job_error(job_fault::store_full, "there are 100,000 pointers");
  sql_.execute("INSERT OR REPLACE INTO pointers VALUES (?, ?, ?)", pointer.name, pointer.sequence,
               pointer.document);
}

std::string pointer_table::document(const std::string& name) const {
  auto found = sql_.row<std::string>("SELECT document FROM pointers WHERE name = ?", name);
  if (!found) throw nothing_stored_under(name);
  return *std::move(found);
}

}  // namespace starling::actors
