#include "optimizers/datasets/typed/identifier_names.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "optimizers/core/data/text_encoding.hpp"

namespace starling::optimizers {

namespace {

enum header_word : std::uint16_t {
  word_for_person = 1U << 0U,
  word_for_register = 1U << 1U,  ///< A number that only people have.
  word_for_name = 1U << 2U,
  word_for_name_part = 1U << 3U,
  word_for_contact = 1U << 4U,
  word_for_record = 1U << 5U,
  word_for_vague_person = 1U << 6U,  ///< A client may be a machine, and `nombre` a count.
  word_for_id = 1U << 7U,
  word_for_number = 1U << 8U,
  word_for_which_name = 1U << 9U,
  word_that_qualifies = 1U << 10U,
  word_for_category = 1U << 11U,
  word_unknown = 1U << 12U,
};

constexpr std::uint32_t words_that_identify = word_for_person | word_for_register | word_for_name |
                                              word_for_name_part | word_for_contact |
                                              word_for_record | word_for_vague_person;

constexpr std::array<std::pair<header_word, std::string_view>, 12> header_vocabulary{{
    {word_for_person,
     "patient pat subject subj participant person customer employee student user member "
     "respondent patienten patientin proband probanden teilnehmer personen kunde kunden "
     "mitarbeiter versicherten matrikel patiente sujet personne employé employe étudiant etudiant "
     "paciente sujeto participante persona empleado estudiante"},
    {word_for_register,
     "mrn ssn nhs iban usubjid socialsecurity sozialversicherungs kvnr ahv nir ipp dni nif curp"},
    {word_for_name, "name nom"},
    {word_for_name_part,
     "surname forename fname lname vorname nachname familienname geburtsname prénom prenom "
     "apellido apellidos"},
    {word_for_contact,
     "email mail phone telephone tel mobile address street passport telefon handy adresse "
     "anschrift straße strasse reisepass ausweis courriel téléphone passeport correo teléfono "
     "telefono dirección direccion domicilio pasaporte"},
    {word_for_record, "record chart akte akten dossier expediente"},
    {word_for_vague_person, "client cliente nombre"},
    {word_for_id, "id identifier identifiant identificador kennung"},
    {word_for_number, "no nr num number nummer numéro numero número"},
    {word_for_which_name, "first last middle given family maiden famille primer segundo"},
    {word_that_qualifies,
     "full code key uuid medical unique hospital study home work cell contact postal ip e text "
     "description of de du del d complet completo electrónico electronico código codigo"},
    {word_for_category,
     "diagnosis diagnoses diagnose diagnostic diagnóstico diagnostico diag dx icd disease "
     "condition symptom procedure treatment drug medication medikament médicament medicamento "
     "atc cpt loinc snomed gene species product produkt produit producto item article sku brand "
     "model store shop ward department clinic site school team company occupation job city town "
     "county district state region country stadt land ville pays ciudad país pais station airport "
     "category type class group"},
}};

bool is_ascii_capital(char c) {
  return c >= 'A' && c <= 'Z';
}

bool is_ascii_small(char c) {
  return c >= 'a' && c <= 'z';
}

/// Any byte of a character beyond ASCII counts as a letter.
bool is_letter_byte(char c) {
  return is_ascii_capital(c) || is_ascii_small(c) || static_cast<unsigned char>(c) >= 0x80;
}

std::vector<std::string_view> words_between_blanks(std::string_view text) {
  std::vector<std::string_view> words;
  while (!text.empty()) {
    const auto end = std::min(text.find_first_of(" ,"), text.size());
    if (end > 0) words.push_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return words;
}

std::uint32_t role_of_word(std::string_view word) {
  static const auto roles = [] {
    std::unordered_map<std::string_view, std::uint32_t> all;
    for (const auto& [role, words] : header_vocabulary) {
      for (const auto one : words_between_blanks(words)) all.emplace(one, role);
    }
    return all;
  }();
  const auto found = roles.find(word);
  if (found == roles.end()) return word_unknown;
  return found->second;
}

/// Also of two words that are run together, such as "patientid".
std::uint32_t roles_of_compound(std::string_view word) {
  constexpr std::size_t part_min = 2;
  if (const auto role = role_of_word(word); role != word_unknown) return role;
  for (std::size_t cut = part_min; cut + part_min <= word.size(); ++cut) {
    const auto roles = role_of_word(word.substr(0, cut)) | role_of_word(word.substr(cut));
    if ((roles & word_unknown) == 0 && (roles & (words_that_identify | word_for_category)) != 0)
      return roles;
  }
  return word_unknown;
}

/// "MRNNumber_2" has "mrn" and "number".
std::vector<std::string> words_of_header(std::string_view name) {
  std::string spaced;
  for (std::size_t i = 0; i < name.size(); ++i) {
    const bool begins_word =
        i > 0 && is_ascii_capital(name[i]) &&
        (is_ascii_small(name[i - 1]) || (i + 1 < name.size() && is_ascii_small(name[i + 1])));
    if (begins_word) spaced += ' ';
    spaced += is_letter_byte(name[i]) ? name[i] : ' ';
  }
  std::vector<std::string> words;
  for (const auto word : words_between_blanks(spaced)) {
    auto small = in_small_letters(word);
    if (small == "security" && !words.empty()) {
      words.back() += small;
    } else {
      words.push_back(std::move(small));
    }
  }
  return words;
}

bool is_medical_word(std::string_view word) {
  static const auto endings = words_between_blanks(
      "itis osis emia aemia pathy ectomy plasty algia noma phoma coma plasm disease disorder "
      "syndrome failure infection injury fracture cancer acute chronic diabetes pneumonia tension");
  const auto small = in_small_letters(word);
  return std::ranges::any_of(endings, [&](auto ending) { return small.ends_with(ending); });
}

}  // namespace

name_meaning meaning_of_name(std::string_view name) {
  using kind = name_meaning::kind;
  constexpr std::size_t bytes_max = 100;
  constexpr std::uint32_t beside_category =
      word_for_name | word_for_vague_person | word_for_id | word_for_number | word_that_qualifies;
  if (name.size() > bytes_max) return {};
  std::uint32_t all = 0;
  std::uint32_t last_noun = 0;
  for (const auto& word : words_of_header(name)) {
    const auto roles = roles_of_compound(word);
    all |= roles;
    if ((roles & ~beside_category) != 0) last_noun = roles;
  }
  const auto has = [all](std::uint32_t roles) { return (all & roles) != 0; };
  if ((last_noun & word_for_category) != 0) return {kind::ordinary};
  if (has(word_unknown | word_for_category)) return {};
  if (has(word_for_name_part) || (has(word_for_name) && has(word_for_which_name)))
    return {kind::name_part, true};
  if (has(word_for_name | word_for_register)) return {kind::person, true};
  if (has(word_for_contact)) return {kind::contact};
  if (has(word_for_person))
    return {kind::person, has(word_for_id | word_for_number | word_for_vague_person)};
  if (has(word_for_vague_person)) return {has(word_for_id) ? kind::person : kind::contact};
  if (has(word_for_record)) return {kind::record, has(word_for_id | word_for_number)};
  return {(all & ~std::uint32_t{word_for_number}) == word_for_id ? kind::record : kind::unknown};
}

bool looks_like_full_name(std::string_view text) {
  constexpr std::size_t bytes_max = 60, words_max = 5;
  static const auto particles = words_between_blanks("van von der den de del da di du la le y bin");
  if (text.size() > bytes_max) return false;
  auto words = words_between_blanks(text);
  std::erase_if(words, [](auto word) { return std::ranges::contains(particles, word); });
  const auto is_name = [](std::string_view word) {
    const auto fits = [](char c) { return is_letter_byte(c) || c == '-' || c == '\'' || c == '.'; };
    return is_letter_byte(word.front()) && !is_ascii_small(word.front()) &&
           std::ranges::all_of(word, fits) && !is_medical_word(word);
  };
  return words.size() >= 2 && words.size() <= words_max && std::ranges::all_of(words, is_name);
}

bool looks_like_email_address(std::string_view text) {
  const auto at = text.find('@');
  if (at == 0 || at == std::string_view::npos || text.contains(' ')) return false;
  const auto point = text.rfind('.');
  return point != std::string_view::npos && point > at + 1 && is_letter_byte(text.back());
}

}  // namespace starling::optimizers
