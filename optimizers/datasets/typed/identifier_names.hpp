#pragma once

#include <string_view>

namespace starling::optimizers {

/// What the name of a column says of its values.
struct name_meaning {
  enum class kind : unsigned char {
    unknown,
    ordinary,   ///< diagnosis_code, drug_name, city: its values are not people.
    record,     ///< id, record_no: it may number the rows as well as the people.
    name_part,  ///< first_name, surname: several people share a value.
    contact,    ///< phone, address: small numbers in it are counts.
    person,
  };

  kind what = kind::unknown;
  /// patient_id is, whereas `student` or `phone` may well have a few categories.
  bool is_explicit = false;
};

/// Knows English, German, French and Spanish words, in snake_case, camelCase or run together.
name_meaning meaning_of_name(std::string_view name);

/// "Ann Miller", "MILLER, Ann" or "Jan van Dam", but not "Acute Bronchitis".
bool looks_like_full_name(std::string_view text);
bool looks_like_email_address(std::string_view text);

}  // namespace starling::optimizers
