#include "optimizers/datasets/typed/identifier_names.hpp"

#include <doctest/doctest.h>

#include <string_view>

using namespace starling::optimizers;

TEST_CASE("identifier names: a word for a person has only qualifiers beside it") {
  using kind = name_meaning::kind;
  for (const std::string_view name :
       {"name", "Full Name", "patient_id", "PatientID", "patientid", "MRN", "NHS number", "USUBJID",
        "Patientennummer", "Kunden-Nr.", "nom du patient", "social security number", "student"})
    CHECK_MESSAGE(meaning_of_name(name).what == kind::person, name);
  for (const std::string_view name : {"firstName", "surname", "Nachname", "Prénom", "apellido"})
    CHECK_MESSAGE(meaning_of_name(name).what == kind::name_part, name);
  for (const std::string_view name : {"E-Mail", "phone_no", "home address", "teléfono"})
    CHECK_MESSAGE(meaning_of_name(name).what == kind::contact, name);
  for (const std::string_view name : {"id", "ID number", "medical_record_number"})
    CHECK_MESSAGE(meaning_of_name(name).what == kind::record, name);
  for (const std::string_view name : {"drug_name", "diagnosis_code", "diagnosis_id", "store_id"})
    CHECK_MESSAGE(meaning_of_name(name).what == kind::ordinary, name);
  for (const std::string_view name : {"patient_age", "node_name", "family_id", "code", "paid", ""})
    CHECK_MESSAGE(meaning_of_name(name).what == kind::unknown, name);
}

TEST_CASE("identifier names: people's names and addresses differ from other texts") {
  for (const std::string_view text : {"Ann Miller", "MILLER, Ann", "Jan van Dam", "Émile O'Neil"})
    CHECK_MESSAGE(looks_like_full_name(text), text);
  for (const std::string_view text : {"Ann", "Acute Bronchitis", "heart failure", "Type 2", " , "})
    CHECK_MESSAGE(!looks_like_full_name(text), text);
  CHECK(looks_like_email_address("ann@example.org"));
  CHECK_FALSE(looks_like_email_address("3@1.5"));
}
